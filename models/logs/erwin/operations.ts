/**
 * Erwin's client library. A client sends each record to all sequencing replicas, and waits for the record's
 * position only if it needs it.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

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
import { payloadOf } from "../records.ts";
import { requestsTo } from "../retry.ts";
import type { ErwinMessage, ErwinView, Message } from "./messages.ts";
import type { ErwinMutation } from "./mutations.ts";

export interface ErwinTopology {
  readonly auxiliary: Address;
  readonly first: ErwinView;
  readonly replicas: readonly Address[];
  readonly shards: readonly (readonly Address[])[];
  readonly recordBytes: Bytes;
  /** Timeout of the first attempt. Later attempts back off exponentially. */
  readonly requestTimeoutNanos: Nanos;
  readonly timeoutBackoff: number;
  readonly requestTimeoutMaxNanos: Nanos;
  readonly retryWaitNanos: Nanos;
  readonly operationTimeoutNanos: Nanos;
  readonly mutation: ErwinMutation | undefined;
}

interface ClientState extends ReadProgress, WithRetries {
  readonly view: ErwinView;
  /** All positions below this one are stable. */
  readonly orderedBelow: number;
}

/** Returns once the record is on all sequencing replicas. The record has no position yet. */
export function* append(client: ClientArgs<ErwinTopology>): Step<OperationResult> {
  return (yield* addToAll(client, yield* deadlineOf(client.topology))) ? ok({}) : unknown();
}

export function* place(client: ClientArgs<ErwinTopology>): Step<OperationResult> {
  const { topology, id } = client;
  const deadline = yield* deadlineOf(topology);
  let { requestTimeoutNanos } = topology;
  // A replica may fail before the record is ordered. Appending again is safe, because the next view
  // deduplicates by ID.
  for (let attempt = 0; yield* addToAll(client, deadline); attempt++) {
    const { view } = yield* clientState(topology);
    const message = { kind: "getPosition", epoch: view.epoch, id } satisfies ErwinMessage;
    const placed = yield* ask<Message<"placed" | "badEpoch">>(view.members[0]!, message, requestTimeoutNanos);
    if (placed?.kind === "placed") {
      yield* learn(topology, { end: placed.position + 1, orderedBelow: placed.position + 1 });
      return ok({ position: placed.position });
    }
    if (placed === undefined) requestTimeoutNanos = nextTimeout(topology, requestTimeoutNanos);
    // The next `addToAll` counts the operation again if it is still overdue.
    const attempts = attemptsUntil(topology, deadline);
    yield* refresh(topology, view, attempt, attempts);
    yield* endAttempts(attempts);
  }
  return unknown();
}

/**
 * Sends the record to all sequencing replicas. Returns whether all members of one view accepted it before the
 * deadline.
 */
function* addToAll({ topology, id, input }: ClientArgs<ErwinTopology>, deadline: Nanos): Step<boolean> {
  const { recordBytes, mutation } = topology;
  const acceptors = new Set<Address>();
  let { requestTimeoutNanos } = topology;
  const attempts = attemptsUntil(topology, deadline);
  try {
    for (let attempt = 0; (yield* now()) < deadline; attempt++) {
      const { view } = yield* clientState(topology);
      const message = {
        kind: "append",
        epoch: view.epoch,
        id,
        ...payloadOf(input),
        bytes: recordBytes,
        ...(attempt > 0 && (yield* isHalfOver(topology, deadline)) && { isOverdue: true }),
      } satisfies ErwinMessage;
      const enough =
        mutation === "acknowledgesMost" ? Math.ceil((view.members.length + 1) / 2) : view.members.length;
      const answers = yield* askAll<Message<"added" | "badEpoch">>(
        requestsTo(view.members, message),
        requestTimeoutNanos,
        enough,
      );
      if (answers.includes(undefined)) requestTimeoutNanos = nextTimeout(topology, requestTimeoutNanos);
      if (mutation !== "countsEpochs") acceptors.clear();
      for (const [i, answer] of answers.entries())
        if (answer?.kind === "added") acceptors.add(view.members[i]!);
      if (view.members.filter((member) => acceptors.has(member)).length >= enough) return true;
      yield* refresh(topology, view, attempt, attempts);
      yield* awaitWindow(attempts, deadline);
    }
    return false;
  } finally {
    yield* endAttempts(attempts);
  }
}

/** Returns the record at a position. The result has no `content` if the position is beyond the tail. */
export function* read({ topology, input }: ClientArgs<ErwinTopology>): Step<OperationResult> {
  const deadline = yield* deadlineOf(topology);
  const wanted = yield* positionOf(input, yield* clientState(topology), () => findTail(topology, deadline));
  if (wanted === undefined) return failed();
  const { position, exists } = wanted;
  if (!exists) return ok({ position });
  const servers = topology.shards[position % topology.shards.length]!;
  const message = { kind: "read", position } satisfies ErwinMessage;
  let { requestTimeoutNanos } = topology;
  while ((yield* now()) < deadline) {
    const reply = yield* ask<Message<"content" | "trimmed">>(
      servers[yield* choose(servers.length)]!,
      message,
      requestTimeoutNanos,
    );
    if (reply?.kind === "trimmed") {
      yield* learn(topology, { readBelow: reply.below });
      return ok({ position, content: "trimmed" });
    }
    if (reply !== undefined) {
      yield* learn(topology, { orderedBelow: position + 1 });
      if (position === (yield* clientState(topology)).readBelow)
        yield* learn(topology, { readBelow: position + 1 });
      return ok({ position, content: reply.content });
    }
    requestTimeoutNanos = nextTimeout(topology, requestTimeoutNanos);
    // The tail can shrink: it may have counted an unacknowledged record that a view change has since dropped.
    const end = yield* findTail(topology, deadline, yield* isHalfOver(topology, deadline));
    if (end !== undefined && end <= position) return ok({ position });
  }
  return failed({ position });
}

