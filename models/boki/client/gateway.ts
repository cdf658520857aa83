/**
 * The gateway: the entry point for external function calls (docs/models/boki.md, "Calls"). It numbers each
 * call, dispatches it to an engine (round-robin as in the paper's experiments, or at random), and returns the
 * output to the client. It does not limit the calls in flight. Calls that arrive before any engine is known
 * are queued.
 *
 * An engine outside the view accepts no appends, so the gateway uses only the view's engines while at least
 * one of them is online. If an engine leaves the directory or restarts, the gateway fails that engine's calls
 * with the error `lost` (docs/models/boki-recovery.md, "Failures").
 */

import type { Address, Effects, Machine } from "../../../sim/machine.ts";
import { BALANCING } from "../../system/design/balancing.ts";
import { designOf } from "../../system/design/designs.ts";
import { firstNumber } from "../../system/first-number.ts";
import { onlineOf } from "../control/membership.ts";
import type { BokiConfig } from "../protocol/config.ts";
import { join, type NodeId } from "../protocol/identifiers.ts";
import type { Incarnation } from "../protocol/incarnations.ts";
import { incarnationAt } from "../protocol/incarnations.ts";
import type { BokiMessage, CallId, NodeConfig } from "../protocol/messages.ts";
import { isMember, type View } from "../protocol/view.ts";
import {
  abortIfLost,
  handleZooKeeper,
  openSession,
  ping,
  type ZooKeeperSession,
} from "../protocol/zookeeper-session.ts";

export interface GatewayConfig extends NodeConfig {
  readonly balancing: BokiConfig["gatewayBalancing"];
}

/** A call that was dispatched and has not completed. */
interface OpenCall {
  readonly client: Address;
  readonly request: number;
  /** The engine that runs the call, and that engine's incarnation at dispatch. */
  readonly engine: Address;
  readonly birth: Incarnation | undefined;
}

export interface GatewayState {
  readonly config: GatewayConfig;
  readonly session: ZooKeeperSession;
  view: View | undefined;
  /** The engines that calls are dispatched to. */
  engines: Address[];
  /** The number of each of `engines`, and how many of `calls` it has. */
  nodes: NodeId[];
  loads: number[];
  calls: Map<CallId, OpenCall>;
  nextCall: number;
  /**
   * The round-robin position of each client. A client stands for one function, and the released gateway
   * balances each function separately.
   */
  turns: Map<Address, number>;
  early: { readonly from: Address; readonly message: Extract<BokiMessage, { kind: "request" }> }[];
}

export const gateway: Machine<GatewayConfig, GatewayState, BokiMessage> = {
  start(config, out) {
    const session = openSession({ ...config, role: "gateway", topics: ["node", "view"] }, out);
    // Each incarnation numbers its calls from a different start, so a late output for an earlier incarnation
    // matches no call.
    const nextCall = firstNumber(out.now);
    return {
      config,
      session,
      view: undefined,
      engines: [],
      nodes: [],
      loads: [],
      calls: new Map(),
      nextCall,
      turns: new Map(),
      early: [],
    };
  },

  receive(state, from, message, out) {
    if (state.session.lost !== undefined) return;
    switch (message.kind) {
      case "zkNotified":
      case "zkListed":
      case "zkEvents":
      case "zkCreated":
      case "zkPong":
      case "zkExpired":
        handleZooKeeper(
          state.session,
          message,
          (event) => {
            if (event.topic === "view" && event.phase === "new") state.view = event.view;
          },
          out,
        );
        if (abortIfLost(state.session, out)) return;
        if (message.kind === "zkEvents" || message.kind === "zkListed") updateEngines(state, out);
        return;
      case "request":
        if (state.engines.length === 0) state.early.push({ from, message });
        else dispatch(state, from, message, out);
        return;
      case "complete": {
        const call = state.calls.get(message.call);
        if (call === undefined) {
          out.count("gateway.unknownCall");
          return;
        }
        state.calls.delete(message.call);
        addLoad(state, call.engine, -1);
        out.send(call.client, { kind: "reply", request: call.request, output: message.output });
        return;
      }
      default:
        throw new Error(`the gateway received an unexpected message: ${message.kind}`);
    }
  },

  timeout(state, _timer, out) {
    ping(state.session, out);
    abortIfLost(state.session, out);
  },
};

function updateEngines(state: GatewayState, out: Effects<BokiMessage>): void {
  const { session, view } = state;
  if (session.directory === undefined) return;
  const { engine, births } = session.directory;
  const online = onlineOf(engine);
  const { noFailureDetection } = state.config.defects;
  const members = online.filter((id) => {
    if (view === undefined) return false;
    // The released code treats a restarted engine as the same member.
    return noFailureDetection
      ? view.enginePositions.has(id)
      : isMember(view, "engines", id, incarnationAt(births, engine[id]!));
  });
  state.nodes = members.length > 0 ? members : online;
  state.engines = state.nodes.map((id) => engine[id]!);
  failLostCalls(state, out);
  state.loads = state.nodes.map(() => 0);
  for (const call of state.calls.values()) addLoad(state, call.engine, 1);
  if (state.engines.length === 0) return;
  for (const { from, message } of state.early) dispatch(state, from, message, out);
  state.early = [];
}

function addLoad({ engines, loads }: GatewayState, engine: Address, calls: number): void {
  const index = engines.indexOf(engine);
  if (index >= 0) loads[index]! += calls;
}

/** Fails the calls whose engine has left or restarted. The released code leaves their clients waiting. */
function failLostCalls(state: GatewayState, out: Effects<BokiMessage>): void {
  if (state.config.defects.noFailureDetection) return;
  const { engine: engines, births } = state.session.directory!;
  for (const [call, { client, request, engine, birth }] of [...state.calls]) {
    if (engines.includes(engine) && incarnationAt(births, engine) === birth) continue;
    state.calls.delete(call);
    out.count("gateway.callLost");
    out.send(client, { kind: "reply", request, output: { error: "lost" } });
  }
}

function dispatch(
  state: GatewayState,
  client: Address,
  message: Extract<BokiMessage, { kind: "request" }>,
  out: Effects<BokiMessage>,
): void {
  const { request, logBook, input } = message;
  const { engines, nodes, loads, config } = state;
  // Clients start at different positions. Otherwise all rarely called functions would run on the first
  // engines.
  const turn = state.turns.get(client) ?? state.nextCall;
  state.turns.set(client, turn + 1);
  const call = join(out.self, state.nextCall++);
  const { pickNode = BALANCING[config.balancing] } = designOf(config);
  const picked = pickNode({ nodes, loads, logBook, turn, choose: (options) => out.choose(options) });
  const engine = engines[picked]!;
  loads[picked]!++;
  const { births = [] } = state.session.directory ?? {};
  const birth = incarnationAt(births, engine);
  state.calls.set(call, { client, request, engine, birth });
  out.send(engine, { kind: "dispatch", call, logBook, input });
}
