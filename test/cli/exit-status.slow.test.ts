/** The help, output and exit status of the commands, with fake services instead of simulations. */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, describe, expect, test } from "vitest";
import { command } from "./command.ts";
import { services } from "./fake-services.ts";
import { interrupted, node } from "./launch.ts";

const PROGRAM = new URL("fake-bokisim.ts", import.meta.url).pathname;
const directory = mkdtempSync(join(tmpdir(), "bokisim-cli-"));
afterAll(() => rmSync(directory, { recursive: true }));
beforeEach(() => {
  for (const word of ["held", "failed", "wrong", "defect", "slow", "stopped", "huge", "updated"]) {
    writeFileSync(join(directory, `${word}.yaml`), `${word}\n`);
  }
});

/** Runs the command line in the test's process. */
const ended = (args: readonly string[]) => {
  process.env.FAKE_QUICKSTART = join(directory, "held.yaml");
  return command(directory, args, services);
};

/** Runs the command line as a child process in a temporary directory. */
const bokisim = (args: readonly string[]) =>
  node([PROGRAM, ...args], { cwd: directory, env: { FAKE_QUICKSTART: join(directory, "held.yaml") } });

describe("help", () => {
  test.each([
    [["--help"], "bokisim run my-scenario.yaml --seed 7"],
    [["run", "--help"], "bokisim run quickstart --set boki.globalCut=100us"],
    [["help", "run"], "--checked"],
    [["validate", "--help"], "bokisim validate scenarios/*.yaml"],
    [["list", "--help"], "bokisim list"],
    [["schema", "--help"], "bokisim schema > scenario.schema.json"],
  ])("for %j shows examples", async (args, example) => {
    const { status, out, err } = await ended(args);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toContain("Usage: bokisim");
    expect(out).toContain(example);
  });

  test("documents the exit status", async () => {
    for (const args of [["--help"], ["run", "--help"]]) {
      expect((await ended(args)).out).toMatch(/Exit status:\n {2}0 .*\n {2}1 .*\n {2}2 .*\n/);
    }
  });

  test("--version prints the package's version", async () => {
    const { out } = await ended(["--version"]);
    expect(out).toMatch(/^\d+\.\d+\.\d+\n$/);
  });
});

describe("an invalid command line exits with status 2 and an explanation", () => {
  test.each([
    [["rum", "quickstart"], "Did you mean run?"],
    [["help", "rum"], "Did you mean run?"],
    [[], "Usage: bokisim"],
    [["run"], "missing required argument 'file'"],
    [["run", "quickstart", "--sed", "1"], "Did you mean one of --seed, --set?"],
    [["run", "quickstart", "--seed", "x"], "at least 0"],
    [["run", "quickstart", "--jobs", "0"], "at least 1"],
    [["run", "quickstart", "--set", "boki.globalCut"], "Expected path=value"],
    [["run", "quickstart", "--out", "held.yaml/report"], "held.yaml is not a directory."],
    [["run", "quickstart", "--out", ""], "is empty"],
    [["run", "quikstart"], "did you mean quickstart?"],
    [["run", "hled.yaml"], "did you mean held.yaml?"],
    [["run", "."], "this is a directory"],
    [["run", "nowhere/to-be-found.yaml"], "no such file"],
    [["run", "quickstart", "--trace", "otlp", "--trace-window", "20s..21s"], "11 s"],
    [["run", "wrong.yaml"], "wrong.yaml:1:1: unknown field wrong"],
    [["validate", "wrong.yaml"], "wrong.yaml:1:1: unknown field wrong"],
  ])("%j", async (args, message) => {
    const { status, out, err } = await ended(args);
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toContain(message);
    expect(err).not.toContain("    at ");
  });
});

