/**
 * Converts a run's history to the JSON lines that `bokisim check` reads with the models `log` and `logbook`
 * (docs/guides/histories.md). Each line describes one log operation and its result. Lines are in invocation
 * order.
 *
 * The key is the LogBook, and the process is the function worker. Auxiliary data is omitted because
 * neither model has it. Function calls appear only in the fields `call` and `after` (call-order.ts).
 */

import type { OperationId, Outcome } from "../../../sim/machine.ts";
import type { HistoryEvent } from "../../../sim/metrics/recorder.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { HistoryObservation } from "../../system/system.ts";
import { type LogBookId, type Seqnum, TAG_ALL, type Tag } from "../protocol/identifiers.ts";
import type { CallId } from "../protocol/messages.ts";
import { callsBefore } from "./call-order.ts";
import type { LogResult } from "./log-api.ts";

/** The fields of a recorded invocation that a history line needs. */
interface Invocation {
  readonly call: CallId;
  readonly logBook: LogBookId;
  readonly tag?: Tag;
  readonly tags?: readonly Tag[];
  readonly seqnum?: Seqnum;
  readonly data?: number;
}

/**
 * Maps operation names to those of the checker's log model. A blocking read is a `readNext` that takes effect
 * late.
 */
const NAMES: Readonly<Record<string, string>> = {
  append: "append",
  readNext: "readNext",
  readNextBlock: "readNext",
  readPrev: "readPrev",
  checkTail: "checkTail",
  trim: "trim",
};

/**
 * Yields the history's lines, without newlines. Times are relative to `startNanos`. `nameOf` returns a
 * worker's name.
 */
export function* historyLines(
  events: readonly HistoryEvent[],
  startNanos: Nanos,
  nameOf: (process: number) => string,
  observations: readonly HistoryObservation[] = [],
): Generator<string> {
  const followed = callsBefore(events, observations, ({ name }) => NAMES[name] !== undefined);
  const completions = new Map<OperationId, HistoryEvent>();
  for (const event of events) if (event.type !== "invoke") completions.set(event.operation, event);
  for (const { type, operation, name, process, timeNanos, value } of events) {
    if (type !== "invoke" || NAMES[name] === undefined) continue;
    const invocation = value as Invocation;
    const ending = completions.get(operation);
    const after = followed.get(operation) ?? [];
    yield JSON.stringify({
      process: nameOf(process),
      call: invocation.call,
      ...(after.length > 0 && { after }),
      operation: NAMES[name],
      key: invocation.logBook,
      input: inputOf(name, invocation),
      invokedNanos: timeNanos - startNanos,
      ...completionOf(name, ending, startNanos),
    });
  }
}

function inputOf(name: string, { tag, tags, seqnum, data }: Invocation): object {
  if (name === "append") return { data, tags };
  const ofTag = tag === TAG_ALL ? {} : { tag };
  return name === "checkTail" ? ofTag : { seqnum, ...ofTag };
}

/** An operation that never completed may still take effect, so its outcome is `unknown`. */
function completionOf(name: string, ending: HistoryEvent | undefined, startNanos: Nanos): object {
  const outcome = (ending?.type ?? "unknown") as Outcome;
  if (ending === undefined) return { outcome };
  const returnedNanos = ending.timeNanos - startNanos;
  if (outcome === "unknown") return { outcome, abandonedNanos: returnedNanos };
  if (outcome !== "ok") return { outcome, returnedNanos };
  return { output: outputOf(name, ending.value as LogResult), returnedNanos };
}

function outputOf(name: string, { seqnum, record }: LogResult): unknown {
  if (name === "append") return seqnum;
  if (name === "trim") return undefined;
  return record === undefined ? null : { seqnum, data: record.data };
}
