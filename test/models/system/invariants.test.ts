import { expect, test } from "vitest";
import { monitorInvariants, observerOf } from "../../../models/system/invariants.ts";

const monitorOf = (name: string) =>
  monitorInvariants<string>(
    { safe: "nothing bad happens", live: "something good happens" },
    ({ report }) => ({
      observe: (_at, { kind }, nowNanos) => report(name, nowNanos, `saw\n${kind}`),
      finish: (nowNanos) => report("live", nowNanos, "nothing good"),
    }),
  );

test("violations during and at the end of a run are collected in order, each on one line", () => {
  const monitor = monitorOf("safe");
  monitor.observe(0, { kind: "bad" }, 5);
  monitor.finish(9);
  expect(monitor.violations).toEqual([
    { invariant: "safe", atNanos: 5, message: "saw bad" },
    { invariant: "live", atNanos: 9, message: "nothing good" },
  ]);
  expect(Object.fromEntries(monitor.counts)).toEqual({ safe: 1, live: 1 });
});

test.each(["save", "toString"])("the undeclared invariant %s is rejected", (name) => {
  expect(() => monitorOf(name).observe(0, { kind: "bad" }, 5)).toThrow(name);
});

test("every observer that is defined sees each observation", () => {
  const [first, second] = [monitorOf("safe"), monitorOf("safe")];
  observerOf(first.observe, undefined, second.observe).observer!(0, { kind: "bad" }, 5);
  expect([first.violations.length, second.violations.length]).toEqual([1, 1]);
  expect(observerOf(undefined)).toEqual({});
});
