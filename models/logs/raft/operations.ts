/** What clients of the log on a replicated leader do: ask whoever leads, and read from any node. */

import type { Address, Tagged } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { ClientArgs } from "../../system/definition.ts";
import {
  type AnyMessage,
  ask,
  choose,
  type Ended,
  failed,
  now,
  ok,
  recall,
  remember,
  type Step,
  sleep,
  unknown,
} from "../../system/requests.ts";
import { answering, positionOf, type Reading, type Silent, withSilent } from "../log-clients.ts";
import { contentsOf } from "../records.ts";
import type { Message, RaftMessage } from "./messages.ts";

export interface RaftPlaces {
  readonly nodes: readonly Address[];
  readonly recordBytes: Bytes;
  /** For the first answer; twice as long for each one after it, or on a slow network none would be in time. */
  readonly patienceNanos: Nanos;
  readonly retryWaitNanos: Nanos;
  readonly giveUpNanos: Nanos;
}

export interface Known extends Reading {
  /** Whom to ask first. */
  readonly leader: Address;
  readonly silent: Silent;
}

export function* append({ places, id, input }: ClientArgs<RaftPlaces>): Step<Ended> {
  const message = { kind: "propose", id, ...contentsOf(input), bytes: places.recordBytes } as const;
  const accepted = yield* askLeader<Message<"accepted">>(places, message, yield* giveUpAt(places));
  if (accepted === undefined) return unknown();
  yield* learn(places, { end: accepted.position + 1 });
  return ok({ position: accepted.position });
}

/** Gives up all positions below one that the client knows of. */
export function* trim({ places, id, input }: ClientArgs<RaftPlaces>): Step<Ended> {
  const { end } = yield* known(places);
  const trimBelow = (input as number) % (end + 1);
  const message = { kind: "propose", id, trimBelow, bytes: 0 } as const;
  const accepted = yield* askLeader<Message<"accepted">>(places, message, yield* giveUpAt(places));
  return accepted === undefined ? unknown({ below: trimBelow }) : ok({ below: trimBelow });
}

export function* tail({ places }: ClientArgs<RaftPlaces>): Step<Ended> {
  const next = yield* findTail(places, yield* giveUpAt(places));
  return next === undefined ? failed() : ok({ next });
}

/** Gives what is at a position: a record, by its id, something else, or `trimmed`. Without content: the log ends before it. */
export function* read({ places, input }: ClientArgs<RaftPlaces>): Step<Ended> {
  const until = yield* giveUpAt(places);
  const wanted = yield* positionOf(input, yield* known(places), () => findTail(places, until));
  if (wanted === undefined) return failed();
  const { position, isThere } = wanted;
  if (!isThere) return ok({ position });
  const { nodes, retryWaitNanos } = places;
  let { patienceNanos } = places;
  for (let attempt = 1; (yield* now()) < until; attempt++) {
    const others = yield* candidates(places);
    const to = others[yield* choose(others.length)]!;
    const message = { kind: "read", position } satisfies RaftMessage;
    const reply = yield* askNode<Message<"content" | "trimmed" | "behind">>(
      places,
      to,
      message,
      patienceNanos,
    );
    if (reply?.kind === "content") {
      if (position === (yield* known(places)).readBelow) yield* learn(places, { readBelow: position + 1 });
      return ok({ position, content: reply.content });
    }
    if (reply?.kind === "trimmed") {
      yield* learn(places, { readBelow: reply.below });
      return ok({ position, content: "trimmed" });
    }
    if (reply === undefined) patienceNanos *= 2;
    // Somebody has it. If nobody has said so, most of them are down, or about to hear of it.
    if (attempt % nodes.length === 0) yield* sleep(retryWaitNanos);
  }
  return failed({ position });
}

export function* findTail(places: RaftPlaces, until: Nanos): Step<number | undefined> {
  const tail = yield* askLeader<Message<"tail">>(places, { kind: "askTail" }, until);
  if (tail === undefined) return undefined;
  yield* learn(places, { end: tail.next });
  return tail.next;
}

/** Asks one node after the other until one leads. Undefined: none does before the client gives up. */
export function* askLeader<Reply extends Tagged>(
  places: RaftPlaces,
  message: AnyMessage,
  until: Nanos,
): Step<Reply | undefined> {
  let { patienceNanos, retryWaitNanos } = places;
  while ((yield* now()) < until) {
    const { leader } = yield* known(places);
    const reply = yield* askNode<Reply | Message<"refused">>(places, leader, message, patienceNanos);
    if (reply !== undefined && reply.kind !== "refused") return reply as Reply;
    if (reply === undefined) patienceNanos *= 2;
    // Others may have found the leader meanwhile.
    if ((yield* known(places)).leader !== leader) continue;
    const others = yield* candidates(places);
    const named = (reply as Message<"refused"> | undefined)?.leader;
    if (named !== undefined && named !== leader && others.includes(named)) {
      yield* learn(places, { leader: named });
    } else {
      yield* learn(places, { leader: others[(others.indexOf(leader) + 1) % others.length]! });
      if (reply === undefined) continue;
      yield* sleep(retryWaitNanos);
      retryWaitNanos = Math.min(2 * retryWaitNanos, places.patienceNanos);
    }
  }
  return undefined;
}

/** Asks a node, and remembers whether it is silent. Where it was, others leave it alone until this has shown how it is. */
export function* askNode<Reply extends Tagged>(
  places: RaftPlaces,
  to: Address,
  message: AnyMessage,
  patienceNanos: Nanos,
): Step<Reply | undefined> {
  const { silent } = yield* known(places);
  const wasSilent = silent.some(({ node }) => node === to);
  if (wasSilent) yield* learn(places, { silent: withSilent(silent, to, yield* now(), patienceNanos) });
  const reply = yield* ask<Reply>(to, message, patienceNanos);
  if (reply !== undefined && !wasSilent) return reply;
  const nowNanos = yield* now();
  const { silent: others } = yield* known(places);
  yield* learn(places, {
    silent:
      reply === undefined
        ? withSilent(others, to, nowNanos, patienceNanos)
        : others.filter(({ node }) => node !== to),
  });
  return reply;
}

/** Those of some nodes that have not been silent just now. */
export function* candidates(places: RaftPlaces, nodes = places.nodes): Step<readonly Address[]> {
  const { silent } = yield* known(places);
  return answering(nodes, silent, yield* now());
}

export function* giveUpAt({ giveUpNanos }: RaftPlaces): Step<Nanos> {
  return (yield* now()) + giveUpNanos;
}

export function* known({ nodes }: RaftPlaces): Step<Known> {
  return (yield* recall<Known>()) ?? { leader: nodes[0]!, silent: [], readBelow: 0, end: 0 };
}

export function* learn<More extends Known>(places: RaftPlaces, news: Partial<More>): Step<void> {
  const before = yield* known(places);
  yield* remember({
    ...before,
    ...news,
    readBelow: Math.max(before.readBelow, news.readBelow ?? 0),
    end: Math.max(before.end, news.end ?? 0),
  });
}
