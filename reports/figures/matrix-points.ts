/** The points of a fault matrix. A point's series is its panel, and its group is its role. */

import {
  type ChosenMetric,
  type FaultCell,
  faultCells,
  harmBy,
} from "../../experiments/sweep/fault-cells.ts";
import { measuredAt } from "../../experiments/sweep/question.ts";
import type { SweepResult } from "../../experiments/sweep/result.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { parseMetric, shownWithDeadline } from "../../scenarios/format/metrics.ts";
import { suggestion } from "../../scenarios/format/problems.ts";
import { metricWords } from "../documents/metrics.ts";
import {
  cellLines,
  cellName,
  costSentence,
  kindLabel,
  matrixCaption,
} from "../documents/studies/fault-matrix.ts";
import { arrange } from "./arrange.ts";
import { type Figure, type FigurePoint, namesIn } from "./figure.ts";
import type { SavedResult } from "./saved/configuration.ts";
import { dimensionOf, expectValues, variablesNamed } from "./variables.ts";

export const anchorOf = ({ points }: SweepResult, { point }: FaultCell): string =>
  `cell-${points.indexOf(point) + 1}`;

export function matrixFigure(result: SweepResult, chosen?: ChosenMetric): Figure {
  const cells = faultCells(result, chosen);
  const wanted = chosen ?? { metric: "throughputKept" };
  const harms = cells.flatMap((cell) => harmBy(wanted, cell) ?? []);
  const [least, most] = [Math.min(...harms), Math.max(...harms)];
  const points = cells.map((cell): FigurePoint => {
    const { point, operation, state, kind } = cell;
    const value = measuredAt(point, { ...wanted, operation });
    const harm = ((harmBy(wanted, cell) ?? least) - least) / Math.max(most, -least) || 0;
    return {
      series: cell.variant,
      group: cell.role,
      variant: cellName(cell),
      metric: `${operation}.${shownWithDeadline(wanted)}`,
      ...(value && { y: value }),
      ...(state === "violation" && { caveat: state }),
      ...(state === "not recovered" && { caveat: "notRecovered" }),
      cell: {
        column: kindLabel(kind),
        place: result.over.at(-1)!.values.indexOf(kind),
        lines: cellLines(cell, chosen),
        harm: chosen ? harm : Math.min(1, Math.max(cell.loss, state === "affected" ? AFFECTED_SHADE : 0)),
        cost: costSentence(cell, chosen),
        link: `#${anchorOf(result, cell)}`,
      },
    };
  });
  const colour = `A darker cell ${chosen ? "has a worse value" : "lost more throughput or availability"}, and a purple one violated an invariant or did not recover.`;
  return {
    type: "matrix",
    points,
    x: { title: "", dimension: "number" },
    y: { title: metricWords(wanted), dimension: dimensionOf(wanted.metric) },
    notes: [matrixCaption(result, cells, chosen), colour],
  };
}

/** A fault that only raised the latency still stands out from one without an effect. */
const AFFECTED_SHADE = 0.08;

/** Returns the matrix that `plot` was asked for. */
export function requestedMatrix(
  results: readonly SavedResult[],
  y: readonly string[],
  series: readonly string[],
): Figure {
  const { matrix } = results[0]!;
  if (matrix === undefined || results.length > 1)
    throw new InputError(
      "a matrix needs exactly one result of sweep --faults. For several panels, give the scenario variants",
    );
  const cells = arrange(results);
  const [variable, ...more] = y.flatMap((text) => variablesNamed("--y", text, cells));
  if (variable && (more.length > 0 || variable.metric === undefined))
    throw new InputError("--y: a matrix shows one metric of an operation");
  if (variable) expectValues("--y", variable, cells);
  const figure = matrixFigure(matrix, variable && metricNamed(y[0]!));
  const panels = namesIn(figure, "series");
  const unknown = series.find((name) => !panels.includes(name));
  if (unknown !== undefined)
    throw new InputError(
      `--series: the matrix has no panel "${unknown}"${suggestion(unknown, panels, "panels")}`,
    );
  const shown = series.length > 0 ? [...new Set(series)] : panels;
  return {
    ...figure,
    points: shown.flatMap((name) => figure.points.filter((point) => point.series === name)),
  };
}

/** Parses a valid metric, which may lack its operation. */
function metricNamed(text: string): ChosenMetric {
  const parsed = parseMetric(text);
  if (parsed.ok) return parsed.value;
  const { operation: _, ...bare } = metricNamed(`any.${text}`);
  return bare;
}
