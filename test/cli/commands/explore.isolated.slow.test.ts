/** `bokisim explore`: exit statuses, files and limits. test/api/explore.test.ts covers the options. */

import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, expect, test } from "vitest";
import { command } from "../command.ts";
import { node } from "../launch.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-explore-"));
afterAll(() => rmSync(directory, { recursive: true }));

const LOAD = ["--load", resolve("test/api/counter.ts")];
const COUNTER = ["explore", "--system", "counter", ...LOAD];
const HUGE = ["--mix", "add", "--clients", "12", "--operations", "9"];

async function explored(...args) {
  const { status, out } = await command(directory, [...COUNTER, "--json", ...args]);
  return { status, ...JSON.parse(out) };
}

test("an exhausted search exits with 0 and states what it covered", async () => {
  const args = ["--mix", "add", "--set", "settings.lease=2ms", "--mutation", "2", "--no-symmetry"];
  const result = await explored(...args);
  expect(result).toMatchObject({
    status: 0,
    outcome: "exhausted",
    settings: { servers: 1, lease: 2_000_000 },
    mutation: "second",
    bounds: { crashes: 0, losses: 0, duplicates: 0, timeouts: 1, depth: null, choices: 16 },
    reductions: { symmetry: { applied: false } },
  });
  const { out } = await command(directory, [...COUNTER, ...args]);
  for (const fact of [`${result.states} states`, `${result.transitions} transitions`, "lease=2ms", "counted"])
    expect(out).toContain(fact);
});

test("the first line has the warnings", async () => {
  const args = ["--mix", "add", "--depth", "1"];
  const { warnings } = await explored(...args);
  expect(warnings.map(({ kind }) => kind)).toEqual(["noSuccess", "cutByDepth"]);
  const { out } = await command(directory, [...COUNTER, ...args]);
  for (const { summary } of warnings) expect(out.split("\n")[0]).toContain(summary);
});

test("a violation exits with 1, and its case replays", async () => {
  const { status, file, page, counterexample } = await explored("--script", "racyAdd");
  expect([status, counterexample.length]).toEqual([1, 6]);
  expect(existsSync(join(directory, page))).toBe(true);
  const replayed = await command(directory, ["run", file, ...LOAD, "--json"]);
  expect([replayed.status, JSON.parse(replayed.out).reproduced]).toEqual([1, true]);

  const { out } = await command(directory, [...COUNTER, "--script", "racyAdd"]);
  expect(out.match(/^ +#\d+ /gm)).toHaveLength(6);
  expect(out).toContain(`bokisim run ${file} --load`);
});

test("a program written for 0.8.0 is explored unchanged", async () => {
  const load = ["--load", resolve("test/compatibility/0.8.0/programs/copies.mts")];
  const args = ["--system", "register", ...load, "--clients", "1", "--script", "write,read", "--json"];
  const { status, out } = await command(directory, ["explore", ...args]);
  expect([status, JSON.parse(out).coverage.outcomes.read]).toEqual([0, ["failed", "ok"]]);
});

test.each([
  [["explore"], "--system"],
  [["explore", "--system", "paxso"], '"paxos"'],
  [[...COUNTER, "--crashes", "1"], "--crash-roles"],
  [[...COUNTER, "--set", "servers=2"], "settings.NAME"],
  [[...COUNTER, "--set", "settings.lease=2"], "settings.lease"],
  [[...COUNTER, "--memory", "much"], "--memory"],
])("invalid input exits with 2 (%#)", async (args, mention) => {
  const { status, out, err } = await command(directory, args);
  expect([status, out]).toEqual([2, ""]);
  expect(err).toContain(mention);
});

test.each([
  ["time", "0.05s"],
  ["memory", "1MB"],
])("reaching --%s exits with 3", async (limit, value) => {
  const result = await explored(...HUGE, `--${limit}`, value);
  expect(result).toMatchObject({ status: 3, outcome: "stopped", stoppedBy: limit });
});

function start(nodeOptions, args) {
  const argv = [...nodeOptions, resolve("cli/bokisim.ts"), ...COUNTER, ...HUGE, "--json", ...args];
  const running = node(argv, { cwd: directory });
  return { child: running.child, ended: running.then(({ status, out }) => ({ status, ...JSON.parse(out) })) };
}

test("a search stops before Node's heap is full", async () => {
  const { ended } = start(["--max-old-space-size=80"], ["--quiet"]);
  expect(await ended).toMatchObject({ status: 3, stoppedBy: "heap" });
});

test("Ctrl-C prints how far the search got", async () => {
  const { child, ended } = start([], []);
  child.stderr.on("data", (text) => String(text).includes("queued") && child.kill("SIGINT"));
  const result = await ended;
  expect(result).toMatchObject({ status: 130, outcome: "stopped", stoppedBy: "interrupt" });
  expect(result.states).toBeGreaterThan(0);
});
