/**
 * Finds dependency cycles (G0 and G1c) among operations, such as a poll that returned before its message was
 * sent.
 */

import type { AnomalyCase } from "../checker.ts";
import { findCycles } from "../transactions/cycles.ts";
import { explainCycle, type Reasons } from "../transactions/explain-cycle.ts";
import { word } from "../transactions/findings.ts";
import { Edges, WR, WW } from "../transactions/graph.ts";
import { OUTCOMES, type Spans } from "../transactions/table.ts";
import { addRealtimeOrder } from "../transactions/time.ts";
import type { ErrorName, Errors } from "./errors.ts";
import type { Exchange, Logs, Message } from "./logs.ts";

/**
 * Reports the cycles to `errors`. With `inOrder`, the senders of consecutive messages in a log get a ww edge.
 */
export function checkCycles(
  logs: Logs,
  exchanges: readonly Exchange[],
  inOrder: boolean,
  errors: Errors,
): void {
  const alive = exchanges.filter(
    ({ operation, sends, polls }) => operation.outcome !== "failed" && sends.length + polls.length > 0,
  );
  const numbers = new Map(alive.map(({ operation }, number) => [operation, number]));
  const senderOf = ({ sender }: Message): number | undefined => sender && numbers.get(sender);
  const edges = new Edges(alive.length);
  for (const { operation, polls } of alive) {
    if (operation.outcome !== "ok") continue;
    for (const { message } of polls) {
      const sender = senderOf(message);
      if (sender !== undefined) edges.add(sender, numbers.get(operation)!, WR);
    }
  }
  for (const { byPosition } of inOrder ? logs.values() : []) {
    for (let place = 1; place < byPosition.length; place++) {
      const before = senderOf(byPosition[place - 1]![0]!);
      const after = senderOf(byPosition[place]![0]!);
      if (before !== undefined && after !== undefined) edges.add(before, after, WW);
    }
  }
  addRealtimeOrder(spansOf(alive), edges);
  findCycles(edges.graph(), (cycle) => {
    const describe = (): AnomalyCase => {
      const { transactions, ...rest } = explainCycle(cycle, reasonsOf(alive));
      const labels = transactions.map((_, place) => `T${place + 1}`);
      return { operations: transactions.map((number) => alive[number]!.operation), labels, ...rest };
    };
    // Prefer short cycles, which are easier to understand.
    errors.add(`${cycle.base}${cycle.time}` as ErrorName, describe, -cycle.transactions.length);
  });
}

function spansOf(exchanges: readonly Exchange[]): Spans {
  const operations = exchanges.map(({ operation }) => operation);
  return {
    count: operations.length,
    outcomes: Uint8Array.from(operations, ({ outcome }) => OUTCOMES[outcome]),
    invoked: Float64Array.from(operations, ({ invoked }) => invoked),
    returned: Float64Array.from(operations, ({ returned }) => returned),
  };
}

const reasonsOf =
  (exchanges: readonly Exchange[]): Reasons =>
  (from, to, kind, [first, second]) => {
    const { sends } = exchanges[from]!;
    if (kind === WR) {
      const { message } = exchanges[to]!.polls.find(
        (poll) => poll.message.sender === exchanges[from]!.operation,
      )!;
      return `${second} polled the ${word(message.value)} that ${first} sent to log ${message.key}`;
    }
    for (const { message } of sends) {
      const next = exchanges[to]!.sends.find(
        (send) => send.message.key === message.key && send.message.place === message.place + 1,
      );
      if (next === undefined) continue;
      return `in log ${message.key}, ${first}'s ${word(message.value)} directly precedes ${second}'s ${word(next.message.value)}`;
    }
    return "its message comes first in the log";
  };
