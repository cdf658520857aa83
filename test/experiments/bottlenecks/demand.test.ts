/** The offered load over time, and the detection of unserved load. */

import { describe, expect, test } from "vitest";
import {
  activeWithin,
  demandFor,
  nextChange,
  requestsWithin,
  shortfall,
} from "../../../experiments/inputs/demand.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const SECOND = 1e9;
const LOG = loadAny(
  `
name: log
warmup: 1s
duration: 3s
workload:
  - { name: early, arrival: { poisson: { rate: 2k/s } }, stop: 500ms }
  - { name: late, arrival: { constantRate: { rate: 1k/s } }, start: 2s, mix: { append: 1, checkTail: 1 } }
  - { name: loop, arrival: { closedLoop: { clients: 4 } }, mix: { readPrev: 1 } }
`,
  "log.yaml",
);
const STEPS = "[{ from: 0s, rate: 100/s }, { from: 2s, rate: 0/s }, { from: 3s, rate: 300/s }]";
const APPLICATION = loadAny(
  `
name: steps
system: nightcore
application: apps/noop.yaml
warmup: 1s
duration: 3s
workload: [{ name: visitors, mix: external, arrival: { poisson: { rate: ${STEPS} } } }]
`,
  "scenarios/steps.yaml",
);

const active = (operation: string, scenario = LOG) =>
  activeWithin(demandFor(scenario, operation), SECOND, 4 * SECOND).map(({ fromNanos, untilNanos }) => [
    fromNanos / SECOND,
    untilNanos / SECOND,
  ]);

describe("the periods in which an operation has load", () => {
  test.each([
    ["call early", []],
    ["call late", [[2, 4]]],
    ["readPrev", [[1, 4]]],
    ["append", [[2, 4]]],
    ["an operation that no mix names", [[1, 4]]],
  ])("%s", (operation, stretches) => {
    expect(active(operation)).toEqual(stretches);
  });

  test("exclude steps with a rate of zero", () => {
    expect(active("request", APPLICATION)).toEqual([
      [1, 2],
      [3, 4],
    ]);
  });
});

test("expected requests are summed over load steps, and undefined for closed-loop clients", () => {
  expect(requestsWithin(demandFor(APPLICATION, "request"), SECOND, 4 * SECOND)).toBe(400);
  expect(requestsWithin(demandFor(LOG, "readPrev"), SECOND, 4 * SECOND)).toBeUndefined();
});

test("the load changes at the start and end of each step", () => {
  const demand = demandFor(APPLICATION, "request");
  expect([0.5, 2, 3.5].map((at) => nextChange(demand, at * SECOND) / SECOND)).toEqual([2, 3, 4]);
});

test("a shortfall is reported only if it exceeds noise", () => {
  const served = (count: number) => shortfall(APPLICATION, [{ operation: "request", count }], 1);
  expect(served(330)).toBeUndefined();
  expect(served(200)).toEqual({ offeredPerSecond: 400 / 3, servedPerSecond: 200 / 3 });
  expect(shortfall(APPLICATION, [], 2)).toEqual({ offeredPerSecond: 400 / 3, servedPerSecond: 0 });
});
