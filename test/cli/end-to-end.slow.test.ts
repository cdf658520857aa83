/** End-to-end tests of the real command on real scenarios. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { commandIn } from "./command.ts";

const QUICKSTART = new URL("../../scenarios/quickstart.yaml", import.meta.url).pathname;
const directory = mkdtempSync(join(tmpdir(), "bokisim-real-"));
afterAll(() => rmSync(directory, { recursive: true }));

const bokisim = commandIn(directory);

/** A scenario of a few milliseconds with three engines and the given operation mix. */
const tiny = (mix: string): string => `
name: tiny
warmup: 0ms
duration: 20ms
cluster: { engines: 3, storages: 3, sequencers: 3, workersPerEngine: 8 }
workload:
  - name: all
    arrival: { closedLoop: { clients: 4, think: 100us } }
    mix: { ${mix} }
    logBooks: { count: 2 }
    tagsPerRecord: 1
    tags: { count: 3 }
`;

describe("bokisim", () => {
  test("reports the file, line, column and closest name for a typo in a scenario", async () => {
    const text = readFileSync(QUICKSTART, "utf8").replace(/^boki:/m, "bokki:");
    const line = text.split("\n").findIndex((each) => each.startsWith("bokki:")) + 1;
    writeFileSync(join(directory, "typo.yaml"), text);
    for (const command of ["run", "validate"]) {
      const { status, out, err } = await bokisim(command, "typo.yaml");
      expect({ status, out }).toEqual({ status: 2, out: "" });
      expect(err).toContain(`typo.yaml:${line}:1  bokki: unknown field; did you mean "boki"?`);
    }
    const { status, out, err } = await bokisim("validate", "typo.yaml", "--json");
    expect({ status, err }).toEqual({ status: 2, err: "" });
    const [{ file, right, problems }] = JSON.parse(out);
    expect({ file, right }).toEqual({ file: "typo.yaml", right: false });
    expect(problems[0]).toMatchObject({
      line,
      column: 1,
      path: "bokki",
      message: 'unknown field; did you mean "boki"?',
    });
  });

  test("validates an application file, but does not run it as a scenario", async () => {
    const apps = new URL("../../scenarios/apps/", import.meta.url).pathname;
    const text = readFileSync(join(apps, "socialnetwork.yaml"), "utf8");
    writeFileSync(join(directory, "app.yaml"), text);
    expect(await bokisim("validate", "app.yaml")).toEqual({ status: 0, out: "app.yaml: valid\n", err: "" });
    expect((await bokisim("run", "app.yaml")).err).toContain(
      "functions: this is an application, not a scenario",
    );
    writeFileSync(join(directory, "app.yaml"), text.replace("call: ", "cal: "));
    expect((await bokisim("validate", "app.yaml")).err).toContain('unknown field; did you mean "call"?');
  });

  test("records a history of appends that bokisim check finds linearizable", async () => {
    writeFileSync(join(directory, "tiny.yaml"), tiny("append: 100%"));
    const ran = await bokisim("run", "tiny.yaml", "--history", "history.jsonl", "--json", "--quiet");
    expect({ status: ran.status, err: ran.err }).toEqual({ status: 0, err: "" });
    const { status, out } = await bokisim("check", "history.jsonl", "--model", "log", "--json");
    const checked = JSON.parse(out);
    expect({ status, verdict: checked.verdict, clock: checked.clock }).toEqual({
      status: 0,
      verdict: "linearizable",
      clock: "nanos",
    });
    expect(checked.objects.map(({ key }: { key: string }) => key).sort()).toEqual(["1", "2"]);
    const [{ count }] = JSON.parse(ran.out).variants[0].operations;
    // Operations that were in flight at the end are in the history too.
    expect(checked.operations).toBeGreaterThanOrEqual(count);
    expect(checked.operations).toBeLessThanOrEqual(count + 4);
  });

  test("records the history of functions that use the log", async () => {
    const set = ["duration=50ms", "warmup=50ms", "check=off"].flatMap((each) => ["--set", each]);
    const ran = await bokisim(
      "run",
      "functions-on-log",
      "--history",
      "stack.jsonl",
      "--json",
      "--quiet",
      ...set,
    );
    expect(ran.err).toBe("");
    const { status, out } = await bokisim("check", "stack.jsonl", "--model", "log", "--json");
    const checked = JSON.parse(out);
    expect({ status, verdict: checked.verdict }).toEqual({ status: 0, verdict: "linearizable" });
    expect(checked.operations).toBeGreaterThan(100);
  });

  test("rejects an unwritable history file before running anything", async () => {
    writeFileSync(join(directory, "tiny.yaml"), tiny("append: 100%"));
    const { status, out, err } = await bokisim("run", "tiny.yaml", "--history", "nowhere/history.jsonl");
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toContain("--history: cannot write nowhere/history.jsonl: there is no such directory");
  });

  test("traces the requested window of a replayed case", async () => {
    const found = new URL("../experiments/fuzz/found/", import.meta.url).pathname;
    const [name = ""] = readdirSync(found).filter((each) => each.endsWith(".yaml"));
    const run = (window: string) =>
      bokisim("run", join(found, name), "--trace", "perfetto", "--trace-window", window, "--out", "traced");
    const { out, err } = await run("1ms..3ms");
    expect(err).toBe("");
    expect(out).toMatch(/Trace: traced\/trace\.perfetto\.json \(.* steps and .* operations, 1 ms to 3 ms\)/);
    expect((await run("1h..2h")).err).toContain("--trace-window");
  });

  test("rejects --history for a saved case", async () => {
    writeFileSync(join(directory, "case.yaml"), "case:\n");
    const { status, err } = await bokisim("run", "case.yaml", "--history", "history.jsonl");
    expect(status).toBe(2);
    expect(err).toContain("--history does not apply to case.yaml");
  });

  test("gives the same result for any number of jobs", async () => {
    const args = ["run", QUICKSTART, "--json", "--quiet", "--set", "warmup=50ms", "--set", "duration=100ms"];
    const one = await bokisim(...args, "--jobs", "1", "--no-cache");
    const two = await bokisim(...args, "--jobs", "2", "--no-cache");
    expect(one.err).toBe("");
    expect(JSON.parse(one.out).variants[0].operations.length).toBeGreaterThan(0);
    expect(two.out).toBe(one.out);
  });
});
