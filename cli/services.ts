/** The interface through which commands load and run scenarios. Tests of the command line supply a fake. */

import type { ScenarioResult } from "../experiments/result/result.ts";
import type { RunOptions as ScenarioRunOptions } from "../experiments/run/run.ts";
import { RESULT_SCHEMAS } from "../reports/export/result-schemas.ts";
import type { CatalogueEntry } from "../scenarios/format/catalogue.ts";
import type { Problem } from "../scenarios/format/input-error.ts";
import type { Overrides } from "../scenarios/systems/load.ts";

/** The options that the command line passes to every run. */
export type RunOptions = Required<ScenarioRunOptions>;

/** A validated scenario, ready to run. */
export interface LoadedScenario {
  readonly name: string;
  /** Whether it runs an application on a log. `--history` then writes the calls of its functions to a second file. */
  readonly hasSeparateCallHistory?: boolean;
  /** The length including the warm-up, or undefined if the warm-up is detected automatically. */
  readonly lengthNanos: number | undefined;
  /** The application files that the scenario refers to. */
  readonly reads?: readonly string[];
  /** One line for each recording, which says how the file was read. */
  readonly recordings?: readonly string[];
  /** Warnings about settings that are valid but probably unintended. Results include them too. */
  readonly remarks?: readonly Problem[];
  /** Whether the report compares several variants. */
  readonly hasVariants?: boolean;
  /** Returns the operations that the runs measure, as far as they are known before simulating. */
  readonly operations?: () => Promise<readonly string[]>;
  /** The total number of runs, over all variants and replications. */
  readonly runs: number;
  readonly run: (options: RunOptions) => Promise<ScenarioResult>;
}

/** The kinds of input and output file that have a schema. */
export const SCHEMAS = ["scenario", "application", ...RESULT_SCHEMAS] as const;
export type SchemaKind = (typeof SCHEMAS)[number];

export interface Services {
  /** Starts a worker thread while the scenario is still being loaded. */
  prepareRun(): Promise<void>;
  /** Parses and validates a scenario. Throws `InputError` if it is invalid. */
  load(text: string, file: string, options: Overrides): Promise<LoadedScenario>;
  /** Parses and validates an application. Throws `InputError` if it is invalid. */
  checkApplication(text: string, file: string): Promise<void>;
  catalogue(): Promise<readonly CatalogueEntry[]>;
  /** Returns the JSON Schema for a kind of file. */
  schema(kind: SchemaKind): Promise<unknown>;
}
