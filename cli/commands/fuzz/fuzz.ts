/** `bokisim fuzz`: runs generated cases under every checker, and makes what breaks small. */

import { join } from "node:path";
import { type Command, InvalidArgumentError } from "@commander-js/extra-typings";
import type { CampaignResult, Finding } from "../../../experiments/fuzz/campaign.ts";
import type { Campaign, Given } from "../../../models/system/fuzz/case.ts";
import type { FuzzTarget } from "../../../models/system/system.ts";
import { DEFAULT_SYSTEM } from "../../../scenarios/format/defaults.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { shellWord } from "../../../scenarios/format/shell-word.ts";
import { BOKISIM_VERSION } from "../../../scenarios/version.ts";
import { ahead } from "../../ahead.ts";
import { EXIT_CODES_HELP, EXIT_FAILED, EXIT_HELD, EXIT_INTERRUPTED } from "../../exit-codes.ts";
import { interruptSignal } from "../../interrupt.ts";
import { prepareDirectory, printJson, printReport } from "../../output.ts";
import { progressStyle } from "../../progress.ts";
import { openResultCache } from "../../result-cache.ts";
import { scenarioFile } from "../../scenario-file.ts";
import type { Services } from "../../services.ts";
import { readInput } from "../../text.ts";
import { collectSetting, parseDirectory, parseWhole } from "../../values.ts";
import { JOBS_HELP, ON_HELP, withWorkers } from "../../workers.ts";
import { type FoundFiles, foundFiles } from "./case-files.ts";
import { commandOf, type FuzzOptions, loadWords } from "./options.ts";
import { campaignDisplay } from "./progress.ts";

/** With what the campaigns of systems have where the command line says nothing. */
interface Options extends FuzzOptions {
  readonly system: string;
  readonly runs: number;
  readonly shrink: number;
}
const DEFAULTS = { system: DEFAULT_SYSTEM, runs: 1_000, shrink: 4_000 } as const;

const HELP = `
Each run uses a random cluster, workload, network and schedule of faults. The same seed and run number always give the same run. Every
tenth run is repeated to check that.

Given a scenario that runs functions, it runs that scenario under random faults, and looks for those under which it does not keep what
it expects: all variants have the same faults. Which are drawn its own \`faults\` say; \`heal\` says until when. Given a scenario of the
log, it takes the cluster, the flags of Boki and the network from there.

--system nightcore tests the function runtime: random applications, loads and settings, with faults of workers, launchers, engines,
hosts, gateway, clients and connections.

Any other system is tried with what it says of itself (docs/guides/custom-protocol.md); --load takes the file of one of your own.

The first case of each kind of failure is reduced to a small one and saved. Replay it with "bokisim run"; its space-time diagram is
saved next to it.

Examples:
  bokisim fuzz --runs 10000
  bokisim fuzz --time 5m --seed 7
  bokisim fuzz quickstart --runs 100
  bokisim fuzz my-shop.yaml --load my-shop.ts
  bokisim fuzz --mutation readPrevStrict --runs 200
  bokisim fuzz --profile published --runs 1000
  bokisim fuzz --system nightcore --runs 10000
  bokisim fuzz --system nightcore --mutation B4
  bokisim fuzz --system my-log --load my-log.ts
${EXIT_CODES_HELP}`;

export function addFuzz(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("fuzz")
    .summary("search for faults and timings that break the protocol")
    .description(
      "Search for faults and timings that break the protocol, and reduce each failure to a small case.",
    )
    .argument(
      "[scenario]",
      "a scenario that runs functions, or one to take the cluster from: a file, or a name of the catalogue",
    )
    .option(
      "--system <name>",
      "boki, the log; nightcore, the function runtime; or another one (default: that of the scenario, or boki)",
    )
    .option("--set <path=value>", "change a field of the scenario; can be repeated", collectSetting)
    .option("--variant <name>", "take only this variant of the scenario")
    .option("--runs <number>", "how many runs (default: 1000, of functions 100)", parseWhole(1))
    .option("--jobs <number>", JOBS_HELP, parseWhole(1))
    .option("--on [address]", ON_HELP)
    .option("--time <duration>", "start no more runs after this time, such as 5m", duration)
    .option("--seed <number>", "seed of the campaign", parseWhole(0), 1)
    .option("--profile <name>", "intended, or published: with all defects of the released code", profile)
    .option("--mutation <id>", "switch on a known bug, by number or name")
    .option("--defect <id>", "switch on a defect of the released code; may be repeated", collect)
    .option("--calm", "workloads only: no faults, no reconfigurations")
    .option("--out <directory>", "where to save failing cases", parseDirectory, join("out", "fuzz"))
    .option(
      "--shrink <runs>",
      "most runs to spend on reducing one case (default: 4000, of functions 60)",
      parseWhole(1),
    )
    .option("--json", "print the result as JSON to standard output and nothing else")
    .option("--quiet", "show no progress")
    .addHelpText("after", HELP)
    .action(async (scenario, options) => finish(await fuzz(services, scenario, options)));
}

