/**
 * Queues with crashing producers and consumers, on a log that reorders replies, has lagging indexes and loses
 * aux data.
 */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { all, append, RequestError } from "../../../../api/functions.ts";
import type { LogRequest, LogResult, RequestResult } from "../../../../models/boki/client/log-api.ts";
import type { FunctionSteps } from "../../../../models/functions/requests.ts";
import {
  type Popped,
  pop,
  popWaiting,
  push,
  type QueueMutation,
  UNSEEN,
} from "../../../../models/libraries/queue/queue.ts";
import type { QueueTags } from "../../../../models/libraries/queue/replay.ts";
import {
  openQueue,
  popFrom,
  pushTo,
  type ShardedQueue,
  shardTags,
} from "../../../../models/libraries/queue/shards.ts";
import { type VacuumMutation, vacuum } from "../../../../models/libraries/queue/vacuum.ts";
import { createWorld } from "../driver.ts";
import { type Seen, takenByPops, violated, watched } from "./checks.ts";

const QUEUES: readonly QueueTags[] = [shardTags(1, 0), shardTags(1, 1)];

/** Enough pops to drain any queue here. With some injected bugs, a queue never appears empty. */
const POPS_MAX = 100;

interface Bugs {
  readonly consumer?: QueueMutation;
  readonly vacuum?: VacuumMutation;
  /** Q7: a producer starts its next push without waiting for the previous one. */
  readonly producer?: "doesNotWait";
}

interface Play {
  readonly consumers: number;
  readonly messages: number;
  readonly pops: number;
  readonly vacuums: number;
  readonly crash: boolean;
}

function* produce(producer: number, messages: number, bug: Bugs["producer"]): FunctionSteps<void> {
  for (let number = 0; number < messages; number++) {
    const tags = QUEUES[number % 3 === 2 ? 1 : 0]!;
    if (bug === undefined) yield* push(tags, 100, { producer, number });
    else {
      const { queue, pushes } = tags;
      yield* all([number++, number].map((each) => append([queue, pushes], 100, { producer, number: each })));
    }
  }
}

/** Pops from a queue and records the result. */
function* consume(tags: QueueTags, pops: number, seen: Seen[], bug: Bugs["consumer"]): FunctionSteps<void> {
  let view = UNSEEN;
  for (let empty = 0, i = 0; pops > 0 ? i < pops : empty < 2 && i < POPS_MAX; i++) {
    const each: Seen = { tags, own: undefined, state: "open", popped: undefined };
    seen.push(each);
    const note = ({ op }: LogRequest, result: RequestResult) => {
      if (op === "append") each.own = (result as { seqnum: number }).seqnum;
    };
    try {
      const result = yield* watched(pop(tags, view, bug), note);
      ({ view } = result);
      each.popped = result.popped;
      each.state = "given";
      if (result.popped === undefined) empty++;
    } catch (error) {
      // The pop was too slow, and its message is lost.
      if (!(error instanceof RequestError)) throw error;
      view = UNSEEN;
    }
  }
}

function* clean(vacuums: number, bug: Bugs["vacuum"]): FunctionSteps<void> {
  const options = { restNanos: 0, ...(bug && { mutation: bug }) };
  for (let i = 0; i < vacuums; i++) for (const tags of QUEUES) yield* vacuum(tags, options);
}

function play({ consumers, messages, pops, vacuums, crash }: Play, draws: Iterator<number>, bugs: Bugs = {}) {
  let draining = false;
  // Indexes stop lagging for the final drain.
  const choose = (count: number) => (draining ? count - 1 : draws.next().value % count);
  let crashing = false;
  const world = createWorld({
    isIndexLate: true,
    choose,
    keepsAux: () => choose(4) > 0,
    crashes: () => crashing && choose(40) === 0,
  });
  const seen: Seen[] = [];
  crashing = crash;
  for (let i = 0; i < 2; i++) world.begin(produce(i, messages, bugs.producer));
  for (let i = 0; i < consumers; i++)
    world.begin(consume(QUEUES[i % QUEUES.length]!, pops, seen, bugs.consumer));
  world.begin(clean(vacuums, bugs.vacuum));
  world.finish();
  crashing = false;
  draining = true;
  // Consumers that do not crash drain the rest.
  for (const tags of QUEUES) world.run(consume(tags, 0, seen, bugs.consumer));
  return { violated: [...violated(world.records, QUEUES, seen)].sort(), seen, world };
}

const plays = fc.record({
  consumers: fc.integer({ min: 2, max: 4 }),
  messages: fc.integer({ min: 2, max: 8 }),
  pops: fc.integer({ min: 1, max: 8 }),
  vacuums: fc.integer({ min: 0, max: 4 }),
  crash: fc.boolean(),
});
const draws = () => fc.infiniteStream(fc.nat(1_000_000));

test("all invariants hold with concurrent producers, consumers and vacuums that crash", () => {
  let trimmed = 0;
  let failed = 0;
  fc.assert(
    fc.property(plays, draws(), (each, drawn) => {
      const { violated, seen, world } = play(each, drawn);
      expect(violated).toEqual([]);
      if ((world.counts.trim ?? 0) > 0) trimmed++;
      if (seen.some(({ state }) => state === "open")) failed++;
    }),
    { numRuns: 400 },
  );
  expect(trimmed).toBeGreaterThan(50);
  expect(failed).toBeGreaterThan(20);
});

