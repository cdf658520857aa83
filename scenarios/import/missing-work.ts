/**
 * Measures the recorded work that the application lacks. The comparison of latencies cannot reveal it, because the
 * client does not wait for background work, and skipped traces are not compared.
 *
 * Work is an execution's self time and its waits for stores and untraced services. The executions are checked
 * against their spans, so a loss is found whichever rule of the import caused it.
 */

import { sum } from "../../sim/metrics/sum.ts";
import {
  calleesOf,
  descendantsOf,
  type Execution,
  lengthOf,
  operationKey,
  type RecordedRequest,
} from "./executions.ts";
import type { Work } from "./links.ts";
import { coveredNanos, type Interval } from "./numbers.ts";
import { selfNanos } from "./steps.ts";
import type { SpanNode } from "./trees.ts";

/** The work ran outside the time for which its caller waited, in skipped traces, or around a batch of messages. */
export type MissingCause = "background" | "skipped" | "batch";

export interface MissingPart {
  readonly service: string;
  readonly cause: MissingCause;
  /** The fraction of all recorded work. */
  readonly share: number;
}

export interface MissingWork {
  readonly share: number;
  /** The largest first. */
  readonly parts: readonly MissingPart[];
}

/** A smaller loss is within the accuracy of the imported times. */
const NOTABLE_SHARE_MIN = 0.1;
/** An operation is missing if the application runs it less than this fraction as often as the recorded system. */
const REPRESENTED_MIN = 0.5;

export const isNotable = ({ share }: MissingWork): boolean => share >= NOTABLE_SHARE_MIN;

/**
 * `skipped` has the pieces of the traces that were not used. The application's load includes those traces, so each
 * used trace stands for `weight` recorded ones.
 */
export function measureMissingWork(
  used: readonly RecordedRequest[],
  skipped: readonly RecordedRequest[],
  aroundBatches: readonly Work[],
  weight: number,
): MissingWork {
  const kept = used.flatMap(({ entry }) => [entry, ...descendantsOf(entry)]);
  const services = new Set(kept.map(({ service }) => service));
  const left = skipped.flatMap(({ entry }) => {
    const { parent, kind, service } = entry.top.span;
    // Any other span that lost its parent is a part of some execution, and not an operation.
    const isOperation = parent === "" || kind === "server" || kind === "consumer" || !services.has(service);
    return [...(isOperation ? [entry] : []), ...descendantsOf(entry)];
  });
  const all = [...kept, ...left];
  const background = all.map((each) => ({ service: each.service, nanos: backgroundNanos(each) }));
  const total = sum(all.map(workOf)) + nanosOf(background) + nanosOf(aroundBatches);
  const partsOf = (cause: MissingCause, lost: readonly Work[]): MissingPart[] =>
    [
      ...Map.groupBy(
        lost.filter(({ nanos }) => nanos > 0),
        ({ service }) => service,
      ),
    ].map(([service, own]) => ({
      service,
      cause,
      share: nanosOf(own) / total,
    }));
  const parts = [
    ...partsOf("background", background),
    ...partsOf("skipped", underrepresented(kept, left, weight)),
    ...partsOf("batch", aroundBatches),
  ].sort((a, b) => b.share - a.share);
  return { share: sum(parts.map(({ share }) => share)), parts };
}

const nanosOf = (all: readonly Work[]): number => sum(all.map(({ nanos }) => nanos));

const workOf = (execution: Execution): number =>
  selfNanos(execution) +
  sum(execution.calls.filter(({ kind }) => kind === "store" || kind === "external").map(lengthOf));

/** Compares counts and not times, because the time of a lost span looks like its parent's own. */
function underrepresented(kept: readonly Execution[], left: readonly Execution[], weight: number): Work[] {
  const keptBy = Map.groupBy(kept, operationKey);
  return [...Map.groupBy(left, operationKey)].flatMap(([key, own]) => {
    const others = keptBy.get(key) ?? [];
    const represented = (weight * others.length) / (others.length + own.length);
    if (represented >= REPRESENTED_MIN) return [];
    return [{ service: own[0]!.service, nanos: (1 - represented) * sum([...own, ...others].map(workOf)) }];
  });
}

/** Returns the time for which an execution's spans ran outside the execution, other than in calls that were kept. */
function backgroundNanos(execution: Execution): number {
  const callees = new Set(calleesOf(execution).map(({ top }) => top));
  const recorded: Interval[] = [];
  const kept: Interval[] = [execution];
  /** Returns whether the span leads to a callee. `skew` converts its times to the execution's clock. */
  function visit(node: SpanNode, skew: number): boolean {
    const { span, children } = node;
    const interval = { start: node.start + skew, end: node.end + skew };
    recorded.push(interval);
    const called = children.filter((child) => callees.has(child));
    const below = children
      .filter((child) => !callees.has(child))
      .map((child) =>
        visit(child, child.span.service === span.service ? skew : interval.start - child.start),
      );
    const leads = called.length > 0 || below.includes(true);
    if (node === execution.top) return leads;
    if (span.kind === "producer" || (span.kind === "client" && leads)) kept.push(interval);
    // Without a client span, the callee stands for the call. It has another clock, and nothing waits for a consumer.
    for (const callee of called.filter((each) => !each.span.follows && each.span.kind !== "consumer")) {
      const length = Math.min(lengthOf(callee), lengthOf(node));
      const start = Math.max(interval.start, Math.min(callee.start + skew, interval.end - length));
      kept.push({ start, end: start + length });
    }
    return leads;
  }
  visit(execution.top, 0);
  return coveredNanos([...recorded, ...kept]) - coveredNanos(kept);
}
