/** A counterexample of the model checker as a case: its replay under the system's checks, and its step log. */

import { parse } from "node:path";
import type { AnyDefinition } from "../../models/system/definition.ts";
import { deployExplored, type ExploredDeployment } from "../../models/system/explore/deploy.ts";
import { type CaseVerdict, EVERY_RUN, type Failure } from "../../models/system/fuzz/verdict.ts";
import { descriptionsOf } from "../../models/system/invariant-forms.ts";
import { type Isolation, runIsolated } from "../../models/system/isolation/isolation.ts";
import type { System } from "../../models/system/system.ts";
import { oneLine, onOneLine } from "../../models/system/user-code/user-code-error.ts";
import { violationOfPrefix } from "../../sim/explore/history-prefix.ts";
import { EXCEPTION, STUCK } from "../../sim/explore/model.ts";
import { describeStep, Replay, STEP_NANOS, stepAt } from "../../sim/explore/replay.ts";
import { ScheduleMismatch } from "../../sim/explore/replay-effects.ts";
import { CycleWatcher, expectDeadEnd, expectIdle } from "../../sim/explore/replay-endings.ts";
import { lengthOf, type Schedule } from "../../sim/explore/schedule.ts";
import { ContractError } from "../../sim/processes/step-errors.ts";
import type { Nanos } from "../../sim/units.ts";
import { type Execution, recordSteps } from "../tracing/record-steps.ts";
import type { LoggedFault, StepLog } from "../tracing/step-log.ts";
import { describeError } from "./describe-error.ts";
import type { ExploredCase } from "./explored-case-file.ts";
import { requestsOf } from "./run-case.ts";

export { type ExploredCase, formatExploredCase } from "./explored-case-file.ts";

/** The times of this verdict only order events. `stepAt` converts a time to the number of a step. */
export interface ExploredVerdict extends CaseVerdict {
  /** Says where and why the replay stopped, if the system cannot follow the schedule. */
  readonly mismatch?: string;
}

/** Returns the rule behind each name that a failure of an explored case can have. */
export const exploredRules = (system: System): Readonly<Record<string, string>> => ({
  [EXCEPTION]: EVERY_RUN.exception,
  [STUCK]: "every operation completes, and the system settles",
  ...onOneLine(descriptionsOf(definitionOf(system).invariants)),
});

function definitionOf({ name, explored }: System): AnyDefinition {
  if (explored === undefined) throw new TypeError(`the system ${name} cannot be explored`);
  return explored;
}

export const runExploredCase = (system: System, explored: ExploredCase): ExploredVerdict =>
  runIsolated(system.explored, (isolation) => new CheckedReplay(system, explored, isolation).run());

/** Replays a case and returns its step log. `file` names the log. */
export function exploredCaseSteps(
  system: System,
  explored: ExploredCase,
  {
    file,
    withPictures = false,
  }: { readonly file?: string | undefined; readonly withPictures?: boolean } = {},
): StepLog {
  let checked!: CheckedReplay;
  let verdict!: ExploredVerdict;
  const execution: Execution = {
    title: file === undefined ? `${explored.system} counterexample` : parse(file).name,
    system: explored.system,
    ...(file !== undefined && { file }),
    seed: 0,
    rules: exploredRules(system),
    presentation: definitionOf(system).presentation,
    labelOf: ({ fault }) => fault.kind,
    run(attach) {
      // `attach` may be called again, so an abandoned execution needs no rehearsal.
      verdict = runIsolated(system.explored, (isolation) => {
        checked = new CheckedReplay(system, explored, isolation);
        const { simulation } = checked.replay;
        attach({ simulation, startUpNanos: 0, quietNanos: 0, failures: () => checked.failures() });
        return checked.run();
      });
      return { failures: verdict.failures, periods: [] };
    },
  };
  const log = recordSteps(execution, { fromNanos: 0, withPictures });
  const { ignoredAtNanos } = checked.replay;
  const taken = log.steps.filter(({ atNanos }) => atNanos < checked.mismatchNanos);
  const steps = taken.filter(({ atNanos }) => !ignoredAtNanos.has(atNanos));
  const { schedule } = explored;
  const { mismatch } = verdict;
  return {
    ...log,
    steps,
    faults: faultsOf(checked.replay, (address) => log.processes[address]!.name),
    violations: log.violations.map((violation) => {
      if (violation.atNanos >= checked.endNanos) return { ...violation, step: null };
      return {
        ...violation,
        step: steps.findLast(({ atNanos }) => atNanos <= violation.atNanos)?.number ?? null,
      };
    }),
    schedule: {
      stepNanos: STEP_NANOS,
      length: verdict.events,
      ...(schedule.ending === "cycle" &&
        mismatch === undefined && {
          cycleFrom: lengthOf({ ...schedule, steps: schedule.steps.slice(0, schedule.cycleFrom) }) + 1,
        }),
      ignored: taken.flatMap(({ atNanos, input }) =>
        ignoredAtNanos.has(atNanos) && input.kind === "message" ? [input.id] : [],
      ),
      ...(mismatch !== undefined && { mismatch }),
    },
  };
}

