/** Writes an inferred application as a YAML file that is meant to be read and edited. */

import type { Call } from "./executions.ts";
import { flatSteps, type InferredApplication, type InferredFunction } from "./model.ts";
import { dashed, Namespace } from "./names.ts";
import { counted, countsText, distributionText, median, shareText, timeText } from "./numbers.ts";
import type { ImportOptions } from "./options.ts";
import type { Step } from "./steps.ts";

/**
 * The time that `system: rpc` itself takes for a call between two idle functions, and for a publish. Only the
 * recorded time beyond it is written, so that it is not counted twice. A test compares it with the model.
 */
export const MODELLED_CALL_NANOS = 130_000;
/** Shorter waits are not worth a line. */
const WAIT_MIN_NANOS = 20_000;
/** A lane's delay is written only if it is at least this fraction of its stage. */
const DELAY_SHARE_MIN = 0.05;
const CONSUMER_THREADS = 16;
const LINE_LENGTH = 110;

const LANGUAGES = new Map([
  ["cpp", "cpp"],
  ["c++", "cpp"],
  ["go", "go"],
  ["java", "java"],
  ["node", "node"],
  ["nodejs", "node"],
  ["python", "python"],
]);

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
    functionYaml(each, writer, options.selfTime, concurrent.has(each.name)),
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
    `name: ${options.name}`,
    `summary: ${counted(functions.length, "service")}, imported from ${counted(traces, "trace")}`,
    ...section(
      "variables",
      writer.hasTransport
        ? [
            "# Calls took longer at the caller than at the callee. The steps `sleep: [..., transport]` hold that time,",
            `# less the ${timeText(MODELLED_CALL_NANOS)} that \`system: rpc\` models. Set this to 0 if a platform replaces the transport.`,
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
  selfTime: ImportOptions["selfTime"],
  isCalledConcurrently: boolean,
): string[] {
  const known = LANGUAGES.get(recorded);
  const hasParallel = methods.some(({ steps }) => flatSteps(steps).some(({ kind }) => kind === "parallel"));
  let language = known;
  if (known === undefined)
    language = `go # assumed; the traces name ${recorded ? printable(recorded) : "no language"}`;
  else if (known === "cpp" && hasParallel)
    language = "go # recorded as cpp, which cannot have parallel steps";
  // Overlapping calls cannot all have been computing on one thread.
  const mustWait = selfTime === "cpu" && isCalledConcurrently && (known === "node" || known === "python");
  const methodLines = methods.flatMap(
    ({ name: method, recorded: { operation, copy, traces }, selfNanos, steps }) => [
      `# ${printable(operation) || "Unnamed"}${copy > 0 ? ", called recursively" : ""}: ${counted(selfNanos.length, "call")} in ${counted(traces.size, "trace")}`,
      `${method}:`,
      ...indented(
        section("steps", [
          `- ${mustWait ? "sleep" : selfTime}: ${distributionText(selfNanos)}`,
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
      case "branch":
        return [
          "- branch:",
          `    share: ${shareText(step.taken / step.of)} # ${step.taken} of ${step.of}`,
          ...indented(
            indented([
              ...section("steps", this.lines(step.steps)),
              ...section("otherwise", this.lines(step.otherwise)),
            ]),
          ),
        ];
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
        return [...this.transport(calls), `- call: ${target}`];
      case "publish":
        return [...this.transport(calls), `- publish: { to: ${target} }`];
      case "external":
        return [
          `- sleep: ${distributionText(waits)} # ${basis} to ${printable(target)}, which is not traced`,
        ];
      case "store": {
        const command = new Namespace("command").claim(dashed(first.command));
        const fields = [`to: ${target}`, `command: ${command}`, `latency: ${distributionText(waits)}`];
        const line = `- store: { ${fields.join(", ")} }`;
        // Steps are indented by at least 10 columns.
        if (line.length + 10 <= LINE_LENGTH) return [`${line} # ${basis}`];
        return [`- store: # ${basis}`, ...indented(indented(fields))];
      }
    }
  }

  private transport(calls: readonly Call[]): string[] {
    const extra = calls.map((call) => {
      const calleeNanos = "callee" in call ? call.callee.end - call.callee.start : 0;
      return Math.max(0, call.end - call.start - calleeNanos - MODELLED_CALL_NANOS);
    });
    if (median(extra) < WAIT_MIN_NANOS) return [];
    this.hasTransport = true;
    return [`- sleep: [${distributionText(extra)}, transport]`];
  }
}

/** Writes a lane on one line if it is short and has no comments. */
function laneYaml(lines: readonly string[]): string[] {
  const flow = `- [${lines.map((line) => `{ ${line.slice(2)} }`).join(", ")}]`;
  const isSimple = lines.every((line) => line.startsWith("- ") && !line.includes("#"));
  if (isSimple && flow.length + 14 <= LINE_LENGTH) return [flow];
  return lines.map((line, i) => `${i === 0 ? "-" : " "} ${line}`);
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
