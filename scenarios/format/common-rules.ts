/** Cross-field validation rules that apply to scenarios of every system. */

import { instanceFunctionOf, isInstanceMetric, parseExpectation } from "./expectation-text.ts";
import type { FieldFinding, Path } from "./findings.ts";
import { isFaultMetric } from "./metrics.ts";
import { suggestion } from "./problems.ts";
import { WARMUP_AUTO } from "./schema-common.ts";

interface TimedFields {
  readonly warmup: number;
  readonly faults: readonly unknown[];
  readonly reconfigure?: readonly unknown[];
  readonly workload: readonly { readonly start?: number | undefined; readonly stop?: number | undefined }[];
}

/**
 * Rejects `warmup: auto` together with any timed event. Such times count from the start of the warm-up, so
 * they need a warm-up of known length.
 */
export function timesNeedWarmup({ warmup, faults, reconfigure = [], workload }: TimedFields): FieldFinding[] {
  if (warmup !== WARMUP_AUTO) return [];
  const timed: Path[] = [
    ...(faults.length > 0 ? [["faults"]] : []),
    ...(reconfigure.length > 0 ? [["reconfigure"]] : []),
    ...workload.flatMap(({ start = 0, stop }, i) => [
      ...(start > 0 ? [["workload", i, "start"]] : []),
      ...(stop === undefined ? [] : [["workload", i, "stop"]]),
    ]),
  ];
  return timed.map((path) => ({
    path: ["warmup"],
    related: [path],
    message: `auto can't be combined with ${path.map((part) => (typeof part === "number" ? `#${part + 1}` : part)).join(" ")}, because times count from the start of the warm-up; give warmup a fixed length`,
  }));
}

export function workloadNamesDiffer({
  workload,
}: {
  readonly workload: readonly { readonly name: string }[];
}): FieldFinding[] {
  const seen = new Set<string>();
  return workload.flatMap(({ name }, i) => {
    if (!seen.has(name)) {
      seen.add(name);
      return [];
    }
    return [
      {
        path: ["workload", i, "name"],
        message: `found "${name}", which is already the name of another workload`,
      },
    ];
  });
}

/**
 * Validates `expect`. `mixes` are the paths of the fields that determine which operations exist.
 * `withInstances` names the functions that have instance settings.
 */
export function expectationErrors(
  expect: readonly string[],
  operations: readonly string[],
  mixes: readonly Path[],
  disturbed: { readonly faults: boolean; readonly reconfigurations: boolean },
  withInstances: readonly string[] = [],
): FieldFinding[] {
  return expect.flatMap((expression, i) => {
    const parsed = parseExpectation(expression, operations);
    if (parsed.ok) {
      const { operation, metric } = parsed.value;
      if (isInstanceMetric(metric)) {
        const reason = missingInstances(instanceFunctionOf(operation), withInstances);
        if (reason === undefined) return [];
        return [
          { path: ["expect", i], related: [["instances"]], message: `found "${expression}"; ${reason}` },
        ];
      }
      const nothing = !disturbed.faults && (!disturbed.reconfigurations || metric === "recovery");
      if (!nothing || !isFaultMetric(metric)) return [];
      const message = `found "${expression}"; this metric measures the effect of faults, and the scenario has no faults`;
      return [{ path: ["expect", i], related: [["faults"]], message }];
    }
    // If only the operation is unknown, the cause may be a mix that omits it.
    const related = parseExpectation(expression).ok ? mixes : [];
    return [{ path: ["expect", i], related, message: `found "${expression}"; ${parsed.reason}` }];
  });
}

function missingInstances(name: string | undefined, withInstances: readonly string[]): string | undefined {
  if (withInstances.length === 0) return "no function has instance settings, such as coldStart or scaling";
  if (name === undefined || withInstances.includes(name)) return undefined;
  return `there is no function "${name}" with instance settings${suggestion(name, withInstances, "functions")}`;
}
