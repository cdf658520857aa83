/** Connects the recordings of a scenario's workloads with its application. */

import { type Application, RECORDED_DURATION } from "../../../models/applications/application.ts";
import type { Replay } from "../../../models/system/replay/replay.ts";
import { countedPlain } from "../../../sim/counts.ts";
import type { FieldFinding } from "../../format/findings.ts";
import { readable, TIME } from "../../format/quantity.ts";
import type { RecordedLoad } from "../../format/replay/recorded-load.ts";
import { bindNames } from "../../format/replay/request-names.ts";
import { functionNames } from "./applications/recorded.ts";
import { resolveNightcore } from "./resolve-runtime.ts";
import type { RuntimeFields } from "./schema-runtime.ts";

export interface ReplayedRequests {
  /** By workload. The mix of a workload that replays a recording is that of the replayed calls. */
  readonly applications: readonly Application[];
  readonly replays: readonly (Replay | undefined)[];
  readonly errors: readonly FieldFinding[];
  readonly warnings: readonly FieldFinding[];
}

/** `compiled` and `recorded` have one entry per workload. `isDerived` means that there is no application file. */
export function bindRequests(
  compiled: readonly Application[],
  recorded: readonly (RecordedLoad | undefined)[],
  isDerived: boolean,
): ReplayedRequests {
  const derived = isDerived ? functionNames(recorded) : undefined;
  const bound = compiled.map(({ requests, mix }, i) => {
    const load = recorded[i];
    const offered = { operations: requests.map(({ name }) => name), weights: mix, noun: "request" };
    // A function without calls in the window has no request, and keeps its recorded name.
    return (
      load &&
      bindNames(
        load,
        offered,
        load.recording.names.map((name) => derived?.get(name) ?? name),
      )
    );
  });
  const errors = bound.flatMap((each) => each?.findings ?? []);
  const warnings: FieldFinding[] = [];
  const withoutDurations = [...compiled.keys()].filter((i) => !recorded[i]?.recording.rows.durations.length);
  if (isDerived) {
    const message =
      'the recording has no durations, so its functions return immediately; "durations" names the file that has them';
    warnings.push(...withoutDurations.map((i) => ({ path: recorded[i]!.path, message })));
    warnings.push(...recorded.flatMap((load) => (load === undefined ? [] : sharedApplicationWarnings(load))));
  } else if (compiled[0]!.variables.includes(RECORDED_DURATION)) {
    const isFatal = withoutDurations.length === compiled.length;
    const message = `the application has steps that take the "recorded" time, but this workload replays no durations${isFatal ? "; replay a file with a duration column, or give those steps a time" : ", so those steps take no time for its requests"}`;
    const findings = withoutDurations.map((i) => ({
      path: ["workload", i, "arrival"],
      related: [["application"]],
      message,
    }));
    (isFatal ? errors : warnings).push(...findings);
  }
  return {
    applications: compiled.map((application, i) => ({
      ...application,
      mix: bound[i]?.shares ?? application.mix,
    })),
    replays: bound.map((each) => each?.replay),
    errors,
    warnings,
  };
}

/** Azure loads and unloads all functions of an application together, which the instance model cannot do. */
function sharedApplicationWarnings({ path, recording, calls }: RecordedLoad): FieldFinding[] {
  const replayed = recording.functions!.filter((_, name) => calls[name]! > 0);
  const applications = new Set(replayed.map(({ application }) => application)).size;
  if (applications === replayed.length) return [];
  const message = `the ${replayed.length} functions belong to ${countedPlain(applications, "application")}. Azure keeps instances and measures memory per application, but here each function has separate instances with its whole application's memory, so cold starts and memory are higher than on Azure`;
  return [{ path, message }];
}

/** Warns if Nightcore's gateway would time out recorded calls, which would then be missing from the latencies. */
export function timeoutWarnings(
  fields: RuntimeFields,
  { variables }: Application,
  recorded: readonly (RecordedLoad | undefined)[],
): FieldFinding[] {
  if (!fields.system.startsWith("nightcore") || !variables.includes(RECORDED_DURATION)) return [];
  const { callTimeoutNanos } = resolveNightcore(fields);
  return recorded.flatMap((load) => {
    if (load === undefined || callTimeoutNanos === 0 || load.longestNanos < callTimeoutNanos) return [];
    const message = `recorded calls take up to ${readable(TIME, load.longestNanos)}, but Nightcore's gateway times out a call after ${readable(TIME, callTimeoutNanos)}; raise nightcore.callTimeout, or set it to 0s for no timeout`;
    return [{ path: load.path, message }];
  });
}
