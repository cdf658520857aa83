import { expect, test } from "vitest";
import { cut } from "../../models/boki/sequencer/primary.ts";
import { precondition } from "../../models/system/precondition.ts";

test("a primary refuses to cut while its previous cut is uncommitted", () => {
  const state = {
    mutation: 0,
    cutsEnd: 1,
    metalogPosition: 1,
    replicatedPosition: 0,
    uncommittedMax: 8,
    dirty: new Set(),
  };
  expect(() => cut(state)).toThrow("precondition");
  expect(() => cut({ ...state, replicatedPosition: 1 })).not.toThrow();
});

test("a mutation switches a precondition off", () => {
  expect(() => precondition(false, "the worker is idle", 0)).toThrow("the worker is idle");
  expect(() => precondition(false, "the worker is idle", 3)).not.toThrow();
});
