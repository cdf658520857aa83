/** Who works: each worker says so again and again, and whoever falls silent is forgotten. */

import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import type { Queue } from "bullmq";
import { PREFIX } from "./connection.ts";
import { type Code, ownCode } from "./parcel.ts";

export interface Present extends Code {
  readonly host: string;
  /** Runs at a time. */
  readonly jobs: number;
}

const KEY = `${PREFIX}:worker:`;
const EVERY_MILLIS = 5_000;
const FORGOTTEN_SECONDS = 20;

type Server = Pick<Queue, "getBackend">;

/** Returns what ends it. */
export function announce(server: Server, jobs: number): () => Promise<void> {
  const key = KEY + randomUUID();
  const present: Present = { ...ownCode(), host: hostname(), jobs };
  const say = async (): Promise<void> => {
    const client = await server.getBackend().client;
    await client.set(key, JSON.stringify(present), { EX: FORGOTTEN_SECONDS });
  };
  const again = (): void => void say().catch(() => {});
  again();
  const timer = setInterval(again, EVERY_MILLIS);
  return async () => {
    clearInterval(timer);
    await (await server.getBackend().client).del(key);
  };
}

/** Of whatever version. */
export async function whoIsThere(server: Server): Promise<Present[]> {
  const client = await server.getBackend().client;
  const keys = new Set<string>();
  for await (const some of client.scanStream({ match: `${KEY}*`, count: 1_000 }))
    for (const key of some as readonly string[]) keys.add(key);
  const said = await Promise.all([...keys].map((key) => client.get(key)));
  return said.flatMap((text) => (text === null ? [] : [JSON.parse(text) as Present]));
}
