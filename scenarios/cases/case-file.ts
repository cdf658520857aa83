/**
 * Reads and writes case files for any system. A case file is YAML with a comment that describes the failure,
 * a `case` block and the expected outcome. It lists only the values that differ from the defaults, and
 * reading it back reproduces the run.
 */

import { z } from "zod";
import { designProblem, programHashOf } from "../../models/system/design/designs.ts";
import type { Case } from "../../models/system/fuzz/case.ts";
import { namesOf } from "../../models/system/fuzz/faults.ts";
import type { CaseError } from "../../models/system/fuzz/fuzzing.ts";
import type { CaseVerdict } from "../../models/system/fuzz/verdict.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import { DEFAULT_SYSTEM } from "../format/defaults.ts";
import { standardize } from "../format/deprecated-names.ts";
import { problemAt, readSource, spanAt } from "../format/files/source.ts";
import { yamlText } from "../format/files/yaml-text.ts";
import type { Path } from "../format/findings.ts";
import type { Problem } from "../format/input-error.ts";
import { ScenarioError, shown, suggestion } from "../format/problems.ts";
import { unquoteNumbers } from "../format/schemas/quoted-numbers.ts";
import { formatOf } from "../format/zod-format.ts";
import { BOKISIM_VERSION } from "../version.ts";
import type { CaseSyntax } from "./case-fields.ts";
import { caseFields, expectedFields } from "./case-fields.ts";
import { CASE_MESSAGES, caseFindings } from "./case-findings.ts";
import { SCHEDULE_FORMAT } from "./case-text.ts";
import { downgradedPath, upgraded } from "./layout.ts";

const FORMAT = "bokisim-case-2";

/** The outcome of a case at the time it was saved. Another version of bokisim may give a different one. */
export interface Expected {
  readonly version: string;
  readonly digest: string;
  readonly failures: readonly string[];
  /** The hash of the user program that defined the system or the design. */
  readonly program?: string | undefined;
}

/** @internal */
export const expectedOf = (
  { digest, counts }: Pick<CaseVerdict, "digest" | "counts">,
  programHash: string | undefined,
): Expected => ({
  version: BOKISIM_VERSION,
  digest,
  failures: Object.keys(counts).sort(),
  ...(programHash !== undefined && { program: programHash }),
});

/**
 * Returns the text of a case file. Without a verdict, `expected` is omitted. `heading` is the header comment.
 * @internal
 */
export function formatCase<Subject extends Case>(
  { fuzz: { empty }, programHash }: FuzzTarget<Subject>,
  { system, ...subject }: Subject,
  verdict: Pick<CaseVerdict, "digest" | "counts"> | undefined,
  heading: readonly string[],
): string {
  const expected = verdict && expectedOf(verdict, programHashOf({ programHash }, subject));
  const usual = new Map<string, unknown>(Object.entries(empty));
  const fields = Object.entries(subject).filter(
    ([field, value]) => field === "seed" || JSON.stringify(value) !== JSON.stringify(usual.get(field)),
  );
  return yamlText(
    { format: FORMAT, case: { system, ...Object.fromEntries(fields) }, ...(expected && { expected }) },
    heading,
  );
}

/** @internal */
export interface CaseFile {
  readonly system: FuzzTarget;
  readonly case: Case;
  readonly expected: Expected | undefined;
}

/** The systems that a case file may name. @internal */
export interface Systems {
  find(name: string): FuzzTarget | undefined;
  syntaxOf(system: FuzzTarget): CaseSyntax;
  readonly names: readonly string[];
}

/**
 * Parses a case in the current or an earlier layout. Throws a `ScenarioError` that lists every error found.
 * @internal
 */
export function readCase(text: string, file: string, systems: Systems): CaseFile {
  const { source, problems } = readSource(text, file);
  if (problems.length > 0) throw new ScenarioError(problems);
  const { format, case: written, ...rest } = (source.value ?? {}) as Readonly<Record<string, unknown>>;
  const found = typeof written === "object" && written !== null ? (written as { system?: unknown }) : {};
  // Cases from the first releases do not name their system.
  const name = format === undefined && found.system === undefined ? DEFAULT_SYSTEM : String(found.system);
  const system = systems.find(name);
  const layout =
    format === undefined && system !== undefined ? systems.syntaxOf(system).firstLayout : undefined;
  const problemOf = (path: Path, message: string, key?: string): Problem => {
    const place =
      layout === undefined || path[0] !== "case" ? path : ["case", ...downgradedPath(path.slice(1), layout)];
    const span = key === undefined ? spanAt(source, place) : spanAt(source, [...place, key], "key");
    return problemAt(source, span, place.join("."), message);
  };
  const errorAt = (path: Path, message: string) => new ScenarioError([problemOf(path, message)]);
  if (format === SCHEDULE_FORMAT)
    throw errorAt(
      ["format"],
      "this is a schedule that `bokisim explore` saved, not a fuzz case; `bokisim run` replays it",
    );
  if (format !== undefined && format !== FORMAT)
    throw errorAt(
      ["format"],
      `found ${shown(format)}; this version reads ${FORMAT}, and cases without a format`,
    );
  if (system === undefined) {
    const near = suggestion(name, systems.names, "there are");
    throw errorAt(
      ["case", "system"],
      `there is no system "${name}"${near}; load a custom system with --load`,
    );
  }
  const given =
    layout === undefined || written !== found
      ? written
      : { system: name, ...upgraded(found as object as Readonly<Record<string, unknown>>, layout) };
  const syntax = systems.syntaxOf(system);
  // Only settings have been renamed.
  const settingsFormat = formatOf(z.object({ case: z.object({ settings: syntax.fields.settings }) }));
  const { content, duplicates, writtenPath } = standardize(settingsFormat, { ...rest, case: given });
  if (duplicates.length > 0)
    throw new ScenarioError(duplicates.map(({ path, message }) => problemOf(path, message)));
  const fields = z.strictObject({ case: caseFields(system, syntax), expected: expectedFields.optional() });
  const whole = unquoteNumbers(formatOf(fields), content);
  const parsed = fields.safeParse(whole, CASE_MESSAGES);
  if (!parsed.success) {
    throw new ScenarioError(
      caseFindings(parsed.error.issues, whole).map(({ path, message, key }) =>
        problemOf(writtenPath(path), message, key),
      ),
    );
  }
  const subject = { ...system.fuzz.empty, ...parsed.data.case } as Case;
  const unusable = designProblem(subject, system);
  if (unusable !== undefined) throw errorAt(["case", "design"], unusable);
  const wrong = system.fuzz.validate(subject) ?? unknownTargetIn(subject, system.fuzz.namesIn(subject));
  if (wrong !== undefined) throw errorAt(writtenPath(["case", ...wrong.path]), wrong.message);
  return { system, case: subject, expected: parsed.data.expected };
}

/** Returns an error for the first fault that targets an unknown process. */
function unknownTargetIn({ faults }: Case, there: readonly string[]): CaseError | undefined {
  for (const list of ["timed", "repeated"] as const) {
    for (const [i, { fault }] of (faults[list] ?? []).entries()) {
      const unknown = namesOf(fault).find((name) => !there.includes(name));
      if (unknown === undefined) continue;
      const message = `no process is named "${unknown}"${suggestion(unknown, there, "there are")}`;
      return { path: ["faults", list, i, "fault"], message };
    }
  }
  return undefined;
}
