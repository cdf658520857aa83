/** Writes an inferred application as a YAML file that is meant to be read and edited. */

import { countedPlain } from "../../sim/counts.ts";
import { sum } from "../../sim/metrics/sum.ts";
import { coldStartTimes } from "./behaviour/cold-starts.ts";
import { lengthOf } from "./executions.ts";
import { flatSteps, hasParallelSteps, type InferredApplication, type InferredFunction } from "./model.ts";
import { printable } from "./names.ts";
import { distributionText, rateText, shareText } from "./numbers.ts";
import type { ImportOptions } from "./options.ts";
import { SYSTEM_TRAITS } from "./options.ts";
import { knownLanguage } from "./overhead.ts";
import { ampleServers, type Resources, type ServiceResources } from "./resources/resources.ts";
import type { Step } from "./steps.ts";
import { indented, StepWriter, section } from "./steps-yaml.ts";
import { timesOf } from "./times.ts";
import { findUnexplainedCpu } from "./unexplained-cpu.ts";

const CONSUMER_THREADS_MIN = 16;
const CONSUMER_THREADS_MAX = 10_000;

export interface ApplicationYaml {
  readonly text: string;
  /** Whether the file has the variable `transport`. */
  readonly hasTransport: boolean;
}

/** `rates` are the known rates of the recordings, in ascending order. */
export function applicationYaml(
  application: InferredApplication,
  resources: Resources,
  rates: readonly number[],
  options: ImportOptions,
): ApplicationYaml {
  const { traces, functions, stores, queues, requests } = application;
  const times = timesOf(application, resources, options.system);
  const writer = new StepWriter(application, times, findUnexplainedCpu(application, resources));
  const functionLines = functions.flatMap((each) =>
    functionYaml(each, resources.services.get(each.service)!, writer, options),
  );
  const queueLines = queues.flatMap(({ name, steps }) => [
    `${name}:`,
    "  consumer:",
    `    name: ${name}-consumer`,
    `    threads: ${consumerThreads(steps, (rates.at(-1) ?? 0) / traces)} # assumed`,
    ...indented(
      indented(
        steps.length === 0 ? ["steps: [] # no consumer was recorded"] : section("steps", writer.lines(steps)),
      ),
    ),
  ]);
  const lines = [
    `# yaml-language-server: $schema=${options.schemas}/application.schema.json`,
    `# Imported from ${countedPlain(traces, "trace")}. Payload sizes are not recorded, and keep their defaults.`,
    "#",
    "# Each method starts with its self time: its span's duration minus its calls. Traces do not show how much",
    "# of that was computing (`cpu`, which can understate capacity) or waiting (`sleep`, which can overstate it).",
    ...(resources.basis === "fitted"
      ? ["# Where a limit was fitted, the times exclude the queueing that the limit causes."]
      : []),
    ...(options.system === "rpc"
      ? [
          "# If a call's transport took less time than `system: rpc` charges, the difference is taken off the callee.",
        ]
      : []),
    `name: ${options.name}`,
    `summary: ${countedPlain(functions.length, "service")}, imported from ${countedPlain(traces, "trace")}`,
    "# `run` and `capacity` warn about higher loads than these.",
    `recorded: { rates: [${rates.map(rateText).join(", ")}], resources: ${SYSTEM_TRAITS[options.system].limitsPer === undefined ? "assumed" : resources.basis} }`,
    ...section("variables", [
      ...(writer.hasTransport
        ? [
            "# Calls took longer at the caller than at the callee. The steps `sleep: [..., transport]` hold that time,",
            "# less the 0.1 to 0.3 ms that `system: rpc` models. Set this to 0 if a platform replaces the transport.",
            "transport: 1",
          ]
        : []),
      ...(times.paces.size > 0
        ? [
            "# Some times were long or short together. A request's first method samples their common factor, in percent.",
            "pace: 100",
          ]
        : []),
    ]),
    ...section(
      "stores",
      [...stores].map(([recorded, name]) => {
        const limit = resources.stores.has(recorded)
          ? `, concurrency: ${resources.stores.get(recorded)}`
          : "";
        return `${name}: { kind: generic${limit} } # each step has its recorded latency`;
      }),
    ),
    ...section("queues", queueLines),
    ...section("functions", functionLines),
    ...section(
      "requests",
      requests.map(({ name, method }) => `${name}: { call: ${method} }`),
    ),
    "mixes:",
    "  recorded:",
    ...requests.map(
      ({ name, traces: { length } }) =>
        `    ${name}: ${shareText(length / traces)} # ${countedPlain(length, "trace")}`,
    ),
  ];
  return { text: `${lines.join("\n")}\n`, hasTransport: writer.hasTransport };
}

