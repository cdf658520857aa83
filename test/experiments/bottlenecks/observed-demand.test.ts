/** The demand for operations that long-running calls issue. */

import { expect, test } from "vitest";
import { observedDemand } from "../../../experiments/bottlenecks/observed-demand.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const SECOND = 1e9;
const QUEUE = loadAny(
  `
name: queue
system: nightcore-boki
application: apps/queues.yaml
warmup: 0s
duration: 5s
workload:
  - { name: producers, arrival: { closedLoop: { clients: 2 } }, mix: boki-producers, stop: 10ms }
  - { name: consumers, arrival: { closedLoop: { clients: 2 } }, mix: boki-consumers }
`,
  "scenarios/queue.yaml",
);

/** Returns the end of an operation's demand in seconds, given the last completion time of each operation. */
function endOf(operation: string, last: Readonly<Record<string, number>>, pending: readonly string[] = []) {
  const completions = Object.entries(last).map(([name, at]) => ({
    operation: name,
    atNanos: [at * SECOND],
    latenciesNanos: [1],
  }));
  const waiting = pending.map((name) => ({ operation: 0, name, process: 0, startNanos: 0, stepNanos: 0 }));
  const demand = observedDemand(QUEUE, completions, { pending: () => waiting })(operation);
  return Math.max(0, ...demand.map(({ untilNanos }) => untilNanos)) / SECOND;
}

const ENDED = { request: 2.5, "request produce-boki": 2.5, push: 2.4, delivery: 3.2 };

test("demand for pushes ends with the producers, and demand for deliveries once the queue is drained", () => {
  expect(endOf("push", ENDED)).toBe(2.5);
  expect(endOf("delivery", ENDED)).toBe(3.2);
});

test("long-running service calls are not expected to respond", () => {
  expect(endOf("request", ENDED)).toBe(0.01);
  expect(endOf("request consume-boki", ENDED)).toBe(0);
});

test("demand continues while a producer is still pending", () => {
  expect(endOf("push", ENDED, ["request produce-boki"])).toBe(5);
});

test("if no request got a response, demand lasts to the end of the run", () => {
  expect(endOf("push", { push: 2 })).toBe(5);
});
