/** Checks the content of a scenario against the format of its system, and says in our own words what is wrong. */

import { isDeepStrictEqual } from "node:util";
import { standardize } from "../format/deprecated-names.ts";
import type { Path } from "../format/findings.ts";
import { type Finding, findingsOf, misspeltOf, overlap, valueAt } from "../format/findings.ts";
import type { AnyScenario } from "../format/scenario.ts";
import type { From, ScenarioSyntax } from "./form.ts";

export type Checked =
  | { readonly ok: true; readonly scenario: AnyScenario; readonly remarks: readonly Finding[] }
  | { readonly ok: false; readonly findings: readonly Finding[] };

/** Either the scenario that the content stands for, or everything that is wrong with it. Variants are not looked into. */
export function check(form: ScenarioSyntax, written: Readonly<Record<string, unknown>>, from: From): Checked {
  const { content, duplicates, asWritten } = standardize(form.format, written);
  const checked = checkStandardized(form, content, from);
  if (checked.ok && duplicates.length === 0) return { ...checked, remarks: checked.remarks.map(asWritten) };
  return { ok: false, findings: [...duplicates, ...(checked.ok ? [] : checked.findings.map(asWritten))] };
}

function checkStandardized(
  form: ScenarioSyntax,
  content: Readonly<Record<string, unknown>>,
  from: From,
): Checked {
  const parsed = form.fields.safeParse(content);
  if (parsed.success) {
    const written = form.format.withDefaults(content) as Record<string, unknown>;
    const { findings, scenario } = form.settle(parsed.data, from, written);
    if (scenario === undefined) return { ok: false, findings: findings! };
    const remarks = form.remarksOn(parsed.data).filter(({ path }) => isChosen(form, content, written, path));
    return { ok: true, scenario, remarks };
  }
  const findings = findingsOf(parsed.error.issues, content, form.format.fieldNamesAt);
  return { ok: false, findings: [...findings, ...rulesBrokenElsewhere(form, content, from, findings)] };
}

/** Whether somebody has given a field another value than it would have had. */
function isChosen(
  { format }: ScenarioSyntax,
  content: Readonly<Record<string, unknown>>,
  written: Readonly<Record<string, unknown>>,
  path: Path,
): boolean {
  if (valueAt(content, path) === undefined) return false;
  const rest = structuredClone(content);
  replace(rest, path, undefined);
  return !isDeepStrictEqual(valueAt(written, path), valueAt(format.withDefaults(rest), path));
}

/**
 * Rules between fields that are right by themselves: those that are wrong or missing are taken to have their defaults, or
 * any value where they have none. Nothing is said of them again, nor of what hangs on a field that is misspelt.
 */
function rulesBrokenElsewhere(
  { fields, format, settle }: ScenarioSyntax,
  content: Readonly<Record<string, unknown>>,
  from: From,
  findings: readonly Finding[],
): Finding[] {
  const rest = structuredClone(content);
  for (const { path } of findings) replace(rest, path, format.substituteAt(path));
  const parsed = fields.safeParse(rest);
  if (!parsed.success) return [];
  const { findings: broken = [] } = settle(parsed.data, from, {});
  const told = findings.flatMap((each) => [each.path, misspeltOf(each, content) ?? each.path]);
  return broken.filter(({ path, related = [] }) =>
    [path, ...related].every((each) => told.every((other) => !overlap(each, other))),
  );
}

function replace(content: object, path: Path, value: unknown): void {
  const parent = valueAt(content, path.slice(0, -1));
  if (typeof parent !== "object" || parent === null || Array.isArray(parent)) return;
  const name = String(path.at(-1));
  if (value === undefined) delete (parent as Record<string, unknown>)[name];
  else (parent as Record<string, unknown>)[name] = value;
}
