/**
 * Workers on other machines, which take what they do from a queue (worker.ts).
 *
 * What is asked for has a name that follows from what it is (`idOf`), so asking twice is asking once: whoever loses the server, or is given the same
 * command again, asks for the same and gets what is there, or will be.
 */

import { randomUUID } from "node:crypto";
import type { Job } from "bullmq";
import { QUEUED } from "../../../scenarios/format/defaults.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";
import { createSpotCheck } from "../spot-check.ts";
import type { Asked, Work, Workers } from "../workers.ts";
import { WorkLost } from "../workers.ts";
import {
  closed,
  connected,
  delay,
  loadLibrary,
  PREFIX,
  readAddress,
  reasonOf,
  tellOfOutages,
} from "./connection.ts";
import { idOf, ownCode, type Parcel, queueName, unpack } from "./parcel.ts";
import { type Present, whoIsThere } from "./presence.ts";
import { makeRoom } from "./room.ts";

export interface RemoteWorkers extends Workers {
  /** Runs at a time, of all workers that are known to be there. */
  readonly atATime: () => number;
  close(): Promise<void>;
}

/** How often a piece of work may end the process that does it. */
const TRIES = 3;
/** What was finished stays on the server for a day, for the same command; of long runs a thousand have 100 MB. */
const KEPT = { age: 24 * 60 * 60, count: 2_000 };
/** Whatever should have been heard of is looked after this often. */
const LOOK_EVERY_MILLIS = 10_000;
const CLOSING_MILLIS = 1_000;

/** Somebody who waits for a piece of work. */
interface Asker extends Pick<Asked<unknown>, "onProgress"> {
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: unknown) => void;
}

interface Awaited {
  readonly work: string;
  readonly task: unknown;
  readonly askers: Set<Asker>;
  /** What there is of it was there before anybody here asked. */
  isNew: boolean;
}

/** `tell`: of who works, and of what goes wrong. `hasPrograms`: what they did before may be something else by now. */
export async function openQueue(
  text: string,
  tell: (news: string) => void,
  hasPrograms?: boolean,
): Promise<RemoteWorkers> {
  const address = readAddress(text);
  const { connection, shown } = address;
  const { Queue, QueueEvents } = await loadLibrary();
  const name = queueName(ownCode());
  const queue = new Queue<Parcel>(name, { connection, prefix: PREFIX });
  await connected(queue, address);
  const events = new QueueEvents(name, { connection, prefix: PREFIX });
  events.on("error", () => {});
  await events.waitUntilReady();

  const awaited = new Map<string, Awaited>();
  const withdrawn: Promise<unknown>[] = [];
  let finished = 0;
  const settle = (id: string, how: (asker: Asker) => void): void => {
    const { askers = [] } = awaited.get(id) ?? {};
    awaited.delete(id);
    for (const asker of askers) how(asker);
  };

  // Of this code and these programs, as all in this queue.
  const holds = createSpotCheck(() => queue.clean(0, 0, "completed"), hasPrograms);
  const again = async ({ work, task }: Awaited): Promise<unknown> => {
    const id = randomUUID();
    const result = await new Promise((resolve) => {
      // Whoever wants it is told of what goes wrong when it is done for them.
      const asker: Asker = { resolve, reject: resolve, onProgress: undefined };
      awaited.set(id, { work, task, askers: new Set([asker]), isNew: false });
      lookAfter(id);
    });
    await queue.remove(id);
    return result;
  };

  /** Asks for it where nobody has, and takes what came of it where something has. */
  const look = async (id: string): Promise<void> => {
    const wanted = awaited.get(id);
    if (wanted === undefined) return;
    const job: Job<Parcel> | undefined = await queue.getJob(id);
    const { isNew } = wanted;
    if (job !== undefined && "result" in job.data) {
      const result = unpack(job.data.result);
      const isOld = isNew && !(await holds(result, () => again(wanted)));
      wanted.isNew = false;
      if (isOld) return look(id);
      finished++;
      settle(id, ({ resolve }) => resolve(result));
      return;
    }
    wanted.isNew = false;
    if (job?.failedReason && job.finishedOn !== undefined) {
      // It may have been for want of memory, which there may be more of by now.
      if (isNew) await job.remove().then(() => look(id));
      else settle(id, ({ reject }) => reject(failureOf(job)));
    } else if (job === undefined) {
      const isWatched = [...wanted.askers].some(({ onProgress }) => onProgress !== undefined);
      await queue.add(
        wanted.work,
        { task: wanted.task, isWatched },
        {
          jobId: id,
          attempts: TRIES,
          removeOnComplete: KEPT,
          removeOnFail: KEPT,
        },
      );
    }
  };
  const lookAfter = (id: string): void => {
    look(id).catch((error: Error) => {
      const refusal = new InputError(`${shown}: ${reasonOf(error)}`);
      settle(id, ({ reject }) => reject(refusal));
    });
  };
  const lookAfterAll = (): void => {
    for (const id of awaited.keys()) lookAfter(id);
  };
  events.on("completed", ({ jobId }) => lookAfter(jobId));
  events.on("failed", ({ jobId }) => lookAfter(jobId));
  events.on("progress", ({ jobId, data }) => {
    for (const { onProgress } of awaited.get(jobId)?.askers ?? []) onProgress?.(data);
  });
  let lostMillis = Number.NEGATIVE_INFINITY;
  events.on("stalled", ({ jobId }) => {
    // All that it had.
    if (!awaited.has(jobId) || performance.now() - lostMillis < LOOK_EVERY_MILLIS) return;
    lostMillis = performance.now();
    tell("a worker was lost; what it had is given to another");
  });
  await tellOfOutages(queue, address, tell, lookAfterAll);

  let workers: readonly Present[] = [];
  let told = "";
  const lookForWorkers = async (): Promise<void> => {
    const all = await whoIsThere(queue);
    workers = all.filter((each) => queueName(each) === name);
    const says =
      workers.length > 0 ? presentText(workers) : (othersText(all) ?? `nobody works for ${shown} yet`);
    if (says !== told) tell(says);
    told = says;
  };
  const all = await whoIsThere(queue);
  const others = othersText(all);
  if (others !== undefined && !all.some((each) => queueName(each) === name)) {
    await closed(events, queue);
    throw new InputError(`${shown}: ${others}`);
  }
  await lookForWorkers();
  let isShort = false;
  const lookForRoom = async (): Promise<void> => {
    // By then whoever waits for it has looked.
    if (!(await makeRoom(queue, 2 * LOOK_EVERY_MILLIS)) || isShort) return;
    tell(`${shown} has hardly any memory left, and keeps no finished runs for a command that is given again`);
    isShort = true;
  };
  await lookForRoom().catch(() => {});
  const timer = setInterval(() => {
    lookForRoom().catch(() => {});
    lookAfterAll();
    lookForWorkers().catch(() => {});
  }, LOOK_EVERY_MILLIS);
  const minutes = setInterval(() => {
    if (workers.length > 0) tell(`${presentText(workers)}; ${finished} pieces of work in the last minute`);
    finished = 0;
  }, 60_000);

  return {
    atATime: () => workers.reduce((sum, { jobs }) => sum + jobs, 0),

    perform<Task, Result, Progress>(
      work: Work<Task, Result, Progress>,
      task: Task,
      { signal, onProgress }: Asked<Progress> = {},
    ): Promise<Result> {
      const id = idOf(work, task);
      return new Promise<Result>((resolve, reject) => {
        const stop = (): void => {
          const wanted = awaited.get(id);
          wanted?.askers.delete(asker);
          if (wanted?.askers.size === 0) {
            awaited.delete(id);
            // What has been begun is finished, and kept for whoever asks again.
            withdrawn.push(queue.remove(id).catch(() => {}));
          }
          reject(signal!.reason);
        };
        const done = (): void => signal?.removeEventListener("abort", stop);
        const asker: Asker = {
          resolve: (result) => {
            done();
            resolve(result as Result);
          },
          reject: (error) => {
            done();
            reject(error);
          },
          onProgress: onProgress as Asker["onProgress"],
        };
        if (signal?.aborted) return reject(signal.reason);
        signal?.addEventListener("abort", stop);
        const before = awaited.get(id);
        if (before !== undefined) return void before.askers.add(asker);
        awaited.set(id, { work: work.name, task, askers: new Set([asker]), isNew: true });
        lookAfter(id);
      });
    },

    async close() {
      clearInterval(timer);
      clearInterval(minutes);
      await Promise.race([Promise.all(withdrawn), delay(CLOSING_MILLIS)]);
      await closed(events, queue);
    },
  };
}

