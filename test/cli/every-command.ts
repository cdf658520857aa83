/** One short use of each command, for both the test build and the installed package. */

import { join } from "node:path";
import { expect } from "vitest";

const SHORT = ["--set", "duration=50ms", "--set", "warmup=10ms", "--quiet"];

/** Each command line with its exit status and a part of its output. `root` is the folder of the package. */
const usesOf = (root: string) => [
  [["list"], 0, "quickstart"],
  [["init", "noop"], 0, "apps/noop.yaml"],
  [["init", "figure"], 0, "cuts.yaml"],
  [["schema", "scenario"], 0, '"workload"'],
  [["schema", "result"], 0, '"variants"'],
  [["validate", join(root, "scenarios/quickstart.yaml")], 0, "valid"],
  [["run", "quickstart", ...SHORT, "--set", "replications=2", "--out", "seen", "--png"], 0, "append"],
  [["plot", "seen", "--out", "seen/figure/"], 0, "figure.pdf"],
  [["play", "--out", "seen"], 0, "play.html"],
  [["explain", "seen", "--op", "append"], 0, "append"],
  [["spacetime", "seen", "--op", "append"], 0, "append"],
  [["replay", "seen", "--at", "30ms", "--node", "storage-1"], 0, "storage-1"],
  [["compare", "trim", ...SHORT, "--metric", "append.p50", "--max-replications", "5"], 0, "append"],
  [["sweep", "quickstart", ...SHORT, "--over", "boki.globalCut=200us,1ms", "--seeds", "1"], 0, "globalCut"],
  [
    [
      "capacity",
      "abd",
      ...SHORT,
      "--set",
      "faults=[]",
      "--slo",
      "p99<5ms",
      "--precision",
      "50%",
      "--seeds",
      "1",
    ],
    0,
    "p99",
  ],
  [["fuzz", "--runs", "10", "--quiet"], 0, "10 runs"],
  [["fuzz", "--system", "nightcore", "--runs", "10", "--quiet"], 0, "10 runs"],
  [["explore", "--system", "abd", "--mutation", "quorumTooSmall"], 1, "linearizable"],
  [["check", join(root, "docs/histories/register-stale-read.json"), "--model", "register"], 1, "read"],
  [["import", join(root, "docs/samples/notes/traces"), "--out", "notes"], 0, "60 traces"],
  // Nothing listens on this port. test/experiments/runner/queue/ tests workers with a server.
  [["work", "redis://127.0.0.1:1"], 2, /127\.0\.0\.1:1|npm install bullmq/],
];

/** Fails if `bokisim --help` lists a command that has no use above. */
export async function runEveryCommand(bokisim, root: string): Promise<void> {
  const uses = usesOf(root);
  const { out: help } = await bokisim(["--help"]);
  const listed = [...help.split("Examples:")[0].matchAll(/^ {2}(\w+)/gm)].map(([, name]) => name);
  expect(new Set(uses.map(([[name]]) => name))).toEqual(new Set(listed.filter((name) => name !== "help")));
  for (const [args, expected, printed] of uses) {
    const { status, out, err } = await bokisim(args);
    const message = `${args.join(" ")}\n${out}${err}`;
    expect(status, message).toBe(expected);
    expect(out + err, message).toMatch(printed);
  }
}
