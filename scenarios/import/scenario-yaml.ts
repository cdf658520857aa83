/** Writes a scenario that runs an imported application at its lowest recorded load. */

import { countedPlain } from "../../sim/counts.ts";
import { sum } from "../../sim/metrics/sum.ts";
import type { InferredApplication } from "./model.ts";
import { rateText } from "./numbers.ts";
import { APPLICATION_FILE, type ImportOptions, SYSTEM_TRAITS } from "./options.ts";
import { ampleServers, NODE_CORES_DEFAULT, type Resources } from "./resources/resources.ts";

/** An unknown rate is chosen so that on average at most this many requests are in progress. */
const CONCURRENCY = 0.1;
const ASSUMED_RATE_MAX = 10;
/** The run has about this many requests, or fewer if that would take more than `CALLS_MAX` calls. */
const REQUESTS = 3_000;
const REQUESTS_MIN = 100;
const CALLS_MAX = 40_000;
/** With the pause at the end, the run must stay within the 7 days that a scenario allows. */
export const SECONDS_MAX = 100_000;
const CALL_TIMEOUT_SECONDS = 30;
/** A slow recording gets a longer run than this only to collect the requests that a p99 needs. */
const SECONDS_WANTED = 300;
const RECORDED_RATE_MIN = 0.9;
const P99_REQUESTS = 600;
const CONNECTIONS_DEFAULT = 1_000;
const CONNECTIONS_MAX = 1_000_000;
const RPC_CONNECTIONS_DEFAULT = 128;
const RPC_CONNECTIONS_MAX = 65_536;

/** The load of a run that is large enough for stable percentiles, and takes a few seconds. */
export interface RunSize {
  /** The rate to use if the recorded one is unknown. */
  readonly lowPerSecond: number;
  readonly requests: number;
  /** The number of requests that the budget of calls allows. */
  readonly affordableRequests: number;
  /** The mean time for which a request occupies the busiest function. */
  readonly busySeconds: number;
  readonly longestSeconds: number;
}

export function runSizeOf({ traces, functions }: InferredApplication): RunSize {
  const methods = functions.flatMap((each) => each.methods);
  const executions = methods.flatMap(({ recorded }) => recorded.executions);
  const callsPerTrace = sum(executions.map(({ calls }) => 1 + calls.length)) / traces;
  // Summing over functions would count nested calls twice, so take the function that is occupied longest.
  const busySeconds = functions.reduce((most, each) => {
    const own = each.methods.flatMap(({ recorded }) => recorded.executions);
    return Math.max(most, sum(own.map(({ start, end }) => end - start)) / traces / 1e9);
  }, 0);
  const lowPerSecond = roundedDown(
    Math.min(ASSUMED_RATE_MAX, Math.max(REQUESTS_MIN / SECONDS_MAX, CONCURRENCY / busySeconds)),
  );
  const affordableRequests = Math.max(REQUESTS_MIN, CALLS_MAX / callsPerTrace);
  const requests = Math.min(REQUESTS, affordableRequests);
  const longestSeconds = executions.reduce((most, { start, end }) => Math.max(most, end - start), 0) / 1e9;
  return { lowPerSecond, requests, affordableRequests, busySeconds, longestSeconds };
}

/** Returns the `connections` field, if the client's default would limit the requests in progress. */
export function connectionsText({ busySeconds }: RunSize, perSecond: number): string {
  const needed = Math.min(CONNECTIONS_MAX, Math.ceil(4 * busySeconds * perSecond));
  return needed > CONNECTIONS_DEFAULT ? `, connections: ${needed}` : "";
}

/** `rates` are the known rates of the recordings, in ascending order. */
export function scenarioYaml(
  application: InferredApplication,
  { nodeCores }: Resources,
  rates: readonly number[],
  { name, system, schemas }: ImportOptions,
  hasTransport: boolean,
): string {
  const size = runSizeOf(application);
  const { lowPerSecond, requests, longestSeconds } = size;
  // A very low rate needs a run of hours, which would take far too long once the user raises the rate.
  const rate =
    (rates[0] ?? 0) >= Math.min(lowPerSecond, RECORDED_RATE_MIN) || rates.length > 1
      ? rates[0]!
      : lowPerSecond;
  // Without a pause at the end, a slow request that is still in progress would be reported as stuck.
  const drainSeconds = longestSeconds < 0.5 ? 0 : Math.ceil(5 * longestSeconds);
  const wantedSeconds = Math.max(
    Math.min(requests / rate, Math.max(SECONDS_WANTED, P99_REQUESTS / rate)),
    // The pause lowers the reported throughput, so it should be a small part of the run.
    10 * Math.min(drainSeconds, requests / rate),
  );
  const seconds = Math.min(SECONDS_MAX, Math.max(1, Number(wantedSeconds.toPrecision(1))));
  const { limitsPer, hasDefaultTimeout } = SYSTEM_TRAITS[system];
  const cores =
    nodeCores === NODE_CORES_DEFAULT || limitsPer === undefined ? "" : `coresPerNode: ${nodeCores}, `;
  // Step Functions has no pool of connections, so the default must not limit a state machine at any load.
  const needsConnections =
    application.functions.some(({ isStateMachine }) => isStateMachine) ||
    ampleServers(size.busySeconds * (rates.at(-1) ?? rate)) > RPC_CONNECTIONS_DEFAULT;
  const lines = [
    `# yaml-language-server: $schema=${schemas}/scenario.schema.json`,
    `# Runs the application that was imported from ${countedPlain(application.traces, "trace")}.`,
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
    ...(hasDefaultTimeout && drainSeconds > CALL_TIMEOUT_SECONDS
      ? ["nightcore: { callTimeout: 0s } # recorded calls come close to the default timeout"]
      : []),
    ...(system === "rpc" && needsConnections
      ? [`rpc: { connections: ${RPC_CONNECTIONS_MAX} } # long calls would otherwise wait for a connection`]
      : []),
    "warmup: 1s",
    `duration: ${seconds + drainSeconds}s`,
    "replications: 1",
    "workload:",
    "  - name: users",
    rates.length === 0
      ? "    # The traces show no rate. This one is so low that requests rarely queue."
      : `    # Recorded at ${rates.map(rateText).join(" and ")}.${rate === rates[0] ? "" : " This rate shortens the run, and requests still rarely queue."}`,
    `    arrival: { poisson: { rate: ${rateText(rate)}${connectionsText(size, rates.at(-1) ?? rate)} } }`,
    ...(drainSeconds === 0 ? [] : [`    stop: ${seconds}s # lets the last requests finish`]),
  ];
  return `${lines.join("\n")}\n`;
}

/** Rounds down to 1, 2 or 5 times a power of ten. */
function roundedDown(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([5, 2].find((digit) => digit * power <= value) ?? 1);
}
