/** What clients of Erwin do: give each record to all replicas, and wait for its place in the order only if they need it. */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { ClientArgs } from "../../system/definition.ts";
import {
  ask,
  askAll,
  choose,
  failed,
  now,
  type OperationResult,
  ok,
  recall,
  remember,
  type Step,
  sleep,
  unknown,
} from "../../system/requests.ts";
import type { AuxiliaryMessage } from "../auxiliary.ts";
import { questions } from "../insist.ts";
import { positionOf, type Reading } from "../log-clients.ts";
import { contentsOf } from "../records.ts";
import type { ErwinMessage, Message, View } from "./messages.ts";
import type { Mutation } from "./mutations.ts";

export interface ErwinTopology {
  readonly auxiliary: Address;
  readonly first: View;
  readonly replicas: readonly Address[];
  readonly shards: readonly (readonly Address[])[];
  readonly recordBytes: Bytes;
  /** For the first answer. */
  readonly patienceNanos: Nanos;
  readonly retryWaitNanos: Nanos;
  readonly giveUpNanos: Nanos;
  readonly mutation: Mutation | undefined;
}

interface Known extends Reading {
  readonly view: View;
  /** All positions below this one have their records for good. */
  readonly orderedBelow: number;
}

/** The record is durable. Where it is nobody knows yet. */
export function* append(client: ClientArgs<ErwinTopology>): Step<OperationResult> {
  return (yield* addToAll(client, yield* giveUpAt(client.topology))) ? ok({}) : unknown();
}

export function* place(client: ClientArgs<ErwinTopology>): Step<OperationResult> {
  const { topology, id } = client;
  const until = yield* giveUpAt(topology);
  let { patienceNanos } = topology;
  // Who was given the record may have failed before it was ordered: the next view has it, and knows it by its id.
  for (let attempt = 0; yield* addToAll(client, until); attempt++) {
    const { view } = yield* known(topology);
    const message = { kind: "where", epoch: view.epoch, id } satisfies ErwinMessage;
    const placed = yield* ask<Message<"placed" | "badEpoch">>(view.members[0]!, message, patienceNanos);
    if (placed?.kind === "placed") {
      yield* learn(topology, { end: placed.position + 1, orderedBelow: placed.position + 1 });
      return ok({ position: placed.position });
    }
    if (placed === undefined) patienceNanos = longer(topology, patienceNanos);
    yield* refresh(topology, view, attempt);
  }
  return unknown();
}

/** Whether all replicas of one view have taken the record before the client gives up. */
function* addToAll({ topology, id, input }: ClientArgs<ErwinTopology>, until: Nanos): Step<boolean> {
  const { recordBytes, mutation } = topology;
  const takers = new Set<Address>();
  let { patienceNanos } = topology;
  for (let attempt = 0; (yield* now()) < until; attempt++) {
    const { view } = yield* known(topology);
    const message = {
      kind: "append",
      epoch: view.epoch,
      id,
      ...contentsOf(input),
      bytes: recordBytes,
    } satisfies ErwinMessage;
    const enough =
      mutation === "acknowledgesMost" ? Math.ceil((view.members.length + 1) / 2) : view.members.length;
    const answers = yield* askAll<Message<"added" | "badEpoch">>(
      questions(view.members, message),
      patienceNanos,
      enough,
    );
    if (answers.includes(undefined)) patienceNanos = longer(topology, patienceNanos);
    if (mutation !== "countsEpochs") takers.clear();
    for (const [i, answer] of answers.entries()) if (answer?.kind === "added") takers.add(view.members[i]!);
    if (view.members.filter((member) => takers.has(member)).length >= enough) return true;
    yield* refresh(topology, view, attempt);
  }
  return false;
}

/** Gives what is at a position. Without content: the log ends before it. */
export function* read({ topology, input }: ClientArgs<ErwinTopology>): Step<OperationResult> {
  const until = yield* giveUpAt(topology);
  const wanted = yield* positionOf(input, yield* known(topology), () => findTail(topology, until));
  if (wanted === undefined) return failed();
  const { position, isThere } = wanted;
  if (!isThere) return ok({ position });
  const servers = topology.shards[position % topology.shards.length]!;
  const message = { kind: "read", position } satisfies ErwinMessage;
  let { patienceNanos } = topology;
  while ((yield* now()) < until) {
    const reply = yield* ask<Message<"content" | "trimmed">>(
      servers[yield* choose(servers.length)]!,
      message,
      patienceNanos,
    );
    if (reply?.kind === "trimmed") {
      yield* learn(topology, { readBelow: reply.below });
      return ok({ position, content: "trimmed" });
    }
    if (reply !== undefined) {
      yield* learn(topology, { orderedBelow: position + 1 });
      if (position === (yield* known(topology)).readBelow)
        yield* learn(topology, { readBelow: position + 1 });
      return ok({ position, content: reply.content });
    }
    patienceNanos = longer(topology, patienceNanos);
    // A replica may have counted a record that nobody has any more.
    const end = yield* findTail(topology, until);
    if (end !== undefined && end <= position) return ok({ position });
  }
  return failed({ position });
}

