/**
 * Injects faults into a trial run at the moments that matter, and records them as ordinary timed faults. The
 * case that results needs no nemesis, so it is replayed and shrunk like any other.
 *
 * A step's shape is its role, its input, and the first message that it sends or else its write to the disk.
 * Heartbeats have common shapes, and elections have rare ones. After a rare step, the nemesis may target the
 * process that took it.
 */

import type { Draw } from "../../../models/system/fuzz/draw.ts";
import type { ActionKind, Deployed, LongRunExposure } from "../../../models/system/fuzz/fuzzing.ts";
import { timerName } from "../../../sim/events/timer-key.ts";
import type { TimedFault } from "../../../sim/faults/fault.ts";
import type { LiveFaults } from "../../../sim/faults/injector.ts";
import type { Tagged } from "../../../sim/machine.ts";
import type { Process } from "../../../sim/processes/process.ts";
import type { StepTrigger } from "../../../sim/processes/step-hooks.ts";
import { MICROSECOND, type Nanos } from "../../../sim/units.ts";
import { type Action, drawAction } from "./actions.ts";
import type { Tactics } from "./tactics.ts";
import { type Guard, STOP, type Trial } from "./trial-run.ts";

/** All times count from the end of the start-up, as in a case. */
export interface NemesisPlan {
  readonly startUpNanos: Nanos;
  readonly scaleNanos: Nanos;
  readonly spanNanos: Nanos;
  readonly exposure: LongRunExposure;
  readonly tactics: Tactics;
  /** The faults that the case already has. */
  readonly planned: readonly TimedFault[];
  /** The number of the nemesis's first fault. */
  readonly firstNumber: number;
  /** In ascending order. */
  readonly requestNanos: readonly Nanos[];
}

export interface Injected {
  readonly faults: readonly TimedFault[];
  /** The times of the requests. The nemesis moves some of them to just after a rare step. */
  readonly requestNanos: readonly Nanos[];
  /** Earlier than the planned end if the run became too long. */
  readonly endNanos: Nanos;
  readonly events: number;
  /** Whether the trial run threw an exception, or was checked and violated a safety property. */
  readonly hasFailed: boolean;
}

/** A system with many heartbeats per timeout gets fewer timeouts. */
const EVENTS_MAX = 6_000;
const FAULTS_MAX = 100;
const TIMED_ACTION = "nemesis acts";
/** The probability that a triggered crash also isolates the server that could repair what the crash interrupted. */
const PARTNER_SHARE = 0.5;

type Moment = "beforeSending" | "afterSending" | "anyTime";

/** A node in a tree of shapes, with one level for each of their parts. That is faster than joining them into a key. */
class Shape {
  count = 0;
  canTrigger: boolean | undefined = undefined;
  private children: Map<string, Shape> | undefined = undefined;

  child(name: string): Shape {
    this.children ??= new Map();
    let child = this.children.get(name);
    if (child === undefined) this.children.set(name, (child = new Shape()));
    return child;
  }
}

export class Nemesis implements Trial<Injected> {
  private readonly deployed: Deployed;
  private readonly live: LiveFaults;
  private readonly plan: NemesisPlan;
  private readonly draw: Draw;
  private readonly faults: TimedFault[] = [];
  private readonly requestNanos: Nanos[];
  private readonly shapes = new Shape();
  /** By address, whether the process is a server or a client that faults may target. */
  private readonly parts: readonly ("server" | "client" | undefined)[];
  /** By server, the messages that it has sent since the last timed action. */
  private readonly activity = new Map<string, number>();
  /** By process, the time of the latest action. */
  private readonly lastActionNanos = new Map<string, Nanos>();
  /** By process, the latest other server from which it has received a message. */
  private readonly partners = new Map<string, string>();
  private replaceable: { readonly index: number; end(): void }[] = [];
  /** The shapes with the input of the current step, until it has sent its first message. */
  private input: Shape | undefined;
  private eventsAtStart: number | undefined;
  private endNanos: Nanos;

