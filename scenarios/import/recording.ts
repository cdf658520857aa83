/** Reads a recording: the traces of an application at one load. */

import { countedPlain } from "../../sim/counts.ts";
import { mean, sum } from "../../sim/metrics/sum.ts";
import { InputError } from "../format/input-error.ts";
import { type Failures, findFailures } from "./behaviour/failures.ts";
import { type Rejection, withoutRejections } from "./behaviour/rejections.ts";
import { samplingOf } from "./conventions.ts";
import { lengthOf, type RecordedRequest, requestOf } from "./executions.ts";
import { readTraceFiles, type SkippedFile } from "./files.ts";
import { withoutFragments } from "./methods.ts";
import { type MissingWork, measureMissingWork } from "./missing-work.ts";
import { ascending, quantile } from "./numbers.ts";
import { RATE_MAX, RATE_MIN, type StatedLoad } from "./options.ts";
import { type Arrivals, estimateArrivals } from "./rate.ts";
import { type Span, Tally } from "./span.ts";
import { buildTrees, type Tallies } from "./trees.ts";

export interface Recording {
  readonly name: string;
  /** In order of their start. */
  readonly requests: readonly RecordedRequest[];
  readonly failures: Failures;
  readonly rejections: readonly Rejection[];
  /** Describes the usable traces, which may be a sample of the requests. */
  readonly arrivals: Arrivals | undefined;
  /** The rate of all requests, traced or not. Undefined if it is unknown. */
  readonly perSecond: number | undefined;
  /** `sampler` means that the traces state their sampling probability. */
  readonly rateSource: "timestamps" | "sampler" | "stated" | "unknown";
  /** The rates of the individual paths that have one, if there are several paths. */
  readonly pathRates: readonly number[];
  readonly files: readonly string[];
  readonly spans: number;
  readonly skippedFiles: readonly SkippedFile[];
  readonly missingWork: MissingWork;
  readonly tallies: Tallies;
}

const MISSING_SHARE_MAX = 0.1;
const REASONS_SHOWN_MAX = 10;
/** More paths than this are the pieces of one export. */
const SEPARATE_PATHS_MAX = 12;

/** Throws `InputError` if the files contain no usable trace. */
export function readRecording(paths: readonly string[], stated: StatedLoad = {}): Recording {
  const { spansByPath, files, skipped: skippedFiles } = readTraceFiles(paths);
  const spans = spansByPath.flat();
  const name = paths.length === 1 ? paths[0]! : `${paths.length} paths`;
  const tallies = { skipped: new Tally(), notes: new Tally() };
  const { roots, unused, aroundBatches } = buildTrees(spans, tallies);
  const rejections: Rejection[] = [];
  const served = roots.flatMap((root) => withoutRejections(root, rejections) ?? []);
  const rejected = roots.length - served.length;
  const candidates = served.map((root) => requestOf(root, tallies.notes));
  tallies.skipped.add("the request was rejected before it ran", rejected);
  const requests = withoutFragments(candidates, tallies);
  if (requests.length === 0) throw noTraces(name, tallies, skippedFiles);
  const arrivals = arrivalsOf(requests);
  tallies.notes.add("long pauses between traces do not count towards the rate", arrivals?.pauses ?? 0);
  const sampled = stated.sampled ?? 1 / mean(requests.map(({ root }) => 1 / samplingOf(root.span)));
  // A request whose trace is broken was still part of the load, but a rejected one caused no work.
  const usable = requests.length / (requests.length + sum([...tallies.skipped.counts.values()]) - rejected);
  const rate = stated.perSecond ?? Number(((arrivals?.perSecond ?? 0) / sampled / usable).toPrecision(3));
  const isKnown = rate >= RATE_MIN && rate <= RATE_MAX;
  const isStated = (stated.perSecond ?? stated.sampled) !== undefined;
  const used = new Set(requests);
  const skipped = [
    ...candidates.filter((each) => !used.has(each)),
    ...unused.map((top) => requestOf(top, new Tally())),
  ];
  return {
    name,
    requests,
    failures: findFailures(requests),
    rejections,
    arrivals,
    perSecond: isKnown ? rate : undefined,
    rateSource: !isKnown ? "unknown" : isStated ? "stated" : sampled < 1 ? "sampler" : "timestamps",
    pathRates: pathRatesOf(spansByPath, requests),
    files,
    spans: spans.length,
    skippedFiles,
    missingWork: measureMissingWork(requests, skipped, aroundBatches, 1 / usable),
    tallies,
  };
}

/** Whether the traces show when nearly every request arrived. */
export const hasAllArrivals = ({ arrivals, perSecond = Infinity }: Recording): boolean =>
  arrivals?.isCoarse === false && Math.abs(arrivals.perSecond / perSecond - 1) <= MISSING_SHARE_MAX;

/** Returns the start of each request, in nanoseconds since the first. */
export const startsOf = (requests: readonly RecordedRequest[]): number[] =>
  requests.map(({ root }) => Number(root.span.startNanos! - requests[0]!.root.span.startNanos!));

const arrivalsOf = (requests: readonly RecordedRequest[]): Arrivals | undefined =>
  estimateArrivals(startsOf(requests), quantile(ascending(requests.map(({ root }) => lengthOf(root))), 0.1));

function pathRatesOf(
  spansByPath: readonly (readonly Span[])[],
  requests: readonly RecordedRequest[],
): number[] {
  if (spansByPath.length < 2 || spansByPath.length > SEPARATE_PATHS_MAX) return [];
  const keyOf = ({ id, startNanos }: Span): string => `${id} ${startNanos}`;
  return spansByPath.flatMap((spans) => {
    const keys = new Set(spans.map(keyOf));
    return arrivalsOf(requests.filter(({ root }) => keys.has(keyOf(root.span))))?.perSecond ?? [];
  });
}

function noTraces(name: string, { skipped, notes }: Tallies, files: readonly SkippedFile[]): InputError {
  const reasons = [
    ...[...skipped.counts].map(([description, count]) => `${countedPlain(count, "trace")}: ${description}`),
    ...[...notes.counts].map(([description, count]) => `${description}: ${count}`),
    ...files.slice(0, REASONS_SHOWN_MAX).map(({ file, reason }) => `${file}: ${reason}`),
  ];
  return new InputError(
    [
      `No usable trace was found in ${name}.`,
      ...reasons.map((reason) => `  ${reason}`),
      "Expected OTLP, Jaeger, Zipkin or X-Ray traces as JSON. In folders, *.json, *.jsonl, *.ndjson, *.gz and *.zst are read.",
    ].join("\n"),
  );
}
