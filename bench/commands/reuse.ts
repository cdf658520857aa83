/** Measures how much of a first run's time the next commands of a study take, with the cache that it has filled. */

import { spawn } from "node:child_process";
import { on, once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { median } from "../../sim/metrics/sum.ts";
import { install } from "../../test/package/installed.ts";
import type { Options, Row } from "../suite.ts";
import { LAUNCHER, spentBy } from "./measure.ts";

const FILE = "pauses.yaml";
/** The time that a user needs for an edit, at least. */
const EDIT_MILLIS = 3_000;

const studyWith = (bound: string, longest: string): string => `name: pauses
duration: 3s
replications: 3
cluster: { engines: 4, spareSequencers: 1 }
workload: [{ name: callers, arrival: { poisson: { rate: 6k/s } } }]
faults: [{ at: 1500ms, for: 100ms, pause: storage-1 }]
expect: [append.p50 < ${bound}]
sweep: { path: faults.0.for, values: [100ms, 300ms, ${longest}] }
`;

export async function run({ quick }: Options): Promise<Row[]> {
  const { directory, remove } = await install();
  const edit = (bound: string, longest = "500ms"): void =>
    writeFileSync(join(directory, FILE), studyWith(bound, longest));
  const secondsOf = async (...args: string[]): Promise<number> =>
    (await spentBy([LAUNCHER, ...args], directory)).wallSeconds;
  const steps: Readonly<Record<string, () => Promise<number>>> = {
    "run, with an empty cache"() {
      rmSync(join(directory, "out"), { recursive: true, force: true });
      edit("8ms");
      return secondsOf("run", FILE);
    },
    "run, after editing an expectation"() {
      edit("9ms");
      return secondsOf("run", FILE);
    },
    "compare, with three seeds": () =>
      secondsOf("compare", FILE, "--min-replications=3", "--max-replications=3"),
    "run --watch, from editing an expectation to the report": () =>
      watchedSeconds(directory, () => edit("7ms")),
    "run, after editing one of three variants"() {
      edit("7ms", "600ms");
      return secondsOf("run", FILE);
    },
  };
  const seconds = Object.keys(steps).map((): number[] => []);
  for (let round = 0; round < (quick ? 1 : 3); round++)
    for (const [i, step] of Object.values(steps).entries()) seconds[i]!.push(await step());
  remove();
  const medians = seconds.map(median);
  return Object.keys(steps).map((measure, i) => ({
    measure,
    program: "package",
    perSecond: undefined,
    unit: "times",
    compared: `wall time ${medians[i]!.toFixed(2)} s (${(medians[i]! / medians[0]!).toFixed(2)} x)`,
    check: "ok",
  }));
}

async function watchedSeconds(cwd: string, edit: () => void): Promise<number> {
  const child = spawn(process.execPath, [LAUNCHER, "run", FILE, "--watch"], {
    cwd,
    stdio: ["ignore", "pipe", "ignore"],
  });
  const report = async (): Promise<void> => {
    for await (const [text] of on(child.stdout, "data", { close: ["close"] }))
      if (String(text).includes("Report:")) return;
    throw new Error("bokisim run --watch ended without a report");
  };
  await report();
  await sleep(EDIT_MILLIS);
  const startMillis = performance.now();
  edit();
  await report();
  const seconds = (performance.now() - startMillis) / 1_000;
  child.kill();
  await once(child, "close");
  return seconds;
}
