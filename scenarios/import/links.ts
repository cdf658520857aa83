/**
 * Attaches consumers to the producers that they link to. In OpenTelemetry's messaging conventions the link names
 * the message, and a consumer's parent is only the ambient span: a poll, or the invocation that delivered it.
 */

import { coveredNanos, type Interval } from "./numbers.ts";
import { type Span, spanKey, type Tally } from "./span.ts";

/** Ends the search in a cycle of parents, which a later stage reports. */
const ANCESTORS_MAX = 1_000;

const isReceive = ({ name, attributes }: Span): boolean =>
  /\b(receive|poll)\b/i.test(
    attributes["messaging.operation.type"] ?? attributes["messaging.operation"] ?? name,
  );

export interface Work {
  readonly service: string;
  readonly nanos: number;
}

export interface JoinedSpans {
  readonly spans: readonly Span[];
  /** The work of the ignored spans, such as a write after the last message of a batch. */
  readonly aroundBatches: readonly Work[];
}

export function joinLinkedTraces(spans: readonly Span[], notes: Tally): JoinedSpans {
  if (!spans.some(({ links }) => links.length > 0)) return { spans, aroundBatches: [] };
  const byKey = new Map(spans.map((span) => [spanKey(span), span]));
  /** The new parent of each span that moves. */
  const moved = new Map<string, Span>();
  const recordedParent = ({ trace, id, parent }: Span) =>
    parent === id ? undefined : byKey.get(spanKey({ trace, id: parent }));
  const lineage = (span: Span, parentOf: (span: Span) => Span | undefined): Span[] => {
    const chain = [span];
    for (let next = parentOf(span); next && chain.length < ANCESTORS_MAX; next = parentOf(next))
      chain.push(next);
    return chain;
  };
  const sourcesOf = (span: Span): Span[] =>
    span.links
      .flatMap((link) => byKey.get(spanKey(link)) ?? [])
      .filter(({ kind }) => kind === "producer" || (span.kind === "consumer" && kind !== "consumer"));

  const consumers = [...byKey.values()].flatMap((span) => {
    if (span.parent !== "" && span.kind !== "consumer") return [];
    const chain = lineage(span, recordedParent);
    const poll = chain[1] !== undefined && isReceive(chain[1]) ? chain[1] : undefined;
    // Some tracers put the link only on the poll.
    const [source, ...others] =
      sourcesOf(span).length > 0 || poll === undefined ? sourcesOf(span) : sourcesOf(poll);
    if (source === undefined || chain.slice(1).some((each) => each.kind === "producer" || each === source))
      return [];
    if (others.length > 0) notes.add("consumers of a batch were attributed to its first message");
    return [{ span, source, chain, poll }];
  });

  const ambient = new Set<string>();
  for (const [rootKey, all] of Map.groupBy(consumers, ({ chain }) => spanKey(chain.at(-1)!))) {
    const root = byKey.get(rootKey)!;
    // A span that links to a whole batch gives way to the spans of the single messages below it.
    const outer = new Set(all.flatMap(({ chain }) => chain.slice(1)));
    const group = all.filter(({ span }) => !outer.has(span));
    const isAmbient = group.every(
      ({ chain, source }) =>
        chain.every(({ service }) => service === root.service) &&
        lineage(source, recordedParent).at(-1) !== root,
    );
    if (isAmbient && group.length === 1 && group[0]!.poll === undefined) moved.set(rootKey, group[0]!.source);
    else {
      for (const { span, source } of group) moved.set(spanKey(span), source);
      if (isAmbient) ambient.add(rootKey);
    }
  }

  const ignored = new Set<Span>();
  const joined = spans.flatMap((span): Span[] => {
    const top = lineage(span, (each) => moved.get(spanKey(each)) ?? recordedParent(each)).at(-1)!;
    if (ambient.has(spanKey(top))) {
      ignored.add(byKey.get(spanKey(span))!);
      return [];
    }
    const source = moved.get(spanKey(span));
    return [
      { ...span, trace: top.trace, ...(source && { parent: source.id, follows: true, kind: "consumer" }) },
    ];
  });
  notes.add(
    "spans that only poll for messages or deliver a batch were ignored",
    spans.length - joined.length,
  );
  // A poll, and a loop around polls, only wait for messages.
  const enclosing = new Set(consumers.flatMap(({ chain }) => chain));
  const working = [...ignored].filter(
    (span) =>
      !lineage(span, recordedParent).some(isReceive) &&
      (!enclosing.has(span) || span.kind === "server" || span.kind === "consumer"),
  );
  const children = Map.groupBy([...byKey.values()], recordedParent);
  const aroundBatches = working.map((span) => ({
    service: span.service,
    nanos: exclusiveNanos(span, children.get(span) ?? []),
  }));
  return { spans: joined, aroundBatches };
}

/** Returns the time for which a span ran and none of its children did. */
function exclusiveNanos(span: Span, children: readonly Span[]): number {
  const intervalOf = ({ startNanos = 0n, durationNanos = 0 }: Span): Interval => {
    const start = Number(startNanos - (span.startNanos ?? 0n));
    return { start, end: start + durationNanos };
  };
  const inner = children.map(intervalOf);
  return coveredNanos([intervalOf(span), ...inner]) - coveredNanos(inner);
}
