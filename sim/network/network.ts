/**
 * The network model: the path of a message from the end of the sending step to its arrival
 * (docs/reference/kernel.md).
 *
 * Only messages on the same connection keep their order. A pair of processes has several connections, and
 * consecutive steps of a thread use them round-robin, like an event loop that writes each iteration's output
 * to the next connection of its pool (docs/models/boki.md).
 *
 * Hot code, guarded by `npm run bench -- --only phold` and `--only boki`. A message's delay is sampled when
 * it is sent, so it costs one event.
 */

import type { LinkRule } from "../faults/fault.ts";
import { type Coverage, type Fate, LinkRules } from "../faults/link-rules.ts";
import type { Address, Tagged } from "../machine.ts";
import { type Distribution, shifted } from "../random/distribution.ts";
import { compile } from "../random/sampling.ts";
import { type RandomStream, streamFor } from "../random/streams.ts";
import { type Bytes, type Nanos, toNanos } from "../units.ts";
import type { Endpoint, Link } from "./link.ts";

/** The properties of the link between two processes. */
export interface LinkProfile {
  readonly name: string;
  /** One-way delay in nanoseconds, without serialisation and without the CPU time of either end. */
  readonly latency: Distribution;
  /**
   * The number of FIFO connections per sending thread. The messages of one step share a connection. With 0,
   * messages are unordered datagrams, and all those of one sender go to the same thread.
   */
  readonly connections: number;
  /**
   * Pins each connection to one thread at each end. Another thread must hand its messages off to the owner.
   * With one connection, the owners follow from the two addresses. With several, the sender selects one, and
   * connection c belongs to I/O thread c modulo their number at both ends. At an end whose first pool is
   * shared, the pool owns the connections and no hand-off is needed.
   */
  readonly pinned?: boolean;
  /** For pinned connections: any thread may write without a hand-off, and only reading is pinned. */
  readonly sharedWrites?: boolean;
  /**
   * For several pinned connections: connection c belongs to thread c + `shift`, modulo the number of threads,
   * in both directions. This keeps the first connections of many peers from sharing one thread. Default: 0.
   */
  readonly shift?: number;
  /** Messages bypass the hosts' network interfaces, as with pipes and loopback. */
  readonly local?: boolean;
  /** The time after which a process detects that a peer's host has lost power. Default: never. */
  readonly keepAliveNanos?: Nanos;
  /** The kinds of message that are sent again if a fault drops or corrupts them (resends.ts). @internal */
  readonly resent?: readonly string[];
}

/** Offsets within a thread's part of `lanes`. The arrival times of its connections start at `ARRIVALS`. */
const STEP = 0;
const CONNECTION = 1;
const ARRIVALS = 2;
/**
 * For pinned connections, `lanes` starts with the earliest permitted arrival on an unused connection, and the
 * number of the first stored connection.
 */
const FLOOR = 0;
const FIRST = 1;

/** Used instead of an index into `lanes` for an unordered message. @internal */
export const NO_SLOT = -1;

/** Returns the link from one process to another. It is called once per pair, at the first message. */
export type Routing = (from: Endpoint, to: Endpoint) => LinkProfile;

/**
 * Returns the extra latency from one process to another, in addition to their link's. It is called once per
 * pair.
 */
export type Distance = (from: Endpoint, to: Endpoint) => Nanos;

/** Returned for a message that will not arrive. @internal */
export const LOST = -1;

/**
 * The network of a simulation (`Simulation.network`), with methods for manual fault injection. Use
 * `installFaults` for faults that have a time and a duration.
 */
export class Network {
  private readonly seed: string;
  private readonly routing: Routing;
  private readonly wake: (address: Address) => void;
  private readonly rules: LinkRules;
  /**
   * Whether any fault rule is active, or a connection still waits for a retransmission. While this and
   * `limited` are false, messages take a fast path. @internal
   */
  faulty = false;
  /**
   * If a tracer is attached, receives the time at which a message passes each stage (`Tracer.link`).
   * @internal
   */
  moments: Float64Array | undefined = undefined;
  private limited = false;
  private stalled = false;
  private distance: Distance | undefined = undefined;
  /** The number of connection resets, for each directed pair that has had any. */
  private readonly resets = new Map<string, number>();
  /** The incoming links of each process. */
  private readonly incoming = new Map<Address, Link[]>();

  /** @internal */
  constructor(seed: string, routing: Routing, wake: (address: Address) => void) {
    this.seed = seed;
    this.routing = routing;
    this.wake = wake;
    this.rules = new LinkRules(seed);
  }

