/**
 * Sends messages: schedules the arrival event of each message that a step emits, and counts messages by kind.
 *
 * Hot code, guarded by `npm run bench -- --only phold` and `--only boki`.
 */

import type { EventQueue } from "../events/event-queue.ts";
import { CONTROL, DELIVER, HAND_OFF, KINDS_MAX, metaOf, typeOf } from "../events/events.ts";
import type { Fate } from "../faults/link-rules.ts";
import { type Address, CLOSED, type Tagged } from "../machine.ts";
import type { Process } from "../processes/process.ts";
import type { Tracer } from "../trace/tracer.ts";
import { type Bytes, FOREVER, type Nanos, toNanos } from "../units.ts";
import type { Link } from "./link.ts";
import { connectionOwner, LOST, type Network, NO_SLOT, ownerThread } from "./network.ts";
import { mustResend, RESEND, RESEND_NANOS, type Resend } from "./resends.ts";
import { type Connection, lonePacketDelayNanos, packetsOf, Retransmissions } from "./retransmissions.ts";
import type { Watches } from "./watches.ts";

/** The number and the total size of the sent messages of one kind. */
export interface MessageCount {
  readonly kind: string;
  readonly count: number;
  readonly bytes: Bytes;
}

/** A message that is being handed off to the thread that owns its connection. @internal */
export interface HandOff {
  readonly to: Address;
  readonly message: Tagged;
  readonly connection: number;
  /** The connection's reset count at the time of the hand-off. */
  readonly resets: number;
}

/** Returns the corrupted form of a message; see `SimulationOptions.corrupt`. */
export type Corrupt = (message: Tagged, below: (n: number) => number) => Tagged | undefined;

/** @internal */
export class Transport {
  /** The number of messages that a fault dropped, or whose receiver had crashed or restarted. */
  lostMessages = 0;
  /** Number of the current step: sends of one step share a connection. */
  stepNumber = 0;
  tracer: Tracer | undefined = undefined;
  /** Called before the network decides the fate of a message. It may add or remove link rules. */
  beforeSend: ((from: Process, to: Address, message: Tagged) => void) | undefined = undefined;
  readonly retransmissions: Retransmissions;

  private readonly queue: EventQueue;
  private readonly network: Network;
  private readonly processes: readonly Process[];
  private readonly incarnations: readonly number[];
  private readonly watches: Watches;
  private readonly corrupt: Corrupt;
  private readonly wake: (address: Address) => Process;
  private readonly kindIndex = new Map<string, number>();
  private readonly kindNames: string[] = [];
  private readonly counts = new Float64Array(KINDS_MAX);
  private readonly bytes = new Float64Array(KINDS_MAX);
  /** Caches the last lookup, because consecutive messages often have the same kind. */
  private lastKind = "";
  private lastKindIndex = 0;

  constructor(
    queue: EventQueue,
    network: Network,
    processes: readonly Process[],
    incarnations: readonly number[],
    watches: Watches,
    corrupt: Corrupt,
    wake: (address: Address) => Process,
  ) {
    this.queue = queue;
    this.network = network;
    this.processes = processes;
    this.incarnations = incarnations;
    this.watches = watches;
    this.corrupt = corrupt;
    this.wake = wake;
    this.retransmissions = new Retransmissions(queue, network, processes, (count) => {
      this.lostMessages += count;
    });
    this.kindOf("");
  }

  /** Returns the link from a process to an address. Throws if no process has that address. */
  linkTo(from: Process, to: Address): Link {
    const target = this.processes[to];
    if (target === undefined)
      throw new RangeError(`${from.name} sends to address ${to}, but no process has that address`);
    return this.network.link(from, target);
  }

