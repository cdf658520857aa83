/**
 * The configuration of a Nightcore deployment, as plain numbers: every flag of the release with its default, and a switch for
 * each point in which the released code departs from the design (docs/models/nightcore.md, "Design and release").
 */

import type { Distribution } from "../../../sim/random/distribution.ts";
import { MICROSECOND, MILLISECOND, SECOND } from "../../../sim/units.ts";
import type { Language } from "../../applications/application.ts";
import { measured } from "../../system/provenance.ts";
import { flag, ioThreads } from "../../system/released.ts";
import {
  count,
  defaultsOf,
  fraction,
  number,
  oneOf,
  onOff,
  time,
  times,
  type ValuesOf,
} from "../../system/settings.ts";

const COUNT_MAX = 1_000_000;

/** The settings of Nightcore. Names are those that the models have for them; a scenario says `growthInterval: 200ms`. */
export const NIGHTCORE_SETTINGS = {
  engineThreads: ioThreads("an engine"),
  gatewayThreads: ioThreads("the gateway"),
  connectionsPerThread: count(2, "Connections to the gateway for each I/O thread of an engine.", {
    source: flag("gateway_conn_per_worker"),
    min: 1,
    max: COUNT_MAX,
  }),
  // Nodes that were ever connected count.
  maxRunningPerNode: count(0, "Calls from outside that may run at a time, for each node; 0: any number.", {
    source: flag("max_running_requests"),
    max: COUNT_MAX,
  }),
  balancing: oneOf(["random", "roundRobin", "leastLoad"], "Which node gets a call from outside."),
  front: oneOf(
    ["http", "grpc"],
    "How clients that ask the gateway themselves speak to it: over HTTP/1.1, a call at a time on each connection, or gRPC, up to 32. Web servers use HTTP/1.1.",
  ),

  rateExponent: number(1, "Exponent of the power mean of instant arrival rates; 0: their geometric mean.", {
    source: flag("instant_rps_p_norm"),
  }),
  averageWeight: fraction(0.001, "Weight of a new sample in the averages.", {
    source: flag("instant_rps_ema_alpha"),
  }),
  rateTimeConstantNanos: time(0, "Time constant of the rate's average; 0: `averageWeight` instead.", {
    source: flag("instant_rps_ema_tau_ms"),
  }),
  averageSamplesMin: count(128, "Samples before an average is used.", {
    source: "constant of the release",
    min: 1,
    max: COUNT_MAX,
  }),
  limitCoefficient: number(1, "Factor of the concurrency limit.", {
    source: flag("concurrency_limit_coef"),
    min: 0,
  }),
  expectedCoefficient: number(1, "Factor of the expected concurrency.", {
    source: flag("expected_concurrency_coef"),
    min: 0,
  }),
  concurrencyLimiter: onOff(true, "Limit how many calls of a function run at a time.", {
    source: flag("disable_concurrency_limiter"),
  }),
  growthIntervalNanos: time(200 * MILLISECOND, "Least time between two demands for a worker.", {
    source: flag("min_worker_request_interval_ms"),
  }),
  growthThrottle: oneOf(
    ["intended", "shipped", "none"],
    "How that interval is kept: as intended, as shipped (the wrong way round), or not.",
  ),
  alwaysGrow: onOff(false, "Ask for workers as long as there may be more.", {
    source: flag("always_request_worker_if_possible"),
  }),
  queueingLimit: number(
    0,
    "Calls from inside that have waited longer than this multiple of the handler's time are dropped; 0: never.",
    { source: flag("max_relative_queueing_delay"), min: 0 },
  ),
  directWrite: onOff(false, "Any engine thread writes a worker's channel itself.", {
    source: flag("func_worker_pipe_direct_write"),
  }),
  socketChannels: onOff(false, "Workers are connected by sockets instead of pipes.", {
    source: flag("func_worker_use_engine_socket"),
  }),
  nestedPipes: onOff(false, "Results of nested calls come over a pipe of their own.", {
    source: flag("use_fifo_for_nested_call"),
  }),
  internalFastPath: onOff(true, "Calls of functions stay on their node; off: they enter by the gateway."),
  goSlotsPerThread: count(8, "Workers of a Go function that share one thread.", {
    source: flag("FAAS_GO_MAX_PROC_FACTOR"),
    min: 1,
    max: COUNT_MAX,
  }),
  // As with a raised CPU weight of its container.
  engineFirst: onOff(false, "The engine goes first where it and functions wait for a core."),

  limitTime: oneOf(
    ["processing", "running"],
    "The time that the limit takes: without or with the queueing of nested calls.",
  ),
  limitRounding: oneOf(["up", "nearest"], "How Little's law is rounded, for limit and growth."),
  limitOnDrain: onOff(true, "The limit holds for calls from the queue, too, and is looked at when it rises."),
  fifo: onOff(true, "A call waits behind those that wait already."),
  // A limit of 0 strands what is queued.
  limitAtLeastOne: onOff(true, "One call may always run."),
  shrinking: onOff(true, "Workers beyond twice the target are stopped."),
  // Of workers, launchers, engines and the gateway.
  failureHandling: onOff(true, "Failures are noticed and answered."),
  waitForNode: onOff(true, "Calls wait for a node while there is none; off: they get 500."),
  admitOneMore: onOff(false, "One call more than `maxRunningPerNode` allows may run."),
  gatewayFifo: onOff(true, "A call that comes to the gateway waits behind those that wait already."),
  drainAll: onOff(false, "A reply admits as many calls at the gateway as may run; off: one at most."),
  nodesLeave: onOff(true, "A node that is gone leaves the gateway's list."),
  membership: oneOf(
    ["connections", "zookeeper"],
    "By what the gateway knows its nodes: their connections, or ZooKeeper as well, which is what `nightcore-boki` does unless this says otherwise.",
  ),
  gatewayLost: oneOf(
    ["reconnect", "continue", "stop"],
    "An engine whose gateway is gone looks for it, goes on alone, or stops.",
    { formerValues: { goOn: "continue" } },
  ),
  workerLost: oneOf(
    ["fail", "forget", "stop"],
    "A call whose worker has died fails, or nobody hears of it again, or the engine stops.",
  ),
  droppedCalls: oneOf(
    ["fail", "forget", "stop"],
    "A call that `queueingLimit` drops fails, or nobody hears of it again, or the engine stops.",
  ),
  callerChecked: onOff(
    true,
    "The engine asks whether a result's worker is still there; off: it stops where it is not.",
  ),
  callTimeoutNanos: time(30 * SECOND, "The gateway answers 504 after this long; 0: never."),
  restartNanos: time(SECOND, "From the end of a process until its container has started it again."),
};

