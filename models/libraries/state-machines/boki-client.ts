/**
 * A server's client for Boki's log. The server is a function worker: it runs one endless call on its engine
 * and keeps all records in one LogBook. Positions are Boki's sequence numbers. Boki differs from the other
 * logs in three ways.
 *
 * **Sequence numbers have gaps.** They jump at every view change, so a read is a `readNext`, and reports
 * where it found its record.
 *
 * **`readNext` skips trimmed records silently**, so a gap may hide records that the server still needs. A
 * server therefore appends a *trim marker* before it trims, and a read that meets a gap looks for a marker
 * that covers its position. The marker of the highest trim lies above that trim and survives it. Boki's reads
 * are monotonic within a call, so a read that was affected by a trim is sure to find a marker, provided that
 * it looks in the same call.
 *
 * **`checkTail` is not linearizable**: it may ask an index that lags. A linearizable tail appends an empty
 * record instead, which Boki orders after every acknowledged append.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { type LogOperation, messageFor } from "../../boki/client/log-client.ts";
import { SEQNUM_MAX, type Seqnum, TAG_ALL, type Tag } from "../../boki/protocol/identifiers.ts";
import type { BokiMessage, CallId } from "../../boki/protocol/messages.ts";
import { BY_REQUEST_FIELD, type Correlation } from "../../system/coroutines.ts";
import type { ClientArgs } from "../../system/definition.ts";
import {
  ask,
  askAll,
  failed,
  now,
  ok,
  recall,
  remember,
  type Step,
  sleep,
  unknown,
} from "../../system/requests.ts";
import type { LogClient, LogReadResult, TailInput } from "./log.ts";

export interface BokiTopology {
  readonly engine: Address;
  readonly recordBytes: Bytes;
  /** The timeout of the first attempt. It doubles whenever an attempt times out. */
  readonly requestTimeoutNanos: Nanos;
  readonly timeoutBackoff: number;
  readonly retryWaitNanos: Nanos;
  readonly operationTimeoutNanos: Nanos;
}

type Client = ClientArgs<BokiTopology>;
type MessageOf<Kind> = Extract<BokiMessage, { kind: Kind }>;

/** The server's current call, which its coroutines share through `remember`. */
type CallState = CallId | "opening" | undefined;

/** Sends one operation in a fixed call. Returns undefined if the engine does not respond in time. */
type Send = (operation: LogOperation) => Step<MessageOf<"opResult"> | undefined>;

const LOG_BOOK = 1;
const TRIM_MARKER: Tag = 1;
/** The size of a trim marker or an empty record. */
const CONTROL_BYTES: Bytes = 8;

/** Boki matches an operation to its result by the field `client`. */
const correlation: Correlation = {
  stamp(message, number) {
    return "client" in message ? { ...message, client: number } : BY_REQUEST_FIELD.stamp(message, number);
  },
  numberOf(reply) {
    const message = reply as BokiMessage;
    return message.kind === "opResult" ? message.client : BY_REQUEST_FIELD.numberOf(reply);
  },
};

export const bokiClient: LogClient<BokiTopology> = {
  correlation,

  *append(client) {
    const { value } = client.input as { readonly value: unknown };
    const position = yield* appendRecord(client, [], client.topology.recordBytes, value);
    return position === undefined ? unknown() : ok({ position });
  },

  *read(client) {
    const { input } = client;
    const result = yield* retry(client, (send) =>
      input === "next" ? readFirst(send) : readFrom(send, input as Seqnum),
    );
    return result === undefined ? failed() : ok(result);
  },

  *tail(client) {
    const { mayBeStale } = client.input as TailInput;
    const next = mayBeStale
      ? yield* retry(client, staleTail)
      : yield* appendRecord(client, [], CONTROL_BYTES);
    return next === undefined ? failed() : ok({ next });
  },

  *trim(client) {
    const below = client.input as Seqnum;
    if ((yield* appendRecord(client, [TRIM_MARKER], CONTROL_BYTES, below)) === undefined) return failed();
    const trimmed = yield* retry(client, (send) =>
      expectOk(send, { op: "trim", tag: TAG_ALL, seqnum: below }),
    );
    return trimmed === undefined ? unknown() : ok({ below });
  },
};

/** A retry after a timeout may append the record twice. Servers deduplicate commands by id. */
function* appendRecord(
  client: Client,
  tags: readonly Tag[],
  dataBytes: Bytes,
  value?: unknown,
): Step<Seqnum | undefined> {
  const result = yield* retry(client, (send) => expectOk(send, { op: "append", tags, dataBytes, value }));
  return result?.seqnum;
}

function* expectOk(send: Send, operation: LogOperation): ReturnType<Send> {
  const result = yield* send(operation);
  return result?.outcome === "ok" ? result : undefined;
}

