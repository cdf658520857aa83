/** Turns the records of a trace into one complete record per span, following Zipkin's `Trace.merge`. */

import { type Span, type Tally, UNKNOWN_SERVICE } from "./span.ts";

const SHORT_ID_DIGITS = 16;

const compatible = <T>(a: T | undefined, b: T | undefined): boolean =>
  a === undefined || b === undefined || a === b;

/** A service with 64-bit trace ids reports the lower half of a 128-bit id. */
export function withLongTraceIds(spans: readonly Span[]): readonly Span[] {
  const long = [...new Set(spans.map(({ trace }) => trace))].filter((id) => id.length > SHORT_ID_DIGITS);
  const byHalf = Map.groupBy(long, (id) => id.slice(-SHORT_ID_DIGITS).replace(/^0+/, ""));
  return spans.map((span) => {
    const matches = byHalf.get(span.trace);
    return matches?.length === 1 ? { ...span, trace: matches[0]! } : span;
  });
}

/** Returns a function that adds the namespace to a service's name, if the name occurs in several namespaces. */
export function namespaceQualifier(spans: readonly Span[]): (span: Span) => Span {
  const namespaceOf = ({ attributes }: Span): string => attributes["service.namespace"] ?? "";
  const ambiguous = new Set(
    [...Map.groupBy(spans.filter(namespaceOf), ({ service }) => service)]
      .filter(([, own]) => new Set(own.map(namespaceOf)).size > 1)
      .map(([service]) => service),
  );
  return (span) =>
    ambiguous.has(span.service) && namespaceOf(span) !== ""
      ? { ...span, service: `${namespaceOf(span)}/${span.service}` }
      : span;
}

/** Merges the records of one span: copies from overlapping exports, and the parts that Zipkin reports late. */
export function mergeRecords(records: readonly Span[], notes: Tally): Span[] {
  // A record without an endpoint comes last, and joins the first span that fits: the client half, if there is one.
  const rank = ({ service, kind }: Span): number =>
    service === UNKNOWN_SERVICE ? 2 : kind === "server" ? 1 : 0;
  const merged = [...Map.groupBy(records, ({ id }) => id).values()].flatMap((group) => {
    const spans: Span[] = [];
    const hasUnknown = group.some(({ service }) => service === UNKNOWN_SERVICE);
    for (const record of hasUnknown ? group.toSorted((a, b) => rank(a) - rank(b)) : group) {
      const at = spans.findIndex(
        ({ service, kind, startNanos }) =>
          (service === record.service || record.service === UNKNOWN_SERVICE) &&
          compatible(kind, record.kind) &&
          compatible(startNanos, record.startNanos),
      );
      const first = spans[at];
      if (first === undefined) spans.push(record);
      else {
        spans[at] = {
          ...first,
          parent: first.parent || record.parent,
          name: first.name || record.name,
          kind: first.kind ?? record.kind,
          startNanos: first.startNanos ?? record.startNanos,
          durationNanos: first.durationNanos ?? record.durationNanos,
          failed: first.failed || record.failed,
          attributes: { ...record.attributes, ...first.attributes },
        };
      }
    }
    return spans;
  });
  notes.add("duplicate span records were merged", records.length - merged.length);
  return merged;
}

/** Zipkin's messaging spans are often points in time. */
export const durationOf = ({ durationNanos, kind }: Span): number | undefined =>
  durationNanos ?? (kind === "producer" || kind === "consumer" ? 0 : undefined);

const isTimed = (span: Span): boolean => span.startNanos !== undefined && durationOf(span) !== undefined;

/**
 * Times are optional in Zipkin. The server half of a shared span takes the client's. Any other span without times is
 * left out, and its children move up. A root is kept, so that its trace is skipped.
 */
export function withoutUntimed(spans: readonly Span[], notes: Tally): readonly Span[] {
  if (spans.every(isTimed)) return spans;
  const timed = Map.groupBy(spans.filter(isTimed), ({ id }) => id);
  const removed = new Map<string, string>();
  const kept = spans.flatMap((span) => {
    if (isTimed(span)) return [span];
    const client =
      span.kind === "server" ? timed.get(span.id)?.find(({ kind }) => kind === "client") : undefined;
    if (client !== undefined) {
      notes.add("server spans have no times and took those of their client span");
      return [{ ...span, startNanos: client.startNanos, durationNanos: client.durationNanos }];
    }
    if (span.parent === "" && !timed.has(span.id)) return [span];
    if (!timed.has(span.id)) removed.set(span.id, span.parent);
    notes.add("spans have no start or duration and were left out");
    return [];
  });
  return kept.map((span) => {
    let { parent } = span;
    // The bound ends a cycle of parents.
    for (let hops = 0; hops < removed.size && removed.has(parent); hops++) parent = removed.get(parent)!;
    return { ...span, parent };
  });
}
