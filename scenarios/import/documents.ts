/** Finds the spans in a file's text: one JSON document, JSON Lines, or documents as `jq` prints them. */

import { counted } from "../../sim/counts.ts";
import { jaegerSpans } from "./formats/jaeger.ts";
import { otlpSpans } from "./formats/otlp.ts";
import { xRaySpans } from "./formats/x-ray.ts";
import { zipkinSpans } from "./formats/zipkin.ts";
import type { MemoryBudget } from "./memory.ts";
import type { Span } from "./span.ts";

export interface FoundSpans {
  readonly spans: Span[];
  readonly problem?: string;
}

/** Formats that are recognized but not read, with the way to get one that is. */
const FOREIGN: readonly (readonly [RegExp, string])[] = [
  [/"TraceSummaries"/, "X-Ray trace summaries have no segments; fetch those with aws xray batch-get-traces"],
  [/"resource(Metrics|Logs)"/, "OTLP metrics or logs, not traces; export the Collector's traces pipeline"],
  [/"traceEvents"/, "a Chrome or Perfetto trace, which has no calls between services; export OTLP instead"],
  [
    /"SpanContext"|"context":\s*\{\s*"trace_id"/,
    "the output of an OpenTelemetry SDK's console exporter; send the spans to the Collector's file exporter instead",
  ],
];

export function spansOfText(text: string, budget: MemoryBudget): FoundSpans {
  if (text.trim() === "") return { spans: [], problem: "empty" };
  const found: Span[][] = [];
  let invalidSegments = 0;
  const read = (json: string): boolean => {
    budget.requireText(text.length, json.length);
    let document: unknown;
    try {
      document = JSON.parse(json);
    } catch {
      return false;
    }
    found.push(spansOfDocument(document, () => invalidSegments++));
    budget.addSpans(found.at(-1)!.length);
    return true;
  };
  // A document starts in the first column, unless the file is one document without indentation.
  const pieces = /^\s*[[{].*[\]}]\s*\n\s*[[{]/.test(text) || !read(text) ? text.split(/\n(?=[[{])/) : [];
  const invalid: number[] = [];
  let line = 1;
  for (const piece of pieces) {
    const lines = piece.split("\n");
    if (piece.trim() !== "" && !read(piece)) {
      const bad = lines.flatMap((each, i) => (each.trim() === "" || read(each) ? [] : [line + i]));
      if (bad.length > 0) invalid.push(bad[0]!);
    }
    line += lines.length;
  }
  const spans = found.flat();
  if (spans.length === 0) {
    const foreign = FOREIGN.find(([pattern]) => pattern.test(text.slice(0, 4096)))?.[1];
    const problem =
      invalid.length > 0
        ? `not valid JSON from line ${invalid[0]}`
        : "no OTLP, Jaeger, Zipkin or X-Ray spans";
    return { spans, problem: foreign ?? problem };
  }
  // A collector that is still running leaves an incomplete last line.
  const places = invalid.length === 1 ? "" : ` and in ${invalid.length - 1} more places`;
  const where = [
    ...(invalid.length > 0 ? [`at line ${invalid[0]}${places}`] : []),
    ...(invalidSegments > 0 ? [`in ${counted(invalidSegments, "X-Ray segment")}`] : []),
  ];
  return where.length === 0
    ? { spans }
    : { spans, problem: `invalid JSON ${where.join(" and ")}; the rest was read` };
}

/** `jq -s` puts the documents in a list. */
function spansOfDocument(document: unknown, onInvalidSegment: () => void): Span[] {
  const read = (each: unknown) =>
    otlpSpans(each) ?? jaegerSpans(each) ?? zipkinSpans(each) ?? xRaySpans(each, onInvalidSegment);
  return read(document) ?? (Array.isArray(document) ? document.flatMap((each) => read(each) ?? []) : []);
}
