/**
 * Measures the isolation checker on Jepsen-style histories from a serial database. Rates are transactions per
 * CPU second, including the parsing of history.edn.
 */

import { readText } from "../histories/format/read.ts";
import { listAppend, rwRegister } from "../histories/transactions/checkers.ts";
import type { MicroOperation, Transaction } from "../histories/transactions/transaction.ts";
import { median } from "../sim/metrics/sum.ts";
import { type RandomStream, streamFor } from "../sim/random/streams.ts";
import { cpuSecondsOf, type Options, type Row } from "./suite.ts";

const CLIENTS = 20;
const STEPS_MAX = 4;
/**
 * Ten keys are active at a time. A key is replaced after `WRITES_PER_KEY` writes, so that lists stay short.
 */
const KEYS = 10;
const WRITES_PER_KEY = 32;

interface Key {
  readonly name: number;
  written: number;
  value: unknown;
}

export async function run(options: Options): Promise<Row[]> {
  const count = options.quick ? 100_000 : 1_000_000;
  return [listAppend, rwRegister].map((checker) => {
    const parts = textsOf(generateTransactions(checker === listAppend ? "append" : "w", count, 1));
    let verdict = "";
    const seconds = Array.from({ length: options.quick ? 1 : 3 }, () =>
      cpuSecondsOf(() => {
        const packer = checker.packer!();
        verdict = packer.check(readText(parts, () => packer).history, {}).verdict;
      }),
    );
    return {
      measure: `${checker.name}, ${count.toLocaleString("en")} transactions`,
      program: "bokisim",
      perSecond: count / median(seconds),
      unit: "transactions",
      compared: "",
      check: verdict === "valid" ? "ok: valid" : `WRONG: ${verdict}`,
    };
  });
}

const LINES_PER_PART = 200_000;

/** Formats the transactions as Jepsen's history.edn, split into parts. */
function textsOf(transactions: readonly Transaction[]): string[] {
  const events = transactions.flatMap(({ process, invoked, returned, operations }) => {
    const asked = operations.map(([kind, key, value]) => [kind, key, kind === "r" ? null : value] as const);
    return [
      { time: invoked, line: `:type :invoke, :process ${process}, :f :txn, :value ${ednOf(asked)}}` },
      { time: returned, line: `:type :ok, :process ${process}, :f :txn, :value ${ednOf(operations)}}` },
    ];
  });
  const lines = events
    .sort((a, b) => a.time - b.time)
    .map(
      ({ time, line }, index) => `{:index ${index}, :time ${Math.round(1e6 * (time + CLIENTS))}, ${line}\n`,
    );
  return Array.from({ length: Math.ceil(lines.length / LINES_PER_PART) }, (_, part) =>
    lines.slice(part * LINES_PER_PART, (part + 1) * LINES_PER_PART).join(""),
  );
}

const ednOf = (steps: readonly MicroOperation[]): string =>
  `[${steps.map(([kind, key, value]) => `[:${kind} ${key} ${Array.isArray(value) ? `[${value.join(" ")}]` : (value ?? "nil")}]`).join(" ")}]`;

/**
 * Generates a strict-serializable history: each transaction takes effect atomically between its invocation
 * and its return.
 */
function generateTransactions(write: "w" | "append", count: number, seed: number): Transaction[] {
  const random = streamFor(seed, `transactions ${write}`);
  let names = 0;
  const keyOf = (): Key => ({ name: names++, written: 0, value: write === "w" ? null : [] });
  const keys = Array.from({ length: KEYS }, keyOf);
  const transactions = Array.from({ length: count }, (_, moment): Transaction => {
    // Clients take effect round-robin. Each interval reaches at most halfway to the client's neighbouring
    // transactions.
    const process = moment % CLIENTS;
    const invoked = moment - (random.uniform() * CLIENTS) / 2;
    const returned = moment + (random.uniform() * CLIENTS) / 2;
    const steps = 1 + Math.floor(random.uniform() * STEPS_MAX);
    const operations = Array.from({ length: steps }, () => step(write, keys, keyOf, random));
    return { process, outcome: "ok", invoked, returned, operations };
  });
  return transactions.sort((a, b) => a.invoked - b.invoked);
}

function step(write: "w" | "append", keys: Key[], fresh: () => Key, random: RandomStream): MicroOperation {
  const place = Math.floor(random.uniform() * KEYS);
  const key = keys[place]!;
  if (random.uniform() < 0.5) {
    return ["r", key.name, Array.isArray(key.value) ? key.value.slice() : key.value];
  }
  const value = ++key.written;
  if (write === "w") key.value = value;
  else (key.value as unknown[]).push(value);
  if (key.written === WRITES_PER_KEY) keys[place] = fresh();
  return [write, key.name, value];
}
