/**
 * Reconstructs the client and server spans that a distributed tracer would record for a request. It covers the
 * calls that have ended when the request completes.
 */

import type { CallMessage, CallTarget, DescribeCall } from "../../models/system/run/call-messages.ts";
import type { Address, Tagged } from "../../sim/machine.ts";
import type { InputId, TracedOperation } from "../../sim/trace/records.ts";
import type { Tracer } from "../../sim/trace/tracer.ts";
import type { Nanos } from "../../sim/units.ts";

export interface CallSpan {
  /** The index of the parent in the same list, or -1 for a child of the operation. */
  readonly parent: number;
  readonly side: "client" | "server";
  readonly process: Address;
  /** The method that this span belongs to: the caller of a client span, and `target` for a server span. */
  readonly owner: CallTarget;
  readonly target: CallTarget;
  readonly startNanos: Nanos;
  readonly endNanos: Nanos;
}

interface Hop {
  readonly id: InputId;
  readonly reply: InputId;
  readonly request: NonNullable<CallMessage["request"]>;
}

/** @internal */
export class CallLog {
  private readonly describe: DescribeCall;
  /** In order of sending. */
  private readonly messages = new Map<InputId, CallMessage>();
  private readonly capacity: number;

  /** Only the latest `capacity` messages are kept, as in the tracer. */
  constructor(describe: DescribeCall, capacity: number) {
    this.describe = describe;
    this.capacity = capacity;
  }

  add(id: InputId, message: Tagged, from: Address, to: Address): void {
    const described = this.describe(message, from, to);
    if (described !== undefined) this.messages.set(id, described);
    if (this.messages.size <= 2 * this.capacity) return;
    for (const each of this.messages.keys()) if (each <= id - this.capacity) this.messages.delete(each);
  }

  /** Returns the spans of an operation, parents first. Times count from `zeroNanos`. */
  spansOf(tracer: Tracer, { begunBy, completedBy }: TracedOperation, zeroNanos: Nanos): CallSpan[] {
    const hops = this.hopsBetween(Math.max(begunBy, tracer.oldest), tracer.count);
    const first = hops.find(({ reply }) => reply === completedBy);
    if (first === undefined) return [];
    const spans: CallSpan[] = [];
    /** The server span that continues in the step of an input. */
    const continued = new Map<InputId, number>();
    /** The calls that have not reached their callee yet, with the index of their client span. */
    const travelling = [{ target: first.request.target, span: -1 }];

    /** Follows the causes of a message within its sender, back to a request or reply of this operation. */
    function callerOf(id: InputId): number | undefined {
      const { from } = tracer.input(id);
      for (let step = tracer.causeOf(id); step >= first!.id; step = tracer.causeOf(step)) {
        if (continued.has(step) || tracer.input(step).process !== from) return continued.get(step);
      }
      return undefined;
    }

    /** A call that waited for a thread or a connection is sent in a step of another request. */
    function runningIn(process: Address, atNanos: Nanos): number | undefined {
      const index = spans.findLastIndex(
        (span) => span.side === "server" && span.process === process && span.endNanos >= atNanos,
      );
      return index < 0 ? undefined : index;
    }

    for (const { id, reply, request } of hops) {
      const { number, target, isFromCaller, isToCallee } = request;
      const isOwn = number === first.request.number;
      if (!isOwn && !Number.isNaN(number)) continue;
      const [sent, answered] = [tracer.input(id), tracer.input(reply)];
      if (isFromCaller && answered.nanos.taken !== undefined) {
        const startNanos = sent.nanos.sent! - zeroNanos;
        const parent = callerOf(id) ?? (isOwn ? runningIn(sent.from, startNanos) : undefined);
        if (parent === undefined) continue;
        const endNanos = answered.nanos.taken - zeroNanos;
        const owner = spans[parent]!.target;
        travelling.push({ target, span: spans.length });
        spans.push({ parent, side: "client", process: sent.from, owner, target, startNanos, endNanos });
        continued.set(reply, parent);
      }
      if (!isToCallee) continue;
      const startNanos = sent.nanos.taken! - zeroNanos;
      const endNanos = answered.nanos.sent! - zeroNanos;
      const at = travelling.findIndex(
        (each) =>
          each.target.service === target.service &&
          each.target.operation === target.operation &&
          endNanos <= (spans[each.span]?.endNanos ?? Infinity),
      );
      if (at < 0) continue;
      const parent = travelling.splice(at, 1)[0]!.span;
      continued.set(id, spans.length);
      spans.push({
        parent,
        side: "server",
        process: sent.process,
        owner: target,
        target,
        startNanos,
        endNanos,
      });
    }
    return spans;
  }

  /** Returns the requests that have a reply, in order of sending. */
  private hopsBetween(first: InputId, last: InputId): Hop[] {
    const replies = new Map<string, InputId>();
    const hops: Hop[] = [];
    for (let id = last; id >= first; id--) {
      const message = this.messages.get(id);
      if (message === undefined) continue;
      const reply = replies.get(message.hop);
      if (message.request === undefined) replies.set(message.hop, id);
      else if (reply !== undefined) hops.push({ id, reply, request: message.request });
    }
    return hops.reverse();
  }
}
