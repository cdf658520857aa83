/** A scratch project with one short use of each command that writes into the directory `paper`. */

import { createHash } from "node:crypto";
import {
  copyFileSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll } from "vitest";
import { command } from "../command.ts";

const ONE = `
name: one
warmup: 2ms
duration: 10ms
cluster: { engines: 1, storages: 1, sequencers: 1, workersPerEngine: 8 }
boki: { localCut: 300us, globalCut: 300us, metalogReplicas: 1, userlogReplicas: 1, indexReplicas: 1 }
workload:
  - { name: all, arrival: { poisson: { rate: 5k/s } } }
`;

const LINES = {
  run: "run one.yaml --quiet --trace otlp",
  pictures: "run two.yaml --quiet --png --trace perfetto",
  explain: "explain one.yaml --quiet --op append --percentile 90 --set duration=100ms --png",
  spacetime: "spacetime one.yaml --quiet --op append",
  compare: "compare two.yaml --quiet --min-replications 2 --max-replications 2",
  sweep: "sweep one.yaml --quiet --seeds 1",
  capacity: "capacity one.yaml --quiet --slo p99<1ms --seeds 1 --precision 50%",
  check: "check history.json --model register",
  replay: "replay one.yaml --quiet --at 3ms --until 4ms",
  runCase: "run case.yaml",
  play: "play one.yaml",
  plot: "plot saved.json",
  explore: "explore --quiet --system abd --mutation quorumTooSmall",
};
export type Use = keyof typeof LINES;
export const USES = Object.keys(LINES) as Use[];

export function scratchProject() {
  const root = mkdtempSync(join(tmpdir(), "bokisim-users-"));
  afterAll(() => rmSync(root, { recursive: true }));
  writeFileSync(join(root, "one.yaml"), ONE);
  writeFileSync(
    join(root, "two.yaml"),
    `${ONE}variants: [{ name: a }, { name: b, set: { boki.localCut: 1ms } }]`,
  );
  const stored = (path: string) => new URL(`../../compatibility/0.1.0/${path}`, import.meta.url);
  copyFileSync(stored("histories/register-stale-read.json"), join(root, "history.json"));
  copyFileSync(stored("cases/R1-seed5-run1.yaml"), join(root, "case.yaml"));
  copyFileSync(stored("results/tiny/result.json"), join(root, "saved.json"));
  const paper = join(root, "paper");
  return {
    root,
    paper,
    use: (use: Use, ...more: string[]) =>
      command(root, [...LINES[use].split(" "), "--out", "paper/", ...more]),
    clear(): void {
      rmSync(paper, { recursive: true, force: true });
      mkdirSync(paper);
    },
    /** Replaces whatever has this name in `paper`, and returns its path. */
    put(name: string, content: string | Uint8Array): string {
      const path = join(paper, name);
      rmSync(path, { recursive: true, force: true });
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content);
      return path;
    },
  };
}

/** Describes what is at a path. For a link, that includes the content of its target. */
export function stateOf(path: string): string {
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found === undefined) return "missing";
  if (found.isDirectory()) return "directory";
  if (found.isSymbolicLink()) return `link to ${stateOf(readlinkSync(path))}`;
  return createHash("sha256").update(readFileSync(path)).digest("hex");
}

export const namesIn = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, encoding: "utf8" }).sort();

export const treeOf = (directory: string): Record<string, string> =>
  Object.fromEntries(namesIn(directory).map((name) => [name, stateOf(join(directory, name))]));

/** Returns the files in a directory, except for those of the cache. */
export const outputsIn = (directory: string): string[] =>
  namesIn(directory).filter((name) => !name.startsWith(".") && lstatSync(join(directory, name)).isFile());
