/** One validation error in a history. */

export interface HistoryProblem {
  /** The line number, counted from 1, if the file has one record per line. */
  readonly line?: number;
  /** The zero-based position of the operation or event in the history. */
  readonly operation?: number;
  /** The path of the field, such as `input.seqnum`. Empty if the error concerns the whole record. */
  readonly field: string;
  /** Says what was found and what is allowed. It is printed after the field name. */
  readonly message: string;
}

/** Thrown for an invalid history. `problems` lists all validation errors. */
export class HistoryError extends Error {
  override readonly name = "HistoryError";
  readonly problems: readonly HistoryProblem[];

  constructor(problems: readonly HistoryProblem[]) {
    super(formatProblems("history", problems));
    this.problems = problems;
  }
}

const SHOWN_MAX = 20;

/** Formats validation errors, one per line: `history.json:3 operation 2, output: is missing; ...`. */
export function formatProblems(file: string, problems: readonly HistoryProblem[]): string {
  const lines = problems.slice(0, SHOWN_MAX).map(({ line, operation, field, message }) => {
    const place = line === undefined ? file : `${file}:${line}`;
    const what = [operation === undefined ? "" : `operation ${operation}`, field].filter(
      (part) => part !== "",
    );
    const text = `${place}  ${what.length === 0 ? "" : `${what.join(", ")}: `}${message}`;
    // A field name or a quoted piece of the file may contain line breaks.
    return text.replaceAll("\r", "\\r").replaceAll("\n", "\\n");
  });
  const more = problems.length - lines.length;
  return more > 0 ? `${lines.join("\n")}\n... and ${more} more` : lines.join("\n");
}
