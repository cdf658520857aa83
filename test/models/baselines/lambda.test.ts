import { describe, expect, test } from "vitest";
import { throttlingWarnings } from "../../../models/baselines/lambda.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { noopApplication } from "../nightcore/noop.ts";
import { createBaseline, requestsOf, run } from "./baseline.ts";

/** Each client sends one request at the start. The innermost function computes for about a second. */
function burst(clients: number, nestedCalls: number, settings = {}) {
  const idle = noopApplication(nestedCalls);
  const work = { op: "work", work: "compute", amount: { factor: 1_000_000, variables: [] } } as const;
  const [inner, outer] = idle.methods;
  const application = { ...idle, methods: [{ ...inner!, code: [work, ...inner!.code] }, outer!] };
  const load = { kind: "closedLoop", clients, think: { kind: "constant", value: 0 } } as const;
  const deployment = { application, clients: [{ name: "burst", load, stopNanos: MILLISECOND }] };
  const delay = { kind: "constant", value: 100 * MILLISECOND } as const;
  const simulation = run(createBaseline("lambda", deployment, { delay, ...settings }), 5 * SECOND);
  const counters = simulation.recorder.counts();
  const { count, failed } = requestsOf(simulation);
  return {
    count,
    failed,
    throttled: counters.get("proxy.throttled") ?? 0,
    warnings: throttlingWarnings(counters).length,
  };
}

describe("Lambda's concurrency limit", () => {
  test("admits 1,000 executions by default, and rejects further calls", () => {
    expect(burst(1_050, 0)).toEqual({ count: 1_000, failed: 50, throttled: 50, warnings: 1 });
  });

  test("is shared by all functions, and includes callers that wait for a nested call", () => {
    expect(burst(5, 1, { concurrency: 10 })).toEqual({ count: 5, failed: 0, throttled: 0, warnings: 0 });
    // Ten callers hold all executions, and each nested call needs another one.
    expect(burst(10, 1, { concurrency: 10 }).failed).toBeGreaterThan(4);
    expect(burst(6, 1, { concurrency: 10 }).count).toBeLessThan(6);
  });
});
