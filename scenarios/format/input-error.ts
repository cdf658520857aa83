/** One mistake. */
export interface Problem {
  /** The file, or the setting of the command line that is wrong: `--set boki.localCut=1`. */
  readonly where: string;
  /** From 1; undefined for a setting of the command line. */
  readonly line?: number;
  readonly column?: number;
  /** The text of that line, and how many of its characters are meant. */
  readonly source?: string;
  readonly length?: number;
  /** The field: `workload.0.recordSize`; empty for the file as a whole. */
  readonly path: string;
  /** What was found and what would be right. */
  readonly message: string;
}

/** Something that who asked can put right: its message says how, and is all that a command shows. Errors of other classes are defects. */
export class InputError extends Error {
  override readonly name: string = "InputError";
  /** Of a file, the mistakes one by one; the message has them all. */
  readonly problems: readonly Problem[];

  constructor(message: string, problems: readonly Problem[] = []) {
    super(message);
    this.problems = problems;
  }
}
