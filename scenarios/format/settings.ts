/**
 * Overrides a field by its path: `boki.localCut=100us`, `workload.producers.recordSize=2KiB`, `expect.0=...`.
 */

import { parseDocument } from "yaml";
import { showable } from "./characters.ts";
import { type Path, valueAt } from "./findings.ts";
import { suggestion } from "./problems.ts";
import type { Format } from "./schemas/json-schema.ts";

export type Applied =
  { readonly ok: true; readonly path: Path } | { readonly ok: false; readonly reason: string };

/** Sets the field at a dotted path, in place. List entries are addressed by name or by 0-based index. */
export function applySetting(content: Record<string, unknown>, dotted: string, value: unknown): Applied {
  const steps = dotted.trim().split(".");
  if (steps.some((step) => step === "" || step === "__proto__"))
    return wrong(`"${dotted}" is not the path of a field`);
  const path: (string | number)[] = [];
  let at: Record<string, unknown> | unknown[] = content;
  for (const [i, step] of steps.entries()) {
    const key: string | number | undefined = Array.isArray(at) ? entryOf(at, step) : step;
    if (key === undefined) {
      const names = (at as unknown[]).map((entry, index) => nameOf(entry) ?? String(index));
      return wrong(`${path.join(".")} has no entry "${step}"${suggestion(step, names, "it has")}`);
    }
    path.push(key);
    const holder = at as Record<string | number, unknown>;
    if (i === steps.length - 1) {
      // As in a file, an empty value means the default.
      if (value === null && !Array.isArray(at)) delete holder[key];
      else holder[key] = structuredClone(value);
      return { ok: true, path };
    }
    const next: unknown = Object.hasOwn(holder, key) ? holder[key] : undefined;
    // Setting a field of `retry: off` enables retries.
    if (next === undefined || (next === "off" && key === "retry")) holder[key] = {};
    // `file: calls.csv` is short for `file: { path: calls.csv }`.
    else if (typeof next === "string" && key === "file" && steps[i - 1] === "arrival")
      holder[key] = { path: next };
    else if (typeof next !== "object" || next === null)
      return wrong(`${path.join(".")} is a single value and has no fields`);
    at = holder[key] as Record<string, unknown> | unknown[];
  }
  return wrong(`"${dotted}" is not the path of a field`);
}

/** Removes the other alternatives of each switchable choice on the path of a field that was just set. */
export function dropOtherAlternatives(content: Record<string, unknown>, format: Format, path: Path): void {
  for (const [i, chosen] of path.entries()) {
    const parent = path.slice(0, i);
    // The top level is never a choice, and the first use of the schemas takes 50 ms.
    if (i === 0 || !format.schemasAt(parent).some(({ switchable }) => switchable)) continue;
    const choice = valueAt(content, parent) as Record<string, unknown>;
    for (const name of Object.keys(choice)) if (name !== chosen) delete choice[name];
  }
}

/** Splits `path=value` and reads the value as YAML. */
export function readSetting(
  text: string,
):
  | { readonly ok: true; readonly path: string; readonly value: unknown }
  | { readonly ok: false; readonly reason: string } {
  const split = text.indexOf("=");
  if (split < 1) return wrong("must have the form path=value, such as boki.globalCut=100us");
  const document = parseDocument(text.slice(split + 1), { prettyErrors: false });
  const [error] = [...document.errors, ...document.warnings];
  if (error !== undefined) return wrong(`the value is not valid YAML: ${error.message}`);
  const reviver = (_: unknown, value: unknown): unknown =>
    typeof value === "string" ? showable(value) : value;
  try {
    return { ok: true, path: text.slice(0, split), value: document.toJS({ maxAliasCount: 0, reviver }) };
  } catch {
    return wrong("the value must not contain YAML aliases");
  }
}

function entryOf(list: readonly unknown[], step: string): number | undefined {
  const named = list.findIndex((entry) => nameOf(entry) === step);
  if (named >= 0) return named;
  return /^\d+$/.test(step) && Number(step) < list.length ? Number(step) : undefined;
}

function nameOf(entry: unknown): string | undefined {
  if (typeof entry !== "object" || entry === null || !Object.hasOwn(entry, "name")) return undefined;
  const { name } = entry as { name: unknown };
  return typeof name === "string" || typeof name === "number" ? String(name) : undefined;
}

const wrong = (reason: string): { readonly ok: false; readonly reason: string } => ({ ok: false, reason });
