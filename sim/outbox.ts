/**
 * What an event loop has to send at the end of its turn (docs/kernel.md, "Event loops"): steps put messages in, and one write for each peer
 * takes them out.
 *
 * Hot code, guarded by `npm run bench -- --only boki`.
 */

import type { Address, Tagged } from "./machine.ts";
import type { Process } from "./process.ts";
import type { InputId } from "./trace-records.ts";
import type { Transport } from "./transport.ts";
import { type Nanos, toNanos } from "./units.ts";

/** A message that waits for its write. @internal */
export interface Unwritten {
  readonly to: Address;
  readonly message: Tagged;
  /** `CostModel.writeNanos` of it. */
  readonly writeNanos: Nanos;
  /** The number by which a tracer knows its wait; 0: it has none. */
  trace: InputId;
}

/**
 * With so many messages a turn ends at once. A real one takes one read from each connection; without a limit an overloaded thread's turns would grow with
 * its backlog, and nothing would come of it for ever longer times.
 */
export const OUTBOX_MAX = 256;

/** When the write to each peer ends, while an outbox is emptied. */
const leaves = new Map<Address, Nanos>();

/** @internal */
export class Outbox {
  /** In the order in which they were sent. */
  messages: Unwritten[] = [];

  get isFull(): boolean {
    return this.messages.length >= OUTBOX_MAX;
  }

  /** Writes to each peer in turn, beginning at `fromNanos`. Returns when the last write ends. */
  write(
    transport: Transport,
    process: Process,
    thread: number,
    factor: number,
    nowNanos: Nanos,
    fromNanos: Nanos,
  ): Nanos {
    const { messages } = this;
    const { tracer } = transport;
    const step = tracer?.current ?? 0;
    const several = messages.length > 1;
    let end = fromNanos;
    for (const { to, message, writeNanos, trace } of messages) {
      const begins = end;
      let at = several ? leaves.get(to) : undefined;
      if (at === undefined) {
        end += toNanos(writeNanos * factor);
        at = end;
        if (several) leaves.set(to, at);
      }
      tracer?.written(trace, step, thread, Math.min(begins, at), at);
      transport.transmit(transport.linkTo(process, to), process, thread, to, message, 0, nowNanos, at);
    }
    if (tracer !== undefined) tracer.current = step;
    if (several) leaves.clear();
    this.messages = [];
    return end;
  }
}
