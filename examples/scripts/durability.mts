import { check, explain, historyOf, MODELS } from "bokisim/histories";
import {
  type Address,
  type CostModel,
  type FaultPlan,
  installFaults,
  type Machine,
  MICROSECOND,
  MILLISECOND,
  type OperationId,
  SECOND,
  Simulation,
} from "bokisim/kernel";

type Message =
  | { readonly kind: "read"; readonly id: number }
  | { readonly kind: "write"; readonly id: number; readonly value: number }
  | { readonly kind: "reply"; readonly id: number; readonly value: number | null };

/** Stores one value on disk. With `sync`, it replies only when its writes are durable. */
const register: Machine<{ sync: boolean }, { sync: boolean; pending: [Address, Message][] }, Message> = {
  start: ({ sync }) => ({ sync, pending: [] }),
  receive(state, from, message, out) {
    if (message.kind === "write") out.put("values", 0, message.value, 8);
    const value = (out.get("values", 0) as number | undefined) ?? null;
    const reply: Message = { kind: "reply", id: message.id, value };
    if (state.sync) {
      state.pending.push([from, reply]);
      out.sync("durable");
    } else out.send(from, reply);
  },
  timeout(state, _timer, out) {
    for (const [client, reply] of state.pending) out.send(client, reply);
    state.pending = [];
  },
};

/** Reads or writes a unique value, at random, with a timeout of 50 ms. */
const client: Machine<Address, { register: Address; id: number; running?: OperationId }, Message> = {
  start(register, out) {
    out.setTimer("next", out.sample({ kind: "uniform", low: 0, high: MILLISECOND }));
    return { register, id: 0 };
  },
  receive(state, _from, message, out) {
    if (message.kind !== "reply" || message.id !== state.id || state.running === undefined) return;
    out.complete(state.running, "ok", message.value);
    delete state.running;
    out.cancelTimer("timeout");
    out.setTimer("next", out.sample({ kind: "exponential", mean: MILLISECOND }));
  },
  timeout(state, _timer, out) {
    if (state.running !== undefined) out.complete(state.running, "unknown");
    const id = ++state.id;
    const value = 10_000 * out.self + id;
    const isRead = out.choose(2) === 0;
    state.running = isRead ? out.begin("read") : out.begin("write", value);
    out.send(state.register, isRead ? { kind: "read", id } : { kind: "write", id, value });
    out.setTimer("timeout", 50 * MILLISECOND);
  },
};

const costs: CostModel<Message> = {
  receiveNanos: () => 5 * MICROSECOND,
  sendNanos: () => 5 * MICROSECOND,
  timerNanos: () => MICROSECOND,
  workNanos: () => 0,
  sizeBytes: () => 64,
};

function simulate(seed: number, sync: boolean, faults: FaultPlan = { timed: [] }): Simulation {
  const simulation = new Simulation({
    seed,
    mode: "fast",
    history: true,
    routing: () => ({ name: "lan", latency: { kind: "uniform", low: 20_000, high: 30_000 }, connections: 1 }),
  });
  const disk = {
    readLatency: { kind: "constant", value: 80 * MICROSECOND },
    syncLatency: { kind: "lognormal", median: 200 * MICROSECOND, sigma: 0.3 },
    bytesPerSecond: 1e9,
  } as const;
  const host = simulation.addHost({ name: "server", cores: 2, disk });
  const server = { name: "register", role: "server", machine: register, config: { sync }, host, costs };
  const address = simulation.addProcess(server);
  for (const name of ["a", "b", "c"]) {
    simulation.addProcess({ name, role: "client", machine: client, config: address });
  }
  installFaults(simulation, faults);
  simulation.start();
  simulation.run(2 * SECOND);
  return simulation;
}

// Measure the cost of syncing.
for (const sync of [false, true]) {
  const simulation = simulate(1, sync);
  for (const { name, count, latency } of simulation.recorder.results()) {
    const [p50, p99] = [50, 99].map((percent) => Math.round(latency.getValueAtPercentile(percent) / 1_000));
    console.log(`${sync ? "sync" : "no sync"}, ${name}: ${count} operations, p50 ${p50} us, p99 ${p99} us`);
  }
}

// Inject power failures, and check each history for linearizability.
const powerFailures: FaultPlan = {
  timed: [],
  repeated: [
    {
      fromNanos: 0,
      everyNanos: { kind: "exponential", mean: SECOND },
      lengthNanos: { kind: "constant", value: 10 * MILLISECOND },
      fault: { kind: "crash", of: { role: "server" }, wholeHost: true },
    },
  ],
};
for (const sync of [false, true]) {
  const seeds = Array.from({ length: 20 }, (_, i) => i + 1);
  const failing = seeds.filter((seed) => {
    const history = historyOf(simulate(seed, sync, powerFailures).recorder.history, MODELS.register);
    return check(history, MODELS.register).verdict === "violated";
  });
  console.log(`${sync ? "sync" : "no sync"}: ${failing.length} of ${seeds.length} runs are not linearizable`);
  if (failing.length === 0) continue;

  // Replay the first failure: the same seed gives the same run.
  const replay = simulate(failing[0]!, sync, powerFailures);
  const violation = explain(historyOf(replay.recorder.history, MODELS.register), MODELS.register)!;
  const { name, output, invoked } = violation.operation;
  console.log(`seed ${failing[0]}, digest ${replay.digest}: at ${invoked} ns a ${name} returned ${output}`);
  console.log(`  expected ${violation.states!.map(({ expected }) => expected).join(" or ")}`);
}

// Prints:
// no sync, write: 2892 operations, p50 60 us, p99 69 us
// no sync, read: 2783 operations, p50 60 us, p99 69 us
// sync, read: 2115 operations, p50 347 us, p99 866 us
// sync, write: 2210 operations, p50 340 us, p99 876 us
// no sync: 13 of 20 runs are not linearizable
// seed 1, digest 2403186404e571ca: at 1240713012 ns a read returned null
//   expected 11094
// sync: 0 of 20 runs are not linearizable
