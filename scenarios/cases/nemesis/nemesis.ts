/**
 * Injects faults into a trial run at the moments that matter: after a step with a rare shape (step-shapes.ts), it
 * may target the process that took the step. The recorded case needs no nemesis, so it replays like any other.
 */

import type { Draw } from "../../../models/system/fuzz/draw.ts";
import { holdOf } from "../../../models/system/fuzz/faults.ts";
import type { ActionKind, Deployed, LongRunExposure } from "../../../models/system/fuzz/fuzzing.ts";
import type { TimedFault } from "../../../sim/faults/fault.ts";
import type { Address } from "../../../sim/machine.ts";
import type { Process } from "../../../sim/processes/process.ts";
import type { StepTrigger } from "../../../sim/processes/step-hooks.ts";
import { MICROSECOND, type Nanos } from "../../../sim/units.ts";
import { type Action, drawAction, type Lasting } from "./actions.ts";
import type { Recorded, Recording } from "./recording.ts";
import { followShapes, type Shape, type ShapeListener } from "./step-shapes.ts";
import type { Source, Tactics } from "./tactics.ts";
import { type Guard, STOP, type Timetable, type Trial } from "./trial-run.ts";

/** All times count from the end of the start-up, as in a case. */
export interface NemesisPlan {
  readonly startUpNanos: Nanos;
  readonly scaleNanos: Nanos;
  readonly spanNanos: Nanos;
  readonly exposure: LongRunExposure;
  readonly tactics: Tactics;
  /** The faults that the case already has. */
  readonly planned: readonly TimedFault[];
}

/** A system with many heartbeats per timeout gets fewer timeouts. */
const EVENTS_MAX = 6_000;
const FAULTS_MAX = 100;
/** A system with many shapes of step would otherwise use up its faults before its first failover. */
const FAULTS_PER_TIMEOUT = 10;

/** The occasion of an action: a step that is about to send, a step that only wrote, or a random time. */
type Moment = "sending" | "written" | "anyTime";

export class Nemesis implements Trial<Recorded>, ShapeListener {
  readonly timed: Timetable;
  private readonly deployed: Deployed;
  private readonly recording: Recording;
  private readonly plan: NemesisPlan;
  private readonly draw: Draw;
  private readonly shapes = new Map<Shape, { count: number; readonly canTrigger: boolean }>();
  /** By address, whether the process is a server or a client that faults may target. */
  private readonly parts: readonly ("server" | "client" | undefined)[];
  /** By server, the messages that it has sent since the last timed action. */
  private readonly activity = new Map<string, number>();
  /** By process, the time of the latest action. */
  private readonly lastActionNanos = new Map<string, Nanos>();
  /** By process, the latest other server from which it has received a message. */
  private readonly partners = new Map<string, string>();
  /** The kinds of message that are lossy, because a server has sent them to several servers in one step. */
  private readonly broadcastKinds = new Set<string>();
  /** The latest message of the current step from one server to another. */
  private lastSent: { readonly to: Address; readonly kind: string } | undefined;
  /** The recorded cuts that may still be active. */
  private cuts: number[] = [];
  /** No action begins before this time. */
  private busyUntilNanos: Nanos;
  private eventsAtStart: number | undefined;
  private endNanos: Nanos;

  constructor(deployed: Deployed, recording: Recording, plan: NemesisPlan, draw: Draw, guard: Guard) {
    const { simulation } = deployed;
    const { spanNanos, startUpNanos, tactics } = plan;
    this.deployed = deployed;
    this.recording = recording;
    this.plan = plan;
    this.draw = draw;
    this.endNanos = spanNanos;
    this.busyUntilNanos = tactics.quietNanos;
    const { servers, clients } = plan.exposure;
    this.parts = simulation.processes.map(({ name }) =>
      servers.includes(name) ? "server" : clients.includes(name) ? "client" : undefined,
    );
    followShapes(simulation, startUpNanos, this, guard);
    const { gapNanos } = tactics;
    const atNanos: Nanos[] = [];
    if (gapNanos !== undefined)
      for (let nanos = draw.between(0, gapNanos); nanos < spanNanos; nanos += draw.between(1, 2 * gapNanos))
        atNanos.push(startUpNanos + nanos);
    this.timed = { atNanos, act: guard(this.actOnAny.bind(this)) };
  }

  result(hasThrown: boolean): Recorded {
    return this.recording.result(this.endNanos, hasThrown);
  }

  beginStep(process: Process, trigger: StepTrigger): void {
    const { events, processes } = this.deployed.simulation;
    this.eventsAtStart ??= events;
    if (events - this.eventsAtStart > EVENTS_MAX) {
      // The faults must still be active for the earlier steps of this nanosecond.
      this.endNanos = this.recording.nowNanos + 1;
      throw STOP;
    }
    this.lastSent = undefined;
    const sender = trigger.kind === "message" ? processes[trigger.from] : undefined;
    if (sender !== undefined && sender !== process && this.parts[sender.address] === "server")
      this.partners.set(process.name, sender.name);
  }

  onShape({ address, name }: Process, shape: Shape, sentKind: string | undefined): void {
    const { draw, activity } = this;
    const { tactics } = this.plan;
    const part = this.parts[address];
    if (part === undefined) return;
    if (sentKind === undefined) {
      if (part === "server" && tactics.weights.crash && this.triggers(shape, "write"))
        this.actOn(name, "written");
      return;
    }
    if (part === "server") activity.set(name, (activity.get(name) ?? 0) + 1);
    if (!this.triggers(shape, part)) return;
    const isBusy = this.recording.nowNanos < this.busyUntilNanos;
    this.actOn(name, "sending");
    if (draw.chance(tactics.requestShare) && !isBusy) this.recording.hastenRequest(MICROSECOND);
  }

