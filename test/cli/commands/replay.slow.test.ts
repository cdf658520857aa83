/** `bokisim replay` and `bokisim spacetime`, end to end. */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { command, commandIn } from "../command.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-states-"));
afterAll(() => rmSync(directory, { recursive: true }));

const bokisim = commandIn(directory);

writeFileSync(
  join(directory, "tiny.yaml"),
  `
name: tiny
warmup: 10ms
duration: 30ms
cluster: { engines: 3, workersPerEngine: 8 }
workload:
  - { name: all, arrival: { poisson: { rate: 1k/s } }, mix: { append: 1 } }
`,
);

describe("bokisim replay", () => {
  test("shows the state of a process in a result's run, and the changes of each step", async () => {
    expect((await bokisim("run", "tiny.yaml", "--quiet")).status).toBe(0);
    const args = [
      "replay",
      "out/tiny",
      "--at",
      "20ms",
      "--until",
      "25ms",
      "--node",
      "sequencer-1",
      "--quiet",
    ];
    const { status, out, err } = await bokisim(...args);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toContain("sequencer-1 at 0.020s (tiny, seed 1)");
    expect(out).toMatch(/metalogPosition: \d+/);
    expect(out).toMatch(/\d+ steps up to 0\.025s/);
    expect(out).toContain("shardProgress from storage-");
    const json = JSON.parse((await bokisim(...args, "--json")).out);
    expect(json).toMatchObject({
      format: "bokisim-states-1",
      node: "sequencer-1",
      atNanos: 20_000_000,
      up: true,
    });
    expect(json.changes.length).toBeGreaterThan(3);
    // Without a terminal, the steps are printed as lines.
    expect((await bokisim(...args, "--step")).out).toBe(out);
    // A result from a build with the same version number but different code.
    const file = join(directory, "out/tiny/result.json");
    const { source, ...rest } = JSON.parse(readFileSync(file, "utf8"));
    const code = `${rest.bokisimVersion}+aaaa`;
    writeFileSync(file, JSON.stringify({ ...rest, source: { ...source, code } }));
    expect((await command(directory, args)).err).toContain(`by bokisim ${code}.`);
  });

  test.each([
    [["--node", "storag-1", "--until", "1ms"], /no process is named storag-1/],
    [["--at", "1s"], /after the run ends/],
    [["--node", "storage-1", "--out", "page"], /--node/],
    [["--at", "20ms", "--node", "storage-1", "--changes-only"], /--changes-only.*--until/],
    [["--at", "soon", "--node", "storage-1"], /--at.*Expected a time/],
    [["--at", "20ms", "--node", "storag-1"], /no process is named storag-1; did you mean "storage-1"/],
    [["--at", "20ms", "--until", "10ms", "--node", "storage-1"], /--until must be after --at/],
    [["--at", "20ms", "--step", "--node", "storage-1"], /--step.*--until/],
  ])("rejects %j", async (args, message) => {
    const { status, err } = await command(directory, ["replay", "tiny.yaml", ...args, "--quiet"]);
    expect(status).toBe(2);
    expect(err).toMatch(message);
  });
});

describe("bokisim replay, step by step", () => {
  const replay = (...args: string[]) => command(directory, ["replay", ...args, "--quiet"]);
  const jsonOf = async (...args: string[]) => JSON.parse((await replay(...args, "--json")).out);
  const WINDOW = ["tiny.yaml", "--at", "20ms", "--until", "35ms"];

  test("logs a time window of a run, and agrees with the changes of one process", async () => {
    const log = await jsonOf(...WINDOW);
    expect(log.steps.every(({ atNanos }) => atNanos >= 20e6 && atNanos <= 35e6)).toBe(true);
    const node = log.steps.find(({ patches }) => patches.length === 0).process;
    const steps = log.steps.filter(({ process }) => process === node);
    const changing = steps.map(({ patches }) => patches).filter((patches) => patches.length > 0);
    expect(changing.length).toBeGreaterThan(0);
    const { changes } = await jsonOf(...WINDOW, "--node", log.processes[node].name, "--changes-only");
    expect(changes.map(({ patches }) => patches)).toEqual(changing);
    expect((await replay(...WINDOW, "--out", "window")).out).toContain(join("window", "tiny.debugger.html"));
  });

  test("shows a failing case, whose page fuzz and run also write", async () => {
    const fuzz = ["fuzz", "--mutation", "1", "--runs", "4", "--shrink", "10", "--jobs", "1", "--json"];
    const [{ file, page, name }] = JSON.parse((await command(directory, fuzz)).out).findings;
    expect(readFileSync(join(directory, page), "utf8")).toContain("bokisim-steps-1");

    const log = await jsonOf(file);
    const { step, invariant } = log.violations[0];
    expect(invariant).toBe(name);
    const { status, out } = await replay(file);
    expect(status).toBe(0);
    expect(out.match(/^#\d+/gm)).toEqual(log.steps.map(({ number }) => `#${number}`));
    expect(out).toMatch(new RegExp(`^#${step} .*\\n( {4}.*\\n)*!!.* ${name}`, "m"));

    const node = log.processes[log.violations[0].processes[0]].name;
    const { steps } = await jsonOf(file, "--node", node, "--changes-only");
    expect(steps.map(({ number }) => number)).toContain(step);
    expect(new Set(steps.map(({ process }) => log.processes[process].name))).toEqual(new Set([node]));
    expect((await replay(file, "--seed", "2")).status).toBe(2);

    const pageOfRun = join("again", basename(page));
    const run = await command(directory, ["run", file, "--out", "again"]);
    expect(run).toMatchObject({ status: 1, out: expect.stringContaining(pageOfRun) });
    expect(existsSync(join(directory, pageOfRun))).toBe(true);

    // A directory in place of the page makes writing it fail.
    mkdirSync(join(directory, "blocked", basename(page)), { recursive: true });
    const blocked = await command(directory, [...fuzz, "--out", "blocked"]);
    const [finding] = JSON.parse(blocked.out).findings;
    expect(blocked.status).toBe(1);
    expect(blocked.err).toContain(basename(page));
    expect(finding.page).toBeUndefined();
    expect(existsSync(join(directory, finding.file))).toBe(true);
  });
});

describe("bokisim spacetime", () => {
  test("writes the diagram of an operation as JSON, HTML and SVG", async () => {
    const { status, out, err } = await bokisim(
      "spacetime",
      "tiny.yaml",
      "--op",
      "append",
      "--out",
      "st",
      "--quiet",
    );
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toMatch(/^\d+ messages between \d+ processes: one append, started at/);
    for (const ending of ["html", "svg"])
      expect(existsSync(join(directory, `st/space-time.${ending}`))).toBe(true);
    const diagram = JSON.parse(readFileSync(join(directory, "st/space-time.json"), "utf8"));
    expect(diagram.format).toBe("bokisim-space-time-1");
  });

  test.each([
    [[], /--op.*--window/],
    [["--op", "append", "--window", "1ms..2ms"], /--op.*--window/],
    [["--op", "apend"], /no operation "apend"; did you mean "append"/],
    [["--window", "2ms..1ms"], /Expected an interval/],
  ])("rejects %j", async (args, message) => {
    const { status, err } = await command(directory, ["spacetime", "tiny.yaml", ...args, "--quiet"]);
    expect(status).toBe(2);
    expect(err).toMatch(message);
  });
});
