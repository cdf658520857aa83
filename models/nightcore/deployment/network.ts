/** How the processes of a Nightcore deployment are connected: pipes within a node, TCP everywhere else. */

import type { LinkProfile } from "../../../sim/network/network.ts";
import { createTcpRouting, type NetworkConfig, type Routing } from "../../applications/network.ts";
import { CHANNELS_PER_PROCESS, type NightcoreConfig } from "../protocol/config.ts";
import type { NightcoreMessage } from "../protocol/messages.ts";

const NODE_ROLES: ReadonlySet<string> = new Set(["engine", "launcher", "worker"]);

/**
 * The messages that open and close the connections between an engine and the gateway. Each is sent once, so
 * without TCP's retransmission the loss of one would leave the engine disconnected permanently.
 */
const CONNECTION_CONTROL: readonly NightcoreMessage["kind"][] = ["engineHello", "closed"];

export function createRouting(
  settings: NightcoreConfig,
  network: NetworkConfig,
  functionCount: number,
): Routing {
  const { engineThreads, connectionsPerThread, directWrite } = settings;
  const tcp = createTcpRouting(network);
  const channel: LinkProfile = {
    name: "channel",
    latency: network.pipeLatency,
    // A launcher uses the connection whose number is its function's index.
    connections: Math.max(CHANNELS_PER_PROCESS, functionCount),
    pinned: true,
    local: true,
  };
  const directChannel: LinkProfile = { ...channel, sharedWrites: true };
  return (from, to) => {
    if (NODE_ROLES.has(from.role) && NODE_ROLES.has(to.role)) {
      return directWrite && from.role === "engine" ? directChannel : channel;
    }
    const profile = tcp(from, to);
    if (from.role !== "engine" && to.role !== "engine") return profile;
    const connections = Math.max(2, engineThreads * connectionsPerThread);
    return { ...profile, connections, shift: 0, resent: CONNECTION_CONTROL };
  };
}
