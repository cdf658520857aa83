/**
 * The subset of ZooKeeper that Boki uses: one totally ordered log of events, which each session reads at its
 * own pace (docs/models/boki.md, "ZooKeeper and the controller"; docs/models/boki-recovery.md, "Sessions").
 *
 * Watches are one-shot. A session is notified once when a topic that it watches changes. It then lists its
 * topics, which renews the watch, and reads whatever is new. Changes to the node directory coalesce, because
 * a watcher reads only the latest contents. Views, seal reports and commands are sequential znodes, so a
 * session receives all of them in order.
 *
 * A session that is silent for the session timeout expires at ZooKeeper's next tick, and its process is
 * removed from the directory.
 */

import { jitter } from "../../../sim/explore/abstraction.ts";
import type { Address, Effects, Machine } from "../../../sim/machine.ts";
import { type Nanos, SECOND } from "../../../sim/units.ts";
import type { NodeId } from "../protocol/identifiers.ts";
import type { Incarnation } from "../protocol/incarnations.ts";
import { withIncarnation } from "../protocol/incarnations.ts";
import type { BokiMessage, Boot, Directory, Role, Topic, ZooKeeperEvent } from "../protocol/messages.ts";

export interface ZooKeeperConfig {
  readonly sessionTimeoutNanos: Nanos;
  /**
   * Whether clients depend on their connection (P22). Only then does ZooKeeper respond to every ping and
   * notify a session when it expires. Other clients would ignore both, so their runs omit these messages.
   */
  readonly hasConnections?: boolean;
}

interface Session {
  readonly role: Role | undefined;
  readonly id: NodeId;
  readonly topics: readonly Topic[];
  readonly boot: Boot;
  readonly birth: Incarnation;
  /** Whether the watch is set. It is not set between a notification and the session's next list request. */
  watching: boolean;
  heardNanos: Nanos;
  /** The number of the session's last applied create request. */
  request: number;
}

export interface ZooKeeperState {
  readonly config: ZooKeeperConfig;
  /**
   * View events, seal reports and commands. The directory is kept separately because only its latest contents
   * matter.
   */
  log: ZooKeeperEvent[];
  /** The names of the znodes created so far. Creating a name again has no effect. */
  names: Set<string>;
  directory: Directory;
  /**
   * Whether the current directory has been sent, so that the next change must copy it. Until then it is
   * updated in place, because thousands of nodes may register before the first read.
   */
  isDirectorySent: boolean;
  /**
   * The directory version of the latest registration. A list shows which nodes have left, but a session older
   * than this version must also read the new nodes' addresses.
   */
  registeredVersion: number;
  sessions: Map<Address, Session>;
  /** The number of sessions whose watch is set. */
  watchers: number;
  /** The incarnation of every boot that has connected, by address and boot. It outlives the boot's sessions. */
  incarnations: Map<string, Incarnation>;
  checkDueNanos: Nanos;
}

type ZooKeeperEffects = Effects<BokiMessage>;

/** The name of the timer that expires sessions. */
export const CHECK = "checkSessions";
/** ZooKeeper's `tickTime`. Sessions expire only on a tick. */
const TICK_NANOS: Nanos = 2 * SECOND;
/** A session timeout is at least two ticks, so the model shortens the tick for shorter timeouts. */
const TICKS_PER_SESSION_MIN = 2;
/** If a tick is late by more than this fraction of the session timeout, ZooKeeper itself was paused. */
const LATE_FRACTION = 1 / 8;

