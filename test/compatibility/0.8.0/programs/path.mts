import {
  type Address,
  type CostModel,
  followPath,
  type Machine,
  MICROSECOND,
  type OperationId,
  restoreSimulation,
  saveSimulation,
  SECOND,
  Simulation,
} from "bokisim/kernel";

type Message = { readonly kind: "ask" } | { readonly kind: "answer" };

const server: Machine<undefined, object, Message> = {
  start: () => ({}),
  receive: (_state, from, _message, out) => out.send(from, { kind: "answer" }),
  timeout() {},
};

/** Asks again as soon as it is answered. */
const client: Machine<Address, { readonly server: Address; asking: OperationId }, Message> = {
  start(server, out) {
    out.send(server, { kind: "ask" });
    return { server, asking: out.begin("ask") };
  },
  receive(state, _from, _message, out) {
    out.complete(state.asking, "ok");
    state.asking = out.begin("ask");
    out.send(state.server, { kind: "ask" });
  },
  timeout() {},
};

const costs: CostModel<Message> = {
  receiveNanos: () => 20 * MICROSECOND,
  sendNanos: () => 5 * MICROSECOND,
  timerNanos: () => 0,
  workNanos: () => 0,
  sizeBytes: () => 100,
};

/** Eight clients and a server with one thread. */
function build(): Simulation {
  const simulation = new Simulation({
    seed: 1,
    mode: "fast",
    routing: () => ({ name: "lan", latency: { kind: "exponential", mean: 30_000, floor: 20_000 }, connections: 1 }),
  });
  const serving = simulation.addProcess({ name: "server", role: "server", machine: server, config: undefined, costs });
  for (let i = 1; i <= 8; i++) {
    simulation.addProcess({ name: `client-${i}`, role: "client", machine: client, config: serving });
  }
  return simulation;
}

const simulation = build();
simulation.start();
simulation.run(SECOND);
const saved = saveSimulation(simulation);
simulation.run(2 * SECOND);

// The second second once more, looked at closely.
const again = build();
restoreSimulation(again, saved);
let slowest = { nanos: 0, parts: "" };
const tracer = again.trace({
  onOperation(operation) {
    const nanos = operation.endNanos - operation.startNanos;
    if (nanos <= slowest.nanos) return;
    const { pieces } = followPath(tracer, operation, () => undefined);
    const parts = pieces.map(({ part, fromNanos, toNanos }) => `${part} ${(toNanos - fromNanos) / MICROSECOND}`);
    slowest = { nanos, parts: parts.join(", ") };
  },
});
again.run(2 * SECOND);
console.log(`the same course: ${String(again.digest) === String(simulation.digest)}`);
console.log(`the slowest took ${slowest.nanos / MICROSECOND} us: ${slowest.parts}`);
