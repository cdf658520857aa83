/**
 * The core's stand-in for ZooKeeper and the operator. Like control/zookeeper.ts, it keeps one ordered log and
 * creates each name once. It differs in order to save states: it pushes each event in one message instead of
 * five, sends a process only the events that the process acts on, and has no clock.
 */

import type { Address, Closed, Effects, Machine } from "../../../sim/machine.ts";
import type { NodeId } from "../protocol/identifiers.ts";
import { type Incarnation, type Incarnations, withIncarnation } from "../protocol/incarnations.ts";
import type { BokiMessage, Boot, Directory, Role, ZooKeeperEvent } from "../protocol/messages.ts";
import type { View } from "../protocol/view.ts";
import type { CoreSettings } from "./settings.ts";

/** A process that has a session. The controller has no role. */
export interface Participant {
  readonly address: Address;
  readonly role: Role | undefined;
  readonly id: NodeId;
}

/** The cluster at the end of start-up, which is where exploration begins. */
export interface Cluster {
  readonly settings: CoreSettings;
  readonly firstView: View;
  /** In ascending order of address. */
  readonly participants: readonly Participant[];
}

interface Session extends Participant {
  boot: Boot;
  birth: Incarnation;
  isExpired: boolean;
}

export interface OrderedLogState {
  readonly settings: CoreSettings;
  /** Unlike the real log, it also holds the versions of the directory. */
  log: ZooKeeperEvent[];
  names: Set<string>;
  sessions: Session[];
}

type Out = Effects<BokiMessage | Closed>;

export const FIRST_BIRTH: Incarnation = 1;

export const orderedLog: Machine<Cluster, OrderedLogState, BokiMessage | Closed> = {
  start(cluster, out) {
    const state = initialState(cluster);
    for (const session of state.sessions) watch(state, session, out);
    requestReconfiguration(state, cluster.firstView, out);
    return state;
  },

  receive(state, from, message, out) {
    const session = state.sessions.find(({ address }) => address === from)!;
    switch (message.kind) {
      case "closed":
        session.isExpired = true;
        publishDirectory(state, out);
        return;
      case "zkConnect":
        if (message.boot > session.boot) {
          session.boot = message.boot;
          session.birth++;
          session.isExpired = false;
          watch(state, session, out);
          if (session.role !== undefined) publishDirectory(state, out);
        }
        // The backlog is one message, because a restarted controller must read all of it before it decides.
        push(state, session, 0, out);
        return;
      case "zkPing":
        push(state, session, message.seen, out);
        return;
      case "zkRead":
        push(state, session, message.from, out);
        return;
      case "zkCreate": {
        const { name, event } = message;
        if (state.names.has(name!)) return;
        state.names.add(name!);
        append(state, event, out);
        if (event.topic === "view" && event.phase === "new") requestReconfiguration(state, event.view, out);
        eraseUsedReports(state);
        return;
      }
      default:
        throw new Error(`ZooKeeper received an unexpected message: ${message.kind}`);
    }
  },

  timeout() {},
};

/** Returns the message that brings a process from its first boot to the end of start-up. */
export function startUpMessage(cluster: Cluster, address: Address): BokiMessage {
  const state = initialState(cluster);
  return eventsFrom(state, state.sessions.find((session) => session.address === address)!, 0);
}

function initialState({ settings, firstView, participants }: Cluster): OrderedLogState {
  const sessions = participants.map((each) => ({ ...each, boot: 0, birth: FIRST_BIRTH, isExpired: false }));
  const log: ZooKeeperEvent[] = [
    { topic: "node", directory: directoryOf(sessions, 0) },
    { topic: "view", phase: "new", view: firstView },
  ];
  return { settings, log, names: new Set(), sessions };
}

/** Without a spare, the controller has to wait for a crashed node to restart, so expiry would change nothing. */
function watch({ settings }: OrderedLogState, { role, address }: Session, out: Out): void {
  if (role === "sequencer" && settings.spareSequencers > 0) out.watch(address);
}

/** Issues the operator's command. Its delivery to the controller can take any time, so it needs no timer. */
function requestReconfiguration(state: OrderedLogState, { viewId }: View, out: Out): void {
  if (viewId < state.settings.reconfigurations)
    append(state, { topic: "command", command: "reconfigure", sequencers: undefined }, out);
}

/**
 * Erases the contents of the seal reports of finalized views, so that their order does not keep states apart.
 * A controller that reads them again also reads the `finalize` event in the same message.
 */
function eraseUsedReports(state: OrderedLogState): void {
  state.log = state.log.map((event) =>
    event.topic === "seal" && state.names.has(`finalize ${event.viewId}`)
      ? { ...event, sequencer: 0, logs: [] }
      : event,
  );
}

function publishDirectory(state: OrderedLogState, out: Out): void {
  const version = state.log.filter(({ topic }) => topic === "node").length;
  append(state, { topic: "node", directory: directoryOf(state.sessions, version) }, out);
}

function append(state: OrderedLogState, event: ZooKeeperEvent, out: Out): void {
  state.log.push(event);
  for (const session of state.sessions) {
    if (!session.isExpired && concerns(state, session, event))
      push(state, session, eventsOf(state, session).length - 1, out);
  }
}

function push(state: OrderedLogState, session: Session, from: number, out: Out): void {
  if (from < eventsOf(state, session).length) out.send(session.address, eventsFrom(state, session, from));
}

/** Positions count only the events that concern the session. */
function eventsFrom(state: OrderedLogState, session: Session, from: number): BokiMessage {
  const { boot, birth } = session;
  const events = eventsOf(state, session);
  return { kind: "zkEvents", boot, birth, from, upTo: events.length, events: events.slice(from) };
}

const eventsOf = (state: OrderedLogState, session: Session): ZooKeeperEvent[] =>
  state.log.filter((event) => concerns(state, session, event));

function concerns({ settings }: OrderedLogState, { role }: Session, event: ZooKeeperEvent): boolean {
  if (role === undefined) return true;
  // Nodes use the directory only for addresses, which never change.
  if (event.topic === "node") return event.directory.version === 0;
  if (event.topic !== "view") return false;
  if (role === "engine")
    return event.phase === "new" && (event.view.viewId === 0 || settings.laterRecords > 0);
  return role === "sequencer" || event.phase !== "freeze";
}

function directoryOf(sessions: readonly Session[], version: number): Directory {
  const online = ({ isExpired }: Session, value: number) => (isExpired ? undefined : value);
  // Node ids start at 1.
  const addressesOf = (role: Role) => [
    undefined,
    ...sessions.filter((each) => each.role === role).map((each) => online(each, each.address)),
  ];
  // ZooKeeper has address 0. Filling that slot keeps the table from being sparse.
  let births: Incarnations = withIncarnation([], 0, undefined);
  for (const each of sessions) births = withIncarnation(births, each.address, online(each, each.birth));
  return {
    version,
    gateway: [],
    engine: addressesOf("engine"),
    sequencer: addressesOf("sequencer"),
    storage: addressesOf("storage"),
    births,
  };
}
