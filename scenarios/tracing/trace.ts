/**
 * Records a trace of a run as plain data, for diagrams and export. A trace has either every step in a time
 * window, or a sample of operations with the steps that they caused. Its size is bounded regardless of the
 * run's length.
 */

import type { DescribeCall } from "../../models/system/run/call-messages.ts";
import type { FaultPeriod } from "../../sim/faults/fault.ts";
import type { OperationId, Outcome } from "../../sim/machine.ts";
import { followPath } from "../../sim/trace/critical-path.ts";
import type { InputId, Moment, TracedInput, TracedOperation } from "../../sim/trace/records.ts";
import type { Tracer } from "../../sim/trace/tracer.ts";
import type { Nanos } from "../../sim/units.ts";
import { CallLog, type CallSpan } from "./call-spans.ts";
import { causalDependenciesOf, type PhasedRun, phaseOf } from "./paths.ts";

/** Selects the content of a trace. Times count from the start of the warm-up. */
export interface TraceRequest {
  /**
   * `steps` records every step in the window, up to a limit. `operations` samples operations across the whole
   * window.
   */
  readonly of: "steps" | "operations";
  /** Undefined selects the whole measured period. */
  readonly window: { readonly fromNanos: Nanos; readonly untilNanos: Nanos } | undefined;
  /** The maximum number of operations, or the fraction to sample (at most `OPERATIONS_MAX`). */
  readonly sample: { readonly operations: number } | { readonly share: number };
}

export interface TracedProcess {
  readonly name: string;
  readonly role: string;
  readonly host: string;
  /** The name and thread count of each of the process's stations, indexed by `TracedInput.thread`. */
  readonly stations: readonly { readonly name: string; readonly threads: number }[];
}

/** An input and the step that processed it. Times count from the start of the warm-up. */
export type TraceStep = TracedInput;

export interface SampledOperation {
  readonly operation: OperationId;
  readonly name: string;
  /** Index into `Trace.processes`. */
  readonly process: number;
  readonly startNanos: Nanos;
  readonly endNanos: Nanos;
  readonly outcome: Outcome;
  readonly begunBy: InputId;
  readonly completedBy: InputId;
  /**
   * The inputs on the critical path, in time order. If the path is complete, it starts with the input that
   * began the operation.
   */
  readonly path: readonly InputId[];
  readonly complete: boolean;
  /** Nanoseconds by phase; their sum is the latency. */
  readonly phases: Readonly<Record<string, Nanos>>;
  /**
   * In a trace of operations: the inputs on the critical path and the steps that the operation caused before
   * it ended, oldest first. At most `OPERATION_STEPS_MAX` are kept, with priority for the critical path.
   */
  readonly steps: readonly TraceStep[];
  /** In a trace of operations, for a request of an application: its calls. */
  readonly calls?: readonly CallSpan[];
}

export interface Trace {
  readonly of: TraceRequest["of"];
  readonly scenario: string;
  readonly seed: number;
  readonly warmupNanos: Nanos;
  /** The recorded interval. It ends early if the step limit was reached. */
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
  readonly cutShort: boolean;
  readonly processes: readonly TracedProcess[];
  /**
   * In a trace of steps: every input, in the order sent. A lost message has no `arrived`. A message that
   * reached a crashed process or is still queued has no `onCore`.
   */
  readonly steps: readonly TraceStep[];
  /** In order of completion. */
  readonly operations: readonly SampledOperation[];
  readonly faults: readonly (Pick<FaultPeriod, "struck" | "fromNanos" | "untilNanos"> & {
    readonly fault: string;
  })[];
}

/** The step limit. Trace viewers slow down beyond it, and the file is about 20 MB. */
const STEPS_MAX = 2 ** 16;
/** The limit on sampled operations, whatever fraction is requested. */
export const OPERATIONS_MAX = 2_000;
/** The limit on steps per sampled operation. */
const OPERATION_STEPS_MAX = 1_000;
/** The size of the tracer's buffer, which limits how far back a critical path can be followed. */
const RECORDS_MAX = 2 ** 19;

