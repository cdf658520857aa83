/** Measurements of a real system in `run`, `sweep`, `plot` and `init`. One function computes for exactly 2 ms. */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Papa from "papaparse";
import { afterAll, expect, test } from "vitest";
import { commandIn } from "../command.ts";

const place = mkdtempSync(join(tmpdir(), "bokisim-measured-"));
afterAll(() => rmSync(place, { recursive: true }));
const bokisim = commandIn(place);
const write = (file: string, text: string) => writeFileSync(join(place, file), text);
const read = (file: string) => readFileSync(join(place, file), "utf8");

write(
  "app.yaml",
  `name: app
functions:
  Work: { language: cpp, minWorkers: 8, maxWorkers: 8, methods: { Run: { steps: [{ cpu: 2ms }] } } }
requests: { work: { call: Work.Run } }
mixes: { all: { work: 100% } }
`,
);
const scenario = (name: string, rate: string, rest: string) =>
  write(
    `${name}.yaml`,
    `name: ${name}
system: nightcore
application: app.yaml
warmup: 0s
duration: 2s
cluster: { nodes: 1, coresPerNode: 16 }
workload: [{ name: users, arrival: { constantRate: { rate: ${rate} } } }]
${rest}`,
  );

async function measuredPoints(...args: string[]) {
  const { status, err } = await bokisim("plot", ...args, "--out", "figure.csv");
  expect(status, err).toBe(0);
  const { data } = Papa.parse(read("figure.csv"), { header: true, dynamicTyping: true });
  return data.filter(({ source }) => source === "measured").map(({ x, y }) => [x, y]);
}

test("run compares any metric, and the simulated values follow from the load", async () => {
  scenario(
    "any",
    "1k/s",
    `measured:
  request.throughput: 800/s
  request.failed: 0
  request.count: 0
  request.success(1ms): 50%
  handler Work.max: 2ms
  cpuUse: 14%
  internalCalls: 10%`,
  );
  const { out } = await bokisim("run", "any.yaml", "--jobs", "1");
  const { measuredValues } = JSON.parse(read("out/any/result.json")).variants[0];
  const simulated = Object.fromEntries(measuredValues.map((each) => [each.metric, each.simulated]));
  expect(simulated).toMatchObject({ failed: 0, success: 0, internalCalls: null });
  expect(simulated.throughput).toBeCloseTo(1000, -1);
  expect(simulated.max).toBeGreaterThan(2e6);
  // 1,000 calls of 2 ms keep 2 of 16 cores busy, and the runtime adds a little.
  expect(simulated.cpuUse).toBeGreaterThan(0.125);
  expect(simulated.cpuUse).toBeLessThan(0.16);
  expect(out).toMatch(/request throughput +800.* \+2[45]\.\d%/);
  expect(out).toMatch(/request count +0\S* .* higher/);
  expect(out).toMatch(/internalCalls +10\S*% +no data/);
  expect(out).toContain("2 of 5 other values within 10%");
  expect(await measuredPoints("out/any", "--type", "bars", "--y", "cpuUse")).toEqual([[undefined, 14]]);
});

test("a period is compared with that part of the run, and a time line draws it", async () => {
  write(
    "steps.csv",
    `metric,value,from,until
request.throughput,1100/s,0.2s,0.8s
request.throughput,2900/s,2s,3.5s
Work.concurrencyTarget,5,3.5s,4s
request.p99,1ms,9s,10s
request.p50,1ms,3s,10s
`,
  );
  scenario("steps", "[{ from: 0s, rate: 1k/s }, { from: 1s, rate: 3k/s }]", "measuredFile: steps.csv");
  await bokisim("run", "steps.yaml", "--jobs", "1", "--set", "duration=4s");
  const { measuredValues } = JSON.parse(read("out/steps/result.json")).variants[0];
  const [low, high, target, beyond, partlyBeyond] = measuredValues.map((each) => each.simulated);
  expect(low).toBeCloseTo(1000, -2);
  expect(high).toBeCloseTo(3000, -2);
  // Little's law gives 6 calls of 2 ms, and a busy hyperthread stretches them.
  expect(target).toBeGreaterThanOrEqual(6);
  expect(target).toBeLessThanOrEqual(8);
  expect([beyond, partlyBeyond]).toEqual([null, null]);
  const timeline = ["out/steps", "--type", "timeline", "--y"];
  expect(await measuredPoints(...timeline, "Work.concurrencyTarget")).toEqual([[3.75, 5]]);
  expect(await measuredPoints(...timeline, "throughput")).toHaveLength(2);
  const { err } = await bokisim("plot", "out/steps", "--type", "bars", "--y", "Work.concurrencyTarget");
  expect(err).toContain("--type timeline");
});

test("a load sweep runs the measured loads, and editing their values repeats no run", async () => {
  const csv = (p50: string) =>
    `load,metric,value\n300/s,request.p50,${p50}\n900/s,request.p50,4ms\n900/s,request.throughput,600/s\n,request.p99,50ms\n`;
  write("loads.csv", csv("2.3ms"));
  scenario("loads", "500/s", "measuredFile: loads.csv");
  const sweep = () => bokisim("sweep", "loads.yaml", "--seeds", "1", "--jobs", "1", "--out", "swept");
  const { out } = await sweep();
  expect(out).toMatch(/1 of 2 medians within 10%, 0 of 1 99th percentiles within 25%, 0 of 1 throughputs/);
  expect(out).toMatch(/900\/s +89\d.* 600.* \+(49|50)\.\d%/);
  const points = (metric: string) => measuredPoints("swept", "--x", "load", "--y", metric);
  expect(await points("p50")).toEqual([
    [300, 2.3],
    [900, 4],
  ]);
  // A value without a load belongs to the scenario's own load.
  expect(await points("p99")).toEqual([[500, 50]]);

  const journal = read("swept/journal.jsonl");
  write("loads.csv", csv("9ms"));
  expect((await sweep()).out).toContain("0 of 2 medians");
  expect(read("swept/journal.jsonl")).toBe(journal);
});

test("each line of a load sweep has the rows of its variant", async () => {
  write("lines.csv", "variant,load,metric,value\nours,200/s,request.p50,2ms\ntheirs,300/s,request.p50,3ms\n");
  scenario(
    "lines",
    "200/s",
    "measuredFile: lines.csv\nvariants: [{ name: ours }, { name: theirs, set: { system: rpc } }]",
  );
  await bokisim("sweep", "lines.yaml", "--seeds", "1", "--jobs", "1", "--out", "lines");
  expect(await measuredPoints("lines", "--x", "load", "--y", "p50")).toEqual([
    [200, 2],
    [300, 3],
  ]);
});

test("init copies a scenario's measurements into the user's folder", async () => {
  const folder = join(place, "project");
  mkdirSync(folder);
  const inProject = commandIn(folder);
  expect((await inProject("init", "noop")).status).toBe(0);
  expect(existsSync(join(place, "data"))).toBe(false);
  const { out } = await inProject(
    "run",
    "noop.yaml",
    "--variant",
    "Lambda",
    "--set",
    "duration=1s",
    "--jobs",
    "1",
  );
  expect(out).toMatch(/request p50 +10.40 ms/);
});
