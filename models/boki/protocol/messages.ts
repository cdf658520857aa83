/**
 * All messages of the Boki model, grouped by connection (docs/models/boki.md, "Messages"). A payload is a
 * size and an id, never actual bytes. Immutable values (records, metalog entries and views) are passed by
 * reference.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { Designed } from "../../system/design/designs.ts";
import type { MetalogEntry, Trim } from "../metalog/entry.ts";
import type { Defects } from "./defects.ts";
import type {
  Localid,
  LogBookId,
  LogspaceId,
  MetalogProgress,
  NodeId,
  Seqnum,
  Tag,
  ViewId,
} from "./identifiers.ts";
import type { Incarnation, Incarnations } from "./incarnations.ts";
import type { Thresholds } from "./thresholds.ts";
import type { View } from "./view.ts";

/** A log record. */
export interface LogRecord {
  readonly localid: Localid;
  readonly logBook: LogBookId;
  /** A set of non-zero tags. */
  readonly tags: readonly Tag[];
  readonly dataBytes: Bytes;
  /** Identifies the payload. Every append has a different value. */
  readonly data: number;
  /** The plain data that a program wrote, if readers need it. */
  readonly value?: unknown;
}

/**
 * Auxiliary data: a best-effort cache entry attached to a record. `data` identifies the contents among the
 * values set for that record.
 */
export interface AuxData {
  readonly data: number;
  readonly sizeBytes: Bytes;
  /** The plain data that a program stored, if `data` is not enough. */
  readonly value?: unknown;
}

/** Identifies a function call: the address of the process that issued it * 2^32 + that process's counter. */
export type CallId = number;

/** The input of a function call: the program to run and its arguments. */
export interface CallInput {
  readonly program: string;
  readonly args: unknown;
}

export type ReadDirection = "next" | "prev" | "nextBlock";

/** Function worker to engine, over a pipe. `client` is the worker's number for the operation. */
export type WorkerToEngine =
  | {
      readonly kind: "append";
      readonly call: CallId;
      readonly client: number;
      readonly tags: readonly Tag[];
      readonly dataBytes: Bytes;
      readonly data: number;
      readonly value?: unknown;
    }
  | {
      readonly kind: "read";
      readonly call: CallId;
      readonly client: number;
      readonly direction: ReadDirection;
      readonly tag: Tag;
      readonly seqnum: Seqnum;
    }
  | {
      readonly kind: "setAux";
      readonly call: CallId;
      readonly client: number;
      readonly seqnum: Seqnum;
      readonly aux: AuxData;
    }
  /**
   * Trims the call's LogBook below `seqnum`. Tag 0 trims all records; any other tag hides them only from
   * reads of that tag.
   */
  | {
      readonly kind: "trim";
      readonly call: CallId;
      readonly client: number;
      readonly tag: Tag;
      readonly seqnum: Seqnum;
    }
  | {
      readonly kind: "invoke";
      readonly call: CallId;
      readonly client: number;
      readonly child: CallId;
      readonly input: CallInput;
    }
  | { readonly kind: "callDone"; readonly call: CallId; readonly output: unknown }
  /** The worker has started or restarted, and is not running any call. */
  | { readonly kind: "workerStarted" };

/**
 * The outcome of a log operation. `trimmed` means that a trim deleted the record. `timedOut` means that the
 * operation may still take effect. `cancelled` means that the engine no longer knows the operation's call.
 */
export type OperationOutcome =
  | "ok"
  | "empty"
  | "discarded"
  | "dataLost"
  | "badArguments"
  | "trimFailed"
  | "trimmed"
  | "timedOut"
  | "cancelled";

