/** Rules between fields that scenarios of all systems have. */

import { isFaultMetric, parseExpectation } from "./expectation-text.ts";
import type { Finding, Path } from "./findings.ts";
import { WARMUP_AUTO } from "./schema-common.ts";

interface TimedFields {
  readonly warmup: number;
  readonly faults: readonly unknown[];
  readonly reconfigure?: readonly unknown[];
  readonly workload: readonly { readonly start?: number | undefined; readonly stop?: number | undefined }[];
}

/** Times count from the start of the warm-up: where its length is yet to be found nobody knows what they mean. */
export function timesNeedWarmup({ warmup, faults, reconfigure = [], workload }: TimedFields): Finding[] {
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
    message: `auto can't be combined with ${path.map((part) => (typeof part === "number" ? `#${part + 1}` : part)).join(" ")}, whose times count from the start of the warm-up; set its length`,
  }));
}

export function workloadNamesDiffer({
  workload,
}: {
  readonly workload: readonly { readonly name: string }[];
}): Finding[] {
  const seen = new Set<string>();
  return workload.flatMap(({ name }, i) => {
    if (!seen.has(name)) {
      seen.add(name);
      return [];
    }
    return [
      { path: ["workload", i, "name"], message: `found "${name}", which another workload is named too` },
    ];
  });
}

/** `mixes`: the fields that decide which operations there are. */
export function expectationsBroken(
  expect: readonly string[],
  operations: readonly string[],
  mixes: readonly Path[],
  disturbed: { readonly faults: boolean; readonly reconfigurations: boolean },
): Finding[] {
  return expect.flatMap((expression, i) => {
    const parsed = parseExpectation(expression, operations);
    if (parsed.ok) {
      const { metric } = parsed.value;
      const nothing = !disturbed.faults && (!disturbed.reconfigurations || metric === "recovery");
      if (!nothing || !isFaultMetric(metric)) return [];
      const message = `found "${expression}"; the scenario has no faults that this could be measured of`;
      return [{ path: ["expect", i], related: [["faults"]], message }];
    }
    // An operation that does not exist may be missing from a mix as well.
    const related = parseExpectation(expression).ok ? mixes : [];
    return [{ path: ["expect", i], related, message: `found "${expression}"; ${parsed.reason}` }];
  });
}
