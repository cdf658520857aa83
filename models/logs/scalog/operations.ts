/**
 * Scalog's client library. A client appends at any storage server. If that server times out, the client asks
 * the rest of the shard for the outcome.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { ClientArgs } from "../../system/definition.ts";
import {
  askAll,
  choose,
  failed,
  now,
  type OperationResult,
  ok,
  recall,
  type Step,
  sleep,
  unknown,
} from "../../system/requests.ts";
import { positionOf } from "../log-clients.ts";
import {
  tail as askForTail,
  askLeader,
  askNode,
  candidates,
  findTail,
  giveUpAt,
  type Known,
  known,
  learn,
  type RaftTopology,
} from "../raft/operations.ts";
import { contentsOf } from "../records.ts";
import type { Message, ScalogMessage, StorageMessage } from "./messages.ts";
import type { Mutation } from "./mutations.ts";

/** The inherited `nodes` are the ordering group. */
export interface ScalogTopology extends RaftTopology {
  readonly shards: readonly (readonly Address[])[];
  readonly mutation: Mutation | undefined;
}

interface KnownShards extends Known {
  /** Shards that the client knows to be finalized. */
  readonly closed?: readonly number[];
}

type Fate = Message<"appended" | "closed">;

export function* append(client: ClientArgs<ScalogTopology>): Step<OperationResult> {
  const { topology } = client;
  const until = yield* giveUpAt(topology);
  for (let { patienceNanos } = topology; (yield* now()) < until; patienceNanos *= 2) {
    const shard = yield* chooseShard(topology);
    const fate = yield* appendTo(client, shard, patienceNanos, until);
    if (fate?.kind === "appended") {
      yield* learn(topology, { end: fate.position + 1 });
      return ok({ position: fate.position });
    }
    if (fate?.kind !== "closed") continue;
    yield* learn<KnownShards>(topology, { closed: [...new Set([...(yield* closedShards()), shard])] });
  }
  return unknown();
}

/**
 * Picks a random shard that is not finalized. Prefers shards with no suspected server, because one failed
 * server stalls its shard.
 */
function* chooseShard(topology: ScalogTopology): Step<number> {
  const closed = yield* closedShards();
  const open = topology.shards.flatMap((_, shard) => (closed.includes(shard) ? [] : [shard]));
  const whole: number[] = [];
  for (const shard of open) {
    const members = topology.shards[shard]!;
    if ((yield* candidates(topology, members)).length === members.length) whole.push(shard);
  }
  const from = whole.length > 0 ? whole : open;
  return from[yield* choose(from.length)]!;
}

function* closedShards(): Step<readonly number[]> {
  return (yield* recall<KnownShards>())?.closed ?? [];
}

/**
 * Appends to one shard and retries there until the outcome is known. Moving to another shard any earlier
 * could put the record in the log twice. Returns undefined if the deadline passes.
 */
function* appendTo(
  { topology, id, input }: ClientArgs<ScalogTopology>,
  shard: number,
  firstPatienceNanos: Nanos,
  until: Nanos,
): Step<Fate | undefined> {
  const { recordBytes, mutation } = topology;
  const members = topology.shards[shard]!;
  const likely = yield* candidates(topology, members);
  const server = likely[yield* choose(likely.length)]!;
  const message = {
    kind: "append",
    id,
    ...contentsOf(input),
    isRepeated: false,
    bytes: recordBytes,
  } satisfies StorageMessage;
  let patienceNanos = firstPatienceNanos;
  const atFirst = yield* askNode<Fate>(topology, server, message, patienceNanos);
  if (atFirst !== undefined || mutation === "movesAtOnce") return atFirst;
  const questions = members.map((to) => ({
    to,
    message: (to === server
      ? { ...message, isRepeated: true }
      : { kind: "locate", id }) satisfies StorageMessage,
  }));
  while ((yield* now()) < until) {
    // With a fixed timeout, no reply would ever arrive in time on a slow network.
    patienceNanos *= 2;
    const fate = (yield* askAll<Fate>(questions, patienceNanos, 1)).find((each) => each !== undefined);
    if (fate !== undefined) return fate;
  }
  return undefined;
}

/** Gets the tail from the ordering leader, which confirms its leadership with Raft's ReadIndex. */
export const tail: (client: ClientArgs<ScalogTopology>) => Step<OperationResult> = askForTail;

/** Trims the log up to a position that the client knows of. The trim takes effect with the next cut. */
export function* trim({ topology, input }: ClientArgs<ScalogTopology>): Step<OperationResult> {
  const { end } = yield* known(topology);
  const below = (input as number) % (end + 1);
  const message = { kind: "trim", below } satisfies ScalogMessage;
  const trimmed = yield* askLeader<Message<"trimmed">>(topology, message, yield* giveUpAt(topology));
  return trimmed === undefined ? unknown({ below }) : ok({ below });
}

/** Reads a position from a random server, which redirects the client if another shard has the record. */
export function* read({ topology, input }: ClientArgs<ScalogTopology>): Step<OperationResult> {
  const until = yield* giveUpAt(topology);
  const wanted = yield* positionOf(input, yield* known(topology), () => findTail(topology, until));
  if (wanted === undefined) return failed();
  const { position, isThere } = wanted;
  if (!isThere) return ok({ position });
  let { patienceNanos, retryWaitNanos } = topology;
  let servers = topology.shards.flat();
  while ((yield* now()) < until) {
    const likely = yield* candidates(topology, servers);
    const to = likely[yield* choose(likely.length)]!;
    const message = { kind: "read", position } satisfies StorageMessage;
    const reply = yield* askNode<Message<"content" | "trimmed" | "elsewhere" | "behind">>(
      topology,
      to,
      message,
      patienceNanos,
    );
    if (reply?.kind === "content") {
      if (position === (yield* known(topology)).readBelow)
        yield* learn(topology, { readBelow: position + 1 });
      return ok({ position, content: reply.content });
    }
    if (reply?.kind === "trimmed") {
      yield* learn(topology, { readBelow: reply.below });
      return ok({ position, content: "trimmed" });
    }
    if (reply?.kind === "elsewhere") servers = [...topology.shards[reply.shard]!];
    else if (reply === undefined) patienceNanos *= 2;
    else {
      yield* sleep(retryWaitNanos);
      retryWaitNanos = Math.min(2 * retryWaitNanos, topology.patienceNanos);
    }
  }
  return failed({ position });
}
