/** Reads the configurations of a `comparison.json`. */

import type { ComparisonResult } from "../../../experiments/compare/comparison.ts";
import type { ComparedVariant } from "../../../experiments/compare/summarise.ts";
import { isLoadField } from "../../../scenarios/format/variant-grid.ts";
import { isMisleading, MISSING_SHARE_MAX } from "../../documents/failure-rates.ts";
import { boundFindings, worstCaveat } from "./caveats.ts";
import { type Caveat, type Configuration, type SavedResult, totalsOf } from "./configuration.ts";
import { instanceTotals } from "./of-run.ts";
import { offeredLoad, settingsIn } from "./settings.ts";

export function savedComparison(result: ComparisonResult, file: string): SavedResult {
  const configurations = result.variants.map((variant): Configuration => {
    const { faultCosts = [], variedSettings: varied } = variant;
    const compared = [...variant.compared, ...faultCosts];
    const load = Object.entries(varied ?? {}).filter(([path]) => isLoadField(path));
    const settings = new Map([...settingsIn(variant.settings), ...load]);
    const operations = [...new Set(compared.map(({ operation }) => operation))];
    return {
      parts: variant.variant.split(", "),
      settings,
      varied,
      // A comparison saves no counts. It lists the operation that it is about first.
      runs: [{ main: operations[0]!, operations: operations.map((operation) => ({ operation, count: 1 })) }],
      metric: ({ operation, metric, deadlineNanos }) =>
        compared.find(
          (each) =>
            each.operation === operation && each.metric === metric && each.deadlineNanos === deadlineNanos,
        )?.value,
      samplesMin: (name) => (name === operations[0] ? variant.samplesMin : undefined),
      totals: totalsOf([["load", offeredLoad(settings)], ...instanceTotals("instances", variant.instances)]),
      measured: [],
      caveat: (operation, metric) =>
        caveatOf(
          variant,
          compared.some(
            (each) => each.operation === operation && each.metric === metric && each.isLowerBound,
          ),
        ),
      hasWarnings: variant.warnings !== undefined,
    };
  });
  const { scenario, bokisimVersion: version, stopped = false } = result;
  const [cost, ...others] = result.leadsWithFaults
    ? result.variants.map(({ faultCosts }) => faultCosts![0]!)
    : [];
  const isShared = others.every(({ operation }) => operation === cost!.operation);
  const leadingCost = cost && `${isShared ? `${cost.operation}.` : ""}${cost.metric}`;
  return { command: "compare", file, scenario, version, isStopped: stopped, configurations, leadingCost };
}

function caveatOf(variant: ComparedVariant, isBound: boolean): Caveat | undefined {
  const { violated = [], overloaded, failures, requestFailures, unsuccessfulShare = 0 } = variant;
  // Results before 0.12.0 have no findings.
  const findings = variant.findings ?? [
    ...(violated.length > 0 ? [{ kind: "violation" } as const] : []),
    ...(overloaded ? [{ kind: "overload" } as const] : []),
  ];
  return worstCaveat(
    [...findings, ...boundFindings(isBound)],
    isMisleading(failures) || isMisleading(requestFailures) || unsuccessfulShare > MISSING_SHARE_MAX,
  );
}
