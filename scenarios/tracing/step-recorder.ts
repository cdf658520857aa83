/** Numbers the steps of one execution, and logs a range of them. Recording does not affect the run. */

import type { Failure } from "../../models/system/fuzz/verdict.ts";
import type { Picture } from "../../models/system/picture.ts";
import type { Address, Effects } from "../../sim/machine.ts";
import type { Process } from "../../sim/processes/process.ts";
import type { StepHook, StepTrigger } from "../../sim/processes/step-hooks.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { Nanos } from "../../sim/units.ts";
import { Abridger } from "./abridger.ts";
import { drawPicture } from "./draw-picture.ts";
import { PictureRecorder } from "./picture-log.ts";
import { abridgedPlainOf, type Plain, patchesBetween, plainOf, sizeOf } from "./plain-state.ts";
import { EffectRecorder, type OpenStep, pendingTimers } from "./step-effects.ts";
import type { LoggedStep, StepInput } from "./step-log.ts";

/** The limits of a log. Sizes count values (`sizeOf`), so the limits do not depend on the computer. */
export interface StepLimits {
  readonly steps: number;
  /** Bounds time: the total size of the states that are copied and compared, one per step. */
  readonly comparedSize: number;
  /** Bounds memory: the total size of the logged steps. */
  readonly loggedSize: number;
}

/** The steps to log. Times count from the end of start-up. */
export interface StepRange {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
  /** The number of the first step to log. */
  readonly firstStep: number;
  /** The number of steps to log after the first violation. */
  readonly stepsAfterViolation: number;
  readonly limits: StepLimits;
  /** With false, every state is logged as null, which is much faster. Default: true. */
  readonly states?: boolean;
  /** The state picture to record after each logged step. */
  readonly picture?: Picture | undefined;
}

/** The simulation to record, which has not started. */
export interface RecordedSimulation {
  readonly simulation: Simulation;
  readonly startUpNanos: Nanos;
  /** Returns the violations found so far. */
  readonly failures: () => readonly Failure[];
  /** The time of the last fault or request, near which the cause of a liveness violation is expected. */
  readonly quietNanos: Nanos;
}

type StepId = Pick<LoggedStep, "number" | "process">;

/** The size of a state is measured at every this many steps of its process. */
const MEASURE_INTERVAL = 16;
/** A state that is larger than this when the log begins is abridged. */
const STATE_SIZE_MAX = 5_000;
/** Checking this many omitted entries takes about as long as copying and comparing one value. */
const SCANS_PER_VALUE = 4;

/** Identifies a failure across calls of `RecordedSimulation.failures`. */
export const failureKey = ({ name, atNanos, message }: Failure): string => `${atNanos} ${name} ${message}`;

export class StepRecorder implements StepHook {
  readonly steps: OpenStep[] = [];
  /** The number of steps executed, whether logged or not. */
  count = 0;
  /** The numbers of the steps just before and at the end of the range of times. */
  countBeforeRange = 0;
  countUntilRangeEnd = 0;
  /** The number of steps up to `quietNanos`. */
  countUntilQuiet = 0;
  /** The step during which each failure was reported, by `failureKey`. */
  readonly failingSteps: Map<string, StepId | undefined> = new Map();
  /** The first step that violated an invariant or threw. */
  firstFailingStep: number | undefined;
  /** The step that threw, which ends the run. */
  throwingStep: StepId | undefined;
  /** Whether the log has ended, so that no later step will be added. */
  isClosed = false;

  /** The abridgers of the processes whose states are too large to log in full. */
  readonly abridgers: Map<Address, Abridger> = new Map();

  readonly pictures: PictureRecorder = new PictureRecorder();

  readonly target: RecordedSimulation;
  private readonly range: StepRange;
  /** Defined from the first logged step on. */
  private effects: EffectRecorder | undefined;
  private initial: Plain[] | undefined;
  private states: Plain[] = [];
  private readonly stepCounts: number[] = [];
  private readonly stateSizes: number[] = [];
  private comparedSize = 0;
  private loggedSize = 0;
  private failureCount = 0;
  private lastProcess = 0;
  private lastNanos = 0;

