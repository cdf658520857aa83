/** Translates a scenario's validated faults into the injector's plan, with a label for each fault. */

import type { ScenarioFaults } from "../../../models/system/scenario.ts";
import type {
  DiskRule,
  Fault,
  LinkRule,
  RepeatedFault,
  Selector,
  TimedFault,
} from "../../../sim/faults/fault.ts";
import type { Distribution } from "../../../sim/random/distribution.ts";
import { formatQuantity, formatShare, TIME } from "../quantity.ts";
import type { CommonFields } from "../schema-common.ts";
import { FAULT_KIND_NAMES, type FaultKindName } from "./schema.ts";
import type { WrittenSelector } from "./selector-field.ts";
import type { ZonesFields } from "./zone-schema.ts";
import { zoneNames } from "./zones.ts";

export type FaultFields = CommonFields["faults"][number];

/** Roles that run on a dedicated host. By default, crashing such a process crashes its host. */
const HOSTED = /^(engine|storage|sequencer)(-\d+)?$/;
const HOSTED_PART = /^(primary|backups|nodes|engine)\b/;

type FaultedFields = Pick<CommonFields, "faults" | "heal" | "warmup"> & {
  readonly network: { readonly zones?: ZonesFields | undefined };
};

/** `hosts` are the names of the hosts that are not named after a process. */
export function resolveFaults(
  { faults, heal, warmup, network: { zones } }: FaultedFields,
  hosts: readonly string[] = [],
): ScenarioFaults {
  const hostsAndZones = [...hosts, ...(zones === undefined ? [] : zoneNames(zones))];
  const timed: TimedFault[] = [];
  const repeated: RepeatedFault[] = [];
  const timedLabels: string[] = [];
  const repeatedLabels: string[] = [];
  const resolved = faults.map((fields) => ({ fields, ...resolveFault(fields, hostsAndZones) }));
  const byLabel = Map.groupBy(resolved, ({ label }) => label);
  for (const { fields, fault, label: shared } of resolved) {
    // Reports pool the faults that have one label, which is right only for repetitions of one fault.
    const kinds = new Set(byLabel.get(shared)!.map((each) => JSON.stringify([each.fault, each.fields.for])));
    const start = formatQuantity(TIME, fields.at ?? fields.from ?? warmup);
    const label =
      kinds.size === 1 ? shared : `${shared} ${fields.every === undefined ? "at" : "from"} ${start}`;
    if (fields.every === undefined) {
      timed.push({
        atNanos: fields.at!,
        ...(fields.for === undefined ? {} : { forNanos: constantOf(fields.for)! }),
        fault,
      });
      timedLabels.push(label);
    } else {
      repeated.push({
        fromNanos: fields.from ?? warmup,
        ...(fields.until === undefined ? {} : { untilNanos: fields.until }),
        everyNanos: fields.every,
        lengthNanos: fields.for ?? { kind: "constant", value: 0 },
        fault,
      });
      repeatedLabels.push(label);
    }
  }
  return {
    plan: { timed, repeated, ...(heal === undefined ? {} : { healAtNanos: heal }) },
    labels: [...timedLabels, ...repeatedLabels],
  };
}

/** Returns a label without the start time that tells it from another fault's. */
export const withoutStart = (label: string): string => label.replace(/ (at|from) [\d.]+[a-z]+$/, "");

/** Returns the value of a constant distribution, or undefined for any other kind. */
export function constantOf(distribution: Distribution): number | undefined {
  return distribution.kind === "constant" ? distribution.value : undefined;
}

interface Resolved {
  readonly fault: Fault;
  readonly label: string;
}

/** The value of each kind's field in a scenario. */
type KindFields = { [Name in FaultKindName]: NonNullable<FaultFields[Name]> };

/** Crashing one of `hostsAndZones` crashes whole hosts. */
function resolveFault(fields: FaultFields, hostsAndZones: readonly string[]): Resolved {
  const resolve = <Name extends FaultKindName>(name: Name, value: KindFields[Name]) =>
    RESOLVERS[name](value, hostsAndZones);
  for (const name of FAULT_KIND_NAMES) {
    const value = fields[name];
    if (value !== undefined) return resolve(name, value);
  }
  throw new Error("a validated fault has no kind");
}

