/**
 * Viewstamped Replication with view changes and state transfer, after Liskov and Cowling, "Viewstamped
 * Replication Revisited", 2012.
 *
 * `truncatesBeforeTransfer`: Vanlightly's TLA+ analysis of that paper, part 3, 2022,
 * https://jack-vanlightly.com/analyses/2022/12/28/paper-vr-revisited-state-transfer-part-3. A replica that
 * learns of a later view truncates its log to its commit number, joins the view, and requests the rest of the
 * log. If another view change begins before the response arrives, the short log can win, and committed
 * operations are lost. In the corrected version, the replica keeps its log and its view until the response
 * arrives.
 *
 * Replicas do not crash, and vr-recovery.ts adds recovery. A `prepare` without operations stands for the
 * paper's `commit` message.
 */

import { type Address, type Effects, type Machine, MILLISECOND, type Nanos } from "bokisim/kernel";
import {
  always,
  askAll,
  count,
  defineSystem,
  type OperationResult,
  ok,
  replyTo,
  type Step,
  time,
  unknown,
} from "bokisim/system";

/** The part of the primary's log that follows its first `after` operations. */
interface LogSuffix {
  readonly kind: "prepare" | "newState" | "startView";
  readonly view: number;
  readonly after: number;
  readonly operations: readonly number[];
  readonly commitNumber: number;
}

interface DoViewChange {
  readonly kind: "doViewChange";
  readonly view: number;
  readonly lastNormalView: number;
  readonly log: readonly number[];
  readonly commitNumber: number;
}

type PeerMessage =
  | LogSuffix
  | DoViewChange
  | { readonly kind: "prepareOk" | "getState"; readonly view: number; readonly opNumber: number }
  | { readonly kind: "startViewChange"; readonly view: number };

export type Message =
  { readonly kind: "request"; readonly operation: number } | { readonly kind: "reply" } | PeerMessage;
type Out = Effects<Message>;

export interface Config {
  readonly replicas: readonly Address[];
  readonly viewTimeout: Nanos;
  readonly mutation: string | undefined;
}

export interface Replica {
  readonly config: Config;
  view: number;
  /** The status is normal if this equals `view`. Otherwise a view change is in progress. */
  lastNormalView: number;
  log: number[];
  commitNumber: number;
  /** The remaining fields are cleared in each view. */
  startViewChanges: Address[];
  doViewChanges: Record<Address, DoViewChange>;
  prepared: Record<Address, number>;
  waiting: { readonly opNumber: number; readonly client: Address; readonly reply: Message }[];
}

export const replica: Machine<Config, Replica, Message> = {
  start(config, out) {
    const state: Replica = {
      config,
      view: 0,
      lastNormalView: 0,
      log: [],
      commitNumber: 0,
      startViewChanges: [],
      doViewChanges: {},
      prepared: {},
      waiting: [],
    };
    resetTimer(state, out);
    return state;
  },

  receive(state, from, message, out) {
    if (message.kind === "request") {
      if (!isActivePrimary(state, out.self)) return;
      const opNumber = state.log.push(message.operation);
      state.waiting.push({ opNumber, client: from, reply: replyTo(message, { kind: "reply" }) });
      sendToPeers(state, suffixOf(state, "prepare", opNumber - 1), out);
    } else if (message.kind !== "reply" && message.view >= state.view) {
      onPeerMessage(state, from, message, out);
    }
  },

  timeout(state, _timer, out) {
    if (isActivePrimary(state, out.self)) {
      sendToPeers(state, suffixOf(state, "prepare", state.log.length), out);
      resetTimer(state, out);
    } else {
      startViewChange(state, state.view + 1, out);
    }
  },
};

function onPeerMessage(state: Replica, from: Address, message: PeerMessage, out: Out): void {
  const { view } = message;
  switch (message.kind) {
    case "prepare":
    case "newState":
    case "startView":
      onLogSuffix(state, from, message, out);
      return;
    case "prepareOk":
      state.prepared[from] = Math.max(state.prepared[from] ?? 0, message.opNumber);
      advanceCommitNumber(state, out);
      return;
    case "getState":
      out.send(from, suffixOf(state, "newState", message.opNumber));
      return;
    case "startViewChange":
      if (view > state.view) startViewChange(state, view, out);
      if (state.lastNormalView === view || state.startViewChanges.includes(from)) return;
      if (state.startViewChanges.push(from) === peersInQuorum(state) && primaryOf(state) !== out.self) {
        out.send(primaryOf(state), doViewChangeOf(state));
      }
      return;
    case "doViewChange":
      if (view > state.view) startViewChange(state, view, out);
      if (state.lastNormalView === view) return;
      state.doViewChanges[from] = message;
      if (Object.keys(state.doViewChanges).length >= peersInQuorum(state)) startView(state, out);
      return;
  }
}

