import { expect, test } from "vitest";
import type { Machine } from "../../../sim/machine.ts";
import { Simulation } from "../../../sim/simulation.ts";
import { MILLISECOND } from "../../../sim/units.ts";

type Asked = { readonly kind: "asked" };

/** Computes for 2 ms, and then begins an operation that takes 1 ms. */
const worker: Machine<undefined, { operation: number }, Asked> = {
  start(_, out) {
    out.setTimer("begin", 0);
    return { operation: 0 };
  },
  receive() {},
  timeout(state, timer, out) {
    if (timer === "end") {
      out.complete(state.operation, "ok");
      return;
    }
    out.work("compute", 2 * MILLISECOND);
    state.operation = out.begin("task");
    out.setTimer("end", MILLISECOND);
  },
};

test("an operation's latency excludes the CPU time that its step used before the operation began", () => {
  const simulation = new Simulation({
    seed: 1,
    mode: "fast",
    routing: () => ({ name: "none", latency: { kind: "constant", value: 0 }, connections: 1 }),
  });
  const nothing = () => 0;
  simulation.addProcess({
    name: "worker",
    role: "worker",
    machine: worker,
    config: undefined,
    costs: {
      receiveNanos: nothing,
      sendNanos: nothing,
      timerNanos: nothing,
      sizeBytes: nothing,
      workNanos: (_, amount) => amount,
    },
  });
  simulation.start();
  simulation.run(10 * MILLISECOND);
  expect(simulation.recorder.results()[0]).toMatchObject({
    name: "task",
    count: 1,
    maxNanos: MILLISECOND,
  });
});
