/** Finds operations that behave differently for different callers, such as `POST /graphql`. */

import { mean } from "../../../sim/metrics/sum.ts";
import { calleesOf, type Execution, lengthOf, operationKey, type RecordedRequest } from "../executions.ts";
import { ascending, distributionsDiffer, quantile } from "../numbers.ts";
import type { Failures } from "./failures.ts";

/** The executions of one operation that were reached through the same chain of callers. */
interface Context {
  readonly executions: readonly Execution[];
  /** In ascending order. */
  readonly durations: readonly number[];
  readonly failed: number;
  readonly isBelowFailure: boolean;
}

const VARIANTS_MAX = 12;
/** A smaller ratio of durations is not worth a second method. */
const RATIO_MIN = 1.15;
/** The critical value of the z-test at a level of 0.1%. */
const Z_CRITICAL = 3.3;
/** Samples that are too small for a test differ if their ranges are this factor apart. */
const GAP_MIN = 2;

/** Numbers the variants of each operation from 0, and returns the variant of each execution. */
export function findVariants(
  requests: readonly RecordedRequest[],
  failures: Failures,
): Map<Execution, number> {
  const contexts: Context[] = [];
  const isBelow = (each: Execution): boolean => failures.get(each) === "below";
  function collect(level: readonly Execution[]): void {
    for (const executions of Map.groupBy(level, (each) => operationKey(each) + isBelow(each)).values()) {
      contexts.push({
        executions,
        durations: ascending(executions.map(lengthOf)),
        failed: executions.filter((each) => failures.has(each) && !isBelow(each)).length,
        isBelowFailure: isBelow(executions[0]!),
      });
      collect(executions.flatMap(calleesOf));
    }
  }
  collect(requests.map(({ entry }) => entry));

  const variants = new Map<Execution, number>();
  for (const alike of Map.groupBy(contexts, ({ executions }) => operationKey(executions[0]!)).values()) {
    // Each variant is represented by its largest context.
    const leaders: Context[] = [];
    for (const context of alike.sort((a, b) => b.executions.length - a.executions.length)) {
      const [nearest] = leaders
        .filter((leader) => leaders.length === VARIANTS_MAX || !differ(leader, context))
        .sort((a, b) => ratioOf(a, context) - ratioOf(b, context));
      if (nearest === undefined) leaders.push(context);
      for (const each of context.executions) variants.set(each, leaders.indexOf(nearest ?? context));
    }
  }
  return variants;
}

/** Returns the factor between the medians or between the means, whichever is larger. */
function ratioOf({ durations: a }: Context, { durations: b }: Context): number {
  const apart = (x: number, y: number): number => (Math.max(x, y) + 1) / (Math.min(x, y) + 1);
  return Math.max(apart(quantile(a, 0.5), quantile(b, 0.5)), apart(mean(a), mean(b)));
}

function differ(larger: Context, smaller: Context): boolean {
  const [a, b] = [larger.durations, smaller.durations];
  const noise = Math.sqrt(1 / a.length + 1 / b.length);
  const failing = (larger.failed + smaller.failed) / (a.length + b.length);
  const failingGap = Math.abs(larger.failed / a.length - smaller.failed / b.length);
  if (failingGap > Z_CRITICAL * noise * Math.sqrt(failing * (1 - failing))) return true;
  const areApart = a[0]! > GAP_MIN * b.at(-1)! || b[0]! > GAP_MIN * a.at(-1)!;
  if (areApart && (b.length > 1 || smaller.isBelowFailure)) return true;
  return ratioOf(larger, smaller) > RATIO_MIN && distributionsDiffer(a, b);
}
