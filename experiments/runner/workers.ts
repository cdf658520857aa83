/** Who does the work of experiments, such as runs: whoever has some hands it over piece by piece, and gets back what came of each. */

/**
 * What a module does that threads load (on-thread.ts): one piece of work. Tasks and results are plain data that JSON holds as well; what is undefined
 * may be left out on the way.
 */
export interface Work<Task, Result, Progress = never> {
  readonly name: string;
  readonly module: URL;
  /** What the result depends on, where that is not all of the task: finished work is filed under this. */
  readonly dependsOn?: (task: Task) => unknown;
  /** For the compiler alone: what belongs together. */
  readonly does?: (task: Task, report: (progress: Progress) => void) => Result;
}

/** How whoever waits for a piece of work is told of its progress, and ends it. */
export interface Asked<Progress> {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: Progress) => void) | undefined;
}

export interface Workers {
  /** Begins at once, or as soon as somebody can: how much is done at a time is for the caller to say (each-of.ts). Throws where the signal comes first. */
  perform<Task, Result, Progress>(
    work: Work<Task, Result, Progress>,
    task: Task,
    asked?: Asked<Progress>,
  ): Promise<Result>;
}

/** A piece of work that ended every process that did it; the message says how. */
export class WorkLost extends Error {
  override readonly name = "WorkLost";
}
