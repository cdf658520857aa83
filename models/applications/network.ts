/** How the machines of a deployment are connected, and how they schedule processes (docs/models/nightcore.md, "Costs"). */

import type { LinkProfile } from "../../sim/network/network.ts";
import { later } from "../../sim/random/distribution.ts";
import { MICROSECOND, SECOND } from "../../sim/units.ts";
import { MACHINES } from "../system/hardware.ts";
import { assumed, fitted } from "../system/provenance.ts";
import { defaultsOf, time, times, type ValuesOf } from "../system/settings.ts";

export const NETWORK_SETTINGS = {
  latency: MACHINES.latency,
  // The virtual server is in a namespace of its own, and passes everything on.
  ingressNanos: time(
    25 * MICROSECOND,
    "How much longer it takes between a client and what it asks, whose port is published by a virtual server.",
    fitted("The external no-op call, which is 50 us too fast without it."),
  ),
  bitsPerSecond: MACHINES.bitsPerSecond,
  loopbackLatency: times(
    { kind: "constant", value: 5 * MICROSECOND },
    "Delay between processes of one host that talk over TCP.",
    assumed("The CPU time of both ends is charged separately."),
  ),
  // Without the reader's wake-up.
  pipeLatency: times(
    { kind: "constant", value: 200 },
    "A crossing of a pipe.",
    assumed("The CPU time of both ends and the wake-up are charged separately."),
  ),
  wakeLatency: MACHINES.wakeLatency,
  cpuJitter: MACHINES.cpuJitter,
  keepAliveNanos: time(
    10 * SECOND,
    "After this long a peer whose host has lost power is known to be gone.",
    assumed("Ten keep-alive probes, one second apart."),
  ),
};

export type NetworkConfig = ValuesOf<typeof NETWORK_SETTINGS>;

export const NETWORK_DEFAULTS: NetworkConfig = defaultsOf(NETWORK_SETTINGS);

/** What decides how a process is connected. */
export interface Place {
  /** What kind of process it is: results are grouped by it. */
  readonly role: string;
  /** Index of its host. */
  readonly host: number;
  /** Connections that it keeps to each server it asks; they are numbered from 0. */
  readonly connections: number;
  /** Which of those of its kind it is: its first connection belongs to another thread of the server than the others'. */
  readonly index: number;
}

/** How two processes are connected. */
export type Routing = (from: Place, to: Place) => LinkProfile;

/** Kept TCP connections: over the loopback within a host, over the network between two. */
export function createTcpRouting(network: NetworkConfig): Routing {
  const tcp = { pinned: true, keepAliveNanos: network.keepAliveNanos };
  const loopback = { ...tcp, name: "loopback", latency: network.loopbackLatency, local: true };
  const remote = { ...tcp, name: "network", latency: network.latency };
  const ingress = { ...remote, name: "ingress", latency: later(network.latency, network.ingressNanos) };
  return (from, to) => {
    const isClient = from.role === "client" || to.role === "client";
    const profile = from.host === to.host ? loopback : isClient ? ingress : remote;
    // Only of several connections does each belong to a thread by its number.
    const connections = Math.max(2, from.connections, to.connections);
    // A server keeps none itself and is the first of its kind.
    return { ...profile, connections, shift: from.connections > 0 ? from.index : to.index };
  };
}
