/**
 * The internal events that roles report to a run's observers, such as the invariant checkers and the append
 * latency breakdown. The protocol does not depend on them, and a run without observers does not allocate
 * them.
 */

import type { Bytes } from "../../../sim/units.ts";
import type { CutEntry, MetalogEntry } from "../metalog/entry.ts";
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
import type {
  AuxData,
  CallId,
  FinalLog,
  LogRecord,
  OperationOutcome,
  ReadDirection,
  Role,
  SealedLog,
  ViewEvent,
} from "./messages.ts";
import type { View } from "./view.ts";

export type ApplierRole = "backup" | "producer" | "storage" | "index";

/**
 * Identifies an operation's call and request. Operations that a function issues concurrently share one
 * request number.
 */
interface IssuedBy {
  readonly call: CallId;
  readonly request: number;
}

export type Observation =
  /** A function begins an append, or receives its result. `data` identifies the append. */
  | {
      readonly kind: "appendBegun";
      readonly logBook: LogBookId;
      readonly data: number;
      readonly tags: readonly Tag[];
    }
  | (IssuedBy & {
      readonly kind: "appendReturned";
      readonly data: number;
      readonly outcome: OperationOutcome;
      readonly seqnum: Seqnum;
    })
  /** A function receives the result of a read. `asked` is the seqnum that the read started from. */
  | (IssuedBy & {
      readonly kind: "readReturned";
      readonly logBook: LogBookId;
      readonly op: "readNext" | "readPrev" | "checkTail" | "readNextBlock";
      readonly tag: Tag;
      readonly asked: Seqnum;
      readonly outcome: OperationOutcome;
      readonly seqnum: Seqnum;
      readonly record: LogRecord | undefined;
    })
  /** A function begins a trim, or receives its result. */
  | {
      readonly kind: "trimBegun";
      readonly logBook: LogBookId;
      readonly tag: Tag;
      readonly seqnum: Seqnum;
    }
  | (IssuedBy & {
      readonly kind: "trimReturned";
      readonly tag: Tag;
      readonly seqnum: Seqnum;
      readonly outcome: OperationOutcome;
    })
  /** A function starts a nested call, or receives its output. */
  | (IssuedBy & { readonly kind: "invokeBegun"; readonly child: CallId })
  | (IssuedBy & { readonly kind: "invokeReturned"; readonly child: CallId })
  /** An engine has assigned an append its localid and is sending it to the storage nodes. */
  | {
      readonly kind: "appendIssued";
      readonly engine: NodeId;
      readonly logspace: LogspaceId;
      readonly record: LogRecord;
      readonly call: CallId;
    }
  /** A storage node's gap-free prefix of a shard has grown to `count` records. */
  | {
      readonly kind: "stored";
      readonly storage: NodeId;
      readonly logspace: LogspaceId;
      readonly shard: number;
      readonly engine: NodeId;
      readonly count: number;
    }
  | {
      readonly kind: "progressSent";
      readonly storage: NodeId;
      readonly logspace: LogspaceId;
      readonly engines: readonly NodeId[];
      readonly counts: readonly number[];
    }
  | {
      readonly kind: "progressTaken";
      readonly logspace: LogspaceId;
      readonly shard: number;
      readonly engine: NodeId;
      readonly storage: NodeId;
      readonly before: number;
      readonly count: number;
    }
  | {
      readonly kind: "cutMade";
      readonly entry: CutEntry;
      readonly replicatedPosition: number;
      readonly view: View;
    }
  | { readonly kind: "propagated"; readonly entry: CutEntry }
  /** The primary has recorded a backup's acknowledgement of every entry before `position`. */
  | {
      readonly kind: "acknowledgementTaken";
      readonly logspace: LogspaceId;
      readonly backup: NodeId;
      readonly position: number;
    }
  /** A backup holds every entry before `position`. */
  | {
      readonly kind: "acknowledged";
      readonly sequencer: NodeId;
      readonly logspace: LogspaceId;
      readonly position: number;
    }
  | {
      readonly kind: "applied";
      readonly role: ApplierRole;
      readonly node: NodeId;
      readonly entry: MetalogEntry;
    }
  /** A node has derived a record's seqnum from the metalog. */
  | {
      readonly kind: "ordered";
      readonly role: ApplierRole;
      readonly node: NodeId;
      readonly localid: Localid;
      readonly seqnum: Seqnum;
    }
  | {
      readonly kind: "appendDone";
      readonly engine: NodeId;
      readonly call: CallId;
      readonly outcome: OperationOutcome;
      readonly logspace: LogspaceId;
      readonly record: LogRecord;
      readonly seqnum: Seqnum;
      readonly progress: MetalogProgress;
    }
  /** An engine's index has advanced to a metalog position. */
  | {
      readonly kind: "indexAdvanced";
      readonly engine: NodeId;
      readonly logspace: LogspaceId;
      readonly metalogPosition: number;
      readonly seqnumPosition: number;
    }
  /** A query needs the index of a finalized log, and its engine has found no replica that has it. */
  | { readonly kind: "indexMissing"; readonly engine: NodeId; readonly logspace: LogspaceId }
  /** An engine has rebuilt the index of a finalized log. */
  | { readonly kind: "indexRebuilt"; readonly engine: NodeId; readonly logspace: LogspaceId }
  /** A storage node has evicted a record from memory. */
  | { readonly kind: "evicted"; readonly storage: NodeId; readonly seqnum: Seqnum }
  /** A storage node has found a damaged record while serving a read for engine `origin`. */
  | {
      readonly kind: "damageFound";
      readonly storage: NodeId;
      readonly seqnum: Seqnum;
      readonly origin: NodeId;
      readonly op: number;
    }
  /** An engine has started a read. `progress` is the call's metalog progress at that time. */
  | {
      readonly kind: "readStarted";
      readonly engine: NodeId;
      readonly op: number;
      readonly call: CallId;
      readonly direction: ReadDirection;
      readonly logBook: LogBookId;
      readonly tag: Tag;
      readonly seqnum: Seqnum;
      readonly progress: MetalogProgress;
    }
  | {
      readonly kind: "readDone";
      readonly engine: NodeId;
      readonly op: number;
      readonly outcome: OperationOutcome;
      readonly seqnum: Seqnum;
      readonly record: LogRecord | undefined;
      readonly aux: AuxData | undefined;
      readonly progress: MetalogProgress;
    }
  | {
      readonly kind: "callStarted";
      readonly engine: NodeId;
      readonly call: CallId;
      readonly parent: CallId | undefined;
      readonly progress: MetalogProgress;
    }
  /** A worker begins a call with these arguments. Reported only with `WorkerConfig.reportsCalls`. */
  | { readonly kind: "callReceived"; readonly args: unknown }
  /** A call has ended, and the engine has removed its context. */
  | { readonly kind: "callEnded"; readonly call: CallId }
  /** A node has seen a view's `new`, `freeze` or `finalize` event. */
  | {
      readonly kind: "viewEvent";
      readonly role: Role;
      readonly node: NodeId;
      readonly viewId: ViewId;
      readonly event: ViewEvent;
    }
  /** A frozen sequencer has published its seal report. */
  | {
      readonly kind: "reported";
      readonly sequencer: NodeId;
      readonly viewId: ViewId;
      readonly logs: readonly SealedLog[];
    }
  /** The controller has chosen the final position of each log of a view. */
  | { readonly kind: "sealed"; readonly viewId: ViewId; readonly logs: readonly FinalLog[] }
  /** A component of a node has finalized a log at `position`. */
  | {
      readonly kind: "ended";
      readonly role: ApplierRole | "primary";
      readonly node: NodeId;
      readonly log: FinalLog;
      readonly position: number;
    }
  /** A process has aborted permanently. */
  | {
      readonly kind: "aborted";
      readonly role: Role | "controller";
      readonly node: NodeId;
      readonly reason: string;
    }
  | { readonly kind: "auxSet"; readonly seqnum: Seqnum; readonly aux: AuxData }
  /** A blocking read from engine `origin` has found no match and is waiting at the index of `engine`. */
  | {
      readonly kind: "readBlocked";
      readonly engine: NodeId;
      readonly origin: NodeId;
      readonly op: number;
    };

/** Returns a record's size without its header: 8 bytes per tag plus the payload. */
export function recordBytes(record: LogRecord): Bytes {
  return 8 * record.tags.length + record.dataBytes;
}
