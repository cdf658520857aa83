/** The two public functions whose signatures mention specific systems. */

import * as experiments from "../experiments/library.ts";
import type { ScenarioResult } from "../experiments/result/result.ts";
import { LAMBDA_SETTINGS } from "../models/baselines/config.ts";
import type { BokiScenario } from "../models/boki/scenario.ts";
import { withFormerNames } from "../models/public/deprecated.ts";
import { systemOf } from "../models/registry.ts";
import type { StandardScenario } from "../models/system/scenario.ts";
import type { AnyScenario, Loaded } from "../scenarios/format/scenario.ts";
import type { Case, Verdict } from "../scenarios/systems/boki/legacy-cases.ts";
import type { RuntimeScenario } from "../scenarios/systems/runtime/scenario.ts";
import { simulateCase } from "./property/overloads.ts";
import type {
  CaseRunOptions,
  SystemCase,
  SystemVerdict,
  TestedSystem,
  WithHistory,
} from "./property/types.ts";

/** Runs a fuzz case under every checker and returns its verdict (docs/guides/fuzzing.md). */
export function simulate(subject: Case, options?: { readonly history?: false }): Verdict;
/** Runs a case of Boki's log, and adds its client history to the verdict. */
export function simulate(subject: Case, options: { readonly history: true }): Verdict & WithHistory;
/** Runs a case of any system, and adds its client history to the verdict. */
export function simulate<S extends TestedSystem>(
  subject: SystemCase<S>,
  options: CaseRunOptions & { readonly history: true },
): SystemVerdict<S> & WithHistory;
/** Runs a case of any system. `system` runs it on another version of its system, such as a fixed one. */
export function simulate<S extends TestedSystem>(
  subject: SystemCase<S>,
  options?: CaseRunOptions,
): SystemVerdict<S>;
/** Runs every variant and replication of a scenario. */
export function simulate(
  source: experiments.ScenarioSource,
  options?: experiments.SimulateOptions,
): Promise<ScenarioResult>;
export function simulate(
  subject: Case | SystemCase | experiments.ScenarioSource,
  options?: experiments.SimulateOptions | CaseRunOptions,
): SystemVerdict | Promise<ScenarioResult> {
  if (typeof subject === "object" && ("calls" in subject || "requests" in subject))
    return simulateCase(subject, options as CaseRunOptions | undefined);
  return experiments.simulate(subject, options as experiments.SimulateOptions | undefined);
}

type LegacyRuntime = Omit<RuntimeScenario, "nightcore"> & {
  readonly nightcore: Omit<RuntimeScenario["nightcore"], "gatewayLost"> & {
    /** `goOn` is the value that scenario files call `continue`. */
    readonly gatewayLost: "goOn" | "reconnect" | "stop";
  };
};

/** `kind` lets a program narrow the type. bokisim itself does not use it. */
type TaggedScenario =
  | Loaded<BokiScenario & { readonly kind: "log" }>
  | Loaded<LegacyRuntime & { readonly kind: "runtime" }>
  | Loaded<StandardScenario & { readonly kind: "defined" }>;

/** Reads and validates a scenario without running it. */
export function load(source: experiments.ScenarioSource, changes: experiments.Changes = {}): TaggedScenario {
  return tagged(experiments.load(source, changes));
}

function tagged(scenario: AnyScenario): TaggedScenario {
  const kind = "application" in scenario ? "runtime" : "boki" in scenario ? "log" : "defined";
  const variants = scenario.variants.map((each) => ({ ...each, scenario: tagged(each.scenario) }));
  const renamed =
    (kind === "defined" && withOldSettings(scenario as Loaded<StandardScenario>)) ||
    (kind === "runtime" && withOldValues(scenario as Loaded<RuntimeScenario>));
  return { kind, ...scenario, ...renamed, variants } as unknown as TaggedScenario;
}

/** Keeps renamed settings readable under their old names. */
function withOldSettings(scenario: Loaded<StandardScenario>): object {
  const { settings, written } = scenario;
  const declared = systemOf(scenario).settings;
  return {
    settings: withFormerNames(settings, declared),
    written: { ...written, settings: withFormerNames(written.settings as object, declared) },
  };
}

/** Keeps the former names of a renamed value and a renamed field, because programs may use them. */
function withOldValues({ nightcore, written }: Loaded<RuntimeScenario>): object {
  const lambda = withFormerNames(written.lambda as object, {
    memoryPerCore: LAMBDA_SETTINGS.memoryPerCoreBytes,
  });
  return {
    written: { ...written, lambda },
    ...(nightcore.gatewayLost === "continue" && { nightcore: { ...nightcore, gatewayLost: "goOn" } }),
  };
}