/** Engine to function worker, over a pipe. */
export type EngineToWorker =
  | { readonly kind: "call"; readonly call: CallId; readonly logBook: LogBookId; readonly input: CallInput }
  | {
      readonly kind: "opResult";
      readonly client: number;
      readonly outcome: OperationOutcome;
      readonly seqnum: Seqnum;
      readonly record: LogRecord | undefined;
      readonly aux: AuxData | undefined;
      /** The metalog position that the result reflects. Only the checkers read it. */
      readonly progress: MetalogProgress;
    }
  /**
   * The output of a nested call. `progress` is the call's final metalog progress, which the caller inherits.
   */
  | {
      readonly kind: "invokeResult";
      readonly client: number;
      readonly output: unknown;
      readonly progress: MetalogProgress;
    }
  /** The engine has lost its calls, so the worker must abandon its own. With `dropped`, only those calls are lost. */
  | { readonly kind: "engineStarted"; readonly dropped?: readonly CallId[] };

/** A read, as it is sent to an index. */
export interface ReadQuery {
  readonly direction: ReadDirection;
  /** The engine whose worker issued the read, and which receives the result. */
  readonly origin: NodeId;
  readonly op: number;
  readonly logspace: LogspaceId;
  readonly logBook: LogBookId;
  readonly tag: Tag;
  readonly seqnum: Seqnum;
  /**
   * In an initial query, the caller's metalog progress, which the index must reach before it answers. In a
   * continuation into an older view, the position of the first index, which the result will report.
   */
  readonly progress: MetalogProgress;
  /** True in the first view that the query searches, and false in a continuation into an older view. */
  readonly initial: boolean;
  /** The best match in the views searched so far. */
  readonly foundBefore: FoundRecord | undefined;
  /** The highest trim bound for the query's LogBook and tag in the views searched so far. */
  readonly bound: Seqnum;
  /** The number of index replicas that the query has skipped because they restarted or are offline. */
  readonly passedOn: number;
}

/** The location of a record, as an index returns it. The seqnum includes the record's view. */
export interface FoundRecord {
  readonly seqnum: Seqnum;
  /** The engine whose shard holds the record. */
  readonly engine: NodeId;
}

/** Messages between engines, storage nodes and sequencers, over TCP. */
export type LogMessage =
  /** Engine to each storage node of its shard: stores a record. */
  | { readonly kind: "replicate"; readonly logspace: LogspaceId; readonly record: LogRecord }
  /**
   * Storage node to primary: the progress vector, which gives the gap-free prefix length of each of the
   * node's shards.
   */
  | {
      readonly kind: "shardProgress";
      readonly logspace: LogspaceId;
      readonly storage: NodeId;
      readonly counts: readonly number[];
    }
  /** Primary to backup: replicates a metalog entry. */
  | { readonly kind: "metalogReplicate"; readonly entry: MetalogEntry }
  /** Backup to primary: acknowledges every entry before `position`. */
  | {
      readonly kind: "metalogProgress";
      readonly logspace: LogspaceId;
      readonly backup: NodeId;
      readonly position: number;
    }
  /** Primary to engines and storage nodes: a committed entry. */
  | { readonly kind: "metalogs"; readonly entry: MetalogEntry }
  /** Any lagging node to a sequencer: requests the committed entries from position `from` on. */
  | { readonly kind: "metalogFetch"; readonly logspace: LogspaceId; readonly from: number }
  /** The response to `metalogFetch`: a limited number of committed entries, in order. */
  | {
      readonly kind: "metalogFetched";
      readonly logspace: LogspaceId;
      readonly entries: readonly MetalogEntry[];
    }
  /** Engine to the primary of the LogBook's physical log: adds a trim to the metalog. */
  | { readonly kind: "trimRequest"; readonly logspace: LogspaceId; readonly trim: Trim }
  /**
   * The response to `trimRequest`. If `done`, the entry is committed and `progress` is the position after it.
   */
  | {
      readonly kind: "trimResult";
      readonly op: number;
      readonly done: boolean;
      readonly progress: MetalogProgress;
    }
  /**
   * Engine to storage node: requests the index data of positions [from, end). `indexFetch` is for recent
   * records, and `indexScan` is for rebuilding an index from the database.
   */
  | {
      readonly kind: "indexFetch" | "indexScan";
      readonly logspace: LogspaceId;
      readonly from: number;
      readonly end: number;
    }
  /**
   * Storage node to index replicas: the index data of newly ordered records. `positions` and `records` are
   * parallel.
   */
  | {
      readonly kind: "indexData";
      readonly logspace: LogspaceId;
      readonly positions: readonly number[];
      readonly records: readonly LogRecord[];
      /** The total number of tags, used to compute the message size. */
      readonly tagCount: number;
    }
  /** Engine to a remote index replica: runs a query. */
  | { readonly kind: "remoteRead"; readonly query: ReadQuery }
  /** Index replica to storage node: requests that a record be sent to the origin engine. */
  | {
      readonly kind: "readAt";
      readonly seqnum: Seqnum;
      readonly origin: NodeId;
      readonly op: number;
      readonly progress: MetalogProgress;
    }
  /** Storage node or index replica to the origin engine: the result of a read. */
  | {
      readonly kind: "readResult";
      readonly op: number;
      /**
       * `notHere` means that this node has lost its state for that view or record. Another replica may have
       * it.
       */
      readonly outcome: "ok" | "empty" | "dataLost" | "trimmed" | "notHere";
      readonly seqnum: Seqnum;
      readonly record: LogRecord | undefined;
      readonly aux: AuxData | undefined;
      readonly progress: MetalogProgress;
    }
  /** Engine to the storage nodes of a record: caches auxiliary data. */
  | { readonly kind: "storeAux"; readonly seqnum: Seqnum; readonly aux: AuxData };

