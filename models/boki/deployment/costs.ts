/**
 * The CPU time of Boki's work on a c5d.2xlarge, and the sizes of its messages. The protocol files contain no
 * costs. A scenario may override any cost by name. docs/reference/costs.md is generated from the table below.
 */

import { type CpuKind, type CpuSplit, charge, PIPES, SHARED_LOG, TCP } from "../../../sim/cpu-kinds.ts";
import type { CostModel, TimerName } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { JSON_GO, LOG_WORK_SETTINGS, MACHINE_COST_SETTINGS } from "../../system/constants/hardware.ts";
import { assumed, fitted } from "../../system/constants/provenance.ts";
import { cost, defaultsOf, type ValuesOf } from "../../system/settings.ts";
import { entryBytes } from "../metalog/entry.ts";
import type { BokiMessage } from "../protocol/messages.ts";
import { recordBytes } from "../protocol/observations.ts";
import { PING } from "../protocol/zookeeper-session.ts";
import { COLLECT, FLUSH } from "../storage/state.ts";

/** CPU times in nanoseconds. */
export const COST_SETTINGS = {
  tcpReceive: MACHINE_COST_SETTINGS.tcpReceive,
  tcpSend: MACHINE_COST_SETTINGS.tcpSend,
  perByte: MACHINE_COST_SETTINGS.perByte,
  pipeWrite: cost(2_500, "Write one message to a pipe.", assumed("A system call and copies of 2,560 bytes.")),
  pipeRead: cost(2_500, "Read one message from a pipe.", assumed("A system call and copies of 2,560 bytes.")),
  handOff: cost(
    1_500,
    "Give a message to another I/O thread.",
    assumed("A queue and an eventfd, both sides."),
  ),
  kernelWorker: cost(
    2_000,
    "Hand a read, or a write to a pipe, to a kernel worker (io_uring).",
    fitted("BokiQueue's latencies."),
  ),
  operation: LOG_WORK_SETTINGS.operation,
  append: cost(
    1_500,
    "Engine: number an append and build its message.",
    assumed("Hash lookups, a lock and a copy of 1 KiB."),
  ),
  complete: cost(
    2_000,
    "Engine: complete an append or a read.",
    assumed("A context update and a copy into the cache."),
  ),
  storeRecord: LOG_WORK_SETTINGS.storeRecord,
  orderRecord: cost(
    1_000,
    "Storage: assign a record its seqnum and build its index data.",
    assumed("One or two map operations under a mutex."),
  ),
  storeAux: cost(
    1_000,
    "Storage: store auxiliary data.",
    fitted(
      "BokiQueue's largest load, which nearly saturates the storage nodes. The work is an LRU insertion.",
    ),
  ),
  readRecord: LOG_WORK_SETTINGS.readRecord,
  flushRecord: cost(
    6_000,
    "Storage: write a record to the database, on the flush thread.",
    assumed("A RocksDB put of 1 KiB with its write-ahead log, without a sync."),
  ),
  databaseRead: cost(
    10_000,
    "Storage: get a record from the database when its block is cached.",
    assumed("A RocksDB point lookup."),
  ),
  pageCacheRead: cost(
    4_000,
    "Storage: get a database block from the page cache.",
    assumed("A system call, a copy of 4 KiB, its checksum and an insertion into the block cache."),
  ),
  scanRecord: cost(
    1_000,
    "Storage: read one record's index data for an engine that rebuilds an index.",
    assumed("One step of a RocksDB iterator over cached blocks, and parsing the record's header."),
  ),
  progressCount: cost(
    200,
    "Primary: process one element of a progress vector.",
    assumed("Arithmetic and a map access."),
  ),
  cutPerShard: cost(300, "Primary: build a cut, for each shard.", assumed("Arithmetic and map accesses.")),
  applyPerShard: cost(100, "Apply a metalog entry, for each shard.", assumed("Arithmetic.")),
  indexTuple: cost(
    350,
    "Index: parse one record of one storage node's index data.",
    assumed("Parsing and a lookup."),
  ),
  indexInsert: cost(
    600,
    "Index: insert a record, once for all its replicas.",
    assumed("Appends to two or three vectors."),
  ),
  indexSearch: cost(
    1_500,
    "Index: search for a record.",
    assumed("A binary search under the index's mutex."),
  ),
  cacheLookup: cost(1_000, "Engine: look up a record in the cache.", assumed("An LRU lookup.")),
  blockedReadCheck: cost(
    300,
    "Index: re-evaluate one blocked read, at every message for the index.",
    assumed("A search in a vector."),
  ),
  workerRequest: cost(
    2_500,
    "Function: encode a request.",
    fitted("Lowered from an estimate of 6 us when `wakeRuntime` was fitted."),
  ),
  workerSerialisePerByte: cost(
    4,
    "Function: encode each byte of a record.",
    assumed("JSON with escaping at 250 MB/s."),
  ),
  workerResult: cost(2_500, "Function: decode a result.", fitted("Lowered together with `workerRequest`.")),
  jsonGo: JSON_GO,
  wakeRuntime: MACHINE_COST_SETTINGS.wakeRuntime,
  leaveRuntime: MACHINE_COST_SETTINGS.leaveRuntime,
  gatewayRequest: cost(15_000, "Gateway: receive a call.", assumed("HTTP parsing and a global mutex.")),
  gatewayReply: cost(12_000, "Gateway: return a result.", assumed("HTTP formatting and a global mutex.")),
  zooKeeperEvent: cost(
    20_000,
    "Process a change from ZooKeeper.",
    assumed("A client callback that parses a node."),
  ),
};

