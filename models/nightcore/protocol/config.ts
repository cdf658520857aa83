/**
 * Nightcore's settings: every flag of the released code with its default, and one setting for each point in
 * which that code deviates from the design (docs/models/nightcore.md).
 */

import type { Distribution } from "../../../sim/random/distribution.ts";
import { MICROSECOND, MILLISECOND, SECOND } from "../../../sim/units.ts";
import type { FunctionSpec, Language } from "../../applications/application.ts";
import { measured } from "../../system/constants/provenance.ts";
import { flag, ioThreads } from "../../system/constants/released.ts";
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

/** The keys are the model's names. Scenarios omit the unit suffix, as in `growthInterval: 200ms`. */
export const NIGHTCORE_SETTINGS = {
  engineThreads: ioThreads("an engine"),
  gatewayThreads: ioThreads("the gateway"),
  connectionsPerThread: count(2, "Connections to the gateway for each I/O thread of an engine.", {
    source: flag("gateway_conn_per_worker"),
    min: 1,
    max: COUNT_MAX,
  }),
  // As released, the limit counts every node that has ever connected.
  maxRunningPerNode: count(0, "Maximum number of running external calls per node; 0 means unlimited.", {
    source: flag("max_running_requests"),
    max: COUNT_MAX,
  }),
  balancing: oneOf(
    ["random", "roundRobin", "leastLoad"],
    "How the gateway chooses the node for an external call.",
  ),
  front: oneOf(
    ["http", "grpc"],
    "Protocol between clients and the gateway: HTTP/1.1 with one call per connection, or gRPC with up to 32. Web servers always use HTTP/1.1.",
  ),

  rateExponent: number(
    1,
    "Exponent of the power mean of instantaneous arrival rates; 0 selects the geometric mean.",
    {
      source: flag("instant_rps_p_norm"),
    },
  ),
  averageWeight: fraction(0.001, "Weight of a new sample in the exponential moving averages.", {
    source: flag("instant_rps_ema_alpha"),
  }),
  rateTimeConstantNanos: time(
    0,
    "Time constant of the arrival rate's moving average; 0 uses `averageWeight` instead.",
    {
      source: flag("instant_rps_ema_tau_ms"),
    },
  ),
  averageSamplesMin: count(128, "Number of samples that a moving average needs before it is used.", {
    source: "constant of the release",
    min: 1,
    max: COUNT_MAX,
  }),
  limitCoefficient: number(1, "Multiplier on the concurrency limit.", {
    source: flag("concurrency_limit_coef"),
    min: 0,
  }),
  expectedCoefficient: number(1, "Multiplier on the concurrency hint that sizes the worker pool.", {
    source: flag("expected_concurrency_coef"),
    min: 0,
  }),
  concurrencyLimiter: onOff(true, "Limit the number of concurrent calls of each function.", {
    source: flag("disable_concurrency_limiter"),
  }),
  growthIntervalNanos: time(200 * MILLISECOND, "Minimum time between two requests to grow a worker pool.", {
    source: flag("min_worker_request_interval_ms"),
  }),
  growthThrottle: oneOf(
    ["intended", "shipped", "none"],
    "How `growthInterval` is enforced: as intended, as shipped (with the comparison inverted), or not at all.",
  ),
  alwaysGrow: onOff(
    false,
    "Ignore the concurrency hint: grow a worker pool up to its maximum size, and never shrink it.",
    {
      source: flag("always_request_worker_if_possible"),
    },
  ),
  workerChurn: onOff(
    false,
    "Let `shrinking` stop idle workers even with `alwaysGrow`. The next burst then has to launch them again.",
    {
      source:
        "a hypothesis about the baseline of the paper's ablation; the released code never stops a worker",
    },
  ),
  queueingLimit: number(
    0,
    "Drop internal calls that have been queued for longer than this multiple of the mean handler time; 0 never drops.",
    { source: flag("max_relative_queueing_delay"), min: 0 },
  ),
  directWrite: onOff(
    false,
    "Let any engine thread write to a worker's message channel, without a hand-off.",
    {
      source: flag("func_worker_pipe_direct_write"),
    },
  ),
  socketChannels: onOff(false, "Use sockets instead of pipes for message channels.", {
    source: flag("func_worker_use_engine_socket"),
  }),
  nestedPipes: onOff(false, "Return the result of each internal call over a dedicated pipe.", {
    source: flag("use_fifo_for_nested_call"),
  }),
  internalFastPath: onOff(true, "Keep internal calls on their node. If off, they go through the gateway."),
  goSlotsPerThread: count(8, "Workers of a Go function that share one thread.", {
    source: flag("FAAS_GO_MAX_PROC_FACTOR"),
    min: 1,
    max: COUNT_MAX,
  }),
  // Models a higher CPU weight for the engine's container.
  engineFirst: onOff(false, "Give the engine priority over functions when they wait for a core."),

  limitTime: oneOf(
    ["processing", "running"],
    "Latency used for the concurrency limit: `processing` excludes the queueing of internal calls, and `running` includes it.",
  ),
  limitRounding: oneOf(["up", "nearest"], "How the concurrency limit and the concurrency hint are rounded."),
  limitOnDrain: onOff(
    true,
    "Apply the concurrency limit to queued calls too, and dispatch them when the limit rises.",
  ),
  fifo: onOff(true, "Keep arriving calls from overtaking those in the dispatch queue."),
  // A limit of 0 would strand the queued calls.
  limitAtLeastOne: onOff(true, "Keep the concurrency limit at 1 or more."),
  shrinking: onOff(
    true,
    "Stop idle workers while a pool is more than twice its concurrency hint. With `alwaysGrow`, only if `workerChurn` is on.",
  ),
  failureHandling: onOff(
    true,
    "Detect and recover from failures of workers, launchers, engines and the gateway.",
  ),
  waitForNode: onOff(
    true,
    "Queue calls at the gateway while no node is available. If off, they fail with status 500.",
  ),
  admitOneMore: onOff(false, "Admit one more call than `maxRunningPerNode` allows."),
  gatewayFifo: onOff(true, "Keep arriving calls from overtaking those queued at the gateway."),
  drainAll: onOff(
    false,
    "After each reply, the gateway admits as many queued calls as its limit allows. If off, it admits at most one.",
  ),
  nodesLeave: onOff(true, "Remove failed nodes from the gateway's node list."),
  membership: oneOf(
    ["connections", "zookeeper"],
    "How the gateway discovers nodes: from their connections, or also from ZooKeeper (the default for `nightcore-boki`).",
  ),
  gatewayLost: oneOf(
    ["reconnect", "continue", "stop"],
    "What an engine does when it loses the gateway: reconnect, continue without it, or abort.",
    { formerValues: { goOn: "continue" } },
  ),
  workerLost: oneOf(
    ["fail", "forget", "stop"],
    "What an engine does when a worker dies during a call: fail the call, forget it without a result, or abort.",
  ),
  droppedCalls: oneOf(
    ["fail", "forget", "stop"],
    "What an engine does with a call that `queueingLimit` drops: fail it, forget it without a result, or abort.",
  ),
  sendChecked: onOff(
    true,
    "Fail a call with status 404 if the gateway has no connection to the chosen node. If off, the call gets no response.",
  ),
  callerChecked: onOff(
    true,
    "Check that the caller is still connected before forwarding a result. If off, a missing caller aborts the engine.",
  ),
  callTimeoutNanos: time(
    30 * SECOND,
    "Time after which the gateway ends a call with status 504; 0 disables the timeout.",
  ),
  gatewayRetryWaitNanos: time(
    100 * MILLISECOND,
    "How long an engine waits before it reconnects to the gateway. The wait doubles after each failed attempt.",
    { min: 1_000 },
  ),
  gatewayRetryWaitMaxNanos: time(3_200 * MILLISECOND, "Upper limit of the doubled `gatewayRetryWait`.", {
    min: 1_000,
  }),
  launchTimeoutNanos: time(
    5 * SECOND,
    "How long an engine waits for a requested worker before it requests another.",
    { source: "our choice; the slowest launch in the authors' logs took 133 ms", min: MILLISECOND },
  ),
  restartNanos: time(SECOND, "Time that a container takes to restart a process that has exited."),
};

