/** Loads a scenario file: applies overrides, expands variants, and reports every error with its position. */

import { fileAccess } from "#file-access";
import { allSystems, findSystem } from "../../models/registry.ts";
import { commandOfCase, isCaseText } from "../cases/case-text.ts";
import { isApplicationText } from "../format/application-text.ts";
import { DEFAULT_SYSTEM } from "../format/defaults.ts";
import { duplicateMessage, isDeprecatedName, spelledAsIn } from "../format/deprecated-names.ts";
import type { NamedTexts } from "../format/files/named-files.ts";
import { NamedFiles } from "../format/files/named-files.ts";
import { keyOf, problemAt, readSource, type Source, spanAt } from "../format/files/source.ts";
import type { Path } from "../format/findings.ts";
import { type FieldFinding, overlap, valueAt } from "../format/findings.ts";
import type { Problem } from "../format/input-error.ts";
import { isRowOf } from "../format/measured/entries.ts";
import { measuredFileWarnings, unusedClockError, unusedMeasurements } from "../format/measured/unused.ts";
import { ScenarioError, shown, suggestion } from "../format/problems.ts";
import { RecordingFiles } from "../format/replay/recording-files.ts";
import type { AnyScenario, RecordingSource, VariantOf } from "../format/scenario.ts";
import { unquoteNumbers } from "../format/schemas/quoted-numbers.ts";
import { unknownAmong } from "../format/schemas/schema-findings.ts";
import { type Applied, applySetting, dropOtherAlternatives, readSetting } from "../format/settings.ts";
import {
  countVariants,
  findNamed,
  noVariant,
  planVariants,
  VARIANTS_MAX,
  type VariantPlan,
} from "../format/variants.ts";
import { type Checked, check } from "./check.ts";
import { fieldsNamedIn, isOutdated, outdatedWarnings, withoutOutdated } from "./outdated-checks.ts";
import type { ScenarioSyntax } from "./scenario-syntax.ts";
import { scenarioSyntaxOf } from "./syntax.ts";

export interface Overrides {
  /** Overrides of the form `path=value`, as for `--set`. Later ones take precedence. */
  readonly set: readonly string[];
  readonly seed?: number;
  /** Loads only this variant. */
  readonly variant?: string;
  /** The text of the application files from an earlier load, to use instead of the files on disk. */
  readonly applications?: NamedTexts;
  /** The recordings of an earlier load. One that is no longer in memory is read again, and must not have changed. */
  readonly recordings?: readonly RecordingSource[];
}

/** A field that was set after the file was read. */
interface Override {
  readonly path: Path;
  /** The command-line option, or the path of a variant's override in the file. */
  readonly origin: { readonly text: string } | { readonly at: Path };
}

/** An override from the command line. */
interface CommandLineOverride extends Override {
  readonly origin: { readonly text: string };
  readonly dotted: string;
  readonly value: unknown;
}

/**
 * Returns the overrides that pin a scenario's application texts and recordings, so that runs stay comparable if the files
 * change meanwhile.
 */
export function applicationsOf({ source }: AnyScenario): Pick<Overrides, "applications" | "recordings"> {
  const { applications, recordings } = source ?? {};
  return { ...(applications && { applications }), ...(recordings && { recordings }) };
}

/** Returns the syntax of the system that a file names, or undefined if there is no such system. */
function syntaxFor({
  system = DEFAULT_SYSTEM,
}: Readonly<Record<string, unknown>>): ScenarioSyntax | undefined {
  const found = findSystem(system);
  return found && scenarioSyntaxOf(found);
}

/** Sets a field in place, under whichever of its standard and deprecated names the content already uses. */
export function applyOverride(content: Record<string, unknown>, dotted: string, value: unknown): Applied {
  const format = syntaxFor(content)?.format;
  const applied = applySetting(content, spelledAsIn(content, format, dotted), value);
  if (applied.ok && format !== undefined && value !== null)
    dropOtherAlternatives(content, format, applied.path);
  return applied;
}

