/**
 * No command ignores a scenario field silently: the field changes what would run, or a message names it. The
 * fields come from the schemas and the commands from the command line, so a new one is tested without an edit here.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { afterAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { scenarioContent } from "../../../cli/play-content.ts";
import { allSystems, systemOf } from "../../../models/registry.ts";
import { applySetting } from "../../../scenarios/format/settings.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { hasStandardSyntax } from "../../../scenarios/systems/syntax.ts";
import { use } from "../../models/system/design/designs.ts";
import { command } from "../command.ts";
import { invocationOf, SCENARIO_COMMANDS } from "./commands.ts";
import { type Observed, observe, resolvedPart } from "./observe.ts";
import { changeOf, FILES, FORMATS, fieldsOf, formatOf, NEEDS, resolved } from "./samples.ts";

use({});

const directory = mkdtempSync(join(tmpdir(), "bokisim-fields-"));
afterAll(() => rmSync(directory, { recursive: true }));
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(directory, name), text);

/** These fields describe a scenario, and must not cause a warning. */
const DESCRIPTIVE = ["name", "summary", "measured", "measuredFile", "measuredVariant", "clockError"];

/** The fields that a command uses outside its first tasks, with their use. */
const USED_LATER: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  run: { expect: "is evaluated on the results" },
  capacity: { replications: "confirm the capacity at the end" },
  explain: { replications: "limit --replication" },
  spacetime: { replications: "limit --replication" },
  replay: { replications: "limit --replication" },
  fuzz: { check: "is always on" },
};

/** A change of some fields, with the settings that they need. */
interface Change {
  readonly system: string;
  readonly name: string;
  readonly before: readonly string[];
  readonly set: readonly string[];
}

function changeOfField(systems: readonly string[], field: string): Change {
  for (const system of systems) {
    const before = field in NEEDS ? [changeOf(directory, system, NEEDS[field]!, [])!] : [];
    const setting = changeOf(directory, system, field, before);
    if (setting !== undefined) return { system, name: field, before, set: [setting] };
  }
  throw new Error(
    `no value of ${field} changes a scenario of ${systems.join(" or ")}; add one to samples.ts`,
  );
}

const SECTIONS = "the fields within sections";

/** Merges the changes within sections as far as they are valid together, which saves most invocations. */
function bySection(changes: readonly Change[]): Change[] {
  const isInSection = ({ name }: Change): boolean => name.includes(".") && !name.startsWith("workload.");
  const merged = (some: readonly Change[]): Change[] => {
    if (some.length === 0) return [];
    const [{ system }, set] = [some[0]!, some.flatMap((each) => each.set)];
    if (some.every((each) => each.system === system) && resolved(directory, system, set) !== undefined)
      return [{ system, name: SECTIONS, before: [], set }];
    const half = some.length >> 1;
    return [...merged(some.slice(0, half)), ...merged(some.slice(half))];
  };
  return [...changes.filter((each) => !isInSection(each)), ...merged(changes.filter(isInSection))];
}

const asOptions = (set: readonly string[]): string[] => set.flatMap((each) => ["--set", each]);

/** A command that repeats one run requires `--variant`. */
function choiceOfVariant(name: string, system: string, set: readonly string[]): string[] {
  if (!["explain", "spacetime", "replay"].includes(name) || !/^(variants|sweep)=/.test(set[0] ?? ""))
    return [];
  const file = `${system}.yaml`;
  return ["--variant", loadAny(FILES[file]!, join(directory, file), { set }).variants[0]!.name];
}

/** Whether a warning names the field, or a section that contains it. */
function isNamed(field: string, { err }: Observed): boolean {
  const words = err
    .split("\n")
    .flatMap((line) => (line.includes("does not use") ? line.split(/,? |\.$/) : []));
  return words.some((word) => word === field || field.startsWith(`${word}.`));
}

test("every format has a sample scenario", () => {
  const sampled = FORMATS.flat().map(formatOf);
  const others = allSystems().filter(
    (each) => !hasStandardSyntax(each) && !sampled.includes(formatOf(each.name)),
  );
  expect(others.map(({ name }) => name)).toEqual([]);
});

