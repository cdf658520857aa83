/**
 * A test that asks whether a fake has stored a callback gets the right verdict. The oracle is the same program on a plain fake
 * and Node's own event loop.
 */

import { checkEveryFault, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import {
  CONTAINERS,
  isStoredWithoutSimulation,
  programs,
  sampling,
  simulated,
  subscriptions,
} from "./stored-programs.ts";

afterEach(() => void vi.restoreAllMocks());

test("a test that compares a stored callback gets the verdict that it gets without a simulation", () =>
  fc.assert(
    fc.asyncProperty(programs, async (program) => {
      const isRight = (await isStoredWithoutSimulation(program)) === program.claim;
      const { f, isStored, warn, bus } = simulated(program);
      const body = async (cluster) => {
        for (const i of program.calls.keys()) {
          await cluster.call("f", i);
          if (program.copies) await bus.copy();
        }
        expect(isStored()).toBe(program.claim);
      };
      const passes = await (program.isSearch
        ? checkEveryFault({ f }, body, { faults: [], runs: 2 })
        : runOnce({ f }, body)
      ).then(
        () => true,
        (error) => (error.name === "AssertionError" ? false : Promise.reject(error)),
      );
      expect(passes).toBe(isRight);
      // A scan cannot finish the table, so it warns about a callback that the fake has never stored.
      if (program.container in CONTAINERS && program.container !== "behindTable")
        expect(warn).not.toHaveBeenCalledWith(expect.stringContaining("wrapper"));
    }),
    sampling,
  ));

test("a comparison after runOnce is right, and the body has run once", () =>
  fc.assert(
    fc.asyncProperty(programs, async (program) => {
      const expected = await isStoredWithoutSimulation(program);
      const { f, isStored, bus } = simulated(program);
      let runs = 0;
      await runOnce({ f }, async (cluster) => {
        if (program.injects) cluster.inject({ outage: "bus", at: "1000s", for: "1s" });
        for (const i of program.calls.keys()) {
          await cluster.call("f", i);
          if (program.copies) await bus.copy();
        }
        runs++;
      });
      // A function that returns a promise without being declared async is learnt in a run of its own.
      if (![program.on, program.off].includes("promise")) expect(runs).toBe(1);
      expect(isStored()).toBe(expected);
    }),
    sampling,
  ));

test("a comparison after a search is right", () =>
  fc.assert(
    fc.asyncProperty(programs, async (program) => {
      const expected = await isStoredWithoutSimulation(program);
      const { f, isStored } = simulated({ ...program, isSearch: true });
      async function body(cluster) {
        for (const i of program.calls.keys()) await cluster.call("f", i);
      }
      await checkEveryFault({ f }, body, { faults: [], runs: 2 });
      expect(isStored()).toBe(expected);
    }),
    sampling,
  ));

test("under faults, a callback is found by its identity whenever the fake has stored it", () =>
  fc.assert(
    fc.asyncProperty(programs, async (drawn) => {
      const program = { ...drawn, isSearch: true, calls: [[["on", 0]]] };
      const { f, isStored, additions, bus } = simulated(program);
      async function body(cluster) {
        // The first use creates the fake, which resets the variables.
        expect(bus.current).toBeUndefined();
        await cluster.call("f", 0).catch(() => {});
        await cluster.settle();
        expect(isStored()).toBe(additions() > 0);
      }
      await checkEveryFault({ f }, body, { faults: ["crash", "timeout", "late"], runs: 24 });
    }),
    { ...sampling, numRuns: sampling.numRuns / 10 },
  ));

test("the function that a subscription has returned removes the callback, in or after runOnce", () =>
  fc.assert(
    fc.asyncProperty(subscriptions, async ({ program, by, ...form }) => {
      const { f, unsubscribe, isStored, warn } = simulated({ ...program, ...form, isPrebuilt: false });
      const seen = [];
      await runOnce({ f, unsubscribe }, async (cluster) => {
        await cluster.call("f", 0);
        seen.push(isStored());
        if (by === "function") await cluster.call("unsubscribe");
        if (by === "body") await unsubscribe();
        seen.push(isStored());
      });
      if (by === "test") await unsubscribe();
      // If a scan cannot finish, a body that gives a callback to a stand-in is repeated to verify its verdict.
      if (program.read === "variable") expect(seen).toHaveLength(2);
      expect([...seen.slice(-2), isStored()]).toEqual([true, by === "test", false]);
      expect(warn).not.toHaveBeenCalled();
    }),
    { ...sampling, numRuns: sampling.numRuns / 2 },
  ));
