/**
 * ZooKeeper, as far as Boki uses it: one totally ordered log of changes that every session reads at its own pace
 * (docs/models/boki.md, "ZooKeeper and the controller"; docs/models/boki-recovery.md, "Sessions").
 *
 * A session is notified that something has changed on the topics it watches, and of nothing else until it has listed them,
 * which renews its watch; what the list names and it does not know it reads. Changes of the node directory coalesce, because a
 * watcher reads the directory and not its changes; views, reports and commands are sequential nodes and all arrive, in order.
 *
 * A process that was not heard of for the session timeout is taken out of the directory at the next tick of ZooKeeper's clock.
 */

import type { Address, Effects, Machine } from "../../../sim/machine.ts";
import { type Nanos, SECOND } from "../../../sim/units.ts";
import type { NodeId } from "../protocol/identifiers.ts";
import type { Birth } from "../protocol/incarnations.ts";
import { withBirth } from "../protocol/incarnations.ts";
import type { BokiMessage, Boot, Directory, Role, Topic, ZooKeeperEvent } from "../protocol/messages.ts";

export interface ZooKeeperConfig {
  readonly sessionTimeoutNanos: Nanos;
}

interface Session {
  readonly role: Role | undefined;
  readonly id: NodeId;
  readonly topics: readonly Topic[];
  readonly boot: Boot;
  readonly birth: Birth;
  /** It watches; otherwise it has been notified of something and has not listed it yet. */
  watching: boolean;
  heardNanos: Nanos;
  /** Requests of this session up to this number have been carried out. */
  request: number;
}

export interface ZooKeeperState {
  readonly config: ZooKeeperConfig;
  /** Views, reports and commands; `directory` stands apart because only its latest contents matter. */
  log: ZooKeeperEvent[];
  /** Names of the nodes that exist once. */
  names: Set<string>;
  directory: Directory;
  /** It was sent as it is: the next change makes another. Thousands of nodes register before anybody reads it. */
  isDirectorySent: boolean;
  /** The version at which somebody registered last: a list names those that a session knows, and it must read the others. */
  registeredVersion: number;
  sessions: Map<Address, Session>;
  /** How many sessions watch. */
  watchers: number;
  births: number;
  checkDueNanos: Nanos;
}

type ZooKeeperEffects = Effects<BokiMessage>;

const CHECK = "checkSessions";
/** ZooKeeper's clock: sessions end at its ticks only. */
const TICK_NANOS: Nanos = 2 * SECOND;
/** It grants no session of fewer ticks, so one for shorter sessions ticks faster. */
const TICKS_PER_SESSION_MIN = 2;
/** When a tick is late by more than this share of a session, ZooKeeper stood still. */
const LATE_SHARE = 1 / 8;

export const zooKeeper: Machine<ZooKeeperConfig, ZooKeeperState, BokiMessage> = {
  start(config, out) {
    // Its clock has been ticking since before the run.
    const firstNanos = 1 + out.choose(tickNanos(config));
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
      births: 0,
      checkDueNanos: out.now + firstNanos,
    };
  },

  receive(state, from, message, out) {
    if (message.kind === "zkConnect") {
      connect(state, from, message, out);
      return;
    }
    const session = state.sessions.get(from);
    if (!isFromSession(message)) throw new Error(`ZooKeeper does not take ${message.kind}`);
    if (session === undefined) {
      out.send(from, { kind: "zkExpired", boot: message.boot });
      return;
    }
    // A late word of an earlier boot; or the connection of this one got lost, and it will try again.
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
        // What it has not read got lost, or is on its way to it: another look does no harm.
        if (lacks(state, session, message)) notify(state, from, session, out);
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
    // When ZooKeeper itself stood still, nobody's session has run out: it did not listen.
    const stoodStill = out.now > state.checkDueNanos + sessionTimeoutNanos * LATE_SHARE;
    for (const [address, session] of state.sessions) {
      if (stoodStill) session.heardNanos = out.now;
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
  // One that asks again, because the answer is late, keeps its number. One that has booted anew while its old session lives on
  // takes that session's place, and has another.
  const numbered = known?.boot === boot ? known.birth : undefined;
  const session: Session = {
    role,
    id,
    topics,
    boot,
    birth: message.birth ?? numbered ?? ++state.births,
    watching: false,
    heardNanos: out.now,
    request: confirmed,
  };
  if (known?.watching === true) state.watchers--;
  state.sessions.set(from, session);
  if (role !== undefined) register(state, from, session, out);
  notify(state, from, session, out);
}

function register(state: ZooKeeperState, address: Address, session: Session, out: ZooKeeperEffects): void {
  state.registeredVersion = state.directory.version + 1;
  changeDirectory(state, session, address, session.birth, out);
}

function expire(state: ZooKeeperState, address: Address, session: Session, out: ZooKeeperEffects): void {
  if (session.watching) state.watchers--;
  state.sessions.delete(address);
  out.count("zooKeeper.sessionExpired");
  if (session.role !== undefined) changeDirectory(state, session, address, undefined, out);
}

/** `birth`: undefined of a node that leaves. */
function changeDirectory(
  state: ZooKeeperState,
  { role, id }: Session,
  address: Address,
  birth: Birth | undefined,
  out: ZooKeeperEffects,
): void {
  const { directory } = state;
  const { gateway, engine, sequencer, storage } = directory;
  const addresses = state.isDirectorySent
    ? { gateway: [...gateway], engine: [...engine], sequencer: [...sequencer], storage: [...storage] }
    : { gateway, engine, sequencer, storage };
  state.isDirectorySent = false;
  const ofRole = addresses[role!] as (Address | undefined)[];
  // A list with holes is another one once it was copied.
  while (ofRole.length < id) ofRole.push(undefined);
  ofRole[id] = birth === undefined ? undefined : address;
  const births = withBirth(directory.births, address, birth);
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

/** Tells a session that there is something to look at. Its watch is spent thereby. */
function notify(state: ZooKeeperState, address: Address, session: Session, out: ZooKeeperEffects): void {
  if (session.watching) state.watchers--;
  session.watching = false;
  out.send(address, { kind: "zkNotified", boot: session.boot, birth: session.birth });
}

/** What a session has seen: ZooKeeper's log up to a place, and a version of the directory. */
interface Seen {
  readonly seen: number;
  readonly version: number;
}

function lacks(state: ZooKeeperState, session: Session, { seen, version }: Seen): boolean {
  return lacksDirectory(state, session, version) || hasEvents(state, session, seen);
}

function lacksDirectory({ directory }: ZooKeeperState, { topics }: Session, version: number): boolean {
  return topics.includes("node") && version < directory.version;
}

/** Whether ZooKeeper's log has anything for a session from a place on. */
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
