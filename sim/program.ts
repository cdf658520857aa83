/**
 * Sequential programs inside machines: function bodies, library calls, client loops (docs/guides/kernel.md, "Programs").
 *
 * A program is a generator function that yields requests and is resumed with their results. Its state is what it was
 * started with and the list of results so far: everything else follows by running it again on that list. In fast mode the
 * live generator is kept between steps as a cache of that; in checked mode, after a restore, and in a replay it is
 * rebuilt. So a program must be a function of its arguments and its results, like a step.
 *
 * A loop that never ends would collect results for ever. So a round of it is a program, and at its end the machine starts the next:
 * with other arguments, another `id` and an empty list.
 */

import type { ProgramCache, Programs } from "./machine.ts";
import type { Mode } from "./processes/interpreter.ts";
import { add, createInFlight, find, remove, removeAll } from "./structures/in-flight.ts";

/**
 * A generator function that yields requests and is resumed with their results. It is run again from its beginning whenever its generator is
 * not at hand, so it must be a function of its arguments and results, as a step is one of its input.
 */
export type Program<Args, Request, Result, Answer> = (args: Args) => Generator<Request, Answer, Result>;

/** The state of a running program: plain data, part of a machine's state. */
export interface ProgramRun<Args, Result> {
  /** Numbers runs within their machine; never used twice, or a cached generator would be taken for another's. */
  readonly id: number;
  readonly args: Args;
  results: Result[];
}

/** The live generators of a process's programs; in checked mode none, so that only what is in its state counts. @internal */
export class Generators implements ProgramCache {
  readonly known: Programs | undefined;
  private readonly running = createInFlight<Generator>();

  private readonly keeps: boolean;

  constructor(known: Programs | undefined, mode: Mode) {
    this.known = known;
    this.keeps = mode === "fast";
  }

  get(run: number): Generator | undefined {
    return find(this.running, run);
  }

  set(run: number, generator: Generator): void {
    if (this.keeps) add(this.running, run, generator);
  }

  delete(run: number): void {
    remove(this.running, run);
  }

  clear(): void {
    removeAll(this.running);
  }
}

/** What a program does next: ask for something, or end. */
export type Progress<Request, Answer> =
  | { readonly done: false; readonly request: Request }
  | { readonly done: true; readonly answer: Answer };

/** Starts a program and runs it to its first request. */
export function startProgram<Args, Request, Result, Answer>(
  program: Program<Args, Request, Result, Answer>,
  run: ProgramRun<Args, Result>,
  cache: ProgramCache,
): Progress<Request, Answer> {
  const generator = program(run.args);
  const step = generator.next();
  if (step.done !== true) cache.set(run.id, generator);
  return progressOf(step);
}

/** Hands a running program the result of its request and runs it to the next. */
export function resumeProgram<Args, Request, Result, Answer>(
  program: Program<Args, Request, Result, Answer>,
  run: ProgramRun<Args, Result>,
  result: Result,
  cache: ProgramCache,
): Progress<Request, Answer> {
  let generator = cache.get(run.id) as Generator<Request, Answer, Result> | undefined;
  if (generator === undefined) {
    generator = program(run.args);
    generator.next();
    for (const earlier of run.results) generator.next(earlier);
    cache.set(run.id, generator);
  }
  run.results.push(result);
  const step = generator.next(result);
  if (step.done === true) cache.delete(run.id);
  return progressOf(step);
}

function progressOf<Request, Answer>(step: IteratorResult<Request, Answer>): Progress<Request, Answer> {
  return step.done === true ? { done: true, answer: step.value } : { done: false, request: step.value };
}
