/**
 * Reduces the segments that AWS writes around a Lambda function to one span for each execution.
 *
 * The Lambda service writes one segment, and below it another for the `function`. For a synchronous `invocation`,
 * the first lasts until the response. Otherwise it is only the `acknowledgement`, with an `attempt` for each execution.
 * This stage sees the spans of all files, because a trace may be spread over several.
 */

import { median } from "../../../sim/metrics/sum.ts";
import { MILLISECOND } from "../../../sim/units.ts";
import { type AwsRole, type ColdStart, type Span, spanKey, type Tally } from "../span.ts";

/** The Lambda service rounds its times to milliseconds. */
const ROUNDING_NANOS = MILLISECOND;

interface Segments {
  readonly parentOf: (span: Span) => Span | undefined;
  readonly childrenOf: (span: Span, role?: AwsRole) => Span[];
}

const parentKey = ({ trace, parent }: Span): string => spanKey({ trace, id: parent });
const nanosBetween = (from: Span, to: Span): number =>
  Number((to.startNanos ?? 0n) - (from.startNanos ?? 0n));

export function resolveLambdaSegments(spans: readonly Span[], notes: Tally): readonly Span[] {
  if (!spans.some(({ awsRole }) => awsRole !== undefined)) return spans;
  const byKey = new Map(spans.map((span) => [spanKey(span), span]));
  const distinct = [...byKey.values()];
  const byParent = Map.groupBy(distinct, parentKey);
  const tree: Segments = {
    parentOf: (span) => byKey.get(parentKey(span)),
    childrenOf: (span, role) =>
      (byParent.get(spanKey(span)) ?? []).filter(({ awsRole }) => role === undefined || awsRole === role),
  };
  const removed = new Set(distinct.flatMap((span) => withoutWork(span, tree)));
  const executions = distinct.filter((span) => !removed.has(span) && isExecution(span, tree));
  const coldStarts = coldStartsOf(executions, tree);
  for (const span of distinct) {
    const retries = tree.childrenOf(span, "attempt").length - 1;
    notes.add("retries of asynchronous invocations became separate calls", retries);
    if (span.awsRole === "throttled")
      notes.add("attempts of asynchronous invocations were rejected by Lambda and left out");
  }

  /** The children of a removed span, and the links to it, move to the nearest ancestor that remains. */
  function remaining(trace: string, wanted: string): string {
    let id = wanted;
    // The bound ends a cycle of parents.
    for (let hops = 0; hops < removed.size; hops++) {
      const span = byKey.get(spanKey({ trace, id }));
      if (span === undefined || !removed.has(span)) break;
      id = span.parent;
    }
    return id;
  }
  return spans.flatMap((span): Span[] => {
    if (removed.has(byKey.get(spanKey(span))!)) return [];
    const parent = remaining(span.trace, span.parent);
    const links = span.links.map(({ trace, id }) => ({ trace, id: remaining(trace, id) }));
    if (!isExecution(span, tree)) return [{ ...span, parent, links }];
    return [
      {
        ...span,
        parent,
        links,
        // Lambda starts a new trace for the messages that it takes from a queue, and links it to their senders.
        kind: parent === "" && links.length > 0 ? "consumer" : span.kind,
        follows: tree.parentOf(span)?.awsRole === "acknowledgement",
        // The service reports success if it could run the function, even if the function failed.
        failed: span.failed || tree.childrenOf(span, "function").some(({ failed }) => failed),
        coldStart: coldStarts.get(spanKey(span)),
      },
    ];
  });
}

const runsFunction = (span: Span | undefined): boolean =>
  span?.awsRole === "invocation" || span?.awsRole === "attempt";

const isExecution = (span: Span, { parentOf }: Segments): boolean =>
  runsFunction(span) || (span.awsRole === "function" && !runsFunction(parentOf(span)));

/** Returns a segment and its subsegments if they are not part of an execution, and otherwise nothing. */
function withoutWork(span: Span, { parentOf, childrenOf }: Segments): Span[] {
  const parent = parentOf(span);
  switch (span.awsRole) {
    case undefined:
    case "invocation":
    case "function":
    case "gateway":
    case "stateMachine":
    case "state":
      return [];
    case "attempt":
      // If the function's segments are next to the attempts, they alone stand for the executions.
      return parent !== undefined && childrenOf(parent, "function").length > 0 ? [span] : [];
    case "topic":
      // A topic whose publisher was not traced is the entry of its trace.
      if (parent === undefined) return [];
      break;
    case "inferred":
    case "acknowledgement":
    case "throttled":
    case "init":
      break;
  }
  const found = new Set([span]);
  for (const each of found)
    for (const child of childrenOf(each)) if (child.kind !== "server") found.add(child);
  return [...found];
}

/**
 * A cold call waits for more than the initialisation, because Lambda first prepares the environment. Its wait is
 * therefore the time until the function starts, less the usual such time of that function's warm calls.
 */
function coldStartsOf(executions: readonly Span[], { childrenOf }: Segments): Map<string, ColdStart> {
  const found = new Map<string, ColdStart>();
  for (const own of Map.groupBy(executions, ({ service }) => service).values()) {
    const starts = own.map((execution) => {
      const [handler = execution] = childrenOf(execution, "function");
      const inits = [...new Set([execution, handler])].flatMap((each) => childrenOf(each, "init"));
      const ready = inits.map((init) => nanosBetween(execution, init) + (init.durationNanos ?? 0));
      return { execution, inits, ready, delay: nanosBetween(execution, handler) };
    });
    const warm = starts.filter(({ inits }) => inits.length === 0).map(({ delay }) => delay);
    const usual = warm.length === 0 ? 0 : median(warm);
    for (const { execution, inits, ready, delay } of starts) {
      // With provisioned concurrency, and sometimes without, Lambda initialises an environment in advance.
      if (!ready.some((nanos) => nanos > 0)) continue;
      const waitedNanos = Math.max(0, Math.max(delay, ...ready) - usual);
      const isWhole = inits.every((init) => nanosBetween(execution, init) >= -ROUNDING_NANOS);
      found.set(spanKey(execution), { waitedNanos, isWhole });
    }
  }
  return found;
}