export interface NightcoreConfig extends ValuesOf<typeof NIGHTCORE_SETTINGS> {
  /** The time from requesting a worker to its handshake in a running container, for each language. */
  readonly launchDelay: Readonly<Record<Language, Distribution>>;
}

/** The concurrent calls per client connection. For gRPC, this is the released code's HTTP/2 stream limit. */
export const CALLS_PER_CONNECTION: Readonly<Record<NightcoreConfig["front"], number>> = { http: 1, grpc: 32 };

export const LAUNCH_DELAYS = {
  launchDelayCpp: times(
    { kind: "lognormal", median: 14 * MILLISECOND, sigma: 0.81 },
    "Time from requesting a C++ worker until it starts and uses `costs.launchCpp`. `nightcore.launchDelay.cpp` sets it.",
    measured(
      "887 launches in the authors' logs fit a median of 21 ms and a sigma of 0.68. With `costs.launchCpp`, this delay has the same median and mean.",
    ),
  ),
  launchDelayShared: times(
    { kind: "lognormal", median: 2_400 * MICROSECOND, sigma: 1.3 },
    "Time from requesting a Go, Node.js or Python worker to its handshake. `nightcore.launchDelay` sets it for each language.",
    measured(
      "1,694 launches in the authors' logs. They include the 0.1 ms that we assume for `costs.launchShared`.",
    ),
  ),
};

