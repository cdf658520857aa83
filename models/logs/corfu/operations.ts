/**
 * What clients of CORFU do. They carry the protocol: they take a position from the sequencer, write it to each replica themselves, and decide
 * positions that another client has left open.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { ClientArgs } from "../../system/definition.ts";
import {
  ask,
  askAll,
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
import { positionOf, type Reading } from "../log-clients.ts";
import { recordOf } from "../records.ts";
import { fill, trimUnits, type WriterConfig, writeChain } from "./chain.ts";
import type { Reply, SequencerMessage, StorageMessage } from "./messages.ts";
import { chainOf, type Projection, unitsOf } from "./projection.ts";

export interface CorfuPlaces extends WriterConfig {
  readonly auxiliary: Address;
  readonly first: Projection;
  readonly fillWaitNanos: Nanos;
  readonly retryWaitNanos: Nanos;
  readonly giveUpNanos: Nanos;
}

/** What a client knows of the log. All of it only grows. What it has read is on its whole chain, unless it was given up. */
interface Known extends Reading {
  readonly projection: Projection;
  /** What lies below is given up, and may have been half-written. */
  readonly trimmedBelow: number;
}

export function* append({ places, id, input }: ClientArgs<CorfuPlaces>): Step<Ended> {
  const giveUpAt = (yield* now()) + places.giveUpNanos;
  const record = recordOf(id, input);
  let token: { readonly epoch: number; readonly position: number; isTried: boolean } | undefined;
  while ((yield* now()) < giveUpAt) {
    const { projection } = yield* known(places);
    const { epoch, sequencer } = projection;
    // A position of an older epoch may lie far above the tail of this one: what comes later would be ordered before it.
    if (token === undefined || (token.epoch !== epoch && places.mutation !== "keepsToken")) {
      const message = { kind: "token", epoch } satisfies SequencerMessage;
      const reply = yield* ask<Reply<"position" | "badEpoch">>(sequencer, message, places.patienceNanos);
      if (reply?.kind !== "position") {
        yield* refresh(places, projection);
        continue;
      }
      token = { epoch, position: reply.position, isTried: false };
    }
    const { position } = token;
    const written = yield* writeChain(places, projection, chainOf(projection, position), position, record);
    if (written === "written") {
      yield* learn(places, { end: position + 1 });
      return ok({ position });
    }
    // Whether others have read the record there, or junk, nobody can say any more.
    if (written === "trimmed" && token.isTried) return unknown();
    // Somebody has filled it, who took this client for lost, or given it up before that.
    if (written === "overwritten" || written === "trimmed") token = undefined;
    else {
      token.isTried = true;
      if (places.mutation === "retriesAnew") token = undefined;
      yield* refresh(places, projection);
    }
  }
  return unknown();
}

/** Gives what is at a position: a record, by its id, or junk. Without content: the log ends before it. */
export function* read({ places, input }: ClientArgs<CorfuPlaces>): Step<Ended> {
  const giveUpAt = (yield* now()) + places.giveUpNanos;
  const wanted = yield* positionOf(input, yield* known(places), () => findTail(places, giveUpAt));
  if (wanted === undefined) return failed();
  const { position, isThere } = wanted;
  return isThere ? yield* readAt(places, position, giveUpAt) : ok({ position });
}

