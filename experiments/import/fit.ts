/**
 * Fits an imported application's resources to recordings at several loads (docs/reference/import-rules.md).
 *
 * A slowdown has two possible explanations: each slow service has its own limit, or all services share the cores of
 * one node. Replays of single queues propose the limits for each. The simulator then corrects them for what a
 * replay leaves out, such as the CPU time of calls, and decides between them.
 */

import type { Imported } from "../../scenarios/import/import-traces.ts";
import { quantile } from "../../scenarios/import/numbers.ts";
import { CALL_NANOS } from "../../scenarios/import/overhead.ts";
import { coreRulesOf } from "../../scenarios/import/resources/core-rules.ts";
import {
  bestLimit,
  type FittedLimit,
  hasSlowed,
  nodeLimits,
  scaleTolerance,
  withLimits,
  withoutEchoes,
} from "../../scenarios/import/resources/limits.ts";
import { NO_LIMIT, StationModel } from "../../scenarios/import/resources/station-model.ts";
import { nodeOf } from "../../scenarios/import/resources/stations.ts";
import { countedPlain } from "../../sim/counts.ts";
import { mean, sum } from "../../sim/metrics/sum.ts";
import { checkInterrupt, type SimulatedRecording, simulateRecordings } from "./simulate.ts";

/** An application with some limits, and its simulation at each recorded load. */
interface Attempt {
  readonly imported: Imported;
  readonly limits: readonly FittedLimit[];
  readonly simulated: readonly SimulatedRecording[];
}

export interface Fit extends Attempt {
  /** One for each service and store. Empty if there is only one recording. */
  readonly models: readonly StationModel[];
}

export interface FitOptions {
  readonly signal?: AbortSignal;
  /** Called with a description of each stage that may take seconds. */
  readonly onStage?: (description: string) => void;
}

/** Percentiles and their weights. A p99 rests on few requests. */
const PERCENTILES = [
  [0.5, 0.4],
  [0.75, 0.15],
  [0.9, 0.25],
  [0.99, 0.2],
] as const;
/** A smaller mean error is within the noise of a recording. */
const BIAS_MAX = 0.04;
/** With a larger error, the fit also tries less likely explanations. */
const ERROR_MAX = 0.15;
const CORRECTIONS_MAX = 5;
const STEP_MAX = 0.4;
const NODE_SIZES_TRIED = 3;
/** Each limit must reduce the error by this much, so that one shared limit is preferred to many separate ones. */
const LIMIT_PENALTY = 0.02;

