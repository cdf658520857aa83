/** The result of `bokisim check` as data (docs/reference/history-formats.md, "JSON output"). */

import type { AnomalyCase, CheckerResult } from "../../../histories/checker.ts";
import type { Operation } from "../../../histories/history.ts";
import { type Checked, isCheckerOutcome, type LinearizabilityOutcome } from "./file.ts";

/** Maps each verdict to Jepsen's `:valid?`. */
const VALID = {
  linearizable: true,
  valid: true,
  violated: false,
  invalid: false,
  unknown: "unknown",
} as const;

/** Formats the result as JSON. With `isLine`, it is a single line, for JSON Lines output. */
export function checkJson(checked: Checked, isLine = false): string {
  const { file, model, history, missing, ignored, notes, found } = checked;
  const { clock, format } = history;
  const outcome = isCheckerOutcome(found) ? found.checkerResult : found.result;
  const isTested = missing === undefined;
  const verdict = isTested ? outcome.verdict : "unknown";
  const result = {
    format: "bokisim-check-1",
    file,
    model,
    source: format,
    verdict,
    valid: VALID[verdict],
    tested: isTested,
    clock,
    operations: history.operations.length,
    ignored: Object.entries(ignored).map(([kind, count]) => ({ what: kind.replace("(s)", "s"), count })),
    notes,
    ...(isCheckerOutcome(found) ? checkerJson(found.checkerResult) : linearizabilityJson(found)),
  };
  return `${JSON.stringify(result, undefined, isLine ? undefined : 2)}\n`;
}

function linearizabilityJson({ result: { visited, objects }, violation }: LinearizabilityOutcome) {
  return {
    visited,
    objects: objects.map(({ key = null, ...rest }) => ({ key, ...rest })),
    ...(violation !== undefined && {
      violation: {
        key: violation.key ?? null,
        operation: operationJson(violation.explanation.operation),
        returnedBefore: violation.explanation.returnedBefore,
        linearization: violation.explanation.linearization.map(({ index }) => index),
        part: violation.explanation.part.map(operationJson),
        states: violation.explanation.states ?? null,
      },
    }),
  };
}

function checkerJson({ anomalies, isIncomplete = false, details }: CheckerResult) {
  return {
    incomplete: isIncomplete,
    anomalies: anomalies.map(({ name, count, harmless = false, cases }) => ({
      name,
      count,
      harmless,
      cases: cases.map(({ operations, ...rest }: AnomalyCase) => ({
        ...rest,
        operations: operations.map(operationJson),
      })),
    })),
    ...details,
  };
}

/** Converts an operation to the format of a history file, and adds its index. */
function operationJson({ index, process, name, key, input, output, outcome, invoked, returned }: Operation) {
  return {
    index,
    process,
    operation: name,
    key,
    input,
    output,
    outcome,
    invokedNanos: invoked,
    ...(Number.isFinite(returned) && { returnedNanos: returned }),
  };
}
