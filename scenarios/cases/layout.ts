/**
 * Earlier layouts of cases. Each `CaseSyntax` says where its fields have gone: so an old file is read as a present one, a mistake in it is still
 * shown at its place, and programs that know a case by its old fields are given those.
 */

import type { Path } from "../format/findings.ts";

export interface Layout {
  /** Where the fields have gone, by their old names: `nodes` is now `population.nodes`. */
  readonly moved: Readonly<Record<string, string>>;
  /** What has no name in it. */
  readonly unsaid: readonly string[];
}

type Fields = Readonly<Record<string, unknown>>;

/** The present layout of what was written in an earlier one. */
export function upgraded(fields: Fields, { moved }: Layout): Fields {
  const now: Record<string, unknown> = {};
  for (const [field, value] of Object.entries(fields)) {
    const [part, inner] = (moved[field] ?? field).split(".") as [string, string?];
    now[part] = inner === undefined ? value : { ...(now[part] as object | undefined), [inner]: value };
  }
  return now;
}

/** A case, or some of its parts, in an earlier layout. */
export function asBefore(fields: object, { moved, unsaid }: Layout): Fields {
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

/** Where something of the present layout stands in a file of an earlier one. */
export function placeBefore(path: Path, { moved }: Layout): Path {
  for (const [old, now] of Object.entries(moved)) {
    const steps = now.split(".");
    if (steps.every((step, i) => path[i] === step)) return [old, ...path.slice(steps.length)];
  }
  return path;
}
