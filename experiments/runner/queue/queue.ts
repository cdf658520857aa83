/**
 * The command's side of the queue: submits jobs to remote workers (queue-worker.ts) and collects results.
 *
 * A job's ID is a hash of its task, so submitting is idempotent. After an outage, or when a command is
 * repeated, the same tasks are submitted again and any stored results are reused.
 */

import { randomUUID } from "node:crypto";
import type { Job } from "bullmq";
import { recordingsOf } from "../../../models/system/replay/recording-store.ts";
import { QUEUED } from "../../../scenarios/format/defaults.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";
import { counted } from "../../../sim/counts.ts";
import { createSpotCheck } from "../spot-check.ts";
import type { TaskOptions, Work, Workers } from "../workers.ts";
import { WorkLost } from "../workers.ts";
import { parseAddress } from "./address.ts";
import {
  bullmqOptions,
  CLOSE_TIMEOUT_MILLIS,
  connect,
  delay,
  disconnect,
  loadBullmq,
  reportOutages,
  serverError,
} from "./connection.ts";
import { liveWorkers, type WorkerInfo } from "./presence.ts";
import { recordingUploader } from "./recordings.ts";
import { freeMemory, RETENTION, startCleaning } from "./retention.ts";
import { idOf, type JobData, ownCode, queueName, unpack } from "./serialize.ts";

export interface RemoteWorkers extends Workers {
  /** The total concurrency of the live workers. */
  readonly atATime: () => number;
  close(): Promise<void>;
}

/** How often a job may crash its process before the command fails. */
const ATTEMPTS = 3;
/** Events can be lost, so all pending jobs are also polled at this interval. */
const POLL_MILLIS = 10_000;

/** A caller that waits for the result of a job. */
interface Waiter extends Pick<TaskOptions<unknown>, "onProgress"> {
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: unknown) => void;
}

interface PendingJob {
  readonly work: string;
  readonly task: unknown;
  readonly waiters: Set<Waiter>;
  /** True until the first poll. Whatever that poll finds was left by an earlier command. */
  isNew: boolean;
}