/** The running system to trace, from a scenario or a case. @internal */
export interface TracedSystem extends PhasedRun {
  /** The duration of start-up. Times in the trace count from its end. */
  readonly startUpNanos: Nanos;
  readonly describeCall?: DescribeCall;
}

/** The metadata of a trace. @internal */
export interface TracedRun {
  readonly name: string;
  readonly warmupNanos: Nanos;
  readonly durationNanos: Nanos;
  readonly labelOf: (period: FaultPeriod) => string;
}

/** @internal */
export interface TraceRecorder {
  readonly attach: (running: TracedSystem, periods: readonly FaultPeriod[]) => void;
  /** To be called once, after the run. */
  readonly trace: () => Trace;
}

/** @internal */
export function traceRecorder(run: TracedRun, seed: number, request: TraceRequest): TraceRecorder {
  const { of } = request;
  const { warmupNanos, durationNanos } = run;
  const window = request.window ?? { fromNanos: warmupNanos, untilNanos: warmupNanos + durationNanos };
  const share = "share" in request.sample ? request.sample.share : 1;
  const operationsMax = "share" in request.sample ? OPERATIONS_MAX : request.sample.operations;
  let sampled: SampledOperation[] = [];
  let every = Math.max(1, Math.round(1 / share));
  // Sample each operation name separately. A request completes twice, under two names, and a shared counter
  // would always skip one of them.
  const completed = new Map<string, number>();
  let running: TracedSystem | undefined;
  let tracer: Tracer | undefined;
  let callLog: CallLog | undefined;
  let periods: readonly FaultPeriod[] = [];

  const take = (operation: TracedOperation): void => {
    const before = completed.get(operation.name) ?? 0;
    completed.set(operation.name, before + 1);
    if (before % every !== 0) return;
    const sample = sampleOf(running!, tracer!, operation, of === "operations");
    const calls = callLog?.spansOf(tracer!, operation, running!.startUpNanos);
    sampled.push(calls === undefined ? sample : { ...sample, calls });
    if (sampled.length <= operationsMax) return;
    const indices = new Map<string, number>();
    sampled = sampled.filter(({ name }) => {
      const place = indices.get(name) ?? 0;
      indices.set(name, place + 1);
      return place % 2 === 0;
    });
    every *= 2;
  };

  return {
    attach(its, faultPeriods) {
      running = its;
      periods = faultPeriods;
      const { simulation, startUpNanos, phases, describeCall } = its;
      if (of === "operations" && describeCall !== undefined) callLog = new CallLog(describeCall, RECORDS_MAX);
      tracer = simulation.trace({
        fromNanos: startUpNanos + window.fromNanos,
        untilNanos: startUpNanos + window.untilNanos,
        keyOf: phases.keyOf,
        onOperation: take,
        onMessage: callLog?.add.bind(callLog),
        ...(of === "steps" ? { recordsMax: STEPS_MAX, untilFull: true } : { recordsMax: RECORDS_MAX }),
      });
    },
    trace() {
      const { startUpNanos, simulation } = running!;
      const cutShort = of === "steps" && tracer!.isFull;
      const steps = of === "steps" ? stepsOf(tracer!, startUpNanos, simulation.nowNanos) : [];
      const last = steps.reduce((end, { nanos }) => Math.max(end, nanos.sent ?? 0), 0);
      const endNanos = Math.min(window.untilNanos, simulation.nowNanos - startUpNanos);
      return {
        of,
        scenario: run.name,
        seed,
        warmupNanos,
        fromNanos: window.fromNanos,
        untilNanos: cutShort ? last : endNanos,
        cutShort,
        processes: processesOf(running!),
        steps,
        operations: sampled,
        faults: periods.map((period) => ({
          fault: run.labelOf(period),
          struck: period.struck,
          fromNanos: period.fromNanos - startUpNanos,
          untilNanos: period.untilNanos === undefined ? undefined : period.untilNanos - startUpNanos,
        })),
      };
    },
  };
}

