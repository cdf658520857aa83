/**
 * A process's session with ZooKeeper, as its client library keeps it (docs/models/boki-recovery.md, "Sessions").
 *
 * Whatever is new takes three round trips: ZooKeeper notifies the session, which lists what it watches, and reads what the list
 * has that it does not know. It may list again while it still reads.
 *
 * The session reads ZooKeeper's log in order, keeps itself alive, and carries out what the process wants created, once and in
 * order, whatever gets lost on the way: a ping says how far the session has read, and requests that nobody confirmed go again
 * with it. A session that was not heard of for too long expires, and its process connects anew, with the same memory.
 */

import type { Address, Effects } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { NodeId } from "./identifiers.ts";
import type { Birth } from "./incarnations.ts";
import type { BokiMessage, Boot, Directory, FromZooKeeper, Role, Topic, ZooKeeperEvent } from "./messages.ts";

export interface ZooKeeperSession {
  readonly zooKeeper: Address;
  readonly role: Role | undefined;
  readonly id: NodeId;
  readonly topics: readonly Topic[];
  readonly pingNanos: Nanos;
  /** What ZooKeeper sends to an earlier boot of this process, and may still be on its way, is none of this one's business. */
  readonly boot: Boot;
  /** Which life of the process this is; undefined until ZooKeeper has answered for the first time. */
  birth: Birth | undefined;
  /** The place in ZooKeeper's log before which everything has been read. */
  seen: number;
  /** The place before which everything has been read or asked for. */
  asked: number;
  directory: Directory | undefined;
  requests: number;
  /** Requests without a confirmation, in order. */
  open: Extract<BokiMessage, { kind: "zkCreate" }>[];
}

export type ZooKeeperEffects = Effects<BokiMessage>;

/** The session's timer in every process that has one. */
export const PING = "zkPing";

/** A client pings three times per session timeout, as ZooKeeper's does. */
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
  // Processes do not start at the same moment, nor do they ping together.
  out.setTimer(PING, 1 + out.choose(session.pingNanos));
  return session;
}

function connect(session: ZooKeeperSession, out: ZooKeeperEffects): void {
  const { role, id, topics, birth, boot } = session;
  const confirmed = session.requests - session.open.length;
  out.send(session.zooKeeper, { kind: "zkConnect", boot, role, id, topics, birth, confirmed });
}

/** Has ZooKeeper add something to its log. `name`: at most once, whoever asks. */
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

/** Takes in what ZooKeeper sends; `handle` is called for each new event, in order, with the directory up to date. */
export function takeZooKeeper(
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
      if (directory !== undefined) takeDirectory(session, directory, handle);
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
        if (event.topic === "node") takeDirectory(session, event.directory, handle);
        else if (isNext) handle(event);
      }
      // It follows something that got lost, or part of it had been read.
      if (session.seen < upTo) read(session, session.seen, upTo, out);
      return;
    }
  }
}

function takeDirectory(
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

/** The version of the directory that a session knows. */
function versionOf({ directory }: ZooKeeperSession): number {
  return directory?.version ?? -1;
}

/** The session's timer has expired. */
export function ping(session: ZooKeeperSession, out: ZooKeeperEffects): void {
  const { zooKeeper, seen, birth, boot } = session;
  // What was asked for and has not come may be lost.
  session.asked = seen;
  if (birth === undefined) connect(session, out);
  else out.send(zooKeeper, { kind: "zkPing", boot, seen, version: versionOf(session) });
  for (const request of session.open) out.send(zooKeeper, request);
  out.setTimer(PING, session.pingNanos);
}