/** Connects to the queue. If `hasPrograms` is true, one stored result is recomputed before any is reused. */
export async function openQueue(
  url: string,
  log: (message: string) => void,
  hasPrograms?: boolean,
): Promise<RemoteWorkers> {
  const address = parseAddress(url);
  const { shown } = address;
  const { QueueEvents } = await loadBullmq();
  const name = queueName(ownCode());
  const queue = await connect<JobData>(name, address);
  const stopCleaning = await startCleaning(queue);
  const events = new QueueEvents(name, bullmqOptions(address));
  events.on("error", () => {});
  await events.waitUntilReady();

  const uploadRecordings = recordingUploader(queue);
  const pending = new Map<string, PendingJob>();
  const withdrawn: Promise<unknown>[] = [];
  let finished = 0;
  const settle = (id: string, deliver: (waiter: Waiter) => void): void => {
    const { waiters = [] } = pending.get(id) ?? {};
    pending.delete(id);
    for (const waiter of waiters) deliver(waiter);
  };

  // All results in this queue come from the same code and programs, so one check covers them all.
  const isStillValid = createSpotCheck(() => queue.clean(0, 0, "completed"), hasPrograms);
  const recompute = async ({ work, task }: PendingJob): Promise<unknown> => {
    const id = randomUUID();
    const result = await new Promise((resolve) => {
      // An error only fails the check. It is reported when the real job fails in the same way.
      const waiter: Waiter = { resolve, reject: resolve, onProgress: undefined };
      pending.set(id, { work, task, waiters: new Set([waiter]), isNew: false });
      poll(id);
    });
    await queue.remove(id);
    return result;
  };

  /** Submits the job if the server does not have it, or delivers its outcome if it has finished. */
  const pollOrThrow = async (id: string): Promise<void> => {
    const entry = pending.get(id);
    if (entry === undefined) return;
    const job: Job<JobData> | undefined = await queue.getJob(id);
    const { isNew } = entry;
    if (job !== undefined && "result" in job.data) {
      const result = unpack(job.data.result);
      const isStale = isNew && !(await isStillValid(result, () => recompute(entry)));
      entry.isNew = false;
      if (isStale) return pollOrThrow(id);
      finished++;
      settle(id, ({ resolve }) => resolve(result));
      return;
    }
    entry.isNew = false;
    if (job?.failedReason && job.finishedOn !== undefined) {
      // Retry a job that failed for an earlier command, because the workers may have more memory now.
      if (isNew) await job.remove().then(() => pollOrThrow(id));
      else settle(id, ({ reject }) => reject(failureOf(job)));
    } else if (job === undefined) {
      const isWatched = [...entry.waiters].some(({ onProgress }) => onProgress !== undefined);
      const recordings = recordingsOf(entry.task);
      if (recordings.size > 0) await uploadRecordings(recordings);
      // The job may have been withdrawn meanwhile.
      if (!pending.has(id)) return;
      await queue.add(
        entry.work,
        { task: entry.task, isWatched, ...(recordings.size > 0 && { recordings: [...recordings.keys()] }) },
        {
          jobId: id,
          attempts: ATTEMPTS,
          removeOnComplete: RETENTION,
          removeOnFail: RETENTION,
        },
      );
    }
  };
  const poll = (id: string): void => {
    pollOrThrow(id).catch((error: Error) => {
      settle(id, ({ reject }) => reject(serverError(address, error)));
    });
  };
  const pollAll = (): void => {
    for (const id of pending.keys()) poll(id);
  };
  events.on("completed", ({ jobId }) => poll(jobId));
  events.on("failed", ({ jobId }) => poll(jobId));
  events.on("progress", ({ jobId, data }) => {
    for (const { onProgress } of pending.get(jobId)?.waiters ?? []) onProgress?.(data);
  });
  let lostMillis = Number.NEGATIVE_INFINITY;
  events.on("stalled", ({ jobId }) => {
    // All jobs of a lost worker stall together, and one message is enough.
    if (!pending.has(jobId) || performance.now() - lostMillis < POLL_MILLIS) return;
    lostMillis = performance.now();
    log("a worker stopped responding; its jobs are back in the queue");
  });
  await reportOutages(queue, address, log, pollAll);

  let workers: readonly WorkerInfo[] = [];
  let lastStatus = "";
  const pollWorkers = async (): Promise<void> => {
    const all = await liveWorkers(queue);
    workers = all.filter((each) => queueName(each) === name);
    const status =
      workers.length > 0
        ? describeWorkers(workers)
        : (describeMismatch(all) ?? `waiting for a worker to connect to ${shown}`);
    if (status !== lastStatus) log(status);
    lastStatus = status;
  };
  const all = await liveWorkers(queue);
  const mismatch = describeMismatch(all);
  if (mismatch !== undefined && !all.some((each) => queueName(each) === name)) {
    stopCleaning();
    await disconnect(events, queue);
    throw new InputError(`${shown}: ${mismatch}`);
  }
  await pollWorkers();
  let hasWarnedOfMemory = false;
  const pollMemory = async (): Promise<void> => {
    // After two polling intervals, every waiting command has fetched its results.
    if (!(await freeMemory(queue, 2 * POLL_MILLIS)) || hasWarnedOfMemory) return;
    log(`${shown} is nearly out of memory; dropping finished runs, so a repeated command cannot reuse them`);
    hasWarnedOfMemory = true;
  };
  await pollMemory().catch(() => {});
  const timer = setInterval(() => {
    pollMemory().catch(() => {});
    pollAll();
    pollWorkers().catch(() => {});
  }, POLL_MILLIS);
  const minutes = setInterval(() => {
    if (workers.length > 0) log(`${describeWorkers(workers)}; ${finished} jobs finished in the last minute`);
    finished = 0;
  }, 60_000);

  return {
    isRemote: true,
    atATime: () => workers.reduce((sum, { jobs }) => sum + jobs, 0),

    perform<Task, Result, Progress>(
      work: Work<Task, Result, Progress>,
      task: Task,
      { signal, onProgress }: TaskOptions<Progress> = {},
    ): Promise<Result> {
      const id = idOf(work, task);
      return new Promise<Result>((resolve, reject) => {
        const stop = (): void => {
          const entry = pending.get(id);
          entry?.waiters.delete(waiter);
          if (entry?.waiters.size === 0) {
            pending.delete(id);
            // BullMQ does not remove a running job, so its result is kept for a repeated command.
            withdrawn.push(queue.remove(id).catch(() => {}));
          }
          reject(signal!.reason);
        };
        const done = (): void => signal?.removeEventListener("abort", stop);
        const waiter: Waiter = {
          resolve: (result) => {
            done();
            resolve(result as Result);
          },
          reject: (error) => {
            done();
            reject(error);
          },
          onProgress: onProgress as Waiter["onProgress"],
        };
        if (signal?.aborted) return reject(signal.reason);
        signal?.addEventListener("abort", stop);
        const before = pending.get(id);
        if (before !== undefined) return void before.waiters.add(waiter);
        pending.set(id, { work: work.name, task, waiters: new Set([waiter]), isNew: true });
        poll(id);
      });
    },

    async close() {
      clearInterval(timer);
      clearInterval(minutes);
      stopCleaning();
      await Promise.race([Promise.all(withdrawn), delay(CLOSE_TIMEOUT_MILLIS)]);
      await disconnect(events, queue);
    },
  };
}