/** Adds a mix to the text of `applicationYaml`, whose last section is `mixes`. */
export function withMix(text: string, name: string, weights: readonly (readonly [string, number])[]): string {
  const used = weights.filter(([, weight]) => weight > 0).map(([request, weight]) => `${request}: ${weight}`);
  return `${text}  ${name}: { ${used.join(", ")} }\n`;
}

function functionYaml(
  inferred: InferredFunction,
  { replicas, cores, isQuota, workers, cpuShare, language }: ServiceResources,
  writer: StepWriter,
  { system, selfTime }: ImportOptions,
): string[] {
  const { name, service, methods } = inferred;
  const methodLines = methods.flatMap((method) => {
    const { operation, copy, variant, traces, executions } = method.recorded;
    const reason = copy > 0 ? ", called recursively" : variant > 0 ? ", for some of its callers" : "";
    return [
      `# ${printable(operation) || "Unnamed"}${reason}: ${countedPlain(executions.length, "call")} in ${countedPlain(traces.size, "trace")}`,
      `${method.name}:`,
      ...indented(section("steps", writer.method(`${name}.${method.name}`, method, cpuShare))),
    ];
  });
  const { limitsPer } = SYSTEM_TRAITS[system];
  const coldStarts = coldStartTimes(inferred);
  // The scenario has one node, so a limit per node combines the limits of all recorded replicas.
  const merged = limitsPer === "node" ? replicas : 1;
  const written = languageText(inferred, limitsPer === undefined ? undefined : language);
  const pinned = isQuota
    ? "pinned: off # the calls were throttled by a quota"
    : "pinned: on # the calls queued for the cores";
  const limits = [
    ...(replicas > merged ? [`replicas: ${replicas} # instances in the traces`] : []),
    ...(cores === undefined ? [] : [`cores: ${cores * merged} # fitted`]),
    ...(cores !== undefined && /^(go|java)\b/.test(written) ? [pinned] : []),
    ...(workers === undefined ? [] : [`workers: ${workers * merged}`]),
  ];
  return [
    `${name}:${name === service ? "" : ` # ${printable(service)}`}`,
    `  language: ${written}`,
    ...(limitsPer === undefined ? [] : indented(limits)),
    ...indented(recordedMemoryLines(methods)),
    ...(coldStarts.length === 0
      ? []
      : [`  coldStart: ${distributionText(coldStarts)} # ${countedPlain(coldStarts.length, "cold start")}`]),
    ...(selfTime === "cpu" && cpuShare === 0
      ? [
          `  # Self time is \`sleep\`, because ${inferred.isStateMachine ? "this is a Step Functions state machine" : "the recorded calls cannot all have been computing"}.`,
        ]
      : []),
    ...indented(section("methods", methodLines)),
  ];
}

function languageText(inferred: InferredFunction, fitted: ServiceResources["language"]): string {
  const { language: recorded } = inferred;
  const named = `the traces name ${recorded ? printable(recorded) : "no language"}`;
  if (fitted !== undefined)
    return `${fitted} # fitted, because calls ${fitted === "node" ? "ran one at a time" : "were not throttled"}; ${named}`;
  const known = knownLanguage(recorded);
  if (known === undefined) return `go # assumed; ${named}`;
  return known === "cpp" && hasParallelSteps(inferred)
    ? "go # recorded as cpp, which cannot have parallel steps"
    : known;
}

/** Times that were recorded at several sizes are mixed, so they have no single size to be scaled from. */
function recordedMemoryLines(methods: InferredFunction["methods"]): string[] {
  const sizes = new Set(
    methods.flatMap(({ recorded }) => recorded.executions.map(({ lambdaMebibytes }) => lambdaMebibytes)),
  );
  if (sizes.size > 1) return ["# No `recordedMemory`, because the calls do not all report the same memory."];
  const [mebibytes] = sizes;
  return mebibytes === undefined ? [] : [`recordedMemory: ${mebibytes}MiB`];
}

/** Returns enough threads for a queue's messages if the whole recording is repeated this often per second. */
function consumerThreads(steps: readonly Step[], repeatsPerSecond: number): number {
  const calls = flatSteps(steps).flatMap((step) => (step.kind === "call" ? step.calls : []));
  const seconds = sum(calls.map((call) => ("callee" in call ? lengthOf(call.callee) : 0))) / 1e9;
  return Math.min(
    CONSUMER_THREADS_MAX,
    Math.max(CONSUMER_THREADS_MIN, ampleServers(seconds * repeatsPerSecond)),
  );
}
