/** A user's system replaces a teaching system of the same name, so programs from before those keep working. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { formatCase, fuzz, loadSystems, parseCase, simulate } from "../../../api/index.ts";
import own from "./own-paxos.ts";

const PROGRAM = "test/models/teaching/own-paxos.ts";
const out = mkdtempSync(join(tmpdir(), "bokisim-replaced-"));
afterAll(() => rmSync(out, { recursive: true }));

function bokisim(...args) {
  const command = ["cli/bokisim.ts", ...args, "--json"];
  const { status, stdout } = spawnSync(process.execPath, command, { encoding: "utf8" });
  return { status, stdout };
}

/** Both systems accept this scenario. Its reads succeed only in the user's system. */
const scenario = join(out, "reads.yaml");
writeFileSync(
  scenario,
  `name: reads
system: paxos
duration: 50ms
replications: 2
check: off
workload: [{ name: readers, arrival: { poisson: { rate: 1k/s } }, mix: { read: 100% } }]
`,
);

test("fuzz --load uses the program on its threads, and its case replays", () => {
  const cases = join(out, "cases");
  const options = ["--system", "paxos", "--runs", "5", "--jobs", "2", "--out", cases];
  expect(bokisim("fuzz", ...options, "--shrink", "5", "--load", PROGRAM).status).toBe(1);
  const file = join(
    cases,
    readdirSync(cases).find((name) => name.endsWith(".yaml")),
  );
  expect(JSON.parse(bokisim("run", file, "--load", PROGRAM).stdout).reproduced).toBe(true);
});

test("a sweep does not reuse the runs of the built-in system", () => {
  const sweep = (directory, ...load) => {
    const options = ["--over", "duration=50ms,60ms", "--seeds", "1", "--jobs", "1"];
    const { status, stdout } = bokisim("sweep", scenario, ...options, "--out", join(out, directory), ...load);
    expect(status).toBe(0);
    return JSON.parse(stdout).points;
  };
  const builtIn = sweep("shared");
  const replaced = sweep("shared", "--load", PROGRAM);
  expect(replaced).not.toEqual(builtIn);
  expect(replaced).toEqual(sweep("fresh", "--load", PROGRAM));
});

test("a value passed to the library replaces the built-in system, also for copied and parsed cases", () => {
  let failure = null;
  try {
    fuzz(own, { runs: 5, shrink: 5, out: false });
  } catch (error) {
    failure = error;
  }
  expect(failure.invariant).toBe("own");
  const copy = { ...failure.case, settings: { acceptors: 2 } };
  for (const subject of [copy, parseCase(formatCase(copy), "case.yaml").case])
    expect(simulate(subject).failures.map(({ name }) => name)).toEqual(["own"]);
});

test("loadSystems replaces the built-in system", async () => {
  await loadSystems([PROGRAM]);
  const result = await simulate(scenario, { set: ["settings.acceptors=2"] });
  expect(JSON.stringify(result)).toContain("echo-1");
});

test("the other built-in names stay reserved", () => {
  expect(() => fuzz({ ...own, name: "raft" })).toThrow(TypeError);
});
