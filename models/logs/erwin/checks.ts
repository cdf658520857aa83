/**
 * Erwin's invariants and their checker. The checker observes which records the sequencing replicas accept and
 * garbage-collect, and which records the storage servers hold.
 */

import type { Address, Observed } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { ChecksWithMemory } from "../../system/definition.ts";
import { inKeyOrder } from "../key-order.ts";
import {
  checkLog,
  checkOnce,
  contentsSeen,
  idsAcknowledged,
  LOG_INVARIANTS,
  ONCE,
} from "../log-invariants.ts";
import type { ErwinView, OrderedIds } from "./messages.ts";

export const ERWIN_INVARIANTS = {
  ...LOG_INVARIANTS,
  ...ONCE,
  onReplicas: "an append is acknowledged only after all sequencing replicas of one view have the record",
  kept: "every acknowledged record is on a storage server or still on a sequencing replica",
  collected:
    "a position becomes stable only after all replicas of the view have garbage-collected its record",
  onCopies: "the record at a stable position is on all servers of its shard",
  unchanged: "the record at a stable position never changes",
  fenced: "storage servers reject writes from an old view",
  gone: "a storage server never returns a position that it has trimmed",
  toldStable: "clients see only stable positions",
} as const;

type InvariantName = keyof typeof ERWIN_INVARIANTS;

type Observation =
  | { readonly kind: "projection"; readonly projection: ErwinView }
  | { readonly kind: "added"; readonly id: number; readonly epoch: number }
  /** The position of the next record that a replica will order or garbage-collect. */
  | { readonly kind: "next"; readonly next: number }
  | { readonly kind: "stable"; readonly below: number; readonly members: readonly Address[] }
  /** A storage server accepted a batch from `epoch` while `newest` was the highest epoch that it had seen. */
  | { readonly kind: "order"; readonly epoch: number; readonly newest: number }
  | { readonly kind: "stored"; readonly records: OrderedIds }
  | { readonly kind: "trimmed"; readonly below: number }
  | { readonly kind: "shown"; readonly position: number };

export interface ErwinCheckContext {
  readonly first: ErwinView;
  readonly shards: readonly (readonly Address[])[];
  readonly replicas: readonly Address[];
  /** Returns whether a replica still holds the record in its unordered log. */
  has(replica: Address, id: number): boolean;
  reportViolation(invariant: InvariantName, message: string): void;
}

export function erwinChecks({
  first,
  shards,
  replicas,
  has,
  reportViolation,
}: ErwinCheckContext): Required<ChecksWithMemory> {
  const views = new Map([[first.epoch, first]]);
  /** For each record, the replicas that accepted it, with the epoch and time. */
  const added = new Map<
    number,
    { readonly at: Address; readonly epoch: number; readonly atNanos: Nanos }[]
  >();
  const next = new Map<Address, number>();
  /** The trim point of each server. */
  const trimmed = new Map<Address, number>();
  /** For each position, the record on each server. */
  const stored: Map<Address, number>[] = [];
  /** For each stable position, its record and when it became stable. */
  const stable: { readonly id: number | undefined; readonly atNanos: Nanos }[] = [];

  function observeStable(below: number, members: readonly Address[], atNanos: Nanos): void {
    const lacking = members.find((member) => (next.get(member) ?? 0) < below);
    if (below > stable.length && lacking !== undefined) {
      reportViolation(
        "collected",
        `positions below ${below} became stable before replica ${lacking} had garbage-collected them`,
      );
    }
    for (let position = stable.length; position < below; position++) {
      const there = stored[position];
      const servers = shards[position % shards.length]!;
      const id = there?.get(servers[0]!);
      const other = servers.find((server) => id === undefined || there?.get(server) !== id);
      if (other !== undefined)
        reportViolation(
          "onCopies",
          `record ${id} at position ${position} became stable, but server ${other} does not have it`,
        );
      stable.push({ id, atNanos });
    }
  }

  return {
    observe(at, observed: Observed, atNanos) {
      const observation = observed as Observation;
      switch (observation.kind) {
        case "projection":
          views.set(observation.projection.epoch, observation.projection);
          return;
        case "added": {
          const { id, epoch } = observation;
          added.set(id, [...(added.get(id) ?? []), { at, epoch, atNanos }]);
          return;
        }
        case "next":
          next.set(at, observation.next);
          return;
        case "stable":
          observeStable(observation.below, observation.members, atNanos);
          return;
        case "order": {
          const { epoch, newest } = observation;
          if (epoch < newest)
            reportViolation(
              "fenced",
              `server ${at} accepted a batch from epoch ${epoch} after it had seen epoch ${newest}`,
            );
          return;
        }
        case "stored":
          for (const [id, position] of observation.records) {
            const before = stable[position]?.id;
            if (before !== undefined && before !== id) {
              reportViolation(
                "unchanged",
                `server ${at} stored record ${id} at position ${position}, where record ${before} was already stable`,
              );
            }
            stored[position] ??= new Map();
            stored[position].set(at, id);
          }
          return;
        case "trimmed":
          trimmed.set(at, Math.max(trimmed.get(at) ?? 0, observation.below));
          return;
        case "shown": {
          const { position } = observation;
          if (position >= (trimmed.get(at) ?? 0)) return;
          reportViolation("gone", `server ${at} returned position ${position} after trimming it`);
        }
      }
    },

    memory: () => [
      inKeyOrder(views),
      // The order of a record's acceptances does not matter, and neither does their number.
      inKeyOrder(added).map(([id, all]) => [
        id,
        [...new Set(all.map(({ at, epoch }) => `${at} ${epoch}`))].sort(),
      ]),
      inKeyOrder(next),
      inKeyOrder(trimmed),
      Array.from(stored, inKeyOrder),
      [...stable],
    ],

    finish(history) {
      checkLog(history, reportViolation);
      const contents = contentsSeen(history);
      checkOnce(contents, reportViolation);
      for (const { position, content, timeNanos } of contents) {
        if (content === "trimmed") continue;
        const there = stable[position];
        if (there?.id === content && there!.atNanos <= timeNanos) continue;
        reportViolation(
          "toldStable",
          `a client saw record ${content} at position ${position} before it was stable there`,
        );
      }
      const there = new Set(stored.flatMap((servers) => [...servers.values()]));
      for (const { id, timeNanos } of idsAcknowledged(history)) {
        const acceptors = (added.get(id) ?? []).filter(({ atNanos }) => atNanos <= timeNanos);
        const isOnAll = [...views.values()].some(({ epoch, members }) =>
          members.every((member) =>
            acceptors.some((acceptor) => acceptor.at === member && acceptor.epoch === epoch),
          ),
        );
        if (!isOnAll)
          reportViolation(
            "onReplicas",
            `record ${id} was acknowledged before all replicas of one view had it (accepted ${acceptors.length} times)`,
          );
        if (!there.has(id) && !replicas.some((replica) => has(replica, id))) {
          reportViolation("kept", `record ${id} was acknowledged, but no replica or storage server has it`);
        }
      }
    },
  };
}
