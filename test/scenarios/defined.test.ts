import { describe, expect, test } from "vitest";
import { hasInvariants } from "../../experiments/inputs/system-queries.ts";
import { runReplication } from "../../experiments/replication/replication.ts";
import { standardSystem } from "../../models/public/standardize.ts";
import { fuzzTargetOf, useSystem } from "../../models/registry.ts";
import type { SystemDefinition } from "../../models/system/definition.ts";
import { ScenarioError } from "../../scenarios/format/problems.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { register } from "../models/system/kit.ts";

useSystem(register);

const SCENARIO = `name: mine
system: register
duration: 200ms
warmup: 50ms
settings: { servers: 3 }
workload:
  - { name: users, arrival: { poisson: { rate: 5k/s } }, mix: { read: 3, write: 1 } }
`;

/** Renames the role to one with an irregular plural. */
const withCopies: typeof register.build = ({ add, ...rest }) =>
  register.build({ ...rest, add: (_, part) => add("copy", part) });

function mistakes(more: string, set: readonly string[] = []): string[] {
  try {
    loadAny(SCENARIO + more, "mine.yaml", { set });
    return [];
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    return error.problems.map(({ path, message }) => `${path}: ${message}`);
  }
}

test("a multi-line invariant description stays inside the comment of a saved case", () => {
  const text = "a read returns\nwhat was written last";
  useSystem({ ...register, name: "long", invariants: { latest: text } } as unknown as SystemDefinition);
  expect(fuzzTargetOf({ system: "long" }).invariants.latest).toBe(text.replace("\n", " "));
});

describe("a scenario of a custom system", () => {
  test("accepts the system's settings, operations and processes, and rejects others", () => {
    expect(mistakes("")).toEqual([]);
    expect(mistakes("", ["settings.patience=5", "settings.server=2", "workload.users.mix.reed=1"])).toEqual([
      expect.stringMatching(/^settings\.patience: found 5.*unit/),
      expect.stringMatching(/^settings\.server: unknown field; did you mean "servers"\?/),
      expect.stringMatching(/^workload\.users\.mix\.reed: unknown field; did you mean "read"\?/),
    ]);
    expect(mistakes("", ["settings.servers=6"])).toEqual(["settings.servers: found more than 5"]);
    expect(mistakes("mutation: forget\n")).toEqual([expect.stringMatching(/did you mean "forgets"\?/)]);
    expect(mistakes("expect: [ push.p50 < 1ms ]\n")).toEqual([expect.stringMatching(/no operation "push"/)]);
  });

  test("targets faults by process name, role or count", () => {
    const struck = (who: string) => mistakes(`faults:\n  - { at: 100ms, for: 10ms, pause: ${who} }\n`);
    for (const who of [
      "server-2",
      "servers",
      "any server",
      "any 2 servers",
      "nodes",
      "client-users",
      "[server-1, server-3]",
    ])
      expect([who, struck(who)]).toEqual([who, []]);
    const other = { ...register, name: "copies", build: withCopies } as unknown as SystemDefinition;
    useSystem(other);
    const ofCopies = `faults:\n  - { at: 100ms, for: 10ms, pause: any 2 copies }\n`;
    expect(mistakes(ofCopies, ["system=copies"])).toEqual([]);
    expect(struck("server-4")).toEqual([
      expect.stringMatching(/found "server-4"; there is no process "server-4"; did you mean/),
    ]);
    expect(struck("any 4 servers")).toEqual([expect.stringMatching(/there are only 3$/)]);
    expect(struck("storages")).toEqual([expect.stringMatching(/there is no process "storages"/)]);
  });

  test("runs with the system's checks and mutations", () => {
    const violations = (mutation: string): number => {
      const scenario = loadAny(`${SCENARIO}check: on\nmutation: ${mutation}\n`, "mine.yaml");
      return runReplication({ scenario, seed: 1, replication: 0, mode: "fast" }).violations.length;
    };
    expect(violations("none")).toBe(0);
    expect(violations("forgets")).toBeGreaterThan(0);
  });

  test("does not claim that invariants held if the system has no checks", () => {
    const { check: _, ...trusting } = register;
    useSystem({ ...trusting, name: "trusting" });
    const text = SCENARIO.replace("system: register", "system: trusting\ncheck: on");
    const scenario = loadAny(text, "mine.yaml");
    expect(scenario.remarks).toEqual([expect.objectContaining({ path: "check" })]);
    expect([scenario, loadAny(SCENARIO, "mine.yaml")].map(hasInvariants)).toEqual([false, true]);
  });

  test("is rejected if its system cannot be built", () => {
    const build = (): never => {
      throw new Error("a quorum needs two servers");
    };
    useSystem({ ...register, name: "picky", build } as unknown as SystemDefinition);
    expect(mistakes("", ["system=picky"])).toEqual([
      "settings: picky cannot be built with these settings: a quorum needs two servers",
    ]);
  });
});

test("an invalid system definition is rejected with the reason", () => {
  const told = (system: object): string => {
    try {
      useSystem(standardSystem(system));
      return "";
    } catch (error) {
      return (error as Error).message;
    }
  };
  expect(told({})).toMatch(/lower-case letters/);
  expect(told({ ...register, name: "boki" })).toMatch(/the name boki/);
  expect(told({ ...register, build: undefined })).toMatch(/build/);
  expect(told({ ...register, operations: {} })).toMatch(/operations/);
  expect(told({ ...register, invariants: { "a.b": "" } })).toMatch(/"a\.b"/);
});
