/** One error or warning in a user's input, with its position. */
export interface Problem {
  /** The file name, or the command-line option, such as `--set boki.localCut=1`. */
  readonly where: string;
  /** 1-based. Undefined for a command-line option. */
  readonly line?: number;
  readonly column?: number;
  /** The text of the line. `length` is the number of characters to underline. */
  readonly source?: string;
  readonly length?: number;
  /** The field's path, such as `workload.0.recordSize`. Empty if the problem concerns the whole file. */
  readonly path: string;
  /** Describes what was found and what was expected. */
  readonly message: string;
}

/** An error that the user can fix. Commands print only its message. Any other error class indicates a bug. */
export class InputError extends Error {
  override readonly name: string = "InputError";
  /** The individual problems, if the input is a file. The message also lists them. */
  readonly problems: readonly Problem[];

  constructor(message: string, problems: readonly Problem[] = []) {
    super(message);
    this.problems = problems;
  }
}
