/** The choices of an import. This module is small, because the command line loads it at start-up. */

export const IMPORT_SYSTEMS = ["rpc", "nightcore", "openfaas", "lambda"] as const;
export const SELF_TIMES = ["cpu", "sleep"] as const;

export const APPLICATION_FILE = "app.yaml";
export const SCENARIO_FILE = "scenario.yaml";

export interface ImportOptions {
  /** The name of the application and the scenario. It is made valid if necessary. */
  readonly name: string;
  readonly system: (typeof IMPORT_SYSTEMS)[number];
  /** The step that stands for a method's self time. */
  readonly selfTime: (typeof SELF_TIMES)[number];
  /** The path of the folder with the JSON Schemas, relative to the written files. */
  readonly schemas: string;
}