/** Returns the paths of the applications, recordings and measurements that a scenario uses. `file` is the scenario's path. */
export const applicationFiles = ({ source }: AnyScenario, file: string): string[] =>
  [...Object.keys(source?.applications ?? {}), ...(source?.recordings ?? []).map(({ path }) => path)].map(
    (name) => fileAccess.pathOf(name, file),
  );

/** Loads a scenario of any system. Throws only `ScenarioError`, which lists every error found. */
export function loadAny(text: string, file: string, overrides: Overrides = { set: [] }): AnyScenario {
  const { source, problems } = readSource(text, file);
  if (problems.length > 0) throw new ScenarioError(problems);
  if (isApplicationText(text)) {
    const message = `this is an application, not a scenario; write a scenario with "application: ${fileAccess.baseName(file)}", a duration and a workload (docs/guides/scenarios.md)`;
    throw new ScenarioError([problemAt(source, spanAt(source, ["functions"], "key"), "functions", message)]);
  }
  if ("bokisimVersion" in source.value) {
    const message = `this is a result file, not a scenario${source.value.file === undefined ? "" : `; its scenario is ${source.value.file}`}`;
    throw new ScenarioError([problemAt(source, spanAt(source, ["bokisimVersion"], "key"), "", message)]);
  }
  if (isCaseText(text)) {
    const message = `this is a case that \`${commandOfCase(text)}\` wrote, not a scenario; \`bokisim run\` replays it`;
    throw new ScenarioError([problemAt(source, spanAt(source, ["case"], "key"), "case", message)]);
  }
  const applications = new NamedFiles(file, overrides.applications);
  const recordings = new RecordingFiles(file, overrides.recordings);
  const loader = new Loader(source, applications, recordings);
  const content = loader.applyCommandLine(overrides);
  const scenario = loader.checkBase(content);
  const checked = loader.withWarnings(loader.checkVariants(content, overrides.variant), overrides.variant);
  const variants = loader.onlyWanted(checked, overrides.variant);
  if (loader.problems.length > 0 || scenario === undefined) throw new ScenarioError(loader.problems);
  const named = Object.keys(applications.texts).length > 0 && { applications: applications.texts };
  const replayed = recordings.sources.length > 0 && { recordings: recordings.sources };
  const remarked = loader.withUnusedWarnings({ ...scenario, variants }, checked, content);
  return { ...remarked, source: { text, ...overrides, ...named, ...replayed } };
}

/** A warning about a variant. */
interface VariantWarning {
  readonly problem: Problem;
  /** Whether one of the variant's own overrides causes the warning. */
  readonly isOwn: boolean;
  /** Whether it reports entries that the command line has outdated. Each variant may lose different ones. */
  readonly isOutdated: boolean;
}

/** An entry of `clockError`. */
interface Clock {
  readonly operation: string;
  /** The variant that sets the entry, or undefined if the base scenario does. */
  readonly variant: string | undefined;
  readonly place: (finding: FieldFinding) => Problem;
}

/** Collects errors, and tracks the overrides needed to attribute each error to its origin. */
class Loader {
  readonly problems: Problem[] = [];
  private readonly source: Source;
  private readonly applications: NamedFiles;
  private readonly recordings: RecordingFiles;
  private readonly commandLine: CommandLineOverride[] = [];
  /** Fields without a value, in the file and on the command line. */
  private readonly empty: Path[];
  /** The errors of the base scenario, which are not reported again for each variant. */
  private readonly known = new Set<string>();
  /** Keyed by variant name. */
  private readonly remarks = new Map<string, readonly VariantWarning[]>();
  private readonly clocks: Clock[] = [];
  private asWritten: Loader | undefined;

  constructor(source: Source, applications: NamedFiles, recordings: RecordingFiles) {
    this.source = source;
    this.applications = applications;
    this.recordings = recordings;
    this.empty = [...source.empty];
  }

