/** Fits the length of a run to the recordings that it replays. */

import { MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import { type FieldFinding, valueAt } from "../findings.ts";
import { formatQuantity, parseQuantity, readable, TIME } from "../quantity.ts";
import { RUN_NANOS_MAX } from "../schema-common.ts";
import type { RecordedLoad } from "./recorded-load.ts";

type Content = Readonly<Record<string, unknown>>;

export interface FittedRun {
  /** The scenario with `duration` and `warmup` filled in. */
  readonly content: Content;
  /** See `ScenarioFile.drainNanos`. */
  readonly drainNanos?: Nanos;
  readonly errors: readonly FieldFinding[];
  readonly warnings: readonly FieldFinding[];
}

/** How much longer than the longest recorded duration a run waits for its last calls. */
const DRAIN_MARGIN_NANOS: Nanos = 60 * SECOND;
/** A run may outlast its recordings by this factor without a warning. */
const OUTLAST_FACTOR_MAX = 1.1;

/** `given` has not been validated. An invalid time counts as absent here, and the schema reports it. */
export function fitRun(given: Content, recorded: readonly (RecordedLoad | undefined)[]): FittedRun {
  const loads = recorded.flatMap((load, i) => {
    if (load === undefined) return [];
    const startNanos = timeOf(valueAt(given, ["workload", i, "start"])) ?? 0;
    const stopNanos = timeOf(valueAt(given, ["workload", i, "stop"])) ?? Number.POSITIVE_INFINITY;
    return [{ ...load, endNanos: Math.min(startNanos + load.lengthNanos, stopNanos) }];
  });
  if (loads.length === 0) return { content: given, errors: [], warnings: [] };
  const last = loads.reduce((latest, each) => (each.endNanos > latest.endNanos ? each : latest));
  const { endNanos } = last;
  const about = (field: string, message: string): FieldFinding => ({
    path: [field],
    related: [last.path],
    message,
  });
  const refused = (error: FieldFinding): FittedRun => ({ content: given, errors: [error], warnings: [] });
  const ends = `the replay of ${last.fields.path} ends after ${readable(TIME, endNanos)}`;

  if (given.warmup === "auto")
    return refused(
      about("warmup", "found auto, but a recording has no steady state; give warmup a fixed length"),
    );
  const warmupNanos = timeOf(given.warmup) ?? 0;
  if (warmupNanos > 0 && warmupNanos >= endNanos)
    return refused(about("warmup", `found ${given.warmup}, but ${ends}, so no call would be measured`));
  const wholeNanos = Math.max(1, Math.ceil((endNanos - warmupNanos) / MILLISECOND)) * MILLISECOND;
  if (given.duration === undefined && wholeNanos > RUN_NANOS_MAX) {
    const message = `${ends}, and a run lasts at most 7 days; select a window with "from" and "until", or set "speed"`;
    return refused({ path: last.path, message });
  }
  const content = {
    ...given,
    warmup: given.warmup ?? "0s",
    duration: given.duration ?? formatQuantity(TIME, wholeNanos),
  };
  const totalNanos = warmupNanos + (timeOf(given.duration) ?? wholeNanos);

  const warnings = loads.flatMap(({ path, recording }) =>
    recording.warnings.map((message): FieldFinding => ({ path, message })),
  );
  if (Array.isArray(given.faults) && given.faults.length > 0) {
    const message =
      "outage and recovery times assume a steady load, so a lull in the recording can look like the effect of a fault";
    warnings.push(about("faults", message));
  }
  const runEnds = `the run ends after ${readable(TIME, totalNanos)}, but ${ends}`;
  if (totalNanos < endNanos) {
    warnings.push(
      about(
        "duration",
        `${runEnds}, so the later calls are not replayed; omit duration to replay all of them`,
      ),
    );
    return { content, errors: [], warnings };
  }
  if (given.duration !== undefined && totalNanos > OUTLAST_FACTOR_MAX * endNanos)
    warnings.push(
      about("duration", `${runEnds}, so throughput and utilization include time without recorded traffic`),
    );
  // Other workloads would go on adding calls while the run waits.
  const workload = (given.workload as readonly unknown[]).map((each, i) =>
    recorded[i] === undefined && valueAt(each, ["arrival"]) !== undefined
      ? { stop: formatQuantity(TIME, totalNanos), ...(each as Content) }
      : each,
  );
  const drainNanos = DRAIN_MARGIN_NANOS + Math.max(...loads.map(({ longestNanos }) => longestNanos));
  return { content: { ...content, workload }, drainNanos, errors: [], warnings };
}

function timeOf(written: unknown): Nanos | undefined {
  const parsed = parseQuantity(TIME, String(written));
  return parsed.ok ? parsed.value : undefined;
}