/** Returns the steps of a schedule that no process takes. */
function faultsOf({ lost, resets }: Replay, nameOf: (address: number) => string): LoggedFault[] {
  const at = (atNanos: Nanos) => ({ fromNanos: atNanos, untilNanos: atNanos });
  return [
    ...lost.map(({ from, to, message, atNanos }) => ({
      label: `message ${message.kind} from ${nameOf(from)} to ${nameOf(to)} is lost`,
      kind: "loss",
      processes: [from, to],
      ...at(atNanos),
    })),
    ...resets.map(({ ends, atNanos }) => ({
      label: `the connection between ${ends.map(nameOf).join(" and ")} is reset`,
      kind: "reset",
      processes: ends,
      ...at(atNanos),
    })),
  ].sort((a, b) => a.fromNanos - b.fromNanos);
}

const ENDINGS = {
  settled: "the system has not settled at the end",
  deadEnd: "the end is not a dead end",
  cycle: "the last steps are not a fair cycle",
} as const;

/** One replay, with the monitor that `fuzz` uses and the checks that the schedule's ending calls for. */
class CheckedReplay {
  readonly replay: Replay;
  /** The time from which events belong to a step that the system could not take. */
  mismatchNanos: Nanos = Infinity;
  /** The time of the checks at the end. */
  endNanos: Nanos = Infinity;

  private readonly schedule: Schedule;
  private readonly deployment: ExploredDeployment;
  private readonly isolation: Isolation | undefined;
  /** The failures that do not come from the monitor, at most one for each name. */
  private readonly own = new Map<string, Failure>();
  /** Names the part of the schedule that is being replayed. */
  private place = "the processes cannot start";

  constructor(system: System, { subject, schedule }: ExploredCase, isolation: Isolation | undefined) {
    this.schedule = schedule;
    this.isolation = isolation;
    this.deployment = deployExplored(definitionOf(system), subject, isolation);
    this.replay = new Replay(this.deployment.simulation, this.deployment.model);
  }

  failures(): Failure[] {
    // A schedule that ends with a step proves nothing about liveness, although `finish` checks it.
    const isUndecided = (invariant: string): boolean =>
      this.schedule.ending === "step" &&
      this.deployment.model.eventually.some(({ name }) => name === invariant);
    // At its end, the monitor repeats the checks of histories and of liveness.
    const monitored = this.deployment
      .invariants!.violations.filter(({ invariant }) => !isUndecided(invariant))
      .filter(({ invariant, atNanos }) => atNanos < this.endNanos || !this.own.has(invariant))
      .map(({ invariant, atNanos, message }) => ({ name: invariant, atNanos, message }));
    return [...this.own.values(), ...monitored]
      .filter(({ atNanos }) => atNanos < this.mismatchNanos)
      .sort((a, b) => a.atNanos - b.atNanos);
  }

