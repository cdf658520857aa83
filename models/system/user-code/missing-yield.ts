/**
 * Detects a missing `yield*` in user code. Calling `sleep(...)` without `yield*` creates a generator that
 * never runs, so the request silently has no effect. This module tracks the generators that a program has
 * created but not started, and throws if any are left when the program returns.
 *
 * Hot code, guarded by `npm run bench -- --only echo`: every request of user code passes through it.
 */

import { tracedCall, whileTracing } from "../operations/trace.ts";
import { sourceLineOf } from "./source-line.ts";
import { errorAt, expectSteps, isMisuse, userCodeError } from "./user-code-error.ts";

type Steps = Generator<unknown, unknown, unknown>;

/**
 * The generators that the running program has created but not started, oldest first.
 * Undefined while no user program runs. Only the error depends on this state, so steps stay pure.
 */
let unstarted: WatchedGenerator[] | undefined;

/**
 * The stack trace of each generator's creation. Set only while locating an error, because stack traces are
 * expensive.
 */
let callSites: Map<WatchedGenerator, Error> | undefined;
const TRACED_REQUESTS_MAX = 10_000;

/** Whether a program is being replayed to find the line of an error. */
export const isLocating = (): boolean => callSites !== undefined;

/** Wraps API functions so that the generators they return are tracked. */
export function withYieldCheck<Functions extends object>(functions: Functions, prefix = ""): Functions {
  const watched = Object.entries(functions).map(([name, each]) => {
    if (typeof each !== "function") return [name, each as unknown];
    const fullName = `${prefix}${name}`;
    return [name, (...given: unknown[]) => watch(traced(each(...given), fullName, given), fullName)];
  });
  return Object.fromEntries(watched) as Functions;
}

/**
 * Runs a program and throws if it leaves a generator unstarted. An error that is thrown into the program gets
 * the stack trace of the request that caused it. `who` names the program in messages.
 */
export function checkYields<Request, Value, Result>(
  who: string,
  program: () => Generator<Request, Value, Result>,
  isAsync = false,
): Generator<Request, Value, Result> {
  return new CheckedProgram(who, program, isAsync) as unknown as Generator<Request, Value, Result>;
}

/** The generator of `checkYields`. It is a class because another level of generators is slower. */
class CheckedProgram<Request, Value, Result> {
  readonly #who: string;
  readonly #isAsync: boolean;
  readonly #program: () => Generator<Request, Value, Result>;
  readonly #own: WatchedGenerator[] = [];
  readonly #results: Result[] = [];
  #steps: Generator<Request, Value, Result> | undefined;

  constructor(who: string, program: () => Generator<Request, Value, Result>, isAsync: boolean) {
    this.#isAsync = isAsync;
    this.#who = who;
    this.#program = program;
  }

