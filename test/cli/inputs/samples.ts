/** Lists the fields of every scenario format from its schema, and finds a value for each that changes the scenario. */

import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { systemOf } from "../../../models/registry.ts";
import type { Path } from "../../../scenarios/format/findings.ts";
import { ScenarioError } from "../../../scenarios/format/problems.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import type { Format } from "../../../scenarios/format/schemas/json-schema.ts";
import { variantsOf } from "../../../scenarios/format/variants.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { scenarioSyntaxOf } from "../../../scenarios/systems/syntax.ts";
import { resolvedPart } from "./observe.ts";

const application = (name: string): string => `name: ${name}
variables: { share: 1 }
functions: { Shop: { language: go, methods: { Buy: { steps: [{ cpu: 100us }] }, Idle: { steps: [{ run: operations.noop }] } } } }
stores: { stock: { kind: generic, latency: 1ms }, cache: { kind: redis, machine: database }, tables: { kind: dynamodb } }
requests: { buy: { call: Shop.Buy }, again: { call: Shop.Buy } }
mixes: { first: { buy: 1 }, second: { again: 1 } }
`;

const scenario = (system: string, more = ""): string => `name: small
system: ${system}
duration: 100ms
warmup: 50ms
workload: [{ name: users, arrival: { poisson: { rate: 1k/s } }, mix: ${more === "" ? "{ append: 1 }" : "first"} }]
${more}`;

const APPLICATION = "application: shop.yaml\nworkflows: { library: beldi }\nexpect: [request.failed = 0]\n";

/** A minimal scenario of each system, named after it, and the applications that they use. */
export const FILES: Readonly<Record<string, string>> = {
  "appends.csv": "variant,metric,value\n,append.p50,1ms\nother,append.p99,2ms\n",
  "requests.csv": "variant,metric,value\n,request.p50,1ms\nother,request.p99,2ms\n",
  "shop.yaml": application("shop"),
  "other.yaml": application("other"),
  "boki.yaml": scenario("boki"),
  "raft.yaml": scenario("raft"),
  "nightcore-boki.yaml": scenario("nightcore-boki", APPLICATION),
  "lambda.yaml": scenario("lambda", APPLICATION),
};

/** Systems that share a format. A field is tried with the first system that accepts it. */
export const FORMATS: readonly (readonly string[])[] = [["boki"], ["raft"], ["nightcore-boki", "lambda"]];

const SYSTEMS = ["corfu", "nightcore"];

/** Values for the fields whose schema does not suggest one, such as lists. */
const VALUES: Readonly<Record<string, readonly unknown[]>> = {
  system: SYSTEMS,
  name: ["other"],
  design: ["mine"],
  progressWithin: ["7s"],
  clockError: [{ append: "1ms" }, { request: "1ms" }],
  pools: [{ Shop: 3 }],
  services: [{ Shop: { workers: 2 } }],
  stores: [{ stock: { concurrency: 2 } }],
  costs: [{ tcpReceive: "7us" }],
  "cluster.machineCores": [{ database: 2 }],
  "instances.scaling": [{ keepAlive: "1s" }],
  "instances.functions": [{ Shop: { minInstances: 2 } }],
  "workload.0.retry": [{ attempts: 2 }],
  summary: ["Another summary"],
  defects: [["P3"]],
  faults: [[{ at: "60ms", for: "5ms", pause: "node-1" }], [{ at: "60ms", for: "5ms", pause: "engine-1" }]],
  reconfigure: [[{ at: "60ms" }]],
  variants: SYSTEMS.map((system) => [{ name: "one", set: { system } }, { name: "two" }]),
  sweep: [
    ["corfu", "scalog"],
    ["nightcore", "nightcore-boki"],
  ].map((values) => ({ path: "system", values })),
  expect: [["append.p50 < 1s"], ["request.p50 < 1s"]],
  measured: [{ "append.p50": "1ms" }, { "request.p50": "1ms" }],
  measuredFile: ["appends.csv", "requests.csv"],
  measuredVariant: ["other"],
  application: ["other.yaml"],
  variables: [{ share: 2 }],
  operationFaults: [[{ in: "Shop.Idle", call: 1, operation: 1, crash: "after" }]],
  "network.zones": [{ count: 2, apart: "1ms" }],
  "workload.0.name": ["others"],
  "workload.0.arrival": [{ constantRate: { rate: "2k/s" } }],
  "workload.0.mix": [{ append: 3, read: 1 }, { append: 3, readNext: 1 }, "second"],
};

/** The fields that are valid, or have an effect, only together with another one. */
export const NEEDS: Readonly<Record<string, string>> = {
  heal: "faults",
  clockError: "measured",
  measuredVariant: "measuredFile",
  ...Object.fromEntries(
    scenarioSyntaxOf(systemOf({ system: "nightcore-boki" }))
      .format.fieldNamesAt(["collection"])
      .filter((name) => name !== "objects")
      .map((name) => [`collection.${name}`, "collection.objects"]),
  ),
};

const QUANTITIES = [
  "70ms",
  "700us",
  "7s",
  2,
  7,
  70_000,
  0,
  0.7,
  "2KiB",
  "7MiB",
  "7GiB",
  "7Gbit/s",
  "700MB/s",
  "7%",
];

export const formatOf = (system: string): Format => scenarioSyntaxOf(systemOf({ system })).format;

/** Mappings whose fields exclude or need each other. */
const CHOICES = ["network.zones", "instances.scaling", "workload.0.arrival", "workload.0.mix"];

/** Returns the dotted path of every field. A choice or a list is one field, except for the list of workloads. */
export function fieldsOf(format: Format, path: Path = []): string[] {
  if (path.join(".") === "workload") return fieldsOf(format, [...path, 0]);
  const [schema, ...others] = format.schemasAt(path);
  const isSection =
    others.length === 0 && schema!.properties !== undefined && !CHOICES.includes(path.join("."));
  return isSection
    ? Object.keys(schema!.properties).flatMap((name) => fieldsOf(format, [...path, name]))
    : [path.join(".")];
}

export const pathOf = (field: string): Path => field.split(".").map((step) => (step === "0" ? 0 : step));

/** Returns what a scenario resolves to, or undefined if it is invalid. */
export function resolved(
  directory: string,
  system: string,
  set: readonly string[],
): Partial<AnyScenario> | undefined {
  const file = `${system}.yaml`;
  try {
    const loaded = loadAny(FILES[file]!, join(directory, file), { set });
    return resolvedPart(variantsOf(loaded)[0]!.scenario);
  } catch (error) {
    if (error instanceof ScenarioError) return undefined;
    throw error;
  }
}

/** Returns a `--set` value for the field that changes the scenario that `before` gives, if it finds one. */
export function changeOf(
  directory: string,
  system: string,
  field: string,
  before: readonly string[],
): string | undefined {
  const suggested = formatOf(system)
    .schemasAt(pathOf(field))
    .flatMap(({ enum: words = [], example, minimum }) => [...words, example ?? [], minimum ?? []].flat());
  const unchanged = resolved(directory, system, before);
  return (VALUES[field] ?? [...suggested, ...QUANTITIES])
    .map((value) => `${field}=${JSON.stringify(value)}`)
    .find((setting) => {
      const changed = resolved(directory, system, [...before, setting]);
      return changed !== undefined && !isDeepStrictEqual(changed, unchanged);
    });
}
