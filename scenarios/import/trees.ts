/** Groups spans into trees. It resolves shared ids, and skips broken traces. */

import { resolveLambdaSegments } from "./formats/x-ray-lambda.ts";
import { resolveStateMachines } from "./formats/x-ray-step-functions.ts";
import { type JoinedSpans, joinLinkedTraces } from "./links.ts";
import { durationOf, mergeRecords, namespaceQualifier, withLongTraceIds, withoutUntimed } from "./repairs.ts";
import { type Span, Tally, UNKNOWN_SERVICE } from "./span.ts";

/** A span in its tree. Times are nanoseconds since the start of the trace, on the span's own clock. */
export interface SpanNode {
  readonly span: Span;
  readonly start: number;
  readonly end: number;
  readonly children: SpanNode[];
}

export interface Tallies {
  /** Skipped traces, by reason. */
  readonly skipped: Tally;
  /** Irregularities that did not cause a trace to be skipped. */
  readonly notes: Tally;
}

export interface Forest extends Pick<JoinedSpans, "aroundBatches"> {
  /** The roots of the usable traces, in order of their start. */
  readonly roots: readonly SpanNode[];
  /** The trees of the other spans, as far as they could be linked. */
  readonly unused: readonly SpanNode[];
}

/** Later stages recurse over the tree. */
const DEPTH_MAX = 200;
/** A longer span has a wrong timestamp or unit. */
const DURATION_MAX_NANOS = 24 * 3600e9;

export function buildTrees(spans: readonly Span[], { skipped, notes }: Tallies): Forest {
  const identified = spans.filter(({ trace, id }) => trace !== "" && id !== "");
  notes.add("spans without an id were ignored", spans.length - identified.length);
  // bokisim's own export has a span for each simulation step, in addition to the spans of calls.
  const calls = identified.filter(({ attributes }) => attributes["bokisim.input"] === undefined);
  notes.add("spans of bokisim's simulation steps were ignored", identified.length - calls.length);
  const complete: SpanNode[] = [];
  const partial: SpanNode[] = [];
  const qualified = namespaceQualifier(calls);
  const resolved = resolveStateMachines(resolveLambdaSegments(withLongTraceIds(calls), notes), skipped);
  const { spans: joined, aroundBatches } = joinLinkedTraces(resolved, notes);
  const linked: SpanNode[] = [];
  for (const records of Map.groupBy(joined, ({ trace }) => trace).values()) {
    const own = withoutUntimed(mergeRecords(records, notes), notes).map(qualified);
    const unnamed = own.filter(({ service }) => service === UNKNOWN_SERVICE).length;
    notes.add(`spans have no service name and were assigned to the function "${UNKNOWN_SERVICE}"`, unnamed);
    const tops = own.length === 0 ? INVALID_TIMES : linkSpans(own, notes);
    if (typeof tops === "string") {
      skipped.add(tops);
      const pieces = linkSpans(own.filter(hasValidTimes), new Tally());
      if (typeof pieces !== "string") for (const piece of pieces) linked.push(piece);
      continue;
    }
    for (const top of tops) linked.push(top);
    const roots = tops.filter(({ span }) => span.parent === "" || span.parent === span.id);
    // An untraced caller may have started several asynchronous executions, such as the attempts of one invocation.
    const areSiblings = tops.every(({ span }) => span.follows && span.parent === tops[0]!.span.parent);
    if (roots.length === tops.length || tops.length === 1 || areSiblings)
      for (const top of tops) complete.push(top);
    else if (roots.length === 1) partial.push(roots[0]!);
    else skipped.add(MISSING_PARENT);
  }
  // Lost spans look like calls that were not made, so partial traces are used only as a last resort.
  if (complete.length > 0) skipped.add(MISSING_PARENT, partial.length);
  else
    notes.add("traces were used without their orphaned spans, because no trace is complete", partial.length);
  const usable = complete.length > 0 ? complete : partial;
  const withCalls = usable.filter(
    ({ span, children }) => children.length > 0 || !("bokisim.outcome" in span.attributes),
  );
  notes.add(
    "bokisim operations without calls, such as the total `request`, were ignored",
    usable.length - withCalls.length,
  );
  const isUsable = new Set(usable);
  return {
    roots: withCalls.sort((a, b) => Number(a.span.startNanos! - b.span.startNanos!)),
    unused: linked.filter((top) => !isUsable.has(top)),
    aroundBatches,
  };
}

export const MISSING_PARENT = "a span's parent is missing";

const INVALID_TIMES = "a span has no valid start or duration";

function hasValidTimes(span: Span): boolean {
  const duration = durationOf(span) ?? Number.NaN;
  return span.startNanos !== undefined && duration >= 0 && duration <= DURATION_MAX_NANOS;
}

/** Links the spans of one trace. Returns the spans that have no parent in it, or the reason to skip it. */
function linkSpans(spans: readonly Span[], notes: Tally): SpanNode[] | string {
  const nodes: SpanNode[] = [];
  for (const span of spans) {
    if (!hasValidTimes(span)) return INVALID_TIMES;
    const start = Number(span.startNanos! - spans[0]!.startNanos!);
    nodes.push({ span, start, end: start + durationOf(span)!, children: [] });
  }
  const byId = Map.groupBy(nodes, ({ span }) => span.id);
  const tops: SpanNode[] = [];
  for (const node of nodes) {
    const { id, parent: parentId } = node.span;
    const sameId = byId.get(id)!;
    const client = sameId.find((other) => isClientHalf(other, node));
    if (client === undefined && sameId[0] !== node && !sameId.some((other) => isClientHalf(node, other)))
      notes.add("spans repeat another span's id; their children were assigned by service and time");
    const parent = client ?? (parentId === id ? undefined : likeliestParent(node, byId.get(parentId) ?? []));
    (parent?.children ?? tops).push(node);
  }
  let reached = 0;
  for (let level = tops, depth = 0; level.length > 0; level = level.flatMap(({ children }) => children)) {
    if (++depth > DEPTH_MAX) return `spans are nested more than ${DEPTH_MAX} deep`;
    reached += level.length;
  }
  if (reached < nodes.length) return "the spans' parents form a cycle";
  for (const { children } of nodes) children.sort((a, b) => a.start - b.start);
  return tops;
}

/** Whether two spans with the same id are the two halves of a call. Without kinds, the client is the longer. */
function isClientHalf(client: SpanNode, server: SpanNode): boolean {
  const [a, b] = [client.span, server.span];
  if (a.kind === undefined && b.kind === undefined)
    return a.parent === b.parent && a.service !== b.service && a.durationNanos! > b.durationNanos!;
  return a.kind !== b.kind && (a.kind ?? "client") === "client" && (b.kind ?? "server") === "server";
}

/** Chooses among the spans that have the child's parent id: by service, then by time, then the server half. */
function likeliestParent(child: SpanNode, candidates: readonly SpanNode[]): SpanNode | undefined {
  if (candidates.length < 2) return candidates[0];
  const score = ({ span, start, end }: SpanNode): number =>
    (span.service === child.span.service ? 4 : 0) +
    (start <= child.start && child.start <= end ? 2 : 0) +
    (span.kind === "server" ? 1 : 0);
  return candidates.reduce((best, each) => (score(each) > score(best) ? each : best));
}