  beforeSend({ address }: Process, to: Address, kind: string): void {
    const { parts, lastSent, recording, plan } = this;
    recording.noteSend(address, to);
    const lossShare = plan.tactics.broadcastLossShare;
    if (lossShare === 0 || parts[address] !== "server" || parts[to] !== "server" || recording.nowNanos <= 0)
      return;
    this.lastSent = { to, kind };
    if (lastSent?.kind !== kind || lastSent.to === to || this.broadcastKinds.has(kind)) return;
    this.broadcastKinds.add(kind);
    const servers = { names: plan.exposure.servers };
    recording.beginAfter(
      1,
      { kind: "link", of: servers, to: servers, kinds: [kind], rule: { lossShare } },
      plan.spanNanos,
    );
  }

  /** Counts a step of this shape, and decides whether an action follows it. */
  private triggers(shape: Shape, source: Source): boolean {
    const { tactics, scaleNanos } = this.plan;
    let seen = this.shapes.get(shape);
    if (seen === undefined)
      this.shapes.set(shape, (seen = { count: 0, canTrigger: tactics.canTrigger(source) }));
    const isRare = ++seen.count <= tactics.rareCount + this.recording.nowNanos / scaleNanos;
    return isRare && seen.canTrigger && this.draw.chance(tactics.triggerShare);
  }

  /** The busiest server is usually the leader. */
  private actOnAny(): void {
    const [busiest] = [...this.activity].sort((a, b) => b[1] - a[1]);
    this.activity.clear();
    const { draw } = this;
    const { tactics } = this.plan;
    this.actOn(
      busiest !== undefined && draw.chance(0.4) ? busiest[0] : draw.pick(this.plan.exposure.servers),
      "anyTime",
      { ...tactics, weights: tactics.timedWeights ?? tactics.weights },
    );
  }

  private actOn(target: string, moment: Moment, tactics: Tactics = this.plan.tactics): void {
    const { draw, recording } = this;
    const { nowNanos } = recording;
    const { servers, clients, actions } = this.plan.exposure;
    const faultsMax = Math.min(FAULTS_MAX, FAULTS_PER_TIMEOUT * (2 + nowNanos / this.plan.scaleNanos));
    const others = servers.filter((name) => name !== target);
    const peers = others.length > 0 ? others : clients;
    if (recording.faults.length >= faultsMax || peers.length === 0 || nowNanos < this.busyUntilNanos) return;
    // A process that resumes takes many steps at one time, and their delays would add up.
    if (this.lastActionNanos.get(target) === nowNanos) return;
    this.lastActionNanos.set(target, nowNanos);
    const isPossible = (kind: ActionKind): boolean =>
      actions.includes(kind) &&
      (kind === "crash" ? this.mayCrash(target, [nowNanos]) : moment === "sending" || !kind.endsWith("Step"));
    // Only a crash can affect a step that writes to the disk and sends nothing.
    const weights = moment === "written" ? { crash: 1 } : tactics.weights;
    const action = drawAction(draw, { ...tactics, weights }, isPossible, { target, peers, clients });
    if (action === undefined) return;
    this.inject(action, target, moment === "sending");
    const partner = action.halt?.fault.kind === "crash" && moment !== "anyTime" && this.partners.get(target);
    if (partner && draw.chance(tactics.partnerShare))
      this.actOn(partner, "anyTime", { ...tactics, weights: { isolate: 1 }, addedShares: {} });
  }

  private inject({ step, cut, halt }: Action, target: string, isSending: boolean): void {
    const { recording } = this;
    const { overlap } = this.plan.tactics;
    if (overlap === "chain" || (cut !== undefined && overlap === "replace"))
      for (const index of this.cuts.splice(0)) recording.end(index, isSending);
    for (const fault of step) recording.beginBeforeStep(fault, 1);
    if (overlap === "chain") this.busyUntilNanos = recording.nowNanos + Math.max(0, ...step.map(holdOf));
    if (cut !== undefined) {
      const { fault, forNanos, coversStep } = cut;
      const index =
        (coversStep ? recording.beginBeforeStep(fault, forNanos) : undefined) ??
        recording.beginAfter(1, fault, forNanos);
      if (index !== undefined) this.cuts.push(index);
      if (overlap === "wait") this.busyUntilNanos = recording.nowNanos + forNanos;
    }
    if (halt !== undefined && this.keepsBudget(target, halt))
      recording.beginAfter(1, halt.fault, halt.forNanos);
  }

  /** A crash must also leave room for the planned crashes that begin while it lasts. */
  private keepsBudget(target: string, { fault, forNanos }: Lasting): boolean {
    if (fault.kind !== "crash") return true;
    const { nowNanos } = this.recording;
    const during = [...this.plan.planned, ...this.recording.faults]
      .map(({ atNanos }) => atNanos)
      .filter((atNanos) => nowNanos < atNanos && atNanos <= nowNanos + forNanos + MICROSECOND);
    return this.mayCrash(target, during);
  }

  private mayCrash(target: string, times: readonly Nanos[]): boolean {
    const { exposure, planned } = this.plan;
    const faults = [...planned, ...this.recording.faults];
    return times.every((atNanos) => exposure.mayCrash?.(target, atNanos, faults) === true);
  }
}
