/** Shows what function code did under faults, in the same way for `run` and `fuzz`. */

import type { OperationsExplanation } from "../../../models/system/operations/explanation.ts";
import { showable } from "../../../scenarios/format/characters.ts";
import { card, escaped } from "../../render/html-text.ts";
import { type Colours, paragraph } from "../../render/text-table.ts";

/** The lines of the trace are not wrapped, because they are aligned. */
export function operationTraceText(
  { faults, lines, hints }: OperationsExplanation,
  colours: Colours,
): string {
  return [
    faults.map((fault) => paragraph(`Fault in ${showable(fault)}`)),
    lines.map((line) => `    ${line.includes("  *** ") ? colours.red(showable(line)) : showable(line)}`),
    hints.map((hint) => colours.yellow(paragraph(showable(hint)))),
  ]
    .filter((block) => block.length > 0)
    .map((block) => block.join("\n"))
    .join("\n\n");
}

export function operationTraceCard(trace: OperationsExplanation | undefined): string {
  if (trace === undefined) return "";
  const hints = trace.hints.map((hint) => `<p>${escaped(hint)}</p>`);
  return card("Function calls", `<pre>${trace.lines.map(escaped).join("\n")}</pre>${hints.join("")}`);
}
