import { expect, test } from "vitest";
import type { Packer } from "../../../histories/checker.ts";
import { parseHistory, readText } from "../../../histories/format/read.ts";
import { listAppend } from "../../../histories/transactions/checkers.ts";

/**
 * Each transaction appends to a separate key and reads it. Then two miss each other's appends, and one never
 * returns.
 */
function longHistory(): string {
  const line = (process: number, type: string, value: string): string =>
    `{:process ${process}, :type :${type}, :f :txn, :value [${value}]}\n`;
  const before = Array.from({ length: 1_200 }, (_, key) => [
    line(0, "invoke", `[:append ${key} 1] [:r ${key} nil]`),
    line(0, "ok", `[:append ${key} 1] [:r ${key} [1]]`),
  ]);
  const skewed = [
    line(3, "invoke", "[:append :z 1]"),
    line(1, "invoke", "[:r :x nil] [:append :y 1]"),
    line(2, "invoke", "[:r :y nil] [:append :x 1]"),
    line(2, "ok", "[:r :y []] [:append :x 1]"),
    line(1, "ok", "[:r :x nil] [:append :y 1]"),
  ];
  return [...before.flat(), ...skewed].join("");
}

test("packing a long history while it is read does not change the result", () => {
  const text = longHistory();
  let packer: Packer | undefined;
  const { history } = readText(text, () => (packer = listAppend.packer!()));
  expect(history.operations).toHaveLength(1_203);
  expect(history.operations.every(({ input, output, told }) => (input ?? output ?? told) === undefined)).toBe(
    true,
  );

  const judgement = packer!.check(history, {});
  const whole = listAppend.check(parseHistory(text), {});
  const summary = ({ verdict, anomalies, details }: typeof whole) => ({
    verdict,
    details,
    anomalies: anomalies.map(({ name, count, cases }) => [
      name,
      count,
      cases.flatMap(({ operations }) => operations.map(({ index }) => index)).sort(),
    ]),
  });
  expect(summary(judgement)).toEqual(summary(whole));
  expect(judgement.anomalies.map(({ name }) => name)).toEqual(["G2-item"]);
  const [first] = judgement.anomalies[0]!.cases[0]!.operations;
  expect(first!.output).toEqual([
    ["r", "y", []],
    ["append", "x", 1],
  ]);
});
