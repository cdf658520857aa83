import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, beforeEach, describe, expect, test } from "vitest";
import { resultCache } from "../../../experiments/runner/result-cache.ts";
import type { Workers } from "../../../experiments/runner/workers.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-kept-"));
afterAll(() => rmSync(directory, { recursive: true }));
const place = join(directory, "finished-runs");
const newPlace = () => mkdtempSync(join(directory, "cache-"));
const entriesIn = (folder) => readdirSync(folder).filter((name) => name.endsWith(".run"));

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
async function killed(tasks: readonly number[], where: string | undefined = place, options = {}) {
  const found: string[] = [];
  const kept = resultCache({
    directory: () => where,
    isKept: false,
    onFirstReuse: (each) => found.push(each),
    uncached: own,
    ...options,
  });
  // Sequential, so that the order of `done` is deterministic.
  for (const task of tasks) expect(await kept.workers.perform(SQUARE, task)).toEqual({ square: task ** 2 });
  return { found, kept };
}

describe("a cache for resuming", () => {
  test("a killed command's results are reused, and removed when the command completes", async () => {
    expect((await killed([1, 2, 1])).found).toEqual([]);
    const { found, kept } = await killed([1, 2, 3]);
    expect({ found, done }).toEqual({ found: [place], done: [1, 2, 3] });
    for (const name of ["mine.txt", ".bokisim-1a2b-3.part", `${"0".repeat(32)}.gz64`]) {
      writeFileSync(join(place, name), "");
      utimesSync(join(place, name), 0, 0);
    }
    await kept.close(true);
    expect(readdirSync(place)).toEqual(["mine.txt"]);
  });

  test("a killed command's results survive another command until they expire", async () => {
    await killed([10, 11]);
    await (await killed([12])).kept.close(true);
    expect((await killed([10, 11])).found).toEqual([place]);
    for (const name of readdirSync(place)) utimesSync(join(place, name), 0, 0);
    await (await killed([12])).kept.close(true);
    expect(readdirSync(place)).toEqual(["mine.txt"]);
  });

  test("with user programs, one result of an earlier command is recomputed to detect changes", async () => {
    // The repeated 7 comes from this command, so checking it would prove nothing.
    for (const [tasks, power, found] of [
      [[8, 9], 2, 0],
      [[8, 9], 2, 1],
      [[7, 7, 8, 9], 3, 0],
    ] as const) {
      const told: string[] = [];
      const { workers } = resultCache({
        directory: () => place,
        isKept: false,
        onFirstReuse: (each) => told.push(each),
        uncached: { perform: async (_, task) => ((task as number) ** power) as never },
        hasPrograms: true,
      });
      const results = [];
      for (const task of tasks) results.push(await workers.perform(SQUARE, task));
      expect({ results, found: told.length }).toEqual({ results: tasks.map((task) => task ** power), found });
    }
  });
});

test.each([false, true])(
  "a full disk loses no run, unless the report then fits (kept: %s)",
  async (isKept) => {
    const [here, elsewhere] = [newPlace(), newPlace()];
    await killed([20], here);
    const [first] = readdirSync(here);
    await killed([21], elsewhere);
    // A directory in place of the entry makes the write fail.
    const occupied = join(here, readdirSync(elsewhere)[0]!);
    mkdirSync(occupied);
    const { found, kept } = await killed([20, 21], here, { isKept });
    expect(found).toEqual([here]);
    rmdirSync(occupied);
    const full = Object.assign(new Error("no space left"), { code: "ENOSPC" });
    const write = async (room: number): Promise<string> => {
      if (entriesIn(here).length > room) throw full;
      return "written";
    };
    await expect(kept.withRoom(() => write(-1))).rejects.toBe(full);
    expect(entriesIn(here)).toEqual([first]);
    expect(await kept.withRoom(() => write(0))).toBe("written");
  },
);

test("tasks still run if the cache cannot be written", async () => {
  const file = join(directory, "file");
  writeFileSync(file, "");
  await (await killed([6, 7], join(file, "cache"), { isKept: true })).kept.close(true);
  await killed([6], undefined);
  expect(done).toEqual([6, 7, 6]);
});