  /**
   * Transmits a message from `thread` at `readyNanos`. `named` is the pinned connection that the sender
   * selected.
   */
  transmit(
    link: Link,
    from: Process,
    thread: number,
    to: Address,
    message: Tagged,
    named: number,
    nowNanos: Nanos,
    readyNanos: Nanos,
  ): void {
    if (this.beforeSend !== undefined) this.beforeSend(from, to, message);
    // Read `kind` only once: messages have many shapes, so each access is megamorphic.
    const name = message.kind;
    const kind = name === this.lastKind ? this.lastKindIndex : this.kindOf(name);
    const sizeBytes = from.costs === undefined ? 0 : from.costs.sizeBytes(message);
    this.counts[kind]!++;
    this.bytes[kind]! += sizeBytes;
    const target = this.processes[to]!;
    const network = this.network;
    const slot = network.slot(link, thread, this.stepNumber, named);
    const connection = network.connectionOf(link, thread, slot);
    const laterNanos = link.pinned ? writerDelay(from, message) : 0;
    let arrival: number;
    let fate: Fate | undefined;
    let lossy: Connection | undefined;
    if (network.isPlain(link)) {
      arrival = toNanos(readyNanos + laterNanos + link.sampler.draw(link.stream));
      this.tracer?.link.fill(readyNanos, 0, 2).fill(arrival, 2);
      arrival = network.inOrder(link, slot, arrival);
    } else {
      if (network.faulty) {
        fate = network.fateOf(link, from, target, message, readyNanos);
        if (fate !== undefined && mustResend(link, message, fate)) {
          fate.lost = true;
          this.resendLater(from, target, message, connection, readyNanos);
        }
        lossy = this.lossyConnection(link, from, target, connection, slot, sizeBytes, fate);
      }
      arrival = network.arrivalNanos(
        link,
        lossy === undefined ? slot : NO_SLOT,
        from,
        target,
        nowNanos,
        readyNanos,
        sizeBytes,
        fate,
        laterNanos,
      );
    }
    if (arrival === LOST) {
      this.lostMessages++;
      this.tracer?.lost(message.kind, from.address, to, readyNanos);
      return;
    }
    if (lossy !== undefined) {
      this.sendPackets(link, lossy, readyNanos, arrival, message, sizeBytes, fate);
      return;
    }
    if (fate !== undefined) {
      this.deliverFaulty(link, from, target, connection, readyNanos, arrival, message, fate);
      return;
    }
    const takes = target.costs === undefined ? 0 : receivingThread(link, connection, from, target, message);
    const meta = metaOf(DELIVER, takes, this.incarnations[to]!, kind);
    const event = this.queue.push(arrival, to, from.address, meta, message);
    this.tracer?.sent(event, message, from.address, to, readyNanos, arrival);
  }

  /** Transmits a message that only faults delay (sim/processes/out-of-band.ts). It is not counted. */
  transmitOutOfBand(from: Process, to: Address, message: Tagged, nowNanos: Nanos): void {
    const { network } = this;
    const link = this.linkTo(from, to);
    this.beforeSend?.(from, to, message);
    const target = this.processes[to]!;
    const fate = network.faulty ? network.fateOf(link, from, target, message, nowNanos) : undefined;
    let arrival = nowNanos + (fate?.extraNanos ?? 0);
    if (fate?.mayLosePackets) arrival += lonePacketDelayNanos(() => network.lostPackets(from, target, 1) > 0);
    if (fate?.lost || fate?.corruptedBy !== undefined || arrival >= FOREVER) {
      this.lostMessages++;
      this.tracer?.lost(message.kind, from.address, to, nowNanos);
      return;
    }
    arrival = toNanos(arrival);
    const meta = metaOf(DELIVER, 0, this.incarnations[to]!, this.kindOf(message.kind));
    const event = this.queue.push(arrival, to, from.address, meta, message);
    this.tracer?.link.fill(nowNanos, 0, 3).fill(arrival, 3);
    this.tracer?.sent(event, message, from.address, to, nowNanos, arrival);
  }

  /** Delivers a message that faults affect but have not dropped. It may be corrupted or duplicated. */
  private deliverFaulty(
    link: Link,
    from: Process,
    target: Process,
    connection: number,
    readyNanos: Nanos,
    arrivalNanos: Nanos,
    sent: Tagged,
    fate: Fate,
  ): void {
    const arriving = this.arriving(from, target, readyNanos, sent, fate);
    if (arriving === undefined) return;
    const meta = this.deliveryMeta(link, connection, from, target, arriving);
    for (const after of [0, ...fate.copiesAfterNanos]) {
      const arrival = toNanos(arrivalNanos + after);
      const event = this.queue.push(arrival, target.address, from.address, meta, arriving);
      this.tracer?.sent(event, arriving, from.address, target.address, readyNanos, arrival);
    }
  }