function onLogSuffix(state: Replica, primary: Address, message: LogSuffix, out: Out): void {
  const { view, after, operations } = message;
  if (state.lastNormalView < view) {
    if (message.kind === "prepare") {
      if (view > state.view && state.config.mutation === "truncatesBeforeTransfer") {
        enterNormalView(state, view, state.log.slice(0, state.commitNumber), out);
      }
      // The view change may have replaced any operation after the commit number.
      out.send(primary, { kind: "getState", view, opNumber: state.commitNumber });
      return;
    }
    enterNormalView(state, view, state.log.slice(0, after), out);
  }
  resetTimer(state, out);
  if (after > state.log.length) {
    out.send(primary, { kind: "getState", view, opNumber: state.log.length });
    return;
  }
  state.log.push(...operations.slice(state.log.length - after));
  state.commitNumber = Math.max(state.commitNumber, message.commitNumber);
  out.send(primary, { kind: "prepareOk", view, opNumber: state.log.length });
}

function advanceCommitNumber(state: Replica, out: Out): void {
  const inQuorum = Object.values(state.prepared).sort((a, b) => b - a)[peersInQuorum(state) - 1] ?? 0;
  state.commitNumber = Math.max(state.commitNumber, inQuorum);
  for (const { opNumber, client, reply } of state.waiting) {
    if (opNumber <= state.commitNumber) out.send(client, reply);
  }
  state.waiting = state.waiting.filter(({ opNumber }) => opNumber > state.commitNumber);
}

function startViewChange(state: Replica, view: number, out: Out): void {
  enterView(state, view, out);
  sendToPeers(state, { kind: "startViewChange", view }, out);
}

function startView(state: Replica, out: Out): void {
  const quorum = [doViewChangeOf(state), ...Object.values(state.doViewChanges)];
  const { log } = quorum.sort(
    (a, b) => b.lastNormalView - a.lastNormalView || b.log.length - a.log.length,
  )[0]!;
  enterNormalView(state, state.view, [...log], out);
  state.commitNumber = Math.max(...quorum.map(({ commitNumber }) => commitNumber));
  sendToPeers(state, suffixOf(state, "startView", 0), out);
}

export function enterNormalView(state: Replica, view: number, log: number[], out: Out): void {
  state.lastNormalView = view;
  state.log = log;
  enterView(state, view, out);
}

function enterView(state: Replica, view: number, out: Out): void {
  state.view = view;
  state.startViewChanges = [];
  state.doViewChanges = {};
  state.prepared = {};
  state.waiting = [];
  resetTimer(state, out);
}

/** One timer serves as the primary's heartbeat and as the other replicas' failure detector. */
function resetTimer(state: Replica, out: Out): void {
  const { viewTimeout } = state.config;
  out.setTimer("idle", isActivePrimary(state, out.self) ? Math.ceil(viewTimeout / 3) : viewTimeout);
}

function sendToPeers({ config }: Replica, message: PeerMessage, out: Out): void {
  for (const address of config.replicas) {
    if (address !== out.self) out.send(address, message);
  }
}

function suffixOf({ view, log, commitNumber }: Replica, kind: LogSuffix["kind"], after: number): LogSuffix {
  return { kind, view, after, operations: log.slice(after), commitNumber };
}

function doViewChangeOf({ view, lastNormalView, log, commitNumber }: Replica): DoViewChange {
  return { kind: "doViewChange", view, lastNormalView, log: [...log], commitNumber };
}

const primaryOf = ({ config: { replicas }, view }: Replica): Address => replicas[view % replicas.length]!;
export const peersInQuorum = ({ config }: Replica): number => Math.floor(config.replicas.length / 2);
export const isActivePrimary = (state: Replica, self: Address): boolean =>
  state.lastNormalView === state.view && primaryOf(state) === self;

export function* request(topology: Config, id: number): Step<OperationResult> {
  const requests = topology.replicas.map((to) => ({ to, message: { kind: "request", operation: id } }));
  const replies = yield* askAll(requests, topology.viewTimeout, 1);
  return replies.some((reply) => reply !== undefined) ? ok() : unknown();
}

export const DURABILITY = "a primary has the operations committed in its own and earlier views";

export function checkDurability(
  all: readonly { readonly name: string; readonly address: Address; readonly state: Replica }[],
): true | string {
  for (const { name, address, state: primary } of all) {
    if (!isActivePrimary(primary, address)) continue;
    for (const { state } of all) {
      const last = state.commitNumber - 1;
      if (state.lastNormalView > primary.view || last < 0) continue;
      if (last >= primary.log.length || primary.log[last] !== state.log[last])
        return `${name} has lost operation ${last + 1}`;
    }
  }
  return true;
}

export default defineSystem({
  name: "bugs-vr",
  summary: "Viewstamped Replication with view changes and state transfer",
  settings: {
    replicas: count(3, "The number of replicas.", { min: 3, fuzzValues: [3, 5] }),
    viewTimeout: time(500 * MILLISECOND, "How long a replica waits for the primary or for a view change."),
  },
  build({ settings, mutation, add }): Config {
    const replicas: Address[] = [];
    const config = { replicas, viewTimeout: settings.viewTimeout, mutation };
    for (let i = 0; i < settings.replicas; i++) replicas.push(add("replica", { machine: replica, config }));
    return config;
  },
  operations: {
    request: {
      description: "Sends an operation to every replica, and waits until a primary has committed it.",
      run: ({ topology, id }) => request(topology, id),
    },
  },
  invariants: { durability: always(DURABILITY, { replica }, ({ replica: all }) => checkDurability(all)) },
  mutations: {
    truncatesBeforeTransfer:
      "a replica truncates its log and joins a later view before it has received that view's log",
  },
});
