/**
 * Measures the cost of a test's run in `bokisim/testing`. Each round is a new process, because a test file pays for
 * JIT compilation too. With `--baseline`, the rounds alternate with those of another version.
 */

import { execFileSync } from "node:child_process";
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Testing from "../api/testing.ts";
import { median } from "../sim/metrics/sum.ts";
import { type Options, type Row, roundsOf } from "./suite.ts";

const READS = 10_000;

interface Case {
  readonly unit: string;
  /** The runs that are measured, after as many for warming up, and the units in each. */
  readonly runs: number;
  readonly units: number;
  functionOf(testing: typeof Testing): Testing.TestFunctions[string];
  readonly settles?: true;
  /** Whether a run is a whole default search. */
  readonly searches?: true;
}

const CASES: Readonly<Record<string, Case>> = {
  "an append and a read": {
    unit: "runs",
    runs: 100,
    units: 1,
    functionOf: () => async (context) => context.readNext(1, await context.append([1], 10)),
  },
  "a workflow of two writes, then settle": {
    unit: "runs",
    runs: 100,
    units: 1,
    settles: true,
    functionOf: ({ workflow }) =>
      workflow(async (flow) => {
        await flow.write("orders", 1, 1);
        await flow.write("invoices", 1, 1);
      }),
  },
  "a search of one call that uses a fake": {
    unit: "searches",
    runs: 2,
    units: 1,
    settles: true,
    searches: true,
    functionOf({ external, workflow }) {
      const payments = external("payments", () => ({ charge: async (cents: number) => ({ cents }) }));
      return workflow(async (flow) => flow.write("orders", 1, await flow.step(() => payments.charge(5))));
    },
  },
  "reads in a loop": {
    unit: "awaits",
    runs: 3,
    units: READS,
    functionOf: () => async (context) => {
      for (let i = 0; i < READS; i++) await context.checkTail(1);
    },
  },
};

export async function run(options: Options): Promise<Row[]> {
  const versions = [{ program: "bokisim", url: new URL("../api/testing.ts", import.meta.url).href }];
  if (options.baseline !== undefined) {
    const file = createRequire(join(options.baseline, "index.js")).resolve("bokisim/testing");
    versions.push({ program: "baseline", url: pathToFileURL(file).href });
  }
  return Object.entries(CASES).flatMap(([measure, { unit, runs, units }]) => {
    const rounds = Array.from({ length: roundsOf(options) }, () =>
      versions.map(({ url }) => Number(execFileSync(process.execPath, [import.meta.filename, url, measure]))),
    );
    return versions.map(({ program }, i) => {
      const seconds = median(rounds.map((round) => round[i]!)) / (runs * units);
      const compared = `${(seconds * 1e3).toPrecision(3)} ms each`;
      return { measure, program, perSecond: 1 / seconds, unit, compared, check: "" };
    });
  });
}

/** Returns the CPU seconds of one round, on all threads. */
async function measureRound(
  testing: typeof Testing,
  { functionOf, runs, settles, searches }: Case,
): Promise<number> {
  const f = functionOf(testing);
  const check: (...given: Parameters<typeof testing.runOnce>) => Promise<unknown> = searches
    ? testing.checkEveryFault
    : testing.runOnce;
  let before = process.cpuUsage();
  for (let i = 0; i < 2 * runs; i++) {
    if (i === runs) before = process.cpuUsage();
    await check({ f }, async (cluster) => {
      await cluster.call("f", undefined).catch(searches && (() => {}));
      if (settles) await cluster.settle();
    });
  }
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

if (process.argv[1] === import.meta.filename)
  console.log(await measureRound(await import(process.argv[2]!), CASES[process.argv[3]!]!));
