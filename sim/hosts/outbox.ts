/**
 * The messages that an event loop sends at the end of its turn (docs/reference/kernel.md). Steps add
 * messages, and the loop flushes them with one write per peer.
 *
 * Hot code, guarded by `npm run bench -- --only boki`. Entries are reused, so adding a message allocates
 * nothing.
 */

import { type CpuSplit, charge, TCP } from "../cpu-kinds.ts";
import type { Address, Tagged } from "../machine.ts";
import type { Link } from "../network/link.ts";
import type { InputId } from "../trace/records.ts";
import type { Tracer } from "../trace/tracer.ts";
import { type Nanos, toNanos } from "../units.ts";

/** A message that waits for its write. @internal */
export interface Unwritten {
  to: Address;
  message: Tagged;
  /** The message's `CostModel.writeNanos`. */
  writeNanos: Nanos;
  /** The tracer's ID of the wait, or 0. */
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
 * A turn ends immediately at this many messages. A real turn is bounded by one read per connection. Without a
 * limit, the turns of a saturated thread would grow with its backlog and delay all output.
 */
export const OUTBOX_MAX = 256;

const NOT_WRITTEN = -1;
/** Scratch space for `write`: the end of the write to each peer, by address. */
let leaves = new Float64Array(0);

/** @internal */
export class Outbox {
  /** The number of waiting messages. Entries beyond it are left over from earlier turns. */
  length = 0;
  private readonly entries: Unwritten[] = [];

  get isFull(): boolean {
    return this.length >= OUTBOX_MAX;
  }

  add(to: Address, message: Tagged, writeNanos: Nanos): void {
    if (to >= leaves.length) leaves = new Float64Array(2 * to + 1);
    if (this.length === this.entries.length) this.entries.push({ to, message, writeNanos, trace: 0 });
    const entry = this.entries[this.length++]!;
    entry.to = to;
    entry.message = message;
    entry.writeNanos = writeNanos;
    entry.trace = 0;
  }

  /** Records with the tracer that the messages after the first `earlier` wait from `sentNanos`. */
  traceWaits(tracer: Tracer, process: Address, earlier: number, sentNanos: Nanos): void {
    for (const entry of this.entries.slice(earlier, this.length)) {
      entry.trace = tracer.unwritten(entry.message.kind, process, sentNanos);
    }
  }

  /** Writes to each peer sequentially, starting at `fromNanos`. Returns when the last write ends. */
  write<Sender>(
    transport: Wire<Sender>,
    process: Sender,
    thread: number,
    factor: number,
    nowNanos: Nanos,
    fromNanos: Nanos,
    split?: CpuSplit,
  ): Nanos {
    const { entries, length } = this;
    const { tracer } = transport;
    const step = tracer?.current ?? 0;
    for (let i = 0; i < length; i++) leaves[entries[i]!.to] = NOT_WRITTEN;
    let end = fromNanos;
    for (let i = 0; i < length; i++) {
      const { to, message, writeNanos, trace } = entries[i]!;
      const begins = end;
      if (leaves[to] === NOT_WRITTEN) {
        end += toNanos(charge(split, TCP, writeNanos) * factor);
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
    return this.entries.slice(0, this.length);
  }

  restore(saved: readonly Unwritten[]): void {
    this.length = 0;
    for (const { to, message, writeNanos } of saved) this.add(to, message, writeNanos);
  }
}
