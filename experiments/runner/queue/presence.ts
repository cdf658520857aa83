/** Tracks the live workers. Each worker refreshes a heartbeat key, which expires if the worker stops. */

import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { type Connection, keysMatching, PREFIX } from "./connection.ts";
import { type Code, ownCode } from "./serialize.ts";

export interface WorkerInfo extends Code {
  readonly host: string;
  /** The number of runs that the worker executes concurrently. */
  readonly jobs: number;
}

const KEY_PREFIX = `${PREFIX}:worker:`;
const HEARTBEAT_MILLIS = 5_000;
const EXPIRY_SECONDS = 20;

/**
 * Starts this worker's heartbeat, and returns a function that stops it. Calls `onRejected` when the server
 * starts to reject the heartbeat, for example after a failover has turned the server into a replica. Calls
 * `onStarted` once the server has answered the first heartbeat, because commands cannot see the worker before.
 */
export function startHeartbeat(
  connection: Connection,
  jobs: number,
  onStarted: () => void,
  onRejected: (error: unknown) => void,
): () => Promise<void> {
  const key = KEY_PREFIX + randomUUID();
  const info: WorkerInfo = { ...ownCode(), host: hostname(), jobs };
  let isRejected = false;
  const beat = async (): Promise<void> => {
    try {
      const client = await connection.getBackend().client;
      await client.set(key, JSON.stringify(info), { EX: EXPIRY_SECONDS });
      isRejected = false;
    } catch (error) {
      if (!isRejected && (error as Error).name === "ReplyError") onRejected(error);
      isRejected = true;
    }
  };
  void beat().then(onStarted);
  const timer = setInterval(beat, HEARTBEAT_MILLIS);
  return async () => {
    clearInterval(timer);
    // The key expires by itself if the server rejects the deletion.
    await (await connection.getBackend().client).del(key).catch(() => {});
  };
}

/** Returns the live workers of all versions. */
export async function liveWorkers(connection: Connection): Promise<WorkerInfo[]> {
  const client = await connection.getBackend().client;
  const keys = await keysMatching(connection, `${KEY_PREFIX}*`);
  const values = await Promise.all(keys.map((key) => client.get(key)));
  return values.flatMap((text) => (text === null ? [] : [JSON.parse(text) as WorkerInfo]));
}