  /**
   * Returns the connection of a message that may have to wait for a retransmission. A datagram is never
   * retransmitted, so a lost packet changes its fate instead.
   */
  private lossyConnection(
    link: Link,
    from: Process,
    target: Process,
    number: number,
    slot: number,
    sizeBytes: Bytes,
    fate: Fate | undefined,
  ): Connection | undefined {
    if (link.connections === 0) {
      if (fate?.mayLosePackets && this.network.lostPackets(from, target, packetsOf(sizeBytes)) > 0)
        fate.lost = true;
      return undefined;
    }
    // A message to a crashed process must not hold up the connections of its next incarnation.
    if (!target.up) return undefined;
    const connection: Connection = { from: from.address, to: target.address, number, slot };
    return fate?.mayLosePackets || this.retransmissions.isStalled(connection) ? connection : undefined;
  }

  /** Like `deliverFaulty`, but the delivery is scheduled only once all packets have got through. */
  private sendPackets(
    link: Link,
    connection: Connection,
    readyNanos: Nanos,
    arrivalNanos: Nanos,
    sent: Tagged,
    sizeBytes: Bytes,
    fate: Fate | undefined,
  ): void {
    const [from, target] = [this.processes[connection.from]!, this.processes[connection.to]!];
    const message = this.arriving(from, target, readyNanos, sent, fate);
    if (message === undefined) return;
    this.retransmissions.send(connection, {
      message,
      meta: this.deliveryMeta(link, connection.number, from, target, message),
      readyNanos,
      arrivalNanos,
      mayOvertake: fate?.reorder === true,
      copies: [0, ...(fate?.copiesAfterNanos ?? [])].map((afterNanos) => ({
        afterNanos,
        trace: this.tracer?.held(message, from.address, target.address, readyNanos) ?? 0,
      })),
      missing: packetsOf(sizeBytes),
      sentNanos: readyNanos,
    });
  }

  /** Returns the message after any corruption, or counts it as lost if the corruption destroys it. */
  private arriving(
    from: Process,
    target: Process,
    readyNanos: Nanos,
    sent: Tagged,
    fate: Fate | undefined,
  ): Tagged | undefined {
    const stream = fate?.corruptedBy;
    const arriving = stream === undefined ? sent : this.corrupt(sent, (n) => stream.below(n));
    if (arriving === undefined) {
      this.lostMessages++;
      this.tracer?.lost(sent.kind, from.address, target.address, readyNanos);
    }
    return arriving;
  }

  private deliveryMeta(
    link: Link,
    connection: number,
    from: Process,
    target: Process,
    message: Tagged,
  ): number {
    const takes = target.costs === undefined ? 0 : receivingThread(link, connection, from, target, message);
    return metaOf(DELIVER, takes, this.incarnations[target.address]!, this.kindOf(message.kind));
  }

  /** Hands a message off to the thread that owns its connection. */
  handOff(
    link: Link,
    from: Process,
    to: Address,
    message: Tagged,
    connection: number,
    readyNanos: Nanos,
  ): void {
    const owner = connectionOwner(link, connection);
    const meta = metaOf(HAND_OFF, owner, this.incarnations[from.address]!, 0);
    const resets = this.network.resetsOf(from, this.processes[to]!);
    const handOff: HandOff = { to, message, connection, resets };
    const event = this.queue.push(readyNanos, from.address, to, meta, handOff);
    this.tracer?.handedOver(event, message.kind, from.address, readyNanos);
  }

  /** Throws unless the link has this pinned connection. */
  checkConnection(link: Link, from: Process, to: Address, connection: number): void {
    if (link.pinned && Number.isInteger(connection) && connection >= 0 && connection < link.connections)
      return;
    const there = link.pinned ? `which has ${link.connections}` : "whose connections are not pinned";
    throw new RangeError(
      `${from.name} names connection ${connection} to ${this.processes[to]!.name}, ${there}`,
    );
  }

