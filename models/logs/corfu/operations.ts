/**
 * CORFU's client library. Clients drive the protocol: they get a token from the sequencer, write each replica
 * themselves, and fill the holes that other clients leave.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address } from "../../../sim/machine.ts";
import { type Nanos, SECOND } from "../../../sim/units.ts";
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
import { positionOf, type ReadProgress } from "../log-clients.ts";
import {
  type Attempts,
  awaitWindow,
  createAttempts,
  endAttempts,
  leaveWindow,
  mayPoll,
  type WithRetries,
} from "../overdue.ts";
import { recordOf } from "../records.ts";
import { fill, trimUnits, type WriterConfig, writeChain } from "./chain.ts";
import type { CorfuReply, SequencerMessage, UnitMessage } from "./messages.ts";
import { chainOf, type Projection, unitsOf } from "./projection.ts";

export interface CorfuTopology extends WriterConfig {
  readonly auxiliary: Address;
  readonly first: Projection;
  readonly fillWaitNanos: Nanos;
  readonly timeoutBackoff: number;
  readonly retryWaitNanos: Nanos;
  readonly operationTimeoutNanos: Nanos;
}

/**
 * A client's cached view of the log. Every field only increases. A position that the client has read is on
 * its whole chain, unless it was trimmed.
 */
interface ClientState extends ReadProgress, WithRetries {
  readonly projection: Projection;
  /** Positions below this one are trimmed, and may have been only partly written. */
  readonly trimmedBelow: number;
}

export function* append({ topology, id, input }: ClientArgs<CorfuTopology>): Step<OperationResult> {
  const deadline = (yield* now()) + topology.operationTimeoutNanos;
  const record = recordOf(id, input);
  let token: { readonly epoch: number; readonly position: number; isTried: boolean } | undefined;
  const attempts = attemptsUntil(topology, deadline);
  try {
    while ((yield* now()) < deadline) {
      const { projection } = yield* clientState(topology);
      const { epoch, sequencer } = projection;
      // A token from an older epoch may be far above this epoch's tail. Using it would order later appends
      // before this one.
      if (token === undefined || (token.epoch !== epoch && topology.mutation !== "keepsToken")) {
        const message = { kind: "token", epoch } satisfies SequencerMessage;
        const reply = yield* ask<CorfuReply<"position" | "badEpoch">>(
          sequencer,
          message,
          topology.requestTimeoutNanos,
        );
        if (reply?.kind !== "position") {
          yield* refresh(topology, projection, deadline, attempts);
          continue;
        }
        token = { epoch, position: reply.position, isTried: false };
      }
      const { position } = token;
      const written = yield* writeChain(
        topology,
        projection,
        chainOf(projection, position),
        position,
        record,
      );
      if (written === "written") {
        yield* learn(topology, { end: position + 1 });
        return ok({ position });
      }
      // An earlier attempt may have written the record, or a reader may have filled the position. The trim
      // hides which.
      if (written === "trimmed" && token.isTried) return unknown();
      // A reader filled the position, or it was trimmed, before this client wrote it. Retry with a new token.
      if (written === "overwritten" || written === "trimmed") token = undefined;
      else {
        token.isTried = true;
        if (topology.mutation === "retriesAnew") token = undefined;
        yield* refresh(topology, projection, deadline, attempts);
      }
    }
    return unknown();
  } finally {
    yield* endAttempts(attempts);
  }
}

/**
 * Returns the record or junk at a position. The result has no `content` if the position is beyond the tail.
 */
export function* read({ topology, input }: ClientArgs<CorfuTopology>): Step<OperationResult> {
  const deadline = (yield* now()) + topology.operationTimeoutNanos;
  const wanted = yield* positionOf(input, yield* clientState(topology), () => findTail(topology, deadline));
  if (wanted === undefined) return failed();
  const { position, exists } = wanted;
  return exists ? yield* readAt(topology, position, deadline) : ok({ position });
}

/**
 * Reads a position below the tail. If it is unwritten, waits `fillWaitNanos` for the writer and then fills
 * the hole.
 */
function* readAt(topology: CorfuTopology, position: number, deadline: Nanos): Step<OperationResult> {
  const fillAt = (yield* now()) + topology.fillWaitNanos;
  let waitNanos = topology.retryWaitNanos;
  let isFilled = false;
  const attempts = attemptsUntil(topology, deadline);
  try {
    for (let nowNanos = yield* now(); nowNanos < deadline; nowNanos = yield* now()) {
      const { projection, readBelow, trimmedBelow } = yield* clientState(topology);
      const chain = chainOf(projection, position);
      // Read the last replica unless the position is known to be complete. A value on an earlier replica could
      // still be lost in a single failure.
      const isComplete = position < readBelow && position >= trimmedBelow;
      let replica = isComplete ? yield* choose(chain.length) : chain.length - 1;
      if (topology.mutation === "readsFirst") replica = 0;
      const message = { kind: "read", epoch: projection.epoch, position } satisfies UnitMessage;
      const reply = yield* ask<CorfuReply<"content" | "unwritten" | "trimmed" | "badEpoch">>(
        chain[replica]!,
        message,
        topology.requestTimeoutNanos,
      );
      if (reply?.kind === "content") {
        if (position === readBelow) yield* learn(topology, { readBelow: position + 1 });
        return ok({ position, content: reply.content });
      }
      if (reply?.kind === "trimmed") {
        yield* learn(topology, { readBelow: reply.below, trimmedBelow: reply.below });
        return ok({ position, content: "trimmed" });
      }
      if (reply?.kind !== "unwritten") yield* refresh(topology, projection, deadline, attempts);
      else if (isFilled) return failed({ position, isFilled });
      else if (nowNanos < fillAt) {
        yield* sleep(Math.min(waitNanos, fillAt - nowNanos));
        waitNanos *= 2;
      } else {
        const filled = yield* fill(topology, projection, position);
        isFilled = filled === "written";
        if (filled === "badEpoch" || filled === "timedOut")
          yield* refresh(topology, projection, deadline, attempts);
      }
    }
    return failed({ position });
  } finally {
    yield* endAttempts(attempts);
  }
}