export const zooKeeper: Machine<ZooKeeperConfig, ZooKeeperState, BokiMessage> = {
  start(config, out) {
    // The tick's phase is random because ZooKeeper was running before the simulation began.
    const firstNanos = 1 + jitter(out, tickNanos(config));
    out.setTimer(CHECK, firstNanos);
    return {
      config,
      log: [],
      names: new Set(),
      directory: {
        version: 0,
        gateway: [],
        engine: [],
        sequencer: [],
        storage: [],
        births: [],
      },
      isDirectorySent: false,
      registeredVersion: 0,
      sessions: new Map(),
      watchers: 0,
      incarnations: new Map(),
      checkDueNanos: out.now + firstNanos,
    };
  },

  receive(state, from, message, out) {
    if (message.kind === "zkConnect") {
      connect(state, from, message, out);
      return;
    }
    const session = state.sessions.get(from);
    if (!isFromSession(message)) throw new Error(`ZooKeeper received an unexpected message: ${message.kind}`);
    if (session === undefined) {
      out.send(from, { kind: "zkExpired", boot: message.boot });
      return;
    }
    // The message is either a late one from an earlier boot, or from a new boot whose connect was lost and
    // will be retried.
    if (message.boot !== session.boot) return;
    session.heardNanos = out.now;
    switch (message.kind) {
      case "zkCreate":
        if (message.request === session.request + 1) {
          session.request = message.request;
          add(state, message.name, message.event, out);
        }
        out.send(from, { kind: "zkCreated", boot: session.boot, request: session.request });
        return;
      case "zkPing":
        if (state.config.hasConnections) out.send(from, { kind: "zkPong", boot: session.boot });
        // If the session is behind, a notification or response may have been lost. A redundant notification
        // is harmless.
        if (isBehind(state, session, message)) notify(state, from, session, out);
        return;
      case "zkList": {
        if (!session.watching) state.watchers++;
        session.watching = true;
        const { seen, version } = message;
        const hasJoined = session.topics.includes("node") && version < state.registeredVersion;
        const isWanted = !hasJoined && lacksDirectory(state, session, version);
        if (isWanted) state.isDirectorySent = true;
        out.send(from, {
          kind: "zkListed",
          boot: session.boot,
          upTo: state.log.length,
          isNew: hasJoined || hasEvents(state, session, seen),
          directory: isWanted ? state.directory : undefined,
        });
        return;
      }
      case "zkRead":
        out.send(from, read(state, session, message));
        return;
    }
  },

  timeout(state, _timer, out) {
    const { sessionTimeoutNanos } = state.config;
    const everyNanos = tickNanos(state.config);
    // ZooKeeper could not receive pings while it was paused, so it renews all sessions instead of expiring
    // them.
    const wasPaused = out.now > state.checkDueNanos + sessionTimeoutNanos * LATE_FRACTION;
    for (const [address, session] of state.sessions) {
      if (wasPaused) session.heardNanos = out.now;
      else if (out.now - session.heardNanos >= sessionTimeoutNanos) expire(state, address, session, out);
    }
    state.checkDueNanos = out.now + everyNanos;
    out.setTimer(CHECK, everyNanos);
  },
};

type FromSession = Extract<BokiMessage, { kind: "zkCreate" | "zkPing" | "zkList" | "zkRead" }>;

function isFromSession(message: BokiMessage): message is FromSession {
  const { kind } = message;
  return kind === "zkCreate" || kind === "zkPing" || kind === "zkList" || kind === "zkRead";
}

function tickNanos({ sessionTimeoutNanos }: ZooKeeperConfig): Nanos {
  return Math.min(TICK_NANOS, Math.ceil(sessionTimeoutNanos / TICKS_PER_SESSION_MIN));
}

function connect(
  state: ZooKeeperState,
  from: Address,
  message: Extract<BokiMessage, { kind: "zkConnect" }>,
  out: ZooKeeperEffects,
): void {
  const { role, id, topics, confirmed, boot } = message;
  const known = state.sessions.get(from);
  // A delayed request from an earlier boot must not replace the session of the running process. If a clock
  // fault makes the new boot look older, the process connects once the old session has expired.
  if (known !== undefined && boot < known.boot) return;
  const session: Session = {
    role,
    id,
    topics,
    boot,
    birth: message.birth ?? incarnationOf(state, from, boot),
    watching: false,
    heardNanos: out.now,
    request: confirmed,
  };
  if (known?.watching === true) state.watchers--;
  state.sessions.set(from, session);
  if (role !== undefined) register(state, from, session, out);
  notify(state, from, session, out);
}

/**
 * Numbers each boot once. A session can expire while the response with its number is still on the way. If the
 * next connect request got another number, the process would never recognise itself in a view.
 */
