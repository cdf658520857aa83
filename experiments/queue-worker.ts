/** A remote worker: takes jobs from the queue and executes each in a child process, until it is stopped. */

import type { Job } from "bullmq";
import { CAMPAIGN } from "./fuzz/campaign-work.ts";
import { FAULT_SEARCH } from "./fuzz/scenario-faults/search-work.ts";
import { REPLICATION } from "./run/replications.ts";
import { ProcessLost, processes } from "./runner/processes.ts";
import { parseAddress } from "./runner/queue/address.ts";
import {
  bullmqOptions,
  connect,
  delay,
  disconnect,
  isConnected,
  loadBullmq,
  reportOutages,
  serverError,
} from "./runner/queue/connection.ts";
import { startHeartbeat } from "./runner/queue/presence.ts";
import { recordingDownloader } from "./runner/queue/recordings.ts";
import { retryWhileFull, setTimeToLive, startCleaning } from "./runner/queue/retention.ts";
import { type JobData, ownCode, queueName } from "./runner/queue/serialize.ts";
import type { Work } from "./runner/workers.ts";
import { UPDATED } from "./runner/workers.ts";

export interface WorkerOptions {
  /** The number of jobs to execute concurrently. */
  readonly jobs: number;
  /** Stops the worker. */
  readonly signal: AbortSignal;
  readonly log: (message: string) => void;
  /** A job goes to another worker if its worker has not renewed the job's lock for this long. */
  readonly lockMillis?: number;
}

/** A job can name only these kinds of work, so the queue cannot make a worker load other code. */
const WORKS: readonly Pick<Work<never, unknown>, "name" | "module">[] = [REPLICATION, CAMPAIGN, FAULT_SEARCH];

const LOCK_MILLIS = 30_000;
/** How often a job may lose its worker. The limit is high, because the job is rarely the cause. */
const STALLS_MAX = 20;
/** Time for running jobs to finish after a stop. Docker sends SIGKILL 10 s after SIGTERM. */
const GRACE_MILLIS = 5_000;
const HAND_BACK_MILLIS = 2_000;
/** A signal sent to a process group or a control group can reach a child before it reaches the worker. */
const SIGNAL_SKEW_MILLIS = 250;
const PROGRESS_EVERY_MILLIS = 2_000;

/** Returns the number of jobs that the worker finished. */
export async function serveQueue(url: string, options: WorkerOptions): Promise<number> {
  const { jobs, signal, log, lockMillis = LOCK_MILLIS } = options;
  const address = parseAddress(url);
  const { UnrecoverableError, WaitingError, Worker } = await loadBullmq();
  const name = queueName(ownCode());
  const queue = await connect<JobData>(name, address);
  const stopCleaning = await startCleaning(queue);
  const graceOver = new AbortController();
  const outdated = new AbortController();
  const stopping = AbortSignal.any([signal, outdated.signal]);
  const children = processes();
  const downloadRecordings = recordingDownloader(queue);
  let finished = 0;

  const execute = async (job: Job<JobData>, token: string | undefined): Promise<void> => {
    // Another worker stored the result, but was lost before it could mark the job as completed.
    if ("result" in job.data) return setTimeToLive(queue, job);
    const { task, isWatched } = job.data;
    const work = WORKS.find((each) => each.name === job.name);
    if (work === undefined) throw new UnrecoverableError(`unknown kind of job: ${job.name}`);
    let reportedMillis = performance.now();
    const onProgress = (progress: unknown): void => {
      const nowMillis = performance.now();
      if (!isWatched || nowMillis - reportedMillis < PROGRESS_EVERY_MILLIS) return;
      reportedMillis = nowMillis;
      job.updateProgress(progress as object).catch(() => {});
    };
    const recordings = await downloadRecordings(job.data.recordings ?? []);
    const made = await children
      .run(work.module, task, { signal: graceOver.signal, onProgress, recordings })
      .then(
        (product) => product,
        (error: Error) => ({ error }),
      );
    if ("result" in made) {
      await retryWhileFull(() => job.updateData(made));
      await setTimeToLive(queue, job);
      finished++;
      return;
    }
    if (made.error.message === UPDATED) outdated.abort();
    // A child ignores stop signals, except while it is starting. A stop must not count as a crash of the job.
    if (made.error instanceof ProcessLost) await delay(SIGNAL_SKEW_MILLIS);
    if (stopping.aborted) {
      await job.moveToWait(token);
      throw new WaitingError();
    }
    // BullMQ retries the job, possibly on a machine with more memory.
    if (made.error instanceof ProcessLost) throw made.error;
    const { message, stack, code } = made.error as NodeJS.ErrnoException;
    await job.updateData({ ...job.data, thrown: { message, stack, code } });
    throw new UnrecoverableError(message);
  };

  const worker = new Worker<JobData>(name, execute, {
    ...bullmqOptions(address),
    concurrency: jobs,
    lockDuration: lockMillis,
    stalledInterval: lockMillis,
    maxStalledCount: STALLS_MAX,
  });
  // The queue's connection reports outages, and the command that submitted a job reports the job's errors.
  worker.on("error", () => {});
  worker.on("failed", (job) => {
    if (job?.finishedOn !== undefined) setTimeToLive(queue, job).catch(() => {});
  });
  await reportOutages(queue, address, log);
  const stopHeartbeat = startHeartbeat(
    queue,
    jobs,
    () => log(`connected to ${address.shown}; running up to ${jobs} at a time. Press Ctrl-C to stop.`),
    (error) => log(serverError(address, error).message),
  );
  await new Promise<void>((resolve) => {
    if (stopping.aborted) resolve();
    stopping.addEventListener("abort", () => resolve());
  });
  if (outdated.signal.aborted) log(UPDATED);
  stopCleaning();
  const graceMillis = (await isConnected(queue)) ? GRACE_MILLIS : 0;
  await worker.pause(true);
  const graceTimer = setTimeout(() => graceOver.abort(), graceMillis);
  const shutDown = async (): Promise<void> => {
    await worker.close();
    await stopHeartbeat();
  };
  // If the server is down, jobs cannot be handed back. Other workers take them when their locks expire.
  await Promise.race([shutDown(), delay(graceMillis + HAND_BACK_MILLIS)]);
  clearTimeout(graceTimer);
  await disconnect(worker, queue);
  children.close();
  return finished;
}
