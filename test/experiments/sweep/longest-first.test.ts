import { expect, test } from "vitest";
import { longestFirst } from "../../../experiments/sweep/longest-first.ts";

const at = (name: string, seed: number, perSecond?: number) => ({ settings: [name], seed, perSecond });
const finished = (name: string, seed: number, count: number): [string, never] => {
  const run = { bokisimVersion: "1", digest: "", operations: [{ count, failed: 0, unknown: 0 }] };
  return [`${name} seed ${seed}`, { settings: [name], seed, run } as never];
};
const named = (runs: Iterable<ReturnType<typeof at>>): string[] =>
  [...runs].map(({ settings, seed }) => `${settings} ${seed}`);

test("within a seed the longest runs come first, estimated from the previous seed or the load", () => {
  expect(named(longestFirst([at("a", 1), at("b", 1), at("a", 2), at("b", 2)], new Map()))).toEqual([
    "a 1",
    "b 1",
    "a 2",
    "b 2",
  ]);
  const before = new Map([finished("a", 1, 10), finished("b", 1, 20)]);
  expect(named(longestFirst([at("a", 2), at("b", 2)], before))).toEqual(["b 2", "a 2"]);
  expect(named(longestFirst([at("a", 1, 100), at("b", 1, 200)], new Map()))).toEqual(["b 1", "a 1"]);
});
