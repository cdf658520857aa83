/**
 * Fuzzes each system once for each of its mutations and defects, stores the results in mutation-results.json,
 * and regenerates docs/reference/mutations.md from them.
 *
 *     npm run mutations -- [--runs 1000] [--jobs J] [--seed 1] [--system NAME] [--only NAME]...
 *     npm run mutations -- --check
 *
 * A change that is expected to violate nothing gets a fifth of the runs.
 * `--system` updates only that system's results. `--only` prints results without storing them. `--check`, which
 * CI runs, neither shrinks nor stores, and searches for a bug only if its recorded run no longer exposes it.
 * The exit status is 1 if a bug was not found, or if a harmless change was reported as a violation. With `--check`,
 * it is also 1 if the fuzzer has become worse (mutation-regressions.ts).
 */

import { writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual, parseArgs } from "node:util";
import { setFlagsFromString } from "node:v8";
import { CAMPAIGN } from "../../experiments/fuzz/campaign-work.ts";
import type { HuntResult } from "../../experiments/fuzz/hunt.ts";
import { eachOf } from "../../experiments/runner/each-of.ts";
import { threads } from "../../experiments/runner/threads.ts";
import { fuzzTargetNames } from "../../models/registry.ts";
import { describeSize } from "../../scenarios/cases/size.ts";
import { ROOT } from "./markdown.ts";
import { regressionsOf } from "./mutation-regressions.ts";
import {
  bugsOf,
  isAsExpected,
  type ListedBug,
  MUTATIONS_PAGE,
  type MutationResult,
  RESULTS_FILE,
  storedResults,
} from "./mutations.ts";

/** Most systems have shorter runs than Boki, so they get more runs in about the same time. */
const RUNS_FACTOR: Readonly<Record<string, number>> = { boki: 1, nightcore: 5, "nightcore-boki": 5 };
const RUNS_FACTOR_OTHERS = 10;
/** A search ends at its first failure, but a change that violates nothing uses all of its runs. */
const HARMLESS_FRACTION = 0.2;
/** With the default number of runs, shrinking the cases of these systems would take hours. */
const SHRINK_FRACTION: Readonly<Record<string, number>> = {
  "nightcore-boki": 0.025,
  "boki-flow": 0.1,
  beldi: 0.1,
};

const { values } = parseArgs({
  options: {
    runs: { type: "string", default: "1000" },
    jobs: { type: "string", default: String(availableParallelism()) },
    seed: { type: "string", default: "1" },
    system: { type: "string", default: "" },
    only: { type: "string", multiple: true, default: [] },
    shrink: { type: "string", default: "4000" },
    check: { type: "boolean", default: false },
  },
});
const seed = Number(values.seed);
const shrinkAttemptsOf = (system: string): number =>
  values.check ? 0 : Math.round(Number(values.shrink) * (SHRINK_FRACTION[system] ?? 1));

// `bokisim fuzz` sets this flag too, and cli/bokisim.ts gives the reason.
setFlagsFromString("--no-allocation-site-pretenuring");

const stored = storedResults();
const systems = fuzzTargetNames().filter((system) => values.system === "" || values.system === system);
const runsMaxOf = (system: string): number =>
  Number(values.runs) * (RUNS_FACTOR[system] ?? RUNS_FACTOR_OTHERS);
const runsOf = (system: string, { breaks }: ListedBug): number =>
  Math.ceil(runsMaxOf(system) * (breaks.length === 0 ? HARMLESS_FRACTION : 1));
const isChosen = ({ id, name }: ListedBug): boolean =>
  values.only.length === 0 || values.only.includes(id) || values.only.includes(name);
const hunts = systems.flatMap((system) =>
  bugsOf(system)
    .filter(isChosen)
    .map((bug) => ({ system, bug })),
);
type Hunt = (typeof hunts)[number];

const results = new Map<Hunt, MutationResult>();
const unexpected: string[] = [];
// The longest hunts start first, so that all threads end at about the same time.
const storedRuns = ({ system, bug }: Hunt): number => stored[system]?.results[bug.key]?.runs ?? 0;
const longestFirst = hunts.toSorted((a, b) => storedRuns(b) - storedRuns(a));
await eachOf(longestFirst, Number(values.jobs), async (hunt) => {
  const { system, bug } = hunt;
  const result = (await confirmedResult(hunt)) ?? (await search(hunt, 0, runsOf(system, bug)));
  console.log(
    `${system} ${bug.id} ${bug.name}: ${result.violated.join(" ") || "nothing"} violated in ${result.runs} runs`,
  );
  if (!isAsExpected(bug, result)) unexpected.push(`${system} ${bug.id}`);
  results.set(hunt, result);
});

for (const system of systems) {
  const own = hunts.filter((hunt) => hunt.system === system);
  const byKey = Object.fromEntries(own.map((hunt) => [hunt.bug.key, results.get(hunt)!]));
  const before = stored[system];
  // Other seeds expose a bug through other invariants, so only the stored seed can be compared.
  if (values.check && values.only.length === 0 && before?.seed === seed)
    unexpected.push(...regressionsOf(system, before.results, byKey));
  stored[system] = { seed, runsMax: runsMaxOf(system), results: byKey };
}

if (values.only.length === 0 && !values.check) {
  writeFileSync(join(ROOT, RESULTS_FILE), `${JSON.stringify(stored, undefined, 2)}\n`);
  writeFileSync(join(ROOT, MUTATIONS_PAGE.file), await MUTATIONS_PAGE.text());
}
if (unexpected.length === 0) console.log("All results are as expected.");
else {
  console.log(`Unexpected results: ${unexpected.join("; ")}`);
  process.exitCode = 1;
}

async function search({ system, bug }: Hunt, from: number, runs: number): Promise<MutationResult> {
  const injected = bug.isDefect
    ? { mutation: "none", given: { defects: [bug.id] } }
    : { mutation: bug.name, given: {} };
  const campaign = { system, seed, calm: false, ...injected };
  const task = { kind: "hunt", campaign, from, runs, shrinkAttempts: shrinkAttemptsOf(system) } as const;
  return resultOf((await threads.perform(CAMPAIGN, task)) as HuntResult);
}

/**
 * Returns the stored result if its last run still fails in the same way. A case depends only on the seed and the
 * run's number, so a search would find the bug by that run at the latest.
 */
async function confirmedResult(hunt: Hunt): Promise<MutationResult | undefined> {
  const { system, bug } = hunt;
  const known = values.check && stored[system]?.seed === seed ? stored[system].results[bug.key] : undefined;
  if (known === undefined || known.violated.length === 0 || known.runs > runsOf(system, bug))
    return undefined;
  const { violated } = await search(hunt, known.runs - 1, 1);
  return isDeepStrictEqual(violated, known.violated) ? known : undefined;
}

function resultOf({ runs, found }: HuntResult): MutationResult {
  if (found === undefined) return { runs, violated: [] };
  return { runs, violated: [...new Set([found.first, ...found.names])], shrunk: describeSize(found.shrunk) };
}
