/** `--jobs` and `--on`: who makes the runs of a command, and how many at a time. */

import { availableParallelism } from "node:os";
import { threadsMost } from "../experiments/runner/at-a-time.ts";
import type { Hands } from "../experiments/runner/queue/queue.ts";
import { QUEUED } from "../scenarios/format/defaults.ts";
import { InputError } from "../scenarios/format/input-error.ts";
import { tell } from "./output.ts";

/** Where the address of a queue is if the command line has none: there others can read it. */
const VARIABLE = "BOKISIM_QUEUE";
export const JOBS_HELP = `runs at a time (default: one for each processor; with --on as many as the workers take, at most ${QUEUED})`;
export const ON_HELP = `let the workers of a queue make the runs, such as redis://queue.lab:6379 (default: $${VARIABLE})`;

export interface WorkersChoice {
  readonly jobs?: number | undefined;
  readonly on?: string | true | undefined;
  readonly quiet?: true | undefined;
}

/** Does the work with threads of this process, or with the workers of a queue. */
export async function withWorkers<T>(
  { jobs, on, quiet }: WorkersChoice,
  work: (hands: Hands) => Promise<T>,
): Promise<T> {
  if (on === undefined) {
    const threads = threadsFor(jobs);
    return work({ jobs: threads, workers: undefined, atATime: () => threads });
  }
  const { withQueue } = await import("../experiments/runner/queue/queue.ts");
  return withQueue(queueAddress(on, "--on"), { jobs, tell: quiet === true ? () => {} : tell }, work);
}

export const threadsFor = (jobs: number = availableParallelism()): number => Math.min(jobs, threadsMost());

/** `before`: what stands before the address on the command line. */
export function queueAddress(given: string | true | undefined, before: string): string {
  const address = typeof given === "string" ? given : process.env[VARIABLE];
  if (address) return address;
  throw new InputError(
    `there is no address of a queue: give one, as in ${before} redis://queue.lab:6379, or set ${VARIABLE}`,
  );
}
