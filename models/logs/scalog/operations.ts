/**
 * Scalog's client library. A client appends at any storage server. If that server times out, the client asks
 * the rest of the shard for the outcome.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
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
import { awaitWindow, createAttempts, endAttempts, leaveWindow } from "../overdue.ts";
import {
  askLeader,
  askNode,
  candidates,
  clientState,
  deadlineOf,
  findTail,
  learn,
  type RaftClientState,
  type RaftTopology,
  tail as raftTail,
} from "../raft/operations.ts";
import { payloadOf } from "../records.ts";
import type { DataServerMessage, Message, ScalogMessage } from "./messages.ts";
import type { ScalogMutation } from "./mutations.ts";

/** The inherited `nodes` are the ordering group. */
export interface ScalogTopology extends RaftTopology {
  readonly shards: readonly (readonly Address[])[];
  readonly mutation: ScalogMutation | undefined;
}

interface ScalogClientState extends RaftClientState {
  /** Shards that the client knows to be finalized. */
  readonly finalized?: readonly number[];
}

type AppendOutcome = Message<"appended" | "finalized">;

export function* append(client: ClientArgs<ScalogTopology>): Step<OperationResult> {
  const { topology } = client;
  const deadline = yield* deadlineOf(topology);
  for (
    let { requestTimeoutNanos } = topology;
    (yield* now()) < deadline;
    requestTimeoutNanos *= topology.timeoutBackoff
  ) {
    const shard = yield* chooseShard(topology);
    const outcome = yield* appendTo(client, shard, requestTimeoutNanos, deadline);
    if (outcome?.kind === "appended") {
      yield* learn(topology, { end: outcome.position + 1 });
      return ok({ position: outcome.position });
    }
    if (outcome?.kind !== "finalized") continue;
    yield* learn<ScalogClientState>(topology, {
      finalized: [...new Set([...(yield* finalizedShards()), shard])],
    });
  }
  return unknown();
}

/**
 * Picks a random shard that is not finalized. Prefers shards with no suspected server, because one failed
 * server stalls its shard.
 */
function* chooseShard(topology: ScalogTopology): Step<number> {
  const finalized = yield* finalizedShards();
  const open = topology.shards.flatMap((_, shard) => (finalized.includes(shard) ? [] : [shard]));
  const healthy: number[] = [];
  for (const shard of open) {
    const members = topology.shards[shard]!;
    if ((yield* candidates(topology, members)).length === members.length) healthy.push(shard);
  }
  const from = healthy.length > 0 ? healthy : open;
  return from[yield* choose(from.length)]!;
}

/** Picks a random server, preferring those that the client does not suspect. */
function* chooseServer(topology: ScalogTopology, servers: readonly Address[]): Step<Address> {
  const likely = yield* candidates(topology, servers);
  return likely[yield* choose(likely.length)]!;
}

function* finalizedShards(): Step<readonly number[]> {
  return (yield* recall<ScalogClientState>())?.finalized ?? [];
}

/**
 * Appends to one shard and retries there until the outcome is known. Moving to another shard any earlier
 * could put the record in the log twice. Returns undefined if the deadline passes. If many operations are overdue,
 * they take turns (../overdue.ts).
 */
function* appendTo(
  { topology, id, input }: ClientArgs<ScalogTopology>,
  shard: number,
  firstTimeoutNanos: Nanos,
  deadline: Nanos,
): Step<AppendOutcome | undefined> {
  const { recordBytes, mutation } = topology;
  const members = topology.shards[shard]!;
  const server = yield* chooseServer(topology, members);
  const message = {
    kind: "append",
    id,
    ...payloadOf(input),
    isRetry: false,
    bytes: recordBytes,
  } satisfies DataServerMessage;
  let requestTimeoutNanos = firstTimeoutNanos;
  const atFirst = yield* askNode<AppendOutcome>(topology, server, message, requestTimeoutNanos);
  if (atFirst !== undefined || mutation === "movesAtOnce") return atFirst;
  const retryFor = (to: Address): DataServerMessage =>
    to === server ? { ...message, isRetry: true } : { kind: "locate", id };
  const attempts = createAttempts(topology, clientState, deadline - topology.operationTimeoutNanos);
  let outcome: AppendOutcome | undefined;
  while (outcome === undefined) {
    yield* awaitWindow(attempts, deadline);
    if ((yield* now()) >= deadline) break;
    // With a fixed timeout, no reply would ever arrive in time on a slow network.
    requestTimeoutNanos *= topology.timeoutBackoff;
    if (attempts.isInWindow) {
      // Asking every server would take the capacity that the shard needs to work off its backlog.
      const to = yield* chooseServer(topology, members);
      outcome = yield* askNode<AppendOutcome>(topology, to, retryFor(to), requestTimeoutNanos);
    } else {
      const requests = members.map((to) => ({ to, message: retryFor(to) }));
      const replies = yield* askAll<AppendOutcome>(requests, requestTimeoutNanos, 1);
      outcome = replies.find((each) => each !== undefined);
    }
    yield* leaveWindow(attempts);
  }
  yield* endAttempts(attempts);
  return outcome;
}

/** Gets the tail from the ordering leader, which confirms its leadership with Raft's ReadIndex. */
export const tail: (client: ClientArgs<ScalogTopology>) => Step<OperationResult> = raftTail;

/** Trims the log up to a position that the client knows of. The trim takes effect with the next cut. */
export function* trim({ topology, input }: ClientArgs<ScalogTopology>): Step<OperationResult> {
  const { end } = yield* clientState(topology);
  const below = (input as number) % (end + 1);
  const message = { kind: "trim", below } satisfies ScalogMessage;
  const trimmed = yield* askLeader<Message<"trimmed">>(topology, message, yield* deadlineOf(topology));
  return trimmed === undefined ? unknown({ below }) : ok({ below });
}

/** Reads a position from a random server, which redirects the client if another shard has the record. */
export function* read({ topology, input }: ClientArgs<ScalogTopology>): Step<OperationResult> {
  const deadline = yield* deadlineOf(topology);
  const wanted = yield* positionOf(input, yield* clientState(topology), () => findTail(topology, deadline));
  if (wanted === undefined) return failed();
  const { position, exists } = wanted;
  if (!exists) return ok({ position });
  let { requestTimeoutNanos, retryWaitNanos } = topology;
  let servers = topology.shards.flat();
  while ((yield* now()) < deadline) {
    const to = yield* chooseServer(topology, servers);
    const message = { kind: "read", position } satisfies DataServerMessage;
    const reply = yield* askNode<Message<"content" | "trimmed" | "wrongShard" | "lagging">>(
      topology,
      to,
      message,
      requestTimeoutNanos,
    );
    if (reply?.kind === "content") {
      if (position === (yield* clientState(topology)).readBelow)
        yield* learn(topology, { readBelow: position + 1 });
      return ok({ position, content: reply.content });
    }
    if (reply?.kind === "trimmed") {
      yield* learn(topology, { readBelow: reply.below });
      return ok({ position, content: "trimmed" });
    }
    if (reply?.kind === "wrongShard") servers = [...topology.shards[reply.shard]!];
    else if (reply === undefined) requestTimeoutNanos *= topology.timeoutBackoff;
    else {
      yield* sleep(retryWaitNanos);
      retryWaitNanos = Math.min(2 * retryWaitNanos, topology.requestTimeoutNanos);
    }
  }
  return failed({ position });
}
