/**
 * The snapshot store. It keeps the latest snapshot of each state machine, and acknowledges a save once it is
 * on disk. The log is no longer needed below the oldest of these snapshots.
 *
 * One process stands for a replicated store, such as a distributed file system or an object store.
 */

import { damageOf } from "../../../sim/faults/damage.ts";
import type { Effects, Machine } from "../../../sim/machine.ts";
import type { Bytes } from "../../../sim/units.ts";
import { type GroupCommit, onSynced, whenSynced } from "../../logs/group-commit.ts";
import { type Requester, reply, requesterOf } from "../../logs/requester.ts";
import { digestOf, type ReplicaSnapshot, type Saved, UNSAVED } from "./commands.ts";
import type { SnapshotMessage } from "./messages.ts";

export interface SnapshotsConfig {
  readonly machines: number;
  /** The size of a snapshot on disk and in messages. */
  readonly snapshotBytes: Bytes;
}

/** A save that waits for the disk. */
interface PendingSave {
  readonly requester: Requester;
  readonly snapshots: readonly ReplicaSnapshot[];
}

export interface SnapshotsState extends GroupCommit<PendingSave> {
  readonly config: SnapshotsConfig;
  /** The latest durable snapshot of each state machine. */
  readonly kept: Saved[];
}

type Out = Effects<SnapshotMessage, "synced">;
const SNAPSHOTS = "snapshots";

export const snapshots: Machine<SnapshotsConfig, SnapshotsState, SnapshotMessage, "synced"> = {
  start(config, out) {
    const kept = Array.from({ length: config.machines }, (_, machine) => {
      const found = load(machine, out);
      return found === undefined ? UNSAVED : { next: found.next, atNanos: out.now };
    });
    // Writes from before a process crash may still be in the page cache.
    out.sync("synced");
    return { config, kept, syncing: [], waiting: [] };
  },

  receive(state, from, message, out) {
    const { config, kept } = state;
    const requester = requesterOf(from, message);
    switch (message.kind) {
      case "listSnapshots":
        reply(requester, { kind: "saved", saved: [...kept] }, out);
        return;
      case "save": {
        for (const snapshot of message.snapshots) {
          const { machine, next } = snapshot;
          const there = load(machine, out);
          if (there !== undefined && there.next >= next) continue;
          // If the write fails, the store does not respond.
          if (!out.put(SNAPSHOTS, machine, snapshot, config.snapshotBytes)) return;
        }
        whenSynced(state, { requester, snapshots: message.snapshots }, out);
        return;
      }
      case "load": {
        const found = message.machines.flatMap((machine) => load(machine, out) ?? []);
        reply(
          requester,
          { kind: "loaded", snapshots: found, bytes: found.length * config.snapshotBytes },
          out,
        );
      }
    }
  },

  timeout(state, _timer, out) {
    const { kept } = state;
    onSynced(state, out, ({ requester, snapshots: saved }) => {
      for (const { machine, next, state: of } of saved) {
        if (next <= kept[machine]!.next) continue;
        kept[machine] = { next, atNanos: out.now };
        out.observe?.({ kind: "kept", machine, next, digest: digestOf(of) });
      }
      reply(requester, { kind: "kept", below: Math.min(...kept.map(({ next }) => next)) }, out);
    });
  },
};

function load(machine: number, out: Pick<Out, "get">): ReplicaSnapshot | undefined {
  const found = out.get(SNAPSHOTS, machine);
  return damageOf(found) === undefined ? (found as ReplicaSnapshot | undefined) : undefined;
}
