/** Lookup tables over a step log: the receivers of each message, and the outcome of each disk write. */

import type { DiskWrite, LoggedStep, LostWrite, StepLog } from "../../../scenarios/tracing/step-log.ts";

export interface TrackedWrite extends DiskWrite {
  readonly step: LoggedStep;
  /** The first completed sync that covers the write, or the crash that came before any such sync. */
  settledBy?: LoggedStep;
  /** The crash that undid the write. On a faulty disk, this can follow a sync. */
  lostBy?: LoggedStep;
}

export interface LogIndex {
  readonly log: StepLog;
  readonly byNumber: ReadonlyMap<number, LoggedStep>;
  readonly stepsOfProcess: readonly (readonly LoggedStep[])[];
  /** The steps that received each message, by message id. */
  readonly receivers: ReadonlyMap<number, readonly LoggedStep[]>;
  readonly writesOfStep: ReadonlyMap<number, readonly TrackedWrite[]>;
  readonly writesOfProcess: readonly (readonly TrackedWrite[])[];
}

export function indexLog(log: StepLog): LogIndex {
  const byNumber = new Map(log.steps.map((step) => [step.number, step]));
  const stepsOfProcess = log.processes.map((): LoggedStep[] => []);
  const writesOfProcess = log.processes.map((): TrackedWrite[] => []);
  /** For each process, the number of its writes that a sync or a crash has settled. */
  const settled = log.processes.map(() => 0);
  const receivers = new Map<number, LoggedStep[]>();
  const writesOfStep = new Map<number, TrackedWrite[]>();

  function settle(by: LoggedStep, throughStep: number): void {
    const writes = writesOfProcess[by.process]!;
    let at = settled[by.process]!;
    while (at < writes.length && writes[at]!.step.number <= throughStep) writes[at++]!.settledBy = by;
    settled[by.process] = at;
  }

  /** A crash lists only the latest lost write to each key. The unsynced writes before it are lost too. */
  function markLost(crash: LoggedStep, lostWrites: readonly LostWrite[]): void {
    const cellOf = ({ table, key }: DiskWrite): string => JSON.stringify([table, key]);
    const causes = new Map(lostWrites.map((write) => [cellOf(write), write.cause]));
    // The writer can be another process on the same host.
    const writers = new Set(
      lostWrites.map(({ cause }) => byNumber.get(cause ?? 0)?.process ?? crash.process),
    );
    for (const write of [...writers].flatMap((writer) => writesOfProcess[writer]!)) {
      const cause = causes.get(cellOf(write));
      if (cause === undefined) continue;
      if (cause === write.step.number || (write.settledBy ?? crash) === crash) write.lostBy ??= crash;
    }
  }

  for (const step of log.steps) {
    const { input } = step;
    stepsOfProcess[step.process]!.push(step);
    if (input.kind === "message") receivers.set(input.id, [...(receivers.get(input.id) ?? []), step]);
    if (input.kind === "sync" && input.cause !== null) settle(step, input.cause);
    if (input.kind === "crash") {
      settle(step, step.number);
      markLost(step, input.lostWrites);
    }
    const writes = step.writes.map((write) => ({ ...write, step }));
    writesOfStep.set(step.number, writes);
    for (const write of writes) if (!write.rejected) writesOfProcess[step.process]!.push(write);
  }
  return { log, byNumber, stepsOfProcess, receivers, writesOfStep, writesOfProcess };
}

/** Returns the writes of a process that no completed sync covers after the step with this number. */
export const unsyncedWrites = (index: LogIndex, process: number, number: number): TrackedWrite[] =>
  index.writesOfProcess[process]!.filter(
    ({ step, settledBy }) => step.number <= number && (settledBy?.number ?? Infinity) > number,
  );