function incarnationOf({ incarnations }: ZooKeeperState, address: Address, boot: Boot): Incarnation {
  const key = `${address} ${boot}`;
  if (!incarnations.has(key)) incarnations.set(key, incarnations.size + 1);
  return incarnations.get(key)!;
}

function register(state: ZooKeeperState, address: Address, session: Session, out: ZooKeeperEffects): void {
  state.registeredVersion = state.directory.version + 1;
  changeDirectory(state, session, address, session.birth, out);
}

function expire(state: ZooKeeperState, address: Address, session: Session, out: ZooKeeperEffects): void {
  if (session.watching) state.watchers--;
  state.sessions.delete(address);
  out.count("zooKeeper.sessionExpired");
  if (state.config.hasConnections) out.send(address, { kind: "zkExpired", boot: session.boot });
  if (session.role !== undefined) changeDirectory(state, session, address, undefined, out);
}

/** Adds a node to the directory, or removes the node if `birth` is undefined. */
function changeDirectory(
  state: ZooKeeperState,
  { role, id }: Session,
  address: Address,
  birth: Incarnation | undefined,
  out: ZooKeeperEffects,
): void {
  const { directory } = state;
  const { gateway, engine, sequencer, storage } = directory;
  const addresses = state.isDirectorySent
    ? { gateway: [...gateway], engine: [...engine], sequencer: [...sequencer], storage: [...storage] }
    : { gateway, engine, sequencer, storage };
  state.isDirectorySent = false;
  const ofRole = addresses[role!] as (Address | undefined)[];
  // Fill the gaps explicitly, because a copy of a sparse array is not equal to the original.
  while (ofRole.length < id) ofRole.push(undefined);
  ofRole[id] = birth === undefined ? undefined : address;
  const births = withIncarnation(directory.births, address, birth);
  state.directory = { ...addresses, births, version: directory.version + 1 };
  notifyWatching(state, "node", out);
}

function add(
  state: ZooKeeperState,
  name: string | undefined,
  event: ZooKeeperEvent,
  out: ZooKeeperEffects,
): void {
  if (name !== undefined) {
    if (state.names.has(name)) return;
    state.names.add(name);
  }
  state.log.push(event);
  notifyWatching(state, event.topic, out);
}

function notifyWatching(state: ZooKeeperState, topic: Topic, out: ZooKeeperEffects): void {
  if (state.watchers === 0) return;
  for (const [address, session] of state.sessions) {
    if (session.watching && session.topics.includes(topic)) notify(state, address, session, out);
  }
}

/** Notifies a session of a change, which consumes its watch. */
function notify(state: ZooKeeperState, address: Address, session: Session, out: ZooKeeperEffects): void {
  if (session.watching) state.watchers--;
  session.watching = false;
  out.send(address, { kind: "zkNotified", boot: session.boot, birth: session.birth });
}

/** How far a session has read: a position in ZooKeeper's log and a version of the directory. */
interface Seen {
  readonly seen: number;
  readonly version: number;
}

function isBehind(state: ZooKeeperState, session: Session, { seen, version }: Seen): boolean {
  return lacksDirectory(state, session, version) || hasEvents(state, session, seen);
}

function lacksDirectory({ directory }: ZooKeeperState, { topics }: Session, version: number): boolean {
  return topics.includes("node") && version < directory.version;
}

/** Whether the log has an event on one of the session's topics at or after position `from`. */
function hasEvents({ log }: ZooKeeperState, { topics }: Session, from: number): boolean {
  for (let at = from; at < log.length; at++) if (topics.includes(log[at]!.topic)) return true;
  return false;
}

function read(
  state: ZooKeeperState,
  session: Session,
  { from, upTo, version }: Extract<BokiMessage, { kind: "zkRead" }>,
): Extract<BokiMessage, { kind: "zkEvents" }> {
  const { boot, birth, topics } = session;
  const events = state.log.slice(from, upTo).filter(({ topic }) => topics.includes(topic));
  if (lacksDirectory(state, session, version)) {
    state.isDirectorySent = true;
    events.unshift({ topic: "node", directory: state.directory });
  }
  return { kind: "zkEvents", boot, birth, from, upTo, events };
}
