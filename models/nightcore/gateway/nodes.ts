/**
 * The gateway's node list and load balancing: which node gets the next call, and over which connection
 * (docs/models/nightcore.md).
 *
 * Each connection belongs to one I/O thread at each end: a node's connection i belongs to thread i modulo the
 * number of threads. Nodes are listed in the order in which they connected.
 */

import type { Address, Effects } from "../../../sim/machine.ts";
import { BALANCING } from "../../system/design/balancing.ts";
import { type Designed, designOf } from "../../system/design/designs.ts";
import { testHooksOf } from "../../system/operations/monitor.ts";
import { precondition } from "../../system/precondition.ts";
import type { NightcoreConfig } from "../protocol/config.ts";
import type { NightcoreMessage } from "../protocol/messages.ts";

export interface GatewayNode {
  readonly engine: Address;
  /** The node number from the engine's handshake. */
  readonly node: number;
  /** For each of the gateway's I/O threads, its open connections and its round-robin position. */
  readonly connections: number[][];
  readonly turns: number[];
  /** The number of calls sent to the node that have not ended. */
  inFlight: number;
  /**
   * The number of `closed` notifications still due from earlier incarnations of the engine, which must be
   * ignored.
   */
  staleCloses: number;
  /** The `attempt` of the latest handshake on each connection. */
  readonly handshakes: Map<number, string>;
}

export interface Nodes {
  /** Every node that has ever connected. */
  readonly known: GatewayNode[];
  /** The indices in `known` of the nodes that receive calls, in the order in which they joined. */
  readonly listed: number[];
  /** The round-robin position of each function. */
  readonly turns: number[];
  /**
   * The engines that ZooKeeper reports as online. Undefined without ZooKeeper, when every connected engine
   * counts.
   */
  readonly online: Set<Address> | undefined;
}

export function noNodes({ membership }: Pick<NightcoreConfig, "membership">): Nodes {
  return { known: [], listed: [], turns: [], online: membership === "zookeeper" ? new Set() : undefined };
}

/** Returns the node's index in `known`, or -1 if it has never connected. */
export function nodeIndexOf({ known }: Nodes, engine: Address): number {
  return known.findIndex((each) => each.engine === engine);
}

/** Registers one connection of a node. Returns the node's index in `known`. */
export function connectNode(
  nodes: Nodes,
  { gatewayThreads }: NightcoreConfig,
  engine: Address,
  node: number,
  connection: number,
): number {
  let nodeIndex = nodeIndexOf(nodes, engine);
  if (nodeIndex < 0) {
    const connections = Array.from({ length: gatewayThreads }, (): number[] => []);
    const turns = new Array<number>(gatewayThreads).fill(0);
    nodeIndex =
      nodes.known.push({
        engine,
        node,
        connections,
        turns,
        inFlight: 0,
        staleCloses: 0,
        handshakes: new Map(),
      }) - 1;
  }
  nodes.known[nodeIndex]!.connections[connection % gatewayThreads]!.push(connection);
  list(nodes, nodeIndex);
  return nodeIndex;
}

/** Adds a node to those that receive calls, if it is online. */
export function list({ known, listed, online }: Nodes, nodeIndex: number): void {
  if (listed.includes(nodeIndex)) return;
  if (online === undefined || online.has(known[nodeIndex]!.engine)) listed.push(nodeIndex);
}

export function isConnected({ connections }: GatewayNode): boolean {
  return connections.some((ofThread) => ofThread.length > 0);
}

export function hasConnection({ connections }: GatewayNode, connection: number): boolean {
  return connections.some((ofThread) => ofThread.includes(connection));
}

/** Forgets all connections of a node. The node stays listed until `unlist` is called. */
export function disconnectNode({ connections, turns }: GatewayNode): void {
  for (const ofThread of connections) ofThread.length = 0;
  turns.fill(0);
}

export function unlist({ listed }: Nodes, nodeIndex: number): void {
  const at = listed.indexOf(nodeIndex);
  if (at >= 0) listed.splice(at, 1);
}

/** Returns the index of the node for a function's next call. */
export function pickNode(
  { known, listed, turns }: Nodes,
  config: Designed & { readonly settings: NightcoreConfig },
  fn: number,
  logBook: number,
  out: Effects<NightcoreMessage>,
): number {
  precondition(listed.length > 0, "a node is listed");
  const { balancing } = config.settings;
  const designed = designOf(config).pickNode;
  const turn = turns[fn] ?? 0;
  // A counter that no rule reads would keep the explorer's states apart.
  if (balancing === "roundRobin" || designed !== undefined) turns[fn] = turn + 1;
  const hooks = balancing === "roundRobin" ? testHooksOf(out) : undefined;
  const picked =
    hooks?.pickEngine(listed.map((each) => known[each]!.engine)) ??
    (designed ?? BALANCING[balancing])({
      nodes: listed.map((each) => known[each]!.node),
      loads: listed.map((each) => known[each]!.inFlight),
      logBook,
      turn,
      choose: (options) => out.choose(options),
    });
  return listed[picked]!;
}

/** Returns a thread's next connection to a node in round-robin order, or undefined if the thread has none. */
export function nextConnection({ connections, turns }: GatewayNode, thread: number): number | undefined {
  const own = connections[thread]!;
  if (own.length === 0) return undefined;
  const turn = turns[thread]!;
  turns[thread] = turn + 1 < own.length ? turn + 1 : 0;
  return own[turn]!;
}

/**
 * Returns a connection of any thread. The simulation kernel hands the message off to the thread that owns it.
 */
export function anyConnection(node: GatewayNode): number | undefined {
  const thread = node.connections.findIndex((ofThread) => ofThread.length > 0);
  return thread < 0 ? undefined : nextConnection(node, thread);
}