/** With one recording, this only simulates the assumed resources. */
export async function fitResources(given: Imported, { signal, onStage }: FitOptions = {}): Promise<Fit> {
  const { application, stations, recordings, options } = given;
  async function attempt(limits: readonly FittedLimit[], system = options.system): Promise<Attempt> {
    const imported = {
      ...given,
      options: { ...options, system },
      resources: withLimits(given.resources, stations, limits),
    };
    return { imported, limits, simulated: await simulateRecordings(imported, signal) };
  }
  if (recordings.length === 1) return { ...(await attempt([])), models: [] };
  // Another system's overhead was not in the recordings, and must not be mistaken for queueing.
  const onRpc = (limits: readonly FittedLimit[]): Promise<Attempt> => attempt(limits, "rpc");

  onStage?.("Fitting the limits of each service and store");
  const models = stations.map((station) => new StationModel(station));
  const slowed = models.filter(hasSlowed);
  const separate: FittedLimit[] = [];
  for (const model of slowed) {
    const own = application.functions.find(({ service }) => service === model.station.name);
    const limit = bestLimit(model, own === undefined || options.selfTime === "sleep" ? [] : coreRulesOf(own));
    if (limit !== undefined) separate.push(limit);
    await checkInterrupt(signal);
  }
  const services = models.filter(isService);
  const scoreOf = (each: Attempt): number => latencyError(each) + serviceError(services, each.limits);
  /** Corrects the limits, and keeps their possible echoes only if the latencies need them. */
  async function settle(limits: readonly FittedLimit[]): Promise<Attempt> {
    const fewer = await corrected(withoutEchoes(limits), onRpc);
    if (fewer.limits.length === limits.length || latencyError(fewer) <= ERROR_MAX) return fewer;
    // If the simulator lacks a limit's discipline, that explains the error better than a further limit.
    if (
      fewer.limits.some(
        ({ isSimulated, resource, model }) => !isSimulated && resource === "cores" && isService(model),
      )
    )
      return fewer;
    const all = await corrected(limits, onRpc);
    return latencyError(fewer) < latencyError(all) ? fewer : all;
  }
  let best = await settle(separate);

  // Slowdowns that are too small to see in any one service can add up.
  const isSlower = slowed.some(isService) || loadedBias(best) - biasOf(best.simulated[0]!) < -ERROR_MAX;
  if (options.selfTime === "cpu" && services.length > 1 && isSlower) {
    const node = new StationModel(nodeOf(services.map(({ station }) => station)));
    for (const shared of nodeLimits(node).slice(0, NODE_SIZES_TRIED)) {
      const limits = [shared, ...separate.filter(({ model }) => !isService(model))];
      if (serviceError(services, limits) >= scoreOf(best)) continue;
      if (losesTie(services, shared, best.limits)) continue;
      onStage?.(`Fitting a shared node with ${countedPlain(shared.servers, "core")}`);
      const tried = await settle(limits);
      if (scoreOf(tried) < scoreOf(best)) best = tried;
    }
  }
  if (
    best.limits.length > 0 &&
    latencyError(best) > ERROR_MAX &&
    !best.limits.some(({ isConfirmed }) => isConfirmed)
  ) {
    const unlimited = await onRpc([]);
    if (latencyError(unlimited) < latencyError(best)) best = unlimited;
  }
  return { ...(options.system === "rpc" ? best : await attempt(best.limits)), models };
}

const isService = ({ station }: StationModel): boolean => station.kind === "service";

/** Returns the error of the services' own times, which tells apart limits that give the same total latency. */
function serviceError(
  services: readonly StationModel[],
  limits: readonly Pick<FittedLimit, "model" | "error">[],
): number {
  const penalty = LIMIT_PENALTY * limits.length;
  const shared = limits.find(({ model }) => model.station.kind === "node");
  if (shared !== undefined) return shared.error + penalty;
  const weights = services.map(({ station }) => station.loads[0]!.visits.length);
  const errors = services.map(
    (each) => limits.find(({ model }) => model === each)?.error ?? each.mismatch(NO_LIMIT).error,
  );
  return Math.sqrt(sum(errors.map((error, i) => weights[i]! * error ** 2)) / sum(weights)) + penalty;
}

/**
 * A small slowdown can confirm both a shared node and separate limits. Confirmed limits have no error, so the
 * percentiles of each service must decide.
 */
function losesTie(
  services: readonly StationModel[],
  shared: FittedLimit,
  limits: readonly FittedLimit[],
): boolean {
  const separate = limits.filter(({ model }) => isService(model));
  if (separate.length === 0 || ![shared, ...separate].every(({ isConfirmed }) => isConfirmed)) return false;
  const errorOf = (some: readonly FittedLimit[]): number =>
    serviceError(
      services,
      some.map((limit) => ({ model: limit.model, error: limit.model.mismatch(limit).error })),
    );
  return errorOf([shared]) >= errorOf(separate);
}

