/**
 * Measures the cost of idle functions by comparing 50 busy functions alone with the same 50 among 1,000. Each
 * function starts a launcher and 4 workers, and may grow to 64 workers.
 */

import { runReplication } from "../experiments/replication/replication.ts";
import { loadAny } from "../scenarios/systems/load.ts";
import { median } from "../sim/metrics/sum.ts";
import { cpuSecondsOf, type Options, type Row, roundsOf } from "./suite.ts";

const BUSY = 50;
const SHORT_SECONDS = 1;
const LONG_SECONDS = 9;

export async function run(options: Options): Promise<Row[]> {
  const counts = [BUSY, 1_000];
  const spent = counts.map(() => ({ once: [] as number[], eachSecond: [] as number[] }));
  // Round -1 is a warm-up.
  for (let round = -1; round < roundsOf(options); round++) {
    for (const [i, functions] of counts.entries()) {
      const [short, long] = [SHORT_SECONDS, LONG_SECONDS].map((seconds) => {
        const scenario = scenarioWith(functions, seconds);
        return cpuSecondsOf(() => runReplication({ scenario, seed: 1, replication: 0, mode: "fast" }));
      }) as [number, number];
      const eachSecond = (long - short) / (LONG_SECONDS - SHORT_SECONDS);
      if (round < 0) continue;
      spent[i]!.eachSecond.push(eachSecond);
      spent[i]!.once.push(short - SHORT_SECONDS * eachSecond);
    }
  }
  return spent.map(({ once, eachSecond }, i) => ({
    measure: `${BUSY} busy functions of ${counts[i]}`,
    program: "bokisim",
    perSecond: 1 / median(eachSecond),
    unit: "simulated s",
    compared: `${median(once).toFixed(2)} s to start, ${median(eachSecond).toFixed(2)} s per simulated second`,
    check: "",
  }));
}

function scenarioWith(functions: number, seconds: number) {
  const numbers = Array.from({ length: functions }, (_, i) => i);
  const busy = numbers.slice(0, BUSY);
  const application = JSON.stringify({
    name: "many",
    functions: Object.fromEntries(
      numbers.map((i) => [
        `F${i}`,
        { language: "cpp", methods: { Do: { steps: [{ work: { handler: 1 } }] } } },
      ]),
    ),
    requests: Object.fromEntries(busy.map((i) => [`r${i}`, { call: `F${i}.Do` }])),
    mixes: { all: Object.fromEntries(busy.map((i) => [`r${i}`, `${100 / BUSY}%`])) },
  });
  const scenario = JSON.stringify({
    name: "many",
    system: "nightcore",
    application: "many.app.yaml",
    duration: `${seconds}s`,
    cluster: { nodes: 1 },
    workload: [{ name: "v", arrival: { poisson: { rate: "20k/s" } }, mix: "all" }],
  });
  return loadAny(scenario, "many.yaml", { set: [], applications: { "many.app.yaml": application } });
}
