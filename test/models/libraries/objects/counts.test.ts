/** The log operations of uncontended BokiStore calls, compared with the counts of the released library. */

import { expect, test } from "vitest";
import type { FunctionSteps as Steps } from "../../../../models/functions/requests.ts";
import { openObjects } from "../../../../models/libraries/objects/objects.ts";
import type { Change } from "../../../../models/stores/documents.ts";
import { createWorld, type World } from "../driver.ts";

const add: Change = { change: "add", path: "n", by: 1 };

/** Counts the appends, `readPrev`s, tail checks and aux data writes of these steps alone. */
function costOf(world: World, steps: () => Steps<unknown>): number[] {
  const before = { ...world.counts };
  world.run(steps());
  return ["append", "readPrev", "checkTail", "setAuxData"].map(
    (op) => (world.counts[op] ?? 0) - (before[op] ?? 0),
  );
}

const get = (object: string) => () => openObjects().get(object);
const write = (object: string) => () => openObjects().write(object, add);

/** Objects that have been written and then read, so that their views are cached. */
function warmWorld(...objects: readonly string[]): World {
  const world = createWorld();
  for (const object of objects) {
    world.run(write(object)());
    world.run(get(object)());
  }
  return world;
}

test("a read costs one readPrev, plus one for each write without a cached view", () => {
  const world = warmWorld("a");
  expect(costOf(world, get("a"))).toEqual([0, 1, 0, 0]);
  expect(costOf(world, get("never written"))).toEqual([0, 1, 0, 0]);
  expect(
    costOf(world, function* () {
      const store = openObjects();
      yield* store.get("a");
      yield* store.get("a", "n");
    }),
  ).toEqual([0, 1, 0, 0]);
  for (const unread of [1, 2, 5]) {
    for (let i = 0; i < unread; i++) world.run(transfer(["a"])());
    // The committers have already cached their outcomes.
    expect(costOf(world, get("a"))).toEqual([0, unread + 1, 0, unread]);
  }
});

test("a write costs an append and one readPrev, or two if the previous write was never read", () => {
  const world = warmWorld("a");
  expect(costOf(world, write("a"))).toEqual([1, 1, 0, 0]);
  expect(costOf(world, write("a"))).toEqual([1, 2, 0, 1]);
  expect(costOf(world, write("a"))).toEqual([1, 2, 0, 1]);
});

function transfer(objects: readonly string[], meanwhile: () => Steps<unknown> = function* () {}) {
  return function* (): Steps<boolean> {
    const transaction = yield* openObjects().begin();
    for (const object of objects) transaction.write(object, add);
    yield* meanwhile();
    return yield* transaction.commit();
  };
}

test("a transaction costs two appends, and one readPrev per object and per concurrent write", () => {
  const objects = ["a", "b", "c"];
  const world = warmWorld(...objects, "d");
  expect(costOf(world, () => openObjects().begin())).toEqual([1, 0, 0, 0]);
  expect(costOf(world, () => openObjects().snapshot())).toEqual([0, 0, 1, 0]);
  expect(costOf(world, transfer(objects))).toEqual([2, 3, 0, 1]);
  // A concurrent commit to another object causes no conflict and no extra read.
  expect(costOf(world, transfer(["a"], transfer(["d"])))).toEqual([4, 2, 0, 2]);
  // The first conflict ends the search.
  world.run(get("a")());
  expect(costOf(world, transfer(objects, write("a")))).toEqual([3, 1 + 1, 0, 1]);
  expect(
    costOf(world, function* () {
      yield* (yield* openObjects().begin()).abort();
    }),
  ).toEqual([2, 0, 0, 0]);
});

test("a reader computes a commit's missing outcome, with one readPrev per object in the write set", () => {
  const world = warmWorld("a", "b");
  // As if its client had died before it could attach the outcome.
  const steps = transfer(["a", "b"])();
  let step = steps.next();
  let appends = 0;
  const run = world.begin(
    (function* () {
      while (appends < 2 && step.done !== true) {
        if (step.value.op === "append") appends++;
        step = steps.next(yield step.value as never);
      }
    })(),
  );
  world.finish();
  expect(run.state).toBe("ended");
  expect(costOf(world, get("a"))).toEqual([0, 2 + 2, 0, 2]);
  expect(costOf(world, get("b"))).toEqual([0, 2, 0, 1]);
});

test("invalid use of the API throws a user code error", () => {
  const endedTwice = function* (): Steps<boolean> {
    const transaction = yield* openObjects().begin();
    transaction.write("a", add);
    yield* transaction.commit();
    return yield* transaction.commit();
  };
  expect(() => createWorld().run(endedTwice())).toThrow("committed or aborted");
  const refused = write("a")();
  refused.next(); // The CPU work of encoding the record.
  refused.next({ output: undefined });
  const answer = { outcome: "badArguments", seqnum: 0, record: undefined, aux: undefined } as const;
  expect(() => refused.next(answer)).toThrow(/\d+ bytes and \d+ tags/);
});
