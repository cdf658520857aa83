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
  | { readonly kind: "read"; readonly number: number }
  | { readonly kind: "write"; readonly number: number; readonly value: number }
  | { readonly kind: "answer"; readonly number: number; readonly value: number | null };

/** One value, on a disk. A careful register answers when all that it has written is durable, a careless one at once. */
const register: Machine<{ careful: boolean }, { careful: boolean; due: [Address, Message][] }, Message> = {
  start: ({ careful }) => ({ careful, due: [] }),
  receive(state, from, message, out) {
    if (message.kind === "write") out.put("values", 0, message.value, 8);
    const value = (out.get("values", 0) as number | undefined) ?? null;
    const answer: Message = { kind: "answer", number: message.number, value };
    if (state.careful) {
      state.due.push([from, answer]);
      out.sync("durable");
    } else out.send(from, answer);
  },
  timeout(state, _timer, out) {
    for (const [client, answer] of state.due) out.send(client, answer);
    state.due = [];
  },
};

/** Reads or writes, at random, and gives up after 50 ms. Each value is written once. */
const client: Machine<Address, { register: Address; number: number; running?: OperationId }, Message> = {
  start(register, out) {
    out.setTimer("next", out.sample({ kind: "uniform", low: 0, high: MILLISECOND }));
    return { register, number: 0 };
  },
  receive(state, _from, message, out) {
    if (message.kind !== "answer" || message.number !== state.number || state.running === undefined) return;
    out.complete(state.running, "ok", message.value);
    delete state.running;
    out.cancelTimer("give up");
    out.setTimer("next", out.sample({ kind: "exponential", mean: MILLISECOND }));
  },
  timeout(state, _timer, out) {
    if (state.running !== undefined) out.complete(state.running, "unknown");
    const number = ++state.number;
    const value = 10_000 * out.self + number;
    const reads = out.choose(2) === 0;
    state.running = reads ? out.begin("read") : out.begin("write", value);
    out.send(state.register, reads ? { kind: "read", number } : { kind: "write", number, value });
    out.setTimer("give up", 50 * MILLISECOND);
  },
};

const costs: CostModel<Message> = {
  receiveNanos: () => 5 * MICROSECOND,
  sendNanos: () => 5 * MICROSECOND,
  timerNanos: () => MICROSECOND,
  workNanos: () => 0,
  sizeBytes: () => 64,
};

function simulate(seed: number, careful: boolean, faults: FaultPlan = { timed: [] }): Simulation {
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
  const server = { name: "register", role: "server", machine: register, config: { careful }, host, costs };
  const address = simulation.addProcess(server);
  for (const name of ["a", "b", "c"]) {
    simulation.addProcess({ name, role: "client", machine: client, config: address });
  }
  installFaults(simulation, faults);
  simulation.start();
  simulation.run(2 * SECOND);
  return simulation;
}

// Measured: what care costs.
for (const careful of [false, true]) {
  const simulation = simulate(1, careful);
  for (const { name, count, latency } of simulation.recorder.results()) {
    const [p50, p99] = [50, 99].map((percent) => Math.round(latency.getValueAtPercentile(percent) / 1_000));
    console.log(`${careful ? "careful" : "careless"} ${name}: ${count} times, p50 ${p50} us, p99 ${p99} us`);
  }
}

// Attacked: the power fails now and then, and what clients saw has to make sense.
const powerFails: FaultPlan = {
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
for (const careful of [false, true]) {
  const seeds = Array.from({ length: 20 }, (_, i) => i + 1);
  const wrong = seeds.filter((seed) => {
    const history = historyOf(simulate(seed, careful, powerFails).recorder.history, MODELS.register);
    return check(history, MODELS.register).verdict === "violated";
  });
  console.log(`${careful ? "careful" : "careless"}: ${wrong.length} of ${seeds.length} runs are wrong`);
  if (wrong.length === 0) continue;

  // Replayed: the same seed is the same run, to look at it closely.
  const again = simulate(wrong[0]!, careful, powerFails);
  const violation = explain(historyOf(again.recorder.history, MODELS.register), MODELS.register)!;
  const { name, output, invoked } = violation.operation;
  console.log(`seed ${wrong[0]}, digest ${again.digest}: at ${invoked} ns a ${name} returned ${output}`);
  console.log(`  where only ${violation.states!.map(({ expected }) => expected).join(" or ")} was possible`);
}
