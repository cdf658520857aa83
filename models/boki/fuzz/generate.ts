/** Generates the random parts of a fuzz case: the deployment, the calls and the reconfigurations. */

import { sum } from "../../../sim/metrics/sum.ts";
import type { Distribution } from "../../../sim/random/distribution.ts";
import { meanOf } from "../../../sim/random/sampling.ts";
import { tabulate } from "../../../sim/structures/short-arrays.ts";
import { MICROSECOND, MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import type { Draw } from "../../system/fuzz/draw.ts";
import type { Drawing } from "../../system/fuzz/fuzzing.ts";
import type { Reconfiguration } from "../control/operator.ts";
import { START_UP_NANOS } from "../deployment/cluster.ts";
import { type BokiConfig, type NetworkConfig, RESTART_DEFAULTS } from "../protocol/config.ts";
import type { DefectId } from "../protocol/defects.ts";
import {
  CASE_CLUSTER,
  CASE_NETWORK,
  CASE_TIMERS,
  type CaseCall,
  type CaseCluster,
  EMPTY_LOG_CASE,
  type LogCase,
  type LogOperation,
  type Operation,
  type Place,
} from "./case.ts";

/** The parts of a case that a campaign can fix instead of generating them. */
export interface FixedCaseParts
  extends Partial<Pick<LogCase, "defects" | "population" | "settings" | "network">> {
  /** The approximate number of log operations in a case. */
  readonly operations?: number;
  readonly limits?: CaseLimits;
}

/** Upper bounds that replace the generator's own. */
export interface CaseLimits {
  /** Per role, without spares. */
  readonly nodesMax?: number;
  readonly callsMax?: number;
  readonly operationsPerCallMax?: number;
  readonly logBooks?: number;
  readonly tags?: number;
  readonly reconfigurationsMax?: number;
}

const LINE_BITS_PER_SECOND = 10e9;

export function drawParts(drawing: Drawing): Partial<LogCase> {
  const { operations, limits = {} } = drawing.given as FixedCaseParts;
  return {
    ...drawLog(drawing),
    requests: drawCalls(drawing.streamOf("calls"), drawing.spanNanos, operations, limits),
  };
}

/** Generates everything but the calls: the log's nodes, settings, network and reconfigurations. */
export function drawLog({
  streamOf,
  spanNanos,
  isFaulty,
  faultFree,
  costs,
  given,
}: Drawing): Partial<LogCase> {
  const { defects = [], limits = {}, ...deployment } = given as FixedCaseParts;
  const population = deployment.population ?? drawCluster(streamOf("cluster"), limits);
  const flags = deployment.settings ?? drawBoki(streamOf("boki"), { ...CASE_CLUSTER, ...population });
  const network = deployment.network ?? drawNetwork(streamOf("network"));
  return {
    defects,
    population,
    settings: {
      ...drawRestarts(streamOf("restarts"), defects),
      ...flags,
      ...drawTimeouts(streamOf("patience"), isFaulty, deployment.settings),
      ...deployment.settings,
    },
    ...(deployment.settings && { settleNanos: settleNanosFor(deployment.settings) }),
    network: costs ? { ...network, bitsPerSecond: LINE_BITS_PER_SECOND } : network,
    reconfigurations: faultFree ? [] : drawReconfigurations(streamOf("reconfigurations"), spanNanos, limits),
    startUpNanos: startUpFor(network),
  };
}

// ---- The deployment ---------------------------------------------------------------------------------------

const LATENCIES: readonly Distribution[] = [
  { kind: "constant", value: 60 * MICROSECOND },
  { kind: "exponential", mean: 60 * MICROSECOND, floor: 20 * MICROSECOND },
  { kind: "exponential", mean: 150 * MICROSECOND },
  { kind: "lognormal", median: 60 * MICROSECOND, sigma: 1 },
  { kind: "uniform", low: 10 * MICROSECOND, high: 400 * MICROSECOND },
  { kind: "constant", value: 400 * MICROSECOND },
  {
    kind: "mixture",
    weights: [0.97, 0.03],
    parts: [
      { kind: "constant", value: 50 * MICROSECOND },
      { kind: "constant", value: 3 * MILLISECOND },
    ],
  },
];

/** The start-up needs about 20 sequential messages to or from ZooKeeper. The rest is a margin for slow messages. */
const START_UP_MESSAGES = 45;
/** Longer than the largest clock offset (risks.ts), so that no clock shows a time before the first boot. */
const START_UP_NANOS_MIN: Nanos = 55 * MILLISECOND;

/** Returns a short start-up. In the 1.2 s of a scenario, a case would spend half of its events on pings. */
function startUpFor(network: Partial<NetworkConfig>): Nanos {
  const { latency, zookeeperDelay } = { ...CASE_NETWORK, ...network };
  const millis = Math.ceil((START_UP_MESSAGES * (meanOf(latency) + meanOf(zookeeperDelay))) / MILLISECOND);
  return Math.min(START_UP_NANOS, Math.max(START_UP_NANOS_MIN, millis * MILLISECOND));
}

function drawCluster(draw: Draw, { nodesMax = 5 }: CaseLimits): Partial<CaseCluster> {
  // 30% of the cases use the typical deployment of three nodes per role.
  const typical = draw.chance(0.3);
  const nodes = (): number => (typical ? Math.min(3, nodesMax) : draw.between(1, nodesMax));
  const spares = (): number => (draw.chance(0.6) ? 0 : draw.between(1, 2));
  return {
    engines: nodes(),
    storages: nodes(),
    sequencers: nodes(),
    spareEngines: spares(),
    spareStorages: spares(),
    spareSequencers: spares(),
  };
}

function drawBoki(draw: Draw, { engines, storages, sequencers }: CaseCluster): Partial<BokiConfig> {
  const interval = (): Nanos => draw.spread(10 * MICROSECOND, 400 * MICROSECOND);
  const replicas = (nodes: number): number =>
    draw.chance(0.6) ? Math.min(3, nodes) : draw.between(1, nodes);
  const indexReplicas = replicas(engines);
  return {
    localCutNanos: interval(),
    globalCutNanos: interval(),
    metalogReplicas: replicas(sequencers),
    userlogReplicas: replicas(storages),
    indexReplicas,
    physicalLogs: draw.chance(0.6) ? 1 : draw.between(1, Math.min(3, sequencers)),
    sealTailEntries: draw.pick([32, 32, 8, 2]),
    maxLiveRecords: draw.pick([65_536, 20, 4, 1]),
    flushIntervalNanos: draw.spread(200 * MICROSECOND, 5 * MILLISECOND),
    engineCache: draw.chance(0.6),
    propagateAuxData: draw.chance(0.5),
    journal: draw.chance(0.2),
    blockingReadLimitNanos: draw.spread(300 * MICROSECOND, 60 * MILLISECOND),
    sequencerThreads: draw.pick([1, 2]),
    connectionsPerPeer: draw.pick([0, 1, 8]),
    // A forced remote read needs a second index replica.
    remoteIndexShare: indexReplicas > 1 ? draw.pick([0, 0, 0.3, 1]) : 0,
  };
}

/** Some cases do not rebuild indexes, because a rebuild masks a bug that loses an index. */
function drawRestarts(draw: Draw, defects: readonly DefectId[]): Partial<BokiConfig> {
  // The release does not support restarts (P8), and a case that omits these settings has the released timing.
  if (defects.includes("P8")) return {};
  return { ...RESTART_DEFAULTS, indexRebuild: draw.chance(0.75) };
}

/** Longer than any run, so a timer with this delay never fires. */
const NEVER_NANOS: Nanos = 60 * SECOND;

/**
 * Chooses the timeouts. Retries and timeouts can mask a protocol bug by recovering from it. Most fault-free
 * cases therefore disable them, and use seal reports long enough that no node has to fetch entries. Half of
 * the cases with faults disable the operation timeout, so that retransmission alone must recover every lost
 * message.
 */
function drawTimeouts(draw: Draw, isFaulty: boolean, fixed: Partial<BokiConfig> = {}): Partial<BokiConfig> {
  if (isFaulty) return draw.chance(0.5) ? { operationTimeoutNanos: NEVER_NANOS } : {};
  // With a fixed length of seal reports, a node may need the repair timer to fetch entries.
  if (draw.chance(0.3) || fixed.sealTailEntries !== undefined) return {};
  return {
    repairIntervalNanos: NEVER_NANOS,
    readRetryNanos: NEVER_NANOS,
    operationTimeoutNanos: NEVER_NANOS,
    sealTailEntries: 1_000,
  };
}

/** How many periods of each timer the calls of a case may need after the last fault. */
const PERIODS_TO_SETTLE = {
  zookeeperSessionTimeoutNanos: 4,
  blockingReadLimitNanos: 20,
  repairIntervalNanos: 40,
  readRetryNanos: 40,
  localCutNanos: 100,
  globalCutNanos: 100,
} as const;

/** Extends the time to settle for fixed timers that are longer than a case's own. Slow recovery is no violation. */
export function settleNanosFor(fixed: Partial<BokiConfig>): Nanos {
  const names = Object.keys(PERIODS_TO_SETTLE) as (keyof typeof PERIODS_TO_SETTLE)[];
  const extra = names.map(
    (name) => PERIODS_TO_SETTLE[name] * Math.max(0, (fixed[name] ?? 0) - CASE_TIMERS[name]),
  );
  return EMPTY_LOG_CASE.settleNanos + sum(extra);
}

function drawNetwork(draw: Draw): Partial<NetworkConfig> {
  return {
    latency: draw.pick(LATENCIES),
    zookeeperDelay: draw.pick<Distribution>([
      { kind: "exponential", mean: 300 * MICROSECOND, floor: 100 * MICROSECOND },
      { kind: "constant", value: 300 * MICROSECOND },
      { kind: "uniform", low: 50 * MICROSECOND, high: 3 * MILLISECOND },
    ]),
  };
}

// ---- The workload -----------------------------------------------------------------------------------------

const WEIGHTS = {
  append: 5,
  readNext: 2,
  readPrev: 2,
  checkTail: 1,
  readNextBlock: 1,
  setAuxData: 1,
  trim: 0.5,
  sleep: 1,
  all: 1,
  invoke: 1,
} as const;
type Kind = keyof typeof WEIGHTS;
type LogKind = Exclude<Kind, "sleep" | "all" | "invoke">;

/** The probability that a case uses each kind of operation (swarm testing). Appends are always used. */
const KIND_PROBABILITY = 0.65;

/** The fraction of cases in which several calls tail the log, like the consumers of a queue. */
const TAILING_PROBABILITY = 0.25;

/** The subset of the operations, tags and LogBooks that one case uses. */
export interface Swarm {
  readonly weights: Readonly<Record<Kind, number>>;
  readonly tags: number;
  readonly logBooks: number;
  readonly longestSleepNanos: Nanos;
}

export function drawSwarm(draw: Draw, { logBooks = 4, tags = 4 }: CaseLimits): Swarm {
  const weights = Object.fromEntries(
    Object.entries(WEIGHTS).map(([kind, weight]) => [
      kind,
      kind === "append" || draw.chance(KIND_PROBABILITY) ? weight : 0,
    ]),
  ) as Swarm["weights"];
  return {
    weights,
    tags: draw.between(1, tags),
    logBooks: draw.between(1, logBooks),
    longestSleepNanos: draw.spread(50 * MICROSECOND, 3 * MILLISECOND),
  };
}

function drawCalls(
  draw: Draw,
  spanNanos: Nanos,
  operations: number | undefined,
  limits: CaseLimits,
): CaseCall[] {
  const { callsMax, operationsPerCallMax = 20 } = limits;
  const swarm = drawSwarm(draw, limits);
  let left = operations ?? draw.between(60, 236);
  const perCall = draw.between(Math.min(6, operationsPerCallMax), operationsPerCallMax);
  if (callsMax !== undefined) left = perCall * draw.between(Math.ceil(callsMax / 2), callsMax);
  const calls: CaseCall[] = [];
  while (left > 0) {
    const list = drawOperations(draw, swarm, Math.min(left, perCall), true);
    left -= perCall;
    calls.push({
      atNanos: draw.between(0, Math.floor(spanNanos / MICROSECOND)) * MICROSECOND,
      logBook: draw.between(1, swarm.logBooks),
      operations: list,
    });
  }
  // Add calls that tail the same LogBook and tag, so that they block on the same records.
  if (draw.chance(TAILING_PROBABILITY)) {
    const logBook = draw.between(1, swarm.logBooks);
    const tag = draw.between(0, swarm.tags);
    const next: Operation = { op: "readNextBlock", tag, at: { back: 0, plus: 1 } };
    const length = Math.min(draw.between(2, 6), operationsPerCallMax);
    const operations = Array.from({ length }, () => next);
    for (let left = draw.between(2, 5); left > 0; left--) calls.push({ atNanos: 0, logBook, operations });
  }
  if (callsMax === undefined || calls.length <= callsMax) return calls;
  return draw.some(calls, callsMax);
}

export function drawOperations(draw: Draw, swarm: Swarm, count: number, mayInvoke: boolean): Operation[] {
  const list: Operation[] = [];
  for (let left = count; left > 0;) {
    const kind = draw.weighted(swarm.weights);
    switch (kind) {
      case "sleep":
        list.push({ op: "sleep", nanos: draw.spread(5 * MICROSECOND, swarm.longestSleepNanos) });
        left--;
        break;
      case "all": {
        const width = Math.min(left, draw.between(2, 6));
        list.push({ op: "all", operations: Array.from({ length: width }, () => logOperation(draw, swarm)) });
        left -= width;
        break;
      }
      case "invoke": {
        const width = Math.min(left, draw.between(1, 4));
        list.push(
          mayInvoke
            ? { op: "invoke", operations: drawOperations(draw, swarm, width, false) }
            : logOperation(draw, swarm),
        );
        left -= width;
        break;
      }
      default:
        list.push(logOperation(draw, swarm, kind));
        left--;
    }
  }
  return list;
}

function drawLogKind(draw: Draw, swarm: Swarm): LogKind {
  const { sleep: _, all: _all, invoke: _invoke, ...weights } = swarm.weights;
  return draw.weighted<LogKind>(weights);
}

function logOperation(draw: Draw, swarm: Swarm, kind: LogKind = drawLogKind(draw, swarm)): LogOperation {
  switch (kind) {
    case "append": {
      const tags = draw.some(
        tabulate(swarm.tags, (i) => i + 1),
        draw.between(0, Math.min(3, swarm.tags)),
      );
      return { op: "append", tags };
    }
    case "checkTail":
      return { op: "checkTail", tag: draw.between(0, swarm.tags) };
    case "setAuxData":
      return { op: "setAuxData", at: { back: draw.chance(0.7) ? 0 : draw.between(1, 8) } };
    case "trim":
      // Trim either the whole LogBook or one tag.
      return { op: "trim", tag: draw.chance(0.5) ? 0 : draw.between(1, swarm.tags), at: drawPlace(draw) };
    default:
      return { op: kind, tag: draw.between(0, swarm.tags), at: drawPlace(draw) };
  }
}

function drawPlace(draw: Draw): Place {
  const kind = draw.weighted({ newest: 5, after: 3, older: 4, start: 2, end: 1 });
  switch (kind) {
    case "newest":
      return { back: 0 };
    case "after":
      return { back: draw.between(0, 3), plus: draw.pick([1, -1]) };
    case "older":
      return { back: draw.between(1, 12) };
    default:
      return kind;
  }
}

// ---- Views ------------------------------------------------------------------------------------------------

/**
 * Half of the cases have no reconfiguration. The rest have up to six by default, at similar intervals of roughly 0.3 to
 * 15 ms.
 */
function drawReconfigurations(
  draw: Draw,
  spanNanos: Nanos,
  { reconfigurationsMax = 6 }: CaseLimits,
): Reconfiguration[] {
  if (draw.chance(0.5)) return [];
  const count = Math.min(draw.pick([1, 1, 1, 2, 2, 3, reconfigurationsMax]), reconfigurationsMax);
  const gapNanos = draw.spread(300 * MICROSECOND, 15 * MILLISECOND);
  let atNanos = draw.between(0, Math.floor(spanNanos / MICROSECOND)) * MICROSECOND;
  return Array.from({ length: count }, () => {
    const at = atNanos;
    atNanos += draw.spread(gapNanos / 2, 2 * gapNanos);
    return { atNanos: at };
  });
}
