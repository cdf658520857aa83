/**
 * Builds the data of a space-time diagram, for an interval of a run or for one operation and everything that
 * it caused (docs/guides/reports.md).
 */

import type { OperationId, TimerName } from "../../sim/machine.ts";
import type { InputKind } from "../../sim/trace/records.ts";
import type { Nanos } from "../../sim/units.ts";
import { suggestion } from "../format/problems.ts";
import { ExplanationError } from "./explanation.ts";
import type { SampledOperation, Trace, TraceStep } from "./trace.ts";

/** Selects the content of a diagram. Times count from the start of the warm-up. */
export interface DiagramRequest {
  /** Either an interval, or the operation of that name whose latency is nearest to the percentile. */
  readonly of:
    | { readonly fromNanos: Nanos; readonly untilNanos: Nanos }
    | { readonly operation: string; readonly percentile: number };
  /** Name patterns of the processes to show, with `*` as a wildcard. Empty shows all. */
  readonly nodes: readonly string[];
}

export interface SpaceTimeMessage {
  readonly kind: string;
  /** Indices into `nodes`. */
  readonly from: number;
  readonly to: number;
  readonly sentNanos: Nanos;
  /** Null if the message was lost. */
  readonly arrivedNanos: Nanos | null;
  /** Whether the message is on the critical path of the selected operation. */
  readonly onPath: boolean;
}

/** Time that a process spent on an input. */
export interface SpaceTimeStep {
  readonly node: number;
  /** The message or timer that was processed. */
  readonly input: string;
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
  readonly onPath: boolean;
}

/** A space-time diagram: the messages between processes during an interval or one operation. */
export interface SpaceTime {
  readonly format: "bokisim-space-time-1";
  readonly bokisimVersion: string;
  readonly scenario: string;
  readonly file: string;
  readonly variant: string;
  readonly seed: number;
  readonly digest: string;
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
  /** The selected operation, or null if an interval was selected. */
  readonly operation: {
    readonly name: string;
    readonly percentile: number;
    readonly latencyNanos: Nanos;
  } | null;
  /** Process names, from top to bottom. */
  readonly nodes: readonly string[];
  readonly messages: readonly SpaceTimeMessage[];
  readonly steps: readonly SpaceTimeStep[];
  readonly operations: readonly {
    readonly name: string;
    readonly node: number;
    readonly fromNanos: Nanos;
    readonly untilNanos: Nanos;
    /** `open` if the operation was still pending when the run ended. */
    readonly outcome: string;
    /** Whether the operation is involved in an invariant violation. */
    readonly broken: boolean;
  }[];
  /** Notable events, such as an invariant violation or a view change. */
  readonly marks: readonly { readonly name: string; readonly atNanos: Nanos; readonly broken: boolean }[];
  readonly faults: readonly {
    readonly fault: string;
    readonly node: number;
    readonly fromNanos: Nanos;
    /** Clipped to the end of the diagram. */
    readonly untilNanos: Nanos;
  }[];
}

/** More messages make a diagram unreadable. */
export const MESSAGES_MAX = 400;
const NODES_MAX = 40;

/** @internal */
export type Diagram = Omit<
  SpaceTime,
  "format" | "bokisimVersion" | "scenario" | "file" | "variant" | "seed" | "digest"
>;

/** The trace data that a diagram is built from. */
interface Traced
  extends Pick<Trace, "processes" | "steps" | "faults" | "fromNanos" | "untilNanos" | "operations"> {
  /** The operations that were still pending when the run ended. */
  readonly open?: readonly OpenOperation[];
  /** The operations that are involved in an invariant violation. */
  readonly broken?: ReadonlySet<OperationId>;
}

/** @internal */
export type OpenOperation = Pick<SampledOperation, "operation" | "name" | "process" | "startNanos">;

/**
 * Builds the diagram of a trace. Throws `ExplanationError` if the request selects nothing or too much.
 * @internal
 */
