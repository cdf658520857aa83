import { expect, test } from "vitest";
import { MUTATIONS_OF_LISTS } from "../../../../models/libraries/state-machines/mutations.ts";
import { isFound } from "../../logs/cases.ts";

test.each(Object.entries(MUTATIONS_OF_LISTS))("fuzzing finds %s", (mutation, { breaks }) => {
  expect(isFound("replicated-kv", mutation, breaks[0])).toBe(true);
});
