/** Tests the evaluation of state pictures, and their storage in a step log. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { PICTURE } from "../../../models/public/shapes/picture.ts";
import { conform } from "../../../models/public/shapes/shape.ts";
import { fuzzTargetOf } from "../../../models/registry.ts";
import { copyOnRead } from "../../../models/system/isolation/copy-on-read.ts";
import { picture } from "../../../models/system/picture.ts";
import { drawCase } from "../../../scenarios/cases/generate-case.ts";
import { caseSteps } from "../../../scenarios/cases/steps.ts";
import { drawPicture } from "../../../scenarios/tracing/draw-picture.ts";
import { pictureAfter } from "../../../scenarios/tracing/picture-log.ts";

const draw = (rows) =>
  drawPicture(
    picture({}, () => rows),
    { processes: [] },
  );

test.each(["boki", "nightcore", "raft"])(
  "a log of %s has the picture of every step, and the same steps",
  (name) => {
    const system = fuzzTargetOf({ system: name });
    const mutations = ["none", ...Object.keys(system.mutations)];
    fc.assert(
      fc.property(fc.nat(999), fc.constantFrom(...mutations), (run, mutation) => {
        const subject = drawCase(system, { system: name, seed: 1, mutation, calm: false, given: {} }, run);
        const request = { fromNanos: 0, limits: { steps: 400 } };
        // The oracle draws the picture afresh after each step of any process.
        const drawn = [];
        const deploy = (...args) => {
          const deployed = system.fuzz.deploy(...args);
          const { simulation } = deployed;
          const follow = simulation.followAllSteps.bind(simulation);
          simulation.followAllSteps = (recorder) => {
            const close = recorder.close.bind(recorder);
            recorder.close = (step) => {
              close(step);
              drawn[step.number] = drawPicture(system.presentation.picture, simulation);
            };
            follow(recorder);
          };
          return deployed;
        };
        const plain = caseSteps({ ...system, fuzz: { ...system.fuzz, deploy } }, subject, request);
        const { pictures, ...rest } = caseSteps(system, subject, { ...request, withPictures: true });
        expect(JSON.stringify(rest) === JSON.stringify(plain)).toBe(true);
        const stored = JSON.parse(JSON.stringify(pictures));
        for (const { number, input } of plain.steps) {
          expect(drawn[number].problem).toBeUndefined();
          // The processes of a host crash together, so the first of their steps may already show them all.
          if (input.kind === "crash" || input.kind === "start") continue;
          expect(JSON.stringify(pictureAfter(stored, number))).toBe(JSON.stringify(drawn[number]));
        }
      }),
      { numRuns: 6, seed: 1, endOnFailure: true },
    );
  },
);

test("a long row keeps its newest cells, and each marker stays after the same cell", () => {
  fc.assert(
    fc.property(fc.nat(200), fc.integer({ min: -5, max: 205 }), (length, after) => {
      const cells = Array.from({ length }, (_, i) => i);
      const [row] = draw([{ label: "log", cells, markers: [{ after }] }]).rows;
      const shown = row.cells.filter(({ style }) => style !== "text").map(({ label }) => Number(label));
      expect(row.cells.length).toBe(Math.min(length, 64));
      expect(shown).toEqual(cells.slice(length - shown.length));
      if (shown.length < length) expect(row.cells[0].label).toBe(`${length - shown.length} more`);
      const following = row.cells.slice(row.markers[0].after).filter(({ style }) => style !== "text");
      expect(following.map(({ label }) => Number(label))).toEqual(shown.filter((i) => i >= after));
    }),
    { seed: 1, endOnFailure: true },
  );
});

test("a picture with too many rows says how many are missing", () => {
  const { rows } = draw(Array.from({ length: 100 }, () => ({ label: "a", cells: [] })));
  expect(rows).toHaveLength(81);
  expect(rows.at(-1).note).toContain("20");
});

/** Changes every container that it can reach. */
function vandalize(value) {
  if (typeof value !== "object" || value === null) return;
  if (value instanceof Date) return void value.setTime(0);
  if (ArrayBuffer.isView(value)) return void value.reverse();
  const isCollection = value instanceof Map || value instanceof Set;
  for (const each of isCollection ? [...value].flat() : Object.values(value)) vandalize(each);
  if (isCollection) value.clear();
  else if (Array.isArray(value)) value.reverse().push("changed");
  else Object.assign(value, { changed: true });
}

test("a state reads the same through copyOnRead, and no change reaches it", () => {
  const states = fc.anything({
    withMap: true,
    withSet: true,
    withTypedArray: true,
    withDate: true,
    maxDepth: 4,
  });
  fc.assert(
    fc.property(states, (state) => {
      const before = fc.stringify(state);
      expect(fc.stringify(copyOnRead(state))).toBe(before);
      vandalize(copyOnRead(state));
      expect(fc.stringify(state)).toBe(before);
    }),
    { numRuns: 500, seed: 1, endOnFailure: true },
  );
});

test("copyOnRead keeps classes, shared objects and cycles, and accepts frozen objects", () => {
  class Log {
    entries = Object.freeze([Object.freeze({ term: 1 })]);
    last() {
      return this.entries.at(-1);
    }
  }
  const log = new Log();
  const state = { log, byTerm: new Map([[log.last(), "first"]]) };
  state.self = state;
  const copy = copyOnRead(state);
  expect(copy.byTerm.get(copy.log.last())).toBe("first");
  expect(copy.self === copy && copy.log instanceof Log).toBe(true);
});

test("a picture that names no role of the deployment says so", () => {
  const misnamed = picture({ replicas: {} }, () => []);
  expect(drawPicture(misnamed, { processes: [{ role: "replica" }] }).problem).toMatch(
    /"replicas".*"replica"/,
  );
});

test.each([
  [() => undefined, "must return a list of rows"],
  [() => [{ label: "a" }], "[0].cells must be a list of cells"],
  [() => [{ label: "a", cells: [{ term: 1 }] }], 'has no field "term"'],
  [() => [{ label: "a", cells: [{ label: 1, color: 2 }] }], '"colour"'],
  [() => [{ label: "a", cells: [{ label: 1, colour: "red" }] }], "colour must be an integer"],
  [() => [{ label: "a", cells: [], markers: [{ at: 1 }] }], 'has no field "at"'],
  [() => undefined.log, "log"],
])("a user's picture %s is replaced by its problem", (rows, problem) => {
  const checked = conform(PICTURE, picture({}, rows), { owner: "mine", path: "picture" });
  expect(drawPicture(checked, { processes: [] }).problem).toContain(problem);
});
