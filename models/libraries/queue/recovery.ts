/** The goals of the recovery check for BokiQueue: consumers and vacuums make progress. */

import type { Address } from "../../../sim/machine.ts";
import { tabulate } from "../../../sim/structures/short-arrays.ts";
import type { SettledRun } from "../../system/definition.ts";
import type { Goal } from "../../system/fuzz/recovery.ts";
import { LEASED, type PopOutput, TAG } from "./checks.ts";
import { FIRST, type FuzzLogState } from "./log.ts";
import type { QueueTags } from "./replay.ts";
import { shardTags } from "./shards.ts";

type Run = SettledRun<unknown, { readonly log: Address; readonly shards: number }>;

/** An operation picks its shard at random, so with more shards it could miss one in every attempt. */
const SHARDS_MAX = 2;

export function queueGoals({ topology: { log, shards }, stateOf, history, probeOf }: Run): Goal[] {
  const { records, tagged, trimmed } = stateOf(log) as FuzzLogState;
  const outputsOf = (operation: string) =>
    history.flatMap(({ type, name, value }) =>
      type === "ok" && name === operation && (value as PopOutput | undefined)?.push !== undefined
        ? [value as { readonly push: number }]
        : [],
    );
  const goals: Goal[] = [];
  /** The newest delivered message must disappear from these tags. */
  const expectVacuum = (vacuum: string, consume: string, tags: readonly number[]): void => {
    const push = outputsOf(consume).findLast((each) =>
      records[each.push - FIRST]!.tags.includes(tags[0]!),
    )?.push;
    if (push === undefined || !history.some(({ name }) => name === vacuum)) return;
    const obstacle = () =>
      tags.every((tag) => (trimmed.get(tag) ?? 0) > push)
        ? undefined
        : `${vacuum} has not trimmed the delivered message at position ${push - FIRST}`;
    if (obstacle() !== undefined) goals.push({ rule: "reclamation", probe: probeOf(vacuum), obstacle });
  };
  const expectDelivery = (consume: string, isWaiting: () => boolean): void => {
    const before = outputsOf(consume).length;
    const obstacle = () =>
      outputsOf(consume).length === before && isWaiting()
        ? `${consume} gets nothing, although a message is waiting`
        : undefined;
    if (isWaiting()) goals.push({ rule: "recovery", probe: probeOf(consume), obstacle });
  };
  const countOf = (tag: number | undefined): number => tagged.get(tag!)?.length ?? 0;
  const plain = tabulate(shards <= SHARDS_MAX ? shards : 0, (shard) => shardTags(TAG, shard));
  const popsOf = ({ queue, pushes, vacuums }: QueueTags): number =>
    countOf(queue) - countOf(pushes) - countOf(vacuums);
  const confirmations = (): number => records.filter(({ value }) => Object(value).queue === "confirm").length;
  expectDelivery("pop", () => plain.some((tags) => countOf(tags.pushes) > popsOf(tags)));
  expectDelivery("work", () => countOf(LEASED.pushes) > confirmations());
  for (const { queue, pushes } of plain) expectVacuum("vacuum", "pop", [queue, pushes]);
  expectVacuum("vacuumLeased", "work", [LEASED.queue]);
  return goals;
}
