/**
 * Finds the long self times that become `cpu` only because that is the default. They are often an untraced sleep,
 * poll or request. The comparison of latencies cannot reveal the mistake, because computing and waiting take equally
 * long until the cores are saturated. The times stay `cpu`, because some functions do compute for seconds.
 */

import { countedPlain } from "../../sim/counts.ts";
import { median, sum } from "../../sim/metrics/sum.ts";
import { MILLISECOND } from "../../sim/units.ts";
import type { InferredApplication } from "./model.ts";
import { timeText } from "./numbers.ts";
import type { Resources } from "./resources/resources.ts";
import { selfNanos } from "./steps.ts";

export interface UnexplainedCpu {
  /** The qualified name of the method. */
  readonly method: string;
  /** The number of successful calls, and of those among them whose CPU time is long. */
  readonly calls: number;
  readonly longCalls: number;
  /** The median CPU time of the long calls. */
  readonly cpuNanos: number;
}

const LONG_NANOS = 250 * MILLISECOND;
/** Long calls with a smaller fraction of a method's CPU time are the tail of its ordinary work. */
const LONG_SHARE_MIN = 0.25;
const METHODS_SHOWN_MAX = 5;

/** Returns the method with the most such time first. */
export function findUnexplainedCpu(
  { functions }: InferredApplication,
  { services, times }: Resources,
): UnexplainedCpu[] {
  const found = functions.flatMap(({ name, service, methods }) => {
    const { cpuShare, isCpuFitted } = services.get(service)!;
    if (isCpuFitted) return [];
    return methods.flatMap((method): UnexplainedCpu[] => {
      // The self time before a failure is written as `sleep`.
      if (method.precedesFailure) return [];
      const all = method.successes.map((each) => cpuShare * (times.get(each) ?? selfNanos(each)));
      const long = all.filter((nanos) => nanos >= LONG_NANOS);
      if (long.length === 0 || sum(long) < LONG_SHARE_MIN * sum(all)) return [];
      return [
        {
          method: `${name}.${method.name}`,
          calls: all.length,
          longCalls: long.length,
          cpuNanos: median(long),
        },
      ];
    });
  });
  return found.sort((a, b) => b.longCalls * b.cpuNanos - a.longCalls * a.cpuNanos);
}

const amountText = ({ calls, longCalls, cpuNanos }: UnexplainedCpu): string =>
  `${timeText(cpuNanos)} ${longCalls === calls ? "per call" : `in ${longCalls} of ${countedPlain(calls, "call")}`}`;

export function unexplainedCpuWarnings(found: readonly UnexplainedCpu[]): string[] {
  if (found.length === 0) return [];
  const shown = found.slice(0, METHODS_SHOWN_MAX).map((each) => `${each.method} (${amountText(each)})`);
  const rest = found.length > shown.length ? ` and ${found.length - shown.length} more` : "";
  return [
    `Time that no call explains became CPU work in ${shown.join(", ")}${rest}. If that time is waiting, such as a sleep, a poll or an untraced call, the model understates the capacity even if the latencies match. In that case, change the marked \`cpu\` steps in app.yaml to \`sleep\`, or import with --self-time sleep.`,
  ];
}

export const unexplainedCpuComment = (found: UnexplainedCpu): string[] => [
  `# Warning: no call explains this CPU time of ${found.method} (${amountText(found)}).`,
  "# If the method was waiting, change `cpu` to `sleep`.",
];
