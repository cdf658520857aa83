/**
 * The machines of the published experiments (AWS c5 and c5d, 3.6 GHz) and their kernel. All systems share
 * these constants, so that a comparison shows the differences between the systems.
 */

import { MICROSECOND } from "../../../sim/units.ts";
import {
  bitRate,
  byteRate,
  cost,
  defaultsOf,
  factor,
  factors,
  onOff,
  time,
  times,
  type ValuesOf,
} from "../settings.ts";
import { assumed, fitted, fromSource, measured } from "./provenance.ts";

/** CPU times in nanoseconds. */
export const MACHINE_COST_SETTINGS = {
  tcpReceive: cost(
    7_500,
    "Receive one message over TCP, through the containers' overlay network.",
    fitted("Raised from an estimate of 5 us to match Nightcore's applications."),
  ),
  tcpSend: cost(
    7_500,
    "Send one message over TCP, through the containers' overlay network.",
    fitted("Raised together with `tcpReceive`."),
  ),
  perByte: cost(0.6, "Each byte sent or received over TCP.", assumed("Three copies at about 5 GB/s each.")),
  wakeRuntime: cost(
    15_000,
    "The scheduler of Go, Node.js or Python, when work wakes a sleeping thread.",
    fitted(
      "Nightcore's applications and BokiStore. A no-op Go worker was measured at 74 to 98 us of CPU time per call when half idle, and 14 to 25 us when busy.",
    ),
  ),
  leaveRuntime: cost(
    10_000,
    "The same scheduler, when it looks for more work and then sleeps.",
    fitted("Chosen together with `wakeRuntime`."),
  ),
};

export const MACHINE_COSTS = defaultsOf(MACHINE_COST_SETTINGS);

/**
 * CPU times, in nanoseconds, of work that every log does. Sharing them makes logs differ by protocol only.
 */
export const LOG_WORK_SETTINGS = {
  operation: cost(
    1_000,
    "Look up a request and create its bookkeeping entry.",
    assumed("Hash lookups under an uncontended lock."),
  ),
  storeRecord: cost(
    1_500,
    "Storage: insert a record into the in-memory store.",
    assumed("One or two map operations under a mutex."),
  ),
  readRecord: cost(1_000, "Storage: look up a record in memory.", assumed("A map lookup under a mutex.")),
};

export const LOG_WORK_COSTS = defaultsOf(LOG_WORK_SETTINGS);

export const JSON_GO = cost(
  12,
  "Each byte of JSON in Go.",
  measured("7 to 17 ns with reflection; more for short values."),
);

/**
 * The CPU model of a host: hyperthreads, caches, noisy neighbours and run queues (docs/reference/kernel.md).
 */
export const PROCESSORS = {
  siblingSlowdown: factor(
    1.6,
    "Factor on the duration of a step that starts while the other hyperthread of its core is busy.",
    {
      min: 1,
      ...fitted(
        "Latencies at low load, and the load at which Nightcore's machines saturate. Two hyperthreads then do 1.25 times the work of one.",
      ),
    },
  ),
  coldCachesNanos: time(
    20 * MICROSECOND,
    "Extra CPU time of a thread that resumes on another core. On the same core it pays an eighth of the time that other threads ran there, up to this value. A thread that has waited for a CPU pays a further 15% of this value, for preemption.",
    fitted(
      "Nightcore's applications and BokiStore; the eighth is fitted too, and the 15% to the loads at which they saturate. Moving a thread was measured at 7 to 19 us.",
    ),
  ),
  neighbourNoise: factor(
    0.08,
    "Interference from other virtual machines: the sigma of a log-normal factor on all CPU time of a host, redrawn every 20 ms on average. 0 disables it.",
    {
      min: 0,
      max: 2,
      ...fitted(
        "The tails of Nightcore's applications near saturation. A virtual machine with shared cores was measured at 0.14 to 0.25.",
      ),
    },
  ),
  runQueues: onOff(
    true,
    "Each CPU has its own run queue, as in Linux. A thread whose last CPU is busy prefers one with an idle sibling. One that finds no idle CPU waits for the one it last ran on, or for any after 3 ms.",
    fitted("How medians rise with load. With one shared queue they rise too little."),
  ),
};

export type Processors = ValuesOf<typeof PROCESSORS>;

/** Extracts the CPU settings of a host from a cluster's configuration. */
export function processorsOf(cluster: Processors): Processors {
  const { siblingSlowdown, coldCachesNanos, neighbourNoise, runQueues } = cluster;
  return { siblingSlowdown, coldCachesNanos, neighbourNoise, runQueues };
}

/** The network between hosts, and the timing of threads. */
export const MACHINES = {
  latency: times(
    {
      kind: "mixture",
      weights: [0.994, 0.006],
      parts: [
        { kind: "lognormal", median: 30 * MICROSECOND, sigma: 0.16 },
        { kind: "lognormal", median: 250 * MICROSECOND, sigma: 0.5 },
      ],
    },
    "Delay from one host to another, one way, without the CPU time of either.",
    fitted("The median matches the no-op calls, and the slow part the applications' tails."),
  ),
  bitsPerSecond: bitRate(
    10_000_000_000,
    "Line rate of the network interface of each host, or `unlimited`.",
    fromSource("The specification of a c5d.2xlarge."),
  ),
  wakeLatency: times(
    {
      kind: "mixture",
      weights: [0.99999, 0.00001],
      parts: [
        { kind: "lognormal", median: 5 * MICROSECOND, sigma: 0.9 },
        { kind: "lognormal", median: 3_500 * MICROSECOND, sigma: 0.5 },
      ],
    },
    "From work reaching an idle thread until the thread runs.",
    fitted(
      "The no-op calls. The rare slow part, a wait for another thread's time slice, matches the applications' p99.9.",
    ),
  ),
  cpuJitter: factors(
    { kind: "lognormal", median: 0.97, sigma: 0.25 },
    "Factor on the CPU time of each step; its mean should be 1.",
    assumed("Caches, interrupts and clock changes. Long steps were measured to vary by about this sigma."),
  ),
};

/** The `network` settings of a system that has no links besides those between hosts. */
export const HOST_NETWORK_SETTINGS = { ...MACHINES };

export type HostNetworkConfig = ValuesOf<typeof HOST_NETWORK_SETTINGS>;

export const HOST_NETWORK_DEFAULTS: HostNetworkConfig = defaultsOf(HOST_NETWORK_SETTINGS);

/** A c5d.2xlarge has 8 hyperthreads on 4 cores. */
export const CORES_PER_HOST = 8;

/**
 * The disk of a storage host, a c5d instance's NVMe device: about 100 us per read or sync, and 1 GB/s
 * sequentially.
 */
export const DISK_SETTINGS = {
  readLatency: times(
    { kind: "lognormal", median: 90 * MICROSECOND, sigma: 0.3 },
    "Latency of a read that misses every cache.",
    assumed("A small local NVMe device."),
  ),
  syncLatency: times(
    { kind: "lognormal", median: 100 * MICROSECOND, sigma: 0.5 },
    "Latency of making writes durable.",
    assumed("A small local NVMe device."),
  ),
  bytesPerSecond: byteRate(1_000_000_000, "Read and write throughput of the device.", {
    ...assumed("A small local NVMe device."),
    min: 1,
  }),
};

export type DiskConfig = ValuesOf<typeof DISK_SETTINGS>;

export const DISK_DEFAULTS: DiskConfig = defaultsOf(DISK_SETTINGS);
