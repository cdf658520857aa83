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

/** Lets `bokisim/testing` take part in the steps of its run, which always uses fast mode. */
export interface TestHooks {
  /** Whether the restarter may re-execute an unfinished workflow instance, which serves this client request. */
  isLost(instance: number, request: number): boolean;
  /** Called when a failed operation ends an execution. */
  onDeath(): void;
  /** Returns the index of the engine that gets the gateway's next call, or undefined for the usual one. */
  pickEngine(engines: readonly Address[]): number | undefined;
  /** Returns the time after which a request to a service fails, or undefined if that service is up. */
  timeoutOf(service: string): Nanos | undefined;
  /** Whether a request to a service would fail now. Unlike `timeoutOf`, this counts no failure. */
  isDown(service: string): boolean;
  /** Called with each question that user code sends to a store. */
  onAsk(store: string, command: string, question: unknown): void;
}

export interface MonitorOptions {
  readonly test?: TestHooks;
  readonly faults: readonly OperationFault[];
  /** Whether to keep the list of requests and the trace. Both grow with the run. Needs fast mode. */
  readonly records: boolean;
  /** Returns how long to hold back a request that has no fault, to vary the interleaving. Default: 0. */
  readonly delayOf?: ((point: OperationPoint | undefined) => number) | undefined;
  /** The simulation time after which no fault is injected, and at which stalls end. Default: never. */
  readonly healNanos?: Nanos;
  /** Called when a fault is injected, with the process that runs the function. It must crash the nodes. */
  readonly onFault?: (fault: OperationFault, process: Address, request: object) => void;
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
  /** The functions that send late requests, each in the step of a timer that has its index. */
  readonly lateRequests: ((out: object) => void)[] = [];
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

  get test(): TestHooks | undefined {
    return this.options.test;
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
    if (this.suspensions === 0 && this.options.records) this.requests.push(request);
    return this.plannedAt(request);
  }

  /** Returns the fault that a request would get now. */
  plannedAt(point: OperationPoint): OperationFault | undefined {
    if (this.suspensions > 0) return undefined;
    return this.options.faults.find((each) => each.kind !== "lag" && isSamePoint(each, point));
  }

  /** A lag leaves its request alone, so the request can have another fault too. */
  lagAt(point: OperationPoint): OperationFault | undefined {
    if (this.suspensions > 0) return undefined;
    return this.options.faults.find((each) => each.kind === "lag" && isSamePoint(each, point));
  }

  /** Returns how long a request without a fault waits before it is sent. */
  delay(point?: OperationPoint): number {
    return this.suspensions > 0 ? 0 : (this.options.delayOf?.(point) ?? 0);
  }

  /** Notes that a fault is injected now. `request` is the object that the program has yielded. */
  inject(fault: OperationFault, description: string, request: object, process: Address): void {
    // In checked mode, `fault` can be a draft that is revoked after the step.
    this.injected.push({ fault: { ...fault }, requestsBefore: this.requests.length });
    this.trace?.callOf(fault)?.fault(fault, description, request);
    this.options.onFault?.(fault, process, request);
  }
}

export const testHooksOf = ({
  interceptor,
}: {
  readonly interceptor?: object | undefined;
}): TestHooks | undefined => (interceptor as OperationMonitor | undefined)?.test;

/** The state of a monitored program: `operation` is the number of its latest request. */
export interface MonitoredCall extends OperationPoint {
  operation: number;
  /** Set by an injected crash, which takes effect at the end of the step. */
  hasCrashed?: true;
}
