/** Functions that keep polling during a long fault, in programs whose verdicts are known by construction. */

import { checkEveryFault, external } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";
import { wait } from "./event-ways.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());
const warnings = () => console.warn.mock.calls.flat();

const leases = external("leases", () => ({ async renew() {} }));
const files = external("files", () => ({
  ages: [],
  async upload(signedAt) {
    this.ages.push(Date.now() - signedAt);
  },
}));

const BEATS = {
  timer: () => Promise.resolve(),
  service: () => leases.renew(),
  log: ({ append }) => append([1], 8),
  store: ({ ask }) => ask("tables", "update", { table: "leases", key: 1, set: { at: Date.now() } }),
};

const LOOPS = {
  interval(beat, ms) {
    const timer = setInterval(beat, ms);
    return () => clearInterval(timer);
  },
  sleep(beat, ms) {
    let isStopped = false;
    void (async () => {
      while (await wait(ms).then(() => !isStopped)) await beat();
    })();
    return () => void (isStopped = true);
  },
};

/** The body fails if an upload arrives more than `validMs` after the function has signed it. */
function search({ beat, loop, ms, validMs = Infinity }, options) {
  async function f(context) {
    const stop = LOOPS[loop](() => BEATS[beat](context).catch(() => {}), ms);
    await files.upload(Date.now()).finally(stop);
  }
  return checkEveryFault(
    { f },
    async (cluster) => {
      await cluster.call("f").catch(() => {});
      await cluster.settle();
      expect(files.ages.filter((age) => age > validMs)).toEqual([]);
    },
    { faults: ["long"], strict: true, ...options },
  );
}

test(
  "a heartbeat neither fails a correct program nor hides an expiry without a warning",
  { timeout: 0 },
  () =>
    fc.assert(
      fc.asyncProperty(
        fc.record({
          beat: fc.constantFrom(...Object.keys(BEATS)),
          loop: fc.constantFrom(...Object.keys(LOOPS)),
          ms: fc.constantFrom(300, 500, 1000, 2000, 5000, 30_000),
          validMs: fc.constantFrom(50_000, 300_000, 900_000, 3_600_000, Infinity),
        }),
        async (program) => {
          console.warn.mockClear();
          const failure = await failureOf(search(program)).catch(() => undefined);
          const [, minutes = 70] = /shortened that fault.* for (\d+) min/.exec(warnings().join()) ?? [];
          expect(failure !== undefined).toBe(program.validMs <= minutes * 60_000);
          if (failure === undefined) return void expect(warnings().length).toBe(Number(minutes < 70));
          const replayed = await failureOf(search(program, { replay: failure.replay }));
          expect([failure.faults, replayed.faults]).toEqual([["stall"], ["stall"]]);
        },
      ),
      { numRuns: Number(process.env.HEARTBEAT_RUNS ?? 30) },
    ),
);

test.each([
  ["timer", 200],
  ["service", 1000],
])("a %s heartbeat every %i ms gets the whole fault", async (beat, ms) => {
  await search({ beat, ms, loop: "interval" }, { faults: "all" });
  expect(warnings()).toEqual([]);
  const { replay } = await failureOf(search({ beat, ms, loop: "interval", validMs: 3_600_000 }));
  expect(replay).toContain("for 70 min");
});

test("a heartbeat that leaves no time for a fault of one minute is still an error with strict", () =>
  expect(search({ beat: "log", ms: 50, loop: "interval" })).rejects.toThrow("was abandoned"));
