/** Speaking to the server of a queue. The libraries for that are installed by who works on several machines, and by nobody else. */

import type { ConnectionOptions, Queue } from "bullmq";
import { InputError } from "../../../scenarios/format/input-error.ts";

/** In front of all that is kept on the server. */
export const PREFIX = "bokisim";

/** How long a server may say nothing that is asked something. */
const SILENCE_MILLIS = 30_000;
const FIRST_ANSWER_MILLIS = 10_000;
const RETRY_MILLIS = 1_000;
const CLOSING_MILLIS = 1_000;

export interface Address {
  readonly connection: ConnectionOptions;
  /** Without what is secret. */
  readonly shown: string;
}

/** Never says what it was given: there may be a password in it. */
export function readAddress(text: string): Address {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !/^rediss?:$/.test(url.protocol) || url.hostname === "")
    throw new InputError(
      "the address of a queue has the form redis://queue.lab:6379, or rediss://queue.lab:6379 with TLS; a user and a password come before the host",
    );
  return {
    shown: url.host,
    connection: {
      url: text,
      // Whoever asks waits until there is an answer, however long the network is gone.
      maxRetriesPerRequest: null,
      retryStrategy: () => RETRY_MILLIS,
      socketTimeout: SILENCE_MILLIS,
    },
  };
}

export async function loadLibrary(): Promise<typeof import("bullmq")> {
  try {
    const [bullmq] = await Promise.all([import("bullmq"), import("ioredis")]);
    return bullmq;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_MODULE_NOT_FOUND") throw error;
    throw new InputError(
      "to work on several machines bokisim needs two packages beside it: npm install bullmq ioredis",
    );
  }
}

/** An `InputError` where the server cannot be reached, or wants another password: that is found out at once, and not waited for. */
export async function connected(queue: Queue, { shown }: Address): Promise<void> {
  let patience: NodeJS.Timeout | undefined;
  try {
    await new Promise<void>((resolve, reject) => {
      queue.on("error", reject);
      queue.waitUntilReady().then(() => resolve(), reject);
      patience = setTimeout(() => reject(new Error("no answer")), FIRST_ANSWER_MILLIS);
    });
  } catch (error) {
    await closed(queue);
    throw new InputError(`${shown}: ${reasonOf(error as Error)}`);
  } finally {
    clearTimeout(patience);
  }
}

/** Soon in any case: who says good-bye to a server that is gone would wait for its answer. */
export async function closed(
  ...all: readonly (Pick<Queue, "getBackend"> & { close(): Promise<void> })[]
): Promise<void> {
  const soon = (steps: readonly Promise<unknown>[]): Promise<unknown> =>
    Promise.race([Promise.allSettled(steps), delay(CLOSING_MILLIS)]);
  await soon(all.map((each) => each.close()));
  await soon(all.map((each) => each.getBackend().close(true)));
  await soon(all.map(async (each) => (await each.getBackend().client).disconnect()));
}

export const isThere = async (queue: Pick<Queue, "getBackend">): Promise<boolean> =>
  (await queue.getBackend().client).status === "ready";

export const reasonOf = ({ message, code }: NodeJS.ErrnoException): string =>
  code === "ECONNREFUSED" ? "nothing there takes connections" : message || String(code);

/** Tells that the server is gone, and that it is back: `back` is called then as well. */
export async function tellOfOutages(
  queue: Pick<Queue, "on" | "getBackend">,
  { shown }: Address,
  tell: (news: string) => void,
  back: () => void = () => {},
): Promise<void> {
  let isGone = false;
  // Nothing is lost by any of them: what was asked for is asked for again.
  queue.on("error", () => {});
  const client = await queue.getBackend().client;
  client.on("close", () => {
    if (!isGone && client.status !== "end") tell(`${shown} does not answer; trying until it does`);
    isGone = true;
  });
  client.on("ready", () => {
    if (isGone) tell(`${shown} answers again`);
    isGone = false;
    back();
  });
}

export const delay = (millis: number): Promise<void> =>
  new Promise((resolve) => {
    setTimeout(resolve, millis).unref();
  });
