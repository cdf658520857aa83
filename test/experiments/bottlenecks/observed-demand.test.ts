/** What functions do while their calls last, and until when it can be missing. */

import { expect, test } from "vitest";
import { demandSeen } from "../../../experiments/bottlenecks/observed-demand.ts";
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

/** Until when an operation is asked for, in seconds, by the moments at which each was completed last. */
function endOf(operation: string, last: Readonly<Record<string, number>>, pending: readonly string[] = []) {
  const completions = Object.entries(last).map(([name, at]) => ({
    operation: name,
    atNanos: [at * SECOND],
    latenciesNanos: [1],
  }));
  const waiting = pending.map((name) => ({ operation: 0, name, process: 0, startNanos: 0, stepNanos: 0 }));
  const demand = demandSeen(QUEUE, completions, { pending: () => waiting })(operation);
  return Math.max(0, ...demand.map(({ untilNanos }) => untilNanos)) / SECOND;
}

const ENDED = { request: 2.5, "request produce-boki": 2.5, push: 2.4, delivery: 3.2 };

test("producers that are done push no more, and consumers take what is left", () => {
  expect(endOf("push", ENDED)).toBe(2.5);
  expect(endOf("delivery", ENDED)).toBe(3.2);
});

test("calls that serve others as long as the run lasts owe nobody an answer", () => {
  expect(endOf("request", ENDED)).toBe(0.01);
  expect(endOf("request consume-boki", ENDED)).toBe(0);
});

test("a producer that waits for an answer still asks", () => {
  expect(endOf("push", ENDED, ["request produce-boki"])).toBe(5);
});

test("where nobody was answered, silence is an outage", () => {
  expect(endOf("push", { push: 2 })).toBe(5);
});
