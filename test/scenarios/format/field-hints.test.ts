/** A hint is right if following it gives a valid scenario, so the loader is the oracle. */

import { readFileSync } from "node:fs";
import fc from "fast-check";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { loadAny } from "../../../scenarios/systems/load.ts";

const FILE = "scenarios/guessed.yaml";
const workload = [{ name: "w", arrival: { poisson: { rate: "100/s" } } }];

function errorsOf(fields) {
  try {
    loadAny(stringify({ name: "guessed", duration: "2s", workload, ...fields }), FILE);
    return [];
  } catch (error) {
    return error.problems.map(({ message }) => message);
  }
}

test.each([
  ["cluster: { storageNodes: 3 }", '"storages"?'],
  ["cluster: { num_engines: 3 }", '"engines"?'],
  ["cluster: { replicationFactor: 3 }", '"userlogReplicas" in boki?'],
  ["boki: { replicationFactor: 3 }", '"userlogReplicas"?'],
  ["{ system: corfu, settings: { replicationFactor: 3 } }", '"replicas"?'],
  ["{ system: raft, settings: { servers: 3 } }", '"nodes"?'],
  [
    "{ system: nightcore, application: apps/guestbook.yaml, timeout: 1s }",
    '"timeout" in an entry of workload?',
  ],
  ["engines: 3", '"engines" in cluster?'],
  ["cluster: { seed: 3 }", '"seed" at the top level?'],
  ["faults: [{ at: 1s, kill: primary }]", '"crash"?'],
  ["faults: [{ at: 1s, restart: primary }]", '"crash"?'],
  ["faults: [{ at: 1s, crash: primary, restart: 1s }]", '"for"?'],
  ["faults: [{ at: 1s, crash: primary, duration: 1s }]", '"for"?'],
  ["faults: [{ at: 1s, delay: { of: primary, by: 1ms, duration: 1s } }]", '"for" in an entry of faults?'],
  ["faults: [{ at: 1s, loss: { of: primary, probability: 1% } }]", '"share"?'],
  ["faults: [{ at: 1s, type: freeze }]", "as in pause: "],
  ["faults: [{ at: 1s, target: primary }]", "the target follows the kind"],
  ["cluster: { colour: red }", "allowed here: engines"],
  ["cluster: { nodes: 5 }", "allowed here: engines"],
])("%s gets one error, with the hint %s", (text, hint) => {
  expect(errorsOf(parse(text))).toEqual([expect.stringContaining(hint)]);
});

const pathsIn = (value, path = []) =>
  typeof value !== "object" || /^(set|mix|variables|measured|pools|services|stores)$/.test(path.at(-1))
    ? []
    : Object.entries(value).flatMap(([key, inner]) => [
        ...(Array.isArray(value) || key === "system" ? [] : [[...path, key]]),
        ...pathsIn(inner, [...path, key]),
      ]);

test("a field of a real scenario is recognised in other naming styles", () => {
  const fields = ["quickstart", "primary-crash", "lossy-network", "corfu", "workflow-crash"].flatMap(
    (name) => {
      const { variants: _, ...scenario } = parse(readFileSync(`scenarios/${name}.yaml`, "utf8"));
      return pathsIn(scenario).map((path) => ({ scenario, path }));
    },
  );
  const snake = (name) => name.replaceAll(/[A-Z]/g, (capital) => `_${capital.toLowerCase()}`);
  const styles = [
    (name) => snake(name).toUpperCase(),
    (name) => snake(name).replaceAll("_", "-"),
    (name, value) => (Number.isInteger(value) && name.endsWith("s") ? `num_${snake(name)}` : name),
    (name, value) => (Number.isInteger(value) ? name.replace(/s$/, "Count") : name),
    (name, value) => (/^\d+[mu]?s$/.test(value) ? `${name}Ms` : name),
  ];
  const property = fc.property(
    fc.constantFrom(...fields),
    fc.constantFrom(...styles),
    ({ scenario, path }, style) => {
      const copy = structuredClone(scenario);
      const parent = path.slice(0, -1).reduce((value, key) => value[key], copy);
      const name = path.at(-1);
      const written = style(name, parent[name]);
      fc.pre(written !== name);
      parent[written] = parent[name];
      delete parent[name];
      expect(errorsOf(copy), written).toContain(`unknown field; did you mean "${name}"?`);
    },
  );
  fc.assert(property, { seed: 1, numRuns: 200, unbiased: true });
});

test("the form that replaces a single value is valid, and keeps the value", () => {
  const arriving = (arrival) => ({ workload: [{ name: "w", arrival }] });
  const failing = (kind) => (value) => ({ faults: [{ at: "1s", for: "1ms", [kind]: value }] });
  const places = [
    ["#/s", (poisson) => arriving({ poisson })],
    ["#k/s", (constantRate) => arriving({ constantRate })],
    ["#/s", (timetable) => arriving({ timetable })],
    ["#", (closedLoop) => arriving({ closedLoop })],
    ["#ms", (paced) => arriving({ paced })],
    ["#/s", arriving],
    ["poisson", arriving],
    ["#ms", failing("delay")],
    ["#%", failing("loss")],
    ["#x", failing("slowCpu")],
    ["storage-1", failing("packetLoss")],
  ];
  const property = fc.property(
    fc.constantFrom(...places),
    fc.integer({ min: 2, max: 9 }),
    ([text, place], n) => {
      const value = text.replace("#", n);
      const [form] = /\{.*\}/.exec(errorsOf(place(parse(value)))[0]);
      expect(form).toContain(value);
      expect(errorsOf(place(parse(form)))).toEqual([]);
    },
  );
  fc.assert(property, { seed: 1, numRuns: 60, unbiased: true });
});