export type Role = "gateway" | "engine" | "sequencer" | "storage";

/** ZooKeeper's node directory: the addresses of the online nodes, by role and node id. */
export interface Directory {
  readonly version: number;
  readonly gateway: readonly (Address | undefined)[];
  readonly engine: readonly (Address | undefined)[];
  readonly sequencer: readonly (Address | undefined)[];
  readonly storage: readonly (Address | undefined)[];
  readonly births: Incarnations;
}

export type Topic = "node" | "view" | "command" | "seal";

/**
 * A sealed physical log. It consists of the entries before position `final`, and `tail` holds the newest of
 * them.
 */
export interface FinalLog {
  readonly logspace: LogspaceId;
  readonly final: number;
  readonly tail: readonly MetalogEntry[];
  /** The trim entries that determine the log's trim bounds, if it has any. An index rebuild needs them. */
  readonly trims?: readonly MetalogEntry[];
}

/** One log's part of a seal report: the newest entries that the frozen sequencer has applied. */
export interface SealedLog {
  readonly logspace: LogspaceId;
  readonly tail: readonly MetalogEntry[];
  /** The trim entries that determine the trim bounds at the end of `tail`, if there are any. */
  readonly trims?: readonly MetalogEntry[];
}

/** An event in ZooKeeper's ordered log. */
export type ZooKeeperEvent =
  | { readonly topic: "node"; readonly directory: Directory }
  | { readonly topic: "view"; readonly phase: "new"; readonly view: View }
  | { readonly topic: "view"; readonly phase: "freeze"; readonly viewId: ViewId }
  | {
      readonly topic: "view";
      readonly phase: "finalize";
      readonly viewId: ViewId;
      readonly logs: readonly FinalLog[];
    }
  | {
      readonly topic: "seal";
      readonly viewId: ViewId;
      readonly sequencer: NodeId;
      readonly logs: readonly SealedLog[];
    }
  | { readonly topic: "command"; readonly command: "start" }
  /** `sequencers`, if given, replaces the current sequencers. */
  | {
      readonly topic: "command";
      readonly command: "reconfigure";
      readonly sequencers: readonly NodeId[] | undefined;
    };

/** A view's `new`, `freeze` or `finalize` event. */
export type ViewEvent = Extract<ZooKeeperEvent, { topic: "view" }>;

/** The local time at which a process booted. It distinguishes ZooKeeper messages of different boots. */
export type Boot = number;