  /**
   * Sends `closed` to a watcher, after all messages of the peer that are in flight. Returns the arrival time,
   * or LOST.
   */
  close(peer: Process, watcher: Process, nowNanos: Nanos, afterNanos: Nanos): Nanos {
    const { network } = this;
    const link = network.link(peer, watcher);
    this.beforeSend?.(peer, watcher.address, CLOSED);
    const fate = network.faulty ? network.fateOf(link, peer, watcher, CLOSED, nowNanos) : undefined;
    const delay = link.sampler.draw(link.stream) + (fate?.extraNanos ?? 0);
    if (fate?.lost === true) {
      if (mustResend(link, CLOSED, fate)) this.resendLater(peer, watcher, CLOSED, 0, nowNanos + afterNanos);
      this.lostMessages++;
      return LOST;
    }
    const arrival = Math.max(toNanos(nowNanos + afterNanos + delay), network.latestArrival(link));
    const takes = watcher.costs === undefined ? 0 : receivingThread(link, 0, peer, watcher, CLOSED);
    const meta = metaOf(DELIVER, takes, this.incarnations[watcher.address]!, this.kindOf(CLOSED.kind));
    const event = this.queue.push(arrival, watcher.address, peer.address, meta, CLOSED);
    this.tracer?.link.fill(nowNanos, 0, 2).fill(arrival, 2);
    this.tracer?.sent(event, CLOSED, peer.address, watcher.address, nowNanos, arrival);
    return arrival;
  }

  private resendLater(
    from: Process,
    target: Process,
    message: Tagged,
    connection: number,
    sentNanos: Nanos,
  ): void {
    const resend: Resend = {
      from: from.address,
      to: target.address,
      message,
      connection,
      fromBoots: from.boots,
      toBoots: target.boots,
      resets: this.network.resetsOf(from, target),
    };
    const atNanos = sentNanos + RESEND_NANOS;
    this.queue.push(toNanos(atNanos), 0, 0, metaOf(CONTROL, 0, 0, 0), [RESEND, resend]);
  }

  /** Makes another attempt to deliver a lost message (resends.ts). */
  resend(resend: Resend, nowNanos: Nanos): void {
    const { network } = this;
    const { message, connection } = resend;
    const [from, target] = [this.processes[resend.from]!, this.processes[resend.to]!];
    if (!target.up || target.boots !== resend.toBoots) return;
    const isBroken =
      !from.up || from.boots !== resend.fromBoots || network.resetsOf(from, target) !== resend.resets;
    // `closed` reports a connection that is already gone, so it is due whatever has happened to the peer since.
    if (isBroken && message.kind !== CLOSED.kind) return;
    const link = network.link(from, target);
    const fate = network.faulty ? network.fateOf(link, from, target, message, nowNanos) : undefined;
    if (mustResend(link, message, fate)) {
      this.resendLater(from, target, message, connection, nowNanos);
      return;
    }
    const arrival = toNanos(nowNanos + link.sampler.draw(link.stream) + (fate?.extraNanos ?? 0));
    const meta = this.deliveryMeta(link, connection, from, target, message);
    const event = this.queue.push(arrival, resend.to, resend.from, meta, message);
    this.tracer?.link.fill(nowNanos, 0, 2).fill(arrival, 2);
    this.tracer?.sent(event, message, resend.from, resend.to, nowNanos, arrival);
  }

  /**
   * Whether the connection of a handed-off message has been reset since. If so, the message is counted as
   * lost.
   */
  isStale(from: Process, { to, resets }: HandOff): boolean {
    if (resets === this.network.resetsOf(from, this.processes[to]!)) return false;
    this.lostMessages++;
    return true;
  }

