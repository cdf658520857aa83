/** Measures what the cluster picture shows: the load of each node, the traffic on links, and single messages. */

import type { Tagged } from "../../sim/machine.ts";
import type { Process } from "../../sim/processes/process.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { type InputId, MOMENTS } from "../../sim/trace/records.ts";
import type { Tracer } from "../../sim/trace/tracer.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import type { LinkTraffic, Transit } from "../protocol.ts";
import type { Topology } from "../topology.ts";

const SENT = MOMENTS.indexOf("sent");
const ARRIVED = MOMENTS.indexOf("arrived");
/** More messages in flight would only clutter the picture. */
const TRANSITS_MAX = 2_000;

/** The CPU time that a thread pool has used so far. */
interface Usage {
  busyNanos: Nanos;
  servers: number;
}

/** Reads a simulation without changing it. Times are those of the simulation's clock. */
export class Activity {
  /** The averages of the last complete window. */
  links: LinkTraffic[] = [];
  utilisations: (number | undefined)[] = [];
  /** The messages between nodes that are in flight or arrive now, so that a step shows its message. */
  transits: (Omit<Transit, "content"> & { readonly message: Tagged })[] = [];

  private readonly simulation: Simulation;
  private readonly topology: Topology;
  private readonly tracer: Tracer;
  private readonly windowNanos: Nanos;
  private readonly warmNanos: Nanos;
  private windowFromNanos: Nanos;
  private usages: Map<string, Usage>[];
  private counts = new Map<number, { sent: number; lost: number }>();
  /** The messages that were sent since the last update. */
  private sent: [InputId, Tagged][] = [];

  /** `warmNanos` is the end of the warm-up. */
  constructor(
    simulation: Simulation,
    topology: Topology,
    tracer: Tracer,
    windowNanos: Nanos,
    warmNanos: Nanos,
  ) {
    this.simulation = simulation;
    this.topology = topology;
    this.tracer = tracer;
    this.windowNanos = windowNanos;
    this.warmNanos = warmNanos;
    this.windowFromNanos = simulation.nowNanos;
    this.usages = this.usagesNow();
  }

  /** Call it for every message that the tracer records. */
  onMessage(id: InputId, message: Tagged): void {
    this.sent.push([id, message]);
  }

  /** Reads the tracer's new records. Call it before the tracer overwrites them. */
  update(): void {
    const { tracer, simulation, topology } = this;
    const { nowNanos } = simulation;
    this.transits = this.transits.filter(({ arrivedNanos }) => arrivedNanos >= nowNanos);
    for (const [id, message] of this.sent) {
      if (!tracer.has(id)) continue;
      const from = topology.nodeOf[tracer.fromOf(id)];
      const to = topology.nodeOf[tracer.processOf(id)];
      if (from === undefined || to === undefined || from === to) continue;
      const link = from * topology.nodes.length + to;
      let count = this.counts.get(link);
      if (count === undefined) this.counts.set(link, (count = { sent: 0, lost: 0 }));
      const arrivedNanos = tracer.momentAt(id, ARRIVED);
      count.sent++;
      if (Number.isNaN(arrivedNanos)) count.lost++;
      if (arrivedNanos >= nowNanos && this.transits.length < TRANSITS_MAX) {
        const sentNanos = tracer.momentAt(id, SENT);
        this.transits.push({ id, kind: message.kind, from, to, sentNanos, arrivedNanos, message });
      }
    }
    this.sent = [];
    if (nowNanos - this.windowFromNanos >= this.windowNanos) this.closeWindow();
  }

  private closeWindow(): void {
    const { nowNanos } = this.simulation;
    const { length } = this.topology.nodes;
    const elapsedNanos = nowNanos - this.windowFromNanos;
    this.links = Array.from(this.counts, ([link, { sent, lost }]) => ({
      from: Math.floor(link / length),
      to: link % length,
      perSecond: (sent * SECOND) / elapsedNanos,
      lostPerSecond: (lost * SECOND) / elapsedNanos,
    }));
    const usages = this.usagesNow();
    // The counters restart at the end of the warm-up, so that window keeps the previous averages.
    const hasRestarted = this.windowFromNanos < this.warmNanos && this.warmNanos <= nowNanos;
    if (!hasRestarted) {
      this.utilisations = usages.map((pools, node) => {
        const shares = Array.from(pools, ([pool, { busyNanos, servers }]) => {
          const before = this.usages[node]!.get(pool)?.busyNanos ?? 0;
          return Math.max(0, busyNanos - before) / (servers * elapsedNanos);
        });
        return shares.length === 0 ? undefined : Math.min(1, Math.max(...shares));
      });
    }
    this.usages = usages;
    this.counts = new Map();
    this.windowFromNanos = nowNanos;
  }

  /** Returns the usage of each node's thread pools, by the pool's name. */
  private usagesNow(): Map<string, Usage>[] {
    const { processes, nowNanos } = this.simulation;
    return this.topology.members.map((addresses) => {
      const usages = new Map<string, Usage>();
      for (const address of addresses) {
        const { pools, poolStart, poolStations, threads, costs, isLazy } = processes[address]!;
        if (costs === undefined) continue;
        for (const [i, { name, threads: servers }] of pools.entries()) {
          const usage = usages.get(name) ?? { busyNanos: 0, servers: 0 };
          usages.set(name, usage);
          usage.servers += servers;
          if (isLazy) continue;
          for (const station of threads.slice(poolStart[i], poolStart[i]! + poolStations[i]!))
            usage.busyNanos += station.counts(nowNanos).busyNanos;
        }
      }
      return usages;
    });
  }
}

export const queuedAt = ({ isLazy, held, threads }: Process): number =>
  isLazy ? 0 : threads.reduce((sum, { waiting }) => sum + waiting, held.length);
