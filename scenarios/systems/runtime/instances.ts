/** Combines the instance settings of a scenario with those of its application, and validates the result. */

import type { Application, FunctionSpec } from "../../../models/applications/application.ts";
import { functionsCalled } from "../../../models/applications/resource-pools.ts";
import { limitOf, withInstanceSettings } from "../../../models/instances/spec.ts";
import { ownOf } from "../../../sim/structures/own-property.ts";
import type { FieldFinding, Path } from "../../format/findings.ts";
import { suggestion } from "../../format/problems.ts";
import { formatQuantity, SIZE } from "../../format/quantity.ts";
import { givenSettings } from "./schema-instances.ts";
import type { RuntimeFields } from "./schema-runtime.ts";

type Fields = Pick<RuntimeFields, "system" | "instances">;

/** Applies the scenario's `instances` section. RPC servers are always up, so they get no instances. */
export function withInstances(application: Application, { system, instances = {} }: Fields): Application {
  const { nodeMemory, functions: overrides = {} } = instances;
  const common = {
    ...givenSettings(instances),
    ...(nodeMemory !== undefined && { nodeMemoryBytes: nodeMemory }),
  };
  const callees = nodeMemory === undefined ? new Set() : calleesOf(application);
  const functions = application.functions.map((each): FunctionSpec => {
    const { instances: _, ...rest } = each;
    const given = {
      ...common,
      ...givenSettings(ownOf(overrides, each.name) ?? {}),
      ...(callees.has(each.name) && { overcommits: true as const }),
    };
    return system === "rpc" ? rest : { ...rest, ...withInstanceSettings(each, given) };
  });
  return { ...application, functions };
}

/** Returns the functions that other functions call synchronously. A program may call any function. */
function calleesOf(application: Application): Set<string> {
  const code = application.methods.flatMap((method) => method.code);
  return new Set(functionsCalled(code, application) ?? application.functions.map(({ name }) => name));
}

/** Warns about the application's settings on RPC servers. warnings.ts covers the scenario's section. */
export function instanceWarnings({ system }: Fields, { functions }: Application): FieldFinding[] {
  const first = functions.find(({ instances }) => instances !== undefined);
  if (system !== "rpc" || first === undefined) return [];
  const message = `has instance settings for ${first.name}, which have no effect: RPC servers are always running`;
  return [{ path: ["application"], related: [["system"]], message }];
}

export function instanceErrors(fields: Fields, application: Application): FieldFinding[] {
  const names = application.functions.map(({ name }) => name);
  const unknown = Object.keys(fields.instances?.functions ?? {})
    .filter((name) => !names.includes(name))
    .map(
      (name): FieldFinding => ({
        path: ["instances", "functions", name],
        at: "key",
        message: `the application has no function "${name}"${suggestion(name, names, "it has")}`,
      }),
    );
  const { functions } = withInstances(application, fields);
  const reservedBytes = functions.reduce(
    (sum, { instances }) =>
      sum + (instances === undefined ? 0 : instances.minInstances * instances.memoryBytes),
    0,
  );
  // A mistake in the section applies to every function, so only the first one is reported.
  const unfit = functions.flatMap((each) => functionError(fields, each, reservedBytes) ?? []);
  return [...unknown, ...unfit.slice(0, 1)];
}

/** `reservedBytes` is the memory of all functions' `minInstances`, which are never evicted. */
function functionError(
  { instances: section = {} }: Fields,
  { name, instances }: FunctionSpec,
  reservedBytes: number,
): FieldFinding | undefined {
  if (instances === undefined) return undefined;
  const { minInstances, maxInstances, memoryBytes, nodeMemoryBytes, scaling } = instances;
  /** Reports the error at the most specific of these fields that the scenario sets. */
  const at = (settings: readonly string[], message: string): FieldFinding => {
    const setIn = (given: object, path: Path): Path[] =>
      settings.filter((setting) => setting in given).map((setting) => [...path, setting]);
    const [path = ["application"], ...related] = [
      ...setIn(ownOf(section.functions ?? {}, name) ?? {}, ["instances", "functions", name]),
      ...setIn(section, ["instances"]),
    ];
    return { path, related, message };
  };
  if (minInstances > limitOf(maxInstances)) {
    const message = `found a minimum of ${minInstances} and a maximum of ${maxInstances} instances for ${name}`;
    return at(["minInstances", "maxInstances"], message);
  }
  if (nodeMemoryBytes === undefined) {
    const message = `${name} evicts instances when a node's memory is full, but the memory is unlimited; set instances.nodeMemory`;
    return scaling.kind === "evict" ? at(["scaling"], message) : undefined;
  }
  const size = (bytes: number): string => formatQuantity(SIZE, bytes);
  const limit = `nodeMemory is ${size(nodeMemoryBytes)}`;
  if (memoryBytes > nodeMemoryBytes) {
    return at(["memory", "nodeMemory"], `an instance of ${name} needs ${size(memoryBytes)}, but ${limit}`);
  }
  if (reservedBytes + (minInstances === 0 ? memoryBytes : 0) > nodeMemoryBytes) {
    const more =
      reservedBytes > nodeMemoryBytes ? "" : ` and an instance of ${name} needs ${size(memoryBytes)}`;
    const message = `the minInstances of all functions need ${size(reservedBytes)}${more}, but ${limit}`;
    return at(["nodeMemory", "minInstances", "memory"], message);
  }
  return undefined;
}
