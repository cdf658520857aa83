/**
 * Restricts the generator and the shrinker of `bokisim fuzz` to the options of `cases()` without a system.
 *
 * Existing programs read and modify these cases, so every case also has these properties:
 *
 * - Its faults are timed, have a duration and are within the fault budget. CPU time is not modelled.
 * - It has at least one call and two sequencers, and lists its node counts, replica counts and latency.
 * - Its start-up is long enough for a slower network.
 * - If the options disable faults, it keeps its retries and timeouts, so that a program can add faults.
 */

import { isDeepStrictEqual } from "node:util";
import { START_UP_NANOS } from "../../../models/boki/deployment/cluster.ts";
import { CASE_BOKI, CASE_CLUSTER, CASE_NETWORK, type LogCase } from "../../../models/boki/fuzz/case.ts";
import { isWithinBudget } from "../../../models/boki/fuzz/fault-budget.ts";
import { BOKI_FUZZING, normalize, REPLICAS_OF } from "../../../models/boki/fuzz/fuzzing.ts";
import { drawParts, type FixedCaseParts } from "../../../models/boki/fuzz/generate.ts";
import { Mutation } from "../../../models/boki/protocol/mutations.ts";
import { boki } from "../../../models/boki/system.ts";
import type { Case as AnyCase, Campaign } from "../../../models/system/fuzz/case.ts";
import type { FaultGenerator } from "../../../models/system/fuzz/draw-faults.ts";
import { namesOf } from "../../../models/system/fuzz/faults.ts";
import type { Drawing, Fuzzing } from "../../../models/system/fuzz/fuzzing.ts";
import type { FuzzTarget } from "../../../models/system/system.ts";
import type { FaultKind, TimedFault } from "../../../sim/faults/fault.ts";
import { type CaseOptions, DEFAULT_LIMITS, FAULT_KINDS } from "./arbitraries.ts";
import { type Case, present, toLegacy } from "./legacy-cases.ts";

export interface LimitedCases {
  readonly target: FuzzTarget;
  readonly campaign: Omit<Campaign, "seed">;
  toLegacy(subject: AnyCase): Case;
}

/** The options, with their defaults. */
interface Limits {
  readonly nodesMax: number;
  readonly settings: LogCase["settings"];
  readonly workload: NonNullable<CaseOptions["workload"]>;
  readonly kinds: readonly FaultKind[];
  /** 0 if the options disable faults. */
  readonly faultsMax: number;
  readonly reconfigurationsMax: number;
  readonly fixed: Partial<LogCase>;
}

const SEQUENCERS_MIN = 2;

export function limitedCases(options: CaseOptions): LimitedCases {
  const limits = limitsOf(options);
  const { nodesMax, workload, kinds, faultsMax, reconfigurationsMax, fixed } = limits;
  const faultSpanNanos = (options.faults || undefined)?.spanNanos ?? workload.spanNanos;
  // Variations would exceed the limits, and give existing properties new kinds of fault.
  const { longRuns, schedule, vary: _, ...fuzz } = BOKI_FUZZING;
  // Rolling restarts and long runs choose their own times and kinds of fault.
  const isAnyTime = faultSpanNanos === undefined && faultsMax > 0;
  const limited: Fuzzing<LogCase> = {
    ...fuzz,
    ...(isAnyTime && kinds.includes("crash") && schedule && { schedule }),
    ...(isAnyTime && FAULT_KINDS.every((kind) => kinds.includes(kind)) && longRuns && { longRuns }),
    draw: (drawing) => ({ ...drawLimited(drawing, limits), ...fixed }),
    risks: (draw, subject) => (faultsMax === 0 ? {} : ofKinds(fuzz.risks(draw, subject), kinds)),
    limitFaults: (subject) => ({ ...limitFaults(subject, limits), ...fixed }),
    repair(candidate) {
      const repaired = withListedFields(normalize(candidate));
      return keepsLimits(repaired, limits) ? repaired : undefined;
    },
  };
  const { mutation = "none", defects = [], population } = fixed;
  const given: FixedCaseParts = {
    defects,
    ...(population && { population }),
    limits: { ...workload, nodesMax, reconfigurationsMax },
  };
  const { spanNanos } = workload;
  return {
    target: { ...boki, fuzz: limited },
    campaign: { system: "boki", mutation, calm: false, given, spanNanos, faultSpanNanos, faultsMax },
    // Some shrinking passes change a field such as `shuffleTies` without a repair.
    toLegacy: (subject) => toLegacy({ ...(subject as LogCase), ...fixed }),
  };
}

function limitsOf({ cluster = {}, workload = {}, faults = {}, ...options }: CaseOptions): Limits {
  const { kinds = FAULT_KINDS, faultsMax = DEFAULT_LIMITS.faultsMax } = faults || { kinds: [] };
  return {
    nodesMax: Math.max(1, cluster.nodesMax ?? DEFAULT_LIMITS.nodesMax),
    settings: withoutUndefined(cluster.boki ?? {}),
    workload,
    kinds,
    faultsMax: kinds.length === 0 ? 0 : faultsMax,
    reconfigurationsMax: options.reconfigurationsMax ?? DEFAULT_LIMITS.reconfigurationsMax,
    fixed: present({ mutation: Mutation.none, ...withoutUndefined(options.fixed ?? {}) } as Case),
  };
}

const withoutUndefined = <Fields extends object>(fields: Fields): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Fields;

// ---- The deployment and the workload ----------------------------------------------------------------------

