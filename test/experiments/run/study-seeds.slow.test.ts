/** A `seed` in `--set` or in a variant must not give all runs of a study the same seed. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { command } from "../../cli/command.ts";

const SCENARIO = `
name: study
system: raft
duration: 30ms
warmup: 400ms
workload: [{ name: w, arrival: { poisson: { rate: 4k/s } }, mix: { append: 100% } }]
variants: [{ name: plain }, { name: seeded, set: { seed: 5 } }]
`;

test.each([
  [
    "sweep",
    ["--variant", "seeded", "--over", "network.latency=80us", "--seeds", "2"],
    ({ points }) => points[0].runs.map((run) => run.digest),
  ],
  [
    "sweep",
    ["--variant", "plain", "--set", "seed=7", "--over", "network.latency=80us", "--seeds", "2"],
    ({ points }) => points[0].runs.map((run) => run.digest),
  ],
  ["compare", ["--min-replications", "2", "--max-replications", "2"], ({ variants }) => variants[1].digests],
  [
    "capacity",
    ["--variant", "seeded", "--slo", "p50<10us", "--seeds", "2"],
    ({ variants }) => variants[0].searches.map(({ probes }) => probes[0].measured[0].value),
  ],
])("%s %j runs two different seeds", async (name, args, outcomesOf) => {
  const directory = mkdtempSync(join(tmpdir(), "bokisim-seeds-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "study.yaml"), SCENARIO);
  const { out, err } = await command(directory, [
    name,
    "study.yaml",
    ...args,
    "--jobs",
    "1",
    "--json",
    "--quiet",
  ]);
  expect(out, err).not.toBe("");
  expect(new Set(outcomesOf(JSON.parse(out))).size).toBe(2);
});
