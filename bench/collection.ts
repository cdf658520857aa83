/**
 * Measures the live log and the simulator's heap in a run that is ten times as long as its scenario.
 *
 *     node --expose-gc bench/collection.ts SCENARIO.yaml [PATH=VALUE]...
 */

import { readFileSync } from "node:fs";
import { systemOf } from "../models/registry.ts";
import { formatBytes, formatDuration } from "../reports/render/format.ts";
import { loadAny } from "../scenarios/systems/load.ts";

const SAMPLES_PER_LENGTH = 200;

const [file, ...set] = process.argv.slice(2) as [string, ...string[]];
const scenario = loadAny(readFileSync(file, "utf8"), file, { set });
const lengthNanos = scenario.warmupNanos + scenario.durationNanos;
const { simulation, startUpNanos, sections } = systemOf(scenario).start(scenario, {
  seed: scenario.seed,
  mode: "fast",
  completions: false,
  history: false,
  seriesIntervalNanos: 0,
  healedFromNanos: 0,
});
simulation.start();
let peakBytes = 0;
for (let sample = 1; sample <= 10 * SAMPLES_PER_LENGTH; sample++) {
  const nanos = Math.floor((lengthNanos * sample) / SAMPLES_PER_LENGTH);
  simulation.run(startUpNanos + nanos);
  peakBytes = Math.max(peakBytes, sections!.logSize!()!);
  if (sample % SAMPLES_PER_LENGTH !== 0) continue;
  gc!();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  console.log(
    `${formatDuration(nanos)}: largest live log ${formatBytes(peakBytes)}, heap ${formatBytes(heapUsed + arrayBuffers)}`,
  );
}