/** @internal */
export function processesOf({ simulation }: Pick<PhasedRun, "simulation">): TracedProcess[] {
  return simulation.processes.map(({ name, role, host, pools }) => ({
    name,
    role,
    host: host.name,
    stations: pools.flatMap((pool) =>
      pool.shared === true
        ? [{ name: pool.name, threads: pool.threads }]
        : Array.from({ length: pool.threads }, (_, i) => ({
            name: pool.threads === 1 ? pool.name : `${pool.name} ${i + 1}`,
            threads: 1,
          })),
    ),
  }));
}

/** Returns the recorded steps, without cancelled timers and messages that are still in flight. @internal */
export function stepsOf(tracer: Tracer, startUpNanos: Nanos, nowNanos: Nanos): TraceStep[] {
  const steps: TraceStep[] = [];
  for (const input of tracer.inputs()) {
    const { onCore, arrived } = input.nanos;
    const isThere = input.kind === "message" && arrived !== undefined && arrived <= nowNanos;
    if (onCore !== undefined || arrived === undefined || isThere) steps.push(since(input, startUpNanos));
  }
  return steps;
}

function since(input: TracedInput, startUpNanos: Nanos): TraceStep {
  const nanos = Object.fromEntries(
    Object.entries(input.nanos).map(([moment, at]) => [
      moment,
      at === undefined ? undefined : at - startUpNanos,
    ]),
  ) as Record<Moment, Nanos | undefined>;
  return { ...input, nanos };
}

function sampleOf(
  running: TracedSystem,
  tracer: Tracer,
  traced: TracedOperation,
  withSteps: boolean,
): SampledOperation {
  const { startUpNanos } = running;
  const { operation, name, process, startNanos, endNanos, outcome, begunBy, completedBy } = traced;
  const { pieces, complete } = followPath(tracer, traced, causalDependenciesOf(running));
  const byPhase: Record<string, Nanos> = {};
  for (const piece of pieces) {
    const phase = phaseOf(running, tracer, piece);
    byPhase[phase] = (byPhase[phase] ?? 0) + piece.toNanos - piece.fromNanos;
  }
  const path = [...new Set([...(complete ? [begunBy] : []), ...pieces.map(({ input }) => input)])].filter(
    (id) => id !== 0,
  );
  return {
    operation,
    name,
    process,
    outcome,
    begunBy,
    completedBy,
    path,
    complete,
    phases: byPhase,
    startNanos: startNanos - startUpNanos,
    endNanos: endNanos - startUpNanos,
    steps: withSteps ? causedBy(tracer, traced, path).map((id) => since(tracer.input(id), startUpNanos)) : [],
  };
}

/** Returns the inputs on the critical path, plus those caused so far by the step that began the operation. */
function causedBy(
  tracer: Tracer,
  { begunBy, endNanos }: TracedOperation,
  path: readonly InputId[],
): InputId[] {
  const caused = new Set<InputId>([begunBy]);
  const taken: InputId[] = [];
  for (let id = Math.max(begunBy + 1, tracer.oldest); id <= tracer.count; id++) {
    if (!caused.has(tracer.causeOf(id))) continue;
    caused.add(id);
    const { onCore } = tracer.input(id).nanos;
    if (onCore !== undefined && onCore < endNanos) taken.push(id);
  }
  const onPath = path.filter((id) => id !== begunBy);
  const others = taken
    .filter((id) => !path.includes(id))
    .slice(0, Math.max(0, OPERATION_STEPS_MAX - onPath.length));
  return [...onPath, ...others].slice(0, OPERATION_STEPS_MAX).sort((a, b) => a - b);
}
