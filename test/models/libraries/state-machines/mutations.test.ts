/**
 * Replays one shrunk case for each injected bug. To regenerate a case, delete its file in
 * test/models/mutation-cases/replicated-kv/ and run this test file, which writes a new case and fails once.
 * Then run `npm run format`.
 */

import { test } from "vitest";
import { MUTATIONS_OF_LISTS } from "../../../../models/libraries/state-machines/mutations.ts";
import { expectViolation } from "../../mutation-cases.ts";

const FOUND = Object.entries(MUTATIONS_OF_LISTS).map(([mutation, { breaks }]) => [breaks[0], mutation]);
test.each(FOUND)("the checker reports %s for the injected bug %s", (invariant, mutation) => {
  expectViolation("replicated-kv", mutation, invariant);
});
