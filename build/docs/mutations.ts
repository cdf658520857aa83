/**
 * The page of mutation results. The fuzzing takes far too long for `npm run docs`, so run-mutations.ts stores
 * its results, and this file joins them with the descriptions in the code.
 */

import { fuzzTargetNames, fuzzTargetOf } from "../../models/registry.ts";
import type { Bug } from "../../models/system/bugs.ts";
import { code, contents, type GeneratedFile, page, plain, read, table } from "./markdown.ts";

export const RESULTS_FILE = "build/docs/mutation-results.json";

export interface MutationResult {
  /** Runs up to and including the first one that failed, or all runs if none failed. */
  readonly runs: number;
  /** The invariants that the failing run violated, the earliest first. */
  readonly violated: readonly string[];
  /** The size of the failing case after shrinking. */
  readonly shrunk?: string;
}

interface SystemResults {
  readonly seed: number;
  readonly runsMax: number;
  /** Keyed by `ListedBug.key`. */
  readonly results: Readonly<Record<string, MutationResult>>;
}

export interface ListedBug extends Bug {
  /** The ID that `--mutation` or `--defect` accepts. */
  readonly id: string;
  readonly name: string;
  /** The name of a mutation or the ID of a defect, because a mutation and a defect can share a name. */
  readonly key: string;
  readonly isDefect: boolean;
}

export const storedResults = (): Record<string, SystemResults> => JSON.parse(read(RESULTS_FILE));

/** Returns a system's mutations, followed by its defects. */
export function bugsOf(system: string): ListedBug[] {
  const { mutations, defects = {} } = fuzzTargetOf({ system });
  return [
    ...Object.entries(mutations).map(([name, bug], i) => ({
      ...bug,
      id: `B${bug.number ?? i + 1}`,
      name,
      key: name,
      isDefect: false,
    })),
    ...Object.entries(defects).map(([id, bug]) => ({ ...bug, id, key: id, isDefect: true })),
  ];
}

/** A bug must be found, and a change that is expected to violate nothing must not be. */
export const isAsExpected = ({ breaks }: Bug, { violated }: MutationResult): boolean =>
  (violated.length === 0) === (breaks.length === 0);

export const MUTATIONS_PAGE: GeneratedFile = {
  file: "docs/reference/mutations.md",
  text: () =>
    page(
      "Mutation results",
      `the mutations in models/ and ${RESULTS_FILE}`,
      `A mutation is a bug that we wrote into a model and that can be injected on demand. Mutations test the fuzzer and
the [invariants](invariants.md): for each one, \`npm run mutations\` generates cases until a run fails, then shrinks
that case. The generator does not know which mutation is injected. Only a long run adapts to how the system behaves.
Finding them all shows that the checks can fail. It [does not show](../limitations.md) that they would find every bug.`,
      `To repeat a row, run \`npx bokisim fuzz --system NAME --bail --mutation ID\`, or \`--defect ID\` for a
[defect](defects.md). A scenario injects a bug of Boki or Nightcore with \`mutation: ID\`. The section of
\`nightcore-boki\` repeats the bugs of Nightcore and the libraries on the whole stack, and a scenario of that system accepts only
Nightcore's. Its cases were shrunk for only 100 runs each, and those of the workflow libraries for 400. *Expected* lists the
invariants that the bug should violate, by reasoning. *Violated* lists those that the failing run did violate, the
earliest first. *Runs* counts the runs up to the first failure, or all runs if none failed.`,
      contents(fuzzTargetNames()),
      ...fuzzTargetNames().flatMap(sectionOf),
    ),
};

function sectionOf(system: string): string[] {
  const stored = storedResults()[system];
  if (stored === undefined) return [`## ${system}`, "The mutations of this system have not been run yet."];
  const { seed, runsMax, results } = stored;
  const all = bugsOf(system);
  const bugs = all.filter(({ isDefect, breaks }) => !isDefect && breaks.length > 0);
  const harmless = all.filter(({ isDefect, breaks }) => !isDefect && breaks.length === 0);
  const defects = all.filter(({ isDefect }) => isDefect);
  const found = bugs.filter(({ key }) => results[key]?.violated.length);
  const indirect = found.filter(
    ({ key, breaks }) => !results[key]!.violated.some((each) => breaks.includes(each)),
  );

  const rowOf = ({ id, key, name, description, breaks }: ListedBug): string[] => {
    const result = results[key];
    const outcome =
      result === undefined
        ? ["not run yet", "", ""]
        : [result.violated.join(" ") || "none", result.runs.toLocaleString("en-US"), result.shrunk ?? ""];
    return [id, code(name), plain(description), breaks.join(" ") || "none", ...outcome];
  };
  const tableOf = (rows: readonly ListedBug[]): string =>
    table(["ID", "name", "change", "expected", "violated", "runs", "shrunk case"], rows.map(rowOf));

  const parts = [
    `## ${system}`,
    `The fuzzer found ${found.length} of ${bugs.length} bugs, with seed ${seed} and at most ${runsMax.toLocaleString("en-US")} runs for each.`,
  ];
  if (indirect.length > 0)
    parts.push(
      `Caught only by other invariants than the expected ones: ${indirect.map(({ id }) => id).join(", ")}.`,
    );
  parts.push(tableOf(bugs));
  if (harmless.length > 0)
    parts.push(
      `### Harmless changes to ${system}`,
      "These changes keep the protocol correct, so no check may fail.",
      tableOf(harmless),
    );
  if (defects.length > 0)
    parts.push(
      `### Defects of ${system}`,
      "Each defect is enabled alone, with everything else as designed.",
      tableOf(defects),
    );
  return parts;
}
