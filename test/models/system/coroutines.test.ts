import { expect, test } from "vitest";
import { sequentialRole } from "../../../models/system/coroutines.ts";
import { ask, askAll, recall, remember, replyTo, sample, sleep } from "../../../models/system/requests.ts";
import type { Address, Machine, Tagged } from "../../../sim/machine.ts";
import { Simulation } from "../../../sim/simulation.ts";

const HOP = 10;

/** Drops every third request, and replies twice to the others. */
const server: Machine<undefined, { heard: number }, Tagged> = {
  start: () => ({ heard: 0 }),
  receive(state, from, message, out) {
    if (++state.heard % 3 === 0) return;
    for (let copy = 0; copy < 2; copy++) out.send(from, replyTo(message, { kind: `answer ${state.heard}` }));
  },
  timeout() {},
};

/** Each round sends one request, then two concurrently, and remembers the replies. */
const asking = sequentialRole<{ readonly server: Address }>(function* ({ server: to }) {
  const before = (yield* recall<(string | undefined)[]>()) ?? [];
  if (before.length >= 6) {
    yield* sleep(yield* sample({ kind: "constant", value: 1_000_000 }));
    return;
  }
  const one = yield* ask(to, { kind: "question" }, 100);
  const message = { kind: "question" };
  const two = yield* askAll(
    [
      { to, message },
      { to, message },
    ],
    100,
  );
  yield* remember([...before, ...[one, ...two].map((reply) => reply?.kind)]);
});

test.each(["fast", "checked"] as const)("a sequential role runs round by round in %s mode", (mode) => {
  const link = { name: "lan", latency: { kind: "constant", value: HOP }, connections: 1 } as const;
  const simulation = new Simulation({ seed: 1, mode, routing: () => link });
  const to = simulation.addProcess({ name: "server", role: "server", machine: server, config: undefined });
  const role = { name: "asking", role: "asking", machine: asking, config: { server: to } };
  const address = simulation.addProcess(role);
  simulation.start();
  simulation.run(1_000);
  const { memory } = simulation.stateOf(address) as { memory: unknown };
  expect(memory).toEqual(["answer 1", "answer 2", undefined, "answer 4", "answer 5", undefined]);
});

test.each([-1, Number.NaN, "5", null])("a timeout of %s is rejected", (withinNanos) => {
  const machine = sequentialRole(function* () {
    yield* ask(0, { kind: "question" }, withinNanos as number);
  });
  const link = { name: "lan", latency: { kind: "constant", value: HOP }, connections: 1 } as const;
  const simulation = new Simulation({ seed: 1, mode: "fast", routing: () => link });
  simulation.addProcess({ name: "asking", role: "asking", machine, config: undefined });
  expect(() => simulation.start()).toThrow("withinNanos");
});