export type Costs = ValuesOf<typeof COST_SETTINGS>;
export type CostName = keyof Costs;

export const COSTS: Costs = defaultsOf(COST_SETTINGS);

type Kind = BokiMessage["kind"];

const HEADER_BYTES: Bytes = 64;
const GATEWAY_HEADER_BYTES: Bytes = 16;
/** Pipe messages have a fixed size. Larger appends go through shared memory. */
const PIPE_BYTES: Bytes = 2_560;

/** Returns the size of a message on the wire (docs/models/boki.md, "Sizes"). */
function sizeBytes(message: BokiMessage): Bytes {
  switch (message.kind) {
    case "replicate":
      return HEADER_BYTES + recordBytes(message.record);
    case "shardProgress":
      return HEADER_BYTES + 4 * message.counts.length;
    case "metalogReplicate":
    case "metalogs":
      return HEADER_BYTES + entryBytes(message.entry);
    case "indexData":
      // Varints: about 10 bytes per record for the position, engine, LogBook and tag count, plus 9 bytes per
      // tag.
      return HEADER_BYTES + 10 * message.records.length + 9 * message.tagCount;
    case "readResult":
      return (
        HEADER_BYTES +
        (message.record === undefined ? 0 : recordBytes(message.record)) +
        (message.aux === undefined ? 0 : message.aux.sizeBytes)
      );
    case "storeAux":
      return HEADER_BYTES + message.aux.sizeBytes;
    case "metalogFetched":
      return HEADER_BYTES + message.entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
    case "metalogProgress":
    case "metalogFetch":
    case "indexFetch":
    case "indexScan":
    case "trimRequest":
    case "trimResult":
    case "remoteRead":
    case "readAt":
      return HEADER_BYTES;
    case "append":
      return Math.max(PIPE_BYTES, HEADER_BYTES + 8 * message.tags.length + message.dataBytes);
    case "read":
    case "setAux":
    case "trim":
    case "invoke":
    case "callDone":
    case "workerStarted":
    case "call":
    case "invokeResult":
    case "engineStarted":
      return PIPE_BYTES;
    case "opResult":
      return Math.max(
        PIPE_BYTES,
        message.record === undefined ? 0 : HEADER_BYTES + recordBytes(message.record),
      );
    case "request":
    case "dispatch":
    case "complete":
    case "reply":
      return GATEWAY_HEADER_BYTES + 128;
    case "zkConnect":
    case "zkCreate":
    case "zkNotified":
    case "zkListed":
    case "zkEvents":
    case "zkCreated":
    case "zkPing":
    case "zkPong":
    case "zkExpired":
    case "zkList":
    case "zkRead":
      return 256;
  }
}

/** CPU time to send a message over TCP or a pipe. */
function sendNanos(costs: Costs, message: BokiMessage, split: CpuSplit | undefined): Nanos {
  switch (message.kind) {
    case "append":
      return (
        charge(split, PIPES, costs.pipeWrite) +
        charge(split, SHARED_LOG, costs.workerRequest) +
        charge(split, SHARED_LOG, costs.workerSerialisePerByte * message.dataBytes)
      );
    case "read":
    case "setAux":
    case "trim":
    case "invoke":
    case "callDone":
      return charge(split, PIPES, costs.pipeWrite) + charge(split, SHARED_LOG, costs.workerRequest);
    case "workerStarted":
    case "call":
    case "invokeResult":
    case "engineStarted":
      return charge(split, PIPES, costs.pipeWrite);
    case "opResult":
      return charge(
        split,
        PIPES,
        (1 - KERNEL_FRACTION) * costs.pipeWrite +
          costs.kernelWorker +
          costs.perByte * (sizeBytes(message) - PIPE_BYTES),
      );
    default:
      return charge(split, TCP, costs.tcpSend + costs.perByte * sizeBytes(message));
  }
}

