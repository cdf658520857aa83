/**
 * Jepsen's `total-queue` checker. The test empties the queue at the end, with `drain` or with dequeues, and
 * every enqueued value must have been dequeued. Order is ignored, and duplicates are allowed.
 */

import { canonical } from "../canonical.ts";
import type { AnomalyCase, Checker } from "../checker.ts";
import type { Operation } from "../history.ts";
import { hasOnly } from "../sample.ts";
import { anomaly } from "./anomalies.ts";

interface Value {
  readonly value: unknown;
  /**
   * `added` holds the successful enqueues of the value, `tried` its other enqueues, and `taken` its dequeues.
   */
  readonly added: Operation[];
  readonly tried: Operation[];
  readonly taken: Operation[];
}

const OPERATIONS = ["enqueue", "dequeue", "drain"];

export const totalQueue: Checker = {
  name: "total-queue",
  summary: "a queue that is drained at the end; every enqueued value is dequeued",
  operations: OPERATIONS,
  recognises: (sample) => hasOnly(sample, OPERATIONS) && sample.names.has("drain"),

  check({ operations }) {
    const crashed = operations.find(({ name, outcome }) => name === "drain" && outcome === "unknown");
    if (crashed !== undefined) {
      const notes = [
        `The drain of operation ${crashed.index} has an unknown outcome, so it may have removed any value.`,
      ];
      return { verdict: "unknown", anomalies: [], notes };
    }
    const values = valuesOf(operations);
    const lost: AnomalyCase[] = [];
    const unexpected: AnomalyCase[] = [];
    const duplicated: AnomalyCase[] = [];
    const recovered: AnomalyCase[] = [];
    for (const { value, added, tried, taken } of values) {
      const text = canonical(value);
      const all = [...added, ...tried, ...taken];
      const times = taken.length === 1 ? "once" : `${taken.length} times`;
      if (all.length === taken.length) {
        unexpected.push({ message: `${text} was dequeued but never enqueued.`, operations: taken, value });
      } else if (taken.length > added.length + tried.length) {
        const put = added.length + tried.length === 1 ? "once" : `${added.length + tried.length} times`;
        duplicated.push({
          message: `${text} was enqueued ${put} but dequeued ${times}.`,
          operations: all,
          value,
        });
      } else if (taken.length > added.length) {
        const message = `${text} was dequeued, although its enqueue was not acknowledged.`;
        recovered.push({ message, operations: all, value });
      }
      if (taken.length < added.length) {
        const message =
          taken.length === 0
            ? `${text} was enqueued but never dequeued.`
            : `${text} was enqueued ${added.length} times but dequeued ${times}.`;
        lost.push({ message, operations: all, value });
      }
    }
    const drains = operations.filter(({ name }) => name === "drain");
    const takers = drains.length > 0 ? drains : operations.filter(({ name }) => name === "dequeue");
    if (lost.length > 0 && !takers.some(({ outcome }) => outcome === "ok")) {
      return {
        verdict: unexpected.length > 0 ? "invalid" : "unknown",
        anomalies: anomaly("unexpected", unexpected),
        notes: ["The queue was never drained, so the missing values may still be in it."],
      };
    }
    const swallowing = operations.filter(
      ({ name, outcome }) => name === "dequeue" && outcome === "unknown",
    ).length;
    const notes =
      lost.length > 0 && swallowing > 0
        ? [
            `Dequeues with an unknown outcome: ${swallowing}. Each may have taken a value that is reported as lost.`,
          ]
        : [];
    return {
      verdict: lost.length + unexpected.length > 0 ? "invalid" : "valid",
      anomalies: [
        ...anomaly("lost", lost),
        ...anomaly("unexpected", unexpected),
        ...anomaly("duplicated", duplicated, true),
        ...anomaly("recovered", recovered, true),
      ],
      notes,
    };
  },
};

function valuesOf(operations: readonly Operation[]): Iterable<Value> {
  const values = new Map<string, Value>();
  const of = (value: unknown): Value => {
    const text = canonical(value);
    let found = values.get(text);
    if (found === undefined) values.set(text, (found = { value, added: [], tried: [], taken: [] }));
    return found;
  };
  for (const operation of operations) {
    const { name, input, output, outcome } = operation;
    if (name === "enqueue") {
      const value = of(input);
      (outcome === "ok" ? value.added : value.tried).push(operation);
    } else if (outcome === "ok") {
      // A dequeue that found nothing returns null.
      const taken = name === "drain" ? output : (output ?? null) === null ? [] : [output];
      for (const value of Array.isArray(taken) ? taken : []) of(value).taken.push(operation);
    }
  }
  return values.values();
}