async function fuzz(services: Services, scenario: string | undefined, given: FuzzOptions): Promise<number> {
  const changes = given.set === undefined ? given.variant && "--variant" : "--set";
  if (changes && scenario === undefined)
    throw new InputError(`${changes} is about a scenario, and none is named`);
  const loaded = scenario === undefined ? undefined : await scenarioNamed(services, scenario, given);
  const { systemOf } = await import("../../../models/registry.ts");
  if (loaded && systemOf(loaded).scenarioFaults && (given.system ?? loaded.system) === loaded.system) {
    const { fuzzFunctions } = await import("./functions.ts");
    return fuzzFunctions(loaded, scenario!, given);
  }
  const options: Options = {
    ...given,
    system: given.system ?? loaded?.system ?? DEFAULTS.system,
    runs: given.runs ?? DEFAULTS.runs,
    shrink: given.shrink ?? DEFAULTS.shrink,
  };
  const campaign = await campaignOf(scenario, loaded, options);
  const command = commandOf(scenario, options, options.system);
  await prepareDirectory(options.out);
  const { CaseLost, runCampaign } = await import("../../../experiments/fuzz/campaign.ts");
  const display = campaignDisplay(progressStyle(options.quiet === true, process.stderr), process.stderr);
  const signal = interruptSignal();
  const found = foundFiles(options.out);
  const early: Promise<{ readonly kind: string; readonly file: string } | undefined>[] = [];
  const cache = await openResultCache(options, () => options.out);
  const result = await withWorkers(options, ({ jobs, workers }) => {
    const running = runCampaign(campaign, {
      runs: options.runs,
      jobs,
      workers: cache?.workers ?? workers,
      shrinkAttempts: options.shrink,
      signal,
      onProgress: (progress) => display.update(progress),
      // A disk that is full now may have room in the end, when all are written.
      onFirst: (finding) => {
        const { kind } = finding;
        const writing = writeCase(campaign, finding, found, command);
        early.push(
          writing.then(
            (file) => ({ kind, file }),
            () => undefined,
          ),
        );
      },
      ...(options.time !== undefined && { timeMillis: options.time }),
    });
    void loadCases();
    void loadReports();
    return running;
  })
    .catch(async (error: unknown) => {
      if (!(error instanceof CaseLost)) throw error;
      const { fuzzTargetOf, formatCase } = await loadCases();
      const text = formatCase(fuzzTargetOf(campaign), error.case, undefined, [error.message]);
      const file = await found.write(`lost-seed${campaign.seed}-run${error.run}`, text);
      throw new InputError(
        `${error.message}. To see it: ${["bokisim run", shellWord(file), ...loadWords(options)].join(" ")}`,
      );
    })
    .finally(() => display.stop());
  const drawn = await Promise.all(early);
  const unwritten: unknown[] = [];
  const files = await writeFindings(result, found, command, (error) => unwritten.push(error));
  // Batches end in any order: what came first may not be the first of its kind. Of more kinds than are made small the drawn case is all there is.
  const kinds = result.findings.map(({ kind }) => kind);
  for (const each of unwritten.length === 0 ? drawn : []) {
    if (each !== undefined && kinds.includes(each.kind) && !files.includes(each.file))
      await found.remove(each.file);
  }
  if (options.json) {
    const json = await resultJson(result, files, options.profile === "published");
    await printJson(`${JSON.stringify(json, undefined, 2)}\n`);
  } else {
    const { renderCampaign } = await loadReports();
    const replayed = files.map((file) => file && [shellWord(file), ...loadWords(options)].join(" "));
    await printReport((colour) => renderCampaign(result, replayed, colour));
  }
  // Seeds and numbers of runs are known now, from which every case can be made again.
  if (unwritten.length > 0) throw unwritten[0];
  if (!signal.aborted) await cache?.remove();
  if (result.failedRuns > 0) return EXIT_FAILED;
  return signal.aborted ? EXIT_INTERRUPTED : EXIT_HELD;
}