  /** @internal */
  link(from: Endpoint, to: Endpoint): Link {
    if (from.datagrams !== undefined) {
      if (to.isLazy) this.wake(to.address);
      return from.datagrams;
    }
    const known = from.links.get(to.address);
    if (known !== undefined) return known;
    if (to.isLazy) this.wake(to.address);
    const profile = this.profileOf(from, to);
    const stream = streamFor(this.seed, `link ${pairName(from, to)}`);
    // Both ends derive the owner of a pinned connection from the pair, regardless of which sends first.
    const link = createLink(profile, stream, from, ownerThread(from, to));
    from.links.set(to.address, link);
    const incoming = this.incoming.get(to.address);
    if (incoming === undefined) this.incoming.set(to.address, [link]);
    else incoming.push(link);
    return link;
  }

  /** Returns the link's `keepAliveNanos` without creating the link. @internal */
  keepAliveNanos(from: Endpoint, to: Endpoint): Nanos | undefined {
    return (from.datagrams ?? from.links.get(to.address) ?? this.profileOf(from, to)).keepAliveNanos;
  }

  /** Returns the profile that the link between two processes would have. @internal */
  profileOf(from: Endpoint, to: Endpoint): LinkProfile {
    const profile = this.routing(from, to);
    const moreNanos = profile.local === true ? 0 : (this.distance?.(from, to) ?? 0);
    return moreNanos === 0 ? profile : { ...profile, latency: shifted(profile.latency, moreNanos) };
  }

  /**
   * Adds latency between some processes, except on local links and for datagrams. Call it before the first
   * message.
   */
  setDistance(distance: Distance): void {
    this.distance = distance;
  }

  /** Records that some host has a limited line rate. @internal */
  limitLines(): void {
    this.limited = true;
  }

  /**
   * Sets the fault of one direction between two processes, or removes it if `rule` is undefined. Other rules
   * still apply.
   */
  setFault(from: Endpoint, to: Endpoint, rule: LinkRule | undefined): void {
    const name = pairName(from, to);
    this.removeRule(name);
    if (rule === undefined) return;
    this.addRule(name, "fault", { from: [from.address], to: [to.address], local: true }, rule);
  }

  /**
   * Activates a rule for messages that are sent from now on. `streams` is the prefix of the names of its
   * random streams.
   */
  addRule(name: string, streams: string, coverage: Coverage, rule: LinkRule): void {
    this.rules.add(name, streams, coverage, rule);
    this.faulty = true;
  }

  /** Whether a rule has lost, delayed, duplicated or corrupted any message. @internal */
  hasAffected(name: string): boolean {
    return this.rules.effective.has(name);
  }

  removeRule(name: string): void {
    this.rules.remove(name);
    this.faulty = this.stalled || this.rules.count > 0;
  }

  /** Records whether any connection waits for a retransmission. @internal */
  setStalled(stalled: boolean): void {
    this.stalled = stalled;
    this.faulty = stalled || this.rules.count > 0;
  }

  /** Returns how many of `count` packets the active faults drop. @internal */
  lostPackets(from: Endpoint, to: Endpoint, count: number): number {
    return count === 0 ? 0 : this.rules.lostPackets(this.link(from, to), from, to, count);
  }

  /** Samples the round trip of a link that has just lost a packet. @internal */
  roundTripNanos(from: Endpoint, to: Endpoint): number {
    return this.rules.roundTripNanos(this.link(from, to), from, to);
  }

  /**
   * Resets a link's connections, so that later messages need not wait for earlier ones. Returns false if the
   * link has no connection to reset: a pipe, datagrams, or a process's link to itself. @internal
   */
  reset(link: Link, from: Endpoint, to: Endpoint): boolean {
    if (link.connections === 0 || link.local || from.address === to.address) return false;
    this.resets.set(pairName(from, to), this.resetsOf(from, to) + 1);
    forgetArrivals(link);
    return true;
  }

  /** Returns how often the connections from one process to another have been reset. @internal */
  resetsOf(from: Endpoint, to: Endpoint): number {
    return this.resets.size === 0 ? 0 : (this.resets.get(pairName(from, to)) ?? 0);
  }

  /**
   * Drops the connections of a crashed process, so that later messages need not wait for earlier ones.
   * @internal
   */
  disconnect(endpoint: Endpoint): void {
    for (const link of endpoint.links.values()) forgetArrivals(link);
    for (const link of this.incoming.get(endpoint.address) ?? []) forgetArrivals(link);
  }

  /** Whether messages on this link are affected only by its latency and its FIFO order. @internal */
  isPlain(link: Link): boolean {
    return !this.faulty && (link.local || !this.limited);
  }

  /** Delays an arrival, if necessary, until the latest earlier arrival on the same connection. @internal */
  inOrder({ lanes }: Link, slot: number, arrivalNanos: Nanos): Nanos {
    if (slot === NO_SLOT) return arrivalNanos;
    const last = lanes[slot]!;
    if (arrivalNanos < last) return last;
    lanes[slot] = arrivalNanos;
    return arrivalNanos;
  }

