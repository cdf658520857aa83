/** Tracks the reads in flight, for the read and liveness checks. */

import type { Nanos } from "../../../sim/units.ts";
import type { MetalogProgress, NodeId } from "../protocol/identifiers.ts";
import type { Observation } from "../protocol/observations.ts";

/**
 * The metalog progress that a call must have: from its appends (`own`) and its reads (`read`), including
 * those of its parent.
 */
export interface Session {
  own: MetalogProgress;
  read: MetalogProgress;
}

type Of<Kind> = Extract<Observation, { kind: Kind }>;

export interface OpenRead {
  readonly started: Of<"readStarted">;
  /** The call's progress when the read started. */
  readonly session: Session;
  /** For a blocked read, the engine at whose index it waits, and the time at which it blocked. */
  blockedAt: NodeId | undefined;
  blockedNanos: Nanos;
}

export interface OpenReads {
  add(started: Of<"readStarted">, session: Readonly<Session>): void;
  get(engine: NodeId, op: number): OpenRead | undefined;
  /** Removes and returns a read, or returns undefined if it is not in flight. */
  take(engine: NodeId, op: number): OpenRead | undefined;
  all(): Iterable<OpenRead>;
}

export function createOpenReads(): OpenReads {
  /** By engine, then by the engine's operation number. */
  const byEngine: (Map<number, OpenRead> | undefined)[] = [];
  return {
    add(started, { own, read }) {
      const reads = (byEngine[started.engine] ??= new Map());
      reads.set(started.op, { started, session: { own, read }, blockedAt: undefined, blockedNanos: 0 });
    },
    get: (engine, op) => byEngine[engine]?.get(op),
    take(engine, op) {
      const reads = byEngine[engine];
      const read = reads?.get(op);
      reads?.delete(op);
      return read;
    },
    *all() {
      for (const reads of byEngine) if (reads !== undefined) yield* reads.values();
    },
  };
}
