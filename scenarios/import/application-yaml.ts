/** Writes an inferred application as a YAML file that is meant to be read and edited. */

import type { Call, Execution } from "./executions.ts";
import { flatSteps, type InferredApplication, type InferredFunction } from "./model.ts";
import { dashed, Namespace } from "./names.ts";
import { counted, countsText, distributionText, median, shareText, timeText } from "./numbers.ts";
import type { ImportOptions } from "./options.ts";
import { excessNanos, knownLanguage, PUBLISH_NANOS, STORE_NANOS } from "./overhead.ts";
import { type Step, selfNanos } from "./steps.ts";

/** Shorter waits are not worth a line. */
const WAIT_MIN_NANOS = 50_000;
/** A lane's delay is written only if it is at least this fraction of its stage. */
const DELAY_SHARE_MIN = 0.05;
/** From this latency on, the caller's overhead is negligible, and a store keeps its recorded numbers. */
const STORE_EXACT_MIN_NANOS = 1_000_000;
const CONSUMER_THREADS = 16;
const LINE_LENGTH = 110;

export interface ApplicationYaml {
  readonly text: string;
  /** Whether the file has the variable `transport`. */
  readonly hasTransport: boolean;
}

export function applicationYaml(application: InferredApplication, options: ImportOptions): ApplicationYaml {
  const { traces, functions, stores, queues, requests } = application;
  const writer = new StepWriter(application);
  const concurrent = concurrentlyCalled(application);
  const functionLines = functions.flatMap((each) =>
    functionYaml(each, writer, options, concurrent.has(each.name)),
  );
  const queueLines = queues.flatMap(({ name, steps }) => [
    `${name}:`,
    "  consumer:",
    `    name: ${name}-consumer`,
    `    threads: ${CONSUMER_THREADS} # assumed`,
    ...indented(
      indented(
        steps.length === 0 ? ["steps: [] # no consumer was recorded"] : section("steps", writer.lines(steps)),
      ),
    ),
  ]);
  const lines = [
    `# yaml-language-server: $schema=${options.schemas}/application.schema.json`,
    `# Imported from ${counted(traces, "trace")}. Payload sizes and worker limits are not recorded, and keep their defaults.`,
    "#",
    "# The first step of each method is its self time: its span's duration minus its calls. Traces do not show",
    options.selfTime === "cpu"
      ? "# how much of that was waiting. It is assumed to be CPU time, which understates capacity."
      : "# how much of that was CPU time. It is assumed to be waiting, which overstates capacity.",
    ...(options.system === "rpc"
      ? [
          "# If a call's transport took less time than `system: rpc` charges, the difference is taken off the callee.",
        ]
      : []),
    `name: ${options.name}`,
    `summary: ${counted(functions.length, "service")}, imported from ${counted(traces, "trace")}`,
    ...section(
      "variables",
      writer.hasTransport
        ? [
            "# Calls took longer at the caller than at the callee. The steps `sleep: [..., transport]` hold that time,",
            "# less the 0.1 to 0.3 ms that `system: rpc` models. Set this to 0 if a platform replaces the transport.",
            "transport: 1",
          ]
        : [],
    ),
    ...section(
      "stores",
      stores.map((name) => `${name}: { kind: generic } # each step has its recorded latency`),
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
      ({ name, latencies: { length } }) =>
        `    ${name}: ${shareText(length / traces)} # ${counted(length, "trace")}`,
    ),
  ];
  return { text: `${lines.join("\n")}\n`, hasTransport: writer.hasTransport };
}

function functionYaml(
  { name, service, language: recorded, methods }: InferredFunction,
  writer: StepWriter,
  { system, selfTime }: ImportOptions,
  isCalledConcurrently: boolean,
): string[] {
  const known = knownLanguage(recorded);
  const hasParallel = methods.some(({ steps }) => flatSteps(steps).some(({ kind }) => kind === "parallel"));
  let language: string | undefined = known;
  if (known === undefined)
    language = `go # assumed; the traces name ${recorded ? printable(recorded) : "no language"}`;
  else if (known === "cpp" && hasParallel)
    language = "go # recorded as cpp, which cannot have parallel steps";
  // Overlapping calls cannot all have been computing on one thread.
  const mustWait = selfTime === "cpu" && isCalledConcurrently && (known === "node" || known === "python");
  const ownNanos = (execution: Execution): number =>
    Math.max(0, selfNanos(execution) + (system === "rpc" ? Math.min(0, excessNanos(execution)) : 0));
  const methodLines = methods.flatMap(
    ({ name: method, recorded: { operation, copy, traces, executions }, steps }) => [
      `# ${printable(operation) || "Unnamed"}${copy > 0 ? ", called recursively" : ""}: ${counted(executions.length, "call")} in ${counted(traces.size, "trace")}`,
      `${method}:`,
      ...indented(
        section("steps", [
          `- ${mustWait ? "sleep" : selfTime}: ${distributionText(executions.map(ownNanos))}`,
          // A request has no steps, so the transport from its client goes here.
          ...writer.transport(executions.map((each) => (each.caller?.isClient ? excessNanos(each) : 0))),
          ...writer.lines(steps),
        ]),
      ),
    ],
  );
  return [
    `${name}:${name === service ? "" : ` # ${printable(service)}`}`,
    `  language: ${language}`,
    ...(mustWait
      ? ["  # Self time is `sleep`, because calls of this single-threaded function overlap within a trace."]
      : []),
    ...indented(section("methods", methodLines)),
  ];
}

