/** Scenario sections derived from a model's settings. */

import { expect, test } from "vitest";
import { z } from "zod";
import {
  bitRate,
  byteRate,
  cost,
  count,
  counts,
  number,
  oneOf,
  onOff,
  size,
  time,
  times,
} from "../../../models/system/settings.ts";
import { allOpen, sectionOf } from "../../../scenarios/format/setting-fields.ts";
import { MILLISECOND } from "../../../sim/units.ts";

const settings = {
  pollIntervalNanos: time(10 * MILLISECOND, "How often it looks.", { min: 1 }),
  cacheBytes: size(1_024, "Its cache."),
  recordBytesMax: size(100, "The largest record.", { max: 1_024 }),
  bitsPerSecond: bitRate(0, "Its line."),
  delay: times({ kind: "constant", value: 1_500 }, "Its delay."),
  step: cost(0.5, "A step."),
  cores: counts({}, "Cores by machine.", { min: 1 }),
  exponent: number(1, "Any number."),
  eager: onOff(true, "Whether it is."),
  order: oneOf(["first", "last"], "Which goes first."),
};
const section = sectionOf(settings, "A part.");

test("omitted fields get their defaults, under the model's names", () => {
  expect(section.parse({})).toEqual({
    pollIntervalNanos: 10 * MILLISECOND,
    cacheBytes: 1_024,
    recordBytesMax: 100,
    bitsPerSecond: 0,
    delay: { kind: "constant", value: 1_500 },
    step: 0.5,
    cores: {},
    exponent: 1,
    eager: true,
    order: "first",
  });
});

test("field names have no unit suffix, and defaults are in file syntax", () => {
  const { properties } = z.toJSONSchema(section, { io: "input" });
  expect(
    Object.entries(properties!).map(([name, field]) => [name, (field as { default: unknown }).default]),
  ).toEqual([
    ["pollInterval", "10ms"],
    ["cacheSize", "1KiB"],
    ["recordSizeLimit", "100B"],
    ["bandwidth", "unlimited"],
    ["delay", "1.5us"],
    ["step", "0.5ns"],
    ["cores", {}],
    ["exponent", 1],
    ["eager", "on"],
    ["order", "first"],
  ]);
});

test.each([
  [{ pollInterval: "0ms" }, "must be more than 0"],
  [{ recordSizeLimit: "1MiB" }, "must be at most 1KiB"],
  [{ bandwidth: "0bps" }, "must be more than 0"],
  [{ cores: { web: 0 } }, "must be at least 1"],
  [{ order: "middle" }, "is not one of first, last"],
])("%j is rejected: it %s", (written, reason) => {
  expect(section.safeParse(written).error?.issues.map(({ message }) => message)).toEqual([
    expect.stringContaining(reason),
  ]);
});

test("a setting with a variable default is absent unless the file sets it", () => {
  const copies = { copies: count(3, "Copies."), bytesPerSecond: byteRate(1_000, "Its disk.") };
  const some = sectionOf(copies, "A part.", { open: { copies: "3, or fewer" } });
  expect(some.parse({})).toEqual({ bytesPerSecond: 1_000 });
  expect(allOpen(copies)).toEqual({ copies: "3", bytesPerSecond: "1KB/s" });
});
