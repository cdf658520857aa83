/**
 * What the machines of the published experiments are like, and their kernel: one set of numbers for all systems, so that these differ by
 * what they do (docs/results/calibration.md has the reason of each).
 */

import { MICROSECOND } from "../../sim/units.ts";
import {
  bitRate,
  byteRate,
  defaultsOf,
  factor,
  factors,
  onOff,
  time,
  times,
  type ValuesOf,
} from "./settings.ts";

const SOURCE = "docs/results/calibration.md";

/** CPU times in nanoseconds. */
export const MACHINE_COSTS = {
  /** Take one message off a TCP connection: softirq, the overlay network's decapsulation, epoll or a completion, a read. */
  tcpReceive: 7_500,
  /** Put one message on it: a write, the transmit path, encapsulation. */
  tcpSend: 7_500,
  /** Each byte over TCP: three copies at about 5 GB/s each. */
  perByte: 0.6,
  /** Go's scheduler, or the event loop of Node.js or Python: what it does when work wakes it, */
  wakeRuntime: 15_000,
  /** and when it looks for more in vain, before its thread leaves the processor. */
  leaveRuntime: 10_000,
} as const;

/** CPU times, in nanoseconds, of work that every log does. Sharing them makes logs differ by protocol only. */
export const LOG_WORK_COSTS = {
  /** Look up a request and create its bookkeeping entry. */
  operation: 1_000,
  /** Insert a record into an in-memory store. */
  storeRecord: 1_500,
  /** Look up a record in memory. */
  readRecord: 1_000,
} as const;

/** A byte of JSON in Go, by reflection. */
export const JSON_GO_NANOS = 12;

/** How the processors of a machine are shared (docs/guides/kernel.md, "Hosts"). */
export const PROCESSORS = {
  siblingSlowdown: factor(
    1.6,
    "A step takes so many times as long while both hyperthreads of a core are busy.",
    { least: 1 },
  ),
  coldCachesNanos: time(
    20 * MICROSECOND,
    "CPU time that a thread takes more on another core than before, and at most on the same, where others have used the caches meanwhile.",
    { source: SOURCE },
  ),
  neighbourNoise: factor(
    0.12,
    "Other virtual machines make all steps of a machine slower or faster, for 20 ms at a time: the sigma of a log-normal factor on CPU time. 0: they do not.",
    { least: 0, most: 2, source: SOURCE },
  ),
  runQueues: onOff(
    true,
    "Each processor has a queue of its own, as in Linux: a thread that finds none idle waits for the one it last ran on.",
  ),
};

export type Processors = ValuesOf<typeof PROCESSORS>;

/** Of all that is known of a cluster, what a host is told of its processors. */
export function processorsOf(cluster: Processors): Processors {
  const { siblingSlowdown, coldCachesNanos, neighbourNoise, runQueues } = cluster;
  return { siblingSlowdown, coldCachesNanos, neighbourNoise, runQueues };
}

/** What connects machines and wakes their threads. */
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
    { source: SOURCE },
  ),
  bitsPerSecond: bitRate(10_000_000_000, "Line rate of the network interface of each host, or `unlimited`."),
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
    { source: SOURCE },
  ),
  cpuJitter: factors(
    { kind: "lognormal", median: 0.97, sigma: 0.25 },
    "Factor on the CPU time of each step; its mean should be 1.",
    { source: SOURCE },
  ),
};

/** The `network` settings of a system that has no links besides those between hosts. */
export const HOST_NETWORK_SETTINGS = {
  ...MACHINES,
  bitsPerSecond: { ...MACHINES.bitsPerSecond, source: "c5d.2xlarge" },
};

export type HostNetworkConfig = ValuesOf<typeof HOST_NETWORK_SETTINGS>;

export const HOST_NETWORK_DEFAULTS: HostNetworkConfig = defaultsOf(HOST_NETWORK_SETTINGS);

/** A c5d.2xlarge has 8 hyperthreads on 4 cores. */
export const CORES_PER_HOST = 8;

/** The disk of a storage host: NVMe of a c5d instance, about 100 us a read and a flush of the device's cache, 1 GB/s sequential. */
export const DISK_SETTINGS = {
  readLatency: times(
    { kind: "lognormal", median: 90 * MICROSECOND, sigma: 0.3 },
    "Latency of a read that misses every cache.",
    { source: "local NVMe" },
  ),
  syncLatency: times(
    { kind: "lognormal", median: 100 * MICROSECOND, sigma: 0.5 },
    "Latency of making writes durable.",
    { source: "local NVMe" },
  ),
  bytesPerSecond: byteRate(1_000_000_000, "Bytes that the device reads or writes in a second.", {
    source: "local NVMe",
    least: 1,
  }),
};

export type DiskConfig = ValuesOf<typeof DISK_SETTINGS>;

export const DISK_DEFAULTS: DiskConfig = defaultsOf(DISK_SETTINGS);