function* staleTail(send: Send): Step<Seqnum | undefined> {
  const result = yield* send({ op: "checkTail", tag: TAG_ALL, seqnum: SEQNUM_MAX });
  if (result?.outcome === "empty") return 0;
  return result?.outcome === "ok" ? result.seqnum + 1 : undefined;
}

/** Reads the first record at or after a position that is known to be below the tail. */
function* readFrom(send: Send, position: Seqnum): Step<LogReadResult | undefined> {
  const result = yield* readNext(send, position);
  // An empty result comes from an index that lags behind an earlier call of this server.
  return result?.content === undefined ? undefined : result;
}

/** Reads the first record that no trim marker covers. */
function* readFirst(send: Send): Step<LogReadResult | undefined> {
  const start = yield* trimmedBelow(send, 0);
  return start === undefined ? undefined : yield* readNext(send, start);
}

function* readNext(send: Send, position: Seqnum): Step<LogReadResult | undefined> {
  const result = yield* send({ op: "readNext", tag: TAG_ALL, seqnum: position });
  if (result?.outcome === "empty") return { position };
  if (result?.outcome === "trimmed") return { position, content: "trimmed" };
  if (result?.outcome !== "ok") return undefined;
  const { tags, data: id, value } = result.record!;
  const content = tags.includes(TRIM_MARKER) ? "nothing" : { id, value };
  if (result.seqnum === position) return { position, content };
  const start = yield* trimmedBelow(send, position);
  if (start === undefined) return undefined;
  return start > position ? { position, content: "trimmed" } : { position, content, foundAt: result.seqnum };
}

/**
 * Returns the highest bound among the trim markers at or after `from`, or 0. The scan goes forwards, so that
 * a concurrent trim, which may remove markers, leaves its own ahead of the scan.
 */
function* trimmedBelow(send: Send, from: Seqnum): Step<Seqnum | undefined> {
  let highest = 0;
  for (let seqnum = from; ;) {
    const marker = yield* send({ op: "readNext", tag: TRIM_MARKER, seqnum });
    if (marker?.outcome === "empty") return highest;
    if (marker?.outcome !== "ok") return undefined;
    highest = Math.max(highest, marker.record!.value as Seqnum);
    seqnum = marker.seqnum + 1;
  }
}

/**
 * Repeats `attempt` with exponential backoff until it returns a value or the operation times out. All
 * operations of one attempt belong to the same call.
 */
function* retry<Value>(
  { topology, id }: Client,
  attempt: (send: Send) => Step<Value | undefined>,
): Step<Value | undefined> {
  const { engine, requestTimeoutNanos, operationTimeoutNanos } = topology;
  const deadline = (yield* now()) + operationTimeoutNanos;
  let timeoutNanos = requestTimeoutNanos;
  let backoffNanos = topology.retryWaitNanos;

  function* sendIn(call: CallId, operation: LogOperation): ReturnType<Send> {
    // The correlation fills in the operation's number.
    const result = yield* ask<MessageOf<"opResult">>(
      engine,
      messageFor(operation, call, 0, id),
      timeoutNanos,
    );
    if (result === undefined) timeoutNanos *= topology.timeoutBackoff;
    // The engine forgets its calls when it restarts or its ZooKeeper session expires.
    else if (result.outcome === "cancelled" && (yield* recall<CallState>()) === call)
      yield* remember(undefined);
    return result;
  }

  while ((yield* now()) < deadline) {
    const call = (yield* recall<CallState>()) ?? (yield* openCall(topology));
    const value =
      typeof call === "number" ? yield* attempt((operation) => sendIn(call, operation)) : undefined;
    if (value !== undefined) return value;
    yield* sleep(backoffNanos);
    backoffNanos = Math.min(2 * backoffNanos, requestTimeoutNanos);
  }
  return undefined;
}

/**
 * Starts the server's call. `workerStarted` makes the engine end an earlier call that still occupies the
 * worker.
 *
 * The server does not wait for the engine's `call` message. After several quick restarts, the engine may
 * queue the new call behind an abandoned one, but it accepts the operations of a queued call all the same.
 */
function* openCall({ engine, retryWaitNanos }: BokiTopology): Step<CallId> {
  yield* remember("opening" satisfies CallState);
  // The server opens one call at a time, so the time is a unique id.
  const call = yield* now();
  const messages: BokiMessage[] = [
    { kind: "workerStarted" },
    { kind: "dispatch", call, logBook: LOG_BOOK, input: { program: "server", args: undefined } },
  ];
  // Neither message gets a reply. The timeout keeps the first operation from overtaking them.
  yield* askAll(
    messages.map((message) => ({ to: engine, message })),
    retryWaitNanos,
  );
  yield* remember(call satisfies CallState);
  return call;
}
