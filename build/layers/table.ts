/** The import rules, which `npm run lint` enforces (docs/architecture.md). Paths start at the repository's root. */

/** The rules for every file in a folder, at any depth. */
export interface Layer {
  /** Children of the folder, lowest first. None may import one to its right. */
  readonly order?: string;
  /** `order` must name every child that imports another child or is imported by one. */
  readonly complete?: true;
  /** The folder imports no specific system. */
  readonly generic?: true;
  /** The folder imports no module of Node. */
  readonly simulated?: true;
  /** Further folders and files that it may not import. */
  readonly never?: readonly string[];
}

export const LAYERS: Readonly<Record<string, Layer>> = {
  ".": {
    order: "sim < histories < models < scenarios < experiments < reports < api < play < cli",
    complete: true,
  },
  sim: { simulated: true },
  histories: { simulated: true },
  models: { simulated: true, order: "instances < functions < stores < libraries < workloads < applications" },
  "models/system": { generic: true, never: ["models/registry.ts", "package.json"] },
  scenarios: { order: "format < tracing < cases < systems" },
  "scenarios/format": { generic: true },
  "scenarios/tracing": { generic: true },
  "scenarios/cases": { generic: true },
  "scenarios/programs": { generic: true, never: ["scenarios/systems"] },
  "scenarios/systems/standard": { generic: true },
  experiments: {
    generic: true,
    order: `runner < inputs < result < warnings < faults < windows < replication < bottlenecks < reuse < run
      < compare < capacity < sweep < explain < explore < import < fuzz < library.ts < queue-worker.ts`,
    complete: true,
  },
  reports: { generic: true },
  play: { generic: true },
  cli: { generic: true, never: ["api"] },
};

/** Specific systems: models/ except for the interface and the registry, and the folders in scenarios/systems/. */
export const SPECIFIC_SYSTEM: RegExp = /^models\/(?!system\/|registry\.ts$)|^scenarios\/systems\/[^/]+\//;