  /**
   * Selects the connection for a message, and returns the index of its latest arrival in `lanes`. The
   * messages of one step share a connection, and the thread's next step uses the next one. @internal
   */
  slot(link: Link, thread: number, step: number, connection: number): number {
    const { connections, lanes } = link;
    if (connections === 0) return NO_SLOT;
    if (link.pinned) {
      const place = ARRIVALS + connection - lanes[FIRST]!;
      return place >= ARRIVALS && place < lanes.length ? place : extendLanes(lanes, connection);
    }
    const at = thread * (ARRIVALS + connections);
    if (lanes[at + STEP] !== step) {
      lanes[at + STEP] = step;
      const next = lanes[at + CONNECTION]! + 1;
      lanes[at + CONNECTION] = next === connections ? 0 : next;
    }
    // `lanes` holds doubles, and `| 0` keeps the callers' arithmetic in integers.
    return (at + ARRIVALS + lanes[at + CONNECTION]!) | 0;
  }

  /** Returns the number of a slot's connection within the link, counting thread by thread. @internal */
  connectionOf(link: Link, thread: number, slot: number): number {
    if (slot === NO_SLOT) return 0;
    return link.pinned ? slot - ARRIVALS + link.lanes[FIRST]! : slot - ARRIVALS * (thread + 1);
  }

  /** Returns the latest arrival time of all messages in flight on a link. @internal */
  latestArrival(link: Link): Nanos {
    const { lanes, pinned } = link;
    const size = partSize(link);
    let latest: Nanos = pinned ? lanes[FLOOR]! : 0;
    for (let at = 0; at < lanes.length; at += size) {
      for (let i = at + ARRIVALS; i < at + size; i++) latest = Math.max(latest, lanes[i]!);
    }
    return latest;
  }

  /** Prevents later messages on any connection of the link from arriving before `untilNanos`. @internal */
  holdBack(link: Link, untilNanos: Nanos): void {
    const { lanes, pinned } = link;
    const size = partSize(link);
    if (pinned) lanes[FLOOR] = Math.max(lanes[FLOOR]!, untilNanos);
    for (let at = 0; at < lanes.length; at += size) {
      for (let i = at + ARRIVALS; i < at + size; i++) lanes[i] = Math.max(lanes[i]!, untilNanos);
    }
  }

  /**
   * Returns the effect of the active faults on the next message. Call it once per message, and only while
   * `faulty`. @internal
   */
  fateOf(link: Link, from: Endpoint, to: Endpoint, message: Tagged, sentNanos: Nanos): Fate | undefined {
    return this.rules.fateOf(link, from, to, message, sentNanos);
  }

  /** Whether a message that arrives now survives an earlier crash of its receiver. @internal */
  outlivesRestart(from: Endpoint, to: Endpoint): boolean {
    return this.faulty && this.rules.outlivesRestart(this.link(from, to), from, to);
  }

  /**
   * Returns the arrival time of a message that is ready at `readyNanos`, or LOST. A lost message still
   * samples its delay and uses the sender's line, so that a fault does not shift the random numbers of later
   * messages. @internal
   */
  arrivalNanos(
    link: Link,
    slot: number,
    from: Endpoint,
    to: Endpoint,
    nowNanos: Nanos,
    readyNanos: Nanos,
    sizeBytes: Bytes,
    fate: Fate | undefined,
    laterNanos: Nanos,
  ): Nanos {
    const remote = this.limited && !link.local;
    const { moments } = this;
    let arrival: number = readyNanos;
    let outNanos = 0;
    if (remote && from.nic.out.nanosPerByte > 0) {
      outNanos = sizeBytes * from.nic.out.nanosPerByte * (fate === undefined ? 1 : fate.slowdown);
      arrival = from.nic.out.book(nowNanos, readyNanos, outNanos);
    }
    if (moments !== undefined) {
      moments[0] = arrival - outNanos;
      moments[1] = arrival;
    }
    arrival += laterNanos + link.sampler.draw(link.stream);
    if (moments !== undefined) moments[2] = arrival;
    if (fate !== undefined) {
      if (fate.lost) return LOST;
      arrival += fate.extraNanos;
    }
    if (moments !== undefined) moments[3] = arrival;
    if (remote && to.nic.in.nanosPerByte > 0) {
      // Transmission is cut-through, so an idle receiving line adds no delay.
      const lineNanos = sizeBytes * to.nic.in.nanosPerByte;
      arrival = to.nic.in.book(nowNanos, Math.max(nowNanos, arrival - lineNanos), lineNanos);
    }
    if (moments !== undefined) moments[4] = arrival;
    arrival = toNanos(arrival);
    return fate?.reorder === true ? arrival : this.inOrder(link, slot, arrival);
  }

