/** Workers that are threads of this process. */

import { setImmediate } from "node:timers/promises";
import { MessageChannel } from "node:worker_threads";
import type { Piscina } from "piscina";
import { InputError } from "../../scenarios/format/input-error.ts";
import { hasPrograms, loadedPrograms } from "../../scenarios/programs/programs.ts";
import { builtVersion } from "../run/code-version.ts";
import { type Handed, UPDATED } from "./on-thread.ts";
import { startThread } from "./start-thread.ts";
import { createLimiter, maxThreads } from "./thread-limit.ts";
import type { Asked, Work, Workers } from "./workers.ts";

type Thread = Piscina<Handed<unknown>, unknown>;

/** How long a thread waits for more to do. Searches and sweeps run one scenario after another, and others should not keep its memory. */
const PATIENCE_MILLIS = 1_000;

interface Waiting {
  readonly module: string;
  /** The value of `programsState` when the thread started. */
  readonly programs: string | undefined;
  readonly patience: NodeJS.Timeout | undefined;
}

/** Threads without work. Their code is compiled, which takes the first run of a thread longer than the run itself where that is short. */
const waiting = new Map<Thread, Waiting>();

let generation = 0;

/**
 * Stops reusing the threads that have run users' programs so far. A thread keeps its copy of the environment and
 * whatever a program has read, and a script may change both between two calls of the library.
 */
export function retireProgramThreads(): void {
  generation++;
}

const programsState = (): string | undefined =>
  hasPrograms() ? `${loadedPrograms().codeHash} ${generation}` : undefined;

/** Starts a thread for the next piece of such work. That takes as long as to read a scenario, so whoever is about to do so need not wait for both. */
export function startAhead({ module: { href } }: Pick<Work<never, unknown>, "module">): void {
  if (![...waiting.values()].some(({ module }) => module === href))
    waiting.set(startThread(new URL(href)), { module: href, programs: programsState(), patience: undefined });
}

function takeThread(module: string, programs: string | undefined): Thread {
  for (const [thread, { patience, ...its }] of waiting) {
    if (its.module !== module || its.programs !== programs) continue;
    clearTimeout(patience);
    waiting.delete(thread);
    return thread;
  }
  return startThread(new URL(module));
}

function putBack(thread: Thread, module: string, programs: string | undefined): void {
  const end = (): void => {
    waiting.delete(thread);
    void thread.destroy();
  };
  waiting.set(thread, { module, programs, patience: setTimeout(end, PATIENCE_MILLIS).unref() });
}

/** Each thread has a copy of all code, and a program may ask for hundreds of runs at once. */
const limit = createLimiter(maxThreads());

export const threads: Workers = {
  perform: (work, task, asked = {}) => limit(() => perform(work, task, asked), asked.signal),
};

/**
 * What a thread has printed comes through another port than its result and may be overtaken by it, although it was sent first. The next immediate may
 * follow without a look at the ports; before the one after it Node has read them all.
 */
async function printedArrives(): Promise<void> {
  await setImmediate();
  await setImmediate();
}

async function perform<Task, Result, Progress>(
  { module: { href } }: Work<Task, Result, Progress>,
  task: Task,
  { signal, onProgress }: Asked<Progress>,
): Promise<Result> {
  const programs = programsState();
  const thread = takeThread(href, programs);
  const { port1, port2 } = onProgress === undefined ? {} : new MessageChannel();
  port1?.on("message", onProgress!);
  try {
    const result = await thread.run(
      { task, code: builtVersion(), programs: loadedPrograms(), port: port2 },
      {
        ...(port2 && { transferList: [port2 as never] }),
        ...(signal && { signal }),
      },
    );
    if (hasPrograms()) await printedArrives();
    putBack(thread, href, programs);
    return result as Result;
  } catch (error) {
    // It may still be at work.
    await thread.destroy();
    // Errors that come from other threads have no class.
    throw (error as Error | undefined)?.message === UPDATED ? new InputError(UPDATED) : error;
  } finally {
    port1?.close();
  }
}
