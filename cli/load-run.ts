/** Loads the run that a command repeats, from a result or a scenario, and warns about mismatched reports. */

import { dirname, join, resolve } from "node:path";
import type { StoredResult } from "../experiments/run/stored-result.ts";
import { codeVersion } from "../experiments/runner/code-version.ts";
import { InputError } from "../scenarios/format/input-error.ts";
import type { AnyScenario } from "../scenarios/format/scenario.ts";
import { findNamed } from "../scenarios/format/variants.ts";
import { BOKISIM_VERSION } from "../scenarios/version.ts";
import { defaultDirectory, printToStderr } from "./output.ts";
import { isFile, scenarioFile } from "./scenario-file.ts";
import type { Services } from "./services.ts";
import { readInput } from "./text.ts";
import type { ScenarioCommand } from "./unused-fields.ts";

export interface OpenedRun {
  /** The result or scenario file that was read. */
  readonly file: string;
  readonly scenario: AnyScenario;
  /** Undefined if the input was a scenario. */
  readonly result: StoredResult | undefined;
  /** The default output directory. For a result, this is the result's directory. */
  readonly directory: string;
}

/** The command-line options that select a run. */
interface RunSelection {
  readonly set?: readonly string[] | undefined;
  readonly seed?: number | undefined;
  readonly variant?: string | undefined;
  readonly op?: string | undefined;
  readonly quiet?: true | undefined;
}

interface RunInput {
  readonly file: string;
  readonly text: string;
}

/** Reads the file that `name` refers to. A pipe can be read only once, so pass the result to `openRun`. */
export async function readRun(services: Services, name: string, selection: RunSelection): Promise<RunInput> {
  // An unrelated directory can have the same name as a built-in scenario, so look for result.json in it.
  const inside = join(name, "result.json");
  const file = (await isFile(inside)) ? inside : await scenarioFile(services, name, selection);
  return { file, text: await readInput(file) };
}

/** Reads a scenario, or a result together with the scenario embedded in it. */
export async function openRun(
  command: ScenarioCommand,
  services: Services,
  name: string,
  { set = [], seed, variant, op, quiet }: RunSelection,
  input?: RunInput,
): Promise<OpenedRun> {
  const { loadAny } = await import("../scenarios/systems/load.ts");
  const { file, text } = input ?? (await readRun(services, name, { set, variant, op }));
  if (!isResult(text)) {
    const scenario = loadAny(text, file, {
      set,
      ...(seed !== undefined && { seed }),
      ...(variant !== undefined && { variant }),
    });
    const { warnOfUnusedFields } = await import("./unused-fields.ts");
    warnOfUnusedFields(command, [scenario], quiet);
    return { file, scenario, result: undefined, directory: defaultDirectory(scenario.name) };
  }
  if (set.length > 0 || seed !== undefined) {
    throw new InputError(
      `--set and --seed cannot be used with ${name}, which is a result. Pass the scenario file instead.`,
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
    // Name the result in the message, because the original scenario file may be valid.
    throw new InputError(`The scenario embedded in ${file} is invalid:\n${error.message}`, error.problems);
  }
}

/** Scenarios can be JSON too, so this also looks for a field that only results have. */
export const isResult = (text: string): boolean =>
  /^\s*\{/.test(text) && /"(format|bokisimVersion)"\s*:/.test(text);

/**
 * Warns if the result came from another version of bokisim and this version simulates the run differently. A
 * partial run has no digest to compare, so the warning then says that it may differ.
 */
export function warnOfVersion(
  name: string,
  { result }: OpenedRun,
  { variant, seed, digest }: { readonly variant: string; readonly seed: number; readonly digest?: string },
): void {
  if (result === undefined) return;
  const { bokisimVersion, source, variants } = result;
  const isNumberSame = bokisimVersion === BOKISIM_VERSION;
  // Two builds with the same version number can have different code. A digest would already have revealed
  // that.
  if (isNumberSame && (digest !== undefined || source.code === undefined || source.code === codeVersion()))
    return;
  const { digests, seeds } = findNamed(variants, (each) => each.variant, variant)!;
  if (digest !== undefined && digests[seeds.indexOf(seed)] === digest) return;
  const [before, now] = isNumberSame ? [source.code, codeVersion()] : [bokisimVersion, BOKISIM_VERSION];
  const simulates = digest === undefined ? "may simulate" : "simulates";
  printToStderr(
    `${name} was produced by bokisim ${before}. Version ${now} ${simulates} this run differently, and the output below comes from version ${now}.\n`,
  );
}

/**
 * Warns if the `--load` modules have changed since the result was produced. `reproducesDigest` repeats the
 * run and compares digests, which detects changes in data that the modules read. It is skipped for results
 * from another version, whose digests differ anyway.
 */
export async function warnOfChangedModules(
  name: string,
  { result }: OpenedRun,
  reproducesDigest: (result: StoredResult) => Promise<boolean>,
): Promise<void> {
  const { programsHash } = await import("../scenarios/programs/programs.ts");
  if (result?.source.programs === undefined) return;
  const { programs, code = codeVersion() } = result.source;
  const isOfVersion = result.bokisimVersion === BOKISIM_VERSION && code === codeVersion();
  if (programs === programsHash() && (!isOfVersion || (await reproducesDigest(result)))) return;
  printToStderr(
    `A module used by ${name}, or data that it reads, has changed. The output below uses the current module.\n`,
  );
}

/** Returns the result stored in a directory, or undefined if there is no readable one. */
export async function resultIn(directory: string): Promise<StoredResult | undefined> {
  const { readResult } = await import("../experiments/run/stored-result.ts");
  const path = join(directory, "result.json");
  return readInput(path)
    .then((text) => readResult(text, path))
    .catch(() => undefined);
}

/**
 * Warns if the report in the output directory belongs to a different run, for example because the scenario
 * has changed since. `of` is the result that the command opened, which may have been overwritten by now. If
 * it came from another version, `warnOfVersion` has already printed a warning.
 */
export async function warnOfUnrelatedReport(
  directory: string,
  digest: string,
  of?: StoredResult,
): Promise<void> {
  if (of !== undefined && of.bokisimVersion !== BOKISIM_VERSION) return;
  const beside = await resultIn(directory);
  if (beside === undefined || beside.variants.some(({ digests }) => digests.includes(digest))) return;
  printToStderr(
    `Note: the report in ${directory} belongs to a different run (another seed, or an earlier version of the scenario).\n`,
  );
}

/**
 * Warns before overwriting the report of another scenario with the same name. Users who copy a scenario file
 * often forget to change its `name` field.
 */
export async function warnOfOverwrite(
  directory: string,
  data: string,
  files: readonly string[],
): Promise<void> {
  const known = files.map((file) => resolve(file));
  const other = (await filesIn(join(directory, data))).find((file) => !known.includes(resolve(file)));
  if (other === undefined) return;
  printToStderr(
    `Overwriting the report of ${other}, which has the same scenario name. Use --out to choose another directory.\n`,
  );
}

/** Returns the scenario files that a stored result or comparison came from, or none if it is unreadable. */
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
 * Whether the existing report already contains every run of an interrupted command. Such a report is kept, so
 * that accidentally restarting and then stopping a long command loses nothing. `runs` has a value that
 * identifies each run in the JSON file `data`.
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

export const reportKeptText = (directory: string): string =>
  `\nThe report in ${directory} already contains these runs and was left unchanged.\n`;
