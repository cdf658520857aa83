/** The happens-before relation of a step log. */

import type { LoggedViolation, StepLog } from "../../scenarios/tracing/step-log.ts";

/**
 * Returns the numbers of the given steps and of all logged steps that causally precede them. A step depends
 * on the previous step of its process, and on the step that sent its message, set its timer or requested its
 * sync.
 */
export function causalPast(log: StepLog, stepNumbers: Iterable<number>): Set<number> {
  const wanted = new Set(stepNumbers);
  const reached = new Set<number>();
  const past = new Set<number>();
  // Causes come before their effects, so one backward pass is enough.
  for (const { number, process, input } of log.steps.toReversed()) {
    if (!wanted.has(number) && !reached.has(process)) continue;
    past.add(number);
    reached.add(process);
    if ("cause" in input && input.cause !== null) wanted.add(input.cause);
  }
  return past;
}

/**
 * Returns the step that violated an invariant, and the latest step of each process that the violation names.
 * If it names only one process, that process's peers count too, because invariants usually compare the
 * processes of a role.
 */
export function violationSteps(log: StepLog, violation: LoggedViolation): number[] {
  const { step: last, atNanos, processes } = violation;
  const latest = new Map<number, number>();
  for (const step of log.steps) {
    if (last === null ? step.atNanos > atNanos : step.number > last) break;
    latest.set(step.process, step.number);
  }
  const involved = processes.length === 1 ? peersOf(log, processes[0]!) : processes;
  const numbers = new Set(involved.flatMap((process) => latest.get(process) ?? []));
  if (last !== null && log.steps.some(({ number }) => number === last)) numbers.add(last);
  return [...numbers];
}

/** Returns the processes that have the same role as `process`, including itself. */
function peersOf({ processes }: StepLog, process: number): number[] {
  return processes.flatMap(({ role }, index) => (role === processes[process]!.role ? [index] : []));
}
