import { type Address, installFaults, type Machine, MILLISECOND, SECOND, Simulation } from "bokisim/kernel";

/** Tells the others every 100 ms that it is there, and counts what it hears. */
const node: Machine<{ nodes: number }, { nodes: number; heard: number }, { readonly kind: "beat" }> = {
  start({ nodes }, out) {
    out.setTimer("beat", 100 * MILLISECOND);
    return { nodes, heard: 0 };
  },
  receive(state) {
    state.heard++;
  },
  timeout(state, timer, out) {
    for (let to = 0; to < state.nodes; to++) if (to !== out.self) out.send(to, { kind: "beat" });
    out.setTimer(timer, 100 * MILLISECOND);
  },
};

const simulation = new Simulation({
  seed: 1,
  mode: "fast",
  routing: () => ({ name: "lan", latency: { kind: "constant", value: 50_000 }, connections: 1 }),
});
const names = ["client", "storage-1", "storage-2", "storage-3"];
const addresses = names.map((name) =>
  simulation.addProcess({ name, role: name.split("-")[0]!, machine: node, config: { nodes: names.length } }),
);
const client = simulation.addressOf("client");

/** The first storage node that is up: whoever that is at the moment of the fault. */
const primary = (): Address[] => addresses.filter((each) => each !== client && simulation.isUp(each)).slice(0, 1);

const { periods } = installFaults(
  simulation,
  {
    timed: [
      { atNanos: 2 * SECOND, forNanos: SECOND, fault: { kind: "crash", of: { part: "primary" } } },
      { atNanos: 4 * SECOND, forNanos: SECOND, fault: { kind: "link", of: {}, rule: { lossShare: 0.01 } } },
    ],
    repeated: [
      {
        fromNanos: 0,
        everyNanos: { kind: "exponential", mean: 3 * SECOND },
        lengthNanos: { kind: "uniform", low: 0, high: SECOND },
        fault: { kind: "pause", of: { role: "storage", count: 1 } },
      },
    ],
    healAtNanos: 8 * SECOND,
  },
  {
    resolve: (part) => (part === "primary" ? primary() : []),
    mayStrike: (address) => address !== client,
  },
);
simulation.start();
simulation.run(10 * SECOND);
for (const { fault, struck, fromNanos, untilNanos } of periods) {
  const [from, until] = [fromNanos, untilNanos!].map((nanos) => (nanos / SECOND).toFixed(3));
  console.log(`${from} s to ${until} s: ${fault.kind} of ${struck.join(", ")}`);
}