  constructor(target: RecordedSimulation, range: StepRange) {
    this.target = target;
    this.range = range;
    target.simulation.followAllSteps(this);
  }

  /** The states before the first logged step. If no step was logged, the states at the time of the range. */
  get initialStates(): readonly Plain[] {
    this.initial ??= this.firstStates();
    return this.initial;
  }

  step(process: Process, trigger: StepTrigger, out: Effects, run: (out: Effects) => void): void {
    this.noteFailuresSinceLastStep();
    const effects = this.effectsIfLogging();
    const number = this.countStep(process.address);
    const step = effects && this.open(process.address, effects.inputOf(process, trigger));
    try {
      run(step === undefined ? out : effects!.recording(process, step, out));
    } catch (error) {
      this.throwingStep ??= { number, process: process.address };
      this.firstFailingStep ??= number;
      throw error;
    } finally {
      if (step !== undefined) this.close(step);
    }
    this.noteFailures({ number, process: process.address });
  }

  crash({ address: crashed, host }: Process, run: () => void): void {
    this.noteFailuresSinceLastStep();
    const { processes } = this.target.simulation;
    const effects = this.effectsIfLogging();
    const wereUp = processes
      .filter((process) => process.host === host && process.up)
      .map((process) => ({ address: process.address, ...pendingTimers(process) }));
    const lostWritesOf = effects?.watchDisk(host.disk);
    run();
    const stopped = wereUp.filter(({ address }) => !processes[address]!.up && !processes[address]!.isLazy);
    const lost = lostWritesOf?.() ?? [];
    // A power loss also undoes the writes of a process that was already down.
    if (stopped.length === 0 && !processes[crashed]!.isLazy) {
      stopped.push({ address: crashed, lostSyncs: [], lostTimers: [] });
    }
    for (const [i, { address, lostSyncs, lostTimers }] of stopped.entries()) {
      const number = this.countStep(address);
      const lostWrites = lost
        .filter(({ writer }) => writer === address || (i === 0 && !stopped.some((s) => s.address === writer)))
        .map(({ write }) => write);
      if (effects !== undefined) {
        this.close(this.open(address, { kind: "crash", lostWrites, lostSyncs, lostTimers }));
      }
      this.noteFailures({ number, process: address });
    }
  }

  /** Estimates how many consecutive steps fit within the limits, from the current sizes of the states. */
  affordableSteps(): number {
    const { steps, comparedSize, loggedSize } = this.range.limits;
    let compared = 0;
    for (const [address, count = 0] of this.stepCounts.entries()) {
      if (count === 0) continue;
      const size = Math.max(sizeOf(this.stateOf(address)), this.stateSizes[address] ?? 0);
      // Abridging makes a large state at least this much cheaper.
      compared += count * Math.min(size, Math.max(STATE_SIZE_MAX, size / SCANS_PER_VALUE));
    }
    const bySize = this.loggedSize === 0 ? steps : (loggedSize * this.steps.length) / this.loggedSize;
    return Math.max(1, Math.floor(Math.min(steps, (comparedSize * this.count) / compared, bySize)));
  }

  private get nowNanos(): Nanos {
    return this.target.simulation.nowNanos - this.target.startUpNanos;
  }

  /** Returns the recorder of effects if the next step belongs in the log. */
  private effectsIfLogging(): EffectRecorder | undefined {
    const { fromNanos, untilNanos, firstStep, stepsAfterViolation, limits } = this.range;
    if (this.isClosed || this.nowNanos < fromNanos || this.count + 1 < firstStep) return undefined;
    if (this.effects === undefined) {
      this.effects = new EffectRecorder(this.target.simulation);
      this.initial = this.firstStates();
      this.states = [...this.initial];
    }
    this.isClosed =
      this.nowNanos > untilNanos ||
      this.count >= (this.firstFailingStep ?? Infinity) + stepsAfterViolation ||
      this.steps.length >= limits.steps ||
      this.comparedSize > limits.comparedSize ||
      this.loggedSize > limits.loggedSize;
    return this.isClosed ? undefined : this.effects;
  }

