import {
  type Address,
  type CostModel,
  followPath,
  type Machine,
  MICROSECOND,
  type OperationId,
  restoreSimulation,
  SECOND,
  Simulation,
  saveSimulation,
} from "bokisim/kernel";

type Message = { readonly kind: "request" } | { readonly kind: "reply" };

const server: Machine<undefined, object, Message> = {
  start: () => ({}),
  receive: (_state, from, _message, out) => out.send(from, { kind: "reply" }),
  timeout() {},
};

/** A closed-loop client. */
const client: Machine<Address, { readonly server: Address; operation: OperationId }, Message> = {
  start(server, out) {
    out.send(server, { kind: "request" });
    return { server, operation: out.begin("request") };
  },
  receive(state, _from, _message, out) {
    out.complete(state.operation, "ok");
    state.operation = out.begin("request");
    out.send(state.server, { kind: "request" });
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

/** Builds a single-threaded server and eight clients. */
function build(): Simulation {
  const simulation = new Simulation({
    seed: 1,
    mode: "fast",
    routing: () => ({
      name: "lan",
      latency: { kind: "exponential", mean: 30_000, floor: 20_000 },
      connections: 1,
    }),
  });
  const address = simulation.addProcess({
    name: "server",
    role: "server",
    machine: server,
    config: undefined,
    costs,
  });
  for (let i = 1; i <= 8; i++) {
    simulation.addProcess({ name: `client-${i}`, role: "client", machine: client, config: address });
  }
  return simulation;
}

const simulation = build();
simulation.start();
simulation.run(SECOND);
const saved = saveSimulation(simulation);
simulation.run(2 * SECOND);

// Replay from the snapshot with a tracer.
const replay = build();
restoreSimulation(replay, saved);
let slowest = { nanos: 0, parts: "" };
const tracer = replay.trace({
  onOperation(operation) {
    const nanos = operation.endNanos - operation.startNanos;
    if (nanos <= slowest.nanos) return;
    const { pieces } = followPath(tracer, operation, () => undefined);
    const parts = pieces.map(
      ({ part, fromNanos, toNanos }) => `${part} ${(toNanos - fromNanos) / MICROSECOND}`,
    );
    slowest = { nanos, parts: parts.join(", ") };
  },
});
replay.run(2 * SECOND);
console.log(`same digest: ${String(replay.digest) === String(simulation.digest)}`);
console.log(`the slowest request took ${slowest.nanos / MICROSECOND} us: ${slowest.parts}`);

// Prints:
// same digest: true
// the slowest request took 631.733 us: propagation 317.338, thread 61.34, cpu 20, cpu 5, propagation 228.055
