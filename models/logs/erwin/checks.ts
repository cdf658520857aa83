/** What must hold inside Erwin, so that it keeps what every log promises. Replicas let observe what they take and drop, storage servers what they have. */

import type { Address, Observed } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { Checks } from "../../system/definition.ts";
import { checkLog, checkOnce, contentsTold, idsAcknowledged, LOG_PROMISES, ONCE } from "../log-promises.ts";
import type { Placed, View } from "./messages.ts";

export const ERWIN_PROMISES = {
  ...LOG_PROMISES,
  ...ONCE,
  onReplicas: "an append is acknowledged when all replicas of one view have it",
  kept: "what is acknowledged is on storage servers, or a replica still has it",
  collected: "records count as ordered only when all replicas of the view have dropped them",
  onCopies: "what counts as ordered is on all servers of its shard",
  unchanged: "what counts as ordered never changes",
  fenced: "storage servers take no orders of a view that is over",
  gone: "a storage server never shows again what it has trimmed",
  toldStable: "clients are told of positions only when they count as ordered",
} as const;

type InvariantName = keyof typeof ERWIN_PROMISES;

type Observation =
  | { readonly kind: "projection"; readonly projection: View }
  | { readonly kind: "added"; readonly id: number; readonly epoch: number }
  /** The position of the next record that a replica orders or drops. */
  | { readonly kind: "next"; readonly next: number }
  | { readonly kind: "stable"; readonly below: number; readonly members: readonly Address[] }
  /** An order that a storage server takes, and the newest epoch that it knows of. */
  | { readonly kind: "order"; readonly epoch: number; readonly newest: number }
  | { readonly kind: "stored"; readonly records: Placed }
  | { readonly kind: "trimmed"; readonly below: number }
  | { readonly kind: "shown"; readonly position: number };

export interface Watched {
  readonly first: View;
  readonly shards: readonly (readonly Address[])[];
  readonly replicas: readonly Address[];
  /** Whether a replica still has a record. */
  has(replica: Address, id: number): boolean;
  reportViolation(promise: InvariantName, message: string): void;
}

export function erwinChecks({ first, shards, replicas, has, reportViolation }: Watched): Required<Checks> {
  const views = new Map([[first.epoch, first]]);
  /** By record, which replicas have taken it in which epoch, and when. */
  const added = new Map<
    number,
    { readonly at: Address; readonly epoch: number; readonly atNanos: Nanos }[]
  >();
  const next = new Map<Address, number>();
  /** By server, below which position it has given up everything. */
  const trimmed = new Map<Address, number>();
  /** By position, the record on each server. */
  const stored: Map<Address, number>[] = [];
  /** By position, the record that counts as ordered, and since when. */
  const stable: { readonly id: number | undefined; readonly atNanos: Nanos }[] = [];

  function observeStable(below: number, members: readonly Address[], atNanos: Nanos): void {
    const lacking = members.find((member) => (next.get(member) ?? 0) < below);
    if (below > stable.length && lacking !== undefined) {
      reportViolation(
        "collected",
        `all below ${below} was to be ordered, and replica ${lacking} had dropped less`,
      );
    }
    for (let position = stable.length; position < below; position++) {
      const there = stored[position];
      const servers = shards[position % shards.length]!;
      const id = there?.get(servers[0]!);
      const other = servers.find((server) => id === undefined || there?.get(server) !== id);
      if (other !== undefined)
        reportViolation("onCopies", `${id} at ${position} was to be ordered, and server ${other} lacks it`);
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
            reportViolation("fenced", `server ${at} took an order of epoch ${epoch}, in epoch ${newest}`);
          return;
        }
        case "stored":
          for (const [id, position] of observation.records) {
            const before = stable[position]?.id;
            if (before !== undefined && before !== id) {
              reportViolation(
                "unchanged",
                `server ${at} stored ${id} at ${position}, where ${before} was ordered`,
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
          reportViolation("gone", `server ${at} showed what is at ${position}, which it had trimmed`);
        }
      }
    },

    finish(history) {
      checkLog(history, reportViolation);
      checkOnce(history, reportViolation);
      for (const { position, content, timeNanos } of contentsTold(history)) {
        if (content === "trimmed") continue;
        const there = stable[position];
        if (there?.id === content && there!.atNanos <= timeNanos) continue;
        reportViolation(
          "toldStable",
          `a client was told of ${content} at ${position} before that was ordered`,
        );
      }
      const there = new Set(stored.flatMap((servers) => [...servers.values()]));
      for (const { id, timeNanos } of idsAcknowledged(history)) {
        const takers = (added.get(id) ?? []).filter(({ atNanos }) => atNanos <= timeNanos);
        const isWhole = [...views.values()].some(({ epoch, members }) =>
          members.every((member) => takers.some((taker) => taker.at === member && taker.epoch === epoch)),
        );
        if (!isWhole) reportViolation("onReplicas", `${id} was acknowledged with ${takers.length} replicas`);
        if (!there.has(id) && !replicas.some((replica) => has(replica, id))) {
          reportViolation("kept", `${id} was acknowledged, and nobody has it any more`);
        }
      }
    },
  };
}
