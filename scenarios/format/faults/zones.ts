/** Assigns hosts to zones, adds the latency between zones, and expands faults that target a zone. */

import type { FaultPlan, Selector } from "../../../sim/faults/fault.ts";
import type { Process } from "../../../sim/processes/process.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { ZonesFields } from "./zone-schema.ts";

/** A scenario's zones. Hosts are assigned to them when the deployment is built. */
export interface Zones {
  readonly names: readonly string[];
  /** The extra one-way latency, indexed by two zone numbers. */
  readonly apartNanos: readonly (readonly Nanos[])[];
  /** The processes whose hosts are assigned round-robin. All other hosts are in the first zone. */
  readonly spread: readonly Selector[];
  readonly members: readonly { readonly zone: number; readonly of: readonly Selector[] }[];
}

/** The replicated or sharded roles, which are spread over the zones by default. */
const REPLICAS: readonly Selector[] = ["engine", "storage", "sequencer", "server", "watchdog"].map(
  (role) => ({ role }),
);
/** Clients represent external users, so they survive the crash of their zone. */
const CLIENT = "client";

/** @internal */
export function zoneNames({ count, members = {} }: ZonesFields): string[] {
  if (count === undefined) return Object.keys(members);
  return Array.from({ length: count }, (_, i) => `zone-${i + 1}`);
}

/** Returns the zone of a host that is not spread round-robin, given the processes on it. @internal */
export function zoneWith(fields: ZonesFields, processes: readonly string[]): string {
  const named = Object.entries(fields.members ?? {}).findLast(([, of]) =>
    of.some(({ selector: { names = [], role } }) =>
      processes.some((process) => names.includes(process) || role === process),
    ),
  );
  return named?.[0] ?? zoneNames(fields)[0]!;
}

/** @internal */
export function resolveZones(fields: ZonesFields | undefined): { zones?: Zones } {
  if (fields === undefined) return {};
  const { count, apart, spread, members = {}, links } = fields;
  const names = zoneNames(fields);
  const between = (a: string, b: string): Nanos =>
    a === b
      ? 0
      : (links.findLast(({ between: pair }) => pair.includes(a) && pair.includes(b))?.apart ?? apart);
  return {
    zones: {
      names,
      apartNanos: names.map((a) => names.map((b) => between(a, b))),
      spread: count === undefined ? [] : (spread?.map(({ selector }) => selector) ?? REPLICAS),
      members: Object.entries(members).map(([name, of]) => ({
        zone: names.indexOf(name),
        of: of.map(({ selector }) => selector),
      })),
    },
  };
}

const isOne = ({ names, role }: Selector, process: Process): boolean =>
  names === undefined ? process.role === role : names.includes(process.name);

/**
 * Returns each host's zone: from `members` if listed there, otherwise from `spread`, otherwise the first
 * zone.
 */
function placeHosts({ processes, hosts }: Simulation, { names, spread, members }: Zones): number[] {
  const zoneOf = new Map<number, number>();
  for (const { zone, of } of members) {
    for (const process of processes)
      if (of.some((each) => isOne(each, process))) zoneOf.set(process.host.index, zone);
  }
  for (const each of spread) {
    const own = new Set(processes.filter((process) => isOne(each, process)).map(({ host }) => host.index));
    [...own].forEach((host, turn) => {
      if (!zoneOf.has(host)) zoneOf.set(host, turn % names.length);
    });
  }
  return hosts.map(({ index }) => zoneOf.get(index) ?? 0);
}

/**
 * Assigns the deployment's hosts to zones. Returns the fault plan with each zone name replaced by the zone's
 * processes. @internal
 */
export function installZones(simulation: Simulation, zones: Zones | undefined, plan: FaultPlan): FaultPlan {
  if (zones === undefined) return plan;
  const { names, apartNanos } = zones;
  const { processes } = simulation;
  const ofHost = placeHosts(simulation, zones);
  const ofProcess = processes.map(({ host }) => ofHost[host.index]!);
  simulation.network.setDistance(
    (from, to) => apartNanos[ofProcess[from.address]!]![ofProcess[to.address]!]!,
  );
  const membersOf = (zone: number, withClients: boolean): string[] =>
    processes
      .filter(({ address, role }) => ofProcess[address] === zone && (withClients || role !== CLIENT))
      .map(({ name }) => name);
  return withSelectors(plan, (selector, isCrash) => {
    if (selector.names === undefined) return selector;
    const all = selector.names.flatMap((name) =>
      names.includes(name) ? membersOf(names.indexOf(name), !isCrash) : [name],
    );
    return { ...selector, names: all };
  });
}

type Change = (selector: Selector, isCrash: boolean) => Selector;

function withSelectors({ timed, repeated = [], ...rest }: FaultPlan, change: Change): FaultPlan {
  const changed = <T extends FaultPlan["timed"][number] | NonNullable<FaultPlan["repeated"]>[number]>(
    each: T,
  ): T => {
    const { fault } = each;
    const isCrash = fault.kind === "crash";
    const ends = ["of", "from", "to", "and"].flatMap((end) => {
      const selector = (fault as unknown as Record<string, Selector | undefined>)[end];
      return selector === undefined ? [] : [[end, change(selector, isCrash)]];
    });
    return { ...each, fault: { ...fault, ...Object.fromEntries(ends) } };
  };
  return { ...rest, timed: timed.map(changed), repeated: repeated.map(changed) };
}
