/**
 * Limits how long data stays on the server.
 *
 * BullMQ removes old jobs from a queue only when another job of that queue finishes, and every version of
 * bokisim has a separate queue. Each connected process therefore cleans all queues. Results also have a time
 * to live, so that they expire while no process is connected.
 */

import type { Job, Queue } from "bullmq";
import { parseAddress } from "./address.ts";
import {
  type Connection,
  connect,
  delay,
  disconnect,
  keysMatching,
  loadBullmq,
  PREFIX,
  runScript,
  serverError,
  serverInfo,
} from "./connection.ts";

const HOUR_SECONDS = 60 * 60;
/** BullMQ's limits on finished jobs: seconds, and jobs per queue. 1,000 long runs take about 100 MB. */
export const RETENTION = { age: 24 * HOUR_SECONDS, count: 2_000 };
/**
 * An expired job leaves its ID in BullMQ's set of finished jobs, and removing that ID later would delete a
 * resubmitted job. The extra hour lets a connected process remove both the job and its ID first.
 */
export const TIME_TO_LIVE_SECONDS = RETENTION.age + HOUR_SECONDS;
const CLEAN_EVERY_MILLIS = 10 * 60_000;

/** BullMQ never cleans an active job whose worker still holds its lock. */
const STATES = ["completed", "failed", "wait", "active"] as const;
/** The keys that BullMQ leaves after the last job of a queue is gone. It recreates them on demand. */
const QUEUE_KEYS = ["events", "id", "marker", "meta"];

export async function setTimeToLive(queue: Queue, job: Pick<Job, "id">): Promise<void> {
  const lua = "return redis.call('EXPIRE', KEYS[1], ARGV[1])";
  await runScript(queue, "expire", lua, [queue.toKey(job.id!)], [String(TIME_TO_LIVE_SECONDS)]);
}

/** Removes old jobs now and then periodically. Returns a function that stops the cleaning. */
export async function startCleaning(queue: Queue): Promise<() => void> {
  // A command that still wants a waiting job submits it again, and a failed pass is repeated later.
  const clean = (): Promise<unknown> => removeJobs(queue, RETENTION.age * 1_000, STATES).catch(() => {});
  await clean();
  const timer = setInterval(clean, CLEAN_EVERY_MILLIS).unref();
  return () => clearInterval(timer);
}

/** Removes jobs older than `ageMillis` from the queues of all versions, and returns their number. */
async function removeJobs(
  own: Queue,
  ageMillis: number,
  states: readonly (typeof STATES)[number][],
): Promise<number> {
  const { Queue } = await loadBullmq();
  const client = await own.getBackend().client;
  let removed = 0;
  for (const key of await keysMatching(own, `${PREFIX}:*:meta`)) {
    const name = key.slice(`${PREFIX}:`.length, -":meta".length);
    const queue = new Queue(name, { connection: client, prefix: PREFIX, skipMetasUpdate: true });
    queue.on("error", () => {});
    try {
      for (const state of states) {
        // On a full server, the script fails if it removes nothing, because it still appends an event.
        const ids = await queue.clean(ageMillis, 0, state).catch(() => []);
        removed += ids.length;
      }
      if (name !== own.name && (await queue.getJobCountByTypes(...STATES)) === 0)
        await client.del(...QUEUE_KEYS.map((each) => queue.toKey(each)));
    } finally {
      await queue.close();
    }
  }
  return removed;
}

/** The remaining memory is for results that arrive before the next check. */
const NEARLY_FULL_FRACTION = 0.8;

/** If the server is nearly full, removes results older than `ageMillis`. Returns whether it removed any. */
export async function freeMemory(queue: Queue, ageMillis: number): Promise<boolean> {
  if (!(await isNearlyFull(queue))) return false;
  return (await removeJobs(queue, ageMillis, ["completed"])) > 0;
}

async function isNearlyFull(connection: Connection): Promise<boolean> {
  const info = await serverInfo(connection);
  // A limit of 0 means that there is no limit.
  const limit = Number(info.get("maxmemory") ?? 0);
  return limit > 0 && Number(info.get("used_memory")) >= NEARLY_FULL_FRACTION * limit;
}

/** Together, the attempts outlast the interval at which a waiting command frees memory. */
const WRITE_ATTEMPTS = 20;
const WRITE_RETRY_MILLIS = 1_000;

/** Runs `write`, and retries while the server rejects it for lack of memory. */
export async function retryWhileFull(
  write: () => Promise<unknown>,
  retryMillis = WRITE_RETRY_MILLIS,
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      await write();
      return;
    } catch (error) {
      if (!(error as Error).message.startsWith("OOM") || attempt === WRITE_ATTEMPTS) throw error;
      await delay(retryMillis);
    }
  }
}

/** One script, so that a running command never sees a job whose list has been deleted, or the reverse. */
const DELETE_MATCHING = `
local cursor, deleted = '0', 0
repeat
  local page = redis.call('SCAN', cursor, 'MATCH', ARGV[1], 'COUNT', 1000)
  cursor = page[1]
  for _, key in ipairs(page[2]) do deleted = deleted + redis.call('DEL', key) end
until cursor == '0'
return deleted`;

/** Deletes the keys of every version of bokisim, and no other keys. Returns their number. */
export async function clearServer(url: string): Promise<number> {
  const address = parseAddress(url);
  const queue = await connect("clear", address, { skipMetasUpdate: true });
  try {
    return Number(await runScript(queue, "clear", DELETE_MATCHING, [], [`${PREFIX}:*`]));
  } catch (error) {
    throw serverError(address, error);
  } finally {
    await disconnect(queue);
  }
}
