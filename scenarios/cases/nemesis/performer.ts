/** Follows a script (script.ts) in a trial run, and records its faults at the times when their steps happen. */

import type { Draw } from "../../../models/system/fuzz/draw.ts";
import { renamed } from "../../../models/system/fuzz/faults.ts";
import type { Deployed } from "../../../models/system/fuzz/fuzzing.ts";
import type { Address } from "../../../sim/machine.ts";
import type { Process } from "../../../sim/processes/process.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { Recorded, Recording } from "./recording.ts";
import type { Move } from "./script.ts";
import { followShapes, type Shape, type ShapeListener } from "./step-shapes.ts";
import { type Guard, STOP, type Timetable, type Trial } from "./trial-run.ts";

interface Performance {
  readonly moves: readonly Move[];
  /** How long the run continues after the last move. */
  readonly tailNanos: Nanos;
  readonly startUpNanos: Nanos;
  readonly scaleNanos: Nanos;
  /** The servers that may take the place of another of their role, for example because they now lead. */
  readonly interchangeable: readonly string[];
  /** Whether a move takes the first step that fits its cue. */
  readonly isEager: boolean;
}

export class Performer implements Trial<Recorded>, ShapeListener {
  readonly timed: Timetable;
  private readonly deployed: Deployed;
  private readonly recording: Recording;
  private readonly performance: Performance;
  /** By its name in the script, the server that has that place in this run. */
  private readonly places = new Map<string, string>();
  /** By number, the index of a fault in the recording. */
  private readonly indices = new Map<number, number>();
  private next = 0;
  /** The wait for the next cue, or else the run, ends at this time. */
  private deadlineNanos: Nanos = 0;
  /** The steps since the previous move that fit the next cue. */
  private passed = 0;
  private stoppedNanos: Nanos | undefined;

  constructor(deployed: Deployed, recording: Recording, performance: Performance, draw: Draw, guard: Guard) {
    this.deployed = deployed;
    this.recording = recording;
    this.performance = performance;
    const { interchangeable } = performance;
    for (const name of interchangeable) this.places.set(name, name);
    const servers = deployed.simulation.processes.filter(({ name }) => interchangeable.includes(name));
    // The first faults follow no step, so only chance can give them other targets.
    if (draw.chance(0.5))
      for (const { name, role } of servers)
        this.assign(name, draw.pick(servers.filter((each) => each.role === role)).name);
    followShapes(deployed.simulation, performance.startUpNanos, this, guard);
    // The first move has no cue, but the clients must have started.
    this.timed = { atNanos: [performance.startUpNanos], act: guard(() => this.move(false)) };
  }

  result(hasThrown: boolean): Recorded {
    // An idle system takes no step that could stop the run.
    return this.recording.result(this.stoppedNanos ?? this.deadlineNanos + 1, hasThrown);
  }

  beginStep(): void {
    const { nowNanos } = this.recording;
    const isOverdue = nowNanos > this.deadlineNanos;
    const hasFailed = this.deployed.invariants.counts.size > 0;
    if (hasFailed) this.stoppedNanos = nowNanos + 1;
    if (hasFailed || (isOverdue && this.next === this.performance.moves.length)) throw STOP;
    if (isOverdue) this.move(false);
  }

  onShape({ name }: Process, { key }: Shape): void {
    const { moves, isEager } = this.performance;
    const cue = moves[this.next]?.cue;
    if (cue?.shape !== key) return;
    const isOpen = this.places.has(cue.process) && this.places.has(name);
    if (!isOpen && name !== cue.process) return;
    if (!isEager && this.passed++ < (isOpen ? cue.earlierAny : cue.earlierOwn)) return;
    if (isOpen) this.assign(cue.process, name);
    this.move(true);
  }

  beforeSend({ address }: Process, to: Address): void {
    this.recording.noteSend(address, to);
  }

  /** Gives a server a place, in exchange for its own. */
  private assign(place: string, server: string): void {
    const { places } = this;
    const [former] = [...places].find(([, each]) => each === server)!;
    places.set(former, places.get(place)!).set(place, server);
  }

  /** Makes the next move. Without its step, it leaves out the faults that were aimed at that step. */
  private move(hasStep: boolean): void {
    const { recording, indices } = this;
    const { moves, tailNanos, scaleNanos } = this.performance;
    const { faults, ends, requests } = moves[this.next++]!;
    for (const { number, isBeforeStep } of ends)
      if (indices.has(number)) recording.end(indices.get(number)!, isBeforeStep && hasStep);
    for (const { number, atNanos, needsStep, isEndedByMove, ...rest } of faults) {
      if (needsStep && !hasStep) continue;
      const fault = renamed(rest.fault, (name) => this.places.get(name) ?? name);
      const forNanos = isEndedByMove ? 2 * rest.forNanos + scaleNanos : rest.forNanos;
      const index =
        (atNanos < 0 ? recording.beginBeforeStep(fault, forNanos - 1, number) : undefined) ??
        recording.beginAfter(Math.max(1, atNanos), fault, forNanos, number);
      if (index !== undefined) indices.set(number, index);
    }
    for (const { index, atNanos } of requests) recording.moveRequest(index, Math.max(1, atNanos));
    const gapNanos = moves[this.next]?.cue?.gapNanos;
    const waitNanos = gapNanos === undefined ? tailNanos : Math.round(1.5 * gapNanos + scaleNanos);
    this.deadlineNanos = recording.nowNanos + waitNanos;
    this.passed = 0;
  }
}
