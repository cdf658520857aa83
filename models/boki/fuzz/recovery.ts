/** The goals of the recovery check for Boki's log. */

import type { Address } from "../../../sim/machine.ts";
import { tabulate } from "../../../sim/structures/short-arrays.ts";
import { type Designed, designOf } from "../../system/design/designs.ts";
import { hasFaults } from "../../system/fuzz/case.ts";
import type { Goal, Probe, Recovery } from "../../system/fuzz/recovery.ts";
import type { Deployment } from "../deployment/cluster.ts";
import type { Reference } from "../invariants/reference.ts";
import { TAG_ALL } from "../protocol/identifiers.ts";
import { thresholdsOf } from "../protocol/thresholds.ts";
import { type CallerState, sendNow } from "./caller.ts";
import { CASE_BOKI, CASE_CLUSTER, EMPTY_LOG_CASE, type LogCase, type LogOperation } from "./case.ts";
import { divergenceIn, unfreedRecordIn } from "./convergence.ts";
import { settleNanosFor } from "./generate.ts";
import { BODY } from "./program.ts";

const APPEND_AND_READ: readonly LogOperation[] = [
  { op: "append", tags: [] },
  { op: "readPrev", tag: TAG_ALL, at: { back: 0 } },
];
const READ_OLDEST: LogOperation = { op: "readNext", tag: TAG_ALL, at: "start" };
const TRIM_ALL: LogOperation = { op: "trim", tag: TAG_ALL, at: "end" };

/** A design that waives an invariant may leave replicas incomplete, and one that waives L1 may stop. */
export function withoutWaived(subject: Designed, goals: readonly Goal[]): readonly Goal[] {
  const { waives = [] } = designOf(subject);
  if (waives.some((name) => name.endsWith("L1"))) return [];
  return waives.length === 0 ? goals : goals.filter(({ rule }) => rule === "recovery");
}

export function recoveryOf(
  subject: LogCase,
  deployment: Deployment,
  reference: Reference,
  caller: Address,
): Recovery {
  const { simulation } = deployment;
  const { engines } = { ...CASE_CLUSTER, ...subject.population };
  const settings = { ...CASE_BOKI, ...subject.settings };
  const logBooks = [...new Set([...subject.requests.map(({ logBook }) => logBook), 1])];
  const trimmed = logBooks.filter((each) => reference.trims(each).some(({ tag }) => tag === TAG_ALL));
  const probeOf = (books: readonly number[], operations: readonly LogOperation[]): Probe => ({
    operations: operations.map(({ op }) => op),
    count: books.length,
    send() {
      const input = { program: BODY, args: { operations, known: [] } };
      for (const logBook of books) sendNow(simulation, caller, logBook, input);
    },
    isPending: () =>
      [...(simulation.stateOf(caller) as CallerState).open].some((i) => i >= subject.requests.length),
  });
  // The gateway dispatches round-robin, so each engine gets a call.
  const everywhere = tabulate(Math.max(engines, logBooks.length), (i) => logBooks[i % logBooks.length]!);
  const goals: Goal[] = [
    // A new append could repair what a lost message has left undone, so convergence comes first.
    { rule: "convergence", obstacle: () => divergenceIn(deployment, reference, settings) },
    { rule: "recovery", probe: probeOf(everywhere, APPEND_AND_READ) },
  ];
  const mayMissTrims = hasFaults(subject.faults) || subject.reconfigurations.length > 0;
  if (mayMissTrims) goals.push({ rule: "convergence", probe: probeOf(logBooks, [READ_OLDEST]) });
  if (trimmed.length > 0) {
    // A storage node that has missed a trim frees its records at the next trim.
    if (mayMissTrims) goals.push({ rule: "recovery", probe: probeOf(trimmed, [TRIM_ALL]) });
    goals.push({ rule: "reclamation", obstacle: () => unfreedRecordIn(deployment, reference) });
  }
  return { withinNanos: recoveryNanosOf(subject), goals: withoutWaived(subject, goals) };
}

/** Allows for the timers that no client waits for, and that the case's own time limit therefore need not cover. */
export function recoveryNanosOf(subject: LogCase): number {
  const { repairIntervalNanos, readRetryNanos, ...settings } = { ...CASE_BOKI, ...subject.settings };
  const background = settings.flushIntervalNanos + thresholdsOf(subject).collectNanos;
  return (
    Math.max(subject.settleNanos, settleNanosFor(settings), 4 * background) +
    settings.restartCutDelayNanos +
    // Cases without faults disable these timers with a huge value.
    (hasFaults(subject.faults)
      ? settleNanosFor({ repairIntervalNanos, readRetryNanos }) - EMPTY_LOG_CASE.settleNanos
      : 0)
  );
}
