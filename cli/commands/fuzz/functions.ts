/** `bokisim fuzz SCENARIO` where the scenario runs functions: looks for faults under which it does not keep what it expects. */

import { basename } from "node:path";
import type { FaultSearchResult, FoundTrial } from "../../../experiments/fuzz/scenario-faults/search.ts";
import { hasInvariants } from "../../../experiments/run/system-queries.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { shellWord } from "../../../scenarios/format/shell-word.ts";
import { variantsOf } from "../../../scenarios/format/variants.ts";
import { BOKISIM_VERSION } from "../../../scenarios/version.ts";
import { ahead } from "../../ahead.ts";
import { EXIT_FAILED, EXIT_HELD, EXIT_INTERRUPTED } from "../../exit-codes.ts";
import { interruptSignal } from "../../interrupt.ts";
import { defaultDirectory, prepareDirectory, printJson, printReport } from "../../output.ts";
import { progressStyle } from "../../progress.ts";
import { openResultCache } from "../../result-cache.ts";
import { withWorkers } from "../../workers.ts";
import { foundFiles } from "./case-files.ts";
import { commandOf, type FuzzOptions, loadWords } from "./options.ts";
import { campaignDisplay } from "./progress.ts";

/** Each takes tenths of a second. */
const RUNS = 100;
const SHRINK = 60;

/** `name`: as the command line has it. */
export async function fuzzFunctions(
  scenario: AnyScenario,
  name: string,
  options: FuzzOptions,
): Promise<number> {
  checkOptions(scenario, name, options);
  await prepareDirectory(options.out);
  const { searchFaults } = await import("../../../experiments/fuzz/scenario-faults/search.ts");
  const display = campaignDisplay(progressStyle(options.quiet === true, process.stderr), process.stderr);
  const signal = interruptSignal();
  const found = foundFiles(options.out);
  const command = commandOf(name, options);
  const write = async (finding: FoundTrial): Promise<string> => {
    const { headingOf, scenarioText } = await loadWriters();
    const title = titleOf(scenario, finding, options.seed);
    const text = scenarioText(finding, title, options.out, headingOf(finding, command));
    return found.write(title, text);
  };
  const early: Promise<{ readonly kind: string; readonly file: string | undefined }>[] = [];
  const cache = await openResultCache(options, () => options.out);
  const result = await withWorkers(options, ({ jobs, workers }) =>
    searchFaults(scenario, {
      jobs,
      workers: cache?.workers ?? workers,
      signal,
      seed: options.seed,
      runs: options.runs ?? RUNS,
      shrinkAttempts: options.shrink ?? SHRINK,
      onProgress: (progress) => display.update(progress),
      // Machines fail, and a search may be long. A disk that is full now may have room in the end.
      onFirst: (finding) => {
        const kind = `${finding.sought.variant} ${finding.kind}`;
        const writing = write(finding).catch(() => undefined);
        early.push(writing.then((file) => ({ kind, file })));
      },
      ...(options.time !== undefined && { timeMillis: options.time }),
    }),
  ).finally(() => display.stop());
  const drawn = await Promise.all(early);
  const unwritten: unknown[] = [];
  const files: (string | undefined)[] = [];
  for (const finding of result.findings)
    files.push(
      await write(finding).catch((error: unknown) => {
        unwritten.push(error);
        return undefined;
      }),
    );
  // Stretches end in any order: what came first may not be the first of its kind. Of more kinds than are made small the drawn run is all there is.
  const kinds = result.findings.map(({ sought, kind }) => `${sought.variant} ${kind}`);
  for (const { file, kind } of unwritten.length === 0 ? drawn : [])
    if (file !== undefined && kinds.includes(kind) && !files.includes(file)) await found.remove(file);
  if (options.json) await printJson(`${JSON.stringify(resultJson(result, files), undefined, 2)}\n`);
  else {
    const { renderFaultSearch } = await loadWriters();
    const commands = files.map(
      (file) => file && ["bokisim run", shellWord(file), ...loadWords(options)].join(" "),
    );
    await printReport((colour) => renderFaultSearch(result, commands, colour));
  }
  if (unwritten.length > 0) throw unwritten[0];
  if (!signal.aborted) await cache?.remove();
  if (result.variants.some(({ failedRuns }) => failedRuns > 0)) return EXIT_FAILED;
  return signal.aborted ? EXIT_INTERRUPTED : EXIT_HELD;
}

/** Fields of the scenario say what campaigns of systems are told by options. */
function checkOptions(scenario: AnyScenario, name: string, options: FuzzOptions): void {
  const { mutation, profile, defect, calm } = options;
  const given = Object.entries({ mutation, profile, defect, calm }).find(([, value]) => value !== undefined);
  if (given !== undefined) {
    const instead =
      given[0] === "calm" ? "`bokisim run` runs it without faults" : `--set ${given[0]}=... does that`;
    throw new InputError(`--${given[0]} is for campaigns of a system, and ${name} is a scenario: ${instead}`);
  }
  const judges = variantsOf(scenario).map(({ scenario: alone }) => alone);
  if (judges.some((each) => each.expectations.length === 0 && !hasInvariants(each)))
    throw new InputError(
      `${name}: nothing could fail, because the scenario expects nothing: \`expect\` says what has to hold`,
    );
}

/** Of a finding's scenario and file: no two findings of a search have the same. */
function titleOf(scenario: AnyScenario, { sought, kind, run }: FoundTrial, seed: number): string {
  const fileNameOf = (text: string): string => basename(defaultDirectory(text));
  const variants = variantsOf(scenario).map(({ name }) => fileNameOf(name));
  const place = variantsOf(scenario).findIndex(({ name }) => name === sought.variant);
  const own = variants[place]!;
  const variant = variants.indexOf(own) === variants.lastIndexOf(own) ? own : `${own}-${place + 1}`;
  return [
    scenario.name,
    ...(sought.variant === "base" ? [] : [variant]),
    fileNameOf(kind),
    `seed${seed}`,
    `run${run}`,
  ].join("-");
}

function resultJson(
  { findings, ...rest }: FaultSearchResult,
  files: readonly (string | undefined)[],
): object {
  return {
    format: "bokisim-fault-search-1",
    bokisimVersion: BOKISIM_VERSION,
    ...rest,
    findings: findings.map(({ sought, run, runs, kind, trial, broken, attempts }, i) => ({
      variant: sought.variant,
      run,
      runs,
      kind,
      file: files[i],
      attempts,
      broken,
      ...trial,
    })),
  };
}

const loadWriters = ahead(async () => {
  const [{ renderFaultSearch, headingOf }, { scenarioText }] = await Promise.all([
    import("../../../reports/documents/fault-search.ts"),
    import("../../../experiments/fuzz/scenario-faults/found-scenario.ts"),
  ]);
  return { renderFaultSearch, headingOf, scenarioText };
});