  next(result: Result): IteratorResult<Request, Value> {
    const own = this.#own;
    const others = unstarted;
    let step: IteratorResult<Request, Value>;
    unstarted = own;
    try {
      if (this.#steps === undefined) this.#steps = expectSteps(this.#program(), this.#who);
      else this.#results.push(result);
      step = this.#steps.next(result);
    } catch (error) {
      throw this.#isAsync ? this.#located(error) : error;
    } finally {
      unstarted = others;
    }
    if (step.done === true && own.length > 0) {
      const name = WatchedGenerator.nameOf(own[0]!);
      const problem = this.#isAsync
        ? `the generator ${name}(...), which has no effect in an async function; use the ${name} of its context`
        : `${name}(...) without "yield*", so the call has no effect`;
      this.throw(userCodeError(`${this.#who} calls ${problem}`));
    }
    return step;
  }

  /** Async code takes stack traces only in a replay, which then fails with the same error at the user's line. */
  #located(error: unknown): unknown {
    if (!isMisuse(error) || sourceLineOf(error) !== undefined) return error;
    try {
      whileTracing(undefined, () => callSiteOf(this.#program, this.#results));
    } catch (again) {
      if (isMisuse(again) && again.message === error.message) return again;
    }
    return error;
  }

  throw(error: Error): never {
    throw errorAt(
      error,
      whileTracing(undefined, () => callSiteOf(this.#program, this.#results)),
    );
  }

  return(value: Value): IteratorResult<Request, Value> {
    return { done: true, value };
  }
}

/**
 * Replays a program with its recorded results. Returns the stack trace of the first unstarted generator, or
 * else of the latest request.
 */
function callSiteOf<Result>(
  program: () => Generator<unknown, unknown, Result>,
  results: readonly Result[],
): Error | undefined {
  const others = unstarted;
  const own: WatchedGenerator[] = [];
  unstarted = own;
  // Stack traces are too expensive for every request of a program that loops.
  const firstTraced = results.length - TRACED_REQUESTS_MAX;
  callSites = firstTraced > 0 ? undefined : new Map();
  try {
    const steps = program();
    steps.next(...([] as unknown as [Result]));
    for (const [i, result] of results.entries()) {
      if (i >= firstTraced) callSites ??= new Map();
      steps.next(result);
    }
    const [first] = own;
    return first === undefined ? [...callSites!.values()].at(-1) : callSites!.get(first);
  } finally {
    unstarted = others;
    callSites = undefined;
  }
}

/** The operations that return a handle, and the prefix of that handle's operations in messages. */
const HANDLES: Readonly<Record<string, string>> = {
  openObjects: "objects.",
  "objects.begin": "transaction.",
  "objects.snapshot": "snapshot.",
  openMongodb: "mongodb.",
};

/** Adds an operation to the trace of its call, if there is one. `all` adds nothing to its parts. */
function traced(result: unknown, name: string, given: readonly unknown[]): unknown {
  const call = tracedCall();
  if (call === undefined || name === "all" || isInterface(result)) return result;
  const operation = call.operation(name, given);
  if (operation === undefined) return result;
  if (isSteps(result)) return call.follow(operation, result);
  operation.outcome = "ok";
  return result;
}

function watch(steps: unknown, name: string): unknown {
  if (!isSteps(steps)) return isInterface(steps) ? withYieldCheck(steps, HANDLES[name]) : steps;
  const own = unstarted;
  if (own === undefined) return steps;
  const watched = new WatchedGenerator(steps, name, own);
  own.push(watched);
  callSites?.set(watched, new Error("requested here"));
  return watched;
}

/**
 * A generator that leaves its program's list of unstarted generators when it starts. A wrapper is much faster
 * than replacing `next` on each generator object.
 */
class WatchedGenerator {
  readonly #steps: Steps;
  readonly #name: string;
  /** Undefined once the generator has started. */
  #list: WatchedGenerator[] | undefined;

  constructor(steps: Steps, name: string, list: WatchedGenerator[]) {
    this.#steps = steps;
    this.#name = name;
    this.#list = list;
  }

  static nameOf(watched: WatchedGenerator): string {
    return watched.#name;
  }

  next(result: unknown): IteratorResult<unknown> {
    const list = this.#list;
    if (list !== undefined) {
      this.#list = undefined;
      if (list[list.length - 1] === this) list.pop();
      else list.splice(list.indexOf(this), 1);
    }
    const step = this.#steps.next(result);
    return step.done === true && isInterface(step.value)
      ? { done: true, value: withYieldCheck(step.value, HANDLES[this.#name]) }
      : step;
  }

  throw(error: unknown): IteratorResult<unknown> {
    return this.#steps.throw(error);
  }

  return(value: unknown): IteratorResult<unknown> {
    return this.#steps.return(value);
  }
}

// Inherits the rest from generators: `Symbol.iterator`, and the tag by which error messages recognize them.
for (const { prototype } of [CheckedProgram, WatchedGenerator])
  Object.setPrototypeOf(prototype, Object.getPrototypeOf(function* () {}).prototype);

export const isSteps = (value: unknown): value is Steps =>
  // The result of Vitest's `expect` throws if code reads a member that it lacks.
  typeof value === "object" &&
  value !== null &&
  Symbol.iterator in value &&
  typeof (value as Steps).next === "function";

/**
 * Whether a value is an API object, such as a transaction, and not data. Data has no functions, so checking
 * the first field is enough.
 */
export function isInterface(value: unknown): value is object {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  for (const name in value) return typeof (value as Record<string, unknown>)[name] === "function";
  return false;
}
