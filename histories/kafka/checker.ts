/**
 * The checker for the `kafka` workloads of Jepsen and Maelstrom, in which clients send to logs and poll them.
 * Each message must keep its offset, no message may be lost, and each client must see messages in log order.
 */

import type { Checker, CheckerResult, Settings } from "../checker.ts";
import type { History } from "../history.ts";
import { checkCycles } from "./cycles.ts";
import { type ErrorName, Errors } from "./errors.ts";
import { checkLogs } from "./log-checks.ts";
import { readLogs } from "./logs.ts";
import { isPoll, isSteps } from "./operations.ts";
import { checkOrder } from "./order-checks.ts";

export const kafka: Checker = {
  name: "kafka",
  summary: "Kafka-style logs; finds lost, duplicated and reordered messages",
  recognises: ({ operations }) => operations.some(({ input }) => isSteps(input)),
  options: [
    {
      name: "wwDeps",
      about: "infer write-write dependencies between transactions from the order of their messages",
    },
  ],
  check,
};

function check({ operations }: History, { wwDeps = false }: Settings): CheckerResult {
  const { logs, exchanges } = readLogs(operations);
  const errors = new Errors();
  checkLogs(logs, exchanges, errors);
  checkOrder(logs, exchanges, errors);
  checkCycles(logs, exchanges, wwDeps === true, errors);
  const subscribes = operations.some(({ name, outcome }) => name === "subscribe" && outcome !== "failed");
  const isHarmless = (name: ErrorName): boolean =>
    // Concurrent transactions may interleave their sends.
    name === "int-send-skip" ||
    name.startsWith("G0") ||
    // A rebalance can reassign a subscriber's keys at any time, and it then resumes from another consumer's
    // offset.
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
      notes: ["No successful operation sent or polled a message."],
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
