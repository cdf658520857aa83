/**
 * Request and reply on a `defineSystem` system, compared with SimGrid and ns-3 (docs/results/performance.md).
 * In all three programs, 8 clients on one host each keep one request in flight to a server on another host.
 * Requests and replies have 1 KiB, serving takes about 16 us, and each request has a timeout that never fires.
 *
 * Every round is a new process that times only its simulation, so bokisim's rounds include JIT compilation.
 */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { build } from "rolldown";
import { YOUNG_GENERATION_FLAGS } from "../experiments/runner/start-thread.ts";
import { BUILD, ns3, roundOf, simgrid } from "./peers.ts";
import { type Contender, compare, type Options, type Row, roundsOf } from "./suite.ts";

export async function run(options: Options): Promise<Row[]> {
  const seconds = options.quick ? 4 : 20;
  const program = await bundle();
  const nodes = [process.execPath, ...options.otherNodes];
  return compare(
    {
      measure: "request and reply, 8 clients",
      unit: "messages",
      // Messages per successful request. Only the last requests of a run may be unanswered.
      expected: 2,
      toleranceRatio: 0.001,
      contenders: [
        ...nodes.map((node) => bokisim(node, program, seconds)),
        simgrid(seconds),
        ns3(seconds / 10),
      ],
    },
    roundsOf(options),
  );
}

/** Bundles bokisim's program as the package is bundled, so that the benchmark measures what users run. */
async function bundle(): Promise<string> {
  // The type checker skips folders whose names start with a dot.
  const dir = join(BUILD, ".echo");
  await build({
    input: join(import.meta.dirname, "echo-bokisim.ts"),
    platform: "node",
    checks: { eval: false, bundlerTimings: false },
    transform: { target: "node26" },
    output: { dir, cleanDir: true },
  });
  return join(dir, "echo-bokisim.js");
}

function bokisim(node: string, program: string, seconds: number): Contender {
  const version = execFileSync(node, ["--version"], { encoding: "utf8" }).trim();
  return {
    program: `bokisim on Node ${version}`,
    round: () => roundOf(node, [...YOUNG_GENERATION_FLAGS, program, String(seconds)]),
  };
}
