/** A run that is to be had again: of a result, or of a scenario. */

import { dirname, join, resolve } from "node:path";
import { codeVersion } from "../experiments/run/code-version.ts";
import type { StoredResult } from "../experiments/run/stored-result.ts";
import { InputError } from "../scenarios/format/input-error.ts";
import type { AnyScenario } from "../scenarios/format/scenario.ts";
import { findNamed } from "../scenarios/format/variants.ts";
import { BOKISIM_VERSION } from "../scenarios/version.ts";
import { defaultDirectory, printAside } from "./output.ts";
import { isFile, scenarioFile } from "./scenario-file.ts";
import type { Services } from "./services.ts";
import { readInput } from "./text.ts";

export interface OpenedRun {
  /** What was read: a result, or a scenario. */
  readonly file: string;
  readonly scenario: AnyScenario;
  /** Where a result was given, and nothing was changed. */
  readonly result: StoredResult | undefined;
  /** Where more about it is written, unless the user says otherwise: beside the result. */
  readonly directory: string;
}

/** What the command line says of the run, besides its file. */
interface Chosen {
  readonly set?: readonly string[] | undefined;
  readonly seed?: number | undefined;
  readonly variant?: string | undefined;
}

/** Reads a result, and with it the scenario that it came from, or a scenario. */
export async function openRun(
  services: Services,
  name: string,
  { set = [], seed, variant }: Chosen,
): Promise<OpenedRun> {
  const { loadAny } = await import("../scenarios/systems/load.ts");
  // A directory of other things may have the name of a scenario.
  const inside = join(name, "result.json");
  const file = (await isFile(inside)) ? inside : await scenarioFile(services, name);
  const text = await readInput(file);
  if (!isResult(text)) {
    const scenario = loadAny(text, file, {
      set,
      ...(seed !== undefined && { seed }),
      ...(variant !== undefined && { variant }),
    });
    return { file, scenario, result: undefined, directory: defaultDirectory(scenario.name) };
  }
  if (set.length > 0 || seed !== undefined) {
    throw new InputError(
      `${name} is a result, and a result is of one scenario: --set and --seed are for scenarios`,
    );
  }
  const [{ readResult }, { ScenarioError }] = await Promise.all([
    import("../experiments/run/stored-result.ts"),
    import("../scenarios/format/problems.ts"),
  ]);
  const result = readResult(text, file);
  try {
    const scenario = loadAny(result.source.text, result.file, result.source);
    return { file, scenario, result, directory: dirname(file) };
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    // The scenario's own file may be as it should.
    throw new InputError(`${file} holds a scenario that is wrong:\n${error.message}`, error.problems);
  }
}

/** Scenarios may be JSON as well, above all those that programs write. */
const isResult = (text: string): boolean => /^\s*\{/.test(text) && /"(format|bokisimVersion)"\s*:/.test(text);

/** Tells people whose result is of another version where this one simulates it differently, or may: a run that was not finished has no digest. */
export function tellOfVersion(
  name: string,
  { result }: OpenedRun,
  { variant, seed, digest }: { readonly variant: string; readonly seed: number; readonly digest?: string },
): void {
  if (result === undefined) return;
  const { bokisimVersion, source, variants } = result;
  const isNumberSame = bokisimVersion === BOKISIM_VERSION;
  // Packages of the same number may have other code, which a digest would have shown.
  if (isNumberSame && (digest !== undefined || source.code === undefined || source.code === codeVersion()))
    return;
  const { digests, seeds } = findNamed(variants, (each) => each.variant, variant)!;
  if (digest !== undefined && digests[seeds.indexOf(seed)] === digest) return;
  const [before, now] = isNumberSame ? [source.code, codeVersion()] : [bokisimVersion, BOKISIM_VERSION];
  const simulates = digest === undefined ? "may simulate" : "simulates";
  printAside(
    `${name} was made by bokisim ${before}. Version ${now} ${simulates} it differently; what follows is its run.\n`,
  );
}

/**
 * Tells people whose result is of another state of the programs that --load names. `isStillSo`: makes the run again, where only its digest shows that; results of
 * another version have another one anyway.
 */
export async function tellOfPrograms(
  name: string,
  { result }: OpenedRun,
  isStillSo: (result: StoredResult) => Promise<boolean>,
): Promise<void> {
  const { programsHash } = await import("../scenarios/programs/programs.ts");
  if (result?.source.programs === undefined) return;
  const { programs, code = codeVersion() } = result.source;
  const isOfVersion = result.bokisimVersion === BOKISIM_VERSION && code === codeVersion();
  if (programs === programsHash() && (!isOfVersion || (await isStillSo(result)))) return;
  printAside(
    `The program of ${name}, or what it reads, has changed since; what follows is of the program as it is now\n`,
  );
}

/** The result that lies in a directory; undefined: there is none that can be read. */
export async function resultIn(directory: string): Promise<StoredResult | undefined> {
  const { readResult } = await import("../experiments/run/stored-result.ts");
  const path = join(directory, "result.json");
  return readInput(path)
    .then((text) => readResult(text, path))
    .catch(() => undefined);
}

/**
 * Tells people that what was written beside a report is of another run, such as of a scenario that was changed since. `of`: the result that was opened; by now
 * another may lie there, and `tellOfVersion` has told of one of another version.
 */
export async function tellOfReportBeside(
  directory: string,
  digest: string,
  of?: StoredResult,
): Promise<void> {
  if (of !== undefined && of.bokisimVersion !== BOKISIM_VERSION) return;
  const beside = await resultIn(directory);
  if (beside === undefined || beside.variants.some(({ digests }) => digests.includes(digest))) return;
  printAside(
    `The report in ${directory} is of another run: with another seed, or of the scenario as it was\n`,
  );
}

/** Who copies a scenario to change it seldom thinks of the name inside, and would miss the report of the first. */
export async function tellOfNamesake(
  directory: string,
  data: string,
  files: readonly string[],
): Promise<void> {
  const known = files.map((file) => resolve(file));
  const other = (await filesIn(join(directory, data))).find((file) => !known.includes(resolve(file)));
  if (other === undefined) return;
  printAside(
    `The report takes the place of that of ${other}, which has the same name; --out names another directory\n`,
  );
}

/** The scenarios that a result or a comparison is of; none where it cannot be read. */
async function filesIn(data: string): Promise<string[]> {
  try {
    const { file, variants } = JSON.parse(await readInput(data));
    const files: unknown[] = [file, ...variants.map((each: { readonly file?: unknown }) => each.file)];
    return files.filter((each) => typeof each === "string");
  } catch {
    return [];
  }
}

/**
 * Whether a report has all runs of one that was stopped. Who starts long work again by mistake, and stops it, would otherwise have less than before.
 * `runs`: what tells each of them from others, as it stands in the data.
 */
export async function hasAllRuns(
  directory: string,
  data: string,
  runs: readonly unknown[],
): Promise<boolean> {
  const text = await readInput(join(directory, data)).catch(() => "");
  const plain = withoutSpace(text);
  return runs.every((each) => plain.includes(withoutSpace(JSON.stringify(each))));
}

const withoutSpace = (json: string): string => json.replaceAll(/\s+/g, "");

export const staysText = (directory: string): string =>
  `\nThe report in ${directory} has these runs already, and stays.\n`;
