/**
 * Detects a missing `yield*` in user code. Calling `sleep(...)` without `yield*` creates a generator that
 * never runs, so the request silently has no effect. This module tracks the generators that a program has
 * created but not started, and throws if any are left when the program returns.
 */

import { errorAt, expectSteps, userCodeError } from "./user-code-error.ts";

type Steps = Generator<unknown, unknown, unknown>;

/**
 * The generators that the running program has created but not started, with the name of each function.
 * Undefined while no user program runs. Only the error depends on this state, so steps stay pure.
 */
let unstarted: Map<Steps, string> | undefined;

/**
 * The stack trace of each generator's creation. Set only while locating an error, because stack traces are
 * expensive.
 */
let callSites: Map<Steps, Error> | undefined;
const TRACED_REQUESTS_MAX = 10_000;

/** Wraps API functions so that the generators they return are tracked. */
export function withYieldCheck<Functions extends object>(functions: Functions, prefix = ""): Functions {
  const watched = Object.entries(functions).map(([name, each]) => [
    name,
    typeof each === "function"
      ? (...given: unknown[]) => watch(each(...given), `${prefix}${name}`)
      : (each as unknown),
  ]);
  return Object.fromEntries(watched) as Functions;
}

/**
 * Runs a program and throws if it leaves a generator unstarted. An error that is thrown into the program gets
 * the stack trace of the request that caused it. `who` names the program in messages.
 */
export function* checkYields<Request, Value, Result>(
  who: string,
  program: () => Generator<Request, Value, Result>,
): Generator<Request, Value, Result> {
  const own = new Map<Steps, string>();
  const within = <Given>(run: () => Given): Given => {
    const others = unstarted;
    unstarted = own;
    try {
      return run();
    } finally {
      unstarted = others;
    }
  };
  const steps = expectSteps(within(program), who);
  const results: Result[] = [];
  let step = within(() => steps.next(...([] as unknown as [Result])));
  while (step.done !== true) {
    let result: Result;
    try {
      result = yield step.value;
    } catch (error) {
      throw errorAt(error as Error, callSiteOf(program, results));
    }
    results.push(result);
    step = within(() => steps.next(result));
  }
  const { value } = step;
  for (const name of own.values())
    throw errorAt(
      userCodeError(`${who} calls ${name}(...) without "yield*", so the call has no effect`),
      callSiteOf(program, results),
    );
  return value;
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
  const own = new Map<Steps, string>();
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
    const [first] = own.keys();
    return first === undefined ? [...callSites!.values()].at(-1) : callSites!.get(first);
  } finally {
    unstarted = others;
    callSites = undefined;
  }
}

function watch(steps: unknown, name: string): unknown {
  if (!isSteps(steps)) return isInterface(steps) ? withYieldCheck(steps) : steps;
  const own = unstarted;
  if (own === undefined) return steps;
  own.set(steps, name);
  callSites?.set(steps, new Error("requested here"));
  const { next } = steps;
  steps.next = (...result) => {
    own.delete(steps);
    const step = next.apply(steps, result);
    return step.done === true && isInterface(step.value)
      ? { done: true, value: withYieldCheck(step.value) }
      : step;
  };
  return steps;
}

const isSteps = (value: unknown): value is Steps =>
  typeof (value as Steps | undefined)?.next === "function" && Symbol.iterator in (value as Steps);

/**
 * Whether a value is an API object, such as a transaction, and not data. Data has no functions, so checking
 * the first field is enough.
 */
function isInterface(value: unknown): value is object {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  for (const name in value) return typeof (value as Record<string, unknown>)[name] === "function";
  return false;
}
