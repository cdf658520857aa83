/** The choices of an import. This module is small, because the command line loads it at start-up. */

export const IMPORT_SYSTEMS = ["rpc", "nightcore", "openfaas", "lambda"] as const;
export const SELF_TIMES = ["cpu", "sleep"] as const;

interface SystemTraits {
  /** The scope of a service's cores and workers. Undefined if the system has neither nodes nor such limits. */
  readonly limitsPer: "replica" | "node" | undefined;
  /** Whether `nightcore.callTimeout` applies if a scenario does not set it. */
  readonly hasDefaultTimeout: boolean;
}

/** The differences between systems that decide which resources and timeouts an import writes. */
export const SYSTEM_TRAITS: Readonly<Record<ImportOptions["system"], SystemTraits>> = {
  rpc: { limitsPer: "replica", hasDefaultTimeout: false },
  openfaas: { limitsPer: "replica", hasDefaultTimeout: false },
  nightcore: { limitsPer: "node", hasDefaultTimeout: true },
  lambda: { limitsPer: undefined, hasDefaultTimeout: false },
};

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

/** The user's statement about a recording's load, which replaces the estimate from its timestamps. */
export interface StatedLoad {
  readonly perSecond?: number | undefined;
  /** The fraction of the requests that were traced. */
  readonly sampled?: number | undefined;
}

/** The rates that an import simulates, in requests per second. */
export const RATE_MIN = 0.001;
export const RATE_MAX = 1e6;
