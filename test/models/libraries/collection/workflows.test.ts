/** BokiFlow with garbage collection, under stalls, crashes and duplicates that arrive after any trim. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { WORKFLOW_COLLECTION_BUGS } from "../../../../models/libraries/collection-mutations.ts";
import { FIRST } from "../../../../models/libraries/queue/log.ts";
import { inEnvelope } from "../../../../models/libraries/workflows/invocation.ts";
import { drawsOf } from "../workflows/random-trial.ts";
import { createWorkflows } from "../workflows/workflows.ts";
import { anySettings, collectorsIn, EAGER, stalling } from "./collectors.ts";

const count = (flow, key) => flow.change("counts", key, { add: { n: 1 } });

const BODIES = {
  *Order(flow, item) {
    yield* count(flow, "orders");
    const isSold = yield* flow.transaction(function* () {
      // This lock is freed only by the end of the transaction.
      yield* flow.read("stock", `price ${item}`);
      const sold = yield* flow.call("Sell", item);
      yield* flow.write("stock", `last ${item}`, sold);
      return true;
    });
    yield* flow.callAsync("Mail", isSold ? `sold ${item}` : "refused");
    return isSold;
  },
  *Sell(flow, item) {
    const sold = ((yield* flow.read("stock", item)) ?? 0) + 1;
    yield* flow.write("stock", item, sold);
    return sold;
  },
  Mail: count,
};

/** The external calls that have logged their start, each with the input of a further execution. */
const startedIn = ({ records }) =>
  records.flatMap(({ value: { intent } }, i) =>
    intent?.begun && intent.begun.invocation.origin === undefined
      ? [inEnvelope({ ...intent.begun.invocation, origin: FIRST + i })]
      : [],
  );

function expectExactlyOnce(seed, collection) {
  const draw = drawsOf(seed);
  let hasFaults = true;
  const world = createWorkflows(
    BODIES,
    { restartAfterNanos: 0 },
    {
      collection,
      choose: draw,
      next: stalling(draw, [1, 20, 200][seed % 3]),
      isIndexLate: () => hasFaults,
      crashes: () => hasFaults && draw(500) === 0,
    },
  );
  const collectors = collectorsIn(world, collection);
  for (let i = 0; i < 60; i++) {
    const choice = draw(10);
    const started = startedIn(world);
    if (choice < 2) world.call("Order", draw(2));
    else if (choice < 3) world.call("Restarter.Run");
    else if (choice < 4 && started.length > 0) world.call("Order", started[draw(started.length)]);
    else collectors.startOne(draw);
    for (let steps = draw(300); steps > 0; steps--) world.step();
  }
  world.finish();
  hasFaults = false;
  const finished = (method, input) => {
    const run = world.call(method, input);
    world.finish();
    return run;
  };
  for (let rounds = 0; finished("Restarter.Run").output > 0; rounds++) expect(rounds).toBeLessThan(10);
  collectors.run(30);
  expect(world.live().filter(({ value }) => "step" in value || "intent" in value)).toEqual([]);
  for (const late of startedIn(world)) expect(finished("Order", late).state).toBe("failed");
  // No lock outlives the trimmed record of its transaction's end.
  for (const item of [0, 1]) expect(finished("Order", item).output).toBe(true);

  const stored = (table, key) => world.tables.get(table).get(key)?.get("").V;
  const [orders, refused, ...sold] = ["orders", "refused", "sold 0", "sold 1"].map(
    (key) => stored("counts", key)?.n ?? 0,
  );
  expect(orders).toBe(startedIn(world).length);
  expect(refused + sold[0] + sold[1]).toBe(orders);
  expect(["0", "1", "last 0", "last 1"].map((key) => stored("stock", key))).toEqual([...sold, ...sold]);
}

test("every effect happens once, every step is trimmed in the end, and a later execution fails", () => {
  fc.assert(fc.property(fc.nat(), anySettings, expectExactlyOnce), { numRuns: 100 });
});

test.each(Object.keys(WORKFLOW_COLLECTION_BUGS))("that property finds %s", (bug) => {
  expect(() => {
    for (let seed = 0; seed < 300; seed++) expectExactlyOnce(seed, { ...EAGER, bug });
  }).toThrow(/^expected /);
});

test("an execution within the lifetime returns the workflow's result", () => {
  const collection = { ...EAGER, executionLifetimeNanos: 2_000 };
  const world = createWorkflows(BODIES, {}, { collection });
  const collectors = collectorsIn(world, collection);
  const orderAfter = (rounds, input) => {
    collectors.run(rounds);
    const run = world.call("Order", input);
    world.finish();
    return run.output ?? run.error.message;
  };
  expect(orderAfter(0, 0)).toBe(true);
  expect(orderAfter(10, startedIn(world)[0])).toBe(true);
  expect(orderAfter(200, startedIn(world)[0])).toMatch(/executionLifetime/);
});
