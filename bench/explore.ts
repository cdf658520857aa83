/**
 * Measures the model checker without reductions: its speed and peak memory on three-client Paxos, and its
 * memory per state as a search of the ABD register grows. Each search has a fresh process, so the figures
 * include the JIT compiler's warm-up, and the peak memory includes Node.js and bokisim's code.
 */

import { execFileSync } from "node:child_process";
import type { AnyDefinition } from "../models/system/definition.ts";
import type { Workload } from "../models/system/explore/declaration.ts";
import { deployExplored } from "../models/system/explore/deploy.ts";
import { defaultsOf } from "../models/system/settings.ts";
import { abd } from "../models/teaching/abd.ts";
import { paxos } from "../models/teaching/paxos.ts";
import type { SearchOptions, SearchResult } from "../sim/explore/result.ts";
import { search } from "../sim/explore/search.ts";
import { median } from "../sim/metrics/sum.ts";
import { cpuSecondsOf, type Options, type Row, roundsOf } from "./suite.ts";

const PAXOS_STATES = 1_194_428;
const STATES_PER_SECOND_MIN = 400_000;
const MEGABYTES_MAX = 300;
/** Memory per state counts as flat if it grows by at most this factor from the first size to the last. */
const GROWTH_MAX = 1.25;

interface Speed {
  readonly states: number;
  readonly cpuSeconds: number;
  readonly peakBytes: number;
}

export async function run(options: Options): Promise<Row[]> {
  const rounds = Array.from({ length: roundsOf(options) }, () => inChild<Speed>("speed"));
  const perSecond = median(rounds.map(({ states, cpuSeconds }) => states / cpuSeconds));
  const megabytes = median(rounds.map(({ peakBytes }) => peakBytes / 1e6));
  const { states } = rounds[0]!;
  // The speed depends on the machine, so missing it does not fail the benchmark.
  const speed = `${perSecond >= STATES_PER_SECOND_MIN ? "meets" : "misses"} ${STATES_PER_SECOND_MIN} states/s`;
  const verdict = states !== PAXOS_STATES ? "WRONG" : megabytes > MEGABYTES_MAX ? "ABOVE" : "ok";
  const millions = options.quick ? [2, 5] : [2, 5, 10, 20];
  const bytesPerState = inChild<number[]>(...millions.map(String));
  const isFlat = bytesPerState.at(-1)! <= GROWTH_MAX * bytesPerState[0]!;
  return [
    {
      measure: "explore: Paxos, 3 clients",
      program: "bokisim",
      perSecond,
      unit: "states",
      compared: `${megabytes.toFixed(0)} MB peak resident; ${speed}`,
      check: `${verdict}: ${states} states, limit ${MEGABYTES_MAX} MB`,
    },
    {
      measure: `explore: ABD at ${millions.join(", ")} million states`,
      program: "bokisim",
      perSecond: undefined,
      unit: "",
      compared: `${bytesPerState.map((bytes) => bytes.toFixed(0)).join(", ")} bytes per state`,
      check: `${isFlat ? "ok" : "ABOVE"}: limit ${GROWTH_MAX} x the first`,
    },
  ];
}

const inChild = <Result>(...words: string[]): Result =>
  JSON.parse(execFileSync(process.execPath, [import.meta.filename, ...words], { encoding: "utf8" }));

function explore(
  system: AnyDefinition,
  workload: Workload,
  limit: Pick<SearchOptions, "poll">,
): SearchResult {
  const subject = { settings: defaultsOf(system.settings), mutation: undefined, workload };
  const bounds = { crashes: 0, losses: 0, duplicates: 0, timeouts: 0, depth: Infinity, choices: 16 };
  return search(deployExplored(system, subject).model, {
    bounds,
    symmetry: false,
    partialOrder: false,
    ...limit,
  });
}

function measureSpeed(): Speed {
  let states = 0;
  const cpuSeconds = cpuSecondsOf(() => {
    ({ states } = explore(paxos, { clients: 3, operations: 2, mix: [], script: ["write", "read"] }, {}));
  });
  return { states, cpuSeconds, peakBytes: process.resourceUsage().maxRSS * 1_024 };
}

/** Returns the growth of the resident size per state, at each number of states. */
function measureMemory(millions: readonly number[]): number[] {
  const beforeBytes = process.memoryUsage.rss();
  const bytesPerState: number[] = [];
  explore(
    abd,
    { clients: 3, operations: 1, mix: ["write", "read"] },
    {
      poll({ states }) {
        if (states >= millions[bytesPerState.length]! * 1e6)
          bytesPerState.push((process.memoryUsage.rss() - beforeBytes) / states);
        return bytesPerState.length === millions.length ? "measured" : undefined;
      },
    },
  );
  return bytesPerState;
}

if (process.argv[1] === import.meta.filename) {
  const words = process.argv.slice(2);
  console.log(JSON.stringify(words[0] === "speed" ? measureSpeed() : measureMemory(words.map(Number))));
}