  constructor(deployed: Deployed, live: LiveFaults, plan: NemesisPlan, draw: Draw, guard: Guard) {
    const { simulation } = deployed;
    const { spanNanos, startUpNanos, tactics } = plan;
    this.deployed = deployed;
    this.live = live;
    this.plan = plan;
    this.draw = draw;
    this.requestNanos = [...plan.requestNanos];
    this.endNanos = spanNanos;
    const { servers, clients } = plan.exposure;
    this.parts = simulation.processes.map(({ name }) =>
      servers.includes(name) ? "server" : clients.includes(name) ? "client" : undefined,
    );
    const beginStep = guard(this.beginStep.bind(this));
    const afterWrite = guard(this.afterWrite.bind(this));
    simulation.followAllSteps({
      step: (process, trigger, out, run) => {
        beginStep(process, trigger);
        const writes = process.host.disk?.writes;
        run(out);
        if (process.host.disk?.writes !== writes) afterWrite(process);
      },
      crash: (_, run) => run(),
    });
    simulation.transport.beforeSend = guard(this.beforeSend.bind(this));
    const { gapNanos } = tactics;
    if (gapNanos === undefined) return;
    simulation.registerControl(TIMED_ACTION, guard(this.actOnAny.bind(this)));
    for (
      let atNanos = draw.between(0, gapNanos);
      atNanos < spanNanos;
      atNanos += draw.between(1, 2 * gapNanos)
    )
      simulation.at(startUpNanos + atNanos, TIMED_ACTION, undefined);
  }

  result(hasThrown: boolean): Injected {
    const { faults, requestNanos, endNanos } = this;
    const { simulation, invariants } = this.deployed;
    return {
      faults,
      requestNanos,
      endNanos,
      events: simulation.events,
      hasFailed: hasThrown || invariants.counts.size > 0,
    };
  }

  private get nowNanos(): Nanos {
    return this.deployed.simulation.nowNanos - this.plan.startUpNanos;
  }

  private beginStep(process: Process, trigger: StepTrigger): void {
    if (this.nowNanos <= 0) return;
    const { events } = this.deployed.simulation;
    this.eventsAtStart ??= events;
    if (events - this.eventsAtStart > EVENTS_MAX) {
      this.endNanos = this.nowNanos;
      throw STOP;
    }
    const sender = trigger.kind === "message" ? this.deployed.simulation.processes[trigger.from] : undefined;
    if (sender !== undefined && sender !== process && this.parts[sender.address] === "server")
      this.partners.set(process.name, sender.name);
    const name =
      trigger.kind === "message"
        ? trigger.message.kind
        : trigger.kind === "timer"
          ? timerName(trigger.timer)
          : "";
    this.input = this.shapes
      .child(trigger.kind)
      .child(typeof name === "number" || /\d$/.test(name) ? "" : name);
  }

  private beforeSend({ address, name, role }: Process, { kind }: Tagged): void {
    const { input, draw, activity } = this;
    const { tactics } = this.plan;
    if (input === undefined) return;
    this.input = undefined;
    const isServer = this.parts[address] === "server";
    if (isServer) activity.set(name, (activity.get(name) ?? 0) + 1);
    else if (this.parts[address] === undefined) return;
    if (!this.triggers(input.child(role).child(kind), !isServer)) return;
    this.actOn(name, draw.pick(["beforeSending", "afterSending"]));
    if (draw.chance(tactics.requestShare)) this.hastenRequest();
  }

  /** Only a crash can affect a step that writes to the disk and sends nothing. */
  private afterWrite({ address, name, role }: Process): void {
    const { input, plan } = this;
    const { crash = 0 } = plan.tactics.weights;
    if (input === undefined || crash === 0 || this.parts[address] !== "server") return;
    if (this.triggers(input.child(role).child("(write)"), false)) this.actOn(name, "afterSending", { crash });
  }

