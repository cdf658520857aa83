import fc from "fast-check";
import { expect, test } from "vitest";
import { append, RequestError, readNext } from "../../../models/boki/client/log-api.ts";
import { all, ask, call, callAsync, type FunctionSteps } from "../../../models/functions/requests.ts";
import type { CommandArguments } from "../../../models/stores/items.ts";
import { createWorld, itemStore } from "./driver.ts";

const counter = { table: "counts", key: "a" };
function* add(): FunctionSteps<unknown> {
  const question: CommandArguments["update"] = { ...counter, add: { n: 1 } };
  yield* append([7], 10);
  yield* ask("items", "update", question);
  return yield* ask("items", "get", counter);
}

test("by default, effects run sequentially and are counted", () => {
  const { answer, tables } = itemStore();
  const world = createWorld({
    methods: {
      "F.Add": add,
      *"F.All"() {
        yield* callAsync("F.Add");
        return yield* all([call("F.Add"), call("F.Add")]);
      },
    },
    stores: { items: answer },
  });
  const run = world.call("F.All");
  world.finish();
  expect(run.output).toEqual([{ n: 1 }, { n: 2 }]);
  expect(tables.get("counts")?.get("a")?.get("")).toEqual({ n: 3 });
  expect(world.counts).toEqual({ callAsync: 1, call: 2, append: 3, update: 3, get: 3 });
});

test("a call can crash before or after each effect, and its caller sees the failure", () => {
  const outcomes = [0, 1, 2, 3, 4, 5, 6, 7].map((at) => {
    const { answer, tables } = itemStore();
    const world = createWorld({
      methods: {
        "F.Add": add,
        *"F.Try"() {
          try {
            return yield* call("F.Add");
          } catch (error) {
            if (error instanceof RequestError) return "crashed";
            throw error;
          }
        },
      },
      stores: { items: answer },
      crashes: (boundary, { method }) => method === "F.Add" && boundary === at,
    });
    const run = world.call("F.Try");
    world.finish();
    return [run.output, world.records.length, tables.size];
  });
  const whole = [{ n: 1 }, 1, 1];
  // Boundary 0 is the call itself. The others come before and after the append, the update and the get.
  expect(outcomes).toEqual([
    whole,
    ["crashed", 0, 0],
    ["crashed", 1, 0],
    ["crashed", 1, 0],
    ["crashed", 1, 1],
    ["crashed", 1, 1],
    ["crashed", 1, 1],
    whole,
  ]);
});

test("a lagging index may miss other calls' appends, but never a record that the call has seen", () => {
  const missed = new Set<boolean>();
  fc.assert(
    fc.property(fc.infiniteStream(fc.nat()), (draws) => {
      const choose = (options: number) => draws.next().value % options;
      const world = createWorld({ isIndexLate: true, choose });
      world.run(append([1], 10));
      world.run(
        (function* () {
          missed.add((yield* readNext(1, 0)) === undefined);
          const own = yield* append([2], 10);
          expect((yield* readNext(1, 0))?.seqnum).toBeLessThan(own);
          expect((yield* readNext(2, 0))?.seqnum).toBe(own);
        })(),
      );
    }),
    { numRuns: 20 },
  );
  expect(missed).toEqual(new Set([true, false]));
});
