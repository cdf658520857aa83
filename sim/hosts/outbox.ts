/**
 * What an event loop has to send at the end of its turn (docs/guides/kernel.md, "Event loops"): steps put messages in, and one write for each peer
 * takes them out.
 *
 * Hot code, guarded by `npm run bench -- --only boki`. Places are used again, so that a message allocates nothing here.
 */

import type { Address, Tagged } from "../machine.ts";
import type { Link } from "../network/link.ts";
import type { InputId } from "../trace/records.ts";
import type { Tracer } from "../trace/tracer.ts";
import { type Nanos, toNanos } from "../units.ts";

/** A message that waits for its write. @internal */
export interface Unwritten {
  to: Address;
  message: Tagged;
  /** `CostModel.writeNanos` of it. */
  writeNanos: Nanos;
  /** The number by which a tracer knows its wait; 0: it has none. */
  trace: InputId;
}

/** The part of the transport that an outbox writes to. @internal */
export interface Wire<Sender> {
  readonly tracer: Tracer | undefined;
  linkTo(from: Sender, to: Address): Link;
  transmit(
    link: Link,
    from: Sender,
    thread: number,
    to: Address,
    message: Tagged,
    named: number,
    nowNanos: Nanos,
    readyNanos: Nanos,
  ): void;
}

/**
 * With so many messages a turn ends at once. A real one takes one read from each connection; without a limit an overloaded thread's turns would grow with
 * its backlog, and nothing would come of it for ever longer times.
 */
export const OUTBOX_MAX = 256;

const NOT_WRITTEN = -1;
/** By address: when the write to a peer ends, while an outbox is emptied. */
let leaves = new Float64Array(0);

/** @internal */
export class Outbox {
  /** How many messages wait; what lies beyond is from earlier turns. */
  length = 0;
  private readonly places: Unwritten[] = [];

  get isFull(): boolean {
    return this.length >= OUTBOX_MAX;
  }

  add(to: Address, message: Tagged, writeNanos: Nanos): void {
    if (to >= leaves.length) leaves = new Float64Array(2 * to + 1);
    if (this.length === this.places.length) this.places.push({ to, message, writeNanos, trace: 0 });
    const place = this.places[this.length++]!;
    place.to = to;
    place.message = message;
    place.writeNanos = writeNanos;
    place.trace = 0;
  }

  /** The messages behind the first `earlier` wait from the end of their step on. */
  traceWaits(tracer: Tracer, process: Address, earlier: number, sentNanos: Nanos): void {
    for (const place of this.places.slice(earlier, this.length)) {
      place.trace = tracer.unwritten(place.message.kind, process, sentNanos);
    }
  }

  /** Writes to each peer in turn, beginning at `fromNanos`. Returns when the last write ends. */
  write<Sender>(
    transport: Wire<Sender>,
    process: Sender,
    thread: number,
    factor: number,
    nowNanos: Nanos,
    fromNanos: Nanos,
  ): Nanos {
    const { places, length } = this;
    const { tracer } = transport;
    const step = tracer?.current ?? 0;
    for (let i = 0; i < length; i++) leaves[places[i]!.to] = NOT_WRITTEN;
    let end = fromNanos;
    for (let i = 0; i < length; i++) {
      const { to, message, writeNanos, trace } = places[i]!;
      const begins = end;
      if (leaves[to] === NOT_WRITTEN) {
        end += toNanos(writeNanos * factor);
        leaves[to] = end;
      }
      const at = leaves[to]!;
      tracer?.written(trace, step, thread, Math.min(begins, at), at);
      transport.transmit(transport.linkTo(process, to), process, thread, to, message, 0, nowNanos, at);
    }
    if (tracer !== undefined) tracer.current = step;
    this.length = 0;
    return end;
  }

  save(): Unwritten[] {
    return this.places.slice(0, this.length);
  }

  restore(saved: readonly Unwritten[]): void {
    this.length = 0;
    for (const { to, message, writeNanos } of saved) this.add(to, message, writeNanos);
  }
}
