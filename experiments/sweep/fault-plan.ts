/** Plans a fault matrix, which applies each kind of fault to each role (docs/reference/experiments.md). */

import { relative } from "node:path";
import { systemOf } from "../../models/registry.ts";
import { time } from "../../scenarios/format/faults/rules.ts";
import { readSource } from "../../scenarios/format/files/source.ts";
import { abridged, suggestion } from "../../scenarios/format/problems.ts";
import { parseQuantity, TIME } from "../../scenarios/format/quantity.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { shellWord } from "../../scenarios/format/shell-word.ts";
import { loadedPrograms } from "../../scenarios/programs/programs.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../sim/units.ts";
import { activeWithin, demandFor } from "../inputs/demand.ts";
import { hasFaults, hasInvariants, knownOperations } from "../inputs/system-queries.ts";
import type { FaultRow, RowsTask } from "../replication/fault-rows.ts";
import { REPLICATION } from "../run/replications.ts";
import { findWarmup, warmupSetting } from "../run/warmup.ts";
import { eachOf } from "../runner/each-of.ts";
import { threads } from "../runner/threads.ts";
import type { Work } from "../runner/workers.ts";
import { MATRIX_KINDS } from "./fault-kinds.ts";
import type { VariantKey } from "./journal-lines.ts";
import { chosenVariants, loadPoint, type Plan, type Point, seedsOf, variantFactor } from "./plan.ts";
import type { SweptFaults } from "./result.ts";
import { applicationsHash, overridesAt, type Subject } from "./subject.ts";
import { SweepError } from "./sweep-error.ts";
import type { SweepOptions } from "./sweep-types.ts";

/** One variant without its own faults. */
interface Panel {
  readonly name: string;
  readonly key: VariantKey;
  readonly settings: readonly string[];
  readonly scenario: AnyScenario;
}

/** The fields that describe the scenario's own faults, or may depend on them. */
const REMOVED = ["faults", "heal", "reconfigure", "operationFaults", "expect", "replications"];

/** This work uses the threads of the runs, because another thread would have to compile the models too. */
const ROWS: Work<RowsTask, FaultRow[]> = {
  name: "fault-rows",
  module: REPLICATION.module,
};

export async function faultPlan(subject: Subject, options: SweepOptions): Promise<Plan> {
  const { roles = [], kinds = [], duration } = options.faults!;
  expectAmong("--kind", kinds, Object.keys(MATRIX_KINDS));
  const { panels: untimed, warnings } = panelsOf(subject, options);
  const { jobs, workers, signal } = options;
  const found = await findWarmup(untimed, { jobs, workers, ...(signal && { signal }) });
  const warmed = untimed.map((each) =>
    each.scenario.detectWarmup ? withSettings(subject, each, [warmupSetting(found!.nanos)]) : each,
  );
  const timing = timingOf(
    warmed.map(({ scenario }) => scenario),
    duration,
  );
  const seeds = seedsOf(subject, options);
  const panels = warmed.map((each) => {
    const nanos = timing.endNanos - each.scenario.warmupNanos;
    const panel =
      nanos === each.scenario.durationNanos ? each : withSettings(subject, each, [`duration=${time(nanos)}`]);
    return { ...panel, bySeed: [] as FaultRow[][] };
  });
  await eachOf(
    panels.flatMap((panel) => seeds.map((seed) => ({ ...panel, seed }))),
    workers?.isRemote ? 1 : jobs,
    async ({ scenario, bySeed, seed }, signal) => {
      const task = { scenario: { ...scenario, check: false }, seed, atNanos: timing.atNanos };
      bySeed[seeds.indexOf(seed)] = await threads.perform(ROWS, task, { signal });
    },
    signal,
  );
  signal?.throwIfAborted();
  expectAmong(
    "--role",
    roles,
    panels.flatMap(({ bySeed }) => bySeed.flat().map(({ role }) => role)),
  );
  const isChosen = (names: readonly string[], name: string): boolean =>
    names.length === 0 || names.includes(name);
  const points = panels.flatMap((panel) =>
    [...Map.groupBy(panel.bySeed.flat(), ({ role }) => role)].flatMap(([role, rows]) => {
      if (!isChosen(roles, role)) return [];
      if (rows.length < seeds.length) {
        warnings.push(
          `The matrix leaves out ${role}, because with some seeds no process has that role when the fault begins.`,
        );
        return [];
      }
      const { hasDisk, canCrash } = rows[0]!;
      return Object.keys(MATRIX_KINDS)
        .filter(
          (kind) => isChosen(kinds, kind) && (kind !== "disk" || hasDisk) && (kind !== "crash" || canCrash),
        )
        .map((kind): Point => {
          const settingsFor = (seed: number): string[] => [
            ...panel.settings.filter((each) => each !== "faults="),
            faultSetting(kind, rows[seeds.indexOf(seed)]!, timing),
          ];
          const settings = settingsFor(seeds[0]!);
          const names = panels.length > 1 ? [panel.name] : [];
          return {
            ...panel.key,
            values: [...names, role, kind],
            label: [...names, `${kind} ${role}`].join(", "),
            settings,
            settingsFor,
            applications: applicationsHash(loadPoint(subject, settings, panel.key)),
            commands: seeds.map((seed) => commandOf(subject, panel.key, settingsFor(seed), seed)),
          };
        });
    }),
  );
  if (points.length === 0)
    throw new SweepError("none of the chosen kinds of fault applies to the chosen roles");
  if (!panels.every(({ scenario }) => isLoadedFrom(timing.atNanos, scenario)))
    warnings.push(
      "The load pauses or stops before the run ends, which can hide a fault's cost or its recovery.",
    );
  const used = (place: number): string[] => [...new Set(points.map(({ values }) => values.at(place)!))];
  const over = [
    ...(panels.length > 1 ? [variantFactor(panels)] : []),
    { path: "role", values: used(-2) },
    { path: "fault", values: Object.keys(MATRIX_KINDS).filter((kind) => used(-1).includes(kind)) },
  ];
  const invariantsChecked = panels.every(({ scenario }) => scenario.check && hasInvariants(scenario));
  return { over, points, warnings, faults: { ...timing, invariantsChecked } };
}

