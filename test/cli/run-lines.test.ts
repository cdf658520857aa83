import { expect, test } from "vitest";
import { formatWallTime, runLines } from "../../cli/run-lines.ts";

function linesOf(jobs: number, runs: number, secondsEach: number, cached = 0): string[] {
  const lines: string[] = [];
  let nowMillis = 0;
  let reused = 0;
  const tell = runLines(
    { atATime: () => jobs, reused: () => reused },
    (line) => lines.push(line.trimEnd()),
    () => nowMillis,
  );
  for (let runsDone = 1; runsDone <= runs; runsDone++) {
    // Concurrent runs finish at the same time.
    reused = Math.min(runsDone, cached);
    nowMillis = 1_000 * secondsEach * Math.ceil((runsDone - reused) / jobs);
    tell(`run ${runsDone}`, { runsDone, runs });
  }
  return lines;
}

test("a command that takes minutes prints an estimate after its first runs, and then its progress", () => {
  const lines = linesOf(2, 60, 10);
  expect(lines.slice(0, 3)).toEqual([
    "1 of 60 runs: run 1",
    expect.stringContaining("about 5 min"),
    "2 of 60 runs, 5 min left: run 2",
  ]);
  expect(lines.at(-1)).toBe("60 of 60 runs: run 60");
});

test("a command that takes seconds prints no estimate", () => {
  expect(linesOf(2, 4, 1)).toEqual([
    "1 of 4 runs: run 1",
    "2 of 4 runs, 1 s left: run 2",
    "3 of 4 runs, 1 s left: run 3",
    "4 of 4 runs: run 4",
  ]);
});

test("runs from the cache do not count towards the speed", () => {
  expect(linesOf(1, 5, 10, 2).slice(1, 3)).toEqual(["2 of 5 runs: run 2", "3 of 5 runs, 20 s left: run 3"]);
});

test("an estimated number of runs is marked as approximate", () => {
  const lines: string[] = [];
  runLines(
    { atATime: () => 1, reused: () => 0 },
    (line) => lines.push(line),
    () => 0,
  )("more", { runsDone: 30, runs: 27, about: true });
  expect(lines).toEqual(["30 of about 30 runs: more\n"]);
});

test("durations use a suitable unit", () => {
  expect([0.2, 40, 240, 9_000].map(formatWallTime)).toEqual(["1 s", "40 s", "4 min", "2.5 h"]);
});