const { launchDelayCpp: LAUNCH_FORKED, launchDelayShared: LAUNCH_SHARED } = defaultsOf(LAUNCH_DELAYS);

/** The released flag defaults, with the designed behaviour wherever the released code deviates from it. */
export const NIGHTCORE_DEFAULTS: NightcoreConfig = {
  ...defaultsOf(NIGHTCORE_SETTINGS),
  launchDelay: { cpp: LAUNCH_FORKED, go: LAUNCH_SHARED, node: LAUNCH_SHARED, python: LAUNCH_SHARED },
};

/** The settings that the `published` profile changes. Each can also be set individually. */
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

/** The settings that differ in the design when Nightcore runs with Boki's log and ZooKeeper. */
export const DESIGNED_WITH_BOKI: Partial<NightcoreConfig> = { membership: "zookeeper" };

/**
 * The `published` profile for the version of Nightcore that was released with Boki
 * (docs/models/nightcore-boki.md).
 */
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
  sendChecked: false,
  callerChecked: true,
};

/** The initial pool size of a function without `minWorkers` (a constant in the released code). */
export const INITIAL_WORKERS = 4;
/**
 * The number of connections between an engine and a function process. A worker's message channel uses its ID
 * modulo this number.
 */
export const CHANNELS_PER_PROCESS = 64;

/** The worker limit of a function without `maxWorkers`. It is more than any host can usefully run. */
const SLOTS_UNBOUNDED = 64;

/** Returns the maximum number of workers that a function can have on one node. */
export function slotsOf({ minWorkers, maxWorkers }: FunctionSpec): number {
  const most = maxWorkers === undefined || maxWorkers === 0 ? SLOTS_UNBOUNDED : maxWorkers;
  return Math.max(1, most, minWorkers ?? INITIAL_WORKERS);
}

/**
 * Returns how many workers of a Go or Java function share a thread. A function with `cores` must be able to use
 * them, so only its cores limit its threads.
 */
export const slotsPerThreadOf = (
  { jvm, cores }: FunctionSpec,
  { goSlotsPerThread }: NightcoreConfig,
): number => (jvm || cores !== undefined ? 1 : goSlotsPerThread);
