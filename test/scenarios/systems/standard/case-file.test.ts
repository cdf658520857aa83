/** Validation of hand-edited case files in the standard syntax. */

import { expect, test } from "vitest";
import { openCase } from "../../../../scenarios/systems/open-case.ts";

const opened = (settings: string) =>
  openCase(
    `case: { system: corfu, settings: ${settings}, operations: [{ client: 1, operation: append }] }`,
    "case.yaml",
  );

test("settings are checked against the system's declarations", () => {
  expect(opened("{ replicas: 2, requestTimeout: 5000000 }").case.settings).toEqual({
    replicas: 2,
    requestTimeout: 5_000_000,
  });
  for (const [settings, description] of [
    ["{ replicas: 0 }", "case.settings.replicas: found 0, but it must be an integer from 1 to "],
    ["{ replicas: many }", 'case.settings.replicas: found "many", but it must be an integer'],
    ["{ replicas: 1.5 }", "case.settings.replicas: found 1.5, but it must be an integer"],
    ["{ retryWait: 10 }", "case.settings.retryWait: found 10, but it must be a number from 1000 to "],
    [
      "{ spares: 1000000 }",
      "case.settings: corfu cannot be built with these settings: the deployment has more than 100000",
    ],
  ] as const) {
    expect(() => opened(settings)).toThrow(description);
  }
});