const SPARES_OF = {
  engines: "spareEngines",
  storages: "spareStorages",
  sequencers: "spareSequencers",
} as const;
const ROLES = Object.keys(SPARES_OF) as readonly (keyof typeof SPARES_OF)[];

function drawLimited(drawing: Drawing, limits: Limits): Partial<LogCase> {
  const drawn = { ...BOKI_FUZZING.empty, ...drawParts({ ...drawing, costs: false }) };
  const {
    repairIntervalNanos: _,
    readRetryNanos: _read,
    operationTimeoutNanos: _operation,
    ...withRetries
  } = drawn.settings;
  const settings = {
    ...(limits.faultsMax === 0 ? withRetries : drawn.settings),
    metalogReplicas: Math.max(SEQUENCERS_MIN, drawn.settings.metalogReplicas!),
    ...limits.settings,
  };
  const population = { ...CASE_CLUSTER, ...drawn.population };
  for (const role of ROLES) {
    population[role] = Math.max(population[role], nodesMinOf(role, limits));
    const room = Math.max(0, limits.nodesMax - population[role]);
    population[SPARES_OF[role]] = Math.min(population[SPARES_OF[role]], room);
  }
  const { spanNanos = Number.POSITIVE_INFINITY } = limits.workload;
  const { requests, network, defects } = drawn;
  return {
    defects,
    population,
    settings: { ...normalize({ ...drawn, population, settings }).settings, ...limits.settings },
    network,
    requests,
    reconfigurations: drawn.reconfigurations.filter(({ atNanos }) => atNanos <= spanNanos),
    costs: false,
    startUpNanos: START_UP_NANOS,
  };
}

/** A role needs enough nodes for the fixed replica counts, even if that exceeds `nodesMax`. */
const nodesMinOf = (role: (typeof ROLES)[number], { settings }: Limits): number =>
  Math.max(
    role === "sequencers" ? SEQUENCERS_MIN : 1,
    ...REPLICAS_OF.map(([nodes, replicas]) => (nodes === role && settings[replicas]) || 0),
  );

/** Restores the fields that the shrinker removes when they can have their defaults. */
function withListedFields(subject: LogCase): LogCase {
  const { engines, storages, sequencers } = CASE_CLUSTER;
  const { metalogReplicas, userlogReplicas, indexReplicas, physicalLogs, maxLiveRecords, engineCache } =
    CASE_BOKI;
  const listed = {
    metalogReplicas,
    userlogReplicas,
    indexReplicas,
    physicalLogs,
    maxLiveRecords,
    engineCache,
  };
  return {
    ...subject,
    population: { engines, storages, sequencers, ...subject.population },
    settings: { ...listed, ...subject.settings },
    network: { latency: CASE_NETWORK.latency, ...subject.network },
  };
}

/** Checks the limits that a shrinking pass can exceed, by restoring a default or by inlining a nested call. */
function keepsLimits(subject: LogCase, limits: Limits): boolean {
  const { operationsPerCallMax = Number.POSITIVE_INFINITY } = limits.workload;
  const population = { ...CASE_CLUSTER, ...subject.population };
  const fits = (role: (typeof ROLES)[number]): boolean => {
    const nodesMin = nodesMinOf(role, limits);
    const nodes = population[role] + population[SPARES_OF[role]];
    return population[role] >= nodesMin && nodes <= Math.max(nodesMin, limits.nodesMax);
  };
  return (
    ROLES.every(fits) &&
    subject.requests.length > 0 &&
    subject.requests.every(
      ({ operations }) => operations.length > 0 && operations.length <= operationsPerCallMax,
    ) &&
    isDeepStrictEqual(subject.settings, { ...subject.settings, ...limits.settings }) &&
    isDeepStrictEqual(subject, { ...subject, ...limits.fixed })
  );
}

// ---- Faults -----------------------------------------------------------------------------------------------

/** Keeps the generators of these kinds. Each generator has one kind, which a sample reveals. */
function ofKinds(
  risks: Readonly<Record<string, FaultGenerator>>,
  kinds: readonly FaultKind[],
): Readonly<Record<string, FaultGenerator>> {
  return Object.fromEntries(
    Object.entries(risks).filter(([, risk]) => {
      const kind = risk.fault()?.kind;
      return kind !== undefined && kinds.includes(kind) && (!risk.losesPower || kinds.includes("crash"));
    }),
  );
}

/** Keeps the earliest faults that fit the limit and the fault budget. A recurring fault occurs once. */
function limitFaults(subject: LogCase, { faultsMax }: Limits): LogCase {
  const { healNanos, faults } = subject;
  const once = (faults.repeated ?? []).map(
    ({ number, fromNanos, fault }): TimedFault => ({ number: number!, atNanos: fromNanos, fault }),
  );
  const withFaults = (timed: readonly TimedFault[]): LogCase => {
    const crashed = timed.flatMap(({ fault }) => (fault.kind === "crash" ? namesOf(fault) : []));
    const staysDown = subject.staysDown.filter((name) => crashed.includes(name));
    return { ...subject, faults: { timed }, staysDown, healNanos: timed.length === 0 ? 0 : healNanos };
  };
  const kept: TimedFault[] = [];
  for (const each of [...faults.timed, ...once].sort((a, b) => a.atNanos - b.atNanos)) {
    if (kept.length >= faultsMax) break;
    const forNanos = Math.max(1, Math.min(each.forNanos ?? healNanos, healNanos - each.atNanos));
    const timed = each.fault.kind === "reset" ? each : { ...each, forNanos };
    if (isWithinBudget(withFaults([...kept, timed]))) kept.push(timed);
  }
  return withFaults(kept);
}
