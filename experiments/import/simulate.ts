/** Simulates an imported application under the load of each recording. */

import { setImmediate } from "node:timers/promises";
import { InputError } from "../../scenarios/format/input-error.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { withMix } from "../../scenarios/import/application-yaml.ts";
import { coldStartTimes, warmLatencyOf } from "../../scenarios/import/behaviour/cold-starts.ts";
import { operationKey, type RecordedRequest } from "../../scenarios/import/executions.ts";
import { filesOf, type Imported, type ImportedFiles } from "../../scenarios/import/import-traces.ts";
import { ascending, rateText } from "../../scenarios/import/numbers.ts";
import { APPLICATION_FILE, SCENARIO_FILE, SYSTEM_TRAITS } from "../../scenarios/import/options.ts";
import { hasAllArrivals, type Recording } from "../../scenarios/import/recording.ts";
import { serviceStation } from "../../scenarios/import/resources/stations.ts";
import { connectionsText, runSizeOf, SECONDS_MAX } from "../../scenarios/import/scenario-yaml.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { SECOND } from "../../sim/units.ts";
import { buildReplication } from "../replication/build.ts";

/** The latencies of some requests, in ascending order. */
export interface Outcomes {
  readonly succeeded: readonly number[];
  /** Includes requests that got no response, with the time that they had waited. */
  readonly failed: readonly number[];
}

export interface Compared {
  readonly recorded: Outcomes;
  readonly simulated: Outcomes;
}

export interface SimulatedRecording {
  readonly recording: Recording;
  readonly total: Compared;
  /** In the order of the application's requests. */
  readonly requests: readonly Compared[];
}

interface Ended {
  readonly operation: string;
  readonly nanos: number;
  readonly failed: boolean;
}

const RUN_REQUESTS_MIN = 300;
const REQUESTS_MAX = 12_000;
const WARMUP_SHARE = 0.1;
/** A run is simulated in this many slices, between which an interrupt can stop it. */
const SLICES = 10;

/** Throws `InputError` if bokisim would reject the files. */
export function loadImported(
  { applicationText, scenarioText }: ImportedFiles,
  set: readonly string[] = [],
): AnyScenario {
  try {
    return loadAny(scenarioText, SCENARIO_FILE, {
      set,
      applications: { [APPLICATION_FILE]: applicationText },
    });
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(
      `The imported application cannot be simulated, so nothing was written. Import the traces of fewer requests or services.\n${error.message}`,
    );
  }
}

/** Lets the event loop deliver an interrupt, and throws if there was one. */
export async function checkInterrupt(signal: AbortSignal | undefined): Promise<void> {
  await setImmediate();
  signal?.throwIfAborted();
}

export async function simulateRecordings(
  imported: Imported,
  signal?: AbortSignal,
): Promise<SimulatedRecording[]> {
  const files = filesOf(imported);
  const all: SimulatedRecording[] = [];
  for (const index of imported.recordings.keys())
    all.push(await simulateRecording(imported, files, index, signal));
  return all;
}

