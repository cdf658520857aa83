/** The network between a deployment's hosts, and their scheduling delays (docs/models/nightcore.md). */

import type { LinkProfile } from "../../sim/network/network.ts";
import { shifted } from "../../sim/random/distribution.ts";
import { MICROSECOND, SECOND } from "../../sim/units.ts";
import { MACHINES } from "../system/constants/hardware.ts";
import { assumed, fitted } from "../system/constants/provenance.ts";
import { defaultsOf, time, times, type ValuesOf } from "../system/settings.ts";

export const NETWORK_SETTINGS = {
  latency: MACHINES.latency,
  // The virtual server runs in a separate network namespace and forwards every packet.
  ingressNanos: time(
    25 * MICROSECOND,
    "Extra one-way latency between a client and a server, whose port is exposed through a virtual server.",
    fitted("The external no-op call, which is 50 us too fast without it."),
  ),
  bitsPerSecond: MACHINES.bitsPerSecond,
  loopbackLatency: times(
    { kind: "constant", value: 5 * MICROSECOND },
    "Latency of TCP between two processes on the same host.",
    assumed("The CPU time of both ends is charged separately."),
  ),
  pipeLatency: times(
    { kind: "constant", value: 200 },
    "Latency of a message through a pipe.",
    assumed("The CPU time of both ends and the wake-up are charged separately."),
  ),
  wakeLatency: MACHINES.wakeLatency,
  cpuJitter: MACHINES.cpuJitter,
  keepAliveNanos: time(
    10 * SECOND,
    "Time until a process detects that its peer's host has lost power.",
    assumed("Ten keep-alive probes, one second apart."),
  ),
};

export type NetworkConfig = ValuesOf<typeof NETWORK_SETTINGS>;

export const NETWORK_DEFAULTS: NetworkConfig = defaultsOf(NETWORK_SETTINGS);

/** The properties of a process that determine its links. */
export interface Endpoint {
  /** The kind of process. Results are grouped by role. */
  readonly role: string;
  /** The index of its host. */
  readonly host: number;
  /** The number of connections that it keeps to each server. They are numbered from 0. */
  readonly connections: number;
  /**
   * Its index within its role, which spreads the first connections of such processes over a server's threads.
   */
  readonly index: number;
}

/** Returns the link profile between two processes. */
export type Routing = (from: Endpoint, to: Endpoint) => LinkProfile;

/**
 * Routes over persistent TCP connections: the loopback interface within a host, and the network between
 * hosts.
 */
export function createTcpRouting(network: NetworkConfig): Routing {
  const tcp = { pinned: true, keepAliveNanos: network.keepAliveNanos };
  const loopback = { ...tcp, name: "loopback", latency: network.loopbackLatency, local: true };
  const remote = { ...tcp, name: "network", latency: network.latency };
  const ingress = { ...remote, name: "ingress", latency: shifted(network.latency, network.ingressNanos) };
  return (from, to) => {
    const isClient = from.role === "client" || to.role === "client";
    const profile = from.host === to.host ? loopback : isClient ? ingress : remote;
    // Connections are assigned to threads by number only on links that have at least two.
    const connections = Math.max(2, from.connections, to.connections);
    // The shift comes from the client side of the link. A server has no connections and index 0.
    return { ...profile, connections, shift: from.connections > 0 ? from.index : to.index };
  };
}