export interface NightcoreConfig extends ValuesOf<typeof NIGHTCORE_SETTINGS> {
  /** From a request for a worker to its handshake, by language, once the container is up. */
  readonly launchDelay: Readonly<Record<Language, Distribution>>;
}

/** So many calls a client connection carries at a time; over HTTP/2 the release allows that many streams. */
export const CALLS_PER_CONNECTION: Readonly<Record<NightcoreConfig["front"], number>> = { http: 1, grpc: 32 };

export const LAUNCH_DELAYS = {
  launchDelayCpp: times(
    { kind: "lognormal", median: 21 * MILLISECOND, sigma: 0.68 },
    "From the request for another C++ worker to its handshake.",
    measured("887 launches in the authors' logs."),
  ),
  launchDelayShared: times(
    { kind: "lognormal", median: 2_400 * MICROSECOND, sigma: 1.3 },
    "The same in the other languages.",
    measured("1,694 launches in the authors' logs."),
  ),
};

const { launchDelayCpp: LAUNCH_FORKED, launchDelayShared: LAUNCH_SHARED } = defaultsOf(LAUNCH_DELAYS);

/** The flags as released, and the design where the release departs from it. */
export const NIGHTCORE_DEFAULTS: NightcoreConfig = {
  ...defaultsOf(NIGHTCORE_SETTINGS),
  launchDelay: { cpp: LAUNCH_FORKED, go: LAUNCH_SHARED, node: LAUNCH_SHARED, python: LAUNCH_SHARED },
};

/** What the profile `published` changes: each is a field of its own, so that any of them can be had alone. */
export const RELEASED: Partial<NightcoreConfig> = {
  growthThrottle: "shipped",
  limitTime: "running",
  limitRounding: "nearest",
  limitOnDrain: false,
  fifo: false,
  limitAtLeastOne: false,
  shrinking: false,
  failureHandling: false,
  waitForNode: false,
  gatewayFifo: false,
  nodesLeave: false,
  gatewayLost: "continue",
  workerLost: "forget",
  droppedCalls: "forget",
  callerChecked: false,
  callTimeoutNanos: 0,
};

/** What is other where a log with ZooKeeper is beside the runtime, also as designed. */
export const DESIGNED_WITH_BOKI: Partial<NightcoreConfig> = { membership: "zookeeper" };

/** What `published` changes where the runtime is the copy that was released with Boki (docs/models/nightcore-boki.md, "The runtime's copy"). */
export const RELEASED_WITH_BOKI: Partial<NightcoreConfig> = {
  ...RELEASED,
  ...DESIGNED_WITH_BOKI,
  waitForNode: true,
  admitOneMore: true,
  drainAll: true,
  nodesLeave: true,
  gatewayLost: "stop",
  workerLost: "stop",
  droppedCalls: "stop",
  callerChecked: true,
};

/** A function's pool before any field says otherwise (constant of the release). */
export const INITIAL_WORKERS = 4;
/** Connections that the channels of a function process are numbered over: a worker's is its number modulo this. */
export const CHANNELS_PER_PROCESS = 64;
