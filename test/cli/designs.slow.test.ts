/** The commands that the tutorial on designs does not run. */

import { readFileSync } from "node:fs";
import { beforeEach, expect, test } from "vitest";
import { folderWith } from "../package/folder.ts";
import { bokisimIn } from "./launch.ts";

const FILES = {
  "designs.mts": readFileSync("examples/design/designs.mts", "utf8"),
  "wrong.mts": `import { defineDesign } from "bokisim/system";
export default defineDesign({
  name: "majority",
  orderedCount: ({ counts }) => counts[0],
});`,
  "a.yaml": `
name: a
design: majority
warmup: 20ms
duration: 100ms
cluster: { engines: 1, workersPerEngine: 8 }
workload: [{ name: users, arrival: { poisson: { rate: 2k/s } } }]`,
};
let bokisim = bokisimIn("");
beforeEach(() => {
  bokisim = bokisimIn(folderWith(FILES));
});
const designed = (line, program = "designs.mts") => bokisim(...line.split(" "), "--load", program, "--quiet");
const WAIVER = 'The design "majority" waives these invariants, so they are never checked: A3.';

test.each([
  "run a.yaml",
  "sweep a.yaml --over design=none,majority --seeds 1",
  "capacity a.yaml --slo p50<5ms --seeds 1",
  "explain a.yaml --op append",
  "replay a.yaml --until 1ms",
])("%s lists the waived invariants once", async (line) => {
  const { status, out, err } = await designed(line);
  expect(status, err).toBe(0);
  expect(`${out}${err}`.replaceAll(/\s+/g, " ").split(WAIVER)).toHaveLength(2);
});

test("explain follows every path through cuts on demand", async () => {
  const { out } = await designed(
    "explain a.yaml --set design=on-demand --set workload.0.arrival.poisson.rate=8k/s --op append --json",
  );
  expect(JSON.parse(out).completeShare).toBe(1);
});

test("a counterexample of explore replays only with its design", async () => {
  const { out } = await designed("explore --system boki --design majority --crashes 0");
  expect(out).toContain("boki violates O1");
  expect((await designed("run out/explore/boki-O1.yaml")).out).toContain("Reproduced");
  const unloaded = await bokisim("run", "out/explore/boki-O1.yaml");
  expect(unloaded).toMatchObject({
    status: 2,
    err: expect.stringContaining('no design "majority" is loaded'),
  });
  const timed = await designed("explore --system boki --design on-demand");
  expect(timed).toMatchObject({
    status: 2,
    err: expect.stringContaining("has only these decisions: orderedCount"),
  });
});

test.each(["run a.yaml", "fuzz a.yaml --runs 5", "explore --system boki --design majority"])(
  "%s reports an exception as the user's error, with its line",
  async (line) => {
    const { status, err } = await designed(line, "wrong.mts");
    expect(err).toMatch(/orderedCount of the design "majority" threw .*wrong\.mts:4/);
    expect(status).toBe(2);
  },
);
