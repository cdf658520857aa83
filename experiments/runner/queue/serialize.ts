/** How tasks and results are identified and serialized, for the queue and for the local result cache. */

import { createHash } from "node:crypto";
import { gunzipSync, gzipSync } from "node:zlib";
import { programsHash } from "../../../scenarios/programs/programs.ts";
import { codeVersion } from "../code-version.ts";
import type { WorkName } from "../workers.ts";

/** Gzipped JSON in base64. Packing shrinks the 0.5 MB result of a long run by about 80%. */
export type Packed = string;

export const pack = (content: unknown): Packed =>
  gzipSync(JSON.stringify(content), { level: 1 }).toString("base64");

export const unpack = (packed: Packed): unknown =>
  JSON.parse(gunzipSync(Buffer.from(packed, "base64")).toString());

/** The result of a task. */
export interface PackedResult {
  readonly result: Packed;
}

/** An error, serialized for another process or machine. */
export interface SerializedError {
  readonly message: string;
  readonly stack?: string | undefined;
  readonly code?: string | undefined;
}

/** The data of a job: first its task, which the worker then replaces with the result. */
export type JobData =
  | {
      readonly task: unknown;
      readonly isWatched: boolean;
      /** The IDs of the recordings that the task replays (recordings.ts). */
      readonly recordings?: readonly string[];
      readonly thrown?: SerializedError;
    }
  | PackedResult;

/** Hashes a task, so that equal tasks share one result. Pass `code` if the store mixes several versions. */
export const idOf = ({ name }: WorkName, task: unknown, code = ""): string =>
  createHash("sha256")
    .update(JSON.stringify([code + name, task], withAllNumbers))
    .digest("hex")
    .slice(0, 32);

/** JSON alone would write both infinities and NaN as null. */
const withAllNumbers = (_: string, value: unknown): unknown =>
  typeof value === "number" && !Number.isFinite(value) ? { number: String(value) } : value;

/** Identifies the code that computes results. Different code gives different results, so each has a queue. */
export interface Code {
  readonly version: string;
  /** A hash of the programs given to --load, if any. */
  readonly programs?: string;
}

export function ownCode(): Code {
  const programs = programsHash();
  return { version: codeVersion(), ...(programs !== undefined && { programs }) };
}

export const queueName = ({ version, programs }: Code): string =>
  programs === undefined ? version : `${version}-${programs}`;