  private check(content: Readonly<Record<string, unknown>>, variant?: string): Checked {
    const checked = this.checkStrictly(content, variant, false);
    if (checked.ok) return checked;
    const { file, text } = this.source;
    const overridden = this.commandLine.flatMap(({ dotted, path, value }) =>
      dotted === "seed" ? [] : [path, ...(path[0] === "variants" ? fieldsNamedIn(dotted, value) : [])],
    );
    const outdated = checked.findings.filter((each) =>
      isOutdated(each, overridden, () => fileAccess.isBuiltIn(file, text)),
    );
    if (outdated.length === 0 || !this.isValidAsWritten()) return checked;
    const rest = this.checkStrictly(withoutOutdated(content, outdated), variant, true);
    return rest.ok ? { ...rest, remarks: [...rest.remarks, ...outdatedWarnings(outdated)] } : rest;
  }

  /** Tells an entry that an override has outdated from a typo. */
  private isValidAsWritten(): boolean {
    if (this.asWritten === undefined) {
      this.asWritten = new Loader(this.source, this.applications, this.recordings);
      const content = structuredClone(this.source.value);
      this.asWritten.checkBase(content);
      this.asWritten.checkVariants(content, undefined);
    }
    return this.asWritten.problems.length === 0;
  }

  private checkStrictly(
    content: Readonly<Record<string, unknown>>,
    variant: string | undefined,
    skipsMeasurements: boolean,
  ): Checked {
    // Validating this file against the default system would only produce misleading errors.
    if (content.application !== undefined && content.system === undefined) {
      const hosts = allSystems()
        .filter((system) => scenarioSyntaxOf(system).format.fieldNamesAt([]).includes("application"))
        .map(({ name }) => name);
      const message = `a scenario with an application must name a system that runs it, such as "system: ${hosts[0]}"; the choices are ${hosts.join(", ")}`;
      return { ok: false, findings: [{ path: ["application"], at: "key", message }] };
    }
    const form = syntaxFor(content);
    if (form !== undefined)
      return check(form, content, {
        file: this.source.file,
        named: this.applications,
        variant,
        skipsMeasurements,
        recordings: this.recordings,
      });
    const found = content.system;
    const systems = allSystems().map(({ name }) => name);
    const near =
      typeof found === "string"
        ? suggestion(found, systems, "there are")
        : `; there are ${systems.join(", ")}`;
    return {
      ok: false,
      findings: [
        {
          path: ["system"],
          message: `found ${shown(found)}, which is not a known system${near}; load a custom system with --load`,
        },
      ],
    };
  }

  /** Returns the file's content with the command-line overrides applied. */
  applyCommandLine({ set, seed }: Overrides): Record<string, unknown> {
    const content = structuredClone(this.source.value);
    if (seed !== undefined) {
      content.seed = seed;
      const origin = { text: `--seed ${seed}` };
      this.commandLine.push({ path: ["seed"], origin, dotted: "seed", value: seed });
    }
    for (const each of set) {
      const text = `--set ${each}`;
      const setting = readSetting(each);
      if (!setting.ok) {
        this.problems.push({ where: text, path: "", message: setting.reason });
        continue;
      }
      const { path: dotted, value } = setting;
      const applied = applyOverride(content, dotted, value);
      if (!applied.ok) {
        this.problems.push({ where: text, path: "", message: applied.reason });
        continue;
      }
      this.commandLine.push({ path: applied.path, origin: { text }, dotted, value });
      if (value === null) this.empty.push(applied.path);
    }
    return content;
  }

  checkBase(content: Record<string, unknown>): AnyScenario | undefined {
    const format = syntaxFor(content)?.format;
    const empty = this.empty.filter((path) => !isDeprecatedName(format, path));
    for (const finding of format ? unknownAmong(empty, format) : [])
      this.problems.push(this.place(finding, content, this.commandLine));
    const checked = this.check(content);
    if (checked.ok) {
      const place = (finding: FieldFinding) => this.place(finding, content, this.commandLine);
      for (const operation of clocksIn(checked.scenario.written))
        this.clocks.push({ operation, variant: undefined, place });
      const remarks = checked.remarks.map(place);
      return remarks.length === 0 ? checked.scenario : { ...checked.scenario, remarks };
    }
    for (const finding of checked.findings) {
      this.known.add(identity(finding));
      this.problems.push(this.place(finding, content, this.commandLine));
    }
    return undefined;
  }

