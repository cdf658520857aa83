/** The state of a process at a given time, and the changes that its steps make. */

import fc from "fast-check";
import { applyPatches, enablePatches, type Patch as ImmerPatch } from "immer";
import { describe, expect, test } from "vitest";
import { runStates } from "../../../experiments/explain/run-explain.ts";
import { type StatesSpec, statesOf } from "../../../experiments/explain/states.ts";
import { buildReplication } from "../../../experiments/replication/build.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { renderStates } from "../../../reports/documents/inspection/states.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { type Patch, type Plain, patchesBetween, plainOf } from "../../../scenarios/tracing/plain-state.ts";
import { growMap, set } from "../../../sim/structures/grow-map.ts";
import { intList } from "../../../sim/structures/int-list.ts";
import { list } from "../../../sim/structures/list.ts";

enablePatches();

const TEXT = `name: small
duration: 60ms
warmup: 20ms
cluster: { engines: 3, workersPerEngine: 8 }
workload:
  - { name: callers, arrival: { poisson: { rate: 15k/s } }, mix: { append: 1 } }
faults:
  - { at: 50ms, for: 5ms, crash: storage-2 }
`;
const scenario = loadAny(TEXT, "small.yaml");
const MILLISECOND = 1_000_000;
const SPEC: StatesSpec = {
  scenario,
  variant: "base",
  seed: 1,
  replication: 0,
  node: "sequencer-1",
  atNanos: 30 * MILLISECOND,
  untilNanos: 34 * MILLISECOND,
};

/** Applies the patches with Immer, as an independent implementation. */
const applied = (state: Plain, patches: readonly Patch[]): Plain =>
  applyPatches(
    { state },
    patches.map(({ path, ...rest }) => ({ ...rest, path: ["state", ...path] })) as ImmerPatch[],
  ).state;

describe("the patches between two states", () => {
  const plain = fc.letrec<{ plain: Plain }>((tie) => ({
    plain: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom<Plain>(1, 2, "a", true, null),
      fc.array(tie("plain"), { maxLength: 4 }),
      fc.dictionary(fc.constantFrom("a", "b", "3"), tie("plain"), { maxKeys: 3, noNullPrototype: true }),
    ),
  })).plain;

  test("turn the first into the second when Immer applies them", () => {
    fc.assert(
      fc.property(plain, plain, (before, after) => {
        expect(applied(before, patchesBetween(before, after))).toEqual(after);
      }),
      { seed: 1, numRuns: 500 },
    );
  });

  test("are empty if the states are equal", () => {
    fc.assert(
      fc.property(plain, (state) => {
        expect(patchesBetween(state, structuredClone(state))).toEqual([]);
      }),
      { seed: 1 },
    );
  });
});

describe("a state as plain data", () => {
  test("shows the contents of the kernel's data structures", () => {
    const many = growMap<number, string>();
    for (let i = 0; i < 2_000; i++) set(many, i, `${i}`);
    const state = {
      list: list(["a", "b"]),
      ints: intList([1, 2]),
      set: new Set([3]),
      map: new Map([[4, { at: Infinity }]]),
    };
    expect(plainOf(state)).toEqual({
      list: ["a", "b"],
      ints: [1, 2],
      set: [3],
      map: { 4: { at: "Infinity" } },
    });
    expect(plainOf(many)).toEqual(Object.fromEntries(Array.from({ length: 2_000 }, (_, i) => [i, `${i}`])));
  });
});

describe("the states of a run", () => {
  test("are connected by the patches of the steps between them", () => {
    const { state, changes, up } = statesOf(SPEC, "0");
    expect(up).toBe(true);
    expect(changes.length).toBeGreaterThan(10);
    expect(changes.map(({ inputs }) => inputs[0]!.name)).toContain("globalCut");
    const end = statesOf({ ...SPEC, atNanos: 34 * MILLISECOND, untilNanos: undefined }, "0");
    expect(end.changes).toEqual([]);
    expect(changes.reduce((last, { patches }) => applied(last, patches), state)).toEqual(end.state);
    expect(end.state).not.toEqual(state);
  });

  test("can be observed without changing the digest", () => {
    const run = { scenario, seed: 1, replication: 0, mode: "fast" } as const;
    const { running } = buildReplication(run);
    const { simulation, startUpNanos } = running;
    let steps = 0;
    simulation.followSteps(simulation.addressOf("storage-1"), { before() {}, after: () => steps++ });
    simulation.start();
    simulation.run(startUpNanos + 80 * MILLISECOND);
    expect(steps).toBeGreaterThan(100);
    expect(simulation.digest.toString()).toBe(runReplication(run).digest);
  });

  test("show a process that is down, and that it restarted", () => {
    const crash = { ...SPEC, node: "storage-2", atNanos: 52 * MILLISECOND };
    expect(statesOf({ ...crash, untilNanos: undefined }, "0").up).toBe(false);
    const { changes } = statesOf({ ...crash, untilNanos: 57 * MILLISECOND }, "0");
    const [first, second] = changes;
    expect(first!.inputs).toEqual([]);
    expect(first!.patches.length).toBeGreaterThan(0);
    expect(second!.inputs).toHaveLength(1);
  });

  test("are printed with long lists abbreviated", () => {
    const states = statesOf(SPEC, "0");
    const text = renderStates(
      { ...states, state: { many: Array.from({ length: 500 }, (_, i) => i), key: "\u001b[31m\u0000" } },
      false,
    );
    expect(text).toContain("sequencer-1 at 0.030s (small, seed 1)");
    expect(text).toContain("many: [0, 1, 2, 3, 4, 5, … 491 more, 497, 498, 499]");
    expect(text).toContain("key: ␛[31m␀\n");
    expect(text).toMatch(/^0\.03\d+s {2}timer globalCut\n {4}primaries\.1\./m);
    expect(text).toMatch(/metalogPosition: \d+ → \d+/);
  });

  test.each([
    [{ node: "sequencer-9" }, /no process is named sequencer-9; did you mean "sequencer-1"/],
    [{ atNanos: 90 * MILLISECOND, untilNanos: undefined }, /0.09 s .* 0.08 s/],
    [{ node: "storage-1", atNanos: 0, untilNanos: 80 * MILLISECOND }, /storage-1 takes more than 500 steps/],
    [{ replication: 2 }, /there is no replication 2/],
  ])("%j is rejected", async (request, reason) => {
    await expect(runStates(scenario, { ...SPEC, variant: undefined, ...request }, {})).rejects.toThrow(
      reason,
    );
  });
});
