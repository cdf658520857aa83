/**
 * Measures the linearizability checker by history length and concurrency. For registers and key-value maps,
 * it is compared with Porcupine's algorithm in C++ (bench/peers/wgl.cpp). Rates are operations checked per
 * CPU second, excluding parsing, as the median of the rounds.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { check } from "../histories/check.ts";
import type { Operation } from "../histories/history.ts";
import type { Model } from "../histories/model.ts";
import { MODELS } from "../histories/models/models.ts";
import { median } from "../sim/metrics/sum.ts";
import { generateHistory, type HistoryShape } from "./histories.ts";
import { wgl } from "./peers.ts";
import { type Contender, cpuSecondsOf, type Options, type Round, type Row } from "./suite.ts";

const CONCURRENCIES = [2, 5, 10, 20, 50];
const LENGTHS = [1_000, 10_000, 100_000];
/**
 * The search limit in configurations. The peer's is lower for long histories, because it stores one bit per
 * operation for each configuration.
 */
const VISITED_MAX = 3_000_000;
const PEER_BITS_MAX = 8e9;
const OPERATIONS_PER_ROUND = 20_000;
/** Longer compare-and-set histories are skipped, because most of them reach the limit. */
const HARD_LENGTH_MAX = 10_000;

interface Subject {
  readonly object: HistoryShape["object"];
  readonly model: Model<unknown>;
  /** The peer's model for this object, if it has one. */
  readonly peer?: "register" | "kv";
  /** One in this many operations with an output gets an unknown outcome instead. */
  readonly lostOneIn?: number;
}

const SUBJECTS: readonly Subject[] = [
  { object: "register", model: MODELS.register, peer: "register" },
  { object: "cas", model: MODELS.register, peer: "register" },
  { object: "kv", model: MODELS.kv, peer: "kv" },
  { object: "replicated kv", model: MODELS.kv, peer: "kv" },
  { object: "log", model: MODELS.log },
  { object: "queue", model: MODELS.queue },
  { object: "queue", model: MODELS.queue, lostOneIn: 1_000 },
];

/**
 * `Round.result` is 1 for linearizable, 0 for not linearizable and -1 for the search limit. All these
 * histories are linearizable.
 */
export async function run(options: Options): Promise<Row[]> {
  const directory = mkdtempSync(join(tmpdir(), "bokisim-bench-"));
  const file = join(directory, "history");
  const rows: Row[] = [];
  for (const { object, model, peer, lostOneIn } of SUBJECTS) {
    for (const concurrency of CONCURRENCIES) {
      for (const length of LENGTHS) {
        if (length > HARD_LENGTH_MAX && (options.quick || object === "cas")) continue;
        const whole = generateHistory({ object, length, concurrency, seed: 1 });
        const operations = lostOneIn === undefined ? whole : withLost(whole, lostOneIn);
        const contenders = [bokisim(operations, model)];
        if (peer !== undefined) {
          writeFileSync(file, linesOf(operations));
          contenders.push(wgl(peer, file, Math.min(VISITED_MAX, Math.floor(PEER_BITS_MAX / length))));
        }
        const what = lostOneIn === undefined ? object : `${object}, 1 response in ${lostOneIn} lost`;
        const measure = `${what}, ${concurrency} clients, ${length.toLocaleString("en")} operations`;
        rows.push(...rowsOf(measure, contenders, options.quick ? 1 : 5));
      }
    }
  }
  rmSync(directory, { recursive: true });
  return rows;
}

function withLost(operations: readonly Operation[], oneIn: number): Operation[] {
  let answers = 0;
  return operations.map((operation) =>
    operation.output === undefined || ++answers % oneIn > 0
      ? operation
      : { ...operation, outcome: "unknown", output: undefined, returned: Number.POSITIVE_INFINITY },
  );
}

function rowsOf(measure: string, contenders: readonly Contender[], rounds: number): Row[] {
  const warm = contenders.map(({ round }) => round());
  // A search that reaches the limit is slow and would do so again, so it is not repeated.
  const results = warm.map((round): Round[] => (round !== undefined && round.result < 0 ? [round] : []));
  for (let n = 0; n < rounds; n++) {
    for (const [i, { round }] of contenders.entries()) {
      if (warm[i] !== undefined && warm[i].result >= 0) results[i]!.push(round()!);
    }
  }
  const rates = results.map((of) =>
    of.length === 0 || of[0]!.result < 0 ? undefined : median(of.map((each) => each.count / each.cpuSeconds)),
  );
  return contenders.map(({ program }, i): Row => {
    const perSecond = rates[i];
    const result = results[i]![0]?.result;
    const first = rates[0];
    return {
      measure,
      program,
      perSecond,
      unit: "operations",
      compared:
        i === 0 || first === undefined || perSecond === undefined
          ? ""
          : `bokisim is ${(first / perSecond).toFixed(1)} x`,
      check:
        result === undefined
          ? "not installed"
          : result < 0
            ? "reached the limit"
            : result === 1
              ? "ok: linearizable"
              : "WRONG: not linearizable",
    };
  });
}

const RESULTS = { linearizable: 1, violated: 0, unknown: -1 } as const;

function bokisim(operations: readonly Operation[], model: Model<unknown>): Contender {
  return {
    program: "bokisim",
    round() {
      let result = -1;
      let count = 0;
      const cpuSeconds = cpuSecondsOf(() => {
        // Repeat short histories, because the CPU clock is coarse.
        while (count < OPERATIONS_PER_ROUND) {
          const { verdict } = check({ operations, clock: "nanos" }, model, { visitedMax: VISITED_MAX });
          result = RESULTS[verdict];
          count += operations.length;
          if (result !== RESULTS.linearizable) return;
        }
      });
      return { count, cpuSeconds, result };
    },
  };
}

/** Formats a history as input for the peer. */
function linesOf(operations: readonly Operation[]): string {
  const keys = new Map<string | undefined, number>();
  return operations
    .map(({ name, key, input, output, invoked, returned }) => {
      if (!keys.has(key)) keys.set(key, keys.size);
      return `${keys.get(key)} ${callOf(name, input, output)} ${invoked} ${returned}\n`;
    })
    .join("");
}

function callOf(name: string, input: unknown, output: unknown): string {
  switch (name) {
    case "read":
      return `0 ${output ?? -1} 0`;
    case "get":
      return `0 ${output || "-"} -`;
    case "write":
      return `1 ${input} 0`;
    case "put":
      return `1 ${input} -`;
    case "append":
      return `4 ${input} -`;
    default: {
      const { from, to } = input as { from: number; to: number };
      return `${output === true ? 2 : 3} ${from} ${to}`;
    }
  }
}
