/** Writes a scenario that runs an imported application at low load. */

import { flatSteps, type InferredApplication } from "./model.ts";
import { counted, sum, timeText } from "./numbers.ts";
import { APPLICATION_FILE, type ImportOptions } from "./options.ts";

/** The rate is chosen so that on average at most this many requests are in progress. */
const CONCURRENCY = 0.1;
const RATE_MAX = 10;
/** The run has about this many requests, or fewer if that would take more than `CALLS_MAX` calls. */
const REQUESTS = 3_000;
const REQUESTS_MIN = 100;
const CALLS_MAX = 40_000;
/** With the pause at the end, the run must stay within the 7 days that a scenario allows. */
const SECONDS_MAX = 100_000;
const CALL_TIMEOUT_SECONDS = 30;
const CORES_DEFAULT = 8;
const CORES_MAX = 256;

export function scenarioYaml(
  { traces, periodNanos, functions }: InferredApplication,
  { name, system, schemas }: ImportOptions,
  hasTransport: boolean,
): string {
  const methods = functions.flatMap((each) => each.methods);
  const executions = methods.flatMap(({ recorded }) => recorded.executions);
  const callsPerTrace = sum(executions.map(({ calls }) => 1 + calls.length)) / traces;
  // Summing over functions would count nested calls twice, so take the function that is occupied longest.
  const busySeconds = functions.reduce((most, each) => {
    const own = each.methods.flatMap(({ recorded }) => recorded.executions);
    return Math.max(most, sum(own.map(({ start, end }) => end - start)) / traces / 1e9);
  }, 0);
  const rate = roundedDown(
    Math.min(RATE_MAX, Math.max(REQUESTS_MIN / SECONDS_MAX, CONCURRENCY / busySeconds)),
  );
  const requests = Math.max(REQUESTS_MIN, Math.min(REQUESTS, CALLS_MAX / callsPerTrace));
  const seconds = Math.min(SECONDS_MAX, Number((requests / rate).toPrecision(1)));
  const longestSeconds = executions.reduce((most, { start, end }) => Math.max(most, end - start), 0) / 1e9;
  // Without a pause at the end, a slow request that is still in progress would be reported as stuck.
  const drainSeconds = longestSeconds < 0.2 ? 0 : Math.ceil(5 * longestSeconds);
  const lanes = flatSteps(methods.flatMap(({ steps }) => steps)).reduce(
    (most, step) => Math.max(most, step.kind === "parallel" ? step.lanes.length : 0),
    0,
  );
  const cores = lanes > CORES_DEFAULT ? `coresPerNode: ${Math.min(lanes, CORES_MAX)}, ` : "";
  const recordedRate = Number((((traces - 1) / periodNanos) * 1e9).toPrecision(2));
  const lines = [
    `# yaml-language-server: $schema=${schemas}/scenario.schema.json`,
    `# Runs the application that was imported from ${counted(traces, "trace")}, at a load so low that requests rarely queue.`,
    `name: ${name}`,
    system === "rpc"
      ? "# Services call each other directly. For cold starts, choose lambda, openfaas or nightcore and add `instances`."
      : "# The platform adds its own overhead to each call, which the recorded system may not have had.",
    `system: ${system}`,
    `application: ${APPLICATION_FILE}`,
    ...(hasTransport
      ? [
          "# 1 adds the recorded time between caller and callee, and 0 leaves only the system's own overhead.",
          `variables: { transport: ${system === "rpc" ? 1 : 0} }`,
        ]
      : []),
    "# The recorded times already include hyperthreading and CPU noise, so the model does not add them again.",
    `cluster: { ${cores}siblingSlowdown: 1, neighbourNoise: 0 }`,
    "network: { cpuJitter: 1 }",
    ...(drainSeconds > CALL_TIMEOUT_SECONDS
      ? ["nightcore: { callTimeout: 0s } # on every system; recorded calls come close to the default timeout"]
      : []),
    "warmup: 1s",
    `duration: ${seconds + drainSeconds}s`,
    "replications: 1",
    "workload:",
    "  - name: users",
    "    # The rate is assumed, because sampling hides the real one." +
      (periodNanos > 0 ? ` The traces arrived at ${recordedRate}/s over ${timeText(periodNanos)}.` : ""),
    `    arrival: { poisson: { rate: ${rate.toFixed(12).replace(/\.?0+$/, "")}/s } }`,
    ...(drainSeconds === 0 ? [] : [`    stop: ${seconds}s # lets the last requests finish`]),
  ];
  return `${lines.join("\n")}\n`;
}

/** Rounds down to 1, 2 or 5 times a power of ten. */
function roundedDown(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([5, 2].find((digit) => digit * power <= value) ?? 1);
}
