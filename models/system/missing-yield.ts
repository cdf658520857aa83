/**
 * Who asks for something without `yield*` has made a generator that nobody runs: it does not take place, and nothing else would say so. So programs of
 * users are run with a list of what they have asked for and not begun, and it is an error if something is left at the end.
 */

import { errorAt, expectSteps, userCodeError } from "./user-code-error.ts";

type Steps = Generator<unknown, unknown, unknown>;

/** What the program that runs at this moment has asked for and not begun; undefined: nobody looks. Nothing but that error depends on it. */
let idle: Map<Steps, string> | undefined;

/** Errors that tell where things were asked for; undefined: nobody wants to know, because each takes longer than what is asked for. */
let places: Map<Steps, Error> | undefined;

/** What programs are written with, each function under its name. */
export function starred<Functions extends object>(functions: Functions, prefix = ""): Functions {
  const watched = Object.entries(functions).map(([name, each]) => [
    name,
    typeof each === "function"
      ? (...given: unknown[]) => watch(each(...given), `${prefix}${name}`)
      : (each as unknown),
  ]);
  return Object.fromEntries(watched) as Functions;
}

/** Runs the program of `who`, and throws if it has asked for something that has not begun when it ends. What is thrown into it gets its place. */
export function* expectStars<Request, Value, Result>(
  who: string,
  program: () => Generator<Request, Value, Result>,
): Generator<Request, Value, Result> {
  const its = new Map<Steps, string>();
  const within = <Given>(run: () => Given): Given => {
    const others = idle;
    idle = its;
    try {
      return run();
    } finally {
      idle = others;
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
      throw errorAt(error as Error, placeOf(program, results));
    }
    results.push(result);
    step = within(() => steps.next(result));
  }
  const { value } = step;
  for (const name of its.values())
    throw errorAt(
      userCodeError(`${who} asks for ${name}(...) without "yield*", so it does not take place`),
      placeOf(program, results),
    );
  return value;
}

/** Where a program has asked for what has not begun, or else for what it waits for: it is run once more, on what it was given. */
function placeOf<Result>(
  program: () => Generator<unknown, unknown, Result>,
  results: readonly Result[],
): Error | undefined {
  const others = idle;
  const its = new Map<Steps, string>();
  idle = its;
  places = new Map();
  try {
    const steps = program();
    steps.next(...([] as unknown as [Result]));
    for (const result of results) steps.next(result);
    const [first] = its.keys();
    return first === undefined ? [...places.values()].at(-1) : places.get(first);
  } finally {
    idle = others;
    places = undefined;
  }
}

function watch(asked: unknown, name: string): unknown {
  if (!isSteps(asked)) return isInterface(asked) ? starred(asked) : asked;
  const its = idle;
  if (its === undefined) return asked;
  its.set(asked, name);
  places?.set(asked, new Error("asked for here"));
  const { next } = asked;
  asked.next = (...result) => {
    its.delete(asked);
    const step = next.apply(asked, result);
    return step.done === true && isInterface(step.value) ? { done: true, value: starred(step.value) } : step;
  };
  return asked;
}

const isSteps = (value: unknown): value is Steps =>
  typeof (value as Steps | undefined)?.next === "function" && Symbol.iterator in (value as Steps);

/** Whether this is something to ask more of, such as a transaction. Data has no functions, and its first field tells. */
function isInterface(value: unknown): value is object {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  for (const name in value) return typeof (value as Record<string, unknown>)[name] === "function";
  return false;
}
