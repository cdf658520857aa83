/** Validates a scenario's content against its system's syntax. */

import { systemOf } from "../../models/registry.ts";
import { type Designed, designMember, designProblem } from "../../models/system/design/designs.ts";
import { designCaveats } from "../../models/system/design/waivers.ts";
import { stateEquals } from "../../sim/structures/compare.ts";
import { standardize } from "../format/deprecated-names.ts";
import type { Path } from "../format/findings.ts";
import { type FieldFinding, overlap, valueAt } from "../format/findings.ts";
import { recordedLoads } from "../format/replay/recorded-load.ts";
import type { RecordingFiles } from "../format/replay/recording-files.ts";
import { fitRun } from "../format/replay/run-length.ts";
import type { AnyScenario } from "../format/scenario.ts";
import { unquoteNumbers } from "../format/schemas/quoted-numbers.ts";
import { findingsOf, misspeltOf } from "../format/schemas/schema-findings.ts";
import { weightWarnings } from "../format/weights.ts";
import type { ScenarioOrigin, ScenarioSyntax } from "./scenario-syntax.ts";

export type Checked =
  | { readonly ok: true; readonly scenario: AnyScenario; readonly remarks: readonly FieldFinding[] }
  | { readonly ok: false; readonly findings: readonly FieldFinding[] };

/** A scenario's file, and the readers of the files that it names. */
interface ScenarioFiles extends Omit<ScenarioOrigin, "recorded"> {
  readonly recordings: RecordingFiles;
}

/** Returns the loaded scenario, or all of its errors. Variants are not expanded. */
export function check(
  form: ScenarioSyntax,
  written: Readonly<Record<string, unknown>>,
  from: ScenarioFiles,
): Checked {
  const { content, duplicates, asWritten } = standardize(form.format, written);
  const checked = checkWithRecordings(form, unquoteNumbers(form.format, content), from);
  if (checked.ok && duplicates.length === 0) return { ...checked, remarks: checked.remarks.map(asWritten) };
  return { ok: false, findings: [...duplicates, ...(checked.ok ? [] : checked.findings.map(asWritten))] };
}

/** Reads the recordings first, because they determine the default length of the run. */
function checkWithRecordings(
  form: ScenarioSyntax,
  given: Readonly<Record<string, unknown>>,
  { recordings, ...origin }: ScenarioFiles,
): Checked {
  const { recorded, findings } = recordedLoads(given, recordings, form.format);
  if (findings.length > 0) return { ok: false, findings };
  const { content, drainNanos, errors, warnings } = fitRun(given, recorded);
  if (errors.length > 0) return { ok: false, findings: errors };
  const checked = checkStandardized(form, content, { ...origin, recorded });
  if (!checked.ok) return checked;
  const scenario = drainNanos === undefined ? checked.scenario : { ...checked.scenario, drainNanos };
  return { ok: true, scenario, remarks: [...checked.remarks, ...warnings] };
}

function checkStandardized(
  form: ScenarioSyntax,
  content: Readonly<Record<string, unknown>>,
  from: ScenarioOrigin,
): Checked {
  // Compiling a parser takes longer than the few times that it would be used.
  const parsed = form.fields.safeParse(content, { jitless: true });
  if (parsed.success) {
    const written = form.format.withDefaults(content) as Record<string, unknown>;
    const { findings, scenario, warnings = [] } = form.resolve(parsed.data, from, written);
    if (scenario === undefined) return { ok: false, findings: findings! };
    const { design } = designMember(parsed.data as Designed);
    const message = design && designProblem({ design }, systemOf(scenario));
    if (message !== undefined)
      return { ok: false, findings: [{ path: ["design"], related: [["system"]], message }] };
    const remarks = form
      .warningsFor(parsed.data)
      .filter(({ path }) => isChosen(form, content, written, path));
    return {
      ok: true,
      scenario:
        design === undefined
          ? scenario
          : { ...scenario, design, designCaveats: designCaveats({ design }, systemOf(scenario)) },
      remarks: [...remarks, ...weightWarnings(form.format, content), ...warnings],
    };
  }
  const findings = findingsOf(parsed.error.issues, content, form.format);
  return { ok: false, findings: [...findings, ...remainingRuleErrors(form, content, from, findings)] };
}

/** Whether the user set a field to a value other than its default. */
function isChosen(
  { format }: ScenarioSyntax,
  content: Readonly<Record<string, unknown>>,
  written: Readonly<Record<string, unknown>>,
  path: Path,
): boolean {
  if (valueAt(content, path) === undefined) return false;
  const rest = structuredClone(content);
  replace(rest, path, undefined);
  return !stateEquals(valueAt(written, path), valueAt(format.withDefaults(rest), path));
}

/**
 * Checks the cross-field rules even though some fields are invalid, so that all errors are reported in one
 * go. Invalid fields are replaced by defaults or placeholders, and errors that involve them or a misspelt
 * field are dropped.
 */
function remainingRuleErrors(
  { fields, format, resolve: settle }: ScenarioSyntax,
  content: Readonly<Record<string, unknown>>,
  from: ScenarioOrigin,
  findings: readonly FieldFinding[],
): FieldFinding[] {
  const rest = structuredClone(content);
  for (const { path } of findings) replace(rest, path, format.substituteAt(path));
  const parsed = fields.safeParse(rest);
  if (!parsed.success) return [];
  const { findings: broken = [] } = settle(parsed.data, from, {});
  const reported = findings.flatMap((each) => [each.path, misspeltOf(each, content) ?? each.path]);
  return broken.filter(({ path, related = [] }) =>
    [path, ...related].every((each) => reported.every((other) => !overlap(each, other))),
  );
}

function replace(content: object, path: Path, value: unknown): void {
  const parent = valueAt(content, path.slice(0, -1));
  if (typeof parent !== "object" || parent === null || Array.isArray(parent)) return;
  const name = String(path.at(-1));
  if (value === undefined) delete (parent as Record<string, unknown>)[name];
  else (parent as Record<string, unknown>)[name] = value;
}
