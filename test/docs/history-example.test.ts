import { cases, simulate } from "bokisim";
import { runChecker } from "bokisim/histories";
import * as fc from "fast-check";
import { expect, test } from "vitest";

test("under faults, clients get Boki's guarantee, and no two appends get the same seqnum", async () => {
  await fc.assert(
    fc.property(cases({ faults: { kinds: ["crash", "partition"] } }), (testCase) => {
      const { history } = simulate(testCase, { history: true });
      expect(runChecker(history, "logbook").anomalies).toEqual([]);
      const appends = history.operations.filter(({ name, outcome }) => name === "append" && outcome === "ok");
      expect(new Set(appends.map(({ output }) => output)).size).toBe(appends.length);
    }),
    { numRuns: 50, seed: 1 },
  );
}, 60_000);
