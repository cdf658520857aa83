import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { CheckerResult } from "../../../histories/checker.ts";
import { historyOf } from "../../../histories/format/read.ts";
import { kafka } from "../../../histories/kafka/checker.ts";

/** One sequential operation: process, name, outcome and completion value. */
type Step = readonly [
  process: number,
  f: string,
  type: "ok" | "fail" | "info",
  value: unknown,
  more?: object,
];

const resultOf = (steps: readonly Step[], settings = {}): CheckerResult =>
  kafka.check(
    historyOf(
      steps.flatMap(([process, f, type, value, more]) => [
        { process, f, type: "invoke", value },
        { process, f, type, value, ...more },
      ]),
    ),
    settings,
  );
const namesIn = (steps: readonly Step[], settings = {}): string[] =>
  resultOf(steps, settings).anomalies.map(({ name }) => name);

type Message = readonly [offset: number | null, value: string];
const sent = (process: number, ...messages: readonly Message[]): Step => [
  process,
  "send",
  "ok",
  messages.map((message) => ["send", "k", message]),
];
const polled = (process: number, ...messages: readonly Message[]): Step => [
  process,
  "poll",
  "ok",
  [["poll", { k: messages }]],
];
const assign = (process: number, ...keys: readonly string[]): Step => [process, "assign", "ok", keys];

const a = [0, "a"] as const;
const b = [1, "b"] as const;
const c = [2, "c"] as const;
const abc = [sent(0, a), sent(0, b), sent(0, c)];
const all = [...abc, polled(9, a, b, c)];

describe("each anomaly is reported under its name:", () => {
  const histories: Readonly<Record<string, readonly Step[]>> = {
    "lost-write": [...abc, polled(1, a), polled(2, c)],
    unseen: [...abc, polled(1, a, b)],
    duplicate: [sent(0, a), polled(1, a), polled(2, [4, "a"])],
    "inconsistent-offsets": [sent(0, a), polled(1, a), sent(0, [null, "b"]), polled(2, [0, "b"])],
    G1a: [[0, "txn", "fail", [["send", "k", a]]], polled(1, a)],
    "precommitted-read": [
      [
        0,
        "txn",
        "ok",
        [
          ["send", "k", a],
          ["poll", { k: [a] }],
        ],
      ],
    ],
    "int-poll-skip": [...all, polled(1, a, c)],
    "int-nonmonotonic-poll": [...all, polled(1, b, a)],
    "poll-skip": [...all, polled(1, a), polled(1, c)],
    "nonmonotonic-poll": [...all, polled(1, a, b), polled(1, b)],
    "int-send-skip": [sent(0, a, c), sent(1, b), polled(9, a, b, c)],
    "int-nonmonotonic-send": [sent(0, b, a), polled(9, a, b)],
    "nonmonotonic-send": [sent(0, b), sent(0, a), polled(9, a, b)],
    "G1c-realtime": [polled(1, a), sent(0, a)],
  };
  test.each(Object.entries(histories))("%s", (name, steps) => {
    const { verdict, anomalies } = resultOf(steps);
    const harmless = name === "int-send-skip";
    expect(anomalies.map((each) => each.name)).toContain(name);
    expect(verdict).toBe(harmless ? "valid" : "invalid");
    for (const { message, operations } of anomalies.flatMap(({ cases }) => cases)) {
      expect(message).toMatch(/^[A-Za-z].*\.$/);
      expect(operations.length).toBeGreaterThan(0);
    }
  });
});

test("assigning other keys resets a process's positions", () => {
  expect(namesIn([...all, polled(1, a), assign(1, "other"), assign(1, "k"), polled(1, c)])).toEqual([]);
  expect(namesIn([...all, polled(1, a), assign(1, "other", "k"), polled(1, c)])).toEqual(["poll-skip"]);
});

test("a subscriber may resume at another offset, and a rebalance excuses jumps during it", () => {
  const skips = [...all, [1, "subscribe", "ok", ["k"]] as const, polled(1, a), polled(1, c)];
  expect(resultOf(skips)).toMatchObject({
    verdict: "valid",
    anomalies: [{ name: "poll-skip", harmless: true }],
  });
  const [process, f, type, value] = polled(1, a, c);
  expect(namesIn([...all, [process, f, type, value, { "rebalance-log": [{ keys: ["k"] }] }]])).toEqual([]);
});

test("transactions with interleaved messages form a cycle only with wwDeps", () => {
  const interleaved = [sent(0, a, c), sent(1, b), polled(9, a, b, c)];
  expect(namesIn(interleaved)).toEqual(["int-send-skip"]);
  expect(resultOf(interleaved, { wwDeps: true })).toMatchObject({
    verdict: "valid",
    anomalies: [{ name: "int-send-skip" }, { name: "G0", harmless: true }],
  });
});

test("a correct log is never reported as invalid", () => {
  const step = fc.record({
    process: fc.integer({ min: 0, max: 3 }),
    key: fc.constantFrom("x", "y"),
    action: fc.constantFrom("send", "send", "crashed send", "poll", "poll", "assign"),
    count: fc.integer({ min: 1, max: 3 }),
  });
  fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (plan) => {
      const logs: Record<string, Message[]> = { x: [], y: [] };
      const positions = new Map<string, number>();
      const steps = plan.map(({ process, key, action, count }, place): Step => {
        const log = logs[key]!;
        if (action === "assign") {
          for (const other of ["x", "y"]) if (other !== key) positions.delete(`${process} ${other}`);
          return assign(process, key);
        }
        if (action === "poll") {
          const from = positions.get(`${process} ${key}`) ?? 0;
          const messages = log.slice(from, from + count);
          positions.set(`${process} ${key}`, from + messages.length);
          return [process, "poll", "ok", [["poll", { [key]: messages }]]];
        }
        // Transaction markers take up offsets, so offsets have gaps.
        const messages = Array.from(
          { length: count },
          (_, i): Message => [3 * log.length + i, `${place}.${i}`],
        );
        if (action === "send") {
          log.push(...messages);
          return [process, "txn", "ok", messages.map((message) => ["send", key, message])];
        }
        if (count > 1) log.push(...messages);
        return [process, "txn", "info", messages.map(([, value]) => ["send", key, value])];
      });
      const last = Object.entries(logs).map(
        ([key, log]): Step => [9, "poll", "ok", [["poll", { [key]: log }]]],
      );
      expect(namesIn([...steps, ...last])).toEqual([]);
    }),
    { numRuns: 500, seed: 20_268 },
  );
});
