/** The trace of function code in the user's terms: calls, operations with their values, and faults. */

import type { Nanos } from "../../../sim/units.ts";
import { captureSite, type Site } from "../user-code/source-line.ts";
import type { OperationFault, OperationPoint } from "./faults.ts";
import { showArgument, showValue } from "./show-value.ts";

export type Outcome = { readonly value: unknown } | { readonly error: unknown };

/** Values are stored as text, because the program may change them later. */
/** An operation's name with the arguments of the calls in it, as in `db.table("users").get`. */
export interface ShownCall {
  readonly name: string;
  /** Whether the name also ends with the arguments of the last call. */
  readonly hasArguments?: true;
}

export interface TracedOperation {
  readonly kind: "operation";
  readonly name: string;
  shown?: ShownCall;
  readonly given: string;
  readonly site: Site;
  /** The stack traces that give a source line if `site` has only the frames of a library. */
  otherSites?: readonly Site[];
  /** Undefined while the operation has no result. */
  outcome: string | undefined;
  /** The same texts without the fields of handles, for the comparison of two runs. */
  data?: { readonly given: string; outcome?: string };
}

export type TraceEvent =
  | TracedOperation
  | { readonly kind: "note"; readonly text: string }
  | {
      readonly kind: "fault";
      readonly fault: OperationFault;
      readonly description: string;
      /** The user's operation that made the request. Undefined for a library's own bookkeeping. */
      readonly within: TracedOperation | undefined;
    };

export interface TraceEntry {
  readonly atNanos: Nanos;
  readonly call: TracedCall;
  readonly event: TraceEvent;
}

/** Bounds the memory and time that a long run spends on its trace. Faults are recorded even beyond it. */
const ENTRIES_MAX = 5_000;

/** With `keepsLatest`, this many entries before the first fault always stay. */
const LEAD_ENTRIES = 1_000;

type Steps = Generator<unknown, unknown, unknown>;

export class OperationTrace {
  readonly entries: TraceEntry[] = [];
  /** Whether entries were dropped because of the limit. */
  isCut = false;
  /** Whether a full trace drops its oldest entries, until it has a fault. A long run then shows its fault or its end. */
  keepsLatest = false;
  /** How many entries were dropped from the start. */
  dropped = 0;
  readonly clock: { readonly nowNanos: Nanos };
  /** The user's operation that made each request. */
  readonly owners = new WeakMap<object, TracedOperation>();
  /** Called before the async code of an execution starts, when the call has its `scope`. */
  onCodeStart: ((call: TracedCall) => void) | undefined;
  /** Called when the async code of an execution ends, and again when the execution itself ends. */
  onCodeEnd: ((call: TracedCall) => void) | undefined;
  private readonly calls = new Map<string, TracedCall>();

  constructor(clock: { readonly nowNanos: Nanos }) {
    this.clock = clock;
  }

  /** Starts the record of one execution. `request` is the number of the client request that caused it. */
  begin(method: string, number: number, request: number): TracedCall {
    const call = new TracedCall(this, method, number, request);
    this.calls.set(`${number} ${method}`, call);
    return call;
  }

  /** All executions so far, in the order of their starts. */
  get executions(): TracedCall[] {
    return [...this.calls.values()];
  }

  callOf({ method, call }: Omit<OperationPoint, "operation">): TracedCall | undefined {
    return this.calls.get(`${call} ${method}`);
  }

  hasRoom(): boolean {
    if (this.keepsLatest && this.entries.length >= ENTRIES_MAX) {
      const fault = this.entries.findIndex(({ event }) => event.kind === "fault");
      this.keepsLatest = fault < 0;
      const count = (fault < 0 ? this.entries.length : fault) - LEAD_ENTRIES;
      this.dropped += this.entries.splice(0, Math.max(0, count)).length;
    }
    this.isCut ||= this.entries.length >= ENTRIES_MAX;
    return !this.isCut;
  }
}

