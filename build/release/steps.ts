/** The complete runs and the records that a release needs, in order. */

export interface Step {
  readonly name: string;
  readonly purpose: string;
  /** The program and its arguments. It runs in the root of the repository. */
  readonly command: readonly [string, ...string[]];
  readonly env?: Readonly<Record<string, string>>;
  /** Why the step would fail. Reported before the first step starts, because a release takes hours. */
  readonly obstacle?: string | undefined;
}

export interface Release {
  readonly version: string;
  /** The commit or installation with which the benchmark compares this one. */
  readonly baseline: string | undefined;
  /** The versions whose declarations and overrides are already stored. */
  readonly recorded: { readonly types: readonly string[]; readonly overrides: readonly string[] };
}

/** The records come last, because they are never overwritten and an earlier step may call for a change. */
export function stepsOf({ version, baseline, recorded }: Release): Step[] {
  const unlessRecorded = (versions: readonly string[]): string | undefined =>
    versions.includes(version)
      ? `${version} is already recorded. Raise the version in package.json first.`
      : undefined;
  return [
    {
      name: "benchmark",
      purpose: "Fails if a run takes over 5% longer than with the baseline.",
      command: ["npm", "run", "bench", "--", "--only", "regression", "--baseline", baseline ?? "COMMIT"],
      obstacle: baseline === undefined ? "Pass the previous release as --baseline COMMIT." : undefined,
    },
    {
      name: "catalogue",
      purpose: "Runs every built-in scenario, and records its outcome and cost.",
      command: ["npm", "run", "catalogue"],
    },
    {
      name: "clean",
      purpose: "Deletes out/published, because a sweep would resume from the journal of an earlier version.",
      command: ["node", "--eval", "fs.rmSync('out/published', { recursive: true, force: true })"],
    },
    // Neither of these gets --reuse, which accepts outdated results. They share their runs through the cache.
    {
      name: "gallery",
      purpose: "Rewrites the figures and tables of the papers and studies.",
      command: ["npm", "run", "gallery"],
    },
    {
      name: "validate",
      purpose: "Rewrites the validation page and the README's statement of accuracy.",
      command: ["npm", "run", "validate"],
    },
    {
      name: "docs",
      purpose: "Regenerates the reference pages and the tutorials' output.",
      command: ["npm", "run", "docs"],
    },
    {
      name: "digests",
      purpose:
        "Records the digests of the stored scenarios for a new minor version, and checks them otherwise.",
      command: ["npx", "vitest", "run", "compatibility/stored.test", "compatibility/stored-0.8.0"],
      env: { RECORD_DIGESTS: "1" },
    },
    {
      name: "record-types",
      purpose: "Stores the type declarations.",
      command: ["npm", "run", "record-types"],
      obstacle: unlessRecorded(recorded.types),
    },
    {
      name: "record-overrides",
      purpose: "Stores the overrides that the built-in scenarios accept.",
      command: ["npm", "run", "record-overrides"],
      obstacle: unlessRecorded(recorded.overrides),
    },
  ];
}
