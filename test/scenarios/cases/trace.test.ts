/** Tracing a case records its run without changing it. */

import { expect, test } from "vitest";
import { fuzzTargetOf } from "../../../models/registry.ts";
import { drawCase } from "../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../scenarios/cases/run-case.ts";
import { traceCase } from "../../../scenarios/cases/trace.ts";
import type { Trace, TraceRequest } from "../../../scenarios/tracing/trace.ts";
import { MILLISECOND } from "../../../sim/units.ts";

const window = { fromNanos: MILLISECOND, untilNanos: 5 * MILLISECOND };
const request: TraceRequest = { of: "steps", sample: { operations: 10 }, window };

function expectWindow({ steps, faults, operations }: Trace): void {
  const begun = steps.flatMap(({ nanos }) => nanos.onCore ?? []);
  expect(begun.length).toBeGreaterThan(10);
  expect(Math.min(...begun)).toBeGreaterThanOrEqual(window.fromNanos);
  expect(operations.length).toBeLessThanOrEqual(10);
  expect(faults.map(({ fault }) => fault)).not.toContain(undefined);
}

test.each([
  ["boki", 3],
  ["nightcore", 3],
  ["corfu", 8],
])("a traced case of %s covers the requested window and has the same digest", (name, run) => {
  const system = fuzzTargetOf({ system: name });
  const campaign = { system: name, seed: 7, mutation: "none", calm: false, given: {} };
  // A long case could be idle during the whole window.
  const subject = drawCase(system, campaign, run, false);
  const tracing = traceCase(system, subject, "found", request);
  const verdict = runCase(system, subject, tracing);
  expect(verdict.digest).toBe(runCase(system, subject).digest);
  expectWindow(tracing.trace());
  expect(tracing.trace().faults).toHaveLength(verdict.faults);
});
