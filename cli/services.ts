/** What the commands need from the other rooms, as one interface: tests of the command line bring their own. */

import type { ScenarioResult } from "../experiments/run/result.ts";
import type { RunOptions as ScenarioRunOptions } from "../experiments/run/run.ts";
import { RESULT_SCHEMAS } from "../reports/export/result-schemas.ts";
import type { CatalogueEntry } from "../scenarios/format/catalogue.ts";
import type { Problem } from "../scenarios/format/input-error.ts";
import type { Overrides } from "../scenarios/systems/load.ts";

/** What the command line always gives a run. */
export type RunOptions = Required<ScenarioRunOptions>;

/** A scenario that was read and found right, ready to run. */
export interface LoadedScenario {
  readonly name: string;
  /** Whether its functions use the log, so that there is a history of what they saw of it. */
  readonly hasHistory: boolean;
  /** Its length with the warm-up; undefined where that has yet to be found. */
  readonly lengthNanos: number | undefined;
  /** The files that it names: applications. */
  readonly reads?: readonly string[];
  /** What is right in it and may not be meant; results have it as warnings. */
  readonly remarks?: readonly Problem[];
  /** How many runs it takes. */
  readonly runs: number;
  readonly run: (options: RunOptions) => Promise<ScenarioResult>;
}

/** Kinds of files: those that people write, and those that commands write. */
export const SCHEMAS = ["scenario", "application", ...RESULT_SCHEMAS] as const;
export type SchemaKind = (typeof SCHEMAS)[number];

export interface Services {
  /** Gets ready for the run of a scenario that is still to be read. */
  prepareRun(): Promise<void>;
  /** Reads and checks a scenario; an `InputError` says what is wrong with it. */
  load(text: string, file: string, options: Overrides): Promise<LoadedScenario>;
  /** Reads and checks an application; throws as `load` does. */
  checkApplication(text: string, file: string): Promise<void>;
  catalogue(): Promise<readonly CatalogueEntry[]>;
  /** The JSON Schema of a kind of files. */
  schema(kind: SchemaKind): Promise<unknown>;
}
