/** Turns trace files into an application and a scenario (docs/guides/import.md). */

import { InputError } from "../format/input-error.ts";
import { applicationYaml } from "./application-yaml.ts";
import { requestOf } from "./executions.ts";
import { readTraceFiles, type SkippedFile } from "./files.ts";
import { withoutFragments } from "./methods.ts";
import { type InferredApplication, inferApplication } from "./model.ts";
import { dashed, Namespace } from "./names.ts";
import { counted } from "./numbers.ts";
import type { ImportOptions } from "./options.ts";
import { scenarioYaml } from "./scenario-yaml.ts";
import { Tally } from "./span.ts";
import { buildTrees } from "./trees.ts";

export interface Counted {
  readonly description: string;
  readonly count: number;
}

export interface Imported {
  readonly application: InferredApplication;
  readonly applicationText: string;
  readonly scenarioText: string;
  readonly files: readonly string[];
  readonly spans: number;
  readonly skippedFiles: readonly SkippedFile[];
  readonly skippedTraces: readonly Counted[];
  readonly notes: readonly Counted[];
}

const REASONS_SHOWN_MAX = 10;

/** Throws `InputError` if the files contain no usable trace. */
export function importTraces(paths: readonly string[], given: ImportOptions): Imported {
  const { spans, files, skipped: skippedFiles } = readTraceFiles(paths);
  const tallies = { skipped: new Tally(), notes: new Tally() };
  const roots = buildTrees(spans, tallies);
  const requests = withoutFragments(
    roots.map((root) => requestOf(root, tallies.notes)),
    tallies,
  );
  if (requests.length === 0) {
    const reasons = [
      ...listed(tallies.skipped).map(
        ({ description, count }) => `${counted(count, "trace")}: ${description}`,
      ),
      ...listed(tallies.notes).map(({ description, count }) => `${description}: ${count}`),
      ...skippedFiles.slice(0, REASONS_SHOWN_MAX).map(({ file, reason }) => `${file}: ${reason}`),
    ];
    throw new InputError(
      [
        `No usable trace was found in ${paths.length === 1 ? paths[0] : `${paths.length} paths`}.`,
        ...reasons.map((reason) => `  ${reason}`),
        "Expected OTLP, Jaeger or Zipkin v2 traces as JSON. In folders, *.json, *.jsonl, *.ndjson and *.gz are read.",
      ].join("\n"),
    );
  }
  const options = { ...given, name: new Namespace("app").claim(dashed(given.name)) };
  const application = inferApplication(requests, tallies);
  const { text, hasTransport } = applicationYaml(application, options);
  return {
    application,
    applicationText: text,
    scenarioText: scenarioYaml(application, options, hasTransport),
    files,
    spans: spans.length,
    skippedFiles,
    skippedTraces: listed(tallies.skipped),
    notes: listed(tallies.notes),
  };
}

const listed = ({ counts }: Tally): Counted[] =>
  [...counts].map(([description, count]) => ({ description, count }));