  /** `wanted` is the variant selected with `--variant`, if any. */
  checkVariants(content: Record<string, unknown>, wanted: string | undefined): VariantOf<AnyScenario>[] {
    // Variants cannot be expanded if `variants` or `sweep` is itself invalid.
    if ([...this.known].some((each) => /^\["(variants|sweep)"/.test(each))) return [];
    const count = countVariants(content);
    if (count > VARIANTS_MAX) {
      const message = `found ${count} variants, counting all combinations; the limit is ${VARIANTS_MAX}`;
      this.problems.push(this.place({ path: ["sweep"], message }, content, this.commandLine));
      return [];
    }
    const plans = planVariants(content);
    this.checkNames(content, plans);
    if (wanted === undefined) this.checkOverlap(content, plans);
    const { variants: _, sweep: __, ...base } = content;
    const alone = wanted === undefined ? undefined : findNamed(plans, ({ name }) => name, wanted);
    return plans.flatMap((plan) => this.checkVariant(base, plan, plan === alone));
  }

  /**
   * Attaches each warning to the variant that causes it. A warning that variants share is attached only to the
   * `wanted` one, or else to the first.
   */
  withWarnings(
    variants: readonly VariantOf<AnyScenario>[],
    wanted: string | undefined,
  ): VariantOf<AnyScenario>[] {
    const alone = wanted === undefined ? undefined : findNamed(variants, ({ name }) => name, wanted);
    const of = (name: string): readonly VariantWarning[] => this.remarks.get(name) ?? [];
    const isEverywhere = ({ problem }: VariantWarning): boolean =>
      variants.every(({ name }) => of(name).some((other) => other.problem.message === problem.message));
    // Comparing systems on one application is intended, so a warning that only some systems cause is dropped.
    const isOfSystem = ({ problem }: VariantWarning, { settings }: VariantOf<AnyScenario>): boolean =>
      problem.path === "application" &&
      variants.some(
        (other) =>
          other.settings.application === settings.application &&
          other.settings.system !== settings.system &&
          !of(other.name).some((each) => each.problem.path === "application"),
      );
    const firstOutdating = ({ problem }: VariantWarning): VariantOf<AnyScenario> | undefined =>
      variants.find(({ name }) =>
        of(name).some((each) => each.isOutdated && each.problem.path === problem.path),
      );
    return variants.map((variant) => {
      const remarks = of(variant.name).filter((each) => {
        if (each.isOutdated) return variant === (alone ?? firstOutdating(each));
        if (each.isOwn) return !isOfSystem(each, variant);
        return isEverywhere(each) && variant === (alone ?? variants[0]);
      });
      if (remarks.length === 0) return variant;
      const scenario = { ...variant.scenario, remarks: remarks.map(({ problem }) => problem) };
      return { ...variant, scenario };
    });
  }

  /**
   * Warns about unused measurements and `clockError` entries. They count as used if any variant in `all` uses
   * them, even one that is not run.
   */
  withUnusedWarnings(
    scenario: AnyScenario,
    all: readonly VariantOf<AnyScenario>[],
    content: Readonly<Record<string, unknown>>,
  ): AnyScenario {
    const scenarios = all.length === 0 ? [scenario] : all.map((each) => each.scenario);
    // Searches and sweeps override the load or the variants, and would repeat the warning for every run.
    const isAsWritten = !this.commandLine.some(({ dotted }) => /^(workload|variants|sweep)\b/.test(dotted));
    const names = scenarios
      .flatMap(({ written }, i) => written.measuredVariant ?? all[i]?.name ?? [])
      .map(String);
    const ofValues = [
      ...measuredFileWarnings(scenarios),
      ...(isAsWritten ? unusedMeasurements(scenarios, names, content) : []),
    ];
    const unused = [
      ...this.clocks.flatMap(({ operation, variant, place }) => {
        const finding = unusedClockError(operation, scenarios);
        return finding === undefined ? [] : [{ variant, problem: place(finding) }];
      }),
      ...ofValues.map((each) => ({
        variant: undefined,
        problem: this.place(each, content, this.commandLine),
      })),
    ];
    const remarked = <T extends AnyScenario>(
      one: T,
      isIts: (warning: Pick<Clock, "variant">) => boolean,
    ): T => {
      const added = unused.filter(isIts).map(({ problem }) => problem);
      return added.length === 0 ? one : { ...one, remarks: [...(one.remarks ?? []), ...added] };
    };
    const variants = scenario.variants.map((each, i) => ({
      ...each,
      scenario: remarked(each.scenario, ({ variant }) =>
        variant === undefined ? i === 0 : variant === each.name,
      ),
    }));
    return { ...remarked(scenario, ({ variant }) => variant === undefined), variants };
  }

  /** Keeps only the variant selected with `--variant`, if any. */
  onlyWanted(variants: VariantOf<AnyScenario>[], wanted: string | undefined): VariantOf<AnyScenario>[] {
    if (wanted === undefined || this.problems.length > 0) return variants;
    const found = findNamed(variants, ({ name }) => name, wanted);
    if (found !== undefined) return [found];
    this.problems.push({ where: `--variant ${wanted}`, path: "", message: noVariant(variants, wanted) });
    return [];
  }

  /**
   * Loads one variant. If several variants run, each variant's own overrides take precedence over the command
   * line, so that the variants stay different. If it runs alone, the command line takes precedence.
   */
  private checkVariant(
    base: Readonly<Record<string, unknown>>,
    plan: VariantPlan,
    isAlone: boolean,
  ): VariantOf<AnyScenario>[] {
    const content = structuredClone(base);
    const overrides: Override[] = [...this.commandLine];
    const paths = new Map(this.commandLine.map(({ dotted, path }) => [dotted, path]));
    const before = this.problems.length;
    const spell = (dotted: string): string => spelledAsIn(content, syntaxFor(content)?.format, dotted);
    for (const [i, { dotted, value, at }] of plan.settings.entries()) {
      // An earlier entry of the same `set` that names this field by its other name.
      const twin = plan.settings
        .slice(0, i)
        .find(
          (other) =>
            other.dotted !== dotted &&
            overlap(other.at, at.slice(0, -1)) &&
            spell(other.dotted) === spell(dotted),
        );
      const applied: Applied = /^(variants|sweep|name)\b/.test(dotted)
        ? { ok: false, reason: `a variant cannot change ${dotted}` }
        : twin !== undefined
          ? { ok: false, reason: duplicateMessage(twin.dotted, dotted) }
          : applyOverride(content, dotted, value);
      if (applied.ok) {
        overrides.push({ path: applied.path, origin: { at } });
        paths.set(dotted, applied.path);
      } else this.add(this.place({ path: at, at: "key", message: applied.reason }, this.source.value, []));
    }
    if (this.problems.length > before) return [];
    const settings = new Map(plan.settings.map(({ dotted, value }) => [dotted, value]));
    const contested = this.commandLine.filter(({ path }) =>
      overrides.some(({ path: other, origin }) => "at" in origin && overlap(other, path)),
    );
    if (isAlone) {
      for (const given of contested) {
        applyOverride(content, given.dotted, given.value);
        overrides.push(given);
        // Move the entry to the end, because it is applied last.
        settings.delete(given.dotted);
        settings.set(given.dotted, given.value);
      }
    }
    const checked = this.check(content, plan.name);
    if (checked.ok) {
      const own = overrides.slice(this.commandLine.length);
      const remarks = checked.remarks.map((remark) => ({
        problem: this.place(remark, content, overrides, plan.at),
        isOutdated: "isOutdated" in remark,
        isOwn: own.some(({ path }) =>
          [remark.path, ...(remark.related ?? [])].some((each) => overlap(each, path)),
        ),
      }));
      this.remarks.set(plan.name, remarks);
      const place = (finding: FieldFinding) => this.place(finding, content, overrides, plan.at);
      for (const operation of clocksIn(checked.scenario.written).filter(
        (each) => !clocksIn(base).includes(each),
      ))
        this.clocks.push({ operation, variant: plan.name, place });
      const { format } = syntaxFor(content)!;
      for (const [dotted, value] of settings)
        settings.set(dotted, unquoteNumbers(format, value, paths.get(dotted)));
      // Studies run a variant from its settings alone, which must still select its rows of `measuredFile`.
      const rows = checked.scenario.measuredAnywhere?.variants ?? [];
      if (content.measuredVariant === undefined && rows.some((row) => isRowOf(row, plan.name)))
        settings.set("measuredVariant", plan.name);
      return [
        {
          name: plan.name,
          settings: Object.fromEntries(settings),
          ...(isAlone || contested.length === 0
            ? {}
            : { ignored: contested.map(({ origin }) => origin.text) }),
          scenario: checked.scenario,
        },
      ];
    }
    for (const finding of checked.findings) {
      if (this.known.has(identity(finding))) continue;
      const inVariant = { ...finding, message: `${finding.message} [variant "${plan.name}"]` };
      this.add(this.place(inVariant, content, overrides, plan.at));
    }
    return [];
  }

  /** Variant names must be unique, because results are stored under them. */
  private checkNames(content: unknown, plans: readonly VariantPlan[]): void {
    const seen = new Set<string>();
    for (const { name, at } of plans) {
      const message = `found the name "${name}", which another variant already has`;
      if (seen.has(name)) this.add(this.place({ path: at, message }, content, this.commandLine));
      seen.add(name);
    }
  }

  /** Rejects a command-line override of a field that every variant sets, because it would have no effect. */
  private checkOverlap(content: Readonly<Record<string, unknown>>, plans: readonly VariantPlan[]): void {
    if (plans.length === 0) return;
    for (const { path, origin } of this.commandLine) {
      const everywhere = plans.every(({ settings }) =>
        settings.some(({ dotted }) => {
          const applied = applyOverride(structuredClone(content), dotted, undefined);
          return applied.ok && applied.path.length <= path.length && overlap(applied.path, path);
        }),
      );
      if (!everywhere) continue;
      const message =
        "has no effect, because every variant sets this field itself; choose one with --variant to change it there";
      this.problems.push({ where: origin.text, path: this.shownPath(path, content), message });
    }
  }

  /**
   * Adds a problem unless one was reported at the same position. A sweep repeats an error for each of its
   * values.
   */
  private add(problem: Problem): void {
    const same = (other: Problem): boolean =>
      other.line === problem.line && other.column === problem.column && other.path === problem.path;
    if (!this.problems.some((other) => problem.line !== undefined && same(other)))
      this.problems.push(problem);
  }

  /** Attributes a finding to the override that caused it, or else to its field in the file. */
  private place(
    finding: FieldFinding,
    content: unknown,
    overrides: readonly Override[],
    otherwise?: Path,
  ): Problem {
    const { path, related = [], message } = finding;
    const paths = [path, ...related];
    const field = this.shownPath(path, content);
    const cause = overrides.findLast((each) => paths.some((one) => overlap(each.path, one)));
    if (cause !== undefined && "text" in cause.origin)
      return { where: cause.origin.text, path: field, message };
    const given = paths.find((each) => this.source.positions.has(keyOf(each)));
    const at = cause !== undefined && "at" in cause.origin ? cause.origin.at : (otherwise ?? given ?? path);
    // The variant itself may come from the command line.
    const lists = this.commandLine.filter(({ path: [first] }) => first === "variants" || first === "sweep");
    const list = lists.findLast((each) => overlap(each.path, at));
    if (list !== undefined) return { where: list.origin.text, path: field, message };
    return problemAt(this.source, spanAt(this.source, at, finding.at), field, message);
  }

  /** Formats a path as `--set` accepts it, with list entries identified by name. */
  private shownPath(path: Path, content: unknown): string {
    return path
      .map((step, i) => {
        const name =
          typeof step === "number" ? valueAt(content, [...path.slice(0, i + 1), "name"]) : undefined;
        return typeof name === "string" ? name : step;
      })
      .join(".");
  }
}

const clocksIn = ({ clockError }: Readonly<Record<string, unknown>>): string[] =>
  Object.keys(clockError ?? {});

function identity({ path, message }: FieldFinding): string {
  return `${keyOf(path)} ${message}`;
}
