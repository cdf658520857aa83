/** With `check: on`, commands that aggregate many runs check invariants in each run. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { command } from "./command.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-invariants-"));
afterAll(() => rmSync(directory, { recursive: true }));

writeFileSync(
  join(directory, "broken.yaml"),
  `
name: broken
warmup: 5ms
duration: 15ms
check: on
mutation: readPrevStrict
cluster: { engines: 3, workersPerEngine: 4 }
workload:
  - { name: all, arrival: { closedLoop: { clients: 4 } }, mix: { append: 50%, readPrev: 50% } }
  - { name: calls, arrival: { poisson: { rate: 1k/s } } }
`,
);
const VARIANTS = "variants=[{name: a, set: {boki.localCut: 1ms}}, {name: b, set: {boki.localCut: 2ms}}]";

test("compare and sweep name a violated invariant and exit with status 1", async () => {
  const sweep = ["sweep", "broken.yaml", "--over", "boki.localCut=1ms", "--seeds", "1"];
  for (const args of [
    ["compare", "broken.yaml", "--set", VARIANTS, "--min-replications", "2", "--max-replications", "2"],
    sweep,
    // The runs are now reused from the journal, and their violations must still be reported.
    sweep,
  ]) {
    const { status, err } = await command(directory, [...args, "--quiet", "--json", "--jobs", "1"]);
    expect({ status, err }, args[0]).toEqual({
      status: 1,
      err: expect.stringMatching(/^invariants violated: .*\bR1\b.*"bokisim run"/),
    });
  }
});