/** The type requires a resolver for every kind in the schema. */
const RESOLVERS: {
  readonly [Name in FaultKindName]: (value: KindFields[Name], hostsAndZones: readonly string[]) => Resolved;
} = {
  crash(crash, hostsAndZones) {
    const { of, host, disk } =
      "selector" in crash ? { of: crash, host: undefined, disk: "kept" as const } : crash;
    const wholeHost = host ?? isHosted(of.selector, hostsAndZones);
    const lost = disk === "lost" ? ", disk lost" : "";
    return {
      fault: { kind: "crash", of: of.selector, wholeHost, disk },
      label: `crash ${of.written}${lost}`,
    };
  },
  pause: (of) => ({ fault: { kind: "pause", of: of.selector }, label: `pause ${of.written}` }),
  slowCpu: ({ of, factor }) => ({
    fault: { kind: "slowCpu", of: of.selector, factor },
    label: `slow CPU ${of.written}`,
  }),
  reset(reset) {
    const { of, and } = "selector" in reset ? { of: reset, and: undefined } : reset;
    return {
      fault: { kind: "reset", of: of.selector, ...(and && { and: and.selector }) },
      label: `reset ${between(of, and)}`,
    };
  },
  partition(partition) {
    const { of, from, shape } =
      "selector" in partition ? { of: partition, from: undefined, shape: "symmetric" as const } : partition;
    const kind = shape === "symmetric" ? "partition" : `${PARTITIONS[shape]} partition`;
    return {
      fault: { kind: "partition", shape, of: of.selector, ...(from && { from: from.selector }) },
      label: `${kind} ${between(of, from)}`,
    };
  },
  loss: (link) => resolveLink(link, { lossShare: link.share }, `loss ${formatShare(link.share)}`),
  packetLoss: (link) =>
    resolveLink(link, { packetLossShare: link.share }, `packet loss ${formatShare(link.share)}`),
  duplicate: (link) =>
    resolveLink(link, { duplicateShare: link.share }, `duplicates ${formatShare(link.share)}`),
  corrupt: (link) => resolveLink(link, { corruptShare: link.share }, `corruption ${formatShare(link.share)}`),
  delay: (link) => resolveLink(link, { extraLatency: link.by }, "delay"),
  reorder: (link) =>
    resolveLink("selector" in link ? { of: link, bothWays: false } : link, { reorder: true }, "reordering"),
  bandwidth: (link) => resolveLink(link, { slowdown: link.slow }, "slow line"),
  disk: resolveDisk,
  clock: ({ of, offset, drift }) => ({
    fault: {
      kind: "clock",
      of: of.selector,
      ...(offset === undefined ? {} : { offsetNanos: offset }),
      ...(drift === undefined ? {} : { driftPpm: drift }),
    },
    label: `clock ${of.written}`,
  }),
};

const PARTITIONS = { oneWay: "one-way", ring: "ring", partial: "partial" } as const;

function resolveDisk(disk: KindFields["disk"]): Resolved {
  const rule: DiskRule = withoutUndefined({
    slowdown: disk.slow,
    stalled: disk.stalled,
    full: disk.full,
    writeErrorShare: disk.writeErrors,
    unsyncedLossShare: disk.unsyncedLoss,
    tornShare: disk.torn,
    misdirectedShare: disk.misdirected,
    corruptShare: disk.corrupt,
    readErrorShare: disk.readErrors,
  });
  const { slow, stalled, full } = disk;
  const word =
    stalled === true ? "stalled " : full === true ? "full " : slow === undefined ? "faulty " : "slow ";
  return { fault: { kind: "disk", of: disk.of.selector, rule }, label: `${word}disk ${disk.of.written}` };
}

interface LinkFields {
  readonly of: WrittenSelector;
  readonly to?: WrittenSelector | undefined;
  readonly bothWays: boolean;
}

function resolveLink({ of, to, bothWays }: LinkFields, rule: LinkRule, label: string): Resolved {
  return {
    fault: { kind: "link", of: of.selector, ...(to && { to: to.selector }), bothWays, rule },
    label: `${label} ${between(of, to)}`,
  };
}

const between = (of: WrittenSelector, other: WrittenSelector | undefined): string =>
  other === undefined ? of.written : `${of.written} / ${other.written}`;

/** Whether a crash of these targets includes their hosts by default. */
function isHosted({ names, role, part }: Selector, hostsAndZones: readonly string[]): boolean {
  if (names !== undefined) return names.every((name) => HOSTED.test(name) || hostsAndZones.includes(name));
  return role === undefined ? HOSTED_PART.test(part!) : HOSTED.test(role);
}

function withoutUndefined<T extends object>(fields: T): { [Name in keyof T]: Exclude<T[Name], undefined> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as never;
}