function expectAmong(option: string, given: readonly string[], known: readonly string[]): void {
  const unknown = given.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new SweepError(
      `${option}: the matrix has no "${unknown}"${suggestion(unknown, [...new Set(known)], "it has")}`,
    );
}

function withSettings(subject: Subject, panel: Omit<Panel, "scenario">, more: readonly string[]): Panel {
  const settings = [...panel.settings, ...more];
  return { ...panel, settings, scenario: loadPoint(subject, settings, panel.key) };
}

function panelsOf(subject: Subject, options: SweepOptions): { panels: Panel[]; warnings: string[] } {
  const variants = chosenVariants(subject, options);
  const given = variants.length > 0 ? variants : [{ name: "", scenario: subject.scenario }];
  const inFile = Object.keys(readSource(subject.text, subject.file).source.value);
  const all = given.map(({ name, scenario }) => {
    const key: VariantKey = variants.length > 0 ? { variant: name, isCompared: true } : {};
    const stated = [...inFile, ...overridesAt(subject, key, []).set.map((each) => each.split(/[.=[]/)[0])];
    return withSettings(subject, { name, key, settings: [] }, [
      ...REMOVED.filter((field) => stated.includes(field)).map((field) => `${field}=`),
      ...(hasInvariants(scenario) && !stated.includes("check") ? ["check=on"] : []),
    ]);
  });
  const panels = [...Map.groupBy(all, ({ scenario }) => JSON.stringify(scenario.written)).values()].map(
    ([first]) => first!,
  );
  const alike = all.filter((each) => !panels.includes(each)).map(({ name }) => `"${name}"`);
  const warnings = [
    ...(given.some(({ scenario }) => hasFaults(scenario) || scenario.operationFaults)
      ? ["The scenario's own faults and reconfigurations are left out."]
      : []),
    ...(alike.length > 0
      ? [
          `These variants have no panel, because without faults they equal an earlier one: ${abridged(alike)}.`,
        ]
      : []),
  ];
  return { panels, warnings };
}

const demandIn = (scenario: AnyScenario): ReturnType<typeof demandFor> =>
  [...systemOf(scenario).countedOperations(scenario), ...(knownOperations(scenario) ?? [])].flatMap((name) =>
    demandFor(scenario, name),
  );

const endOf = ({ warmupNanos, durationNanos }: AnyScenario): Nanos => warmupNanos + durationNanos;

function isLoadedFrom(nanos: Nanos, scenario: AnyScenario): boolean {
  const [first] = activeWithin(demandIn(scenario), nanos, endOf(scenario));
  return first?.fromNanos === nanos && first.untilNanos >= endOf(scenario) - MILLISECOND;
}

type Timing = Omit<SweptFaults, "invariantsChecked">;

/** All variants get the same times. The times grow with the duration, because a long run suggests rare operations. */
function timingOf(scenarios: readonly AnyScenario[], duration: string | undefined): Timing {
  const most = (of: (scenario: AnyScenario) => Nanos[]): Nanos =>
    Math.ceil(Math.max(...scenarios.flatMap(of)) / MILLISECOND) * MILLISECOND;
  const given = duration === undefined ? undefined : parseQuantity(TIME, duration);
  if (given && !(given.ok && given.value > 0))
    throw new SweepError(`--fault-duration "${duration}" ${given.ok ? "must be more than 0" : given.reason}`);
  const loadedNanos = most((each) => [
    each.warmupNanos,
    activeWithin(demandIn(each), 0, Infinity)[0]?.fromNanos ?? 0,
  ]);
  const atNanos = loadedNanos + most(({ durationNanos }) => [SECOND / 2, durationNanos / 8]);
  const forNanos =
    given?.value ??
    most((each) => [
      SECOND,
      each.durationNanos / 4,
      1.5 * (systemOf(each).faultRoles?.(each).detectionNanos ?? 0),
    ]);
  const endNanos = most((each) => [endOf(each), atNanos + forNanos + Math.max(2 * SECOND, forNanos)]);
  return { atNanos, forNanos, endNanos };
}

function faultSetting(kind: string, { target }: FaultRow, { atNanos, forNanos }: Timing): string {
  const { fields } = MATRIX_KINDS[kind]!;
  return `faults=[{at: ${time(atNanos)}, for: ${time(forNanos)}, ${kind}: ${fields ? `{of: ${target}, ${fields}}` : target}}]`;
}

/** The command spells out the variant, because with `--variant` the fault would have to suit the other variants too. */
const commandOf = (subject: Subject, key: VariantKey, settings: readonly string[], seed: number): string =>
  [
    `npx bokisim run ${shellWord(subject.file)}`,
    ...loadedPrograms().files.map((file) => `--load ${shellWord(relative(process.cwd(), file))}`),
    ...overridesAt(subject, key, settings, seed).set.map((each) => `--set ${shellWord(each)}`),
  ].join(" ");