async function campaignOf(
  scenario: string | undefined,
  loaded: AnyScenario | undefined,
  { system: name, seed, mutation = "none", profile, defect = [], calm }: Options,
): Promise<Campaign> {
  const [{ findFuzzTarget, fuzzTargetNames }, { suggestion }] = await Promise.all([
    import("../../../models/registry.ts"),
    import("../../../scenarios/format/problems.ts"),
  ]);
  const system = findFuzzTarget(name);
  if (system === undefined) {
    const near = suggestion(name, fuzzTargetNames(), "there are");
    throw new InputError(
      `--system ${name}: there is no such system${near}; --load takes the file of one of your own`,
    );
  }
  const { mutations: bugs, defects } = system;
  const { published } = system.fuzz;
  const bug = bugNamed(mutation, bugs);
  if (bug === undefined) {
    const near = suggestion(mutation, ["none", ...Object.keys(bugs)], "it has");
    throw new InputError(`--mutation ${mutation}: ${name} has no such bug${near}`);
  }
  const unknown = defect.find((id) => defects?.[id] === undefined);
  if (unknown !== undefined) {
    throw new InputError(
      `--defect ${unknown}: ${defects === undefined ? `there is no released ${name} with defects` : `the released ${name} has: ${Object.keys(defects).join(", ")}`}`,
    );
  }
  if (profile === "published" && published === undefined)
    throw new InputError(`--profile: there is no release of ${name} beside what was designed`);
  if (scenario !== undefined && system.fuzz.fromScenario === undefined)
    throw new InputError(`${scenario}: campaigns of ${name} draw everything, and take no scenario`);
  const released = profile === "published" ? published : {};
  const switched = [...new Set([...(released?.defects ?? []), ...defect])];
  const given = {
    ...(loaded !== undefined && givenBy(loaded, scenario!, name, system)),
    ...released,
    ...(switched.length > 0 && { defects: switched }),
  };
  return { system: name, seed, mutation: bug, calm: calm === true, given };
}

/** A bug by its name or its number, or by its place where bugs have none: `deadWorkerRuns`, `4` or `B4`. */
function bugNamed(text: string, bugs: FuzzTarget["mutations"]): string | undefined {
  if (text === "none" || Object.hasOwn(bugs, text)) return text;
  const number = Number(/^B?(\d+)$/.exec(text)?.[1]);
  return number === 0
    ? "none"
    : Object.keys(bugs).find((name, i) => (bugs[name]!.number ?? i + 1) === number);
}

async function scenarioNamed(
  services: Services,
  name: string,
  { set = [], variant }: FuzzOptions,
): Promise<AnyScenario> {
  const { loadAny } = await import("../../../scenarios/systems/load.ts");
  const file = await scenarioFile(services, name);
  return loadAny(await readInput(file), file, { set, ...(variant !== undefined && { variant }) });
}

/** What a campaign takes from a scenario of its system. */
function givenBy(loaded: AnyScenario, scenario: string, name: string, system: FuzzTarget): Given {
  if (loaded.system !== name)
    throw new InputError(`${scenario}: this is a scenario of ${loaded.system}, not of ${name}`);
  return system.fuzz.fromScenario!(loaded);
}

