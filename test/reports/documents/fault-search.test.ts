import { expect, test } from "vitest";
import { renderFaultSearch } from "../../../reports/documents/verification/fault-search.ts";

const variantOf = (variant, failedRuns) => ({
  variant,
  runs: 5,
  failedRuns,
  faults: { "crash worker": { drawn: 4, struck: 2 }, "pause store": { drawn: 1, struck: 0 } },
  operationFaults: { listed: 0, singles: 0, pairs: 0 },
  requests: { isIdle: false, failed: [], unanswered: [] },
});

const RESULT = {
  scenario: "shop",
  outcome: "failed",
  variants: [variantOf("safe", 0), variantOf("unsafe", 3)],
  findings: [],
  faultKinds: { injected: ["crash"], leftOut: [] },
  fromNanos: 0,
  healNanos: 1e9,
  wallMillis: 1,
};

test.each([false, true])("a search starts with its verdict and its variants (details: %s)", (details) => {
  const text = renderFaultSearch(RESULT, [], { colour: false, details, isOneOfSeveral: false });
  expect(text).toMatch(/^3 of 10 runs failed\.\n\n.*\n +safe +5 +none\n +unsafe +5 +3\n/);
  expect(text).toContain("Never hit a target: pause store.");
  expect(text.includes("crash worker")).toBe(details);
});