  run(): ExploredVerdict {
    const { simulation } = this.deployment;
    let mismatch: string | undefined;
    try {
      this.follow();
    } catch (error) {
      if (error instanceof ContractError) throw error;
      if (error instanceof ScheduleMismatch) {
        mismatch = oneLine(`${this.place}: ${error.message}`);
        this.mismatchNanos = this.replay.beganNanos;
      } else {
        this.fail(EXCEPTION, describeError(error));
      }
    }
    this.isolation?.finish();
    const failures = this.failures();
    const counts: Record<string, number> = {};
    for (const { name } of failures) counts[name] = (counts[name] ?? 0) + 1;
    const length = stepAt(Math.max(0, Math.min(simulation.nowNanos, this.mismatchNanos - 1)));
    const taken = this.schedule.steps.filter((step) => !("ignored" in step)).slice(0, length);
    return {
      digest: simulation.digest.toString(),
      withinBudget: true,
      failures,
      counts,
      marks: {},
      faults: taken.filter((step) => ["crash", "lose", "duplicate", "reset"].some((kind) => kind in step))
        .length,
      requests: requestsOf(simulation),
      events: length,
      simulatedNanos: 0,
      settledNanos: undefined,
      ...(mismatch !== undefined && { mismatch }),
    };
  }

  private follow(): void {
    const { replay } = this;
    const { startChoices, steps, ending, cycleFrom = 0 } = this.schedule;
    const { simulation, invariants, model } = this.deployment;
    let completions = 0;
    const checkHistory = (): void => {
      if (replay.completions === completions) return;
      completions = replay.completions;
      for (const each of model.history)
        this.fail(each.name, violationOfPrefix(each, simulation.recorder.history));
    };
    const takeAll = (some: Schedule["steps"], afterStep?: () => void): void => {
      for (const step of some) {
        const last = stepAt(simulation.nowNanos);
        const name = "ignored" in step ? `the ignored delivery after step ${last}` : `step ${last + 1}`;
        this.place = `${name} (${describeStep(step)}) is not possible`;
        replay.take(step);
        checkHistory();
        afterStep?.();
      }
    };
    replay.start(startChoices);
    checkHistory();
    takeAll(ending === "cycle" ? steps.slice(0, cycleFrom) : steps);
    if (ending === "step") {
      if (model.finishAnytime === true) invariants!.finish(simulation.nowNanos);
      return;
    }

    const unsettled = this.unsettled();
    let cycle: CycleWatcher | undefined;
    if (ending === "cycle") {
      cycle = new CycleWatcher(replay);
      takeAll(steps.slice(cycleFrom), () => {
        cycle!.afterStep();
        const now = this.unsettled();
        for (const name of unsettled.keys()) if (!now.has(name)) unsettled.delete(name);
      });
    }
    this.place = ENDINGS[ending];
    replay.tick();
    if (cycle !== undefined) cycle.expectFair();
    else if (ending === "deadEnd") expectDeadEnd(replay);
    else expectIdle(replay);
    replay.tick();
    if (ending === "settled" && unsettled.size > 0)
      throw new ScheduleMismatch([...unsettled.values()].join("; "));
    this.endNanos = simulation.nowNanos;
    const why =
      cycle === undefined
        ? replay.pendingTimers().length > 0
          ? "no client begins another operation"
          : "nothing more can happen"
        : "the cycle can repeat forever";
    for (const [name, message] of unsettled) this.fail(name, `${message} (${why})`);
    if (cycle === undefined) invariants!.finish(simulation.nowNanos);
  }

  /** Returns the message of each liveness condition that is false now. */
  private unsettled(): Map<string, string> {
    const { simulation, model } = this.deployment;
    const messages = new Map<string, string>();
    for (const { name, check } of model.eventually) {
      const message = check({
        isUp: (address) => simulation.isUp(address),
        stateOf: (address) => simulation.stateOf(address),
      });
      if (message !== undefined) messages.set(name, message);
    }
    const pending = simulation.recorder
      .pending()
      .map(({ name, process }) => `${name} of ${simulation.processes[process]!.name}`);
    if (pending.length > 0) messages.set(STUCK, `pending: ${pending.join(", ")}`);
    return messages;
  }

  private fail(name: string, message: string | undefined): void {
    if (message === undefined || this.own.has(name)) return;
    this.own.set(name, { name, atNanos: this.deployment.simulation.nowNanos, message: oneLine(message) });
  }
}
