/**
 * The client side of a ZooKeeper session (docs/models/boki-recovery.md, "Sessions").
 *
 * A change reaches the process in three steps: ZooKeeper sends a notification, the session lists its topics,
 * and the session reads the new events. A list may overlap with an earlier read.
 *
 * The session delivers events in order and applies create requests exactly once and in order, even if
 * messages are lost. Each ping reports how far the session has read, and unconfirmed requests are
 * retransmitted with it. If the session expires, the process reconnects and keeps its state.
 */

import { jitter } from "../../../sim/explore/abstraction.ts";
import type { Address, Effects } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { NodeId } from "./identifiers.ts";
import type { Incarnation } from "./incarnations.ts";
import type { BokiMessage, Boot, Directory, FromZooKeeper, Role, Topic, ZooKeeperEvent } from "./messages.ts";

export interface ZooKeeperSession {
  readonly zooKeeper: Address;
  readonly role: Role | undefined;
  readonly id: NodeId;
  readonly topics: readonly Topic[];
  readonly pingNanos: Nanos;
  /** Identifies this boot, so that late messages for an earlier boot are ignored. */
  readonly boot: Boot;
  /** The process's incarnation. It is undefined until ZooKeeper first responds. */
  birth: Incarnation | undefined;
  /** The position in ZooKeeper's log before which all events have been read. */
  seen: number;
  /** The position before which all events have been read or requested. */
  asked: number;
  directory: Directory | undefined;
  requests: number;
  /** The unconfirmed create requests, in order. */
  open: Extract<BokiMessage, { kind: "zkCreate" }>[];
}

export type ZooKeeperEffects = Effects<BokiMessage>;

/** The name of the ping timer. */
export const PING = "zkPing";

/** Like ZooKeeper's client library, a session pings three times per session timeout. */
const PINGS_PER_TIMEOUT = 3;

export interface SessionOptions {
  readonly zooKeeper: Address;
  readonly sessionTimeoutNanos: Nanos;
  readonly role: Role | undefined;
  readonly id: NodeId;
  readonly topics: readonly Topic[];
}

export function openSession(options: SessionOptions, out: ZooKeeperEffects): ZooKeeperSession {
  const { zooKeeper, role, id, topics, sessionTimeoutNanos } = options;
  const session: ZooKeeperSession = {
    zooKeeper,
    role,
    id,
    topics,
    boot: out.now,
    pingNanos: Math.ceil(sessionTimeoutNanos / PINGS_PER_TIMEOUT),
    birth: undefined,
    seen: 0,
    asked: 0,
    directory: undefined,
    requests: 0,
    open: [],
  };
  connect(session, out);
  // Real processes start at different times, so the first ping has a random phase.
  out.setTimer(PING, 1 + jitter(out, session.pingNanos));
  return session;
}

function connect(session: ZooKeeperSession, out: ZooKeeperEffects): void {
  const { role, id, topics, birth, boot } = session;
  const confirmed = session.requests - session.open.length;
  out.send(session.zooKeeper, { kind: "zkConnect", boot, role, id, topics, birth, confirmed });
}

/**
 * Requests that ZooKeeper append an event to its log. An event with a `name` is appended at most once, across
 * all sessions.
 */
export function create(
  session: ZooKeeperSession,
  event: ZooKeeperEvent,
  name: string | undefined,
  out: ZooKeeperEffects,
): void {
  const request = { kind: "zkCreate", boot: session.boot, request: ++session.requests, name, event } as const;
  session.open.push(request);
  out.send(session.zooKeeper, request);
}

/**
 * Handles a message from ZooKeeper. Calls `handle` for each new event in order, after updating the directory.
 */
export function handleZooKeeper(
  session: ZooKeeperSession,
  message: FromZooKeeper,
  handle: (event: ZooKeeperEvent) => void,
  out: ZooKeeperEffects,
): void {
  if (message.boot !== session.boot) return;
  switch (message.kind) {
    case "zkExpired":
      session.asked = session.seen;
      connect(session, out);
      for (const request of session.open) out.send(session.zooKeeper, request);
      return;
    case "zkCreated":
      session.open = session.open.filter(({ request }) => request > message.request);
      return;
    case "zkNotified":
      session.birth ??= message.birth;
      out.send(session.zooKeeper, {
        kind: "zkList",
        boot: session.boot,
        seen: session.asked,
        version: versionOf(session),
      });
      return;
    case "zkListed": {
      const { directory, isNew, upTo } = message;
      if (directory !== undefined) updateDirectory(session, directory, handle);
      if (isNew) read(session, session.asked, upTo, out);
      return;
    }
    case "zkEvents": {
      const { birth, from, upTo, events } = message;
      session.birth ??= birth;
      const isNext = from === session.seen;
      if (isNext) session.seen = upTo;
      session.asked = Math.max(session.asked, session.seen);
      for (const event of events) {
        if (event.topic === "node") updateDirectory(session, event.directory, handle);
        else if (isNext) handle(event);
      }
      // The response did not start at `seen`, because an earlier one was lost or overlapped it. Read the
      // range again.
      if (session.seen < upTo) read(session, session.seen, upTo, out);
      return;
    }
  }
}

function updateDirectory(
  session: ZooKeeperSession,
  directory: Directory,
  handle: (event: ZooKeeperEvent) => void,
): void {
  if (directory.version <= versionOf(session)) return;
  session.directory = directory;
  handle({ topic: "node", directory });
}

function read(session: ZooKeeperSession, from: number, upTo: number, out: ZooKeeperEffects): void {
  const { zooKeeper, boot } = session;
  session.asked = Math.max(from, upTo);
  out.send(zooKeeper, { kind: "zkRead", boot, from, upTo: session.asked, version: versionOf(session) });
}

/** Returns the version of the session's copy of the directory, or -1. */
function versionOf({ directory }: ZooKeeperSession): number {
  return directory?.version ?? -1;
}

/** Handles the ping timer: pings or reconnects, and retransmits the unconfirmed requests. */
export function ping(session: ZooKeeperSession, out: ZooKeeperEffects): void {
  const { zooKeeper, seen, birth, boot } = session;
  // Outstanding reads may have been lost, so allow them to be requested again.
  session.asked = seen;
  if (birth === undefined) connect(session, out);
  else out.send(zooKeeper, { kind: "zkPing", boot, seen, version: versionOf(session) });
  for (const request of session.open) out.send(zooKeeper, request);
  out.setTimer(PING, session.pingNanos);
}
