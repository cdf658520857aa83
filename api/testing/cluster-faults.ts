/** The faults of a test's nodes and network: those that the body injects, and those that a fault at an operation needs. */

import type { FunctionRequest } from "../../models/functions/requests.ts";
import { serviceOf } from "../../models/functions/test-requests.ts";
import {
  type OperationFault,
  type OperationPoint,
  STALL_NANOS,
} from "../../models/system/operations/faults.ts";
import type { Running } from "../../models/system/run/running.ts";
import type { Fault, Selector, TimedFault } from "../../sim/faults/fault.ts";
import { installLiveFaults, type LiveFaults } from "../../sim/faults/injector.ts";
import type { Address } from "../../sim/machine.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { methodOf } from "./deployment.ts";
import { Outages } from "./outages.ts";

/** How long a node stays down after a fault at an operation. */
const DOWN_NANOS: Nanos = 100 * MILLISECOND;
/** The time in which a request or a metalog entry takes effect once it is no longer held. */
const EFFECT_NANOS: Nanos = 50 * MILLISECOND;

interface FaultOwner {
  /** Returns the number that names a fault's random streams. */
  nextNumber(): number;
  /** Called in advance for each time at which a fault of the nodes or the network begins or ends. */
  onChange(atNanos: Nanos): void;
}

export class ClusterFaults {
  readonly live: LiveFaults;
  readonly outages: Outages = new Outages();
  /**
   * The time from which `settle` counts its limit. After a fault, a workflow repeats its sleeps. After a long fault, code that
   * has backed off exponentially may wait as long again.
   */
  graceEndNanos: Nanos = 0;
  /** The end of the last long fault. */
  longEndNanos: Nanos = 0;
  /** The time at which late requests have taken effect and no index lags. */
  consistentNanos: Nanos = 0;
  /** Until this time, the test gets no successful reply. It then sees a late effect even without `settle`. */
  repliesHeldNanos: Nanos = 0;
  private readonly simulation: Simulation;
  private readonly owner: FaultOwner;
  private readonly timed = new Set<TimedFault & { readonly isOfBody: boolean }>();
  private stallEndNanos: Nanos = 0;
  private lag: { readonly engines: readonly Address[]; readonly endNanos: Nanos } | undefined;
  /** For a method whose call is late, the time until which its next execution waits. */
  private readonly lateCallees = new Map<string, Nanos>();

  constructor({ simulation, holdersOf }: Running, owner: FaultOwner) {
    this.simulation = simulation;
    this.owner = owner;
    this.live = installLiveFaults(simulation, { timed: [] }, { resolve: holdersOf });
  }

  /** Injects a fault whose time counts from now, and returns a function that ends it. */
  inject(fault: TimedFault, isOfBody = true): () => void {
    const { owner, simulation } = this;
    const atNanos = simulation.nowNanos + fault.atNanos;
    const timed = { ...fault, number: owner.nextNumber(), atNanos, isOfBody };
    this.timed.add(timed);
    owner.onChange(atNanos);
    owner.onChange(atNanos + (fault.forNanos ?? 0));
    const end = this.live.add(timed);
    return () => {
      this.timed.delete(timed);
      owner.onChange(simulation.nowNanos);
      end();
    };
  }

  /** The end of the last fault that has a duration. A stall of ordinary length counts as work of its function. */
  get endNanos(): Nanos {
    const ends = [...this.timed].map(({ atNanos, forNanos = 0 }) => atNanos + forNanos);
    return Math.max(this.stallEndNanos, this.consistentNanos, this.outages.endNanos, ...ends);
  }

  /** Whether a fault of the body is active, other than a crash or a reset, from which the cluster recovers. */
  get isDisturbed(): boolean {
    const { nowNanos } = this.simulation;
    return [...this.timed].some(
      ({ isOfBody, fault: { kind }, atNanos, forNanos = Infinity }) =>
        isOfBody &&
        kind !== "crash" &&
        kind !== "reset" &&
        nowNanos >= atNanos &&
        nowNanos < atNanos + forNanos,
    );
  }

  /** Does the part of a fault at an operation that lies outside the function's process. */
  place({ kind, forNanos = 0, isLong }: OperationFault, address: Address, request: FunctionRequest): void {
    const { processes, nowNanos } = this.simulation;
    const { name, host } = processes[address]!;
    const endNanos = nowNanos + forNanos;
    const engines = (isLocal: boolean) =>
      processes.filter((each) => each.role === "engine" && (each.host === host) === isLocal);
    const named = (isLocal: boolean): Selector => ({ names: engines(isLocal).map((each) => each.name) });
    const add = (fault: Fault, nanos: Nanos): unknown =>
      this.inject({ atNanos: 0, forNanos: nanos, fault }, false);
    const crash = (of: Selector): unknown => add({ kind: "crash", of, wholeHost: true }, DOWN_NANOS);
    const hold = (of: Selector, from: Selector): unknown =>
      add({ kind: "partition", shape: "oneWay", of, from, holds: true }, forNanos);
    this.graceEndNanos = Math.max(this.graceEndNanos, isLong ? endNanos + forNanos : nowNanos);
    if (isLong) this.longEndNanos = Math.max(this.longEndNanos, endNanos);
    if (isLong || forNanos > STALL_NANOS) this.stallEndNanos = Math.max(this.stallEndNanos, endNanos);
    if (kind === "late" || kind === "lag")
      this.consistentNanos = Math.max(this.consistentNanos, endNanos + EFFECT_NANOS);
    if (kind === "engine") crash({ names: [name] });
    // No heartbeat watches a worker, so its pause is no change for which they must resume.
    else if (kind === "pause")
      this.live.add({
        atNanos: nowNanos,
        forNanos,
        fault: { kind, of: { names: [name] } },
        number: this.owner.nextNumber(),
      });
    else if (kind === "outage")
      this.outages.add({
        service: serviceOf(request)!,
        fromNanos: nowNanos,
        untilNanos: endNanos,
        isOfBody: false,
      });
    else if (kind === "storage") crash({ role: "storage", count: 1 });
    else if (kind === "primary") crash({ part: "primary" });
    else if (kind === "lag" && engines(false).length > 0) {
      this.lag = { engines: engines(false).map((each) => each.address), endNanos };
      hold({ role: "sequencer" }, named(false));
    } else if (kind === "late") {
      if (!isLong) this.repliesHeldNanos = endNanos + EFFECT_NANOS;
      if (request.op === "append") hold(named(true), { role: "storage" });
      if (request.op === "invoke") this.lateCallees.set(methodOf(request.input.program), endNanos);
    }
  }

  /** Returns the index of an engine whose index lags, if there is one. */
  laggingAmong(engines: readonly Address[]): number | undefined {
    const { lag, simulation } = this;
    const index = engines.findIndex(
      (each) => lag?.engines.includes(each) && simulation.nowNanos < lag.endNanos,
    );
    return index < 0 ? undefined : index;
  }

  /** Returns how long a request waits because it is the first of a late call. */
  latenessOf({ method, operation }: OperationPoint): Nanos {
    const endNanos = operation === 1 ? this.lateCallees.get(method) : undefined;
    if (endNanos === undefined) return 0;
    this.lateCallees.delete(method);
    return Math.max(0, endNanos - this.simulation.nowNanos);
  }
}