describe("each injected bug violates its invariant:", () => {
  test.each<[string, Bugs]>([
    ["Q1", { consumer: "takesTwo" }],
    ["Q2", { consumer: "answersFromCache" }],
    ["Q3", { consumer: "answersFromCache" }],
    ["Q4", { consumer: "newestFirst" }],
    ["Q4", { consumer: "attachesBefore" }],
    ["Q5", { consumer: "seesItself" }],
    ["Q6", { consumer: "takesAny" }],
    ["Q7", { producer: "doesNotWait" }],
    ["Q1", { vacuum: "trimsToTail" }],
    ["Q1", { vacuum: "leavesNothing" }],
    ["Q4", { vacuum: "trimsAtOnce" }],
  ])("%s, %o", (invariant, bugs) => {
    const found = fc.check(
      fc.property(plays, draws(), (each, drawn) => !play(each, drawn, bugs).violated.includes(invariant)),
      { numRuns: 3_000, endOnFailure: true },
    );
    expect(found.failed).toBe(true);
  });
});

test.each<[string, QueueMutation | undefined, boolean]>([
  ["detects the trim and loses its message", undefined, true],
  ["would get the wrong message without that check", "trustsTrimmed", false],
])("a consumer that pops while the queue is vacuumed three times %s", (_, bug, notices) => {
  const world = createWorld({ keepsAux: () => false });
  const [tags] = QUEUES;
  for (let number = 0; number < 3; number++) world.run(push(tags!, 100, { producer: 0, number }));
  const slow = world.begin(pop(tags!, UNSEEN, bug));
  while (world.records.length < 4) world.step();
  const taken = world.run(pop(tags!, UNSEEN)).popped;
  for (let i = 0; i < 3; i++) world.run(vacuum(tags!, { restNanos: 0 }));
  world.finish();
  expect(taken?.record.value).toEqual({ producer: 0, number: 1 });
  expect(slow.error).toEqual(notices ? expect.any(RequestError) : undefined);
  if (!notices) expect((slow.output as Popped).popped?.record.value).not.toEqual({ producer: 0, number: 0 });
});

/**
 * Pushes after a blocking consumer has taken the given number of steps. Returns whether every later blocking
 * read found the message (Q8).
 */
function pushAfter(steps: number, bug?: QueueMutation) {
  const world = createWorld();
  const [tags] = QUEUES;
  const blocked: boolean[] = [];
  const waiting = world.begin(
    watched(popWaiting(tags!, UNSEEN, 200, bug), ({ op }, result) => {
      if (op === "readNextBlock") blocked.push((result as LogResult).outcome === "ok");
    }),
  );
  for (let i = 0; i < steps; i++) world.step();
  const before = world.counts.readNextBlock ?? 0;
  world.run(push(tags!, 100, "work"));
  world.finish();
  return {
    value: (waiting.output as Popped).popped?.record.value,
    woken: !blocked.slice(before).includes(false),
  };
}

test("a blocking pop is woken by a message, whenever it arrives (Q8)", () => {
  const moments = Array.from({ length: 30 }, (_, steps) => steps);
  expect(moments.map((steps) => pushAfter(steps))).toEqual(
    moments.map(() => ({ value: "work", woken: true })),
  );
  expect(moments.every((steps) => pushAfter(steps, "waitsFromTail").woken)).toBe(false);
  const world = createWorld();
  expect(world.run(popWaiting(QUEUES[0]!, UNSEEN, 50)).popped).toBeUndefined();
});

test("a round-robin consumer drains all shards, unlike consumers pinned to some of them (Q9)", () => {
  fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 6 }),
      fc.integer({ min: 0, max: 20 }),
      draws(),
      (shards, count, drawn) => {
        const world = createWorld({ choose: (options) => drawn.next().value % options });
        let own: ShardedQueue = world.run(openQueue(1, shards));
        for (let i = 0; i < count; i++) own = world.run(pushTo(own, 100, i));
        // A separate client, with a different shard order.
        let others = world.run(openQueue(1, shards));
        const taken: unknown[] = [];
        for (let more = true; more;) {
          const { queue, popped } = world.run(popFrom(others));
          others = queue;
          more = popped !== undefined;
          if (more) taken.push(popped!.record.value);
        }
        expect(taken.toSorted((a, b) => Number(a) - Number(b))).toEqual(
          Array.from({ length: count }, (_, i) => i),
        );
        if (shards === 1) expect(taken).toEqual(taken.toSorted((a, b) => Number(a) - Number(b)));
        const left = [...takenByPops(world.records, shardTags(1, 0)).values()].filter(
          (push) => push !== undefined,
        );
        // A consumer of the first shard gets only that shard's messages.
        if (shards > 1 && count >= shards) expect(left.length).toBeLessThan(count);
      },
    ),
    { numRuns: 100 },
  );
});
