/**
 * Systems that are described in one value: those that ship, and those that this thread was given (`--load`, `use`). A scenario names its system and
 * stays data; the program comes from who runs it.
 */

import { bokiStore } from "../../../models/libraries/objects/system.ts";
import { bokiQueue } from "../../../models/libraries/queue/system.ts";
import { counter } from "../../../models/libraries/state-machines/counter.ts";
import { keyValues } from "../../../models/libraries/state-machines/key-values.ts";
import { beldi, bokiFlow } from "../../../models/libraries/workflows/system.ts";
import { corfu } from "../../../models/logs/corfu/corfu.ts";
import { erwin } from "../../../models/logs/erwin/erwin.ts";
import { raft } from "../../../models/logs/raft/raft.ts";
import { scalog } from "../../../models/logs/scalog/scalog.ts";
import type { System } from "../../../models/system/definition.ts";
import { expectStars } from "../../../models/system/missing-yield.ts";
import type { Settings } from "../../../models/system/settings.ts";
import { RUNTIMES } from "../../format/scenario.ts";

// biome-ignore lint/suspicious/noExplicitAny: systems with settings of every kind side by side.
export type AnySystem = System<any, any>;

const SHIPPED: readonly AnySystem[] = [
  corfu,
  raft,
  scalog,
  erwin,
  counter,
  keyValues,
  bokiQueue,
  bokiStore,
  bokiFlow,
  beldi,
];
const given = new Map<string, AnySystem>();

/** Systems that are described elsewhere. */
const OTHERS: readonly string[] = ["boki", ...RUNTIMES];
const NAME = /^[a-z][a-z0-9-]*$/;
/** Names of operations, settings and bugs are parts of paths and of expectations. */
const WORD = /^[A-Za-z][\w-]*$/;

export function definedSystem(name: unknown): AnySystem | undefined {
  return given.get(name as string) ?? SHIPPED.find((each) => each.name === name);
}

export const definedNames = (): string[] => [
  ...new Set([...SHIPPED.map(({ name }) => name), ...given.keys()]),
];

/** All that a scenario may name as its system. */
export const systemNames = (): string[] => [...OTHERS, ...definedNames()];

/** From now on scenarios may name this system. What is missing or wrong in it is an `Error` that says so. */
export function useSystem(system: System<Settings, unknown> | AnySystem): void {
  const wrong = whatIsWrong(system);
  if (wrong !== undefined) throw new TypeError(wrong);
  const operations = Object.entries((system as AnySystem).operations).map(([name, operation]) => [
    name,
    { ...operation, run: (args: never) => expectStars(`the operation ${name}`, () => operation.run(args)) },
  ]);
  given.set(system.name, { ...(system as AnySystem), operations: Object.fromEntries(operations) });
}

function whatIsWrong(system: unknown): string | undefined {
  if (typeof system !== "object" || system === null)
    return "this is no system; defineSystem({ ... }) makes one";
  const { name, summary, settings, build, operations, promises = {}, mutations = {} } = system as AnySystem;
  if (typeof name !== "string" || !NAME.test(name))
    return `a system needs a name of lower-case letters, digits and hyphens, not ${JSON.stringify(name)}`;
  if (OTHERS.includes(name) || SHIPPED.some((each) => each.name === name && each !== system))
    return `the name ${name} is taken by a system that ships; give yours another`;
  if (typeof summary !== "string") return `${name} needs a summary: what it is, in a line`;
  if (typeof settings !== "object" || settings === null)
    return `${name} needs settings; with none of its own, {}`;
  if (typeof build !== "function") return `${name} needs build(deployment), which adds its processes`;
  if (typeof operations !== "object" || operations === null || Object.keys(operations).length === 0)
    return `${name} needs operations: what clients can do, one at least`;
  const odd = [operations, settings, promises, mutations]
    .flatMap((each) => Object.keys(each))
    .find((each) => !WORD.test(each));
  return odd === undefined
    ? undefined
    : `${name}: "${odd}" is not a name of letters, digits, dashes and underscores`;
}
