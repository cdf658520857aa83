/** Measures how the time and memory of one run grow with its length and with the size of its cluster. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ScenarioResult } from "../../experiments/result/result.ts";
import { install } from "../../test/package/installed.ts";
import type { Options, Row } from "../suite.ts";
import { LAUNCHER, medianOf, type Spent, spentBy } from "./measure.ts";

const SIZES: Readonly<Record<string, readonly string[]>> = {
  quickstart: [],
  "ten times as long": ["warmup=3s", "duration=15s"],
  // Each engine and each storage node keeps its load.
  "ten times the engines, storage nodes and clients": [
    "cluster.engines=80",
    "cluster.storages=30",
    "workload.producers.arrival.paced.clients=1280",
    "workload.readers.arrival.paced.clients=160",
  ],
};

export async function run({ quick }: Options): Promise<Row[]> {
  const { directory, remove } = await install();
  const sizes = Object.entries(SIZES).map(([name, set]) => ({ name, set, spent: [] as Spent[], events: 0 }));
  for (let round = 0; round < (quick ? 1 : 3); round++) {
    for (const size of sizes) {
      const set = ["replications=1", "expect=[]", ...size.set].flatMap((each) => ["--set", each]);
      size.spent.push(await spentBy([LAUNCHER, "run", "quickstart", "--no-cache", ...set], directory));
      const result: ScenarioResult = JSON.parse(
        readFileSync(join(directory, "out/quickstart/result.json"), "utf8"),
      );
      size.events = result.variants[0]!.events;
    }
  }
  remove();
  return sizes.map(({ name, spent, events }) => ({
    measure: `one run: ${name}`,
    program: "package",
    perSecond: events / medianOf(spent, "cpuSeconds"),
    unit: "events",
    compared: [
      `${(events / 1e6).toFixed(1)} million events`,
      `wall time ${medianOf(spent, "wallSeconds").toFixed(1)} s`,
      `${(medianOf(spent, "residentBytes") / 1e6).toFixed(0)} MB resident`,
    ].join(", "),
    check: "ok: status 0",
  }));
}
