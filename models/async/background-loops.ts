/** Records which operations of a call look like those of a background loop, so that a test need not report them as a forgotten `await`. */

/** An operation, with its position among those that its call has started. */
export interface NumberedOperation {
  readonly name: string;
  readonly number: number;
}

/** Bounds the memory of a call that polls forever. Only the first round of a background loop matters. */
const PACED_MAX = 100;

export class BackgroundLoops {
  /** The keys of the operations that may still be running when the call returns. */
  allowed: readonly string[] = [];
  /** The operation that was still running when the call returned, although a helper was awaiting it. */
  open: NumberedOperation | undefined;
  /** The operation whose successful reply has begun the current turn of the event loop. */
  replied: NumberedOperation | undefined;
  /** The operations after whose reply the code has slept. */
  private readonly paced: NumberedOperation[] = [];
  private readonly who: string;

  constructor(who: string) {
    this.who = who;
  }

  /** Identifies an operation across the runs of a test. */
  keyOf({ name, number }: NumberedOperation): string {
    return `${this.who} ${number} ${name}`;
  }

  /** Call it when the code sets a timer or starts a sleep. */
  noteSleep(): void {
    if (this.replied !== undefined && this.paced.length < PACED_MAX) this.paced.push(this.replied);
    this.replied = undefined;
  }

  hasSleptAfter(key: string): boolean {
    return this.paced.some((each) => this.keyOf(each) === key);
  }

  mayLeave(operation: NumberedOperation): boolean {
    return this.allowed.includes(this.keyOf(operation));
  }
}
