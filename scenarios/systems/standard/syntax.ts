/**
 * The standard scenario syntax: the rules between its fields, and their translation into a
 * `StandardScenario`.
 */

import { buildFailure } from "../../../models/system/defined/processes.ts";
import type { StandardScenario } from "../../../models/system/scenario.ts";
import type { FaultTargets, System } from "../../../models/system/system.ts";
import {
  resolveArrival,
  resolveExpectations,
  resolveWarmup,
  withoutUndefined,
} from "../../format/common-resolve.ts";
import { expectationErrors, timesNeedWarmup, workloadNamesDiffer } from "../../format/common-rules.ts";
import { resolveFaults } from "../../format/faults/resolve.ts";
import { faultTimeErrors } from "../../format/faults/rules.ts";
import type { WrittenSelector } from "../../format/faults/selector-field.ts";
import { zoneErrors } from "../../format/faults/zone-rules.ts";
import { resolveZones, zoneNames } from "../../format/faults/zones.ts";
import type { FieldFinding, Path } from "../../format/findings.ts";
import { resolveMeasured } from "../../format/measured/resolve.ts";
import { formatQuantity, TIME } from "../../format/quantity.ts";
import { bindOperations } from "../../format/replay/request-names.ts";
import type { Loaded } from "../../format/scenario.ts";
import { timetableWarnings } from "../../format/timetable-warning.ts";
import { formatOf } from "../../format/zod-format.ts";
import type { ScenarioSyntax } from "../scenario-syntax.ts";
import { losesData, resolveCrash } from "./crashes.ts";
import { type StandardFields, standardFields } from "./fields.ts";
import { type Population, selectorAmong } from "./selectors.ts";

/** Returns a system's standard syntax, which is built once and cached. */
export function standardSyntax(system: System): ScenarioSyntax<StandardFields, StandardScenario> {
  let form = SYNTAXES.get(system);
  if (form === undefined) SYNTAXES.set(system, (form = createSyntax(system)));
  return form;
}
const SYNTAXES = new WeakMap<System, ScenarioSyntax<StandardFields, StandardScenario>>();

function createSyntax(system: System): ScenarioSyntax<StandardFields, StandardScenario> {
  const fields = standardFields(system);
  return {
    fields,
    format: formatOf(fields),
    warningsFor: (given) => [...timetableWarnings(given), ...checksNothing(system, given)],
    resolve(parsed, from, written) {
      const { file, recorded } = from;
      const bound = bindOperations(parsed.workload, recorded, Object.keys(system.operations));
      if (bound.findings.length > 0) return { findings: bound.findings };
      const given = { ...parsed, workload: bound.workload };
      const conflicts = (system.conflicts?.(given.settings) ?? []).map(
        ({ field, related = [], message }): FieldFinding => ({
          path: ["settings", field],
          related: related.map((each) => ["settings", each]),
          message,
        }),
      );
      if (conflicts.length > 0) return { findings: conflicts };
      const network = networkOf(given);
      const built = populationOf(system, given);
      if (!built.ok) return { findings: [built.finding] };
      const { population } = built;
      const { value: aimed, findings: missing } = resolveTargets(
        { faults: given.faults, zones: given.network.zones },
        population,
      );
      const operations = operationsMeasured(given.workload);
      const disturbed = { faults: given.faults.length > 0, reconfigurations: false };
      const warnings: FieldFinding[] = [];
      const crashErrors: FieldFinding[] = [];
      const faults = aimed.faults.map((fault, i) => {
        if (fault.crash === undefined) return fault;
        const { crash, warning, error } = resolveCrash(
          fault.crash,
          population,
          aimed.zones,
          losesData(fault, given),
        );
        if (warning !== undefined) warnings.push({ path: ["faults", i, "crash"], message: warning });
        if (error !== undefined) crashErrors.push({ path: ["faults", i, "crash"], message: error });
        return { ...fault, crash };
      });
      const measured = resolveMeasured(given, from, { operations, isDisturbed: disturbed.faults });
      const findings = [
        ...missing,
        ...crashErrors,
        ...zoneErrors(aimed.zones, ({ names = [] }) =>
          names.every((name) => isProcessOrRole(name, population)) ? undefined : "there is no such process",
        ),
        ...workloadNamesDiffer(given),
        ...timesFit(given),
        ...faultTimeErrors(given),
        ...timesNeedWarmup(given),
        ...expectationErrors(
          given.expect,
          operations,
          given.workload.map((_, i) => ["workload", i, "mix"]),
          disturbed,
        ),
        ...measured.findings,
      ];
      if (findings.length > 0) return { findings };
      const { name, summary, seed, duration, replications, check, mutation, settings, disk } = given;
      const scenario: Loaded<StandardScenario> = {
        system: system.name,
        name,
        summary,
        file,
        seed,
        durationNanos: duration,
        ...resolveWarmup(given),

        replications,
        check,
        profile: "intended",
        mutation: bugNumber(system, mutation),
        settings,
        network,
        disk,
        costs: {},
        workloads: given.workload.map(({ name, arrival, mix, start, stop }, i) => ({
          name,
          arrival: resolveArrival(arrival, bound.replays[i]),
          mix: withoutUndefined(mix),
          startNanos: start,
          ...(stop === undefined ? {} : { stopNanos: stop }),
        })),
        ...resolveZones(aimed.zones),
        faults: resolveFaults({ ...given, faults, network: { zones: aimed.zones } }),
        expectations: resolveExpectations(given.expect, operations),
        ...measured.part,
        variants: [],
        written,
      };
      return { scenario, warnings };
    },
  };
}

