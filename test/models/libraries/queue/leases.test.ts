/** Leased queues with slow and crashing consumers, on a log that reorders replies. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { RequestError, sleep } from "../../../../api/functions.ts";
import type { Seqnum } from "../../../../models/boki/protocol/identifiers.ts";
import type { LogRecord } from "../../../../models/boki/protocol/messages.ts";
import type { FunctionSteps } from "../../../../models/functions/requests.ts";
import {
  confirm,
  type LeaseMutation,
  NOTHING_LEASED,
  takeLeased,
  vacuumLeased,
} from "../../../../models/libraries/queue/leases.ts";
import { push } from "../../../../models/libraries/queue/queue.ts";
import { shardTags } from "../../../../models/libraries/queue/shards.ts";
import { createWorld } from "../driver.ts";
import { FIRST } from "./checks.ts";

const TAGS = shardTags(1, 0);
const MESSAGES = 6;
/** Measured in steps of the driver. */
const LEASE = 60;

interface Confirmed {
  readonly take: Seqnum;
  readonly message: Seqnum;
  readonly counts: boolean;
}

/** Computes from the log which lease held each message when it was confirmed. */
function confirmedIn(records: readonly LogRecord[]): { messages: Seqnum[]; takes: Seqnum[] } {
  const waiting: Seqnum[] = [];
  const leased = new Map<Seqnum, Seqnum>();
  const messages: Seqnum[] = [];
  const takes: Seqnum[] = [];
  records.forEach(({ tags, value }, i) => {
    const at = FIRST + i;
    if (tags.includes(TAGS.vacuums!)) return;
    if (tags.includes(TAGS.pushes)) {
      waiting.push(at);
      return;
    }
    const { queue, take = at } = value as { queue: string; take?: Seqnum };
    // Returned messages are older than all undelivered ones.
    waiting.sort((a, b) => a - b);
    if (queue === "take") {
      const message = waiting.shift();
      if (message !== undefined) leased.set(at, message);
      return;
    }
    const message = leased.get(take);
    if (message === undefined) return;
    leased.delete(take);
    if (queue === "return") waiting.push(message);
    else {
      messages.push(message);
      takes.push(take);
    }
  });
  return { messages, takes };
}

function* produce(): FunctionSteps<void> {
  for (let i = 0; i < MESSAGES; i++) yield* push(TAGS, 100, i);
}

function* consume(rounds: number, seen: Confirmed[], bug?: LeaseMutation): FunctionSteps<void> {
  let view = NOTHING_LEASED;
  for (let round = 0; round < rounds; round++) {
    try {
      const { view: next, taken } = yield* takeLeased(TAGS, view, LEASE, bug);
      view = next;
      yield* sleep(1);
      if (taken === undefined) continue;
      seen.push({
        take: taken.take,
        message: taken.entry.seqnum,
        counts: yield* confirm(TAGS, view, taken.take, bug),
      });
    } catch (error) {
      // The take was too slow, and the message will be returned.
      if (!(error instanceof RequestError)) throw error;
      view = NOTHING_LEASED;
    }
  }
}

function* clean(vacuums: number, bug?: LeaseMutation): FunctionSteps<void> {
  for (let i = 0; i < vacuums; i++) yield* vacuumLeased(TAGS, { restNanos: 0 }, bug);
}

interface Play {
  readonly consumers: number;
  readonly vacuums: number;
  readonly crash: boolean;
}

function play({ consumers, vacuums, crash }: Play, draws: Iterator<number>, bug?: LeaseMutation) {
  let draining = false;
  const choose = (count: number) => (draining ? count - 1 : draws.next().value % count);
  const world = createWorld({
    isIndexLate: true,
    choose,
    keepsAux: () => choose(4) > 0,
    crashes: () => crash && !draining && choose(25) === 0,
  });
  const seen: Confirmed[] = [];
  world.begin(produce());
  for (let i = 0; i < consumers; i++) world.begin(consume(6, seen, bug));
  world.begin(clean(vacuums, bug));
  world.finish();
  draining = true;
  world.run(consume(60, seen, bug));
  const { messages, takes } = confirmedIn(world.records);
  const pushed = world.records.flatMap(({ tags }, i) => (tags.includes(TAGS.pushes) ? [FIRST + i] : []));
  const violated = new Set<string>();
  if (pushed.some((message) => !messages.includes(message))) violated.add("L1");
  // If a consumer receives the wrong message, it confirms the leased message without processing it.
  if (seen.some(({ take, message }) => (messages[takes.indexOf(take)] ?? message) !== message))
    violated.add("L1");
  if (seen.some(({ take, counts }) => counts !== takes.includes(take))) violated.add("L2");
  return {
    violated: [...violated],
    returned: world.records.some(({ value }) => isReturn(value)),
  };
}

const isReturn = (value: unknown): boolean =>
  typeof value === "object" && value !== null && "queue" in value && value.queue === "return";

const plays = fc.record({
  consumers: fc.integer({ min: 1, max: 4 }),
  vacuums: fc.integer({ min: 0, max: 5 }),
  crash: fc.boolean(),
});
const draws = () => fc.infiniteStream(fc.nat(1_000_000));

test("a consumer crash loses no message, and exactly one confirmation succeeds per message", () => {
  let returned = 0;
  fc.assert(
    fc.property(plays, draws(), (each, drawn) => {
      const outcome = play(each, drawn);
      expect(outcome.violated).toEqual([]);
      if (outcome.returned) returned++;
    }),
    { numRuns: 300 },
  );
  expect(returned).toBeGreaterThan(50);
});

describe("each injected bug violates its invariant:", () => {
  test.each<[string, LeaseMutation]>([
    ["L1", "neverReturns"],
    ["L1", "trimsLeased"],
    ["L2", "trustsConfirmation"],
    ["L2", "confirmsReturned"],
  ])("%s, %s", (invariant, bug) => {
    const found = fc.check(
      fc.property(plays, draws(), (each, drawn) => !play(each, drawn, bug).violated.includes(invariant)),
      { numRuns: 1_000, endOnFailure: true },
    );
    expect(found.failed).toBe(true);
  });
});