describe("run", () => {
  test("prints the table, writes the report and exits with status 0 if nothing failed", async () => {
    const { status, out } = await ended(["run", "quickstart"]);
    expect(status).toBe(0);
    expect(out).toContain("All 2 expectations and all invariants held.");
    expect(out).toContain(`Report: ${join("out", "quickstart", "report.html")}`);
    for (const file of ["result.json", "report.html", "charts/latency-cdf.svg"]) {
      expect(existsSync(join(directory, "out", "quickstart", file)), file).toBe(true);
    }
  });

  test("exits with status 1 if an expectation or an invariant failed", async () => {
    const { status, out } = await ended(["run", "failed.yaml", "--out", "elsewhere"]);
    expect(status).toBe(1);
    expect(out).toContain("A3 violated");
    expect(existsSync(join(directory, "elsewhere", "report.html"))).toBe(true);
  });

  test("prints the result as JSON and nothing else", async () => {
    const { status, out, err } = await ended(["run", "quickstart", "--json", "--quiet", "--seed", "9"]);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(JSON.parse(out)).toMatchObject({ format: "bokisim-result-1", seed: 9 });
    const written = await ended(["run", "quickstart", "--json", "--out", "json"]);
    expect(readFileSync(join(directory, "json", "result.json"), "utf8")).toBe(written.out);
  });

  test("exits silently if its output pipe is closed", async () => {
    const running = bokisim(["run", "held.yaml", "--json", "--quiet"]);
    running.child.stdout.once("data", () => running.child.stdout.destroy());
    const { status, err } = await running;
    expect({ status, err }).toEqual({ status: 0, err: "" });
  });

  test("passes every --set to the loader, in order", async () => {
    const { out } = await ended(["run", "quickstart", "--json", "--set", "a.b=1", "--set", "c=x=y"]);
    expect(JSON.parse(out).summary).toBe("a.b=1 c=x=y");
  });

  test("exits with status 2 if a file of the package is missing", async () => {
    const { status, err } = await ended(["run", "updated.yaml"]);
    expect({ status, err }).toEqual({ status: 2, err: expect.stringContaining("missing") });
  });

  test("exits with status 2 if a run exceeds the heap limit", async () => {
    const { status, err } = await ended(["run", "huge.yaml", "--out", "huge"]);
    expect({ status, err }).toMatchObject({
      status: 2,
      err: expect.stringMatching(/^bokisim: .*max-old-space-size.*\n$/),
    });
  });

  test("exits with status 70 and a stack trace on an internal error", async () => {
    const { status, err } = await ended(["run", "defect.yaml"]);
    expect(status).toBe(70);
    expect(err).toContain("internal error");
    expect(err).toContain("assertion failed: defect");
    expect(err).toContain("    at ");
  });

  test("exits with status 2 on a file system error", async () => {
    mkdirSync(join(directory, "occupied"));
    writeFileSync(join(directory, "occupied", "charts"), "a file in place of the directory");
    const { status, err } = await ended(["run", "held.yaml", "--quiet", "--out", "occupied"]);
    expect(status).toBe(2);
    expect(err).toMatch(/^cannot write to occupied\/charts: .* not a directory/);
  });

  test.each([
    ["interrupted, even if npm or `timeout` sends SIGINT twice", "SIGINT"],
    ["terminated, even if SIGTERM arrives twice", "SIGTERM"],
  ] as const)("keeps its partial results when it is %s", async (_, signal) => {
    const place = `kept-${signal}`;
    const running = interrupted(bokisim(["run", "stopped.yaml", "--out", place]), signal);
    running.child.stderr.once("data", () => setTimeout(() => running.child.kill(signal), 50));
    const { status, out } = await running;
    expect(status).toBe(130);
    expect(out).toContain("1 of 3 runs");
    expect(existsSync(join(directory, place, "report.html"))).toBe(true);
  });

  test("keeps an earlier complete report if it is interrupted", async () => {
    await ended(["run", "held.yaml", "--quiet", "--out", "whole"]);
    const file = join(directory, "whole", "result.json");
    const whole = `${readFileSync(file, "utf8")}\n`;
    writeFileSync(file, whole);
    const { status, out } = await interrupted(bokisim(["run", "stopped.yaml", "--out", "whole"]));
    expect({ status, out }).toEqual({ status: 130, out: expect.stringContaining("left unchanged") });
    expect(readFileSync(file, "utf8")).toBe(whole);
  });

  test("exits with status 130 and a message if it is interrupted", async () => {
    const { status, out, err } = await interrupted(bokisim(["run", "slow.yaml", "--out", "slow"]));
    expect({ status, out }).toEqual({ status: 130, out: "" });
    expect(err).toContain("bokisim: interrupted");
  });
});

describe("the other commands", () => {
  test("validate checks every file", async () => {
    const { status, out, err } = await ended(["validate", "held.yaml", "wrong.yaml", "quickstart"]);
    expect(status).toBe(2);
    expect(out).toBe("held.yaml: valid\nquickstart: valid\n");
    expect(err).toContain("wrong.yaml:1:1");
  });

  test("list prints one line per scenario, or JSON", async () => {
    const { out } = await ended(["list"]);
    expect(out).toBe(
      "quickstart            Appends and reads on the published deployment\ncut-interval   2 min  Append latency against the cut interval\n",
    );
    expect(JSON.parse((await ended(["list", "--json"])).out)).toHaveLength(2);
  });

  test("schema prints JSON", async () => {
    expect(JSON.parse((await ended(["schema"])).out)).toEqual({ type: "object", title: "scenario" });
    const ofApplications = await ended(["schema", "application"]);
    expect(JSON.parse(ofApplications.out)).toEqual({ type: "object", title: "application" });
    expect(await ended(["schema", "applications"])).toMatchObject({
      status: 2,
      err: expect.stringContaining(
        "Allowed choices are scenario, application, result, comparison, sweep, capacity, explanation, space-time, states.",
      ),
    });
  });
});
