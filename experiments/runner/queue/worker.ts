/** Takes work from a queue and does it, until it is told to leave. */

import type { Job } from "bullmq";
import { CAMPAIGN } from "../../fuzz/campaign-work.ts";
import { FAULT_SEARCH } from "../../fuzz/scenario-faults/search-work.ts";
import { REPLICATION } from "../../run/replications.ts";
import { UPDATED } from "../on-thread.ts";
import { ProcessLost, processes } from "../processes.ts";
import type { Work } from "../workers.ts";
import {
  closed,
  connected,
  delay,
  isThere,
  loadLibrary,
  PREFIX,
  readAddress,
  tellOfOutages,
} from "./connection.ts";
import { ownCode, type Parcel, queueName } from "./parcel.ts";
import { announce } from "./presence.ts";
import { whenThereIsRoom } from "./room.ts";

export interface WorkerOptions {
  /** Runs at a time. */
  readonly jobs: number;
  /** Tells it to leave. */
  readonly signal: AbortSignal;
  readonly tell: (news: string) => void;
  /** Whose work nobody heard of for so long is given to another. */
  readonly lostAfterMillis?: number;
}

/** All that is ever asked of a worker. */
const WORKS: readonly Pick<Work<never, unknown>, "name" | "module">[] = [REPLICATION, CAMPAIGN, FAULT_SEARCH];

const LOST_AFTER_MILLIS = 30_000;
/** Of how many workers that were lost with it a piece of work may have been: machines go for many reasons, and what it does to a process has another. */
const LOST_MAX = 20;
/** Whoever tells it to leave ends it soon: some do so after ten seconds. */
const LEAVING_MILLIS = 5_000;
const CLOSING_MILLIS = 2_000;
const PROGRESS_EVERY_MILLIS = 2_000;

/** Returns how many pieces of work it has finished. */
export async function serveQueue(text: string, options: WorkerOptions): Promise<number> {
  const { jobs, signal, tell, lostAfterMillis = LOST_AFTER_MILLIS } = options;
  const address = readAddress(text);
  const { connection } = address;
  const { Queue, UnrecoverableError, WaitingError, Worker } = await loadLibrary();
  const name = queueName(ownCode());
  const queue = new Queue<Parcel>(name, { connection, prefix: PREFIX });
  await connected(queue, address);
  const leaving = new AbortController();
  const outdated = new AbortController();
  const makers = processes();
  let done = 0;

  const perform = async (job: Job<Parcel>, token: string | undefined): Promise<void> => {
    // Done before, by somebody who was lost before that was known.
    if ("result" in job.data) return;
    const { task, isWatched } = job.data;
    const work = WORKS.find((each) => each.name === job.name);
    if (work === undefined) throw new UnrecoverableError(`there is no work of the name ${job.name}`);
    let toldMillis = performance.now();
    const onProgress = (progress: unknown): void => {
      const nowMillis = performance.now();
      if (!isWatched || nowMillis - toldMillis < PROGRESS_EVERY_MILLIS) return;
      toldMillis = nowMillis;
      job.updateProgress(progress as object).catch(() => {});
    };
    const made = await makers.make(work.module, task, { signal: leaving.signal, onProgress }).then(
      (product) => product,
      (error: Error) => ({ error }),
    );
    if ("result" in made) {
      await whenThereIsRoom(() => job.updateData(made));
      done++;
      return;
    }
    if (made.error.message === UPDATED) outdated.abort();
    if (leaving.signal.aborted || outdated.signal.aborted) {
      await job.moveToWait(token);
      throw new WaitingError();
    }
    // Another machine may have more memory.
    if (made.error instanceof ProcessLost) throw made.error;
    const { message, stack, code } = made.error as NodeJS.ErrnoException;
    await job.updateData({ ...job.data, thrown: { message, stack, code } });
    throw new UnrecoverableError(message);
  };

  const worker = new Worker<Parcel>(name, perform, {
    connection,
    prefix: PREFIX,
    concurrency: jobs,
    lockDuration: lostAfterMillis,
    stalledInterval: lostAfterMillis,
    maxStalledCount: LOST_MAX,
  });
  // The other connection tells of outages, and whatever else is wrong with a piece of work is told to who waits for it.
  worker.on("error", () => {});
  await tellOfOutages(queue, address, tell);
  const leave = announce(queue, jobs);
  tell(`working for ${address.shown}, ${jobs} at a time; Ctrl-C ends this, and others take over`);
  const ended = AbortSignal.any([signal, outdated.signal]);
  await new Promise<void>((resolve) => {
    if (ended.aborted) resolve();
    ended.addEventListener("abort", () => resolve());
  });
  if (outdated.signal.aborted) tell(UPDATED);
  const patienceMillis = (await isThere(queue)) ? LEAVING_MILLIS : 0;
  await worker.pause(true);
  const handBack = setTimeout(() => leaving.abort(), patienceMillis);
  const end = async (): Promise<void> => {
    await worker.close();
    await leave();
  };
  // Without the server nothing can be handed back: then others find out by themselves.
  await Promise.race([end(), delay(patienceMillis + CLOSING_MILLIS)]);
  clearTimeout(handBack);
  await closed(worker, queue);
  makers.close();
  return done;
}