/** Where an experiment executes its runs. Without `workers`, it uses local threads. */
export interface WorkerPool {
  readonly jobs: number;
  readonly workers: Workers | undefined;
  /** The current number of concurrent runs, or infinity while no worker is connected. */
  readonly atATime: () => number;
}

/** Calls `use` with the remote workers, then disconnects. `jobs` limits the number of jobs in the queue. */
export async function withQueue<T>(
  address: string,
  {
    jobs = QUEUED,
    log = () => {},
  }: { readonly jobs?: number | undefined; readonly log?: (message: string) => void },
  use: (executor: WorkerPool) => Promise<T>,
): Promise<T> {
  const workers = await openQueue(address, log);
  try {
    return await use({ jobs, workers, atATime: () => workers.atATime() || Number.POSITIVE_INFINITY });
  } finally {
    await workers.close();
  }
}

function failureOf({ data, failedReason, attemptsMade }: Job<JobData>): Error {
  const thrown = "thrown" in data ? data.thrown : undefined;
  if (thrown === undefined)
    return new WorkLost(`it was attempted ${attemptsMade} times, and the last time ${failedReason}`);
  return Object.assign(new Error(thrown.message), thrown);
}

/** `2 workers, 16 at a time: ada 8, bob 8` */
function describeWorkers(workers: readonly WorkerInfo[]): string {
  const jobs = workers.reduce((sum, each) => sum + each.jobs, 0);
  const named = workers.map((each) => `${each.host} ${each.jobs}`).sort();
  const shown = named.length > 8 ? [...named.slice(0, 8), `${named.length - 8} more`] : named;
  return `${counted(workers.length, "worker")}, ${jobs} at a time: ${shown.join(", ")}`;
}

/** Explains why a live worker cannot serve this command. Returns undefined if there is no such worker. */
function describeMismatch(all: readonly WorkerInfo[]): string | undefined {
  const own = ownCode();
  const [other] = all.filter((each) => queueName(each) !== queueName(own));
  if (other === undefined) return undefined;
  return other.version === own.version
    ? `the worker on ${other.host} was started with another --load, or with different file contents. Load the same files everywhere.`
    : `the worker on ${other.host} runs bokisim ${other.version}, but this is ${own.version}. Install the same package everywhere.`;
}
