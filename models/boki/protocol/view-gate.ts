/**
 * The view handling that all log nodes share: follows the view events from ZooKeeper, and holds messages for
 * a future view until that view is installed (docs/models/boki.md, "Messages"). Nodes install a view at
 * different times, so a node can receive messages for a view that it does not know yet.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address, Effects } from "../../../sim/machine.ts";
import type { ViewId } from "./identifiers.ts";
import type {
  BokiMessage,
  Directory,
  FromZooKeeper,
  Held,
  NodeConfig,
  Role,
  ZooKeeperEvent,
} from "./messages.ts";
import { Mutation } from "./mutations.ts";
import type { Observation } from "./observations.ts";
import { isMember, type MemberRole, type View } from "./view.ts";
import {
  handleZooKeeper,
  openSession,
  ping,
  reportAbort,
  type ZooKeeperSession,
} from "./zookeeper-session.ts";

type FinalizeEvent = Extract<ZooKeeperEvent, { phase: "finalize" }>;

/** The view-related part of a node's state. */
export interface ViewGate {
  readonly role: Role;
  readonly session: ZooKeeperSession;
  /** The current view. It is undefined before the first view, when every view counts as a future view. */
  view: View | undefined;
  /** All views so far, by id. */
  views: Map<ViewId, View>;
  /** The phase of the current view, as last seen by this node. */
  phase: "normal" | "frozen" | "finalized";
  held: Held[];
  /** The reason for which the process aborted. An aborted process ignores all messages and timers. */
  aborted: string | undefined;
}

/** A role's handlers for view events. They are called in ZooKeeper's order. */
export interface ViewHandlers {
  install(view: View): void;
  freeze(view: View): void;
  finalize(view: View, event: FinalizeEvent): void;
  /** Called when the node directory changes. */
  directoryChanged?(): void;
}

/** Opens a node's ZooKeeper session and returns its initial view state. */
export function beforeAnyView(
  role: Role,
  config: NodeConfig,
  out: Effects<BokiMessage>,
  topics: readonly ("node" | "view")[] = ["node", "view"],
): ViewGate {
  const { zooKeeper, sessionTimeoutNanos, id, defects } = config;
  return {
    role,
    session: openSession({ zooKeeper, sessionTimeoutNanos, role, id, topics, defects }, out),
    view: undefined,
    views: new Map(),
    phase: "normal",
    held: [],
    aborted: undefined,
  };
}

export function directoryOf(gate: ViewGate): Directory | undefined {
  return gate.session.directory;
}

/** Whether this incarnation of the node is a member of the view. */
export function belongsTo(gate: ViewGate, role: MemberRole, view: View): boolean {
  return isMember(view, role, gate.session.id, gate.session.birth);
}

/** Handles a message from ZooKeeper, and calls the role's handler for each new event. */
export function followZooKeeper(
  gate: ViewGate,
  message: FromZooKeeper,
  handlers: ViewHandlers,
  out: Effects<BokiMessage>,
): void {
  handleZooKeeper(gate.session, message, (event) => followEvent(gate, event, handlers, out), out);
  if (gate.session.lost !== undefined) abort(gate, gate.session.lost, out);
}

/** Handles the ping timer of a node's ZooKeeper session. */
export function keepSession(gate: ViewGate, out: Effects<BokiMessage>): void {
  ping(gate.session, out);
  if (gate.session.lost !== undefined) abort(gate, gate.session.lost, out);
}

function followEvent(
  gate: ViewGate,
  event: ZooKeeperEvent,
  handlers: ViewHandlers,
  out: Effects<BokiMessage>,
): void {
  if (gate.aborted !== undefined) return;
  if (event.topic === "node") {
    handlers.directoryChanged?.();
    return;
  }
  if (event.topic !== "view") return;
  const viewId = event.phase === "new" ? event.view.viewId : event.viewId;
  out.observe?.({
    kind: "viewEvent",
    role: gate.role,
    node: gate.session.id,
    viewId,
    event,
  } satisfies Observation);
  switch (event.phase) {
    case "new":
      gate.views.set(viewId, event.view);
      gate.view = event.view;
      gate.phase = "normal";
      handlers.install(event.view);
      return;
    case "freeze":
      gate.phase = "frozen";
      handlers.freeze(gate.views.get(viewId)!);
      return;
    case "finalize":
      gate.phase = "finalized";
      handlers.finalize(gate.views.get(viewId)!, event);
      return;
  }
}

/** Holds a message if its view is not installed yet. Returns true if the message was held. */
export function holdIfFutureView(
  gate: ViewGate,
  view: ViewId,
  from: Address,
  message: BokiMessage,
  mutation: number,
): boolean {
  if (gate.view !== undefined && view <= gate.view.viewId) return false;
  gate.held.push({ view, from, message });
  if (mutation === Mutation.futureDropped) gate.held.pop();
  return true;
}

/** Removes and returns the messages held for a view, in arrival order. */
export function releaseHeld(gate: ViewGate, view: ViewId, out: Effects<BokiMessage>): Held[] {
  if (gate.held.length === 0) return [];
  const released = gate.held.filter((held) => held.view === view);
  if (released.length > 0) out.count(`${gate.role}.heldReleased`, released.length);
  gate.held = gate.held.filter((held) => held.view > view);
  return released;
}

/**
 * Stops the process, like a fatal assertion in the released code. It stops pinging, so its ZooKeeper session
 * expires.
 */
export function abort(gate: ViewGate, reason: string, out: Effects<BokiMessage>): void {
  if (gate.aborted !== undefined) return;
  gate.aborted = reason;
  gate.held = [];
  reportAbort(gate.session, reason, out);
}
