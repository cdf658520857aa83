/** BokiStore with garbage collection, against a run without it and against a replay of the untrimmed log. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { append, readNext, trim } from "../../../../models/boki/client/log-api.ts";
import { withCollection } from "../../../../models/functions/collection-settings.ts";
import { Overtaken, readLive } from "../../../../models/libraries/collected-log.ts";
import { OBJECT_COLLECTION_BUGS } from "../../../../models/libraries/collection-mutations.ts";
import { violatedInvariants } from "../../../../models/libraries/objects/checks.ts";
import { act, OBJECTS } from "../../../../models/libraries/objects/clients.ts";
import { openObjects } from "../../../../models/libraries/objects/objects.ts";
import { FIRST } from "../../../../models/libraries/queue/log.ts";
import { createWorld } from "../driver.ts";
import { drawsOf } from "../workflows/random-trial.ts";
import { anySettings, collectorsIn, EAGER, stalling } from "./collectors.ts";

const ONE_MORE = { change: "add", path: "n", by: 1 } as const;

function collected(settings, options = { keepsAux: () => false }) {
  const world = createWorld(options);
  return {
    world,
    run: (steps) => world.run(withCollection(settings, steps)),
    collectors: settings && collectorsIn(world, settings),
  };
}

/** Runs clients and collectors concurrently, with stalls, crashes, lagging indexes and lost aux data. */
function concurrently(seed, settings) {
  const draw = drawsOf(seed);
  let hasFaults = true;
  const { world, run, collectors } = collected(settings, {
    choose: draw,
    next: stalling(draw, [1, 8, 40][seed % 3]),
    isIndexLate: () => hasFaults,
    keepsAux: () => seed % 2 === 0 && draw(2) === 0,
    crashes: () => hasFaults && draw(400) === 0,
  });
  const witness = { next: 0, seen: [] };
  const some = () => [...new Set([OBJECTS[draw(3)], OBJECTS[draw(3)]])];
  const change = (reads = some()) => ({ does: "change", reads, writes: some(), meanwhile: [] });
  const actions = [
    change,
    change,
    () => change([]),
    () => ({ does: "push", object: some()[0] }),
    () => ({ does: "add" }),
    () => ({ does: "look", reads: some() }),
  ];
  const latest = [];
  for (let i = 0; i < 80; i++) {
    const object = OBJECTS[draw(3)];
    if (draw(2) === 0) collectors.startOne(draw);
    else if (draw(4) === 0)
      latest.push([object, world.begin(withCollection(settings, openObjects().get(object)))]);
    else world.begin(withCollection(settings, act([actions[draw(actions.length)]()], {}, witness)));
    for (let steps = draw(80); steps > 0; steps--) world.step();
  }
  world.finish();
  hasFaults = false;
  for (const [object, { state, output }] of latest)
    if (state === "ended")
      witness.seen.push({ kind: "read", begun: undefined, documents: { [object]: output } });
  collectors.run(30);
  run(act([change(OBJECTS), { does: "add" }], {}, witness));
  const log = world.records.map(({ value }, i) => ({ seqnum: FIRST + i, value }));
  return {
    violated: [...violatedInvariants(log, witness.seen)],
    failedLatestReads: latest.filter(([, { state }]) => state === "failed").length,
    liveWrites: world.live().filter(({ value }) => "writes" in value).length,
  };
}

describe("with concurrent clients and faults", () => {
  test("every result follows from the untrimmed log, and all old writes are trimmed in the end", () => {
    fc.assert(
      fc.property(fc.nat(), anySettings, (seed, settings) => {
        expect(concurrently(seed, settings)).toEqual({ violated: [], failedLatestReads: 0, liveWrites: 2 });
      }),
      { numRuns: 150 },
    );
  });

  test.each(Object.keys(OBJECT_COLLECTION_BUGS))("that property finds %s", (bug) => {
    const seeds = [...Array(300).keys()];
    expect(seeds.some((seed) => concurrently(seed, { ...EAGER, bug }).violated.length > 0)).toBe(true);
  });
});

test("a script of open transactions, snapshots and old handles has the same results as without collection", () => {
  const step = fc.record({
    does: fc.constantFrom(
      "write",
      "refresh",
      "load",
      "begin",
      "snapshot",
      "read",
      "commit",
      "collect",
      "collect",
    ),
    slot: fc.nat(1),
    objects: fc.uniqueArray(fc.constantFrom("a", "b", "lock a", "committed"), { minLength: 1, maxLength: 3 }),
  });
  function resultsOf(script, settings, keepsAux) {
    const { run, collectors } = collected(settings, { keepsAux: () => keepsAux });
    const handles = [openObjects(), openObjects()];
    const open = [];
    return script.map(({ does, slot, objects }, i) => {
      const [handle, own] = [handles[slot], open[slot]];
      if (does === "write") return run(handle.write(objects[0], ONE_MORE));
      if (does === "refresh") return run(handle.refresh(objects[0]));
      if (does === "load") run(handle.load(Object.fromEntries(objects.map((name) => [name, { n: i }]))));
      if (does === "begin" || does === "snapshot") open[slot] = run(handle[does]());
      if (does === "collect") collectors?.run();
      if (does === "commit" && own?.commit) {
        open[slot] = undefined;
        for (const name of objects) own.write(name, ONE_MORE);
        return run(own.commit());
      }
      try {
        return does === "read" && own && run(own.get(objects[0]));
      } catch (error) {
        return error;
      }
    });
  }
  fc.assert(
    fc.property(
      fc.array(step, { minLength: 20, maxLength: 80, size: "max" }),
      anySettings,
      fc.boolean(),
      (script, settings, keepsAux) => {
        const expected = resultsOf(script, undefined, keepsAux);
        const results = resultsOf(script, settings, keepsAux);
        // Only the read of an expired snapshot may differ, by failing.
        expect(results.map((each, i) => (each instanceof Overtaken ? expected[i] : each))).toEqual(expected);
      },
    ),
    { numRuns: 150 },
  );
});

