/** A user's system replaces a teaching system of the same name, so programs from before those keep working. */

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { formatCase, fuzz, loadSystems, parseCase, simulate } from "../../../api/index.ts";
import { bokisimFromSource } from "../../cli/launch.ts";
import own from "./own-paxos.ts";

const PROGRAM = "test/models/teaching/own-paxos.ts";
const out = mkdtempSync(join(tmpdir(), "bokisim-replaced-"));
afterAll(() => rmSync(out, { recursive: true }));

const bokisim = (...args) => bokisimFromSource([...args, "--json"]);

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

test("fuzz --load uses the program on its threads, and its case replays", async () => {
  const cases = join(out, "cases");
  const options = ["--system", "paxos", "--runs", "5", "--jobs", "2", "--out", cases];
  expect((await bokisim("fuzz", ...options, "--shrink", "5", "--load", PROGRAM)).status).toBe(1);
  const file = join(
    cases,
    readdirSync(cases).find((name) => name.endsWith(".yaml")),
  );
  expect(JSON.parse((await bokisim("run", file, "--load", PROGRAM)).out).reproduced).toBe(true);
});

test("a sweep does not reuse the runs of the built-in system", async () => {
  const sweep = async (directory, ...load) => {
    const options = ["--over", "duration=50ms,60ms", "--seeds", "1", "--jobs", "1"];
    const { status, out: json } = await bokisim(
      "sweep",
      scenario,
      ...options,
      "--out",
      join(out, directory),
      ...load,
    );
    expect(status).toBe(0);
    return JSON.parse(json).points;
  };
  const builtIn = await sweep("shared");
  const replaced = await sweep("shared", "--load", PROGRAM);
  expect(replaced).not.toEqual(builtIn);
  expect(replaced).toEqual(await sweep("fresh", "--load", PROGRAM));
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
