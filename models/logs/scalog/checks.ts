/**
 * Scalog's invariants and their checker. The checker observes the records that each server stores, the cuts
 * that the ordering group commits, and the cuts that servers apply.
 */

import type { Address, Observed } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { ChecksWithMemory } from "../../system/definition.ts";
import { inKeyOrder } from "../key-order.ts";
import { checkLog, checkOnce, contentsSeen, LOG_INVARIANTS, ONCE } from "../log-invariants.ts";
import { type Cut, orderedIn, positionOffset, trimmedIn } from "./cuts.ts";

export const SCALOG_INVARIANTS = {
  ...LOG_INVARIANTS,
  ...ONCE,
  forward: "a segment's record count never decreases from one cut to the next",
  noGap: "each cut starts at the position where the previous cut ended",
  onAll: "every record that a cut orders is durable on all servers of its shard",
  sameSegment: "all servers of a shard hold the same record at every index that a cut orders",
  sameCuts: "servers apply only committed cuts, in order",
  closed: "no record of a finalized shard is ordered after that shard's final cut",
  gone: "the trim point never decreases from one cut to the next",
  toldOrdered:
    "an append is acknowledged, and a record is read, only at the position that a committed cut assigns to it",
} as const;

type InvariantName = keyof typeof SCALOG_INVARIANTS;

/** The observations that servers and the ordering group emit. */
type Observation =
  | { readonly kind: "has"; readonly segment: number; readonly index: number; readonly id: number }
  | { readonly kind: "segmentDurable"; readonly segment: number; readonly count: number }
  | { readonly kind: "cut" | "applied"; readonly cut: Cut };

export function scalogChecks(
  shards: readonly (readonly Address[])[],
  reportViolation: (invariant: InvariantName, message: string) => void,
): Required<ChecksWithMemory> {
  const servers = shards.flat();
  /**
   * For each segment and server, the record IDs stored there. `durable` counts how many of them are durable.
   */
  const ids = servers.map(() => new Map<Address, number[]>(servers.map((server) => [server, []])));
  const durable = servers.map(() => new Map<Address, number>());
  const cuts: Cut[] = [];
  /** For each position, the record that a committed cut assigned to it, and when. */
  const ordered: { readonly id: number | undefined; readonly atNanos: Nanos }[] = [];

  /** The trim point of each cut, and when it was committed. */
  const trims: { readonly below: number; readonly atNanos: Nanos }[] = [];

  function observeCut(cut: Cut, atNanos: Nanos): void {
    const before = cuts.at(-1);
    if (cut.number < cuts.length) {
      if (!isSame(cuts[cut.number], cut))
        reportViolation("sameCuts", `two different cuts were committed as cut ${cut.number}`);
      return;
    }
    cuts.push(cut);
    const ended = before?.end ?? 0;
    if (cut.start !== ended) {
      reportViolation(
        "noGap",
        `cut ${cut.number} starts at position ${cut.start}, but the previous cut ended at ${ended}`,
      );
    }
    if (cut.trimmedBelow < trimmedIn(before)) {
      reportViolation(
        "gone",
        `cut ${cut.number} lowers the trim point to ${cut.trimmedBelow} from ${trimmedIn(before)}`,
      );
    }
    trims.push({ below: cut.trimmedBelow, atNanos });
    for (const [segment, count] of cut.counts.entries()) {
      const shard = shards.findIndex((members) => members.includes(servers[segment]!));
      const what = `cut ${cut.number} orders ${count} records of segment ${segment}`;
      const from = orderedIn(before, segment);
      if (count < from) reportViolation("forward", `${what}, but the previous cut ordered ${from}`);
      if (count <= from) continue;
      if (before?.finalized.includes(shard))
        reportViolation("closed", `${what}, although its shard was already finalized`);
      for (const server of shards[shard]!) {
        const there = durable[segment]!.get(server) ?? 0;
        if (there < count) reportViolation("onAll", `${what}, but server ${server} has only ${there}`);
      }
      const first = positionOffset(cut, before, segment);
      const own = ids[segment]!.get(servers[segment]!)!;
      for (let index = from; index < count; index++) {
        ordered[first + index] = { id: own[index], atNanos };
        const other = shards[shard]!.find((server) => ids[segment]!.get(server)![index] !== own[index]);
        if (other === undefined) continue;
        reportViolation(
          "sameSegment",
          `${what}, but server ${other} has a different record at index ${index}`,
        );
      }
    }
  }

  return {
    observe(at, observed: Observed, nowNanos) {
      const observation = observed as Observation;
      switch (observation.kind) {
        case "has":
          ids[observation.segment]!.get(at)![observation.index] = observation.id;
          return;
        case "segmentDurable":
          durable[observation.segment]!.set(at, observation.count);
          return;
        case "cut":
          observeCut(observation.cut, nowNanos);
          return;
        case "applied": {
          const { cut } = observation;
          if (isSame(cuts[cut.number], cut)) return;
          reportViolation(
            "sameCuts",
            `server ${at} applied a version of cut ${cut.number} that was not committed`,
          );
        }
      }
    },

    // `trims` follows from `cuts`.
    memory: () => [
      ids.map((segment) => servers.map((server) => [...segment.get(server)!])),
      durable.map(inKeyOrder),
      [...cuts],
      [...ordered],
    ],

    finish(history) {
      checkLog(history, reportViolation);
      const contents = contentsSeen(history);
      checkOnce(contents, reportViolation);
      for (const { position, content, timeNanos } of contents) {
        const there = ordered[position];
        if (content === "trimmed") {
          const isTrimmed = trims.some(({ below, atNanos }) => below > position && atNanos <= timeNanos);
          if (isTrimmed) continue;
        }
        if (there?.id === content && there!.atNanos <= timeNanos) continue;
        reportViolation(
          "toldOrdered",
          `a client saw ${content} at position ${position} before a committed cut put it there`,
        );
      }
    },
  };
}

const isSame = (a: Cut | undefined, b: Cut): boolean =>
  a?.start === b.start && a.counts.every((count, segment) => count === b.counts[segment]);