/** Where each is; undefined where that could not be written. */
async function writeFindings(
  { campaign, findings }: CampaignResult,
  found: FoundFiles,
  command: string,
  onError: (error: unknown) => void,
): Promise<(string | undefined)[]> {
  if (findings.length === 0) return [];
  const [{ fuzzTargetOf }, { caseDiagram, drawSpaceTime }] = await Promise.all([loadCases(), loadReports()]);
  return Promise.all(
    findings.map(async (finding) => {
      let file: string | undefined;
      try {
        file = await writeCase(campaign, finding, found, command);
        const diagram = caseDiagram(fuzzTargetOf(campaign), finding.case, file);
        if (diagram !== undefined) await drawSpaceTime(diagram, file.replace(/\.yaml$/, ""));
      } catch (error) {
        onError(error);
      }
      return file;
    }),
  );
}

async function writeCase(
  campaign: Campaign,
  finding: Finding,
  found: FoundFiles,
  command: string,
): Promise<string> {
  const { fuzzTargetOf, caseSyntaxOf, formatCase, headingOf } = await loadCases();
  const system = caseSyntaxOf(fuzzTargetOf(campaign)).omitsSystemInFileName ? "" : `${campaign.system}-`;
  const name = `${system}${finding.name}-seed${campaign.seed}-run${finding.run}`;
  const heading = headingOf(campaign, finding, command);
  return found.write(name, formatCase(fuzzTargetOf(campaign), finding.case, finding.verdict, heading));
}

const loadCases = ahead(async () => {
  const [{ fuzzTargetOf }, { caseSyntaxOf }, { formatCase }, { headingOf }, { asBefore }] = await Promise.all(
    [
      import("../../../models/registry.ts"),
      import("../../../scenarios/systems/syntax.ts"),
      import("../../../scenarios/cases/case-file.ts"),
      import("../../../experiments/fuzz/heading.ts"),
      import("../../../scenarios/cases/layout.ts"),
    ],
  );
  return { fuzzTargetOf, caseSyntaxOf, formatCase, headingOf, asBefore };
});

/** The drawing libraries take a third of a second to load. */
const loadReports = ahead(async () => {
  const [{ renderCampaign }, { caseDiagram }, { drawSpaceTime }] = await Promise.all([
    import("../../../reports/documents/campaign.ts"),
    import("../../../scenarios/cases/diagram.ts"),
    import("../../../reports/documents/space-time-page.ts"),
  ]);
  return { renderCampaign, caseDiagram, drawSpaceTime };
});

async function resultJson(
  { findings, campaign, ...rest }: CampaignResult,
  files: readonly (string | undefined)[],
  isReleased: boolean,
): Promise<object> {
  const { fuzzTargetOf, caseSyntaxOf, asBefore } = await loadCases();
  const system = fuzzTargetOf(campaign);
  const bugs = system.mutations;
  const { firstLayout } = caseSyntaxOf(system);
  const isNumbered = Object.values(bugs).some(({ number }) => number !== undefined);
  const numberOf = (mutation: string) => bugs[mutation]?.number ?? (isNumbered ? 0 : mutation);
  const { defects = [], ...base } = campaign.given;
  return {
    format: "bokisim-campaign-1",
    bokisimVersion: BOKISIM_VERSION,
    system: campaign.system,
    seed: campaign.seed,
    mutation: numberOf(campaign.mutation),
    defects,
    released: isReleased,
    base: asBefore(base, firstLayout),
    ...rest,
    findings: findings.map(({ run, name, case: subject, verdict, attempts }, i) => ({
      run,
      name,
      file: files[i],
      attempts,
      // Programs know cases by the fields that they had first, and bugs by their numbers.
      case: { ...asBefore(subject, firstLayout), mutation: numberOf(subject.mutation) },
      verdict,
    })),
  };
}

const MILLIS: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, min: 60_000, h: 3_600_000 };

function duration(text: string): number {
  const [, amount, unit] = /^(\d+(?:\.\d+)?)(s|m|min|h)$/.exec(text) ?? [];
  if (amount === undefined || unit === undefined) {
    throw new InvalidArgumentError("A time such as 30s, 5m or 2h is wanted.");
  }
  return Number(amount) * MILLIS[unit]!;
}

function profile(text: string): string {
  if (text !== "intended" && text !== "published") {
    throw new InvalidArgumentError("Allowed: intended, published.");
  }
  return text;
}

const collect = (id: string, previous: readonly string[] = []): readonly string[] => [...previous, id];
