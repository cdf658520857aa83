/** Reads the cells of a fault matrix, and ranks them by harm (docs/reference/experiments.md, "Fault matrix"). */

import { definitionOf } from "../../scenarios/format/metrics.ts";
import { mean } from "../../sim/metrics/sum.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import { costliestOperation, serviceOf } from "../compare/fault-costs.ts";
import { CHANGE_MIN } from "../result/impact.ts";
import type { ServiceResult } from "../result/result.ts";
import { assess, lostNanosIn } from "../run/health.ts";
import { mainOperations } from "../run/operation-order.ts";
import { measuredAt, runsAt, type SweepQuestion } from "./question.ts";
import type { SweepResult } from "./result.ts";
import type { SweepPoint, SweepRun } from "./sweep-types.ts";

/** The states of a cell, from worst to best. */
const STATES = [
  "violation",
  "not recovered",
  "affected",
  "no effect seen",
  "no load",
  "touched nothing",
] as const;

/** A metric that the user chose. Without an operation, each cell has its own. */
export type ChosenMetric = Omit<SweepQuestion, "operation"> & { readonly operation?: string };

export interface FaultCell {
  readonly point: SweepPoint;
  /** Empty if the matrix has one panel. */
  readonly variant: string;
  readonly role: string;
  readonly kind: string;
  readonly operation: string;
  /** The worst state of any run, the number of runs that have it, and the first one's index among the seeds. */
  readonly state: (typeof STATES)[number];
  readonly runsInState: number;
  readonly example: number;
  /** The lost fraction of the throughput, or the unavailable time over the fault's length if that is more. */
  readonly loss: number;
  /** Whether the longest outage accounts for much of that loss. */
  readonly isOutage: boolean;
  /** The factor by which the fault raised the p99, or the median if that rose much more. */
  readonly slowdown: { readonly of: "P50" | "P99"; readonly factor: number };
}

/** Requests that are slow by nature can set the p99, and hide a delay of all others. */
const MEDIAN_LEAD = 1.25;

/** Returns the cells that have a finished run, in the order of the points. */
export function faultCells({ points, faults }: SweepResult, chosen?: ChosenMetric): FaultCell[] {
  const finished = points.filter((point) => runsAt(point).length > 0);
  return [...Map.groupBy(finished, ({ values }) => values.at(-3) ?? "")].flatMap(([variant, own]) => {
    const [main = ""] = mainOperations([own.flatMap(runsAt)]);
    return own.map((point): FaultCell => {
      const operation = chosen?.operation ?? costliestOperation(runsAt(point), main);
      const states = point.runs.map((run) => run && stateOf(run, operation, faults!.forNanos));
      const state = STATES.find((each) => states.includes(each))!;
      const service = serviceOf(runsAt(point), operation);
      const lossOf = (each: ServiceResult): number =>
        !isAffected(each, faults!.forNanos)
          ? 0
          : Math.max(1 - (each.costs?.throughputKept ?? 1), lostNanosIn(each) / faults!.forNanos);
      const slowdownOf = (of: "P50" | "P99"): FaultCell["slowdown"] => {
        const during = measuredAt(point, { operation, metric: `fault${of}` })?.mean;
        const usual = measuredAt(point, { operation, metric: `baseline${of}` })?.mean;
        return { of, factor: during && usual ? during / usual : 1 };
      };
      const loss = service.length === 0 ? 0 : mean(service.map(lossOf));
      const [median, tail] = [slowdownOf("P50"), slowdownOf("P99")];
      return {
        point,
        variant,
        role: point.values.at(-2)!,
        kind: point.values.at(-1)!,
        operation,
        state,
        runsInState: states.filter((each) => each === state).length,
        example: states.indexOf(state),
        loss,
        isOutage: service.some(({ outageNanos }) => 4 * outageNanos > loss * faults!.forNanos),
        slowdown: median.factor > MEDIAN_LEAD * tail.factor ? median : tail,
      };
    });
  });
}

/** Also accepts a clear loss of throughput. A run's findings need more evidence, because they search the whole run. */
function isAffected({ faults, costs }: ServiceResult, forNanos: Nanos): boolean {
  const lost = 1 - (costs?.throughputKept ?? 1);
  const expected = ((costs?.baselineThroughputPerSecond ?? 0) * forNanos) / SECOND;
  return faults.length > 0 || lost > Math.max(CHANGE_MIN, 2 / Math.sqrt(expected));
}

function stateOf(run: SweepRun, operation: string, forNanos: Nanos): FaultCell["state"] {
  if (run.violated) return "violation";
  if (assess([run]).some(({ kind }) => kind === "notRecovered")) return "not recovered";
  const [service] = serviceOf([run], operation);
  if (service && isAffected(service, forNanos)) return "affected";
  if (run.timeline?.periods.every(({ untouched }) => untouched)) return "touched nothing";
  return (service?.costs?.throughputKept ?? null) === null ? "no load" : "no effect seen";
}

export const isBroken = ({ state }: FaultCell): boolean => state === "violation" || state === "not recovered";
export const isHarmful = (cell: FaultCell): boolean => isBroken(cell) || cell.state === "affected";

/** Returns a cell's value of a metric, with the sign that makes a larger number worse. */
export function harmBy(chosen: ChosenMetric, { point, operation }: FaultCell): number | undefined {
  const value = measuredAt(point, { ...chosen, operation })?.mean;
  const isMoreBetter =
    chosen.metric === "count" || ["fraction", "perSecond"].includes(definitionOf(chosen.metric).unit);
  return value && (isMoreBetter ? -value : value);
}

/** A smaller loss can be noise, and must not outrank a large rise in latency. */
const LOSS_MIN = 0.03;

export function worstFirst(cells: readonly FaultCell[], chosen?: ChosenMetric): FaultCell[] {
  const keysOf = (cell: FaultCell): number[] => [
    -STATES.indexOf(cell.state),
    chosen ? (harmBy(chosen, cell) ?? Number.MAX_VALUE) : 0,
    cell.loss < LOSS_MIN ? 0 : Math.round(100 * cell.loss),
    harmBy({ metric: "faultFailures" }, cell) ?? 0,
    cell.slowdown.factor,
  ];
  return cells
    .map((cell) => ({ cell, keys: keysOf(cell) }))
    .sort((a, b) => b.keys.map((key, i) => key - a.keys[i]!).find((difference) => difference !== 0) ?? 0)
    .map(({ cell }) => cell);
}