/** What whoever makes runs is told of who makes them. */
export interface Hands {
  readonly jobs: number;
  readonly workers: Workers | undefined;
  /** How many runs go on at a time, as far as that is known by now. */
  readonly atATime: () => number;
}

/** Does something with the workers of a queue. `jobs`: runs that are in the queue at a time. */
export async function withQueue<T>(
  address: string,
  {
    jobs = QUEUED,
    tell = () => {},
  }: { readonly jobs?: number | undefined; readonly tell?: (news: string) => void },
  something: (hands: Hands) => Promise<T>,
): Promise<T> {
  const workers = await openQueue(address, tell);
  try {
    return await something({ jobs, workers, atATime: () => workers.atATime() || Number.POSITIVE_INFINITY });
  } finally {
    await workers.close();
  }
}

function failureOf({ data, failedReason, attemptsMade }: Job<Parcel>): Error {
  const thrown = "thrown" in data ? data.thrown : undefined;
  if (thrown === undefined)
    return new WorkLost(`it was given to workers ${attemptsMade} times, and at last ${failedReason}`);
  return Object.assign(new Error(thrown.message), thrown);
}

/** `2 workers, 16 at a time: ada 8, bob 8` */
function presentText(workers: readonly Present[]): string {
  const jobs = workers.reduce((sum, each) => sum + each.jobs, 0);
  const named = workers.map((each) => `${each.host} ${each.jobs}`).sort();
  const shown = named.length > 8 ? [...named.slice(0, 8), `${named.length - 8} more`] : named;
  return `${workers.length} ${workers.length === 1 ? "worker" : "workers"}, ${jobs} at a time: ${shown.join(", ")}`;
}

/** Why those who are there cannot help; undefined: nobody is. */
function othersText(all: readonly Present[]): string | undefined {
  const own = ownCode();
  const [other] = all.filter((each) => queueName(each) !== queueName(own));
  if (other === undefined) return undefined;
  return other.version === own.version
    ? `the worker on ${other.host} was started with another --load, or a file of it differs; all have to load the same`
    : `the worker on ${other.host} has bokisim ${other.version}, and this is ${own.version}; only the same version gives the same results`;
}
