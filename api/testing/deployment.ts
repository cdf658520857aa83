/** Builds the scenario of a test: one function for each name, on two nodes with Boki's log. */

import { withFunctions } from "../../models/applications/program-registry.ts";
import type { Functions } from "../../models/functions/functions.ts";
import type { NightcoreBokiScenario } from "../../models/nightcore-boki/start.ts";
import { defineFunctions } from "../../models/public/define-functions.ts";
import { DefinitionError } from "../../models/public/shapes/shape.ts";
import { standardFunctions } from "../../models/public/standardize.ts";
import { isInstance } from "../../models/system/user-code/members.ts";
import { ScenarioError } from "../../scenarios/format/problems.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import type { TimedFault } from "../../sim/faults/fault.ts";
import { TEST_COLLECTION } from "./collection-rounds.ts";
import type { TestMemory } from "./fakes/identity/verdict.ts";
import type { CallbackMemory } from "./fakes/node-callbacks.ts";
import type { OverloadMemory } from "./fakes/overloads.ts";
import type { RaceMemory } from "./races/referees.ts";
import type { InjectedFault, TestFunctions, TestOptions } from "./types.ts";

/** The DynamoDB store that workflows and `cluster.table` use. */
export const TABLES = "tables";
/** Calls share this many connections to the gateway. */
export const CONNECTIONS = 16;

const NAME = /^[A-Za-z][\w-]*(\.[A-Za-z][\w-]*)?$/;
const ONLY_METHOD = ".Run";

/** A name such as `Money.Charge` is a method, as in an application. Any other name is a function of its own. */
export const methodOf = (name: string): string => (name.includes(".") ? name : name + ONLY_METHOD);

export interface TestDeployment extends TestMemory, CallbackMemory, OverloadMemory, RaceMemory {
  readonly functions: Functions;
  readonly options: TestOptions;
  readonly scenario: NightcoreBokiScenario;
  /**
   * The methods, callbacks and results of fakes that have turned out to be asynchronous, although they are not declared so. For
   * a method, it has the further methods of its promise. A run that adds an entry is repeated.
   */
  readonly learnt: Map<string, readonly PropertyKey[]>;
  /** Returns the name by which the test knows a method. */
  nameOf(method: string): string;
  /** Translates a fault of `cluster.inject`. Its time counts from now. */
  resolve(fault: InjectedFault): TimedFault;
}

export function deploymentOf(given: TestFunctions, options: TestOptions): TestDeployment {
  const functions = checked(given);
  const names = new Map(Object.keys(functions).map((name) => [methodOf(name), name]));
  const load = (faults: readonly object[], who: string) => loadScenario(functions, options, faults, who);
  return {
    functions,
    // The functions of an instance are in its prototype, and may use its fields.
    handlers: [...new Set([...Object.values(given), ...Object.keys(functions).map((name) => given[name])])],
    options,
    scenario: load([], "the options of the test are invalid"),
    learnt: new Map(),
    racers: new Map(),
    nameOf: (method) => names.get(method) ?? method,
    resolve(fault) {
      if (fault?.every !== undefined)
        throw new TypeError('cluster.inject(...) takes no "every"; call it in a loop');
      return load([{ at: "0s", ...fault }], "cluster.inject(...) got an invalid fault").faults.plan.timed[0]!;
    },
  };
}

function checked(passed: TestFunctions): Functions {
  // An instance of a class has its functions in its prototype, and its other fields are data.
  const given =
    typeof passed === "object" && isInstance(passed ?? {})
      ? (defineFunctions(passed).functions as TestFunctions)
      : passed;
  const names = Object.keys(given ?? {});
  if (typeof given !== "object" || names.length === 0)
    throw new TypeError("the first argument must be an object of functions by name, such as { order }");
  const invalid = names.find((name) => !NAME.test(name));
  if (invalid !== undefined)
    throw new TypeError(
      `"${invalid}" is not a valid function name; start with a letter, and use letters, digits, - and _`,
    );
  if (
    names.length === 1 &&
    names[0] === "functions" &&
    typeof given.functions === "object" &&
    !("run" in given.functions)
  )
    throw new TypeError("the first argument is the result of defineFunctions; pass its member `functions`");
  try {
    const standard = Object.entries(defineFunctions(given).functions).map(([name, program]) => {
      // The name of a loaded program has no dot.
      const plain = name.replace(".", "-");
      return [name, standardFunctions({ [plain]: program })[plain]!] as const;
    });
    return Object.fromEntries(standard);
  } catch (error) {
    if (!(error instanceof DefinitionError)) throw error;
    throw new TypeError(
      error.problem.replace("must be an object with", "must be an async function, or an object with"),
    );
  }
}

/** Loading takes as long as a run, and fast-check repeats the same test many times. */
const loaded = new Map<string, NightcoreBokiScenario>();
const LOADED_MAX = 100;

function loadScenario(
  functions: Functions,
  { library, profile = "intended", stores, collect, set = [] }: TestOptions,
  faults: readonly object[],
  who: string,
): NightcoreBokiScenario {
  const programs = Object.entries(functions);
  const hasWorkflows = programs.some(([, { isWorkflow }]) => isWorkflow);
  const services: Record<string, { language: string; methods: Record<string, object> }> = Object.create(null);
  for (const [name] of programs) {
    const [service, method] = methodOf(name).split(".") as [string, string];
    (services[service] ??= { language: "go", methods: {} }).methods[method] = { steps: [{ run: name }] };
  }
  const application = JSON.stringify({
    name: "test",
    stores: { [TABLES]: { kind: "dynamodb" }, ...stores },
    functions: services,
    requests: { any: { call: methodOf(programs[0]![0]) } },
  });
  const restarts = profile === "intended" && { restartEvery: "100ms", restartAfter: "100ms" };
  const text = JSON.stringify({
    name: "test",
    system: "nightcore-boki",
    profile,
    application: "test.app.yaml",
    warmup: "0s",
    duration: "24h",
    check: "on",
    cluster: { nodes: 2 },
    // Concurrent calls go to different nodes, and a stalled call does not hold up the others.
    nightcore: {
      restart: "10ms",
      balancing: "roundRobin",
      concurrencyLimiter: "off",
      alwaysGrow: "on",
      growthThrottle: "none",
    },
    boki: { engineCache: "on" },
    ...(hasWorkflows && { workflows: { library, ...restarts } }),
    ...(collect && { collection: TEST_COLLECTION }),
    workload: [{ name: "test", arrival: { closedLoop: { clients: CONNECTIONS } } }],
    ...(faults.length > 0 && { faults }),
  });
  const key = JSON.stringify([
    text,
    application,
    set,
    programs.map(([, each]) => [each.isWorkflow, each.arguments]),
  ]);
  if (loaded.size >= LOADED_MAX) loaded.clear();
  try {
    const overrides = { set, applications: { "test.app.yaml": application } };
    if (!loaded.has(key))
      loaded.set(key, withFunctions(functions, () => loadAny(text, "test.yaml", overrides)) as never);
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const problems = error.problems.map(({ where, path, message }) => {
      const place = where.startsWith("--set")
        ? `set "${where.slice("--set ".length)}"`
        : path.replace(/^faults\.0\.?/, "");
      return place === "" ? message : `${place}: ${message}`;
    });
    throw new TypeError(`${who}: ${problems.join("; ")}`);
  }
  const scenario = loaded.get(key)!;
  if (scenario.system !== "nightcore-boki")
    throw new TypeError(`${who}: a test always runs on nightcore-boki`);
  return scenario;
}
