/**
 * Numbers the requests of function code in one run, and decides which of them get a fault. Workers reach it as
 * `Effects.interceptor`, so a step depends on it only through `out`. A run without a monitor pays nothing.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { ownOf } from "../../../sim/structures/own-property.ts";
import type { Nanos } from "../../../sim/units.ts";
import { type IssuedRequest, isSamePoint, type OperationFault, type OperationPoint } from "./faults.ts";
import { OperationTrace } from "./trace.ts";

export interface MonitorOptions {
  readonly faults: readonly OperationFault[];
  /** Whether to keep the list of requests and the trace. Both grow with the run. Needs fast mode. */
  readonly records: boolean;
  /** Returns how long to hold back a request that has no fault, to vary the interleaving. Default: 0. */
  readonly delayOf?: (() => number) | undefined;
  /** The simulation time after which no fault is injected, and at which stalls end. Default: never. */
  readonly healNanos?: Nanos;
  /** Called when a fault is injected, with the process that runs the function. It must crash the nodes. */
  readonly onFault?: (fault: OperationFault, process: Address) => void;
}

export class OperationMonitor {
  /** The requests so far, in order, if the monitor records. */
  readonly requests: IssuedRequest[] = [];
  /** The faults that have been injected, each with the number of `requests` up to that moment. */
  readonly injected: { readonly fault: OperationFault; readonly requestsBefore: number }[] = [];
  readonly trace: OperationTrace | undefined;
  /** While this is positive, requests are neither listed nor given a fault. */
  suspensions = 0;
  /** The executions that have ended with an error. */
  failures = 0;
  private readonly simulation: Simulation;
  private readonly options: MonitorOptions;
  private calls: Record<string, number> = {};

  /** Attaches itself to a simulation that has not started. */
  constructor(simulation: Simulation, options: MonitorOptions) {
    this.simulation = simulation;
    this.options = options;
    this.trace = options.records ? new OperationTrace(simulation) : undefined;
    simulation.interceptor = this;
    simulation.keep("operation faults", {
      save: () => ({ ...this.calls }),
      restore: (saved) => void (this.calls = { ...saved }),
    });
  }

  /** The number of executions of each method so far. */
  get executions(): Readonly<Record<string, number>> {
    return this.calls;
  }

  get nowNanos(): Nanos {
    return this.simulation.nowNanos;
  }

  /** The time that is left for faults. */
  get untilHealNanos(): Nanos {
    return (this.options.healNanos ?? Number.POSITIVE_INFINITY) - this.simulation.nowNanos;
  }

  /** Returns the number of a new execution of a method. */
  nextCall(method: string): number {
    return (this.calls[method] = (ownOf(this.calls, method) ?? 0) + 1);
  }

  /** Notes a request, and returns its fault, if it has one. */
  faultAt(request: IssuedRequest): OperationFault | undefined {
    if (this.suspensions > 0) return undefined;
    if (this.options.records) this.requests.push(request);
    return this.options.faults.find((each) => isSamePoint(each, request));
  }

  /** Returns how long a request without a fault waits before it is sent. */
  delay(): number {
    return this.suspensions > 0 ? 0 : (this.options.delayOf?.() ?? 0);
  }

  /** Notes that a fault is injected now. `request` is the object that the program has yielded. */
  inject(fault: OperationFault, description: string, request: object, process: Address): void {
    // In checked mode, `fault` can be a draft that is revoked after the step.
    this.injected.push({ fault: { ...fault }, requestsBefore: this.requests.length });
    this.trace?.callOf(fault)?.fault(fault, description, request);
    this.options.onFault?.(fault, process);
  }
}

/** The state of a monitored program: `operation` is the number of its latest request. */
export interface MonitoredCall extends OperationPoint {
  operation: number;
  /** Set by an injected crash, which takes effect at the end of the step. */
  hasCrashed?: true;
}
