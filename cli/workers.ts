/** `--jobs` and `--on`: where a command executes its runs, and how many run concurrently. */

import { randomUUID } from "node:crypto";
import { availableParallelism } from "node:os";
import type { WorkerPool } from "../experiments/runner/queue/queue.ts";
import { maxThreads } from "../experiments/runner/thread-limit.ts";
import type { Workers } from "../experiments/runner/workers.ts";
import { QUEUED } from "../scenarios/format/defaults.ts";
import { InputError } from "../scenarios/format/input-error.ts";
import { printStatus } from "./output.ts";

/** Holds the default queue address. Other users of a machine can read a command line, but not a variable. */
const VARIABLE = "BOKISIM_QUEUE";
export const JOBS_HELP = `concurrent runs (default: one per CPU; with --on, ${QUEUED} runs in the queue)`;
export const ON_HELP = `distribute runs to workers through Redis, such as redis://queue.lab:6379 (default: $${VARIABLE})`;

export interface WorkersChoice {
  readonly jobs?: number | undefined;
  readonly on?: string | true | undefined;
  readonly quiet?: true | undefined;
  /** False with `--no-cache`, and true with `--cache`. */
  readonly cache?: boolean | undefined;
}

/** Calls `work` with local threads, or with remote workers if `--on` was given. */
export async function withWorkers<T>(
  { jobs, on, quiet, cache }: WorkersChoice,
  work: (pool: WorkerPool) => Promise<T>,
): Promise<T> {
  if (on === undefined) {
    const threads = threadsFor(jobs);
    return work({ jobs: threads, workers: undefined, atATime: () => threads });
  }
  const { withQueue } = await import("../experiments/runner/queue/queue.ts");
  return withQueue(queueAddress(on, "--on"), { jobs, log: quiet === true ? () => {} : printStatus }, (pool) =>
    work(cache === false ? { ...pool, workers: withUniqueTasks(pool.workers!) } : pool),
  );
}

/** A queue shares the results of equal tasks, so this makes the tasks differ from those of any other command. */
function withUniqueTasks(workers: Workers): Workers {
  const command = randomUUID();
  return {
    isRemote: true,
    perform: (work, task, options) => workers.perform(work, { ...task, command }, options),
  };
}

export const threadsFor = (jobs: number = availableParallelism()): number => Math.min(jobs, maxThreads());

/** `before` is the text that precedes the address on the command line, for the example in the error. */
export function queueAddress(given: string | true | undefined, before: string): string {
  const address = typeof given === "string" ? given : process.env[VARIABLE];
  if (address) return address;
  throw new InputError(
    `No queue address was given. Pass one, as in ${before} redis://queue.lab:6379, or set ${VARIABLE}.`,
  );
}
