/** Programs and command lines written for version 0.1.0 still work (docs/reference/compatibility.md). */

import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { command } from "../cli/command.ts";
import { bokisim, interrupted, node } from "../cli/launch.ts";
import { broken } from "./schemas.ts";

const ROOT = join(import.meta.dirname, "../..");
const STORED = join(import.meta.dirname, "0.1.0");
const PROGRAM = new URL("./0.1.0/program.ts", import.meta.url);
const TINY = join(STORED, "scenarios/tiny.yaml");
const directory = mkdtempSync(join(tmpdir(), "bokisim-programs-"));
afterAll(() => rmSync(directory, { recursive: true }));

/** Results that programs may have kept. */
const RESULTS = [
  "results/accounts/result.json",
  "results/capacity/capacity.json",
  "results/paused/explanation.json",
  "results/paused/space-time.json",
  "results/slow-and-fast/comparison.json",
  "sweeps/finished/sweep.json",
].map((file) => join(STORED, file));

test("a program of a project that links the package opens old results and finds its fields in new ones", async () => {
  mkdirSync(join(directory, "node_modules"));
  for (const name of ["bokisim", "fast-check"]) {
    symlinkSync(
      name === "bokisim" ? ROOT : join(ROOT, "node_modules", name),
      join(directory, "node_modules", name),
    );
  }
  writeFileSync(join(directory, "package.json"), '{ "type": "module" }');
  copyFileSync(PROGRAM, join(directory, "program.ts"));
  expect(await node(["program.ts", "answers", ...RESULTS], { cwd: directory })).toEqual({
    status: 0,
    out: "",
    err: "",
  });
  for (const kind of ["result", "comparison", "sweep", "capacity", "explanation", "space-time"]) {
    const answer = readFileSync(join(directory, "answers", `bokisim-${kind}-1`, `${kind}.json`), "utf8");
    expect(broken("0.1.0", kind, JSON.parse(answer))).toEqual([]);
  }
  const states = readFileSync(join(directory, "answers/states.json"), "utf8");
  expect(broken("0.1.0", "states", JSON.parse(states))).toEqual([]);
});

/** Every option of 0.1.0. A command parses its options before it notices that the file is missing. */
const COMMAND_LINES = [
  `run nowhere.yaml --seed 2 --set duration=10ms --set warmup=1ms --variant slow --out a --history h.jsonl --trace perfetto
    --trace-sample 10 --trace-window 10ms..15ms --png --json --quiet --checked --details --jobs 1`,
  "run nowhere.yaml --trace otlp --trace-sample 1%",
  "validate nowhere.yaml --json",
  "check nowhere.json --model register --initial 0 --limit 1000 --json",
  `fuzz nowhere.yaml --system boki --runs 2 --jobs 1 --time 1m --seed 1 --profile published --mutation readPrevStrict --defect P3
    --defect P6 --calm --out a --shrink 1 --json --quiet`,
  `compare nowhere.yaml nowhere.yaml --metric append.p50 --precision 50% --min-replications 2 --max-replications 2 --seed 2
    --set duration=1ms --jobs 1 --out a --png --json --quiet`,
  `sweep nowhere.yaml --over boki.globalCut=50us..2ms:log:8 --over cluster.storages=3,5 --seeds 1 --metric append.p50 --seed 2
    --set duration=10ms --variant slow --jobs 1 --out a --png --json --quiet`,
  `capacity nowhere.yaml --slo p99<20ms --slo append.p50<9ms --precision 5% --seeds 1 --seed 2 --set duration=10ms --jobs 1 --out a
    --png --json --quiet`,
  `explain nowhere.yaml --op append --percentile 99.9 --against 50 --variant slow --replication 0 --seed 2 --set duration=10ms --out a
    --png --json --quiet`,
  `spacetime nowhere.yaml --op append --percentile 90 --nodes storage-*,engine-1 --variant slow --replication 0 --seed 2
    --set duration=10ms --out a --png --json --quiet`,
  "spacetime nowhere.yaml --window 1s..1.0005s",
  `replay nowhere.yaml --at 1.2503s --node storage-1 --until 1.2504s --step --variant slow --replication 0 --seed 2 --set duration=10ms
    --json --quiet`,
].map((line) => line.split(/\s+/));

describe("a released command line is accepted", () => {
  test.each(COMMAND_LINES)("%s %s", async (...args) => {
    const { status, out, err } = await command(directory, args);
    expect(status).toBe(2);
    expect(out + err).toMatch(/nowhere\.(yaml|json): no such file/);
  });

  test.each([["list", "--json"], ["schema", "application", "--json"], ["-V"], ["-h"]])(
    "%s %s",
    async (...args) => {
      expect(await command(directory, args)).toMatchObject({ status: 0, err: "" });
    },
  );
});

/** test/cli/exit-status.slow.test.ts covers status 70, an internal error, by injecting one. */
describe("exit status", () => {
  test("0: success, also in a checkout", async () => {
    const bokisimOfCheckout = (args) => node([manifest.bin.bokisim, ...args]);
    for (const start of [bokisim, bokisimOfCheckout]) {
      const { status, out } = await start(["run", TINY, "--json", "--quiet"]);
      expect(status).toBe(0);
      expect(broken("0.1.0", "result", JSON.parse(out))).toEqual([]);
    }
  });

  test("1: an expectation failed", async () => {
    const set = ["--set", "expect=[append.p50 < 1ns]"];
    expect((await bokisim(["run", TINY, ...set, "--json", "--quiet"])).status).toBe(1);
  });

  test("2: the scenario is invalid", async () => {
    expect((await bokisim(["run", TINY, "--set", "boki.globalCutt=1ms"])).status).toBe(2);
  });

  test("3: a check reached its limit", async () => {
    const history = join(STORED, "histories/register-hard.jsonl");
    const options = ["--model", "register", "--initial", "0", "--limit", "5"];
    expect((await bokisim(["check", history, ...options])).status).toBe(3);
  });

  test("130: the command was interrupted", async () => {
    const long = ["--min-replications", "1000", "--max-replications", "1000", "--jobs", "1", "--json"];
    expect((await interrupted(bokisim(["compare", TINY, TINY, ...long]))).status).toBe(130);
  });
});