  /** @internal */
  save(endpoints: readonly Endpoint[]): object {
    return {
      rules: this.rules.save(),
      resets: [...this.resets],
      endpoints: endpoints.map(({ links, datagrams }) => ({
        links: [...links].map(([to, link]) => ({
          to,
          stream: link.stream.save(),
          lanes: [...link.lanes],
        })),
        datagrams: datagrams?.stream.save(),
      })),
    };
  }

  /** @internal */
  restore(saved: object, endpoints: readonly Endpoint[]): void {
    const state = saved as {
      rules: object;
      resets: [string, number][];
      endpoints: {
        links: { to: Address; stream: never; lanes: number[] }[];
        datagrams: never;
      }[];
    };
    this.rules.restore(state.rules);
    this.faulty = this.stalled || this.rules.count > 0;
    this.resets.clear();
    for (const [name, count] of state.resets) this.resets.set(name, count);
    this.incoming.clear();
    state.endpoints.forEach((kept, index) => {
      const endpoint = endpoints[index]!;
      endpoint.links.clear();
      for (const each of kept.links) {
        const link = this.link(endpoint, endpoints[each.to]!);
        link.stream.restore(each.stream);
        link.lanes.splice(0, link.lanes.length, ...each.lanes);
      }
      endpoint.datagrams?.stream.restore(kept.datagrams);
    });
  }
}

/** @internal */
export function createLink(
  profile: LinkProfile,
  stream: RandomStream,
  { threadCount, ioThreadCount, sharedIo }: Pick<Endpoint, "threadCount" | "ioThreadCount" | "sharedIo">,
  owner: number,
): Link {
  const { pinned = false, local = false, sharedWrites = false, shift = 0, keepAliveNanos } = profile;
  const handsOver = pinned && !sharedWrites && !sharedIo;
  const connections = pinned ? Math.max(1, profile.connections) : profile.connections;
  const size = pinned ? ARRIVALS : connections === 0 ? 0 : threadCount * (ARRIVALS + connections);
  // Starting with a fraction makes V8 store doubles. Otherwise it converts the array when times exceed 2^31 ns,
  // and recompiles all code that sends messages.
  const lanes = size === 0 ? [] : [0.5];
  for (let i = 0; i < size; i++) lanes[i] = 0;
  return {
    connections,
    pinned,
    handsOver,
    local,
    owner,
    owners: ioThreadCount,
    shift,
    keepAliveNanos,
    resent: profile.resent,
    sampler: compile(profile.latency),
    stream,
    lanes,
  };
}

/** The sender's thread that owns a connection of a pinned link. @internal */
export function connectionOwner(link: Link, connection: number): number {
  return link.connections === 1 ? link.owner : (connection + link.shift) % link.owners;
}

function forgetArrivals(link: Link): void {
  const { lanes, pinned } = link;
  const size = partSize(link);
  if (pinned) lanes[FLOOR] = 0;
  for (let at = 0; at < lanes.length; at += size) lanes.fill(0, at + ARRIVALS, at + size);
}

/** Returns the length of one part of `lanes`: a thread's part, or the whole array for pinned connections. */
function partSize({ lanes, pinned, connections }: Link): number {
  return pinned ? lanes.length : ARRIVALS + connections;
}

/**
 * Extends `lanes` to include a pinned connection, and returns its index. Extending downwards at least doubles
 * the range, so the amortised cost per connection is constant.
 */
function extendLanes(lanes: number[], connection: number): number {
  const floor = lanes[FLOOR]!;
  const count = lanes.length - ARRIVALS;
  if (count === 0) lanes[FIRST] = connection;
  const first = lanes[FIRST]!;
  if (connection < first) {
    const before = first - Math.max(0, Math.min(connection, first - count));
    lanes[FIRST] = first - before;
    for (let i = 0; i < before; i++) lanes.push(floor);
    lanes.copyWithin(ARRIVALS + before, ARRIVALS, ARRIVALS + count);
    lanes.fill(floor, ARRIVALS, ARRIVALS + before);
  }
  const place = ARRIVALS + connection - lanes[FIRST]!;
  while (lanes.length <= place) lanes.push(floor);
  return place;
}

/**
 * Returns the thread of `of` that owns its pinned connection to `peer`. Connections are assigned round-robin
 * by address. @internal
 */
export function ownerThread(of: Endpoint, peer: Endpoint): number {
  return peer.address % of.ioThreadCount;
}

function pairName(from: Endpoint, to: Endpoint): string {
  return `${from.name}>${to.name}`;
}
