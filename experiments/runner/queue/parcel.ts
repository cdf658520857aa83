/** What travels between machines: pieces of work, and what came of them. */

import { createHash } from "node:crypto";
import { gunzipSync, gzipSync } from "node:zlib";
import { programsHash } from "../../../scenarios/programs/programs.ts";
import { codeVersion } from "../../run/code-version.ts";
import type { Work } from "../workers.ts";

/** JSON, compressed, as text: the result of a long run has half a megabyte, and a fifth of that when it is packed. */
export type Packed = string;

export const pack = (content: unknown): Packed =>
  gzipSync(JSON.stringify(content), { level: 1 }).toString("base64");

export const unpack = (packed: Packed): unknown =>
  JSON.parse(gunzipSync(Buffer.from(packed, "base64")).toString());

/** The result of a task. */
export interface Product {
  readonly result: Packed;
}

/** An error as it crosses from one process, or machine, to another. */
export interface Thrown {
  readonly message: string;
  readonly stack?: string | undefined;
  readonly code?: string | undefined;
}

/** What a job holds: first what is to be done, and then what came of it in its place. */
export type Parcel =
  | { readonly task: unknown; readonly isWatched: boolean; readonly thrown?: Thrown }
  | Product;

/** The same for the same work, whoever asks for it: so it is done once, and what was finished is found again. `code`: of which it is, where that is not known. */
export const idOf = <Task>(
  { name, dependsOn }: Pick<Work<Task, unknown>, "name" | "dependsOn">,
  task: Task,
  code = "",
): string =>
  createHash("sha256")
    .update(JSON.stringify([code + name, dependsOn?.(task) ?? task]))
    .digest("hex")
    .slice(0, 32);

/** Only whoever has the same code gets the same results, so others have another queue. */
export interface Code {
  readonly version: string;
  /** A hash of the programs that --load names; absent where there are none. */
  readonly programs?: string;
}

export function ownCode(): Code {
  const programs = programsHash();
  return { version: codeVersion(), ...(programs !== undefined && { programs }) };
}

export const queueName = ({ version, programs }: Code): string =>
  programs === undefined ? version : `${version}-${programs}`;