describe.each(FORMATS.map((systems) => [systems[0]!, systems] as const))(
  "the format of %s",
  (first, systems) => {
    let known: readonly Change[] | undefined;
    const fieldChanges = () =>
      (known ??= fieldsOf(formatOf(first)).map((field) => changeOfField(systems, field)));
    let knownSections: readonly Change[] | undefined;
    const sectionChanges = () => (knownSections ??= bySection(fieldChanges()));

    const simulating = SCENARIO_COMMANDS.filter((name) => name !== "play" && name !== "validate");
    test.each(simulating)("%s uses or names every field", async (name) => {
      // A campaign picks single fields. The other commands pass whole sections on.
      const isCampaign = name === "fuzz" && systemOf({ system: first }).scenarioFaults === undefined;
      const run = (system: string, set: readonly string[]) =>
        observe(directory, [
          ...invocationOf(name, system),
          ...asOptions(set),
          ...choiceOfVariant(name, system, set),
        ]);
      const baselines = new Map<string, Observed>();
      const ignored: string[] = [];
      for (const { system, name: field, before, set } of isCampaign ? fieldChanges() : sectionChanges()) {
        const key = `${system} ${before}`;
        const baseline = baselines.get(key) ?? (await run(system, before));
        baselines.set(key, baseline);
        expect(baseline.tasks, baseline.err).not.toEqual([]);
        const changed = await run(system, [...before, ...set]);
        expect(changed.tasks, `${set}: ${changed.err}`).not.toEqual([]);
        if (DESCRIPTIVE.includes(field)) {
          expect(isNamed(field, changed), field).toBe(false);
          continue;
        }
        if (isNamed(field, changed) || field in (USED_LATER[name] ?? {})) continue;
        const isChanged = !isDeepStrictEqual(changed.tasks, baseline.tasks);
        if (!isChanged || (field === SECTIONS && !arrivesWhole(system, set, changed))) ignored.push(...set);
      }
      expect(ignored).toEqual([]);
    });

    test("play puts every field in its page", async () => {
      for (const { system, name, before, set: own } of sectionChanges()) {
        const [file, set] = [join(directory, `${system}.yaml`), [...before, ...own]];
        const content = await scenarioContent(file, { set }).catch((error: Error) => error);
        // A page has limits, such as on the length of a run.
        if (content instanceof Error) expect(content.message, name).toContain("page");
        else if (content !== "interrupted") {
          const inPage = loadAny(content.data.examples[0]!.text, file);
          // A page shows no measurements, and leaves their file out.
          const kept = set.filter((each) => !/^measured(File|Variant)=/.test(each));
          expect(resolvedPart(inPage), name).toEqual(resolved(directory, system, kept));
        }
      }
    });

    test("validate checks every field", async () => {
      const fields = fieldsOf(formatOf(first));
      const files = fields.map((field, i) => {
        const content = parse(FILES[`${first}.yaml`]!);
        applySetting(content, field, [[true]]);
        writeFileSync(join(directory, `invalid-${i}.json`), JSON.stringify(content));
        return `invalid-${i}.json`;
      });
      const results: { right: boolean }[] = JSON.parse(
        (await command(directory, ["validate", "--json", ...files])).out,
      );
      expect(fields.filter((_, i) => results[i]!.right)).toEqual([]);
    });
  },
);

/** Whether every part of the scenario that the settings change is the same in the first task. */
function arrivesWhole(system: string, set: readonly string[], { tasks }: Observed): boolean {
  const before: Record<string, unknown> = resolved(directory, system, [])!;
  const inTask: Record<string, unknown> = tasks[0]!.scenario!;
  return Object.entries(resolved(directory, system, set)!).every(
    ([part, value]) => isDeepStrictEqual(value, before[part]) || isDeepStrictEqual(value, inTask[part]),
  );
}

test.each(["compare", "sweep", "capacity", "fuzz"])(
  "%s names a --set that a variant overrides",
  async (name) => {
    const variants = "variants=[{ name: a }, { name: b, set: { cluster.storages: 4 } }]";
    const { err } = await observe(directory, [
      ...invocationOf(name, "boki"),
      ...asOptions([variants, "cluster.storages=5"]),
      "--quiet",
    ]);
    expect(err).toMatch(/does not use --set cluster\.storages=5 in variants? "b"/);
  },
);

test.each(["compare", "sweep", "capacity"])(
  "%s says that a variant cannot have its own seed",
  async (name) => {
    const variants = "variants=[{ name: a }, { name: b, set: { seed: 4 } }]";
    const { err } = await observe(directory, [...invocationOf(name, "boki"), "--set", variants, "--quiet"]);
    expect(err).toContain('does not use seed in variant "b"');
  },
);

test.each(SCENARIO_COMMANDS.filter((name) => !["run", "play", "validate"].includes(name)))(
  "%s passes on that a field has no effect on the scenario's system",
  async (name) => {
    const args = [...invocationOf(name, "nightcore-boki"), "--set", "services={ Shop: { replicas: 2 } }"];
    expect((await observe(directory, args)).err).toMatch(/services\.Shop\.replicas.*has no effect/);
  },
);