/** Warns if `check: on` has nothing to check, so that the run is not mistaken for a verified one. */
const checksNothing = (system: System, { check }: StandardFields): FieldFinding[] =>
  check && system.invariants === undefined
    ? [
        {
          path: ["check"],
          message: `has no effect: ${system.name} defines no \`check\` function`,
        },
      ]
    : [];

/** Returns a mutation's 1-based position in the system's list, or 0 for none. */
const bugNumber = ({ mutations }: System, name: string): number => 1 + Object.keys(mutations).indexOf(name);

/** Returns the names of the operations that these workloads measure. */
function operationsMeasured(workloads: StandardFields["workload"]): string[] {
  const asked = workloads.flatMap(({ mix }) => Object.keys(mix).filter((name) => (mix[name] ?? 0) > 0));
  return [...new Set(asked)];
}

function networkOf({ network: { zones: _, ...network }, host }: StandardFields): StandardScenario["network"] {
  return { ...network, coresPerHost: host.cores };
}

type Built =
  | { readonly ok: true; readonly population: Population }
  | { readonly ok: false; readonly finding: FieldFinding };

const NO_TARGETS: FaultTargets = { hosts: new Map(), dynamicRoles: [], faultTolerant: [] };

function populationOf(system: System, { settings, workload, network, faults }: StandardFields): Built {
  const zones = network.zones === undefined ? [] : zoneNames(network.zones);
  const clients = workload.map(({ name }) => `client-${name}`);
  try {
    const roles = new Map([...(system.processes?.(settings) ?? []), ["client", clients] as const]);
    // Listing the targets builds the deployment again, which a scenario without faults does not need.
    const targets = (faults.length > 0 && system.faultTargets?.(settings)) || NO_TARGETS;
    return { ok: true, population: { ...targets, roles, zones } };
  } catch (error) {
    const message = buildFailure(system.name, error);
    return { ok: false, finding: { path: ["settings"], message } };
  }
}

const isProcessOrRole = (name: string, { roles }: Population): boolean =>
  [...roles].some(([role, names]) => role === name || names.includes(name));

/** Resolves every selector in a value to the system's process names. */
function resolveTargets<T>(
  value: T,
  population: Population,
): { readonly value: T; readonly findings: FieldFinding[] } {
  const findings: FieldFinding[] = [];
  const inside = (each: unknown, path: Path): unknown => {
    if (typeof each !== "object" || each === null) return each;
    if ("selector" in each && "written" in each) {
      const target = each as WrittenSelector;
      const read = selectorAmong(target, population);
      if (read.ok) return { ...target, selector: read.selector };
      const at: Path = path[0] === "zones" ? ["network", ...path] : path;
      findings.push({
        path: at,
        related: [["settings"]],
        message: `found "${target.written}"; ${read.reason}`,
      });
      return each;
    }
    if (Array.isArray(each)) return each.map((one, i) => inside(one, [...path, i]));
    return Object.fromEntries(
      Object.entries(each).map(([name, one]) => [name, inside(one, [...path, name])]),
    );
  };
  return { value: inside(value, []) as T, findings };
}

function timesFit({ workload, warmup, duration }: StandardFields): FieldFinding[] {
  const end = warmup + duration;
  return workload.flatMap(({ start, stop, arrival: { timetable } }, i): FieldFinding[] => {
    const path: Path = ["workload", i];
    if (start >= end) {
      const message = `found ${formatQuantity(TIME, start)}, but the run ends after ${formatQuantity(TIME, end)} (warmup + duration)`;
      return [{ path: [...path, "start"], related: [["duration"], ["warmup"]], message }];
    }
    if (stop !== undefined && stop <= start) {
      const message = `found ${formatQuantity(TIME, stop)}, which is not after the start at ${formatQuantity(TIME, start)}`;
      return [{ path: [...path, "stop"], related: [[...path, "start"]], message }];
    }
    const { threads = 1, connections = 1 } = timetable ?? {};
    if (threads <= connections) return [];
    const message = `found ${threads} threads for ${connections} connections; each thread needs one`;
    return [{ path: [...path, "arrival", "timetable", "threads"], message }];
  });
}