/** Returns a test for the calls that serve the same client request or workflow instance as a call with a fault. */
export function affectedByFaults({ entries }: OperationTrace): (call: TracedCall) => boolean {
  const faulted = entries.flatMap(({ call, event }) => (event.kind === "fault" ? call : []));
  return ({ request, instance }) =>
    faulted.some(
      (each) => each.request === request || (instance !== undefined && each.instance === instance),
    );
}

/** One execution of a method. */
export class TracedCall {
  readonly method: string;
  readonly number: number;
  readonly request: number;
  /** The ID of the workflow instance, which all its executions share. */
  instance: number | undefined;
  /** The operation that made the latest request, unless the clock has been read since. */
  lastOwner: TracedOperation | undefined;
  /** Has the number of the execution's latest request. The worker keeps updating this object. */
  latest: OperationPoint | undefined;
  /** The stack trace of the latest operation. It is undefined if the trace was full. */
  latestSite: Site | undefined;
  /** The steps that a workflow has begun. Undefined in a callee that is part of a transaction. */
  steps: number | undefined;
  /** The address of the process that runs it. */
  process: number | undefined;
  /** An execution has `died` if a crash or a failed operation has ended it. Only a test notes the crashes. */
  status: "running" | "completed" | "died" = "running";
  /** Whether it has completed without an error. */
  hasReturned = false;
  /** The `Scope` of an async function. */
  scope: object | undefined;
  readonly endListeners: Set<() => void> = new Set();
  readonly trace: OperationTrace;

  constructor(trace: OperationTrace, method: string, number: number, request: number) {
    this.trace = trace;
    this.method = method;
    this.number = number;
    this.request = request;
  }

  end(status: "completed" | "died"): void {
    this.status = status;
    for (const listener of this.endListeners) listener();
    this.endCode();
  }

  endCode(): void {
    this.trace.onCodeEnd?.(this);
  }

  note(text: () => string): void {
    if (this.trace.hasRoom()) this.add({ kind: "note", text: text() });
  }

  fault(fault: OperationFault, description: string, request: object): void {
    this.add({ kind: "fault", fault, description, within: this.trace.owners.get(request) });
  }

  /** Records that the user's code calls an operation now. Returns undefined if the trace is full. */
  operation(name: string, given: readonly unknown[], site?: Site): TracedOperation | undefined {
    this.latestSite = undefined;
    if (!this.trace.hasRoom()) return undefined;
    const shown = given.map(showArgument).join(", ");
    const operation = {
      kind: "operation",
      name,
      given: shown,
      site: site ?? captureSite(),
      outcome: undefined,
    } as const;
    this.latestSite = operation.site;
    this.add(operation);
    return operation;
  }

  /** Runs an operation's steps, and records which requests they make and how they end. */
  *follow(operation: TracedOperation, steps: Steps): Steps {
    try {
      for (let step = steps.next(); ; step = steps.next(yield step.value)) {
        if (step.done === true) {
          operation.outcome = showOutcome({ value: step.value });
          return step.value;
        }
        const { requests = [step.value] } = step.value as { readonly requests?: readonly object[] };
        for (const each of requests as readonly object[]) this.attribute(each, operation);
      }
    } catch (error) {
      operation.outcome = showOutcome({ error });
      throw error;
    }
  }

  /** The requests of a transaction's body also pass through the transaction, so the first owner counts. */
  attribute(request: object, operation: TracedOperation): void {
    if (!this.trace.owners.has(request)) this.trace.owners.set(request, operation);
  }

  private add(event: TraceEvent): void {
    this.trace.entries.push({ atNanos: this.trace.clock.nowNanos, call: this, event });
  }
}

export function showOutcome(outcome: Outcome): string {
  if ("error" in outcome) return `throws ${showValue(outcome.error)}`;
  return showValue(outcome.value);
}

/** The call whose code is running, if it is traced. Only the trace depends on this state, so steps stay pure. */
let running: TracedCall | undefined;

export const tracedCall = (): TracedCall | undefined => running;

export function whileTracing<Value>(call: TracedCall | undefined, code: () => Value): Value {
  const outer = running;
  running = call;
  try {
    return code();
  } finally {
    running = outer;
  }
}