/** Reads a position that has been handed out. Where nothing is yet its writer gets some time, and is then taken for lost. */
function* readAt(places: CorfuPlaces, position: number, giveUpAt: Nanos): Step<Ended> {
  const fillAt = (yield* now()) + places.fillWaitNanos;
  let waitNanos = places.retryWaitNanos;
  let isFilled = false;
  for (let nowNanos = yield* now(); nowNanos < giveUpAt; nowNanos = yield* now()) {
    const { projection, readBelow, trimmedBelow } = yield* known(places);
    const chain = chainOf(projection, position);
    // Only the last replica shows that the others have it: what is read here must never be lost with a single one.
    const isWhole = position < readBelow && position >= trimmedBelow;
    let replica = isWhole ? yield* choose(chain.length) : chain.length - 1;
    if (places.mutation === "readsFirst") replica = 0;
    const message = { kind: "read", epoch: projection.epoch, position } satisfies StorageMessage;
    const reply = yield* ask<Reply<"content" | "unwritten" | "trimmed" | "badEpoch">>(
      chain[replica]!,
      message,
      places.patienceNanos,
    );
    if (reply?.kind === "content") {
      if (position === readBelow) yield* learn(places, { readBelow: position + 1 });
      return ok({ position, content: reply.content });
    }
    if (reply?.kind === "trimmed") {
      yield* learn(places, { readBelow: reply.below, trimmedBelow: reply.below });
      return ok({ position, content: "trimmed" });
    }
    if (reply?.kind !== "unwritten") yield* refresh(places, projection);
    else if (isFilled) return failed({ position, isFilled });
    else if (nowNanos < fillAt) {
      yield* sleep(Math.min(waitNanos, fillAt - nowNanos));
      waitNanos *= 2;
    } else {
      const filled = yield* fill(places, projection, position);
      isFilled = filled === "written";
      if (filled === "badEpoch" || filled === "silent") yield* refresh(places, projection);
    }
  }
  return failed({ position });
}

export function* tail({ places }: ClientArgs<CorfuPlaces>): Step<Ended> {
  const next = yield* findTail(places, (yield* now()) + places.giveUpNanos);
  return next === undefined ? failed() : ok({ next });
}

/** Gives up all positions below one that the client knows of. */
export function* trim({ places, input }: ClientArgs<CorfuPlaces>): Step<Ended> {
  const giveUpAt = (yield* now()) + places.giveUpNanos;
  const { end } = yield* known(places);
  const below = (input as number) % (end + 1);
  // One of many units is often late.
  let { patienceNanos } = places;
  while ((yield* now()) < giveUpAt) {
    const { projection } = yield* known(places);
    const trimmed = yield* trimUnits({ patienceNanos }, projection.epoch, unitsOf(projection), below);
    if (trimmed === "trimmed") return ok({ below });
    if (trimmed === "silent") patienceNanos *= 2;
    yield* refresh(places, projection);
  }
  return unknown({ below });
}

/**
 * Asks the sequencer where the log ends. One that was replaced and does not know it would give an old tail, so the auxiliary has to say at the
 * same time that there is no newer epoch.
 */
function* findTail(places: CorfuPlaces, giveUpAt: Nanos): Step<number | undefined> {
  while ((yield* now()) < giveUpAt) {
    const { projection } = yield* known(places);
    const { epoch, sequencer } = projection;
    const [found, newest] = (yield* askAll(
      [
        { to: sequencer, message: { kind: "askTail", epoch } satisfies SequencerMessage },
        { to: places.auxiliary, message: { kind: "getProjection" } },
      ],
      places.patienceNanos,
    )) as [Reply<"tail" | "badEpoch"> | undefined, Reply<"projection"> | undefined];
    const isConfirmed = newest?.projection.epoch === epoch || places.mutation === "tailUnconfirmed";
    if (found?.kind === "tail" && isConfirmed) {
      yield* learn(places, { end: found.next });
      return found.next;
    }
    yield* refresh(places, projection);
  }
  return undefined;
}

/** Looks whether there is a newer epoch than one in which something went wrong. If not, one may be about to come. */
function* refresh(places: CorfuPlaces, { epoch }: Projection): Step<void> {
  const message = { kind: "getProjection" };
  const newest = yield* ask<Reply<"projection">>(places.auxiliary, message, places.patienceNanos);
  if (newest !== undefined && newest.projection.epoch > epoch) yield* learn(places, newest);
  else yield* sleep(places.retryWaitNanos);
}

function* known({ first }: CorfuPlaces): Step<Known> {
  return (yield* recall<Known>()) ?? { projection: first, readBelow: 0, trimmedBelow: 0, end: 0 };
}

function* learn(places: CorfuPlaces, news: Partial<Known>): Step<void> {
  const { projection, readBelow, trimmedBelow, end } = yield* known(places);
  const isNewer = news.projection !== undefined && news.projection.epoch > projection.epoch;
  yield* remember({
    projection: isNewer ? news.projection : projection,
    readBelow: Math.max(readBelow, news.readBelow ?? 0),
    trimmedBelow: Math.max(trimmedBelow, news.trimmedBelow ?? 0),
    end: Math.max(end, news.end ?? 0),
  });
}
