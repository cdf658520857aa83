/** What must hold inside Scalog, so that it keeps what every log promises. Servers let observe what they have, and all the cuts that they take in. */

import type { Address, Observed } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { Checks } from "../../system/definition.ts";
import { checkLog, checkOnce, contentsTold, LOG_PROMISES, ONCE } from "../log-promises.ts";
import { type Cut, firstPosition, orderedIn, trimmedIn } from "./cuts.ts";

export const SCALOG_PROMISES = {
  ...LOG_PROMISES,
  ...ONCE,
  forward: "no cut takes back what an earlier one has ordered",
  noGap: "a cut begins where the one before it ended",
  onAll: "what a cut orders is on all servers of its shard",
  sameSegment: "all servers of a shard have the same record where a cut orders one",
  sameCuts: "servers take in the cuts that are committed, in their order",
  closed: "nothing of a shard is ordered after its last cut",
  gone: "no cut gives back what an earlier one has given up",
  toldOrdered: "an append is acknowledged, and a record read, at the position that a committed cut gives it",
} as const;

type InvariantName = keyof typeof SCALOG_PROMISES;

/** What servers and the ordering group let observe, by kind. */
type Observation =
  | { readonly kind: "has"; readonly segment: number; readonly index: number; readonly id: number }
  | { readonly kind: "kept"; readonly segment: number; readonly count: number }
  | { readonly kind: "cut" | "applied"; readonly cut: Cut };

export function scalogChecks(
  shards: readonly (readonly Address[])[],
  reportViolation: (promise: InvariantName, message: string) => void,
): Required<Checks> {
  const servers = shards.flat();
  /** By segment and server: the records there, and how many of them are durable. */
  const ids = servers.map(() => new Map<Address, number[]>(servers.map((server) => [server, []])));
  const durable = servers.map(() => new Map<Address, number>());
  const cuts: Cut[] = [];
  /** By position, the record that a committed cut has there, and since when. */
  const ordered: { readonly id: number | undefined; readonly atNanos: Nanos }[] = [];

  /** By cut, below which position everything is given up. */
  const trims: { readonly below: number; readonly atNanos: Nanos }[] = [];

  function observeCut(cut: Cut, atNanos: Nanos): void {
    const before = cuts.at(-1);
    if (cut.number < cuts.length) {
      if (!isSame(cuts[cut.number], cut)) reportViolation("sameCuts", `there are two cuts ${cut.number}`);
      return;
    }
    cuts.push(cut);
    const ended = before?.end ?? 0;
    if (cut.start !== ended) {
      reportViolation(
        "noGap",
        `cut ${cut.number} begins at ${cut.start}, and the one before it ended at ${ended}`,
      );
    }
    if (cut.trimmedBelow < trimmedIn(before)) {
      reportViolation(
        "gone",
        `cut ${cut.number} trims below ${cut.trimmedBelow}, after ${trimmedIn(before)}`,
      );
    }
    trims.push({ below: cut.trimmedBelow, atNanos });
    for (const [segment, count] of cut.counts.entries()) {
      const shard = shards.findIndex((members) => members.includes(servers[segment]!));
      const what = `cut ${cut.number} orders ${count} records of segment ${segment}`;
      const from = orderedIn(before, segment);
      if (count < from) reportViolation("forward", `${what}, and the one before it ${from}`);
      if (count <= from) continue;
      if (before?.closed.includes(shard))
        reportViolation("closed", `${what}, after the last cut of its shard`);
      for (const server of shards[shard]!) {
        const there = durable[segment]!.get(server) ?? 0;
        if (there < count) reportViolation("onAll", `${what}, of which server ${server} has ${there}`);
      }
      const first = firstPosition(cut, before, segment);
      const own = ids[segment]!.get(servers[segment]!)!;
      for (let index = from; index < count; index++) {
        ordered[first + index] = { id: own[index], atNanos };
        const other = shards[shard]!.find((server) => ids[segment]!.get(server)![index] !== own[index]);
        if (other === undefined) continue;
        reportViolation("sameSegment", `${what}, and server ${other} has another record at ${index}`);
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
        case "kept":
          durable[observation.segment]!.set(at, observation.count);
          return;
        case "cut":
          observeCut(observation.cut, nowNanos);
          return;
        case "applied": {
          const { cut } = observation;
          if (isSame(cuts[cut.number], cut)) return;
          reportViolation("sameCuts", `server ${at} took in a cut ${cut.number} that was not committed`);
        }
      }
    },

    finish(history) {
      checkLog(history, reportViolation);
      checkOnce(history, reportViolation);
      for (const { position, content, timeNanos } of contentsTold(history)) {
        const there = ordered[position];
        if (content === "trimmed") {
          const isTrimmed = trims.some(({ below, atNanos }) => below > position && atNanos <= timeNanos);
          if (isTrimmed) continue;
        }
        if (there?.id === content && there!.atNanos <= timeNanos) continue;
        reportViolation(
          "toldOrdered",
          `a client was told of ${content} at ${position} before a cut had it there`,
        );
      }
    },
  };
}

const isSame = (a: Cut | undefined, b: Cut): boolean =>
  a?.start === b.start && a.counts.every((count, segment) => count === b.counts[segment]);