  private countStep(address: Address): number {
    const { nowNanos } = this;
    const number = ++this.count;
    this.lastProcess = address;
    this.lastNanos = nowNanos;
    this.stepCounts[address] = (this.stepCounts[address] ?? 0) + 1;
    if (nowNanos < this.range.fromNanos) this.countBeforeRange = number;
    if (nowNanos <= this.range.untilNanos) this.countUntilRangeEnd = number;
    if (nowNanos <= this.target.quietNanos) this.countUntilQuiet = number;
    return number;
  }

  private open(process: Address, input: StepInput): OpenStep {
    const step: OpenStep = {
      number: this.count,
      atNanos: this.nowNanos,
      process,
      input,
      sent: [],
      timers: [],
      writes: [],
      syncs: [],
      operations: [],
      observations: [],
      patches: [],
    };
    this.steps.push(step);
    return step;
  }

  private close(step: OpenStep): void {
    const { process } = step;
    const before = this.states[process] ?? null;
    const abridger = this.abridgers.get(process);
    if (abridger !== undefined) abridger.scanned = 0;
    const state = this.stateOf(process);
    step.patches = patchesBetween(before, state);
    this.states[process] = state;
    const isStale = before === null || this.stepCounts[process]! % MEASURE_INTERVAL === 0;
    if (isStale || this.stateSizes[process] === undefined) this.stateSizes[process] = sizeOf(state);
    this.comparedSize += this.stateSizes[process]! + (abridger?.scanned ?? 0) / SCANS_PER_VALUE;
    this.loggedSize += sizeOf(step as unknown as Plain);
    this.recordPicture(step);
  }

  private recordPicture({ number, process }: OpenStep): void {
    const { picture } = this.range;
    const { simulation } = this.target;
    if (picture === undefined) return;
    const mayChange = Object.hasOwn(picture.roles, simulation.processes[process]!.role);
    if (mayChange || this.pictures.log.changes.length === 0)
      this.pictures.add(number, () => drawPicture(picture, simulation));
  }

  /** Some checks run between steps, such as those after a group of processes has started. */
  private noteFailuresSinceLastStep(): void {
    const { count: number, lastProcess: process, lastNanos } = this;
    if (number > 0) this.noteFailures({ number, process }, lastNanos);
  }

  /** Attributes new failures to a step. With `atNanos`, only those that have this time. */
  private noteFailures(step: StepId, atNanos?: Nanos): void {
    const failures = this.target.failures();
    if (failures.length === this.failureCount) return;
    this.failureCount = failures.length;
    this.firstFailingStep ??= step.number;
    for (const failure of failures) {
      const key = failureKey(failure);
      const isOfStep = atNanos === undefined || failure.atNanos === atNanos;
      if (!this.failingSteps.has(key)) this.failingSteps.set(key, isOfStep ? step : undefined);
    }
  }

  private stateOf(address: Address): Plain {
    if (this.range.states === false) return null;
    const state = this.target.simulation.stateOf(address);
    const abridger = this.abridgers.get(address);
    return abridger === undefined ? plainOf(state) : abridgedPlainOf(state, abridger);
  }

  /** Returns the states with which the log begins, and decides which of them to abridge. */
  private firstStates(): Plain[] {
    return this.target.simulation.processes.map((_, address) => {
      const state = this.stateOf(address);
      if (sizeOf(state) <= STATE_SIZE_MAX) return state;
      this.abridgers.set(address, new Abridger());
      return this.stateOf(address);
    });
  }
}
