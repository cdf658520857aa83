/** Failure rates and their causes come before the verdict. */

import { expect, test } from "vitest";
import { runScenario } from "../../experiments/run/run.ts";
import { summaryOf } from "../../reports/documents/summary.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const run = (faults: string) => {
  const text = `
name: failures
system: nightcore
application: apps/guestbook.yaml
warmup: 100ms
duration: 600ms
cluster: { nodes: 2 }
workload: [{ name: clients, arrival: { poisson: { rate: 1k/s } } }]
faults: ${faults}
expect: [request.p50 < 1s]
`;
  return runScenario(loadAny(text, `${import.meta.dirname}/../../scenarios/failures.yaml`), {
    jobs: 1,
    checked: false,
  });
};

test("a crash is named first, and a latency expectation reports its missing samples", async () => {
  const result = await run("[{ at: 400ms, crash: engine-1 }]");
  const { failures, expectations } = result.variants[0]!;
  expect(failures![0]).toMatchObject({ operation: "request", aborted: 0, faults: ["crash engine-1"] });
  expect(expectations[0]!.missingShare).toBeGreaterThan(0.1);
  expect(result.held).toBe(true);
  expect(summaryOf(result).verdict).toBe("warning");
  expect(summaryOf(result).sentences[0]).toContain("crash engine-1");
});

test("a healthy run has no failures", async () => {
  const result = await run("[]");
  expect(result.variants[0]!.failures).toBeUndefined();
  expect(summaryOf(result).verdict).toBe("held");
});
