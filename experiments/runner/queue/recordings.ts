/** Passes recordings to remote workers. The server holds each recording once, however many jobs replay it. */

import { promisify } from "node:util";
import { deserialize, serialize } from "node:v8";
import { gunzip, gzip } from "node:zlib";
import type { Queue } from "bullmq";
import type { StoredRecording, StoredRecordings } from "../../../models/system/replay/recording-store.ts";
import { runScript } from "./connection.ts";
import { TIME_TO_LIVE_SECONDS } from "./retention.ts";

const keyOf = (queue: Queue, id: string): string => queue.toKey(`recording:${id}`);

/** Returns a function that makes sure that the server has the recordings. */
export function recordingUploader(queue: Queue): (recordings: StoredRecordings) => Promise<void> {
  // Many jobs are submitted together, and one upload serves them all.
  const inProgress = new Map<string, Promise<void>>();
  return async (recordings) => {
    for (const [id, recording] of recordings) {
      if (!inProgress.has(id))
        inProgress.set(
          id,
          upload(queue, id, recording).finally(() => inProgress.delete(id)),
        );
      await inProgress.get(id);
    }
  };
}

async function upload(queue: Queue, id: string, recording: StoredRecording): Promise<void> {
  const keys = [keyOf(queue, id)];
  const seconds = String(TIME_TO_LIVE_SECONDS);
  if (await runScript(queue, "expire", "return redis.call('EXPIRE', KEYS[1], ARGV[1])", keys, [seconds]))
    return;
  const packed = (await promisify(gzip)(serialize(recording), { level: 1 })).toString("base64");
  await runScript(queue, "store", "return redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2])", keys, [
    packed,
    seconds,
  ]);
}

/** Returns a function that fetches a job's recordings. It keeps those of the latest job for the next. */
export function recordingDownloader(queue: Queue): (ids: readonly string[]) => Promise<StoredRecordings> {
  let latest: StoredRecordings = new Map();
  return async (ids) => {
    const recordings = new Map<string, StoredRecording>();
    for (const id of ids) recordings.set(id, latest.get(id) ?? (await download(queue, id)));
    latest = recordings;
    return recordings;
  };
}

async function download(queue: Queue, id: string): Promise<StoredRecording> {
  const packed = await runScript(queue, "load", "return redis.call('GET', KEYS[1])", [keyOf(queue, id)]);
  if (typeof packed !== "string") throw new Error("its recording was no longer on the Redis server");
  return deserialize(await promisify(gunzip)(Buffer.from(packed, "base64"))) as StoredRecording;
}