  /**
   * Resets the connections between two groups of processes. Messages in flight in both directions are lost,
   * including those that wait for a hand-off in the sender.
   */
  reset(group: ReadonlySet<Address>, other: ReadonlySet<Address>, nowNanos: Nanos): void {
    const { queue, network } = this;
    const broken = new Set<number>();
    const isMeant = (one: Address, two: Address) =>
      (group.has(one) && other.has(two)) || (other.has(one) && group.has(two));
    for (const [address, each] of this.processes.entries()) {
      // A watch implies a connection, even if no message has been sent on it. Most watched lazy processes
      // never send one.
      const watching = this.watches.of(address).filter((watcher) => isMeant(address, watcher));
      const from = watching.length > 0 ? this.wake(address) : each;
      for (const watcher of watching) network.link(from, this.processes[watcher]!);
      for (const [to, link] of from.links) {
        if (!isMeant(address, to) || !network.reset(link, from, this.processes[to]!)) continue;
        broken.add(address * this.processes.length + to);
      }
    }
    if (broken.size === 0) return;
    this.retransmissions.disconnect(({ from, to }) => broken.has(from * this.processes.length + to));
    const lost: number[] = [];
    queue.forEachInOrder((slot) => {
      if (typeOf(queue.metas[slot]!) !== DELIVER) return;
      // A `closed` notification belongs to a connection that is already gone, so the reset does not affect
      // it.
      if ((queue.payloads[slot] as Tagged).kind === CLOSED.kind) return;
      if (broken.has(queue.sources[slot]! * this.processes.length + queue.targets[slot]!)) lost.push(slot);
    });
    for (const slot of lost) {
      this.tracer?.lostOnTheWay(slot);
      queue.cancel(queue.ticket(slot));
    }
    this.lostMessages += lost.length;
    this.closeBroken(broken, nowNanos);
  }

  /** Notifies each end of a reset connection that watches the other end. */
  private closeBroken(broken: ReadonlySet<number>, nowNanos: Nanos): void {
    const { processes } = this;
    for (const peer of processes) {
      for (const watching of this.watches.of(peer.address)) {
        const [one, other] = [peer.address, watching];
        if (!broken.has(one * processes.length + other) && !broken.has(other * processes.length + one))
          continue;
        this.watches.delete(watching, peer.address);
        this.close(peer, processes[watching]!, nowNanos, 0);
      }
    }
  }

  /** Messages sent since the end of the warm-up, by kind in the order of first use. */
  messageCounts(): MessageCount[] {
    return this.kindNames
      .map((kind, index) => ({ kind, count: this.counts[index]!, bytes: this.bytes[index]! }))
      .filter(({ count }) => count > 0);
  }

  resetCounts(): void {
    this.counts.fill(0);
    this.bytes.fill(0);
  }

  /** Returns the number of a message kind. Numbers are assigned in order of first use. */
  kindOf(name: string): number {
    let index = this.kindIndex.get(name);
    if (index === undefined) {
      index = this.kindNames.length;
      if (index === KINDS_MAX) throw new RangeError(`more than ${KINDS_MAX} kinds of messages`);
      this.kindIndex.set(name, index);
      this.kindNames.push(name);
    }
    this.lastKind = name;
    this.lastKindIndex = index;
    return index;
  }

  save(): object {
    const { lostMessages, stepNumber } = this;
    const kinds = this.kindNames.map((name, index) => [name, this.counts[index]!, this.bytes[index]!]);
    return { kinds, numbers: { lostMessages, stepNumber }, stalls: this.retransmissions.save() };
  }

  restore(saved: object): void {
    const {
      kinds,
      numbers,
      stalls = [],
    } = saved as { kinds: [string, number, number][]; numbers: object; stalls?: object };
    Object.assign(this, numbers);
    this.retransmissions.restore(stalls);
    this.kindIndex.clear();
    this.kindNames.length = 0;
    for (const [name, count, bytes] of kinds) {
      const index = this.kindOf(name);
      this.counts[index] = count;
      this.bytes[index] = bytes;
    }
  }
}

/** Returns the extra delay of a message that a Linux kernel thread writes. */
function writerDelay({ costs, wakeSampler, cpu }: Process, message: Tagged): Nanos {
  const writerNanos = costs?.writerNanos === undefined ? 0 : costs.writerNanos(message);
  return writerNanos === 0 || wakeSampler === undefined
    ? writerNanos
    : writerNanos + toNanos(wakeSampler.draw(cpu));
}

/**
 * Returns the thread that receives a message. Incoming connections are assigned to a pool's threads
 * round-robin, and a pinned connection always goes to its owner.
 */
function receivingThread(
  link: Link,
  connection: number,
  from: Process,
  target: Process,
  message: Tagged,
): number {
  const pool = target.costs!.pool?.(message, undefined) ?? 0;
  const size = target.poolStations[pool]!;
  if (size === 1) return target.poolStart[pool]!;
  let turn = from.address + connection;
  if (link.pinned) turn = link.connections === 1 ? ownerThread(target, from) : connection + link.shift;
  return target.poolStart[pool]! + (turn % size);
}
