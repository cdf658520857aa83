/**
 * Replays a generated day of 1,000 functions and 2 million calls on Lambda, through the whole `bokisim run`
 * command: reading an Azure 2021 file, simulating with a keep-alive policy, and writing the report.
 */

import { createHash } from "node:crypto";
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ScenarioResult } from "../experiments/result/result.ts";
import { compile } from "../sim/random/sampling.ts";
import { streamFor } from "../sim/random/streams.ts";
import { spentBy } from "./commands/measure.ts";
import type { Options, Row } from "./suite.ts";

const FUNCTIONS = 1_000;
const CALLS = 2_000_000;
const DAY_SECONDS = 86_400;
const DURATION_SECONDS_MAX = 600;
const CPU_SECONDS_MAX = 120;
const RESIDENT_BYTES_MAX = 1e9;

const SCENARIO = `name: recorded-day
system: lambda
instances: { coldStart: 300ms, memory: 256MiB, scaling: { keepAlive: 10min } }
workload: [{ name: day, arrival: { file: calls.csv } }]
`;

export async function run({ quick }: Options): Promise<Row[]> {
  const calls = quick ? CALLS / 10 : CALLS;
  const directory = mkdtempSync(join(tmpdir(), "bokisim-bench-"));
  try {
    writeCalls(join(directory, "calls.csv"), calls);
    writeFileSync(join(directory, "day.yaml"), SCENARIO);
    const launcher = join(import.meta.dirname, "../cli/launch.cjs");
    const args = [launcher, "run", "day.yaml", "--jobs", "1", "--no-cache", "--out", "out"];
    const { cpuSeconds, residentBytes } = await spentBy(args, directory);
    const result: ScenarioResult = JSON.parse(readFileSync(join(directory, "out/result.json"), "utf8"));
    const { operations, instances } = result.variants[0]!;
    const served = operations.find(({ operation }) => operation === "request")?.count;
    let check = `ok: under ${CPU_SECONDS_MAX} s and 1 GB`;
    if (served !== calls) check = `WRONG: served ${served} calls`;
    else if (instances === undefined) check = "WRONG: no instances";
    else if (cpuSeconds > CPU_SECONDS_MAX || residentBytes > RESIDENT_BYTES_MAX)
      check = `ABOVE ${CPU_SECONDS_MAX} s or 1 GB`;
    return [
      {
        measure: `a day of ${FUNCTIONS.toLocaleString("en")} functions, ${calls.toLocaleString("en")} calls`,
        program: "bokisim run",
        perSecond: calls / cpuSeconds,
        unit: "calls",
        compared: `${cpuSeconds.toFixed(0)} s CPU time, ${(residentBytes / 1e6).toFixed(0)} MB resident`,
        check,
      },
    ];
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/**
 * Writes the calls in the order of their start. Popularity follows Zipf's law, and the rate varies by half over
 * the day. Each function has its own median duration.
 */
function writeCalls(file: string, calls: number): void {
  const stream = streamFor("1", "recorded day");
  const popularity = compile({ kind: "zipf", count: FUNCTIONS, exponent: 1.2 });
  const medians = compile({ kind: "lognormal", median: 0.5, sigma: 1.5 });
  const spread = compile({ kind: "lognormal", median: 1, sigma: 1 });
  const uniform = compile({ kind: "uniform", low: 0, high: 1 });
  const hash = (name: string): string => createHash("sha256").update(name).digest("hex");
  const functions = Array.from({ length: FUNCTIONS }, (_, i) => ({
    columns: `${hash(`app ${i >> 2}`)},${hash(`function ${i}`)}`,
    medianSeconds: medians.draw(stream),
  }));
  const starts = Float64Array.from({ length: calls }, () => {
    for (;;) {
      const share = uniform.draw(stream);
      if (1.5 * uniform.draw(stream) < 1 - 0.5 * Math.cos(2 * Math.PI * share)) return share * DAY_SECONDS;
    }
  }).sort();
  writeFileSync(file, "app,func,end_timestamp,duration\n");
  const batch = 10_000;
  for (let first = 0; first < calls; first += batch) {
    const lines = Array.from(starts.subarray(first, first + batch), (start) => {
      const { columns, medianSeconds } = functions[popularity.draw(stream)]!;
      const seconds = Math.min(DURATION_SECONDS_MAX, medianSeconds * spread.draw(stream));
      return `${columns},${(start + seconds).toFixed(6)},${seconds.toFixed(3)}\n`;
    });
    appendFileSync(file, lines.join(""));
  }
}
