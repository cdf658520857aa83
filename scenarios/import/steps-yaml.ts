/** Writes the steps of an imported method as lines of YAML. */

import { countedPlain } from "../../sim/counts.ts";
import { median } from "../../sim/metrics/sum.ts";
import type { Call, Execution } from "./executions.ts";
import type { InferredApplication, InferredMethod } from "./model.ts";
import { dashed, Namespace, printable } from "./names.ts";
import { countsText, distributionText, shareText, timeText, variableText } from "./numbers.ts";
import { CALL_NANOS, PUBLISH_NANOS, STORE_NANOS } from "./overhead.ts";
import type { Step } from "./steps.ts";
import type { Times } from "./times.ts";
import { type UnexplainedCpu, unexplainedCpuComment } from "./unexplained-cpu.ts";

/** Shorter waits are not worth a line. */
const WAIT_MIN_NANOS = 50_000;
/** A lane's delay is written only if it is at least this fraction of its stage. */
const DELAY_SHARE_MIN = 0.05;
/** From this latency on, the caller's overhead is negligible, and a store keeps its recorded numbers. */
const STORE_EXACT_MIN_NANOS = 1_000_000;
const LINE_LENGTH = 110;

/** Variables are integers, so the pace is a percentage. */
const PACE_FACTORS = "0.01, pace";

export class StepWriter {
  hasTransport = false;
  private readonly application: InferredApplication;
  private readonly times: Times;
  private readonly unexplained: readonly UnexplainedCpu[];
  /** Nested loops and callees see each other's variables, so each loop gets a separate one. */
  private readonly variables = new Namespace("rounds");

  constructor(application: InferredApplication, times: Times, unexplained: readonly UnexplainedCpu[]) {
    this.unexplained = unexplained;
    this.application = application;
    this.times = times;
  }

  method(qualified: string, method: InferredMethod, cpuShare: number): string[] {
    const { recorded, successes, steps, failures, failureSteps, precedesFailure } = method;
    const pace = this.times.paces.get(qualified)?.map((factor) => 100 * factor);
    // Slow failures are usually timeouts, so their time is waiting.
    const failing = [...this.body(failures, failureSteps, 0), "- fail: 100%"];
    if (successes.length === 0) return failing;
    const { length } = recorded.executions;
    const branch = [
      `share: ${shareText(failures.length / length)} # ${failures.length} of ${length} failed here`,
      ...section("steps", failing),
    ];
    return [
      ...(pace === undefined ? [] : [`- sample: { pace: ${variableText(pace)} }`]),
      ...(failures.length === 0 ? [] : ["- branch:", ...indented(indented(branch))]),
      ...this.unexplained.filter((each) => each.method === qualified).flatMap(unexplainedCpuComment),
      ...this.body(successes, steps, precedesFailure ? 0 : cpuShare),
    ];
  }

  private body(executions: readonly Execution[], steps: readonly Step[], cpuShare: number): string[] {
    if (executions.length === 0) return [];
    return [
      ...this.selfTime(executions, Number(cpuShare.toFixed(3))),
      // A request has no steps, so the transport from its client goes here.
      ...this.transport(executions.map((each) => (each.caller?.isClient ? this.times.transportOf(each) : 0))),
      ...this.lines(steps),
    ];
  }

  private selfTime(executions: readonly Execution[], cpuShare: number): string[] {
    const { nanos, isPaced } = this.times.of(executions);
    if (cpuShare === 0 || cpuShare === 1)
      return [`- ${cpuShare === 0 ? "sleep" : "cpu"}: ${durationText(nanos, isPaced)}`];
    // Both parts come from one sample. The sum of two samples would vary less than the recorded times.
    const part = (share: number): string =>
      `[1us, self, ${Number(share.toFixed(3))}${isPaced ? `, ${PACE_FACTORS}` : ""}]`;
    return [
      `- sample: { self: ${variableText(nanos.map((each) => each / 1e3))} }`,
      `- cpu: ${part(cpuShare)}`,
      `- sleep: ${part(1 - cpuShare)}`,
    ];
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
          `    times: ${times} # ${countedPlain(counts.length, "loop")}`,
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
        return [
          `- parallel: # seen ${countedPlain(step.durations.length, "time")}`,
          ...indented(indented(lanes)),
        ];
      }
    }
  }

  private call(calls: readonly Call[]): string[] {
    const first = calls[0]!;
    const target = this.application.targetOf(first);
    const { nanos: waits, isPaced } = this.times.of(calls);
    const basis = countedPlain(calls.length, "call");
    switch (first.kind) {
      case "callAsync":
        return [`- callAsync: ${target}`];
      case "call":
        return [
          ...this.transport(
            calls.map((call) => ("callee" in call ? this.times.transportOf(call.callee) : 0)),
          ),
          `- call: ${target}`,
        ];
      case "publish":
        if (first.isBackground) return [`- publish: { to: ${target}, wait: false }`];
        return [...this.transport(waits.map((wait) => wait - PUBLISH_NANOS)), `- publish: { to: ${target} }`];
      case "external": {
        if (first.cause === "transport") return this.transport(waits.map((wait) => wait - CALL_NANOS.go));
        const comment = {
          untraced: `${basis} to ${printable(target)}, which is not traced`,
          rejected: `${basis} that ${printable(target)} rejected`,
          state: `${countedPlain(calls.length, "wait")} in the state ${printable(target)}`,
        }[first.cause];
        return [`- sleep: ${durationText(waits, isPaced)} # ${comment}`];
      }
      case "store": {
        const command = new Namespace("command").claim(dashed(first.command));
        const overhead = median(waits) < STORE_EXACT_MIN_NANOS ? STORE_NANOS : 0;
        const latencies = waits.map((wait) => Math.max(0, wait - overhead));
        const fields = [
          `to: ${target}`,
          `command: ${command}`,
          `latency: ${durationText(latencies, isPaced)}`,
        ];
        const line = `- store: { ${fields.join(", ")} }`;
        // Steps are indented by at least 10 columns.
        if (line.length + 10 <= LINE_LENGTH) return [`${line} # ${basis}`];
        return [`- store: # ${basis}`, ...indented(indented(fields))];
      }
    }
  }

  private transport(excess: readonly number[]): string[] {
    const extra = excess.map((nanos) => Math.max(0, nanos));
    if (median(extra) < WAIT_MIN_NANOS) return [];
    this.hasTransport = true;
    return [`- sleep: [${distributionText(extra)}, transport]`];
  }
}

const durationText = (nanos: readonly number[], isPaced: boolean): string =>
  isPaced ? `[${distributionText(nanos)}, ${PACE_FACTORS}]` : distributionText(nanos);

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

export const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);
export const section = (name: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [`${name}:`, ...indented(lines)];