/**
 * A node's thread pools: 0 is the I/O threads, 1 is the ZooKeeper thread, and 2 is a storage node's flush
 * thread.
 */
const ZOOKEEPER_POOL = 1;
const FLUSH_POOL = 2;

/**
 * The fraction of a message's receive cost that runs on a Linux kernel thread instead of the I/O thread.
 *
 * Boki's servers read with io_uring. The Linux kernel of the paper's experiments hands each read of a socket
 * or pipe to a kernel thread, which runs the network stack and copies the data out. The I/O thread then wakes
 * to parse and dispatch the message. Writes to the engine's pipes also go to a kernel thread, because they
 * may block.
 */
const KERNEL_FRACTION = 2 / 3;
/** The kernel thread performs one of the three copies of each byte. */
const KERNEL_FRACTION_OF_BYTES = 1 / 3;

function isFromWorker(kind: Kind): boolean {
  switch (kind) {
    case "append":
    case "read":
    case "setAux":
    case "trim":
    case "invoke":
    case "callDone":
    case "workerStarted":
      return true;
    default:
      return false;
  }
}

const transportOf = (kind: Kind): CpuKind => (isFromWorker(kind) ? PIPES : TCP);

function kernelNanos(costs: Costs, kind: Kind, bytes: Bytes): Nanos {
  if (isFromWorker(kind)) return KERNEL_FRACTION * costs.pipeRead;
  switch (kind) {
    // The ZooKeeper client library reads these messages without io_uring.
    case "zkEvents":
    case "zkCreated":
    case "zkPong":
    case "zkExpired":
      return 0;
    default:
      return KERNEL_FRACTION * costs.tcpReceive + KERNEL_FRACTION_OF_BYTES * costs.perByte * bytes;
  }
}

/**
 * Returns the cost model of a server whose I/O threads are event loops and whose messages are read by kernel
 * threads. `receive` returns the total cost of receiving a message, which the model splits between the two
 * threads. `tcp` is the cost of reading the message from a socket.
 */
function serverCosts(
  costs: Costs,
  receive: (message: BokiMessage, tcp: Nanos) => Nanos,
): CostModel<BokiMessage> {
  return {
    ...nodeCosts(costs, (message, split) => {
      const { kind } = message;
      const bytes = sizeBytes(message);
      const tcp = costs.tcpReceive + costs.perByte * bytes;
      const totalNanos = isFromZooKeeper(kind) ? costs.zooKeeperEvent : receive(message, tcp);
      const readNanos = kernelNanos(costs, kind, bytes);
      const nanos = Math.max(0, totalNanos - readNanos) + (readNanos > 0 ? costs.kernelWorker : 0);
      if (split !== undefined) {
        const wireNanos = isFromWorker(kind) ? costs.pipeRead : tcp;
        const ownNanos = Math.min(nanos, isFromZooKeeper(kind) ? nanos : Math.max(0, totalNanos - wireNanos));
        charge(split, SHARED_LOG, ownNanos);
        charge(split, transportOf(kind), nanos - ownNanos);
      }
      return nanos;
    }),
    writeNanos: () => Math.round(costs.tcpSend),
    writerNanos: (message) =>
      message.kind === "opResult" ? Math.round(KERNEL_FRACTION * costs.pipeWrite) : 0,
    readNanos(message, split) {
      const { kind } = message;
      const nanos = Math.round(kernelNanos(costs, kind, sizeBytes(message)));
      return split === undefined ? nanos : charge(split, transportOf(kind), nanos);
    },
  };
}

function nodeCosts(costs: Costs, receive: CostModel<BokiMessage>["receiveNanos"]): CostModel<BokiMessage> {
  return {
    receiveNanos: (message, split) => Math.round(receive(message, split)),
    sendNanos: (message, split) => Math.round(sendNanos(costs, message, split)),
    timerNanos: (_, split) => charge(split, SHARED_LOG, costs.operation),
    workNanos: (kind, amount, split) =>
      charge(split, SHARED_LOG, Math.round((costs[kind as CostName] ?? 0) * amount)),
    cpuKind: SHARED_LOG,
    sizeBytes,
    pool: (message: BokiMessage | undefined, timer: TimerName | undefined) => {
      if (message !== undefined) return isFromZooKeeper(message.kind) ? ZOOKEEPER_POOL : 0;
      if (timer === PING) return ZOOKEEPER_POOL;
      return timer === FLUSH || timer === COLLECT ? FLUSH_POOL : 0;
    },
  };
}