/** Returns the functions that several lanes of one parallel step call. */
function concurrentlyCalled({ functions, targetOf }: InferredApplication): Set<string> {
  const calledIn = (steps: readonly Step[]): Set<string> =>
    new Set(
      flatSteps(steps).flatMap((step) =>
        step.kind === "call" && step.calls[0]!.kind === "call"
          ? [targetOf(step.calls[0]!).split(".")[0]!]
          : [],
      ),
    );
  const steps = flatSteps(functions.flatMap(({ methods }) => methods.flatMap((method) => method.steps)));
  return new Set(
    steps.flatMap((step) => {
      const called = step.kind === "parallel" ? step.lanes.flatMap((lane) => [...calledIn(lane.steps)]) : [];
      return called.filter((name, i) => called.indexOf(name) < i);
    }),
  );
}

class StepWriter {
  hasTransport = false;
  private readonly application: InferredApplication;
  /** Nested loops and callees see each other's variables, so each loop gets a separate one. */
  private readonly variables = new Namespace("rounds");

  constructor(application: InferredApplication) {
    this.application = application;
  }

  lines(steps: readonly Step[]): string[] {
    return steps.flatMap((step) => this.step(step));
  }

  private step(step: Step): string[] {
    switch (step.kind) {
      case "call":
        return this.call(step.calls);
      case "branch": {
        const [share, basis] = [shareText(step.taken / step.of), `${step.taken} of ${step.of}`];
        const steps = this.lines(step.steps);
        const flow = step.otherwise.length === 0 ? flowList(steps, 40) : undefined;
        if (flow !== undefined) return [`- branch: { share: ${share}, steps: ${flow} } # ${basis}`];
        return [
          "- branch:",
          `    share: ${share} # ${basis}`,
          ...indented(
            indented([...section("steps", steps), ...section("otherwise", this.lines(step.otherwise))]),
          ),
        ];
      }
      case "repeat": {
        const { counts } = step;
        const isFixed = counts.every((count) => count === counts[0]);
        const times = isFixed ? counts[0] : this.variables.claim("rounds");
        return [
          ...(isFixed ? [] : [`- sample: { ${times}: ${countsText(counts)} }`]),
          "- repeat:",
          `    times: ${times} # ${counted(counts.length, "loop")}`,
          ...indented(indented(section("steps", this.lines(step.steps)))),
        ];
      }
      case "parallel": {
        const delayMin = Math.max(WAIT_MIN_NANOS, DELAY_SHARE_MIN * median(step.durations));
        const lanes = step.lanes.flatMap(({ steps, delays }) => {
          const delay = median(delays);
          return laneYaml([
            ...(delay < delayMin ? [] : [`- sleep: ${timeText(delay)} # starts late`]),
            ...this.lines(steps),
          ]);
        });
        return [`- parallel: # seen ${counted(step.durations.length, "time")}`, ...indented(indented(lanes))];
      }
    }
  }

  private call(calls: readonly Call[]): string[] {
    const first = calls[0]!;
    const target = this.application.targetOf(first);
    const waits = calls.map(({ start, end }) => end - start);
    const basis = counted(calls.length, "call");
    switch (first.kind) {
      case "callAsync":
        return [`- callAsync: ${target}`];
      case "call":
        return [
          ...this.transport(calls.map((call) => ("callee" in call ? excessNanos(call.callee) : 0))),
          `- call: ${target}`,
        ];
      case "publish":
        return [...this.transport(waits.map((wait) => wait - PUBLISH_NANOS)), `- publish: { to: ${target} }`];
      case "external":
        return [
          `- sleep: ${distributionText(waits)} # ${basis} to ${printable(target)}, which is not traced`,
        ];
      case "store": {
        const command = new Namespace("command").claim(dashed(first.command));
        const overhead = median(waits) < STORE_EXACT_MIN_NANOS ? STORE_NANOS : 0;
        const latencies = waits.map((wait) => Math.max(0, wait - overhead));
        const fields = [`to: ${target}`, `command: ${command}`, `latency: ${distributionText(latencies)}`];
        const line = `- store: { ${fields.join(", ")} }`;
        // Steps are indented by at least 10 columns.
        if (line.length + 10 <= LINE_LENGTH) return [`${line} # ${basis}`];
        return [`- store: # ${basis}`, ...indented(indented(fields))];
      }
    }
  }

  transport(excess: readonly number[]): string[] {
    const extra = excess.map((nanos) => Math.max(0, nanos));
    if (median(extra) < WAIT_MIN_NANOS) return [];
    this.hasTransport = true;
    return [`- sleep: [${distributionText(extra)}, transport]`];
  }
}

/** Writes steps on one line, if they have no comments and fit next to `otherColumns` columns. */
function flowList(lines: readonly string[], otherColumns: number): string | undefined {
  const flow = `[${lines.map((line) => `{ ${line.slice(2)} }`).join(", ")}]`;
  const isSimple = lines.every((line) => line.startsWith("- ") && !line.includes("#"));
  return isSimple && flow.length + otherColumns <= LINE_LENGTH ? flow : undefined;
}

function laneYaml(lines: readonly string[]): string[] {
  const flow = flowList(lines, 16);
  return flow === undefined ? lines.map((line, i) => `${i === 0 ? "-" : " "} ${line}`) : [`- ${flow}`];
}

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);
const section = (name: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [`${name}:`, ...indented(lines)];

/** Makes recorded text safe for a comment. */
const printable = (text: string): string =>
  text
    .replaceAll(/[\p{C}\s]+/gu, " ")
    .slice(0, 60)
    .replace(/\p{Cs}$/u, "")
    .trim();
