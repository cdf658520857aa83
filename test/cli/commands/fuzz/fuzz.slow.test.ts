/** End-to-end tests of `bokisim fuzz`, and of replaying its cases with `bokisim run`. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { campaignDisplay, campaignFacts } from "../../../../cli/commands/fuzz/progress.ts";
import { command, commandIn } from "../../command.ts";

const QUICKSTART = new URL("../../../../scenarios/quickstart.yaml", import.meta.url).pathname;
const directory = mkdtempSync(join(tmpdir(), "bokisim-fuzz-"));
afterAll(() => rmSync(directory, { recursive: true }));

const bokisim = commandIn(directory);

describe("bokisim fuzz", () => {
  test("finds an injected bug and saves a shrunk case that replays", async () => {
    const found = await bokisim(
      "fuzz",
      "--no-faults",
      "--runs",
      "20",
      "--mutation",
      "readPrevStrict",
      "--quiet",
    );
    expect({ status: found.status, err: found.err }).toEqual({ status: 1, err: "" });
    expect(found.out).toMatch(/R1:? a read /);
    const files = readdirSync(join(directory, "out", "fuzz"));
    const file = files.find((each) => each.endsWith(".yaml"));
    // The space-time diagram is saved next to the case.
    for (const ending of ["svg", "html"]) expect(files).toContain(file!.replace(/yaml$/, ending));
    expect(file).toMatch(/^R1-seed1-run\d+\.yaml$/);
    const path = join("out", "fuzz", file!);
    expect(found.out).toContain(`replay: bokisim run ${path}`);
    const firstScreen = found.out.split("\n", 20).join("\n");
    expect(firstScreen).toMatch(/^\d+ of 20 runs failed\.\n.*worker-1\.\d +readPrev from.*replay: /s);

    const replayed = await bokisim("run", path);
    expect({ status: replayed.status, err: replayed.err }).toEqual({ status: 1, err: "" });
    expect(replayed.out).toContain("Reproduced: same digest and same failures as in the file.");
    // The timeline lists the operations of the shrunk case, including the incorrect read.
    expect(replayed.out).toMatch(/from \(ms\) +to \(ms\) +actor +event +result\n/);
    expect(replayed.out).toMatch(/worker-1\.\d +append \[.*\] in LogBook 1 +0000000100000000\n/);
    expect(replayed.out).toMatch(/worker-1\.\d +readPrev from 0000000100000000 .*in LogBook 1 +nothing\n/);
    expect(await bokisim("validate", path)).toEqual({ status: 0, out: `${path}: valid\n`, err: "" });

    // Without the bug nothing fails, so the recorded failure is not reproduced.
    const text = readFileSync(join(directory, path), "utf8");
    writeFileSync(join(directory, "mended.yaml"), text.replace("mutation: readPrevStrict", "mutation: none"));
    const mended = await bokisim("run", "mended.yaml");
    expect(mended.status).toBe(0);
    expect(mended.out).toMatch(/^No failures\.\n/);
    expect(mended.out).toContain("Not reproduced");

    // Another version's digest does not mean that the bug is gone.
    writeFileSync(join(directory, "older.yaml"), text.replace(/digest: "?\w+"?/, "digest: abcdef0123456789"));
    const older = await bokisim("run", "older.yaml");
    expect(older.status).toBe(1);
    expect(older.out).toContain("Same failures as in the file, but the run differs");
  });

  test("names everything that no run had, and shows the rest of the coverage only with --details", async () => {
    const args = ["fuzz", "--runs", "3", "--quiet"];
    const { marks, faults } = JSON.parse((await bokisim(...args, "--json")).out);
    const [brief, detailed] = [(await bokisim(...args)).out, (await bokisim(...args, "--details")).out];
    for (const out of [brief, detailed]) expect(out).toMatch(/^No failures in 3 runs/);
    const words = new Set(brief.split(/\W+/));
    expect(Object.keys(marks).filter((name) => words.has(name))).toEqual(
      Object.keys(marks).filter((name) => marks[name] === 0),
    );
    for (const kind of [...faults.missed, ...faults.leftOut]) expect(words).toContain(kind);
    for (const name of [...Object.keys(marks), ...Object.keys(faults.injected)])
      expect(detailed).toContain(name);
  });

  test("prints the same JSON for one job and for two", async () => {
    const args = ["fuzz", "--no-faults", "--runs", "40", "--json", "--quiet"];
    const [one, two] = await Promise.all(
      ["1", "2"].map(async (jobs) => {
        const { status, out } = await bokisim(...args, "--jobs", jobs);
        expect(status).toBe(0);
        const { wallMillis, ...rest } = JSON.parse(out);
        expect(wallMillis).toBeGreaterThan(0);
        return rest;
      }),
    );
    expect(one).toMatchObject({ format: "bokisim-campaign-1", runs: 40, failedRuns: 0, findings: [] });
    expect(two).toEqual(one);
  });

  test("--bail reports the earliest failing run of the whole campaign, for one job and for two", async () => {
    const json = async (...options) => {
      const args = [
        "fuzz",
        "--system",
        "raft",
        "--mutation",
        "answersBeforeSync",
        "--shrink",
        "5",
        "--runs",
        "40",
      ];
      const { status, out } = await bokisim(...args, "--out", "bail", "--json", "--quiet", ...options);
      expect(status).toBe(1);
      return { ...JSON.parse(out), wallMillis: 0 };
    };
    const whole = await json();
    const one = await json("--bail", "--jobs", "1");
    const [first] = whole.findings;
    expect(whole.failedRuns).toBeGreaterThan(1);
    expect(one).toMatchObject({ runs: first.run + 1, failedRuns: 1, stopped: true, findings: [first] });
    expect(await json("--bail", "--jobs", "2")).toEqual(one);
  });

  test("--bail skips the variants after the first that fails", async () => {
    const variants = "[{ name: a }, { name: b, set: { mutation: readPrevStrict } }, { name: c }]";
    const workload = "[{ name: users, arrival: { poisson: { rate: 500/s } }, mix: { append: 1 } }]";
    writeFileSync(
      join(directory, "three.yaml"),
      `{ name: three, duration: 1s, workload: ${workload}, variants: ${variants} }`,
    );
    const args = [
      "fuzz",
      "three.yaml",
      "--bail",
      "--runs",
      "10",
      "--shrink",
      "1",
      "--out",
      "bail",
      "--quiet",
    ];
    expect(JSON.parse((await bokisim(...args, "--json")).out)).toMatchObject({
      outcome: "failed",
      failedRuns: 1,
      variants: [{ variant: "a", runs: 10 }, { variant: "b" }],
      skippedVariants: [{ variant: "c" }],
    });
    expect((await bokisim(...args)).out).toMatch(/^1 of \d+ runs failed .*Failed: "b". Skipped: "c"./);
  });

  test("fuzzes the function runtime and replays its findings", async () => {
    const args = ["fuzz", "--system", "nightcore", "--runs", "20", "--mutation", "B14", "--quiet"];
    const found = await bokisim(...args, "--out", "runtime");
    expect({ status: found.status, err: found.err }).toEqual({ status: 1, err: "" });
    expect(found.out).toContain("I8 every connected worker");
    const file = readdirSync(join(directory, "runtime")).find((each) =>
      /^I8-seed1-run\d+\.yaml$/.test(each),
    )!;
    for (const ending of ["svg", "html"])
      expect(readdirSync(join(directory, "runtime"))).toContain(file.replace(/yaml$/, ending));
    const path = join("runtime", file);
    expect(await bokisim("validate", path)).toEqual({ status: 0, out: `${path}: valid\n`, err: "" });
    const replayed = await bokisim("run", path);
    expect(replayed.status).toBe(1);
    expect(replayed.out).toContain("Reproduced: same digest and same failures as in the file.");
    const text = readFileSync(join(directory, path), "utf8");
    writeFileSync(join(directory, "well.yaml"), text.replace("mutation: newWorkerTwice", "mutation: none"));
    expect((await bokisim("run", "well.yaml")).out).toMatch(
      /^No failures\.\n\n.*\n.* client-load0 +request 0 +200\n/,
    );
    writeFileSync(join(directory, "bad.yaml"), text.replace("language: ", "language: x"));
    expect((await bokisim("validate", "bad.yaml")).err).toMatch(
      /^bad\.yaml:\d+:\d+ +case\.functions\.0\.language: found "x/,
    );
  });

  test("uses the cluster of a scenario", async () => {
    const { status, out } = await bokisim("fuzz", QUICKSTART, "--no-faults", "--runs", "10", "--quiet");
    expect(status).toBe(0);
    expect(out).toContain("No failures in 10 runs.");
  });

  test("finds faults that break a scenario of functions, and saves a scenario that reproduces the failure", async () => {
    writeFileSync(
      join(directory, "shop.app.yaml"),
      "name: shop\nfunctions: { Shop: { language: go, methods: { Buy: { steps: [{ cpu: 100us }] } } } }\nrequests: { buy: { call: Shop.Buy } }\n",
    );
    writeFileSync(
      join(directory, "shop.yaml"),
      `name: shop
system: nightcore
application: shop.app.yaml
warmup: 50ms
duration: 100ms
workload: [{ name: buyers, arrival: { poisson: { rate: 3k/s } } }]
faults: [{ at: 1ms, crash: any running worker }]
expect: [request.failed = 0]
variants: [{ name: one }, { name: two servers, set: { cluster.nodes: 2 } }]
`,
    );
    const search = ["fuzz", "shop.yaml", "--runs", "3", "--shrink", "5", "--quiet", "--out", "found"];
    const { status, out, err } = await bokisim(...search, "--json");
    expect({ status, err }).toEqual({ status: 1, err: "" });
    const { format, variants, findings } = JSON.parse(out);
    expect({ format, runs: variants.map((each: { runs: number }) => each.runs) }).toEqual({
      format: "bokisim-fault-search-1",
      runs: [3, 3],
    });
    const { file } = findings.find((each: { variant: string }) => each.variant === "two servers");
    expect(file).toMatch(/^found\/shop-two-servers-expect1-seed1-run[12]\.yaml$/);
    const again = await bokisim("run", file, "--quiet");
    expect(again.status).toBe(1);
    expect(again.out).toContain("failed: request.failed = 0");
  });

  test.each([
    [["--mutation", "readPrevStrct"], 'boki has no such bug; did you mean "readPrevStrict"?'],
    [["--system", "nightcore", "--mutation", "B99"], "nightcore has no such bug"],
    [["--system", "nightcore", "--defect", "P1"], "--defect P1: nightcore"],
    [["quickstart", "--system", "nightcore"], "cannot use a scenario"],
    [["noop"], "no expectations"],
    [["functions-on-log", "--no-faults"], "`bokisim run`"],
    [["functions-on-log", "--profile", "published"], "--set profile=..."],
    [["--set", "seed=2"], "--set needs a scenario"],
    [["--system", "lambda"], "boki, nightcore, nightcore-boki, corfu"],
    [["--defect", "P99"], "P1, P2"],
    [["--time", "5"], "such as 30s"],
    [["--runs", "0"], "at least 1"],
    [["nowhere"], "no such file"],
  ])("rejects %j with a reason", async (args, reason) => {
    const { status, err } = await command(directory, ["fuzz", ...args]);
    expect(status).toBe(2);
    expect(err).toContain(reason);
  });

  test("replays a case whose cluster never comes up", async () => {
    writeFileSync(join(directory, "huge.yaml"), "case: { cluster: { storages: 1000 } }\n");
    const { status, out } = await bokisim("run", "huge.yaml");
    expect(status).toBe(1);
    expect(out).toContain("the run has more than 200000 events");
  });

  test("does not mistake appends that are retried until they time out for a livelock", async () => {
    const all = { op: "all", operations: Array(2).fill({ op: "append", tags: [] }) };
    const request = { atNanos: 0, logBook: 1, operations: Array(10).fill(all) };
    const fault = { kind: "crash", of: { names: ["storage-2"] }, wholeHost: false, disk: "kept" };
    const faults = { timed: [{ number: 0, atNanos: 0, forNanos: 0, fault }] };
    const subject = {
      system: "boki",
      costs: true,
      healNanos: 6_000,
      requests: Array(14).fill(request),
      faults,
    };
    writeFileSync(
      join(directory, "resent.yaml"),
      `format: bokisim-case-2\ncase: ${JSON.stringify(subject)}\n`,
    );
    expect((await bokisim("run", "resent.yaml")).out).toContain("No failures.");
  });

  test("rejects options that would alter a saved case", async () => {
    writeFileSync(join(directory, "case.yaml"), "case: { seed: 1 }\n");
    const { status, err } = await command(directory, ["run", "case.yaml", "--set", "boki.localCut=1ms"]);
    expect(status).toBe(2);
    expect(err).toContain("--set does not apply");
  });
});

test("a campaign's progress shows runs, their rate, simulated time and failures", () => {
  const progress = {
    runsDone: 50,
    runs: 200,
    failedRuns: 3,
    simulatedNanos: 7_200_000_000_000,
    phase: "running",
  } as const;
  expect(campaignFacts(progress, 1_000)).toEqual({
    runs: "50 of 200 runs",
    perSecond: "50 runs/s",
    hours: "7200.0 simulated hours per hour",
    failed: "3 failed",
  });
  expect(campaignFacts({ ...progress, phase: "shrinking" }, 1_000).runs).toBe("shrinking failing cases");
});

test("the first failure gets a progress line at once", () => {
  const lines = [];
  const display = campaignDisplay("lines", { write: (line) => lines.push(line) });
  const progress = { runsDone: 10, runs: 200, failedRuns: 0, simulatedNanos: 1, phase: "running" };
  const failed = { ...progress, failedRuns: 1, firstFailure: { run: 14, kind: "exception: one\ntwo" } };
  for (const each of [progress, failed, failed]) display.update(each);
  expect(lines).toEqual([expect.stringMatching(/ 1 failed \(run 14: exception\)\n$/)]);
});
