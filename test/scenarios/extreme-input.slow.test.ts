/** Extreme inputs are rejected quickly with a clear error, and unsafe characters are sanitised. */

import { expect, test } from "vitest";
import { showable } from "../../scenarios/format/characters.ts";
import { readSource } from "../../scenarios/format/files/source.ts";
import { readSetting } from "../../scenarios/format/settings.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { EXAMPLE, edited, mistakes } from "./example.ts";

test("merge keys that expand exponentially are cut off", () => {
  const levels = Array.from({ length: 40 }, (_, i) =>
    i === 0 ? "x0: &x0 { y0: 1 }" : `x${i}: &x${i} { <<: [*x${i - 1}, *x${i - 1}], y${i}: 1 }`,
  );
  expect(mistakes(levels.join("\n")).join()).toContain("more than 100000 values");
});

test("lists nested beyond the parser's depth are rejected", () => {
  const [found] = mistakes(`${EXAMPLE}\nvariants: ${"[".repeat(20_000)}${"]".repeat(20_000)}`);
  expect(found).toContain("nested more than 50 levels");
});

test("a text is parsed only once for all of its runs", () => {
  const { source } = readSource(EXAMPLE, "example.yaml");
  expect(readSource(EXAMPLE, "example.yaml").source).toBe(source);
  expect(readSource(EXAMPLE, "other.yaml").source.file).toBe("other.yaml");
});

test("only the first of thousands of errors are shown", () => {
  const unknown = Array.from({ length: 5_000 }, (_, i) => `unknown${i}: 1`).join("\n");
  let message = "";
  try {
    loadAny(`${EXAMPLE}\n${unknown}\n`, "example.yaml");
  } catch (error) {
    message = (error as Error).message;
  }
  expect(message.split("\n")).toHaveLength(3 * 25 + 1);
  expect(message).toMatch(/\n\.\.\. and 4975 more$/);
});

test("a mapping of 90,000 fields loads, and a duplicate in it is found", () => {
  const unknown = Array.from({ length: 90_000 }, (_, i) => `unknown${i}: 1`).join("\n");
  expect(mistakes(`${EXAMPLE}\n${unknown}\nunknown7: 1`).join()).toContain("this field is given twice");
});

test("a duplicate field in an aliased mapping is reported once", () => {
  const found = mistakes(`${EXAMPLE}\nx: &x { a: 1, a: 2 }\ny: [*x, *x]`);
  expect(found.filter((each) => each.includes("given twice"))).toHaveLength(1);
});

test("a rate too high to simulate is rejected", () => {
  expect(mistakes(edited("2k/s", "1000000M/s")).join()).toContain("too large; the maximum is 100M/s");
});

test("control characters and characters invalid in SVG are replaced by symbols", () => {
  const text = `${EXAMPLE}\nvariants:\n  - { name: "a" }\n  - { name: "b\\e[31m" }\n`;
  expect(loadAny(text, "x.yaml").variants.map(({ name }) => name)).toEqual(["a", "b␛[31m"]);
  expect(showable("\u0007 \u009b31m \u202e \ufffe \ud800")).toBe("␇ �31m � � �");
  const plain = "two lines,\n日本, 😀 and a\ttab";
  expect(showable(plain)).toBe(plain);
  expect(readSetting('name=["\\e"]')).toEqual({ ok: true, path: "name", value: ["␛"] });
});

test("more function workers or connections than fit in memory are rejected", () => {
  const functions = Array.from(
    { length: 800 },
    (_, i) => `  F${i}: { language: cpp, methods: { Do: { steps: [] } } }`,
  );
  const application = `name: many\nfunctions:\n${functions.join("\n")}\nrequests: { do: { call: F0.Do } }\nmixes: { all: { do: 100% } }\n`;
  const runtime = (workers: string): string =>
    `name: many\nsystem: nightcore\napplication: many.app.yaml\nduration: 1s\ncluster: { nodes: 60 }\n${workers}workload:\n  - { name: v, arrival: { poisson: { rate: 1/s } }, mix: all }\n`;
  const load = (text: string) =>
    loadAny(text, "many.yaml", { set: [], applications: { "many.app.yaml": application } });
  expect(() => load(runtime(""))).toThrow("found 800 functions on 60 nodes, which may have 3072000 workers");
  expect(load(runtime("workers: { max: 4 }\n")).name).toBe("many");
  expect(() => load(runtime("workers: { min: 30, max: 30 }\n"))).toThrow(
    "found 800 functions on 60 nodes, where 1488000 processes start at once",
  );
  expect(() => load(runtime("").replace("system: nightcore", "system: rpc"))).toThrow(
    "found 800 functions on 60 nodes, 48000 servers with connections to each other",
  );
  expect(() =>
    load(runtime("workers: { max: 4 }\nnightcore: { engineThreads: 4, connectionsPerThread: 100000 }\n")),
  ).toThrow("found 24000000 connections to the gateway");
});