export function* tail({ topology }: ClientArgs<CorfuTopology>): Step<OperationResult> {
  const next = yield* findTail(topology, (yield* now()) + topology.operationTimeoutNanos);
  return next === undefined ? failed() : ok({ next });
}

/** Trims the log up to a position that the client knows of. */
export function* trim({ topology, input }: ClientArgs<CorfuTopology>): Step<OperationResult> {
  const deadline = (yield* now()) + topology.operationTimeoutNanos;
  const { end } = yield* clientState(topology);
  const below = (input as number) % (end + 1);
  // A trim waits for every unit, and one of them is often slow, so the timeout grows with each retry.
  let { requestTimeoutNanos } = topology;
  const attempts = attemptsUntil(topology, deadline);
  try {
    while ((yield* now()) < deadline) {
      const { projection } = yield* clientState(topology);
      const trimmed = yield* trimUnits({ requestTimeoutNanos }, projection.epoch, unitsOf(projection), below);
      if (trimmed === "trimmed") return ok({ below });
      if (trimmed === "timedOut") requestTimeoutNanos *= topology.timeoutBackoff;
      yield* refresh(topology, projection, deadline, attempts);
    }
    return unknown({ below });
  } finally {
    yield* endAttempts(attempts);
  }
}

/**
 * Gets the tail from the sequencer. A replaced sequencer could return a stale tail, so the client checks with
 * the auxiliary, in parallel, that its epoch is still the newest.
 */
function* findTail(topology: CorfuTopology, deadline: Nanos): Step<number | undefined> {
  const attempts = attemptsUntil(topology, deadline);
  try {
    while ((yield* now()) < deadline) {
      const { projection } = yield* clientState(topology);
      const { epoch, sequencer } = projection;
      const [found, newest] = (yield* askAll(
        [
          { to: sequencer, message: { kind: "checkTail", epoch } satisfies SequencerMessage },
          { to: topology.auxiliary, message: { kind: "getProjection" } },
        ],
        topology.requestTimeoutNanos,
      )) as [CorfuReply<"tail" | "badEpoch"> | undefined, CorfuReply<"projection"> | undefined];
      const isConfirmed = newest?.projection.epoch === epoch || topology.mutation === "tailUnconfirmed";
      if (found?.kind === "tail" && isConfirmed) {
        yield* learn(topology, { end: found.next });
        return found.next;
      }
      yield* refresh(topology, projection, deadline, attempts);
    }
    return undefined;
  } finally {
    yield* endAttempts(attempts);
  }
}

/** A log that lost a chain never recovers, so the waits grow once an operation has taken this long. */
const BACKOFF_AFTER_NANOS: Nanos = SECOND;
/** A wait is then at least this fraction of the further time. */
const BACKOFF_FRACTION = 0.05;

/**
 * Fetches the newest projection after a failed request. If there is no newer one yet, backs off, because a
 * reconfiguration may be in progress. If many operations are overdue, they take turns (../overdue.ts).
 */
function* refresh(
  topology: CorfuTopology,
  { epoch }: Projection,
  deadline: Nanos,
  attempts: Attempts,
): Step<void> {
  yield* leaveWindow(attempts);
  const message = { kind: "getProjection" };
  const newest = (yield* mayPoll(attempts))
    ? yield* ask<CorfuReply<"projection">>(topology.auxiliary, message, topology.requestTimeoutNanos)
    : undefined;
  if (newest !== undefined && newest.projection.epoch > epoch) yield* learn(topology, newest);
  else {
    const elapsedNanos = topology.operationTimeoutNanos - (deadline - (yield* now()));
    const backoffNanos = Math.round((elapsedNanos - BACKOFF_AFTER_NANOS) * BACKOFF_FRACTION);
    yield* sleep(Math.max(topology.retryWaitNanos, backoffNanos));
  }
  yield* awaitWindow(attempts, deadline);
}

const attemptsUntil = (topology: CorfuTopology, deadline: Nanos): Attempts =>
  createAttempts(topology, clientState, deadline - topology.operationTimeoutNanos);

function* clientState({ first }: CorfuTopology): Step<ClientState> {
  return (yield* recall<ClientState>()) ?? { projection: first, readBelow: 0, trimmedBelow: 0, end: 0 };
}

function* learn(topology: CorfuTopology, news: Partial<ClientState>): Step<void> {
  const { projection, readBelow, trimmedBelow, end, retries } = yield* clientState(topology);
  const isNewer = news.projection !== undefined && news.projection.epoch > projection.epoch;
  yield* remember({
    projection: isNewer ? news.projection : projection,
    readBelow: Math.max(readBelow, news.readBelow ?? 0),
    trimmedBelow: Math.max(trimmedBelow, news.trimmedBelow ?? 0),
    end: Math.max(end, news.end ?? 0),
    ...(retries && { retries }),
  });
}
