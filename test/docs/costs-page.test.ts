/** The rows of docs/reference/costs.md. `generated.test.ts` checks that the page is up to date. */

import { expect, test } from "vitest";
import { constantRows } from "../../build/docs/costs.ts";
import { fitted } from "../../models/system/constants/provenance.ts";
import { cost } from "../../models/system/settings.ts";

test("a constant that two systems share is listed once", () => {
  const shared = cost(1_000, "Send a message.", fitted("A published latency."));
  const rows = constantRows({
    first: [["costs.", { sendNanos: shared }]],
    second: [["costs.", { sendNanos: shared }]],
  });
  expect(rows).toEqual([{ section: "first", name: "costs.send", setting: shared }]);
});

test("a constant without a provenance tag is rejected", () => {
  expect(() => constantRows({ first: [["costs.", { send: cost(1_000, "Send a message.") }]] })).toThrow(
    "costs.send",
  );
});
