/**
 * Converts between the current and the first layout of cases. This lets old case files load with errors at
 * the right positions, and keeps the old field names in the public API.
 */

import type { Path } from "../format/findings.ts";

export interface Layout {
  /** The current path of each moved field, by its old name: `nodes` is now `population.nodes`. */
  readonly moved: Readonly<Record<string, string>>;
  /** The current fields that the old layout does not have. */
  readonly absent: readonly string[];
}

type Fields = Readonly<Record<string, unknown>>;

/** Converts fields from the old layout to the current one. */
export function upgraded(fields: Fields, { moved }: Layout): Fields {
  const now: Record<string, unknown> = {};
  for (const [field, value] of Object.entries(fields)) {
    const [part, inner] = (moved[field] ?? field).split(".") as [string, string?];
    now[part] = inner === undefined ? value : { ...(now[part] as object | undefined), [inner]: value };
  }
  return now;
}

/** Converts a full or partial case from the current layout to the old one. */
export function downgraded(fields: object, { moved, absent: unsaid }: Layout): Fields {
  const before: Record<string, unknown> = Object.fromEntries(
    Object.entries(fields).filter(([field]) => !unsaid.includes(field)),
  );
  for (const [old, now] of Object.entries(moved)) {
    const [part, inner] = now.split(".") as [string, string?];
    const value = (fields as Fields)[part];
    delete before[part];
    if (value !== undefined) before[old] = inner === undefined ? value : (value as Fields)[inner];
  }
  return before;
}

/** Converts a path from the current layout to the old one. */
export function downgradedPath(path: Path, { moved }: Layout): Path {
  for (const [old, now] of Object.entries(moved)) {
    const steps = now.split(".");
    if (steps.every((step, i) => path[i] === step)) return [old, ...path.slice(steps.length)];
  }
  return path;
}
