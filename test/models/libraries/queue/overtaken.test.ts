/** Consumers and vacuums that stall between any two requests, while other vacuums trim the queue. */

import fc from "fast-check";
import seedrandom from "seedrandom";
import { expect, test } from "vitest";
import { RequestError } from "../../../../api/functions.ts";
import { appending } from "../../../../models/functions/observe.ts";
import { checkQueues, LEASED, TAG } from "../../../../models/libraries/queue/checks.ts";
import {
  confirm,
  NOTHING_LEASED,
  takeLeased,
  vacuumLeased,
} from "../../../../models/libraries/queue/leases.ts";
import { pop, push, UNSEEN } from "../../../../models/libraries/queue/queue.ts";
import { shardTags } from "../../../../models/libraries/queue/shards.ts";
import { vacuum } from "../../../../models/libraries/queue/vacuum.ts";
import { createWorld } from "../driver.ts";
import { FIRST } from "./checks.ts";

const PLAIN = shardTags(TAG, 0);
const ROUNDS = 8;

function play({ seed, isLeased, clients, switchShare, auxShare }) {
  const random = seedrandom(String(seed));
  const below = (count) => Math.floor(random() * count);
  const world = createWorld({
    choose: below,
    // The newest effect belongs to the client that ran last, so the others stall for many of its operations.
    next: (count) => (random() < switchShare ? below(count) : count - 1),
    keepsAux: () => random() < auxShare,
  });
  const [pops, works] = [[], []];
  let overtaken = 0;

  function* client() {
    let view = isLeased ? NOTHING_LEASED : UNSEEN;
    function* consume() {
      if (!isLeased) {
        const { result, seqnum } = yield* appending(pop(PLAIN, view));
        view = result.view;
        return pops.push({ own: seqnum || undefined, push: result.popped?.seqnum });
      }
      const { view: next, taken } = yield* takeLeased(LEASED, view, 200);
      view = next;
      if (taken)
        works.push({
          take: taken.take,
          push: taken.entry.seqnum,
          counts: yield* confirm(LEASED, view, taken.take),
        });
    }
    const operations = [
      () => push(isLeased ? LEASED : PLAIN, 100, 0),
      consume,
      () => (isLeased ? vacuumLeased(LEASED, { restNanos: 0 }) : vacuum(PLAIN, { restNanos: 0 })),
    ];
    for (let round = 0; round < ROUNDS; round++) {
      try {
        yield* operations[below(3)]();
      } catch (error) {
        if (!(error instanceof RequestError)) throw error;
        overtaken++;
      }
    }
  }

  for (let i = 0; i < clients; i++) world.begin(client());
  world.finish();
  const violations = [];
  const appended = world.records.map(({ tags, value }, i) => ({ seqnum: FIRST + i, tags, value }));
  checkQueues({ appended, shards: 1, pops, works, placeOf: (seqnum) => seqnum - FIRST }, (_, message) =>
    violations.push(message),
  );
  return { violations, overtaken };
}

test.each([false, true])(
  "a consumer that vacuums overtake fails, and misleads no other (leases: %s)",
  (isLeased) => {
    let overtaken = 0;
    const plays = fc.record({
      seed: fc.nat(),
      clients: fc.integer({ min: 3, max: 8 }),
      switchShare: fc.constantFrom(0.03, 0.1, 0.3),
      auxShare: fc.constantFrom(0, 0.7, 1),
    });
    fc.assert(
      fc.property(fc.noBias(plays), (each) => {
        const outcome = play({ ...each, isLeased });
        expect(outcome.violations).toEqual([]);
        overtaken += outcome.overtaken;
      }),
      { numRuns: 300 },
    );
    expect(overtaken).toBeGreaterThan(100);
  },
);
