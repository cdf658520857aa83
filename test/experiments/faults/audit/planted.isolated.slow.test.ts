/** The audit finds bugs that are planted in the report code. Each one is compiled in behind a switch as its module loads. */

import { mkdtempSync, rmSync } from "node:fs";
import { registerHooks } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { faultScenarios } from "./scenarios.ts";

const BUGS = [
  {
    name: "an outage that lasts to the end is dropped",
    file: "faults/served-curve.ts",
    correct: "!chanceGaps.has(each)",
    wrong: "!chanceGaps.has(each) && !each.isOpen",
    law: "missed outage",
  },
  {
    name: "an outage that ends counts as a slowdown",
    file: "faults/served-curve.ts",
    correct: "isSlowdown(each, seen)",
    wrong: "!each.isOpen",
    law: "missed outage",
  },
  {
    name: "a stopped client still has demand",
    file: "faults/callers.ts",
    correct: "each.struck.some(isHit)",
    wrong: "false",
    law: "false outage",
  },
  {
    name: "the availability ignores partial outages",
    file: "faults/measure-faults.ts",
    correct: "lostNanosOf(losses)",
    wrong: 'lostNanosOf(losses.filter(({ kind }) => kind === "outage"))',
    law: "availability too high",
  },
  {
    name: "failures never cease",
    file: "faults/measure-impact.ts",
    correct: "!isStopped",
    wrong: "!isStopped && unserved === undefined",
    law: "false non-recovery",
  },
  {
    name: "the table shows the lost time as the outage",
    file: "faults/cost-tables.ts",
    correct: "cost?.outageNanos",
    wrong: "cost?.lostNanos",
    law: "disagreement",
  },
];

const hooks = registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    for (const { name, correct, wrong } of BUGS.filter(({ file }) => url.endsWith(file))) {
      const parts = String(loaded.source).split(correct);
      expect(parts.length, `${url} must have "${correct}" once`).toBe(2);
      loaded.source = parts.join(`(globalThis.plantedBug === "${name}" ? ${wrong} : ${correct})`);
    }
    return loaded;
  },
});
const { audit } = await import("./audit.ts");
hooks.deregister();

const folder = mkdtempSync(join(tmpdir(), "bokisim-planted-"));
afterAll(() => rmSync(folder, { recursive: true }));

const cheap = faultScenarios.filter(({ scenario }) => ["rpc", "paxos"].includes(scenario.system));

test.each(BUGS)("the audit finds that $name", async ({ name, law }) => {
  globalThis.plantedBug = name;
  const property = fc.asyncProperty(cheap, async (generated) => {
    const found = (await audit(generated, folder)) ?? [];
    return !found.some((each) => each.startsWith(law));
  });
  const { counterexample } = await fc.check(property, { seed: 1, numRuns: 200, endOnFailure: true });
  globalThis.plantedBug = undefined;
  expect(counterexample).not.toBeNull();
  expect(await audit(counterexample[0], folder)).toEqual([]);
});
