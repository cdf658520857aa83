/** Validation rules for the timing of faults, shared by all systems. */

import type { Distribution } from "../../../sim/random/distribution.ts";
import { largest } from "../../../sim/random/distribution.ts";
import type { FieldFinding, Path } from "../findings.ts";
import { formatQuantity, TIME } from "../quantity.ts";
import { type CommonFields, WARMUP_AUTO } from "../schema-common.ts";
import { constantOf, type FaultFields } from "./resolve.ts";
import { FAULT_KIND_NAMES } from "./schema.ts";
import type { WrittenSelector } from "./selector-field.ts";

/** A shorter interval between faults is almost certainly a wrong unit. */
const EVERY_NANOS_MIN = 10_000;

type TimedFields = Pick<CommonFields, "faults" | "heal" | "warmup" | "duration">;

/** Returns the errors in the times of `faults` and `heal`. With `hasDefaultFaults`, `heal` needs no `faults`. */
export function faultTimeErrors(fields: TimedFields, hasDefaultFaults = false): FieldFinding[] {
  // The length of the run is unknown. `timesNeedWarmup` reports that.
  if (fields.warmup === WARMUP_AUTO) return [];
  return [
    ...fields.faults.flatMap((fault, i) => timingErrors(fields, fault, ["faults", i])),
    ...healErrors(fields, hasDefaultFaults),
  ];
}

export interface Target {
  readonly path: Path;
  readonly target: WrittenSelector;
}

export const END_TEXT = "(warmup + duration)";

export const endOf = ({ warmup, duration }: Pick<CommonFields, "warmup" | "duration">): number =>
  warmup + duration;

export const time = (nanos: number): string => formatQuantity(TIME, nanos);

export function targetsOf(fault: FaultFields, path: Path): Target[] {
  return FAULT_KIND_NAMES.flatMap((kind) => {
    const fields = fault[kind];
    if (fields === undefined) return [];
    if (isSelector(fields)) return [{ path: [...path, kind], target: fields }];
    return Object.entries(fields).flatMap(([name, value]) =>
      isSelector(value) ? [{ path: [...path, kind, name], target: value }] : [],
    );
  });
}

export const isSelector = (value: unknown): value is WrittenSelector =>
  typeof value === "object" && value !== null && "selector" in value;

function timingErrors(fields: TimedFields, fault: FaultFields, path: Path): FieldFinding[] {
  const { at, every, for: length, from, until } = fault;
  const findings: FieldFinding[] = [];
  const add = (name: string, message: string, ...related: Path[]) =>
    findings.push({ path: [...path, name], related, message });
  const end = endOf(fields);
  const isReset = fault.reset !== undefined;
  if (isReset && length !== undefined)
    add("for", "a reset is instantaneous, so it cannot have a duration", [...path, "reset"]);
  if (!isReset && length !== undefined && largest(length) === 0) add("for", "must be more than 0");
  if (at !== undefined) {
    if (length !== undefined && constantOf(length) === undefined) {
      add("for", "found a distribution, but a fault with `at` needs a fixed duration");
    }
    for (const name of ["from", "until"] as const) {
      if (fault[name] !== undefined) add(name, `${name} can only be used with every, not with at`);
    }
    const stop = fields.heal ?? end;
    if (at >= end) {
      add(
        "at",
        `found ${time(at)}, but the run ends after ${time(end)} ${END_TEXT}`,
        ["duration"],
        ["warmup"],
      );
    } else if (at >= stop) {
      add("at", `found ${time(at)}, but all faults end at ${time(stop)} (heal)`, ["heal"]);
    }
    return findings;
  }
  if (every === undefined) return findings;
  if (meanOf(every) < EVERY_NANOS_MIN) {
    add("every", `must be at least ${time(EVERY_NANOS_MIN)} on average`);
  }
  if (!isReset && length === undefined) {
    const message = "a recurring fault needs `for`, the duration of each occurrence";
    add("every", message);
  }
  const begin = from ?? fields.warmup;
  if (begin >= end) {
    add(
      "from",
      `found ${time(begin)}, but the run ends after ${time(end)} ${END_TEXT}`,
      ["duration"],
      ["warmup"],
    );
  }
  if (until !== undefined && until <= begin) {
    add(
      "until",
      `found ${time(until)}, which is not after the start at ${time(begin)}`,
      [...path, "from"],
      ["warmup"],
    );
  }
  return findings;
}

export function healErrors(fields: TimedFields, hasDefaultFaults = false): FieldFinding[] {
  const { heal, faults } = fields;
  if (heal === undefined) return [];
  if (faults.length === 0 && !hasDefaultFaults)
    return [
      { path: ["heal"], related: [["faults"]], message: "has no effect, because the scenario has no faults" },
    ];
  const end = endOf(fields);
  if (heal <= end) return [];
  const message = `found ${time(heal)}, but the run ends after ${time(end)} ${END_TEXT}`;
  return [{ path: ["heal"], related: [["duration"], ["warmup"]], message }];
}

/**
 * Returns the mean of a distribution. For a lognormal distribution it returns the median, ignoring the tail.
 */
function meanOf(distribution: Distribution): number {
  switch (distribution.kind) {
    case "constant":
      return distribution.value;
    case "uniform":
      return (distribution.low + distribution.high) / 2;
    case "exponential":
      return distribution.mean + (distribution.floor ?? 0);
    case "lognormal":
      return distribution.median + (distribution.floor ?? 0);
    case "quantiles":
      return distribution.values.reduce((sum, value, i, values) => {
        if (i === 0) return 0;
        const share = distribution.probabilities[i]! - distribution.probabilities[i - 1]!;
        return sum + (share * (value + values[i - 1]!)) / 2;
      }, 0);
    case "mixture": {
      const total = distribution.weights.reduce((sum, weight) => sum + weight, 0);
      return distribution.parts.reduce(
        (sum, part, i) => sum + (meanOf(part) * distribution.weights[i]!) / total,
        0,
      );
    }
    case "zipf":
      return distribution.count / 2;
  }
}

/** The warning about a crash that includes `service`, a process that stands for a fault-tolerant service. */
export const unmodelledCrash = (target: string, service: string): string =>
  `crashing "${target}" crashes ${service}, a single process that stands for a fault-tolerant service. The model does not cover its failover or recovery, so results after the crash do not describe the real system. Pause or partition it instead`;
