/** Runs garbage collection on the in-memory driver, whose clock counts effects. */

import fc from "fast-check";
import { COLLECTION_DEFAULTS, withCollection } from "../../../../models/functions/collection-settings.ts";
import { rolesOf, runRound } from "../../../../models/libraries/collection/round.ts";

/** Trims as early as possible. */
export const EAGER = {
  ...COLLECTION_DEFAULTS,
  objects: true,
  workflows: true,
  checkpointAfterNanos: 0,
  reportEveryNanos: 0,
  snapshotLifetimeNanos: 0,
  executionLifetimeNanos: 0,
};

export const anySettings = fc
  .record({
    collectors: fc.integer({ min: 1, max: 3 }),
    checkpointRecords: fc.constantFrom(1, 3, 32),
    checkpointAfterNanos: fc.constantFrom(0, 100),
    reportEveryNanos: fc.constantFrom(0, 50),
  })
  .map((varied) => ({ ...EAGER, ...varied }));

export function collectorsIn(world, settings) {
  const memories = rolesOf(settings);
  function* round(role) {
    memories[role] = yield* withCollection(settings, runRound(memories[role]));
  }
  /** `readNanos` limits the reads of each round until the role has recovered. */
  function fail(role, readNanos) {
    memories[role] = { ...rolesOf(settings)[role], hasFailed: true, readNanos };
  }
  return {
    memories,
    fail,
    /** Starts a round of a random role. It may overlap with an earlier one, or follow the loss of its memory. */
    startOne(draw) {
      const role = draw(memories.length);
      if (draw(8) === 0) fail(role, role % 2 === 0 ? 50 : undefined);
      return world.begin(round(role));
    },
    /** Runs rounds of all roles to their end, the controller last. */
    run(rounds = 1) {
      for (let i = 0; i < rounds; i++)
        for (let role = memories.length - 1; role >= 0; role--) world.run(round(role));
    },
  };
}

/** A scheduler that mostly continues the newest effect, so that older calls stall for long. */
export const stalling = (draw, streak) => (options) => (draw(streak) > 0 ? options - 1 : draw(options));
