/** Says which values of a figure are missing, unreliable or not comparable. */

import { samplesNeeded } from "../../experiments/run/latency.ts";
import { isWholeRequest } from "../../experiments/run/operation-order.ts";
import { isPercentile } from "../../scenarios/format/metrics.ts";
import { abridged } from "../../scenarios/format/problems.ts";
import { isTooNoisy } from "../render/format.ts";
import type { Cell } from "./arrange.ts";
import type { Variable } from "./variables.ts";

export function valueNotes(cells: readonly Cell[], ys: readonly Variable[]): string[] {
  const notes = ys.flatMap((y) => {
    const noteOn = (applies: (cell: Cell) => boolean, sentence: (where: string) => string): string[] => {
      const names = cells.filter(applies).map(({ name }) => JSON.stringify(name));
      return names.length === 0 ? [] : [sentence(cells.length === 1 ? "" : ` in ${abridged(names)}`)];
    };
    const needed = y.metric !== undefined && isPercentile(y.metric) ? samplesNeeded(y.metric) : 0;
    const hasValue = (cell: Cell): boolean => y.valueIn(cell) !== undefined;
    const isMainSomewhere = cells.some((cell) => cell.main === y.operationIn(cell));
    return [
      ...noteOn(
        (cell) => !hasValue(cell),
        (where) => `There is no ${y.name}${where}, because it had too few samples or was not saved.`,
      ),
      ...noteOn(
        (cell) =>
          hasValue(cell) && (cell.configuration.samplesMin?.(y.operationIn(cell)!) ?? needed) < needed,
        (where) => `${y.name} is unreliable${where}, because a run had fewer than ${needed} samples.`,
      ),
      ...noteOn(
        (cell) => y.dimension === "nanos" && isMainSomewhere && hasValue(cell) && isStepIn(cell, y),
        (where) =>
          `${y.name} covers only a step of the client's wait${where}, and all of it in the others. Omit the operation to compare like with like.`,
      ),
      ...noteOn(
        (cell) => isTooNoisy(y.valueIn(cell)),
        (where) => `${y.name} is too noisy for a confidence interval${where}.`,
      ),
      ...noteOn(
        (cell) => y.measuredIn(cell)?.hasClockError === true,
        () => `The measured ${y.name} includes clock error, and the simulated one does not.`,
      ),
    ];
  });
  return [...new Set(notes)];
}

const isStepIn = (cell: Cell, y: Variable): boolean =>
  isWholeRequest(cell.main ?? "") && !isWholeRequest(y.operationIn(cell) ?? "");
