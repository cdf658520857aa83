/** Errors for code that breaks the contract of a machine, and the step in which an error was thrown. */

/**
 * The prefix of errors that a user's code caused, as opposed to bugs in bokisim. They are recognised by this
 * prefix because an error loses its class when it crosses threads.
 */
export const USER_CODE_ERROR = "Error in user code: ";

/** Code that cannot be simulated at all, such as an async step. A campaign stops instead of reporting a case. */
export class ContractError extends TypeError {
  constructor(message: string) {
    super(`${USER_CODE_ERROR}${message}`);
  }
}

/** A loop in which simulated time does not advance. */
export class StallError extends RangeError {
  constructor(cause: string) {
    super(`${USER_CODE_ERROR}${cause}`);
  }
}

/** Throws if a step returned a promise or a generator, because the rest of that step would never run in time. */
export function expectFinished(result: unknown, step: string, process: unknown): void {
  if (typeof result !== "object" || result === null) return;
  const tag = (result as { readonly [Symbol.toStringTag]?: string })[Symbol.toStringTag];
  if (tag === "Generator") {
    throw new ContractError(
      `a step must not be a generator, but ${step}() of ${process} returned one; remove the star, and use out.send and out.setTimer`,
    );
  }
  if (tag !== "Promise" && tag !== "AsyncGenerator") return;
  // The rest of the step still runs later, and its rejection would hide this error.
  if (result instanceof Promise) result.catch(() => {});
  throw new ContractError(
    `a step must not be async, but ${step}() of ${process} is; remove "async" and "await", and continue in a later step, after a message or a timer`,
  );
}

const STEP = /\n {4}in (.+)$/;

/**
 * Records the step that threw an error, as the last line of its stack trace. The stack trace survives a move
 * between threads, and the message stays as its author wrote it.
 */
export function withStep(error: unknown, step: string): unknown {
  if (error instanceof Error && !(error instanceof ContractError) && stepOf(error) === undefined)
    Reflect.set(error, "stack", `${error.stack}\n    in ${step}`);
  return error;
}

/** Returns the step that threw an error, such as `server-1, handling the message "get"`. */
export const stepOf = ({ stack = "" }: Error): string | undefined => STEP.exec(stack)?.[1];

export const handling = (process: unknown, input: "message" | "timer", name: unknown): string =>
  `${process}, handling the ${input} ${JSON.stringify(name)}`;