/**
 * Trims the log up to a position that the client knows to be stable. An unstable position could still get a
 * different record.
 */
export function* trim({ topology, input }: ClientArgs<ErwinTopology>): Step<OperationResult> {
  const deadline = yield* deadlineOf(topology);
  const { orderedBelow } = yield* clientState(topology);
  const below = (input as number) % (orderedBelow + 1);
  const message = { kind: "trim", below } satisfies ErwinMessage;
  let { requestTimeoutNanos } = topology;
  while ((yield* now()) < deadline) {
    const replies = yield* askAll(requestsTo(topology.shards.flat(), message), requestTimeoutNanos);
    if (!replies.includes(undefined)) return ok({ below });
    requestTimeoutNanos = nextTimeout(topology, requestTimeoutNanos);
  }
  return unknown({ below });
}

export function* tail({ topology }: ClientArgs<ErwinTopology>): Step<OperationResult> {
  const next = yield* findTail(topology, yield* deadlineOf(topology));
  return next === undefined ? failed() : ok({ next });
}

/**
 * The paper's checkTail: returns the highest tail that any sequencing replica reports, counting unordered
 * records. Whichever replica orders the remaining records, every record acknowledged so far ends up below
 * that tail. The result cannot be stale, because a newer view would have sealed one of the replicas.
 */
function* findTail(topology: ErwinTopology, deadline: Nanos, isOverdue = false): Step<number | undefined> {
  let { requestTimeoutNanos } = topology;
  const attempts = attemptsUntil(topology, deadline);
  try {
    for (let attempt = 0; (yield* now()) < deadline; attempt++) {
      const { view } = yield* clientState(topology);
      const message = {
        kind: "checkTail",
        epoch: view.epoch,
        ...(isOverdue && { isOverdue }),
      } satisfies ErwinMessage;
      const answers = yield* askAll<Message<"tail" | "badEpoch">>(
        requestsTo(view.members, message),
        requestTimeoutNanos,
      );
      if (answers.includes(undefined)) requestTimeoutNanos = nextTimeout(topology, requestTimeoutNanos);
      const ends = answers.flatMap((answer) => (answer?.kind === "tail" ? [answer.end] : []));
      if (ends.length === view.members.length) {
        const end = Math.max(...ends);
        yield* learn(topology, { end });
        return end;
      }
      yield* refresh(topology, view, attempt, attempts);
      yield* awaitWindow(attempts, deadline);
    }
    return undefined;
  } finally {
    yield* endAttempts(attempts);
  }
}

/**
 * Fetches the newest view after a failed request. If there is no newer one yet, backs off, because a view
 * change may be in progress. If many operations are overdue, they share the fetch (../overdue.ts).
 */
function* refresh(
  topology: ErwinTopology,
  { epoch }: ErwinView,
  attempt: number,
  attempts: Attempts,
): Step<void> {
  yield* leaveWindow(attempts);
  let timeoutNanos = Math.min(topology.requestTimeoutNanos, topology.requestTimeoutMaxNanos);
  for (let i = 0; i < attempt; i++) timeoutNanos = nextTimeout(topology, timeoutNanos);
  const newest = (yield* mayPoll(attempts))
    ? yield* ask<Extract<AuxiliaryMessage<ErwinView>, { kind: "projection" }>>(
        topology.auxiliary,
        { kind: "getProjection" },
        timeoutNanos,
      )
    : undefined;
  if (newest !== undefined && newest.projection.epoch > epoch)
    yield* learn(topology, { view: newest.projection });
  else yield* sleep(Math.min(topology.retryWaitNanos * 2 ** attempt, topology.requestTimeoutNanos));
}

/**
 * Grows a timeout, up to a cap. With a fixed timeout, no reply would ever arrive in time on a slow network.
 */
const nextTimeout = (topology: ErwinTopology, requestTimeoutNanos: Nanos): Nanos =>
  Math.min(topology.timeoutBackoff * requestTimeoutNanos, topology.requestTimeoutMaxNanos);

function* deadlineOf({ operationTimeoutNanos }: ErwinTopology): Step<Nanos> {
  return (yield* now()) + operationTimeoutNanos;
}

function* isHalfOver({ operationTimeoutNanos }: ErwinTopology, deadline: Nanos): Step<boolean> {
  return deadline - (yield* now()) < operationTimeoutNanos / 2;
}

const attemptsUntil = (topology: ErwinTopology, deadline: Nanos): Attempts =>
  createAttempts(topology, clientState, deadline - topology.operationTimeoutNanos);

function* clientState({ first }: ErwinTopology): Step<ClientState> {
  return (yield* recall<ClientState>()) ?? { view: first, readBelow: 0, end: 0, orderedBelow: 0 };
}

function* learn(topology: ErwinTopology, news: Partial<ClientState>): Step<void> {
  const { view, readBelow, end, orderedBelow, retries } = yield* clientState(topology);
  yield* remember({
    view: news.view !== undefined && news.view.epoch > view.epoch ? news.view : view,
    readBelow: Math.max(readBelow, news.readBelow ?? 0),
    end: Math.max(end, news.end ?? 0),
    orderedBelow: Math.max(orderedBelow, news.orderedBelow ?? 0),
    ...(retries && { retries }),
  });
}
