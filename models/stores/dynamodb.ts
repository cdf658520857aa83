/**
 * DynamoDB as its clients see it: tables of items with strongly consistent reads and atomic conditional
 * updates.
 *
 * The service never saturates. Each request takes an independent random time, and takes effect at the end of
 * that time.
 */

import type { Effects, Machine } from "../../sim/machine.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import {
  type Command,
  type CommandArguments,
  executeOnTables,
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

export interface DynamodbState {
  readonly tables: Tables;
  /** The names of the tables that have been read. */
  readonly read: Set<string>;
  /** The requests whose service time has not elapsed, keyed by timer. */
  readonly waiting: Map<number, { readonly from: number; readonly message: StoreRequestMessage }>;
  next: number;
}

export const dynamodb: Machine<DynamodbConfig, DynamodbState, StoreMessage, number> = {
  start: ({ items = {} }) => ({ tables: tablesWith(items), read: new Set(), waiting: new Map(), next: 0 }),

  receive(state, from, message, out) {
    if (message.kind !== "storeRequest") throw new Error(`DynamoDB cannot handle a ${message.kind} message`);
    const command = message.command as Command;
    const number = state.next++;
    state.waiting.set(number, { from, message });
    if (message.question !== undefined && READS.has(command))
      state.read.add((message.question as CommandArguments["scan"]).table);
    const items =
      command === "scan" && message.question !== undefined
        ? itemsOf(state.tables, message.question as CommandArguments["scan"]).length *
          TIMINGS.dynamodbScanItem
        : 0;
    out.setTimer(number, Math.round((out.sample(TIMES[command]) + items) * (out.slowdown ?? 1)));
  },

  timeout(state, number, out) {
    const { from, message } = state.waiting.get(number)!;
    state.waiting.delete(number);
    const { command, question } = message;
    // A plain `store` step has no arguments and only takes time.
    reply(
      from,
      message,
      question === undefined ? undefined : execute(state.tables, command as Command, question, out),
      out,
    );
  },
};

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
