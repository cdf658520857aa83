/** The order and the isolation of writes, in schedules that are constructed or swept. */

import { afterEach, describe, expect, test, vi } from "vitest";
import type { WorkflowSettings } from "../../../../models/functions/workflow-settings.ts";
import { latestRow } from "../../../../models/libraries/workflows/effect-checks.ts";
import { inEnvelope, TransactionAborted } from "../../../../models/libraries/workflows/invocation.ts";
import type { LockRecord } from "../../../../models/libraries/workflows/locks.ts";
import { drawsOf } from "./random-trial.ts";
import { type Body, createWorkflows } from "./workflows.ts";

const LIBRARIES = ["bokiflow", "beldi"] as const;
type World = ReturnType<typeof createWorkflows>;

const valueIn = (world: World, key = "a") => latestRow(world.tables, "t", key)?.V;
const ONE_INSTANCE = inEnvelope({
  instance: 123_456,
  caller: undefined,
  isAsync: false,
  part: undefined,
  input: 0,
});

afterEach(() => void vi.restoreAllMocks());

/**
 * Starts `F.Slow` and stalls it after each possible number of events, while `meanwhile` runs. The default
 * scheduler runs the newest event first, so the stalled execution continues last.
 */
function sweep<Outcome>(
  bodies: Record<string, Body>,
  settings: Partial<WorkflowSettings>,
  meanwhile: (world: World) => Outcome,
): { world: World; outcome: Outcome }[] {
  const worlds = [];
  for (let events = 0; ; events++) {
    const world = createWorkflows(bodies, settings);
    const slow = world.call("F.Slow", ONE_INSTANCE);
    for (let i = 0; i < events; i++) world.step();
    if (slow.state !== "running") return worlds;
    const outcome = meanwhile(world);
    world.finish();
    worlds.push({ world, outcome });
  }
}

function complete(world: World, method: string, value?: unknown): unknown {
  const run = world.call(method, value);
  while (run.state === "running") world.step();
  return run.output;
}

describe.for([{ library: "bokiflow" }, { library: "beldi" }, { lostWrites: true }] as const)(
  "%o",
  (settings) => {
    const isCorrect = !("lostWrites" in settings);

    test("a write survives a concurrent write that needs the item to be absent", () => {
      const bodies: Record<string, Body> = {
        "F.Slow": (flow) => flow.write("t", "a", "closed"),
        "F.Open": (flow) => flow.write("t", "a", "open", { is: "absent" }),
      };
      const runs = sweep(bodies, settings, (world) => complete(world, "F.Open"));
      expect(runs.every(({ world }) => valueIn(world) === "closed")).toBe(isCorrect);
    });

    test("a slow execution does not apply a write whose condition has failed", () => {
      const bodies: Record<string, Body> = {
        *"F.Slow"(flow) {
          yield* flow.write("t", "a", "late", { is: "present" });
          yield* flow.change("t", "a", { add: { n: 1 } });
        },
      };
      const runs = sweep(bodies, settings, (world) => complete(world, "F.Slow", ONE_INSTANCE));
      expect(runs.every(({ world }) => valueIn(world) !== "late")).toBe(isCorrect);
    });
  },
);

describe.for(LIBRARIES)("on %s", (library) => {
  const set = (flow: Parameters<Body>[0], state: unknown) => flow.change("t", "a", { set: { state } });

  test.for([
    [false, "final"],
    [true, "draft"],
  ] as const)("with calleesCommitLast %s, a caller's later write leaves %s", ([calleesCommitLast, state]) => {
    const bodies: Record<string, Body> = {
      "F.Root": (flow) =>
        flow.transaction(function* () {
          yield* flow.call("F.Set", "draft");
          yield* set(flow, "final");
        }),
      "F.Set": set,
    };
    const world = createWorkflows(bodies, { library, calleesCommitLast });
    complete(world, "F.Root");
    expect(valueIn(world)).toEqual({ state });
  });

  test("a scan sees each item once while it is written, and no item without a value", () => {
    const bodies: Record<string, Body> = {
      *"F.Slow"(flow) {
        yield* flow.write("t", "refused", 0, { is: "present" });
        for (const value of [1, 2, 3]) yield* flow.write("t", "a", value);
      },
      "F.Scan": (flow) => flow.scan("t"),
    };
    const runs = sweep(bodies, { library, rowCapacity: 1 }, (world) => complete(world, "F.Scan"));
    const seen = new Set(runs.map(({ outcome }) => JSON.stringify(outcome)));
    expect([...seen]).toEqual(["[]", "[1]", "[2]", "[3]"]);
  });

  test("a scan causes a warning only in a transaction, also in a callee", () => {
    const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    const bodies: Record<string, Body> = {
      "F.Root": (flow) => flow.transaction(() => flow.call("F.Scan")),
      "F.Scan": (flow) => flow.scan(`audited by ${library}`),
    };
    const world = createWorkflows(bodies, { library });
    complete(world, "F.Scan");
    expect(warn).not.toHaveBeenCalled();
    expect(complete(world, "F.Root")).toEqual([]);
    expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining("not isolated"), "BokisimWarning");
  });
});

describe("a BokiFlow transaction", () => {
  test("keeps a lock until the last of its concurrent callees has written", () => {
    const bodies: Record<string, Body> = {
      "F.Root": (flow) => flow.transaction(() => flow.callAll([["F.Set"], ["F.Set"]])),
      "F.Set": (flow) => flow.write("t", "a", 1),
    };
    for (let seed = 0; seed < 20; seed++) {
      const onUpdate = () => {
        const records = world.records.map(({ value }) => value as LockRecord);
        expect(records.filter(({ item, holder }) => item !== undefined && holder === undefined)).toEqual([]);
      };
      const world: World = createWorkflows(bodies, {}, { choose: drawsOf(seed), onUpdate });
      complete(world, "F.Root");
      expect(valueIn(world)).toBe(1);
    }
  });

  test.for([false, true])("has one outcome if only some executions get a lock; gives up: %s", (givesUp) => {
    const bodies: Record<string, Body> = {
      *"F.Root"(flow) {
        for (const key of ["a", "b"])
          yield* flow.transaction(function* () {
            yield* flow.change("t", `own ${key}`, { add: { n: 1 } });
            yield* flow.change("t", key, { add: { n: 1 } });
            if (givesUp && key === "a") throw new TransactionAborted();
          });
        yield* flow.write("t", "done", true);
      },
      "F.Rival": (flow) => flow.transaction(() => flow.read("t", "a")),
    };
    for (let seed = 0; seed < 60; seed++) {
      const draw = drawsOf(seed);
      const world = createWorkflows(bodies, {}, { choose: draw });
      for (const method of ["F.Rival", "F.Root", "F.Root", "F.Root"]) {
        world.call(method, method === "F.Root" ? ONE_INSTANCE : undefined);
        for (let events = draw(30); events > 0; events--) world.step();
      }
      world.finish();
      expect([valueIn(world, "b"), valueIn(world, "done")]).toEqual([{ n: 1 }, true]);
    }
  });
});
