/**
 * Sequential programs inside machines, such as function bodies, library calls and client loops
 * (docs/guides/kernel.md).
 *
 * A program is a generator function that yields requests and is resumed with their results. Its state is its
 * arguments and the list of results so far, from which replay rebuilds the generator. Fast mode caches the
 * live generator between steps. Checked mode and restored snapshots rebuild it. A program must therefore be
 * deterministic, like a step.
 *
 * An endless loop would collect results forever. Write each round as its own program, which the machine
 * starts with new arguments, a new `id` and an empty list.
 */

import type { ProgramCache, Programs } from "./machine.ts";
import type { Mode } from "./processes/interpreter.ts";
import { add, createInFlight, find, remove, removeAll } from "./structures/in-flight.ts";

/**
 * A generator function that yields requests and is resumed with their results. It may be replayed from the
 * start at any time, so it must depend only on its arguments and those results.
 */
export type Program<Args, Request, Result, Answer> = (args: Args) => Generator<Request, Answer, Result>;

/** The state of a running program: plain data, part of a machine's state. */
export interface ProgramRun<Args, Result> {
  /** Must be unique within the machine, or the run would resume another run's cached generator. */
  readonly id: number;
  readonly args: Args;
  results: Result[];
}

/**
 * The live generators of a process's programs. Checked mode caches none, which forces a replay from the
 * state. @internal
 */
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

/** The next action of a program: a request, or its return value. */
export type Progress<Request, Answer> =
  { readonly done: false; readonly request: Request } | { readonly done: true; readonly answer: Answer };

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

/** Passes a program the result of its request, and runs it to its next request. */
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
