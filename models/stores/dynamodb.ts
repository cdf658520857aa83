/**
 * DynamoDB as its clients see it: tables of items with strongly consistent reads and atomic conditional
 * updates.
 *
 * Each request takes an independent random time, and takes effect at the end of that time. Tables never saturate, but a
 * hot key is throttled (hot-keys.ts). The SDK's retries are invisible to function code, so the request waits for them here.
 */

import type { Effects, Machine } from "../../sim/machine.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import type { Nanos } from "../../sim/units.ts";
import { admit, backoffNanos, createKeyLoad, type KeyLoad } from "./hot-keys.ts";
import {
  type Command,
  type CommandArguments,
  executeOnTables,
  type ItemKey,
  itemsOf,
  type Tables,
  tablesWith,
} from "./items.ts";
import type { StoreMessage } from "./messages.ts";
import { TIMINGS } from "./timings.ts";

/**
 * The service time of each command, excluding the network. A scan also takes time for each item that it
 * examines.
 */
const TIMES: Readonly<Record<Command, Distribution>> = {
  get: TIMINGS.dynamodbRead,
  query: TIMINGS.dynamodbRead,
  scan: TIMINGS.dynamodbScan,
  update: TIMINGS.dynamodbWrite,
  delete: TIMINGS.dynamodbWrite,
};
const READS: ReadonlySet<Command> = new Set(["get", "query", "scan"]);

interface DynamodbConfig {
  /** The initial number of items in each table. */
  readonly items?: Readonly<Record<string, number>>;
}

type StoreRequestMessage = Extract<StoreMessage, { kind: "storeRequest" }>;

interface Waiting {
  readonly from: number;
  readonly message: StoreRequestMessage;
  /** How often the request has been throttled. Absent if it never has. */
  readonly throttles?: number;
}

export interface DynamodbState {
  readonly tables: Tables;
  /** The names of the tables that have been read. */
  readonly read: Set<string>;
  /** The requests whose service time or backoff has not elapsed, keyed by timer. */
  readonly waiting: Map<number, Waiting>;
  readonly load: KeyLoad;
  next: number;
}

export const dynamodb: Machine<DynamodbConfig, DynamodbState, StoreMessage, number> = {
  start: ({ items = {} }) => ({
    tables: tablesWith(items),
    read: new Set(),
    waiting: new Map(),
    load: createKeyLoad(),
    next: 0,
  }),

  receive(state, from, message, out) {
    if (message.kind !== "storeRequest") throw new Error(`DynamoDB cannot handle a ${message.kind} message`);
    const command = message.command as Command;
    const number = state.next++;
    state.waiting.set(number, { from, message });
    const question = message.question as CommandArguments["query"] | undefined;
    if (question !== undefined && READS.has(command) && !question.beginsWrite) state.read.add(question.table);
    const items =
      command === "scan" && message.question !== undefined
        ? itemsOf(state.tables, message.question as CommandArguments["scan"]).length *
          TIMINGS.dynamodbScanItem
        : 0;
    out.setTimer(number, Math.round((out.sample(TIMES[command]) + items) * (out.slowdown ?? 1)));
  },

  timeout(state, number, out) {
    const { from, message, throttles = 0 } = state.waiting.get(number)!;
    const { command, question } = message;
    if (isThrottled(state, message, out.now)) {
      out.count("dynamodb.throttled");
      state.waiting.set(number, { from, message, throttles: throttles + 1 });
      out.setTimer(number, backoffNanos(throttles) + Math.round(out.sample(TIMES[command as Command])));
      return;
    }
    state.waiting.delete(number);
    // A plain `store` step has no arguments and only takes time.
    reply(
      from,
      message,
      question === undefined ? undefined : execute(state.tables, command as Command, question, out),
      out,
    );
  },
};

/** A scan and a plain `store` step have no key, so they are never throttled. */
function isThrottled(state: DynamodbState, { command, question }: StoreRequestMessage, now: Nanos): boolean {
  if (question === undefined || command === "scan") return false;
  const { table, key } = question as ItemKey;
  return !admit(state.load, READS.has(command as Command) ? "reads" : "writes", table, key, now);
}

/** Executes a command, and reports a successful update to the observers, who check the versions of workflows. */
function execute(tables: Tables, command: Command, question: unknown, out: Effects<StoreMessage>): unknown {
  if (command !== "update" || out.observe === undefined) return executeOnTables(tables, command, question);
  const before = executeOnTables(tables, "get", question);
  const output = executeOnTables(tables, command, question);
  if (output === true) out.observe({ kind: "updated", update: question, before });
  return output;
}

function reply(from: number, asked: StoreRequestMessage, value: unknown, out: Effects<StoreMessage>): void {
  const { exchange, connection, replyBytes } = asked;
  const common = { kind: "storeReply", exchange, connection, replyBytes, last: false } as const;
  out.send(from, value === undefined ? common : { ...common, value }, connection);
}
