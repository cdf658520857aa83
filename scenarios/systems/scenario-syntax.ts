/**
 * A scenario format: its fields, the rules between them, and their translation into what a system receives.
 */

import type { z } from "zod";
import type { Scenario } from "../../models/system/scenario.ts";
import type { NamedFiles } from "../format/files/named-files.ts";
import type { FieldFinding } from "../format/findings.ts";
import type { RecordedLoad } from "../format/replay/recorded-load.ts";
import type { Loaded } from "../format/scenario.ts";
import type { Format } from "../format/schemas/json-schema.ts";

/** `Fields` is the type of a file's content after zod has parsed it. */
export interface ScenarioSyntax<Fields = unknown, S extends Scenario = Scenario> {
  readonly fields: z.ZodType<Fields>;
  readonly format: Format;
  /**
   * Checks the rules between fields that are valid individually. Returns the errors, or else the scenario.
   */
  resolve(
    fields: Fields,
    from: ScenarioOrigin,
    written: Readonly<Record<string, unknown>>,
  ): Resolution<Loaded<S>>;
  /** Returns warnings about values that are valid but probably unintended, including defaults. */
  warningsFor(fields: Fields): FieldFinding[];
}

/** The origin of a scenario. */
export interface ScenarioOrigin {
  readonly file: string;
  readonly named: NamedFiles;
  /** The name of the variant that is being loaded, if any. */
  readonly variant?: string | undefined;
  /** Whether to leave out the rows of `measuredFile` for operations, functions or faults that the scenario lacks. */
  readonly skipsMeasurements?: boolean;
  /** By workload: its recording, if its arrival is a file. */
  readonly recorded: readonly (RecordedLoad | undefined)[];
}

export type Resolution<S> =
  | {
      readonly findings: readonly FieldFinding[];
      readonly scenario?: undefined;
      readonly warnings?: undefined;
    }
  | {
      readonly findings?: undefined;
      readonly scenario: S;
      /** Warnings about the files that the scenario names. */
      readonly warnings?: readonly FieldFinding[];
    };