export type ZooKeeperMessage =
  /**
   * Opens a session, registers the process if it has a role, and declares the topics to watch. `birth`
   * is undefined after a boot.
   */
  | {
      readonly kind: "zkConnect";
      readonly boot: Boot;
      readonly role: Role | undefined;
      readonly id: NodeId;
      readonly topics: readonly Topic[];
      readonly birth: Incarnation | undefined;
      /** The number of the last create request that ZooKeeper has confirmed. */
      readonly confirmed: number;
    }
  /** Keeps the session alive and reports how far it has read. ZooKeeper notifies it again if it is behind. */
  | { readonly kind: "zkPing"; readonly boot: Boot; readonly seen: number; readonly version: number }
  /** The response to `zkPing`. It is sent only if clients act on ZooKeeper's silence (P22). */
  | { readonly kind: "zkPong"; readonly boot: Boot }
  /** The session has expired, and the process must reconnect. */
  | { readonly kind: "zkExpired"; readonly boot: Boot }
  /**
   * Creates a znode for a view event, a seal report or a command. A session's requests are numbered from 1
   * and applied in order. Creating a named znode a second time has no effect.
   */
  | {
      readonly kind: "zkCreate";
      readonly boot: Boot;
      readonly request: number;
      readonly name: string | undefined;
      readonly event: ZooKeeperEvent;
    }
  /** Confirms all of the session's create requests up to `request`. */
  | { readonly kind: "zkCreated"; readonly boot: Boot; readonly request: number }
  /** ZooKeeper to a session: a watched topic has changed. The notification consumes the watch. */
  | { readonly kind: "zkNotified"; readonly boot: Boot; readonly birth: Incarnation }
  /** Lists the changes to the session's topics from position `seen` on, and renews the watch. */
  | { readonly kind: "zkList"; readonly boot: Boot; readonly seen: number; readonly version: number }
  /**
   * The response to `zkList`: the length of ZooKeeper's log, and whether there is anything new to read. If
   * nodes have only left, the list itself carries the new directory.
   */
  | {
      readonly kind: "zkListed";
      readonly boot: Boot;
      readonly upTo: number;
      readonly isNew: boolean;
      readonly directory: Directory | undefined;
    }
  | {
      readonly kind: "zkRead";
      readonly boot: Boot;
      readonly from: number;
      readonly upTo: number;
      readonly version: number;
    }
  /** The response to `zkRead`: the events on the session's topics in positions [from, upTo), in order. */
  | {
      readonly kind: "zkEvents";
      readonly boot: Boot;
      readonly birth: Incarnation;
      readonly from: number;
      readonly upTo: number;
      readonly events: readonly ZooKeeperEvent[];
    };

/** The messages that ZooKeeper sends to a session. */
export type FromZooKeeper = Extract<
  ZooKeeperMessage,
  { kind: "zkNotified" | "zkListed" | "zkEvents" | "zkCreated" | "zkPong" | "zkExpired" }
>;

/** Messages for external function calls, between client, gateway and engine. */
export type CallMessage =
  | {
      readonly kind: "request";
      readonly request: number;
      readonly logBook: LogBookId;
      readonly input: CallInput;
    }
  | {
      readonly kind: "dispatch";
      readonly call: CallId;
      readonly logBook: LogBookId;
      readonly input: CallInput;
    }
  | { readonly kind: "complete"; readonly call: CallId; readonly output: unknown }
  /**
   * If the call failed, `output` has an `error` field. The error `lost` means that the engine failed and the
   * outcome is unknown.
   */
  | { readonly kind: "reply"; readonly request: number; readonly output: unknown };

export type BokiMessage = WorkerToEngine | EngineToWorker | LogMessage | ZooKeeperMessage | CallMessage;

/** A message that is held until the node installs its view. */
export interface Held {
  readonly view: ViewId;
  readonly from: Address;
  readonly message: BokiMessage;
}

/** The configuration fields that all roles share. */
export interface NodeConfig extends Designed {
  readonly id: NodeId;
  readonly zooKeeper: Address;
  readonly sessionTimeoutNanos: Nanos;
  readonly repairIntervalNanos: Nanos;
  /** The longest gap between retransmissions, in repair intervals. */
  readonly retransmitBackoffMax: number;
  readonly thresholds?: Thresholds;
  readonly mutation: number;
  readonly defects: Defects;
}