async function simulateRecording(
  imported: Imported,
  files: ImportedFiles,
  index: number,
  signal: AbortSignal | undefined,
): Promise<SimulatedRecording> {
  const { application, recordings } = imported;
  const recording = recordings[index]!;
  const byEntry = Map.groupBy(recording.requests, ({ entry }) => operationKey(entry));
  const traces = application.requests.map((request) =>
    [...new Set(request.traces.map(({ entry }) => operationKey(entry)))].flatMap(
      (key) => byEntry.get(key) ?? [],
    ),
  );
  const weights = application.requests.map(({ name }, i) => [name, traces[i]!.length] as const);
  const size = runSizeOf(application);
  const { arrivals, perSecond = size.lowPerSecond } = recording;
  // Latency under load varies much more between runs than latency at the lowest load.
  const wanted = index === 0 ? size.requests : Math.min(REQUESTS_MAX, 1.5 * size.affordableRequests);
  // Near saturation a queue grows for a long time, so each run is only as long as the recording.
  const served =
    arrivals === undefined ? wanted : (recording.requests.length * perSecond) / arrivals.perSecond;
  const seconds = Math.min(SECONDS_MAX, Math.min(wanted, Math.max(RUN_REQUESTS_MIN, served)) / perSecond);
  const warmupSeconds = WARMUP_SHARE * seconds;
  const stopSeconds = warmupSeconds + seconds;
  const arrival = `${isEvenlySpaced(recording) ? "constantRate" : "poisson"}: { rate: ${rateText(perSecond)}${connectionsText(size, perSecond)} }`;
  const millis = (value: number): string => `${Math.ceil(1e3 * value)}ms`;
  const scenario = loadImported(
    { ...files, applicationText: withMix(files.applicationText, "checked", weights) },
    [
      "warmup=0s",
      `duration=${millis(stopSeconds + Math.min(4 * SECONDS_MAX, 1 + seconds / 2 + 5 * size.longestSeconds))}`,
      `workload=[{ name: users, mix: checked, arrival: { ${arrival} }, stop: ${millis(stopSeconds)} }]`,
      ...replicaSettings(imported, index),
      // A short run starts without instances, so its cold starts say nothing about those of the recording.
      ...application.functions
        .filter((each) => coldStartTimes(each).length > 0)
        .map(({ name }) => `instances.functions.${name}.coldStart=0ms`),
    ],
  );
  const runs: Ended[][] = [];
  for (let seed = 1; seed <= Math.max(1, Math.round(wanted / (seconds * perSecond))); seed++)
    runs.push(await run(scenario, seed, warmupSeconds * SECOND, signal));
  const simulated = Map.groupBy(runs.flat(), ({ operation }) => operation);
  const compared = (recorded: readonly RecordedRequest[], operation: string): Compared => ({
    recorded: outcomesOf(recorded.map((each) => ({ nanos: warmLatencyOf(each), failed: each.failed }))),
    simulated: outcomesOf(recorded.length === 0 ? [] : (simulated.get(operation) ?? [])),
  });
  return {
    recording,
    total: compared(traces.flat(), "request"),
    // Results name the kinds of request only if there are several.
    requests: application.requests.map(({ name }, i) =>
      compared(traces[i]!, simulated.size === 1 ? "request" : `request ${name}`),
    ),
  };
}

/** A sampler that keeps every nth request, or one per second, spaces the traces of any load evenly. */
export const isEvenlySpaced = (recording: Recording): boolean =>
  hasAllArrivals(recording) && recording.arrivals!.isEven;

/** The application has the replicas of the highest load, and an autoscaler may have run fewer at another. */
function replicaSettings({ application, stations, options }: Imported, index: number): string[] {
  if (SYSTEM_TRAITS[options.system].limitsPer !== "replica") return [];
  return application.functions.flatMap(({ name, service }) => {
    const loads = serviceStation(stations, service)?.loads ?? [];
    const replicas = loads[index]?.replicas;
    return replicas === loads.at(-1)?.replicas ? [] : [`services.${name}.replicas=${replicas}`];
  });
}

/** Returns the requests that began after the warm-up. A run's result lacks the latencies of failed requests. */
async function run(
  scenario: AnyScenario,
  seed: number,
  warmupNanos: number,
  signal: AbortSignal | undefined,
): Promise<Ended[]> {
  const { simulation, startUpNanos } = buildReplication(
    { scenario, seed, replication: 0, mode: "fast" },
    true,
  ).running;
  simulation.start();
  for (let slice = 1; slice <= SLICES; slice++) {
    simulation.run(startUpNanos + Math.round((scenario.durationNanos * slice) / SLICES));
    await checkInterrupt(signal);
  }
  const ended: Ended[] = [];
  function add(operation: string, startNanos: number, endNanos: number, failed: boolean): void {
    if (startNanos >= startUpNanos + warmupNanos)
      ended.push({ operation, nanos: endNanos - startNanos, failed });
  }
  for (const { name, completedAtNanos, latenciesNanos, failures } of simulation.recorder.results()) {
    for (const [i, endNanos] of completedAtNanos.entries())
      add(name, endNanos - latenciesNanos[i]!, endNanos, false);
    for (const { startNanos, endNanos } of failures) add(name, startNanos, endNanos, true);
  }
  for (const { name, startNanos } of simulation.recorder.pending())
    add(name, startNanos, simulation.nowNanos, true);
  return ended;
}

const outcomesOf = (all: readonly Omit<Ended, "operation">[]): Outcomes => ({
  succeeded: ascending(all.filter(({ failed }) => !failed).map(({ nanos }) => nanos)),
  failed: ascending(all.filter(({ failed }) => failed).map(({ nanos }) => nanos)),
});
