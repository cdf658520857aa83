/** A section of a file is what its model declares. */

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

test("what is left out has its default, under the model's names", () => {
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

test("a file names no units, and has defaults as people write them", () => {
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
  [{ order: "middle" }, "is none of first, last"],
])("%j is refused: it %s", (written, reason) => {
  expect(section.safeParse(written).error?.issues.map(({ message }) => message)).toEqual([
    expect.stringContaining(reason),
  ]);
});

test("what something else decides is missing where a file leaves it open", () => {
  const copies = { copies: count(3, "Copies."), bytesPerSecond: byteRate(1_000, "Its disk.") };
  const some = sectionOf(copies, "A part.", { open: { copies: "3, or fewer" } });
  expect(some.parse({})).toEqual({ bytesPerSecond: 1_000 });
  expect(allOpen(copies)).toEqual({ copies: "3", bytesPerSecond: "1KB/s" });
});
