import { describe, expect, test } from "vitest";
import { explore, fuzz } from "../../../../api/index.ts";
import { defineStateMachine } from "../../../../models/public/define-state-machine.ts";
import { ContractError } from "../../../../sim/processes/step-errors.ts";
import { MILLISECOND } from "../../../../sim/units.ts";
import { runLog } from "../../logs/log-run.ts";

const define = (initial, apply, input = ({ id }) => ({ id, uses: 0 }), invariants = {}) =>
  defineStateMachine({
    name: "shelf",
    summary: "A test machine",
    initial,
    commands: { put: { description: "Put.", input, apply } },
    invariants,
  });

const run = (system, count, options = {}) =>
  runLog(system, {
    clients: [
      {
        name: "a",
        mix: { put: 1 },
        startNanos: 0,
        stopNanos: count * MILLISECOND,
        arrival: { kind: "constantRate", perSecond: 1_000 },
      },
    ],
    untilNanos: (count + 100) * MILLISECOND,
    settings: { log: "corfu", snapshotEvery: 0 },
    ...options,
  });

describe.each(["fast", "checked"])("in %s mode, replicas share no object", (mode) => {
  test("if a command stores its input, changes it later and returns it", () => {
    const system = define(
      () => ({ items: [] }),
      ({ items }, item) => {
        items.push(item);
        for (const each of items) each.uses++;
        return items[0];
      },
    );
    const { violated, outputs } = run(system, 10, { mode });
    expect(violated).toEqual([]);
    expect(outputs("put").map(({ result }) => result.uses)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  });

  test("if `initial` returns the same object every time", () => {
    const shared = { total: 0 };
    const system = define(
      () => shared,
      (state) => ++state.total,
    );
    expect(run(system, 10, { mode }).violated).toEqual([]);
    expect(shared.total).toBe(0);
  });

  const resultsOf = (system) => {
    const { violated, outputs } = run(system, 4, { mode });
    expect(violated).toEqual([]);
    return outputs("put").map(({ result }) => result);
  };

  test("if `input` changes an object that it has returned", () => {
    const reused = { number: 0 };
    const input = () => Object.assign(reused, { number: reused.number + 1 });
    const { simulation } = run(
      define(Object, () => {}, input),
      4,
      { mode },
    );
    const inputs = simulation.recorder.history.filter(({ type }) => type === "invoke");
    expect(inputs.map(({ value }) => value.input.number)).toEqual([1, 2, 3, 4]);
  });

  test("if a command changes a class instance in its input", () => {
    const apply = (_state, { at }) => at.setTime(at.getTime() + 1);
    expect(resultsOf(define(Object, apply, () => ({ at: new Date(0) })))).toEqual([1, 1, 1, 1]);
  });

  test("if a command stores an object of its module, and a later one changes it", () => {
    const empty = [];
    const apply = (state) => {
      if (state.items !== undefined) return state.items.push("item");
      state.items = empty;
      return 0;
    };
    expect(resultsOf(define(Object, apply))).toEqual([0, 1, 2, 3]);
    expect(empty).toEqual([]);
  });

  test("but two fields of one state may, and the state is ordinary data", () => {
    const initial = () => {
      const item = { uses: 0 };
      return { list: [item], byName: new Map([["a", item]]) };
    };
    const apply = (state) => {
      state.list[0].uses++;
      return structuredClone(state).byName.get("a").uses;
    };
    expect(resultsOf(define(initial, apply))).toEqual([1, 2, 3, 4]);
  });

  test("with a predicate that changes its argument", () => {
    const invariants = { a: ({ items }) => items.splice(0).length < 9, b: ({ items }) => items.length > 0 };
    const apply = ({ items }) => items.push(0);
    expect(resultsOf(define(() => ({ items: [0] }), apply, undefined, invariants))).toEqual([2, 3, 4, 5]);
  });
});

describe("an invariant of the state", () => {
  const counting = (holds) =>
    define(
      () => ({ total: 0 }),
      (state) => ++state.total,
      undefined,
      { limit: holds },
    );

  test.each(["fast", "checked"])("is reported each time it becomes false, in %s mode", (mode) => {
    const system = counting(({ total }) => ![2, 3, 7].includes(total) || `the total is ${total}`);
    const { violations } = run(system, 10, { mode }).invariants;
    expect(violations.map(({ invariant, message }) => [invariant, message.slice(0, 14)])).toEqual([
      ["limit", "the total is 2"],
      ["limit", "the total is 7"],
    ]);
  });

  test("does not change a run in which it holds", () => {
    const system = counting(({ total }) => total <= 10);
    expect(run(system, 10)).toMatchObject({ violated: [], digest: run(system, 10, { check: false }).digest });
  });

  test("is evaluated for each state machine on the log", () => {
    const system = counting(({ total }) => total < 2);
    const settings = { log: "corfu", snapshotEvery: 0, machines: 3 };
    expect(run(system, 30, { settings }).invariants.counts.get("limit")).toBe(3);
  });

  test.each([
    ["after a command", ({ total }) => total < 2],
    ["only in the initial state", ({ total }) => total > 0],
  ])("that is false %s fails a campaign and an exploration", (_, holds) => {
    expect(() => fuzz(counting(holds), { runs: 10, shrink: 1, out: false })).toThrow("VIOLATED limit");
    expect(() => explore(counting(holds), { out: false })).toThrow(
      expect.objectContaining({ invariant: "limit" }),
    );
  });
});

test("an error names the field that is not plain data", () => {
  const keep = () => {};
  expect(() => define(() => ({ rows: [{ at: new Date(0) }] }), keep)).toThrow("state.rows[0].at is a Date");
  const later = define(
    () => new Map(),
    (state) => void state.set("a", { keep }),
  );
  expect(() => run(later, 2)).toThrow('state.get("a").keep is a function');
  expect(() => define(Object, async () => {})).toThrow(ContractError);
});

describe("a large state", () => {
  const large = () => ({ rows: new Array(10_000).fill(0) });
  const put = ({ rows }, { id }) => void rows.push(id);

  test("is hashed rarely, and its snapshots are still compared with the log", () => {
    const settings = { log: "corfu", snapshotEvery: 20 * MILLISECOND };
    const system = define(large, put);
    const digests = [];
    const watched = (change) => ({
      ...system,
      check(view) {
        const checks = system.check(view);
        const observe = (at, observation) => {
          if (observation.kind === "command") digests.push(observation.digest);
          checks.observe(at, change(observation));
        };
        return { ...checks, observe };
      },
    });
    expect(
      run(
        watched((same) => same),
        200,
        { settings },
      ).violated,
    ).toEqual([]);
    expect(digests.length).toBeGreaterThan(500);
    expect(digests.filter((digest) => digest !== undefined).length).toBeLessThan(20);
    const mislabel = (seen) => (seen.kind === "kept" ? { ...seen, next: seen.next - 1 } : seen);
    expect(run(watched(mislabel), 50, { settings }).violated).toContain("snapshots");
  });

  test("that diverges after its last hash is reported at the end", () => {
    let calls = 0;
    const system = define(large, ({ rows }) => void rows.push(rows.length > 10_005 ? calls++ : 0));
    expect(run(system, 10).violated).toEqual(["agreed"]);
  });
});