/** Returns the weighted mean of `measure` over the log errors of the successful requests' percentiles. */
function weighted(
  { total: { recorded, simulated }, recording }: SimulatedRecording,
  measure: (error: number) => number,
): number {
  if (recorded.succeeded.length === 0) return 0;
  const clientNanos = recording.requests[0]!.entry.caller === undefined ? CALL_NANOS.go : 0;
  const latencies = simulated.succeeded.length > 0 ? simulated.succeeded : simulated.failed;
  return sum(
    PERCENTILES.map(
      ([at, weight]) =>
        weight *
        measure(Math.log(quantile(latencies, at) / (quantile(recorded.succeeded, at) + clientNanos))),
    ),
  );
}

const biasOf = (each: SimulatedRecording): number => weighted(each, (error) => error);

const loadedBias = ({ simulated }: Attempt): number => mean(simulated.slice(1).map(biasOf));

const latencyError = ({ simulated }: Attempt): number =>
  Math.sqrt(mean(simulated.map((each) => weighted(each, (error) => error ** 2))));

/** Changes the demand on all limits by one factor until the simulated latencies match, by the secant method. */
async function corrected(
  proposed: readonly FittedLimit[],
  attempt: (limits: readonly FittedLimit[]) => Promise<Attempt>,
): Promise<Attempt> {
  let latest = await attempt(proposed);
  let best = latest;
  const utilization = Math.max(0, ...proposed.map((limit) => limit.model.busyServers(limit) / limit.servers));
  // The time in a queue grows as 1 / (1 - utilization).
  let slope = 1 / (1 - Math.min(0.9, utilization));
  let [logDemand, logScale] = [0, 0];
  const isShared = proposed.some(({ model }) => model.station.kind === "node");
  for (let round = 0; round < CORRECTIONS_MAX && proposed.length > 0; round++) {
    const bias = loadedBias(latest);
    // On a shared node, the calls of one request delay each other, which a replay gets only roughly right.
    const idleBias = isShared ? biasOf(latest.simulated[0]!) : 0;
    if (Math.max(Math.abs(bias), Math.abs(idleBias)) <= BIAS_MAX) break;
    const step = clamp(-(bias - idleBias / 2) / slope, STEP_MAX);
    logDemand += step;
    logScale = clamp(logScale - idleBias, STEP_MAX / 2);
    const limits = proposed.map((limit) => withDemand(limit, Math.exp(logDemand), Math.exp(logScale)));
    if (keyOf(limits) === keyOf(latest.limits)) continue;
    latest = await attempt(limits);
    if (step !== 0) slope = Math.max(slope / 3, (loadedBias(latest) - bias + idleBias / 2) / step);
    if (latencyError(latest) < latencyError(best)) best = latest;
  }
  return best;
}

const keyOf = (limits: readonly FittedLimit[]): string =>
  limits.map(({ servers, share, scale }) => [servers, share, scale]).join();

const clamp = (value: number, bound: number): number => Math.max(-bound, Math.min(bound, value));

/**
 * Multiplies the time for which visits occupy a server. Whole times change only within their sampling error, and
 * beyond that the CPU share or an unconfirmed number of servers changes. `nodeScale` multiplies the times on a
 * shared node, but not their CPU part.
 */
function withDemand(limit: FittedLimit, factor: number, nodeScale: number): FittedLimit {
  const demand = limit.share * limit.scale * factor;
  if (limit.model.station.kind === "node") {
    const scale = limit.scale * nodeScale;
    return { ...limit, scale, share: Math.min(1, demand / scale) };
  }
  const tolerance = scaleTolerance(limit.model);
  const round =
    limit.resource === "cores"
      ? (count: number) => Math.min(limit.servers, Math.floor(count * (1 + tolerance)))
      : Math.round;
  const isKept = limit.isConfirmed || Math.abs(demand - 1) <= tolerance;
  const servers = isKept ? limit.servers : Math.max(1, round(limit.servers / demand));
  const rest = (demand * servers) / limit.servers;
  if (limit.resource === "cores" && rest < 1 - tolerance) return { ...limit, servers, share: rest, scale: 1 };
  return { ...limit, servers, share: 1, scale: 1 + clamp(rest - 1, tolerance) };
}
