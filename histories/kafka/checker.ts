/**
 * Logs with consumers, as Kafka and its like have them: what Jepsen's and Maelstrom's workloads of that name record. Messages must stay where they are, none
 * may get lost, and each client is to see them in their order.
 */

import type { Checker, Judgement, Settings } from "../checker.ts";
import type { History } from "../history.ts";
import { checkCycles } from "./cycles.ts";
import { type ErrorName, Errors } from "./errors.ts";
import { checkLogs } from "./log-checks.ts";
import { readLogs } from "./logs.ts";
import { isPoll, isSteps } from "./operations.ts";
import { checkOrder } from "./order-checks.ts";

export const kafka: Checker = {
  name: "kafka",
  summary: "logs that clients send to and poll; messages lost, doubled or out of order",
  recognises: ({ operations }) => operations.some(({ input }) => isSteps(input)),
  options: [
    {
      name: "wwDeps",
      about: "let the order of messages count as an order of the transactions that sent them",
    },
  ],
  check,
};

function check({ operations }: History, { wwDeps = false }: Settings): Judgement {
  const { logs, exchanges } = readLogs(operations);
  const errors = new Errors();
  checkLogs(logs, exchanges, errors);
  checkOrder(logs, exchanges, errors);
  checkCycles(logs, exchanges, wwDeps === true, errors);
  const subscribes = operations.some(({ name, outcome }) => name === "subscribe" && outcome !== "failed");
  const isHarmless = (name: ErrorName): boolean =>
    // Transactions of others may send in between.
    name === "int-send-skip" ||
    name.startsWith("G0") ||
    // Who subscribes is given other keys at any time, and goes on where somebody else was.
    (subscribes && (name === "poll-skip" || name === "nonmonotonic-poll")) ||
    (wwDeps === true && name.startsWith("G1c"));
  const anomalies = errors.anomalies(isHarmless);
  if (
    !exchanges.some(
      ({ operation, sends, polls }) => operation.outcome === "ok" && sends.length + polls.length > 0,
    )
  ) {
    return {
      verdict: "unknown",
      anomalies,
      notes: ["No operation that succeeded sent or polled a message."],
    };
  }
  const bad = anomalies.filter(({ harmless }) => harmless !== true).map(({ name }) => name);
  const hasPolled = operations.some((operation) => operation.outcome === "ok" && isPoll(operation));
  if (!hasPolled && bad.every((name) => name === "unseen")) {
    return { verdict: "unknown", anomalies: [], notes: ["No poll succeeded, so no message could be seen."] };
  }
  return {
    verdict: bad.length > 0 ? "invalid" : "valid",
    anomalies,
    notes: errors.has("unseen")
      ? [
          "Messages are also reported as unseen if the history lacks a final round of polls that reads every log to its end.",
        ]
      : [],
    details: { "error-types": anomalies.map(({ name }) => name), "bad-error-types": bad },
  };
}
