/**
 * The bookkeeping of `--bail`. Tasks run concurrently and end in any order, but the search must see what it would see
 * if they ran one after another: every result up to the first failure, and nothing after it.
 */

interface Task {
  readonly cancel: AbortController;
  /** Each of these applies a result, or throws the task's error. */
  readonly effects: (() => void)[];
  isOver: boolean;
}

/** Receives the code that applies a result. */
type AddResult = (effect: () => void, isFailure: boolean) => void;

export class UntilFailure {
  /** Whether any task has failed, so that starting another is useless. */
  hasFailure = false;
  /** The tasks whose results are still wanted and not yet applied, in order. */
  private readonly tasks: Task[] = [];

  /** Runs the next task. Its signal aborts with `signal`, or when it or an earlier task fails. */
  async run(
    signal: AbortSignal,
    work: (signal: AbortSignal, add: AddResult) => Promise<void>,
  ): Promise<void> {
    if (this.hasFailure) return;
    const task: Task = { cancel: new AbortController(), effects: [], isOver: false };
    this.tasks.push(task);
    const abort = (): void => task.cancel.abort();
    signal.addEventListener("abort", abort);
    const add: AddResult = (effect, isFailure) => {
      if (!this.tasks.includes(task)) return;
      task.effects.push(effect);
      if (isFailure) this.endWith(task);
    };
    try {
      await work(task.cancel.signal, add);
    } catch (error) {
      // An error ends the search too, but only if no earlier task fails.
      const rethrow = (): never => {
        throw error;
      };
      if (!task.cancel.signal.aborted) add(rethrow, true);
    }
    signal.removeEventListener("abort", abort);
    task.isOver = true;
    while (this.tasks[0]?.isOver) for (const effect of this.tasks.shift()!.effects) effect();
  }

  private endWith(task: Task): void {
    this.hasFailure = true;
    for (const each of [task, ...this.tasks.splice(this.tasks.indexOf(task) + 1)]) each.cancel.abort();
  }
}
