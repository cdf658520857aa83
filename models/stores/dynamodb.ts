/**
 * DynamoDB as its clients see it: tables of items with strongly consistent reads and atomic conditional
 * updates.
 *
 * Each request takes an independent random time, and takes effect at the end of that time. A request beyond a
 * limit (throttling.ts) is rejected, and its sender retries it (models/functions/throttled-retries.ts).
 */

import type { Effects, Machine } from "../../sim/machine.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import { THROTTLED } from "../functions/throttled-retries.ts";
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
import { type Buckets, createBuckets, type Limit, takeTokens } from "./throttling.ts";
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

export interface DynamodbConfig {
  readonly hasTableLimits?: boolean;
  /** The initial number of items in each table. */
  readonly items?: Readonly<Record<string, number>> | undefined;
}

type StoreRequestMessage = Extract<StoreMessage, { kind: "storeRequest" }>;

interface Waiting {
  readonly from: number;
  readonly message: StoreRequestMessage;
}

export interface DynamodbState {
  readonly tables: Tables;
  /** The names of the tables that have been read. */
  readonly read: Set<string>;
  /** The requests whose service time has not elapsed, keyed by timer. */
  readonly waiting: Map<number, Waiting>;
  readonly buckets: Buckets;
  readonly hasTableLimits: boolean;
  next: number;
}

export const dynamodb: Machine<DynamodbConfig, DynamodbState, StoreMessage, number> = {
  start: ({ items = {}, hasTableLimits = false }) => ({
    tables: tablesWith(items),
    read: new Set(),
    waiting: new Map(),
    buckets: createBuckets(),
    hasTableLimits,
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
    const { from, message } = state.waiting.get(number)!;
    const { command, question } = message;
    state.waiting.delete(number);
    const exceeded = takeTokens(state.buckets, limitsOf(state, message), out.now);
    if (exceeded !== undefined) {
      out.count("dynamodb.throttled");
      if (exceeded.key === undefined) out.count("dynamodb.tableThrottled");
      reply(from, message, THROTTLED, out);
      return;
    }
    // A plain `store` step has no arguments and only takes time.
    reply(
      from,
      message,
      question === undefined ? undefined : execute(state.tables, command as Command, question, out),
      out,
    );
  },
};

/** A scan has no key, and a plain `store` step has no table either. */
function limitsOf({ hasTableLimits }: DynamodbState, { command, question }: StoreRequestMessage): Limit[] {
  if (question === undefined) return [];
  const { table, key, tableOwner } = question as ItemKey;
  const access = READS.has(command as Command) ? "reads" : "writes";
  const limits: Limit[] = command === "scan" ? [] : [{ access, table, key }];
  if (hasTableLimits)
    limits.push({
      access,
      table: tableOwner === undefined ? table : `${table}.${tableOwner}`,
      key: undefined,
    });
  return limits;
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
