/**
 * The critical path of an operation: what it was waiting for at every moment. The path is found by following
 * causes backwards from the step that completed the operation (docs/reference/kernel.md). Its pieces are
 * contiguous and sum to the latency exactly.
 *
 * Direct causes mislead where a process batches operations. A batching timer was set by the first operation
 * of the batch, and a queued call starts because another one ended. A model therefore declares which steps
 * consume earlier inputs (`CausalDependency`). At such a step, the path continues at the process's latest
 * earlier step that this operation caused, and the time between them counts as waiting. If neither rule leads
 * back to the operation's start, the path follows direct causes and is cut off there.
 */

import type { Nanos } from "../units.ts";
import { type InputId, type InputKind, MOMENTS, type TracedOperation } from "./records.ts";
import { type CausalDependencyOf, findPathBack, type Hop } from "./search.ts";
import type { Tracer } from "./tracer.ts";

/** The kinds of delay on a critical path. */
export const PARTS = [
  /** Queueing at the sender's network interface. `receiverQueue` is the same at the receiver. */
  "nicQueue",
  "receiverQueue",
  /** Serialisation onto the line. */
  "transmission",
  "propagation",
  /** Extra latency from a network fault. */
  "faultDelay",
  /** Head-of-line blocking behind earlier messages on the same connection. */
  "order",
  "timer",
  "sync",
  /** The receiver is paused by a fault. */
  "paused",
  /** Passing through a reader thread, including its wake-up and queueing. */
  "reading",
  "thread",
  "core",
  "wakeUp",
  "cpu",
  "diskRead",
  /** The input has been received, and waits for a later step to consume it. */
  "waiting",
  /**
   * The rest of the step that begins the operation, until it sends. The piece's input is the message that it
   * sends.
   */
  "begin",
  /** The client began the operation after it was due. */
  "late",
  /** The time before the oldest recorded cause. */
  "unknown",
  /** The process has used up its CPU quota. */
  "throttled",
] as const;
/** The kind of delay of a piece of a critical path; see `PARTS`. */
export type Part = (typeof PARTS)[number];

/** A segment of a critical path: one kind of delay of one input. */
export interface Piece {
  readonly input: InputId;
  readonly part: Part;
  /** For a wait: the earlier input that was being held. Otherwise 0. */
  readonly waiting: InputId;
  readonly fromNanos: Nanos;
  readonly toNanos: Nanos;
}

/** The critical path of an operation: what it was waiting for at every moment from its start to its end. */
export interface Path {
  /** In time order, covering the whole operation. */
  readonly pieces: readonly Piece[];
  /** Whether the path leads back to the step that began the operation. */
  readonly complete: boolean;
}

/**
 * The kind of delay between each moment of an input and the next. `ARRIVES` refines the last one before the
 * arrival.
 */
const PART_FROM: readonly Part[] = [
  "nicQueue",
  "transmission",
  "propagation",
  "faultDelay",
  "receiverQueue",
  "order",
  "paused",
  "reading",
  "thread",
  "core",
  "wakeUp",
  "cpu",
  "cpu",
  "diskRead",
];
const SENT = MOMENTS.indexOf("sent");
const RECEIVED = MOMENTS.indexOf("received");
const ARRIVED = MOMENTS.indexOf("arrived");
const ON_THREAD = MOMENTS.indexOf("onThread");
const ON_CORE = MOMENTS.indexOf("onCore");
const ENDED = MOMENTS.indexOf("ended");
const ARRIVES: Readonly<Record<InputKind, Part>> = {
  message: "order",
  timer: "timer",
  sync: "sync",
  handOff: "order",
  start: "order",
};

/**
 * Returns the critical path of an operation that has just completed. Its pieces sum to the latency exactly.
 * Call it in `TraceOptions.onOperation`, while the records still exist. `dependencyOf` declares which steps
 * consume earlier inputs; pass `() => undefined` if each step serves only one operation.
 */
export function followPath(
  tracer: Tracer,
  operation: TracedOperation,
  dependencyOf: CausalDependencyOf,
): Path {
  const { startNanos, endNanos, completedBy } = operation;
  const { begunNanos, begunBy } = beginOf(tracer, operation);
  const way = findPathBack(tracer, dependencyOf, completedBy, 0, begunBy, begunNanos);
  const hops = way ?? causesOf(tracer, operation);
  const pieces: Piece[] = [];
  let at = endNanos;
  const take = (input: InputId, part: Part, fromNanos: Nanos, waiting: InputId = 0): void => {
    const from = Math.max(fromNanos, startNanos);
    if (from < at) {
      pieces.push({ input, part, waiting, fromNanos: from, toNanos: at });
      at = from;
    }
  };
  hops.forEach(({ id, joined }, i) => {
    // The previous step on the path may still have been running when this input arrived, or even began.
    const next = hops[i + 1]?.id ?? begunBy;
    const free = joined ? freeFrom(tracer, next, id) : startNanos;
    for (let moment = ENDED - 1; moment >= ARRIVED; moment--) {
      const from = tracer.momentAt(id, moment);
      if (Number.isNaN(from)) continue;
      const throttledNanos = moment === ON_THREAD ? tracer.throttledNanosOf(id) : 0;
      take(id, PART_FROM[moment]!, Math.max(from + throttledNanos, free));
      take(id, "throttled", Math.max(from, free));
    }
    if (joined) {
      // The input may have arrived while the disk was already syncing earlier writes.
      if (tracer.kindOf(id) === "sync") take(id, "sync", Math.max(free, tracer.momentAt(id, SENT)), next);
      take(id, "waiting", free, next);
      return;
    }
    for (let moment = ARRIVED - 1; moment >= SENT; moment--) {
      const part = moment === RECEIVED ? ARRIVES[tracer.kindOf(id)] : PART_FROM[moment]!;
      take(id, part, tracer.momentAt(id, moment));
    }
  });
  const last = hops.at(-1)?.id ?? completedBy;
  const complete = way !== undefined;
  if (complete) {
    take(last, "begin", begunNanos);
    take(begunBy, "late", startNanos);
  }
  take(tracer.has(last) ? last : 0, "unknown", startNanos);
  return { pieces: pieces.reverse(), complete };
}

/**
 * Returns where an operation began. One that was recorded retroactively, within a single step, began at the
 * step that its process ran at its start time.
 */
function beginOf(
  tracer: Tracer,
  operation: TracedOperation,
): Pick<TracedOperation, "begunNanos" | "begunBy"> {
  const { startNanos, begunNanos, begunBy, completedBy } = operation;
  if (begunBy !== completedBy || startNanos >= begunNanos) return operation;
  let step = tracer.stepBefore(completedBy);
  while (tracer.has(step) && tracer.stepNanosOf(step) > startNanos) step = tracer.stepBefore(step);
  return { begunNanos: startNanos, begunBy: step };
}

/** Returns the chain of direct causes from the step that completed an operation back to before its start. */
function causesOf(tracer: Tracer, { startNanos, completedBy }: TracedOperation): Hop[] {
  const hops: Hop[] = [];
  for (let id = completedBy; tracer.has(id); id = tracer.causeOf(id)) {
    hops.push({ id, joined: false });
    if (tracer.momentAt(id, SENT) <= startNanos) break;
  }
  return hops;
}

/** Returns when the input of the step `earlier` began to wait for `step`. */
function freeFrom(tracer: Tracer, earlier: InputId, step: InputId): Nanos {
  const ended = tracer.momentAt(earlier, ENDED);
  return Math.min(Number.isNaN(ended) ? Number.POSITIVE_INFINITY : ended, tracer.momentAt(step, ON_CORE));
}