export function diagramOf(trace: Traced, { of, nodes: patterns }: DiagramRequest): Diagram {
  const one = "operation" in of ? chosen(trace, of) : undefined;
  const [fromNanos, untilNanos] =
    one === undefined ? [trace.fromNanos, trace.untilNanos] : [one.startNanos, one.endNanos];
  const path = new Set(one?.path ?? []);
  const isWanted = matcher(
    patterns,
    trace.processes.map(({ name }) => name),
  );
  const wanted = (address: number): boolean => isWanted[address]!;
  const during = (step: TraceStep): boolean => {
    const { sent, ended, arrived } = step.nanos;
    return (sent ?? arrived ?? 0) < untilNanos && (ended ?? arrived ?? Infinity) > fromNanos;
  };
  const inputs = (one?.steps ?? trace.steps).filter(during);
  const sent = inputs.filter(
    ({ kind, from, process }) => kind === "message" && wanted(from) && wanted(process),
  );
  if (sent.length > MESSAGES_MAX) {
    throw new ExplanationError(
      `${sent.length} messages are more than the ${MESSAGES_MAX} that a diagram can show: ${one === undefined ? "choose a shorter interval, or" : "select"} fewer processes (--nodes)`,
    );
  }
  const taken = inputs.filter(({ process, nanos }) => wanted(process) && nanos.onCore !== undefined);
  const shown = new Set([
    ...(one === undefined ? [] : [one.process]),
    ...sent.flatMap(({ from, process }) => [from, process]),
    ...(one === undefined ? taken.map(({ process }) => process) : []),
  ]);
  // For an operation, processes appear in the order in which it reached them. For an interval, they appear in
  // deployment order.
  const order = one === undefined ? [...shown].sort((a, b) => a - b) : [...shown];
  if (order.length > NODES_MAX) {
    throw new ExplanationError(
      `${order.length} processes are more than the ${NODES_MAX} that a diagram can show: choose some with --nodes`,
    );
  }
  const indices = new Map(order.map((address, place) => [address, place]));
  const named = new Map(trace.processes.map(({ name }, address) => [name, address]));
  return {
    fromNanos,
    untilNanos,
    operation:
      one === undefined || !("operation" in of)
        ? null
        : { name: one.name, percentile: of.percentile, latencyNanos: one.endNanos - one.startNanos },
    nodes: order.map((address) => trace.processes[address]!.name),
    messages: sent.map(({ id, name, from, process, nanos }) => ({
      kind: String(name),
      from: indices.get(from)!,
      to: indices.get(process)!,
      sentNanos: nanos.sent!,
      arrivedNanos: nanos.arrived ?? null,
      onPath: path.has(id),
    })),
    steps: taken.flatMap(({ id, kind, name, process, nanos }) => {
      const node = indices.get(process);
      if (node === undefined) return [];
      const { onCore, ended = onCore } = nanos;
      return [
        { node, input: inputName(kind, name), fromNanos: onCore!, untilNanos: ended!, onPath: path.has(id) },
      ];
    }),
    operations: [
      ...(one === undefined ? trace.operations : [one]),
      ...(trace.open ?? []).map((open) => ({ ...open, endNanos: untilNanos, outcome: "open" })),
    ].flatMap((operation) => {
      const node = indices.get(operation.process);
      if (node === undefined || operation.startNanos >= untilNanos || operation.endNanos <= fromNanos)
        return [];
      const { name, startNanos, endNanos, outcome } = operation;
      const broken = trace.broken?.has(operation.operation) === true;
      return [{ name, node, fromNanos: startNanos, untilNanos: endNanos, outcome, broken }];
    }),
    marks: [],
    faults: trace.faults.flatMap(({ fault, struck, fromNanos: begins, untilNanos: ends = Infinity }) =>
      begins >= untilNanos || ends <= fromNanos
        ? []
        : struck.flatMap((name) => {
            const node = indices.get(named.get(name) ?? -1);
            return node === undefined
              ? []
              : [
                  {
                    fault,
                    node,
                    fromNanos: Math.max(begins, fromNanos),
                    untilNanos: Math.min(ends, untilNanos),
                  },
                ];
          }),
    ),
  };
}

/** State machines that need many timers of one kind identify them by number. */
const inputName = (kind: InputKind, name: TimerName): string =>
  typeof name === "number" ? `timer ${name}` : kind === "message" ? name : `${kind} ${name}`;

/** Returns the traced operation whose latency is nearest to the percentile. */
function chosen(
  { operations }: Traced,
  { operation, percentile }: { readonly operation: string; readonly percentile: number },
): SampledOperation {
  const latency = ({ startNanos, endNanos }: SampledOperation): number => endNanos - startNanos;
  const candidates = operations
    .filter(({ name, complete, outcome }) => name === operation && complete && outcome === "ok")
    .sort((a, b) => latency(a) - latency(b));
  if (candidates.length === 0) {
    const names = [...new Set(operations.map(({ name }) => name))];
    throw new ExplanationError(
      `no operation ${operation} with a complete trace finished after the warm-up${suggestion(operation, names, "there are")}`,
    );
  }
  return candidates[Math.min(candidates.length - 1, Math.floor((percentile / 100) * candidates.length))]!;
}

/** Returns, for each address, whether a pattern matches its name. Throws if a pattern matches no process. */
function matcher(patterns: readonly string[], names: readonly string[]): boolean[] {
  if (patterns.length === 0) return names.map(() => true);
  const matching = patterns.map((pattern) => {
    const form = new RegExp(`^${pattern.split("*").map(RegExp.escape).join(".*")}$`);
    const fits = names.map((name) => form.test(name));
    if (!fits.includes(true)) {
      throw new ExplanationError(`no process is named ${pattern}${suggestion(pattern, names, "there are")}`);
    }
    return fits;
  });
  return names.map((_, address) => matching.some((fits) => fits[address]));
}