test.each([200, 1_000])(
  "a snapshot can read for its lifetime of %i, and then fails cleanly",
  (snapshotLifetimeNanos) => {
    const { world, run, collectors } = collected(
      { ...EAGER, snapshotLifetimeNanos },
      { keepsAux: () => false, crashes: () => false },
    );
    run(openObjects().write("a", ONE_MORE));
    const [early, late] = [run(openObjects().snapshot()), run(openObjects().snapshot())];
    const taken = world.boundaries();
    run(openObjects().write("a", ONE_MORE));
    while (world.boundaries() < taken + snapshotLifetimeNanos - 80) collectors.run();
    expect(run(early.get("a"))).toEqual({ n: 1 });
    collectors.run(30);
    expect(() => run(late.get("a"))).toThrow(Overtaken);
  },
);

test("roles that keep failing trim an idle object's records, but not before a snapshot's lifetime has ended", () => {
  const varied = fc.record({
    collectors: fc.integer({ min: 1, max: 3 }),
    checkpointAfterNanos: fc.constantFrom(0, 1_500),
    snapshotLifetimeNanos: fc.constantFrom(1_000, 3_000),
  });
  const pattern = fc.record({
    period: fc.integer({ min: 1, max: 6 }),
    stride: fc.integer({ min: 1, max: 2 }),
  });
  fc.assert(
    fc.property(varied, pattern, (settings, { period, stride }) => {
      const options = { keepsAux: () => false, crashes: () => false };
      const { world, run, collectors } = collected({ ...EAGER, ...settings }, options);
      let rounds = 0;
      function runUntil(time) {
        while (world.boundaries() < time) {
          if (rounds++ % period === 0)
            for (let role = 0; role <= settings.collectors; role += stride) collectors.fail(role);
          collectors.run();
        }
      }
      run(openObjects().write("a", ONE_MORE));
      runUntil(500);
      const snapshots = Array.from({ length: 40 }, () => run(openObjects().snapshot()));
      const taken = world.boundaries();
      run(openObjects().write("a", ONE_MORE));
      while (world.boundaries() < taken + settings.snapshotLifetimeNanos - 500) {
        expect(run(snapshots.pop().get("a"))).toEqual({ n: 1 });
        runUntil(world.boundaries() + 100);
      }
      runUntil(taken + 4 * (settings.checkpointAfterNanos + settings.snapshotLifetimeNanos));
      expect(world.live().filter(({ value }) => "writes" in value)).toEqual([]);
      expect(run(openObjects().get("a"))).toEqual({ n: 2 });
    }),
    { seed: 1, numRuns: 40 },
  );
});

test("an object gets a checkpoint at its 32nd record", () => {
  const { world, run, collectors } = collected({ ...EAGER, checkpointAfterNanos: Infinity });
  for (let i = 0; i < 70; i++) {
    run(openObjects().write("a", ONE_MORE));
    collectors.run();
  }
  expect(world.records.flatMap(({ value }) => value.document?.n ?? [])).toEqual([32, 64]);
});

test.each([[[7]], [[7, 8]]])(
  "the application's record with the tags %j stays until the application trims it",
  (tags) => {
    const { world, run, collectors } = collected(EAGER);
    const seqnum = run(append(tags, 10, { store: "write", writes: [] }));
    run(openObjects().write("a", ONE_MORE));
    for (const tag of tags) {
      collectors.run(20);
      expect(run(readNext(tag, 0)).seqnum).toBe(seqnum);
      expect(collectors.memories[0].blockingTag).toBe(tag);
      // Checkpoints do not pile up while the trim is held back.
      expect(world.live().length).toBeLessThan(8);
      run(trim(tag, seqnum + 1));
    }
    collectors.run(3);
    expect(world.live().filter(({ value }) => "writes" in value)).toEqual([]);
    expect(run(openObjects().get("a"))).toEqual({ n: 1 });
  },
);

test("a record without a tag is never trimmed", () => {
  const { run, collectors } = collected(EAGER);
  run(openObjects().write("a", ONE_MORE));
  const seqnum = run(append([], 10));
  collectors.run(20);
  expect(run(readNext(0, 0)).seqnum).toBe(seqnum);
});

test("a read is retried if its record is deleted between the index lookup and the fetch", () => {
  const steps = withCollection(
    EAGER,
    (function* () {
      return yield* readLive(readNext, 7, 0);
    })(),
  );
  const first = steps.next();
  expect(steps.next({ outcome: "trimmed" })).toEqual(first);
  expect(steps.next({ outcome: "empty" })).toEqual({ done: true, value: undefined });
});
