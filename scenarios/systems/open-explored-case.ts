/** Reads a case file that `bokisim explore` saved (docs/guides/debugger.md). */

import { z } from "zod";
import { allSystems, findSystem } from "../../models/registry.ts";
import type { AnyDefinition } from "../../models/system/definition.ts";
import { designMember, designProblem, exploredPart } from "../../models/system/design/designs.ts";
import { defaultsOf, type Setting, type Settings } from "../../models/system/settings.ts";
import type { System } from "../../models/system/system.ts";
import type { Schedule } from "../../sim/explore/schedule.ts";
import { count, distribution, expectedFields, population } from "../cases/case-fields.ts";
import type { Expected } from "../cases/case-file.ts";
import { CASE_MESSAGES, caseFindings } from "../cases/case-findings.ts";
import { SCHEDULE_FORMAT } from "../cases/case-text.ts";
import type { ExploredCase } from "../cases/explored-case.ts";
import { problemAt, readSource, spanAt } from "../format/files/source.ts";
import type { Path } from "../format/findings.ts";
import type { Problem } from "../format/input-error.ts";
import { ScenarioError, shown, suggestion } from "../format/problems.ts";
import { unquoteNumbers } from "../format/schemas/quoted-numbers.ts";
import { formatOf } from "../format/zod-format.ts";
import { settingOf } from "./standard/case-syntax.ts";

export interface ExploredCaseFile {
  readonly system: System;
  readonly case: ExploredCase;
  readonly expected: Expected | undefined;
}

const choices = z.array(count);
const message = { from: z.string(), to: z.string(), nth: z.int().min(1) };
const timer = z.union([z.string(), z.number(), z.object({ kind: z.string() }).catchall(z.json())], {
  error: "expected a name, a number, or an object with a kind",
});
const flag = z.literal(true).optional();

/** The fields of each kind of step, by the field that identifies the kind. */
const STEPS: Readonly<Record<string, z.ZodType>> = {
  deliver: z.strictObject({
    deliver: z.string(),
    ...message,
    duplicate: flag,
    ignored: flag,
    choices: choices.optional(),
  }),
  lose: z.strictObject({ lose: z.string(), ...message }),
  timer: z.strictObject({ timer, at: z.string(), choices: choices.optional() }),
  sync: z.strictObject({ sync: timer, at: z.string(), choices: choices.optional() }),
  crash: z.strictObject({
    crash: z.string(),
    keptWrites: count.optional(),
    late: z.array(z.strictObject(message)).optional(),
  }),
  reset: z.strictObject({ reset: z.string(), and: z.string() }),
  restart: z.strictObject({ restart: z.string(), choices: choices.optional() }),
};

/** Unlike a union, this reports the errors of only the kind of step that the author meant. */
const checkedStep = z.looseObject({}).superRefine((value, context) => {
  const kinds = Object.keys(STEPS);
  const kind = kinds.find((each) => each in value);
  if (kind === undefined) context.addIssue(`but a step needs one of the fields ${kinds.join(", ")}`);
  else
    for (const issue of STEPS[kind]!.safeParse(value, CASE_MESSAGES).error?.issues ?? [])
      context.addIssue({ ...issue });
});

/** `--set` can give tables and distributions, which generated fuzz cases never have. */
export function settingValue(setting: Setting): z.ZodType {
  if (setting.kind === "counts") return z.record(z.string(), count);
  return setting.kind === "times" || setting.kind === "factors" ? distribution : settingOf(setting);
}

function fileFields({ settings, operations, mutations = {} }: AnyDefinition, step: z.ZodType) {
  const names = z.array(z.enum(Object.keys(operations))).min(1);
  const values = Object.entries(settings as Settings).map(([name, each]) => [
    name,
    settingValue(each).optional(),
  ]);
  return z.strictObject({
    format: z.string(),
    case: z.strictObject({
      system: z.string(),
      design: z.string().optional(),
      mutation: z.enum(["none", ...Object.keys(mutations)]).default("none"),
      settings: z.strictObject(Object.fromEntries(values) as Record<string, z.ZodType>).default({}),
      workload: z.strictObject({
        clients: population,
        operations: count,
        mix: names.optional(),
        script: names.optional(),
      }),
      crashRoles: z.array(z.string()).optional(),
      startChoices: z.record(z.string(), choices).optional(),
      steps: z.array(step),
      cycle: z.array(step).min(1).optional(),
      ending: z.enum(["step", "settled", "deadEnd", "cycle"]),
    }),
    expected: expectedFields.optional(),
  });
}

/** Throws a `ScenarioError` that lists every error found. Only a replay can tell whether the steps apply. */
export function openExploredCase(text: string, file: string): ExploredCaseFile {
  const { source, problems } = readSource(text, file);
  if (problems.length > 0) throw new ScenarioError(problems);
  const problemOf = (path: Path, message: string, key?: string): Problem =>
    problemAt(
      source,
      key === undefined ? spanAt(source, path) : spanAt(source, [...path, key], "key"),
      path.join("."),
      message,
    );
  const invalid = (path: Path, message: string) => new ScenarioError([problemOf(path, message)]);
  const content = (source.value ?? {}) as { format?: unknown; case?: { system?: unknown } };
  if (content.format !== SCHEDULE_FORMAT)
    throw invalid(["format"], `found ${shown(content.format)}; this version reads ${SCHEDULE_FORMAT}`);
  const name = content.case?.system;
  const system = findSystem(name);
  if (system?.explored === undefined) {
    const names = allSystems().flatMap((each) => (each.explored === undefined ? [] : [each.name]));
    const near = suggestion(String(name), names, "there are");
    throw invalid(
      ["case", "system"],
      `found ${shown(name)}, which is not a system that can be explored${near}; load a custom system with --load`,
    );
  }
  const definition = system.explored;
  // Only the union of the steps reveals their fields in a schema.
  const unquoted = unquoteNumbers(formatOf(fileFields(definition, z.union(Object.values(STEPS)))), content);
  const parsed = fileFields(definition, checkedStep).safeParse(unquoted, CASE_MESSAGES);
  if (!parsed.success) {
    throw new ScenarioError(
      caseFindings(parsed.error.issues, unquoted).map(({ path, message, key }) =>
        problemOf(path, message, key),
      ),
    );
  }
  const { mutation, workload, crashRoles, startChoices, steps, cycle, ending } = parsed.data.case;
  if ((ending === "cycle") !== (cycle !== undefined))
    throw invalid(["case", "ending"], 'a case has the list "cycle" if and only if its ending is "cycle"');
  const settings = { ...defaultsOf(definition.settings), ...parsed.data.case.settings };
  const conflicts = definition.conflicts?.(settings) ?? [];
  if (conflicts.length > 0)
    throw new ScenarioError(
      conflicts.map(({ field, message }) => problemOf(["case", "settings", field], message)),
    );
  const unusable = designProblem(parsed.data.case, exploredPart(system));
  if (unusable !== undefined) throw invalid(["case", "design"], unusable);
  const subject = {
    ...designMember(parsed.data.case),
    settings,
    mutation: mutation === "none" ? undefined : mutation,
    workload: { ...workload, mix: workload.mix ?? Object.keys(definition.operations) },
    crashRoles,
  };
  const schedule: Schedule = {
    ...(startChoices !== undefined && { startChoices }),
    steps: [...steps, ...(cycle ?? [])] as unknown as Schedule["steps"],
    ending,
    ...(cycle !== undefined && { cycleFrom: steps.length }),
  };
  return { system, case: { system: system.name, subject, schedule }, expected: parsed.data.expected };
}