function isFromZooKeeper(kind: Kind): boolean {
  switch (kind) {
    case "zkNotified":
    case "zkListed":
    case "zkEvents":
    case "zkCreated":
    case "zkPong":
    case "zkExpired":
      return true;
    default:
      return false;
  }
}

/**
 * Memoizes a cost model so that all nodes of a role share one object. This reduces the simulator's cache
 * misses in large deployments.
 */
function shared(create: (costs: Costs) => CostModel<BokiMessage>): (costs: Costs) => CostModel<BokiMessage> {
  const models = new WeakMap<Costs, CostModel<BokiMessage>>();
  return (costs) => {
    const model = models.get(costs) ?? create(costs);
    models.set(costs, model);
    return model;
  };
}

export const engineCosts = shared((costs) =>
  serverCosts(costs, (message, tcp) => {
    switch (message.kind) {
      case "append":
        return costs.pipeRead + costs.operation + costs.append + costs.perByte * message.dataBytes;
      case "read":
        return costs.pipeRead + costs.operation + costs.indexSearch + costs.cacheLookup;
      case "setAux":
      case "trim":
      case "invoke":
      case "callDone":
      case "workerStarted":
        return costs.pipeRead + costs.operation;
      case "metalogs":
        return tcp + costs.applyPerShard * message.entry.shardCount;
      case "indexData":
        // The index parses the copy from each of the three storage replicas, but inserts the record only
        // once.
        return tcp + message.records.length * (costs.indexTuple + costs.indexInsert / 3);
      case "remoteRead":
        return tcp + costs.indexSearch + costs.cacheLookup;
      case "readResult":
        return tcp + costs.complete;
      default:
        return tcp + costs.operation;
    }
  }),
);

/**
 * `storedFraction` is the fraction of a log's shards that one storage node holds. A node skips the other
 * shards of a cut, so it pays `orderRecord` for that fraction of the records only. This is an average: the
 * cost model does not know which shards the node holds, or how busy each is.
 */
export const storageCosts = (costs: Costs, storedFraction: number): CostModel<BokiMessage> =>
  serverCosts(costs, (message, tcp) => {
    switch (message.kind) {
      case "replicate":
        return tcp + costs.storeRecord;
      case "metalogs": {
        const { shardCount, shards, total } = message.entry;
        // The primary sends a cut only to nodes that hold at least one of its shards.
        const fraction = Math.max(storedFraction, 1 / Math.max(1, shards.length));
        return tcp + costs.applyPerShard * shardCount + costs.orderRecord * total * fraction;
      }
      case "readAt":
        return tcp + costs.readRecord;
      case "storeAux":
        return tcp + costs.storeAux;
      default:
        return tcp;
    }
  });

export const sequencerCosts = shared((costs) =>
  serverCosts(costs, (message, tcp) => {
    switch (message.kind) {
      case "shardProgress":
        return tcp + costs.progressCount * message.counts.length;
      case "metalogReplicate":
        return tcp + costs.applyPerShard * message.entry.shardCount;
      default:
        return tcp;
    }
  }),
);

export const gatewayCosts = shared((costs) =>
  serverCosts(costs, ({ kind }) => (kind === "request" ? costs.gatewayRequest : costs.gatewayReply)),
);

/**
 * The cost model of function workers. An engine's workers are goroutines of one process, so they share its
 * idle state.
 */
export const workerCosts = shared((costs) => ({
  ...nodeCosts(
    costs,
    (_, split) => charge(split, PIPES, costs.pipeRead) + charge(split, SHARED_LOG, costs.workerResult),
  ),
  workNanos: (kind, amount) => (kind === "json" ? Math.round(costs.jsonGo * amount) : 0),
  idle: { wakeNanos: costs.wakeRuntime, leaveNanos: costs.leaveRuntime, shared: true },
}));

/**
 * Returns the cost model of a client. The load generator's CPU time is not modelled, but its messages have a
 * size.
 */
export function clientCosts(): CostModel<BokiMessage> {
  return { receiveNanos: nothing, sendNanos: nothing, timerNanos: nothing, workNanos: nothing, sizeBytes };
}

function nothing(): Nanos {
  return 0;
}
