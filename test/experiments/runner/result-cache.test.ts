import { mkdirSync, mkdtempSync, readdirSync, rmdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, expect, test } from "vitest";
import { REPLICATION } from "../../../experiments/run/replications.ts";
import { idOf } from "../../../experiments/runner/queue/serialize.ts";
import { resultCache } from "../../../experiments/runner/result-cache.ts";
import type { Workers } from "../../../experiments/runner/workers.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-kept-"));
afterAll(() => rmSync(directory, { recursive: true }));
const place = join(directory, "finished-runs");

const SQUARE = { name: "square", module: new URL("file:///square.ts") };
let done: unknown[] = [];
beforeEach(() => {
  done = [];
});
const own: Workers = {
  async perform(_, task) {
    done.push(task);
    return { square: (task as number) ** 2 } as never;
  },
};

/** Acts like a command that runs these tasks and is killed before it cleans up. */
async function killed(tasks: readonly number[], where: string | undefined = place) {
  const found: string[] = [];
  const kept = resultCache(
    () => where,
    (each) => found.push(each),
    own,
  );
  // Sequential, so that the order of `done` is deterministic.
  for (const task of tasks) expect(await kept.workers.perform(SQUARE, task)).toEqual({ square: task ** 2 });
  return { found, kept };
}

test("a killed command's results are reused, and removed when the command completes", async () => {
  expect((await killed([1, 2, 1])).found).toEqual([]);
  const { found, kept } = await killed([1, 2, 3]);
  expect({ found, done }).toEqual({ found: [place], done: [1, 2, 3] });
  for (const name of ["mine.txt", ".bokisim-1a2b-3.part"]) {
    writeFileSync(join(place, name), "");
    utimesSync(join(place, name), 0, 0);
  }
  await kept.remove();
  expect(readdirSync(place)).toEqual(["mine.txt"]);
});

test("a killed command's results survive another command until they expire", async () => {
  await killed([10, 11]);
  await (await killed([12])).kept.remove();
  expect((await killed([10, 11])).found).toEqual([place]);
  for (const name of readdirSync(place)) utimesSync(join(place, name), 0, 0);
  await (await killed([12])).kept.remove();
  expect(readdirSync(place)).toEqual(["mine.txt"]);
});

test("a full disk loses no cached run, and the cache gives up its space if the report then fits", async () => {
  const [here, elsewhere] = [join(directory, "full"), join(directory, "elsewhere")];
  await killed([20], here);
  const [first] = readdirSync(here);
  await killed([21], elsewhere);
  // A directory in place of the entry makes the write fail.
  const occupied = join(here, readdirSync(elsewhere)[0]!);
  mkdirSync(occupied);
  const { found, kept } = await killed([20, 21], here);
  expect(found).toEqual([here]);
  rmdirSync(occupied);
  const full = Object.assign(new Error("no space left"), { code: "ENOSPC" });
  const write = async (room: number): Promise<string> => {
    if (readdirSync(here).length > room) throw full;
    return "written";
  };
  await expect(kept.withRoom(() => write(-1))).rejects.toBe(full);
  expect(readdirSync(here)).toEqual([first]);
  expect(await kept.withRoom(() => write(0))).toBe("written");
});

test("with user programs, one cached result is recomputed to detect changed behaviour", async () => {
  const tasks = [8, 9];
  for (const [power, found] of [
    [2, 0],
    [2, 1],
    [3, 0],
  ] as const) {
    const told: string[] = [];
    const changed: Workers = { perform: async (_, task) => ((task as number) ** power) as never };
    const { workers } = resultCache(
      () => place,
      (each) => told.push(each),
      changed,
      true,
    );
    const results = await Promise.all(tasks.map((task) => workers.perform(SQUARE, task)));
    expect({ results, found: told.length }).toEqual({ results: tasks.map((task) => task ** power), found });
  }
});

test("a damaged entry is recomputed", async () => {
  await killed([4, 5]);
  for (const name of readdirSync(place)) writeFileSync(join(place, name), "H4sIAAAA");
  await killed([4, 5]);
  expect(done).toEqual([4, 5, 4, 5]);
});

test("tasks still run if the cache cannot be written", async () => {
  const file = join(directory, "file");
  writeFileSync(file, "");
  await killed([6, 7], join(file, "finished-runs"));
  await killed([6], undefined);
  expect(done).toEqual([6, 7, 6]);
});

test("the cache key ignores expectations, the summary, the file name and the number of replications", () => {
  const idWith = (more: string, file = "kept.yaml") => {
    const scenario = loadAny(
      `name: kept\nduration: 1s\nworkload: [{ name: a, arrival: { poisson: { rate: 1/s } } }]\n${more}`,
      file,
    );
    return idOf(REPLICATION, { scenario, seed: 1, replication: 0, mode: "fast" });
  };
  const id = idWith("expect: [append.p50 < 1ms]");
  expect(idWith("expect: [append.p99 < 2ms]\nreplications: 9\nsummary: Later", "/else/where.yaml")).toBe(id);
  expect(idWith("")).toBe(id);
  expect(idWith("expect: [append.p50 < 1ms]\nseed: 2")).not.toBe(id);
});
