/**
 * fast-check arbitraries for the parts of a Boki case, from which users assemble their own cases: clusters,
 * workloads, networks and fault schedules. They shrink towards few nodes, few operations, no faults and short
 * times. `cases` shares their options, but uses the generator of `bokisim fuzz` (limited-cases.ts).
 */

import * as fc from "fast-check";
import {
  CASE_CLUSTER,
  type CaseCall,
  type LogOperation,
  type Operation,
  type Place,
} from "../../../models/boki/fuzz/case.ts";
import { budgetOf } from "../../../models/boki/fuzz/fault-budget.ts";
import { BOKI_DEFAULTS, type BokiConfig } from "../../../models/boki/protocol/config.ts";
import { warnOfUnknownOptions } from "../../../models/system/user-code/option-names.ts";
import { warnOnce } from "../../../models/system/user-code/warn-once.ts";
import type {
  DiskRule,
  Fault,
  FaultKind,
  LinkRule,
  Selector,
  TimedFault,
} from "../../../sim/faults/fault.ts";
import type { Distribution } from "../../../sim/random/distribution.ts";
import { MICROSECOND, MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { type Case, EMPTY_CASE } from "./legacy-cases.ts";

/** By default, calls, faults and reconfigurations start within this time. */
const SPAN_NANOS: Nanos = 10 * MILLISECOND;

/** The documented defaults of the options. @internal */
export const DEFAULT_LIMITS = { nodesMax: 5, faultsMax: 4, reconfigurationsMax: 1 } as const;

/** The number of nodes of each role, and the settings that depend on those numbers. */
export type GeneratedCluster = Pick<Case, "cluster" | "boki">;

/** The options of `clusters`. */
export interface ClusterOptions {
  /** The maximum number of nodes per role. Default: 5. */
  readonly nodesMax?: number;
  /** Settings that are fixed instead of generated. */
  readonly boki?: Partial<BokiConfig>;
}

function warnOfClusterOptions(options: ClusterOptions = {}): void {
  warnOfUnknownOptions("clusters", options, { nodesMax: true, boki: true });
  warnOfUnknownOptions<object>("clusters({ boki })", options.boki, BOKI_DEFAULTS);
}

/**
 * Generates clusters of 1 to `nodesMax` engines and storage nodes and 2 to `nodesMax` sequencers, with
 * replication factors that fit.
 */
export function clusters(options: ClusterOptions = {}): fc.Arbitrary<GeneratedCluster> {
  warnOfClusterOptions(options);
  const { nodesMax = DEFAULT_LIMITS.nodesMax, boki = {} } = options;
  const nodes = (least: number) => fc.integer({ min: least, max: Math.max(least, nodesMax) });
  return fc
    .record({
      engines: nodes(1),
      storages: nodes(1),
      sequencers: nodes(2),
      metalogReplicas: nodes(2),
      userlogReplicas: nodes(1),
      indexReplicas: nodes(1),
      physicalLogs: fc.integer({ min: 1, max: 3 }),
      maxLiveRecords: fc.constantFrom(65_536, 4),
      engineCache: fc.boolean(),
    })
    .map(({ engines, storages, sequencers, ...drawn }) => ({
      cluster: { engines, storages, sequencers },
      boki: {
        ...drawn,
        metalogReplicas: Math.min(drawn.metalogReplicas, sequencers),
        userlogReplicas: Math.min(drawn.userlogReplicas, storages),
        indexReplicas: Math.min(drawn.indexReplicas, engines),
        physicalLogs: Math.min(drawn.physicalLogs, sequencers),
        ...boki,
      },
    }));
}

/** Generates network latency distributions, from constant ones to ones that reorder messages freely. */
export function latencies(): fc.Arbitrary<Distribution> {
  return fc.oneof(
    fc.record({ kind: fc.constant("constant" as const), value: times(MICROSECOND, 400 * MICROSECOND) }),
    fc.record({
      kind: fc.constant("exponential" as const),
      mean: times(10 * MICROSECOND, 300 * MICROSECOND),
    }),
  );
}

/** Generates times in a range, as multiples of a microsecond. */
function times(lowNanos: Nanos, highNanos: Nanos): fc.Arbitrary<Nanos> {
  const inMicros = (nanos: Nanos): number => Math.ceil(nanos / MICROSECOND);
  return fc
    .integer({ min: inMicros(lowNanos), max: inMicros(highNanos) })
    .map((micros) => micros * MICROSECOND);
}

/** The options of `workloads`. */
export interface WorkloadOptions {
  /** The maximum number of function calls. */
  readonly callsMax?: number;
  /** The maximum number of log operations in one call. */
  readonly operationsPerCallMax?: number;
  /** The number of LogBooks. */
  readonly logBooks?: number;
  /** The number of tags, which are numbered from 1. */
  readonly tags?: number;
  /** Calls start within this time. */
  readonly spanNanos?: Nanos;
}

const WORKLOAD_OPTIONS = {
  callsMax: true,
  operationsPerCallMax: true,
  logBooks: true,
  tags: true,
  spanNanos: true,
} as const;

/** Generates external function calls, each with a list of log operations. */
export function workloads(options: WorkloadOptions = {}): fc.Arbitrary<CaseCall[]> {
  warnOfUnknownOptions("workloads", options, WORKLOAD_OPTIONS);
  const { callsMax = 12, operationsPerCallMax = 16, logBooks = 3, tags = 3 } = options;
  const { spanNanos = SPAN_NANOS } = options;
  const operations = fc.array(operation(tags), {
    minLength: 1,
    maxLength: operationsPerCallMax,
    size: "max",
  });
  const call = fc.record({
    atNanos: times(0, spanNanos),
    logBook: fc.integer({ min: 1, max: logBooks }),
    operations,
  });
  return fc.array(call, { minLength: 1, maxLength: callsMax, size: "max" });
}

function operation(tags: number): fc.Arbitrary<Operation> {
  const one = logOperation(tags);
  const several = fc.array(one, { minLength: 1, maxLength: 4 });
  return fc.oneof(
    { withCrossShrink: true },
    { weight: 10, arbitrary: one },
    {
      weight: 1,
      arbitrary: fc.record({ op: fc.constant("sleep" as const), nanos: times(MICROSECOND, 2 * MILLISECOND) }),
    },
    { weight: 1, arbitrary: fc.record({ op: fc.constant("all" as const), operations: several }) },
    { weight: 1, arbitrary: fc.record({ op: fc.constant("invoke" as const), operations: several }) },
  );
}

function logOperation(tags: number): fc.Arbitrary<LogOperation> {
  const tag = fc.integer({ min: 0, max: tags });
  const place: fc.Arbitrary<Place> = fc.oneof(
    fc.constant("start" as const),
    fc.record({ back: fc.nat(8) }),
    fc.record({ back: fc.nat(3), plus: fc.constantFrom(1, -1) }),
    fc.constant("end" as const),
  );
  return fc.oneof(
    {
      weight: 4,
      arbitrary: fc.record({
        op: fc.constant("append" as const),
        tags: fc.uniqueArray(fc.integer({ min: 1, max: tags }), { maxLength: Math.min(3, tags) }),
      }),
    },
    {
      weight: 4,
      arbitrary: fc.record({
        op: fc.constantFrom("readNext" as const, "readPrev" as const, "readNextBlock" as const),
        tag,
        at: place,
      }),
    },
    { weight: 1, arbitrary: fc.record({ op: fc.constant("checkTail" as const), tag }) },
    { weight: 1, arbitrary: fc.record({ op: fc.constant("setAuxData" as const), at: place }) },
    { weight: 1, arbitrary: fc.record({ op: fc.constant("trim" as const), tag, at: place }) },
  );
}

/**
 * The fault kinds that the arbitraries generate. Slow CPUs are omitted, because these cases do not model CPU
 * time.
 */
export const FAULT_KINDS = [
  "crash",
  "pause",
  "partition",
  "link",
  "reset",
  "clock",
  "disk",
] as const satisfies readonly FaultKind[];

/** The kinds, maximum number (default: 4) and timing of generated faults. */
export interface FaultOptions {
  /** The kinds of fault to generate. Default: all. */
  readonly kinds?: readonly (typeof FAULT_KINDS)[number][];
  /** The maximum number of faults. Default: 4. */
  readonly faultsMax?: number;
  /** Faults start within this time. */
  readonly spanNanos?: Nanos;
}

const FAULT_OPTIONS = { kinds: true, faultsMax: true, spanNanos: true } as const;

/**
 * Generates faults within the cluster's fault budget: crashes and disk corruption affect no more nodes than
 * the protocol tolerates.
 */
export function faultSchedules(
  of: GeneratedCluster,
  options: FaultOptions = {},
): fc.Arbitrary<readonly TimedFault[]> {
  warnOfUnknownOptions("faultSchedules", options, FAULT_OPTIONS);
  return faultPlans(options).map((plans) => plans.flatMap((plan) => faultIn(of, plan) ?? []));
}

/**
 * A fault that is independent of the cluster's size. `nodes` are indices, taken modulo the number of nodes.
 */
interface FaultDraft {
  readonly atNanos: Nanos;
  readonly forNanos: Nanos;
  readonly kind: (typeof FAULT_KINDS)[number];
  readonly nodes: readonly number[];
  readonly shape: "symmetric" | "oneWay" | "partial";
  readonly rule: LinkRule;
  readonly diskRule: DiskRule;
  readonly bothWays: boolean;
  readonly driftPpm: number;
}

function faultPlans({
  kinds = FAULT_KINDS,
  faultsMax = DEFAULT_LIMITS.faultsMax,
  spanNanos = SPAN_NANOS,
}: FaultOptions): fc.Arbitrary<readonly FaultDraft[]> {
  if (kinds.length === 0) return fc.constant([]);
  const draft = fc.record<FaultDraft>({
    atNanos: times(0, spanNanos),
    forNanos: times(100 * MICROSECOND, 60 * MILLISECOND),
    kind: fc.constantFrom(...kinds),
    nodes: fc.uniqueArray(fc.nat(20), { minLength: 1, maxLength: 3 }),
    shape: fc.constantFrom("symmetric", "oneWay", "partial"),
    rule: fc.constantFrom<LinkRule>(
      { reorder: true },
      { duplicateShare: 0.5 },
      { lossShare: 0.05 },
      { lossShare: 0.3 },
      { corruptShare: 0.1 },
    ),
    diskRule: fc.constantFrom<DiskRule>(
      { slowdown: 10 },
      { stalled: true },
      { full: true },
      { writeErrorShare: 0.5 },
      { readErrorShare: 0.5 },
      { corruptShare: 0.5 },
    ),
    bothWays: fc.boolean(),
    driftPpm: fc.constantFrom(100_000, -100_000),
  });
  return fc.array(draft, { maxLength: faultsMax });
}

/** Engines, storage nodes and sequencers. Losing a call on its way to an engine would not test the log. */
const EVERYONE: Selector = { part: "nodes" };

/** Applies a draft to a cluster. Returns undefined if the fault budget allows no target. */
function faultIn(of: GeneratedCluster, draft: FaultDraft): TimedFault | undefined {
  const { atNanos, forNanos } = draft;
  const cluster = { ...CASE_CLUSTER, ...of.cluster };
  const budget = budgetOf({ population: of.cluster, settings: of.boki });
  const named = (role: string, count: number): string[] =>
    Array.from({ length: count }, (_, i) => `${role}-${i + 1}`);
  const roles = (counts: { sequencers: number; storages: number; engines: number }): string[] => [
    ...named("sequencer", counts.sequencers),
    ...named("storage", counts.storages),
    ...named("engine", counts.engines),
  ];
  const pick = (names: readonly string[], count: number) => ({
    names: [...new Set(draft.nodes.slice(0, count).map((node) => names[node % names.length]!))],
  });
  // Use the first nodes of each role, up to the budget. That is enough to include a primary.
  const victims = roles(budget);
  if (draft.kind === "crash" && victims.length === 0) return undefined;
  const corrupts = draft.diskRule.corruptShare !== undefined;
  const disks = named("storage", corrupts ? budget.storages : cluster.storages);
  if (draft.kind === "disk" && disks.length === 0) return undefined;
  const several = pick(roles(cluster), draft.nodes.length);
  const fault = ((): Fault => {
    switch (draft.kind) {
      case "crash":
        return { kind: "crash", of: pick(victims, 1), wholeHost: true };
      case "partition":
        return { kind: "partition", shape: draft.shape, of: several, from: EVERYONE };
      case "link":
        return { kind: "link", of: several, to: EVERYONE, bothWays: draft.bothWays, rule: draft.rule };
      case "clock":
        return { kind: "clock", of: several, driftPpm: draft.driftPpm };
      case "reset":
        return { kind: "reset", of: several, and: EVERYONE };
      case "pause":
        return { kind: "pause", of: several };
      case "disk":
        return { kind: "disk", of: pick(disks, 1), rule: draft.diskRule };
    }
  })();
  return fault.kind === "reset" ? { atNanos, fault } : { atNanos, forNanos, fault };
}

/** The options of `cases`. */
export interface CaseOptions {
  /** Limits the number of nodes, and fixes settings. */
  readonly cluster?: ClusterOptions;
  /** Limits the size and the duration of the workload. */
  readonly workload?: WorkloadOptions;
  /** `false` disables faults. */
  readonly faults?: FaultOptions | false;
  /** The maximum number of operator-requested view changes. Default: 1. */
  readonly reconfigurationsMax?: number;
  /** Fields that are the same in every case. */
  readonly fixed?: Partial<Pick<Case, "mutation" | "defects" | "settleNanos" | "shuffleTies">>;
}

/** @internal */
export function warnOfCaseOptions(options: CaseOptions): void {
  warnOfUnknownOptions("cases", options, {
    cluster: true,
    workload: true,
    faults: true,
    reconfigurationsMax: true,
    fixed: true,
  });
  const { cluster, workload, faults, fixed } = options;
  warnOfClusterOptions(cluster);
  warnOfUnknownOptions("workloads", workload, WORKLOAD_OPTIONS);
  if (faults !== false) warnOfUnknownOptions("cases({ faults })", faults, FAULT_OPTIONS);
  // The type lists only the fields that are safe to fix, but any field of a case takes effect.
  warnOfUnknownOptions<object>("cases({ fixed })", fixed, EMPTY_CASE);
  // Vitest does not check types, so a misspelt `Mutation.NAME` would make an unsafe design seem to pass.
  if (fixed && "mutation" in fixed && fixed.mutation === undefined)
    warnOnce(
      "undefined mutation",
      () =>
        "cases({ fixed }): mutation is undefined, so no bug is injected. Check its spelling, or use Mutation.none",
    );
}