/** Gives up all positions below one that the client knows to be ordered. What is not could come to hold something else. */
export function* trim({ topology, input }: ClientArgs<ErwinTopology>): Step<OperationResult> {
  const until = yield* giveUpAt(topology);
  const { orderedBelow } = yield* known(topology);
  const below = (input as number) % (orderedBelow + 1);
  const message = { kind: "trim", below } satisfies ErwinMessage;
  let { patienceNanos } = topology;
  while ((yield* now()) < until) {
    const replies = yield* askAll(questions(topology.shards.flat(), message), patienceNanos);
    if (!replies.includes(undefined)) return ok({ below });
    patienceNanos = longer(topology, patienceNanos);
  }
  return unknown({ below });
}

export function* tail({ topology }: ClientArgs<ErwinTopology>): Step<OperationResult> {
  const next = yield* findTail(topology, yield* giveUpAt(topology));
  return next === undefined ? failed() : ok({ next });
}

/**
 * All replicas say how far the log goes with what they have. Whichever of them orders the rest, what was durable by now comes no later than the highest
 * of these; and if there were another view, one of them would be sealed.
 */
function* findTail(topology: ErwinTopology, until: Nanos): Step<number | undefined> {
  let { patienceNanos } = topology;
  for (let attempt = 0; (yield* now()) < until; attempt++) {
    const { view } = yield* known(topology);
    const message = { kind: "askEnd", epoch: view.epoch } satisfies ErwinMessage;
    const answers = yield* askAll<Message<"end" | "badEpoch">>(
      questions(view.members, message),
      patienceNanos,
    );
    if (answers.includes(undefined)) patienceNanos = longer(topology, patienceNanos);
    const ends = answers.flatMap((answer) => (answer?.kind === "end" ? [answer.end] : []));
    if (ends.length === view.members.length) {
      const end = Math.max(...ends);
      yield* learn(topology, { end });
      return end;
    }
    yield* refresh(topology, view, attempt);
  }
  return undefined;
}

/** Looks whether there is a newer view than one in which something went wrong. If not, one may be about to come. */
function* refresh(topology: ErwinTopology, { epoch }: View, attempt: number): Step<void> {
  const newest = yield* ask<Extract<AuxiliaryMessage<View>, { kind: "projection" }>>(
    topology.auxiliary,
    { kind: "getProjection" },
    Math.min(topology.patienceNanos * 2 ** attempt, topology.giveUpNanos / 25),
  );
  if (newest !== undefined && newest.projection.epoch > epoch)
    yield* learn(topology, { view: newest.projection });
  else yield* sleep(Math.min(topology.retryWaitNanos * 2 ** attempt, topology.patienceNanos));
}

/** On a slow network no answer would ever be in time. */
const longer = ({ giveUpNanos }: ErwinTopology, patienceNanos: Nanos): Nanos =>
  Math.min(2 * patienceNanos, giveUpNanos / 25);

function* giveUpAt({ giveUpNanos }: ErwinTopology): Step<Nanos> {
  return (yield* now()) + giveUpNanos;
}

function* known({ first }: ErwinTopology): Step<Known> {
  return (yield* recall<Known>()) ?? { view: first, readBelow: 0, end: 0, orderedBelow: 0 };
}

function* learn(topology: ErwinTopology, news: Partial<Known>): Step<void> {
  const { view, readBelow, end, orderedBelow } = yield* known(topology);
  yield* remember({
    view: news.view !== undefined && news.view.epoch > view.epoch ? news.view : view,
    readBelow: Math.max(readBelow, news.readBelow ?? 0),
    end: Math.max(end, news.end ?? 0),
    orderedBelow: Math.max(orderedBelow, news.orderedBelow ?? 0),
  });
}
