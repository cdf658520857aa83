/** Compares the `logbook` checker with a brute-force oracle on small generated histories. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { check } from "../../../histories/check.ts";
import { historyOf } from "../../../histories/format/read.ts";
import { ANOMALIES } from "../../../histories/logbook/explain.ts";
import { log } from "../../../histories/models/log.ts";
import { runChecker } from "../../../histories/run-checker.ts";
import { isValid, type Line } from "./oracle.ts";

const upTo = (max: number): fc.Arbitrary<number> => fc.noBias(fc.nat(max));
const pick = <const T>(...values: T[]): fc.Arbitrary<T> => fc.noBias(fc.constantFrom(...values));
const oneIn = (count: number): fc.Arbitrary<boolean> => upTo(count - 1).map((value) => value === count - 1);

const plans = fc.array(
  fc.record({
    process: upTo(2),
    after: pick([], [], [0], [1], [0, 2]),
    key: pick(1, 1, 1, 1, 1, 2),
    operation: pick(
      "append",
      "append",
      "append",
      "read",
      "readNext",
      "readNext",
      "readPrev",
      "checkTail",
      "trim",
    ),
    outcome: pick("ok", "ok", "ok", "ok", "ok", "unknown", "failed"),
    tags: pick([], [1], [1], [2], [1, 2]),
    tag: pick(undefined, undefined, 1, 2),
    seqnum: upTo(7),
    early: pick(0, 0, 1, 2, 5),
    late: pick(0, 0, 1, 2, 5),
    /** The number of newest records that a read does not see. */
    lag: pick(0, 0, 1, 2),
    isLost: oneIn(2),
    hasSharedData: oneIn(8),
    omitsData: oneIn(8),
    /** Replaces the seqnum of the result, or gives a read an arbitrary record. */
    corruption: fc.option(upTo(7), { nil: undefined, freq: 2 }),
    isCorrupt: oneIn(6),
  }),
  { minLength: 2, maxLength: 8, size: "max" },
);
type Plan = typeof plans extends fc.Arbitrary<(infer Each)[]> ? Each : never;

/**
 * Runs the plans in order on a log whose reads lag and whose results are sometimes corrupt. With `hasCalls`, no
 * two times are equal. Otherwise many are.
 */
function linesOf(planned: readonly Plan[], hasCalls: boolean): Line[] {
  const records: { key: number; seqnum: number; data: string; tags: readonly number[] }[] = [];
  const dataOf = (step: number): string => (planned[step]?.hasSharedData ? "shared" : `data ${step}`);
  return planned.map((plan, step): Line => {
    const { process, key, operation, outcome, tags, tag, seqnum, isCorrupt, corruption } = plan;
    const common = {
      process,
      ...(hasCalls && { process: step, call: process, after: plan.after }),
      key,
      operation,
      outcome,
      invokedNanos: 100 * (step - plan.early) - (hasCalls ? step + 1 : 0),
      returnedNanos: 100 * (step + plan.late) + (hasCalls ? step + 1 : 0),
    };
    if (operation === "append") {
      const data = dataOf(step);
      if (outcome === "ok" || !plan.isLost) records.push({ key, seqnum: step, data, tags });
      const output = { seqnum: isCorrupt ? (corruption ?? step) : step };
      return { ...common, input: { data, tags }, ...(outcome === "ok" && { output }) };
    }
    const input = { ...(operation !== "checkTail" && { seqnum }), ...(tag !== undefined && { tag }) };
    if (operation === "trim" || outcome !== "ok") return { ...common, input };
    const visible = records
      .slice(0, Math.max(0, records.length - plan.lag))
      .filter((each) => each.key === key && (tag === undefined || each.tags.includes(tag)));
    const correct = {
      read: visible.find((each) => each.seqnum === seqnum),
      readNext: visible.find((each) => each.seqnum >= seqnum),
      readPrev: visible.findLast((each) => each.seqnum <= seqnum),
      checkTail: visible.at(-1),
    }[operation];
    const wrong =
      corruption === undefined ? undefined : { seqnum: corruption, data: dataOf(corruption - plan.lag) };
    const found = isCorrupt ? wrong : correct;
    const output =
      found === undefined ? null : { seqnum: found.seqnum, ...(!plan.omitsData && { data: found.data }) };
    return { ...common, input, output };
  });
}

const histories = fc.tuple(plans, fc.boolean()).map(([planned, hasCalls]) => linesOf(planned, hasCalls));

test("the checker agrees with the definition, on valid histories and on every kind of anomaly", () => {
  const reached = new Set<string>();
  fc.assert(
    fc.property(histories, (lines) => {
      const { verdict, anomalies, isIncomplete } = runChecker(historyOf(lines), "logbook");
      // An incomplete check may accept an invalid history, and says so.
      if (verdict === "valid" && isIncomplete) return;
      expect(verdict).toBe(isValid(lines) ? "valid" : "invalid");
      for (const name of [verdict, ...anomalies.map((each) => each.name)]) reached.add(name);
    }),
    { numRuns: 20_000, seed: 1 },
  );
  expect(reached).toEqual(new Set(["valid", "invalid", ...ANOMALIES]));
}, 120_000);

test("every linearizable history is valid", () => {
  fc.assert(
    fc.property(histories, (lines) => {
      const history = historyOf(lines, log);
      fc.pre(check(history, log).verdict === "linearizable");
      expect(runChecker(history, "logbook").verdict).toBe("valid");
    }),
    { numRuns: 3_000, seed: 1 },
  );
}, 120_000);