describe("a kept cache", () => {
  const command = async (tasks, where, options = {}) => {
    const { kept } = await killed(tasks, where, { isKept: true, ...options });
    await kept.close(true);
    return kept.counts();
  };

  test("counts only the results of earlier commands as reused, and hides from git", async () => {
    const here = newPlace();
    expect(await command([1, 2, 1], here)).toEqual({ results: 2, reused: 0 });
    expect(await command([2, 3, 3, 2], here)).toEqual({ results: 2, reused: 1 });
    expect(done).toEqual([1, 2, 3]);
    expect(readFileSync(join(here, ".gitignore"), "utf8")).toBe("*\n");
  });

  test("returns exactly what was stored, and distinguishes tasks that JSON would not", async () => {
    const here = newPlace();
    const tasks = [null, Infinity, -Infinity, Number.NaN];
    const uncached = { perform: async (_, task) => ({ task, list: [undefined, -0] }) };
    for (const reused of [0, tasks.length]) {
      const cache = resultCache({ directory: () => here, isKept: true, uncached });
      for (const task of tasks)
        expect(await cache.workers.perform(SQUARE, task)).toStrictEqual({ task, list: [undefined, -0] });
      expect(cache.counts().reused).toBe(reused);
    }
  });

  test("never returns a wrong result from a damaged entry, and repairs the entry", async () => {
    const damage = fc.oneof(
      fc
        .nat()
        .map((at) => (file) => writeFileSync(file, readFileSync(file).subarray(0, at % statSync(file).size))),
      fc.tuple(fc.nat(), fc.nat(7)).map(([at, bit]) => (file) => {
        const bytes = readFileSync(file);
        bytes[at % bytes.length] ^= 1 << bit;
        writeFileSync(file, bytes);
      }),
      fc.uint8Array().map((bytes) => (file) => writeFileSync(file, bytes)),
      fc.constant((file, other) => copyFileSync(other, file)),
    );
    await fc.assert(
      fc.asyncProperty(damage, async (apply) => {
        const here = newPlace();
        await command([4, 5], here);
        apply(...entriesIn(here).map((name) => join(here, name)));
        expect((await command([4, 5], here)).reused).toBeGreaterThanOrEqual(1);
        expect((await command([4, 5], here)).reused).toBe(2);
      }),
      { numRuns: 60, endOnFailure: true },
    );
  });

  test("holds the most recently used results that fit", async () => {
    const sample = newPlace();
    await command([10], sample);
    // Entries differ by a few bytes, and half an entry absorbs that.
    const bytesMax = 4.5 * statSync(join(sample, entriesIn(sample)[0])).size;
    await fc.assert(
      fc.asyncProperty(fc.array(fc.integer({ min: 10, max: 16 }), { size: "medium" }), async (tasks) => {
        const here = newPlace();
        let recent = [];
        for (const task of tasks) {
          const { reused } = await command([task], here, { bytesMax });
          expect(reused).toBe(recent.includes(task) ? 1 : 0);
          recent = [task, ...recent.filter((each) => each !== task)].slice(0, 4);
          expect(entriesIn(here)).toHaveLength(recent.length);
          // A file's time can be as coarse as seconds, so each step ages all entries.
          for (const file of entriesIn(here).map((name) => join(here, name))) {
            const seconds = statSync(file).mtimeMs / 1_000 - 60;
            utimesSync(file, seconds, seconds);
          }
        }
      }),
      { numRuns: 12, endOnFailure: true },
    );
  });

  test("keeps all results of an interrupted command, whatever their size", async () => {
    const here = newPlace();
    await command([1, 2], here);
    await (await killed([2, 3, 4], here, { isKept: true, bytesMax: 1 })).kept.close(false);
    expect(await command([1, 2, 3, 4], here)).toEqual({ results: 4, reused: 3 });
  });

  test("stops growing at a command's limit", async () => {
    const here = newPlace();
    await command([1, 2, 3], here, { addedBytesMax: 1 });
    expect(entriesIn(here)).toHaveLength(1);
  });

  test("can be shared by concurrent commands that evict each other's results", async () => {
    const here = newPlace();
    const tasks = Array.from({ length: 30 }, (_, i) => i % 7);
    const commands = [0, 1, 2, 3, 4, 5].map(async (first) => {
      for (const task of tasks.slice(first)) await command([task, task + 1], here, { bytesMax: 300 });
    });
    await Promise.all(commands);
    expect(readdirSync(here).filter((name) => name.endsWith(".part"))).toEqual([]);
  });
});
