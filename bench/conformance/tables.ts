/** Builds the generated tables of docs/results/real-systems.md. */

import { code, table } from "../../build/docs/markdown.ts";
import { formatError } from "../../build/published/agreement.ts";
import type { Estimate } from "../../sim/metrics/statistics.ts";
import type { CaseComparison, Differences } from "./cases.ts";
import { type CutPoint, type KillPoint, type PoolPoint, RESPONSES, type StallPoint } from "./scenarios.ts";

const range = (values: readonly number[]): string =>
  [...new Set([Math.min(...values), Math.max(...values)])].join(" to ");

export function casesTable(comparisons: readonly CaseComparison[]): string {
  const counts = ({ outcomes, seqnums }: Differences): string[] => [
    `${outcomes.length}`,
    `${seqnums.length}`,
  ];
  return table(
    [
      "case",
      "operations",
      "other outcome",
      "other seqnum",
      "real runs: other outcome",
      "real runs: other seqnum",
      "same exits",
    ],
    comparisons.map(({ name, real, differences, betweenRuns }) => [
      code(name),
      String(real.operations.length),
      ...counts(differences),
      ...counts(betweenRuns),
      differences.exited.length === 0 ? "yes" : "no",
    ]),
  );
}

export function cutsTable(points: readonly CutPoint[]): string {
  const shown = ({ mean, high }: Estimate): string => `${mean.toFixed(1)} ± ${(high! - mean).toFixed(1)}`;
  return table(
    [
      "local cut (ms)",
      "global cut (ms)",
      "load",
      "real mean (ms)",
      "bokisim mean (ms)",
      "error",
      "real appends/s",
      "bokisim appends/s",
    ],
    points.map(({ localMs, globalMs, load, meanMs, perSecond }) => [
      String(localMs),
      String(globalMs),
      code(load),
      shown(meanMs.real),
      shown(meanMs.simulated),
      formatError(meanMs.simulated.mean / meanMs.real.mean - 1),
      perSecond.real.toFixed(0),
      perSecond.simulated.toFixed(0),
    ]),
  );
}

export function poolsTable(points: readonly PoolPoint[]): string {
  return table(
    ["scenario", "real workers", "bokisim workers", "real completed calls", "bokisim completed calls"],
    points.map(({ name, workers, completed }) => [
      code(name),
      ...[workers.real, workers.simulated, completed.real, completed.simulated].map(range),
    ]),
  );
}

export function killsTable(points: readonly KillPoint[]): string {
  return table(
    ["scenario", "system", "status 200", "status 404", "no response"],
    points.flatMap(({ name, real, simulated }) => [
      [code(name), "real", ...RESPONSES.map((response) => range(real.map((run) => run[response])))],
      [code(name), "bokisim", ...RESPONSES.map((response) => String(simulated[response]))],
    ]),
  );
}

export function stallsTable(points: readonly StallPoint[]): string {
  return table(
    ["pause (ms)", "real aborts", "bokisim aborts"],
    points.map(({ pauseMs, trials, aborted }) => [
      String(pauseMs),
      `${aborted.real} of ${trials}`,
      `${aborted.simulated} of ${trials}`,
    ]),
  );
}