  /** Counts a step of this shape, and decides whether an action follows it. */
  private triggers(shape: Shape, isClient: boolean): boolean {
    const { tactics, scaleNanos } = this.plan;
    shape.canTrigger ??= tactics.canTrigger(isClient);
    const isRare = ++shape.count <= tactics.rareCount + this.nowNanos / scaleNanos;
    return isRare && shape.canTrigger && this.draw.chance(tactics.triggerShare);
  }

  /** The busiest server is usually the leader. */
  private actOnAny(): void {
    const [busiest] = [...this.activity].sort((a, b) => b[1] - a[1]);
    this.activity.clear();
    const { draw } = this;
    this.actOn(
      busiest !== undefined && draw.chance(0.4) ? busiest[0] : draw.pick(this.plan.exposure.servers),
      "anyTime",
    );
  }

  private actOn(target: string, moment: Moment, kinds: Tactics["weights"] = this.plan.tactics.weights): void {
    const { draw, plan, faults } = this;
    const { tactics } = plan;
    const { servers, clients, mayCrash } = plan.exposure;
    const others = servers.filter((name) => name !== target);
    const peers = others.length > 0 ? others : clients;
    if (faults.length >= FAULTS_MAX || peers.length === 0) return;
    // A process that resumes takes many steps at one time, and their delays would add up.
    if (this.lastActionNanos.get(target) === this.nowNanos) return;
    this.lastActionNanos.set(target, this.nowNanos);
    const canCrash = kinds.crash && mayCrash?.(target, this.nowNanos, [...plan.planned, ...faults]);
    // At a random time, the target takes no step that a brief fault could affect.
    const weights = {
      ...kinds,
      ...(!canCrash && { crash: 0 }),
      ...(moment === "anyTime" && { delayStep: 0, dropStep: 0 }),
    } as Record<ActionKind, number>;
    if (Object.values(weights).every((weight) => weight === 0)) return;
    const kind = draw.weighted(weights);
    const action = drawAction(draw, tactics, kind, target, { peers, clients });
    const isBrief = kind === "delayStep" || kind === "dropStep";
    // In the finished case, a fault that begins 1 ns before the step is active when the step sends.
    const atNanos = this.nowNanos + (action.isNetwork && (moment === "beforeSending" || isBrief) ? -1 : 1);
    const replaces = action.isNetwork && !isBrief;
    if (replaces && tactics.isExclusive) this.endNetworkFaults();
    this.inject(action, atNanos, replaces);
    const partner = kind === "crash" && moment !== "anyTime" ? this.partners.get(target) : undefined;
    if (partner !== undefined && draw.chance(PARTNER_SHARE))
      this.actOn(partner, "afterSending", { isolate: 1 });
  }

  private inject({ faults: begun, forNanos }: Action, atNanos: Nanos, isReplaceable: boolean): void {
    const { faults, plan } = this;
    const lengthNanos = Math.min(forNanos, Math.max(1, plan.spanNanos - atNanos));
    for (const fault of begun) {
      const number = plan.firstNumber + faults.length;
      const timed = { number, atNanos, ...(fault.kind !== "reset" && { forNanos: lengthNanos }), fault };
      const end = this.live.add({ ...timed, atNanos: plan.startUpNanos + atNanos });
      if (isReplaceable) this.replaceable.push({ index: faults.length, end });
      faults.push(timed);
    }
  }

  private endNetworkFaults(): void {
    const { faults, nowNanos } = this;
    this.replaceable = this.replaceable.filter(({ index, end }) => {
      const fault = faults[index]!;
      if (fault.atNanos >= nowNanos - 1) return true;
      end();
      faults[index] = { ...fault, forNanos: Math.min(fault.forNanos!, nowNanos - 1 - fault.atNanos) };
      return false;
    });
  }

  private hastenRequest(): void {
    const { requestNanos, nowNanos, deployed, plan } = this;
    const atNanos = nowNanos + MICROSECOND;
    const index = requestNanos.findIndex((each) => each > atNanos);
    if (index >= 0 && deployed.moveRequest?.(index, plan.startUpNanos + atNanos))
      requestNanos[index] = atNanos;
  }
}
