import { describe, expect, test } from "vitest";
import { defineStateMachine } from "../../../../models/public/define-state-machine.ts";
import { ContractError } from "../../../../sim/processes/step-errors.ts";
import { MILLISECOND } from "../../../../sim/units.ts";
import { runLog } from "../../logs/log-run.ts";

const define = (initial, apply, input = ({ id }) => ({ id, uses: 0 })) =>
  defineStateMachine({
    name: "shelf",
    summary: "A test machine",
    initial,
    commands: { put: { description: "Put.", input, apply } },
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
