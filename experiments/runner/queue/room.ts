/** Room on the server of a queue: it keeps what was finished for whoever asks again, and takes nothing new when its memory is full. */

import type { Queue } from "bullmq";
import { delay } from "./connection.ts";

/** The rest is for what comes until somebody looks again. */
const FULL_SHARE = 0.8;

/** Drops what was finished before so many milliseconds where the server has hardly any memory left. Returns whether anything was dropped. */
export async function makeRoom(queue: Pick<Queue, "getBackend" | "clean">, millis: number): Promise<boolean> {
  const client = await queue.getBackend().client;
  const told = await client.info();
  const bytes = (name: string): number => Number(new RegExp(`^${name}:(\\d+)`, "m").exec(told)?.[1] ?? 0);
  // 0: there is no limit.
  const most = bytes("maxmemory");
  if (most === 0 || bytes("used_memory") < FULL_SHARE * most) return false;
  const dropped = await queue.clean(millis, 0, "completed");
  return dropped.length > 0;
}

/** Whoever waits for what is written makes room within seconds. */
const TRIES = 20;
const AGAIN_MILLIS = 1_000;

/** Writes something to the server, and again while its memory is full. */
export async function whenThereIsRoom(
  write: () => Promise<unknown>,
  againMillis = AGAIN_MILLIS,
): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      await write();
      return;
    } catch (error) {
      if (!(error as Error).message.startsWith("OOM") || tries === TRIES) throw error;
      await delay(againMillis);
    }
  }
}
