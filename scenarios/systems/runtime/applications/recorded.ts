/** Derives an application from Azure recordings: one function and one request per recorded function. */

import type { Named } from "../../../format/files/named-files.ts";
import { readSource } from "../../../format/files/source.ts";
import type { RecordedLoad } from "../../../format/replay/recorded-load.ts";
import type { RecordedFunction } from "../../../recordings/recording.ts";
import type { ReadApplication } from "./load.ts";
import { applicationFields } from "./schema.ts";

type Loads = readonly (RecordedLoad | undefined)[];

/** Azure's names are hashes of 64 digits. A prefix of this length almost always identifies one. */
const HASH_DIGITS = 6;
const HASH = /^[0-9a-f]{16,}$/i;

/** `recorded` has one entry per workload, and `file` is the scenario's. */
export function recordedApplication(recorded: Loads, file: string): Named<ReadApplication> {
  if (recorded.some((load) => load?.recording.functions === undefined)) {
    const exception = recorded.some((load) => load !== undefined)
      ? " (only Azure recordings need no application)"
      : "";
    return { ok: false, reason: `is missing${exception}; for example: apps/guestbook.yaml` };
  }
  const names = functionNames(recorded);
  const functions: Record<string, unknown> = {};
  const requests: Record<string, unknown> = {};
  for (const [recordedName, { memoryBytes }] of replayedFunctions(recorded)) {
    const name = names.get(recordedName)!;
    functions[name] = {
      language: "node",
      ...(memoryBytes !== undefined && { memory: `${Math.max(1, Math.round(memoryBytes))}B` }),
      methods: { Run: { steps: [{ sleep: "recorded" }] } },
    };
    requests[name] = { call: { to: `${name}.Run` } };
  }
  const fields = applicationFields.parse({ name: "recorded", functions, requests });
  return { ok: true, content: { fields, source: readSource("{}", file).source, asWritten: (each) => each } };
}

/** Returns the functions that have calls in a replayed window, by recorded name. */
function replayedFunctions(recorded: Loads): Map<string, RecordedFunction> {
  const functions = new Map<string, RecordedFunction>();
  for (const { recording, calls } of recorded.filter((load) => load !== undefined)) {
    for (const [index, name] of recording.names.entries()) {
      if (calls[index]! > 0) functions.set(name, recording.functions![index]!);
    }
  }
  return functions;
}

/**
 * Returns a short, valid and unique name for each recorded `application/function`, such as `shop-browse`. The
 * names do not depend on the window.
 */
export function functionNames(recorded: Loads): Map<string, string> {
  const names = new Map<string, string>();
  const taken = new Set<string>();
  for (const recordedName of new Set(recorded.flatMap((load) => load?.recording.names ?? []))) {
    const parts = recordedName
      .split("/")
      .map((part) => (HASH.test(part) ? part.slice(0, HASH_DIGITS) : part));
    const joined = parts.join("-").replaceAll(/[^\w-]+/g, "_");
    const base =
      /^[A-Za-z]/.test(joined) && !HASH.test(recordedName.split("/")[0]!) ? joined : `fn-${joined}`;
    let name = base;
    for (let number = 2; taken.has(name); number++) name = `${base}-${number}`;
    taken.add(name);
    names.set(recordedName, name);
  }
  return names;
}
