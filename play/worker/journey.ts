/** Converts an operation's critical path into legs that the cluster picture can animate. */

import type { Traceable } from "../../experiments/replication/build.ts";
import { causalDependenciesOf, phaseOf } from "../../scenarios/tracing/paths.ts";
import { followPath, type Part } from "../../sim/trace/critical-path.ts";
import type { TracedOperation } from "../../sim/trace/records.ts";
import type { Tracer } from "../../sim/trace/tracer.ts";
import type { Journey } from "../protocol.ts";
import type { Topology } from "../topology.ts";

const IN_TRANSIT: ReadonlySet<Part> = new Set<Part>([
  "nicQueue",
  "transmission",
  "propagation",
  "faultDelay",
  "receiverQueue",
  "order",
]);

/** Returns an operation's critical path. Call it on completion, before the tracer overwrites the records. */
export function journeyOf(
  running: Traceable,
  { nodeOf }: Topology,
  tracer: Tracer,
  operation: TracedOperation,
): Journey {
  const { startUpNanos } = running;
  const legs: Journey["legs"][number][] = [];
  for (const piece of followPath(tracer, operation, causalDependenciesOf(running)).pieces) {
    const { input, part } = piece;
    const isAtOrigin = input === 0 || part === "begin" || part === "late" || part === "unknown";
    const to = nodeOf[isAtOrigin ? operation.process : tracer.processOf(input)]!;
    const from = IN_TRANSIT.has(part) ? (nodeOf[tracer.fromOf(input)] ?? to) : to;
    const phase = phaseOf(running, tracer, piece);
    const last = legs.at(-1);
    const continues = last?.phase === phase && last.from === from && last.to === to;
    const fromNanos = continues ? legs.pop()!.fromNanos : piece.fromNanos - startUpNanos;
    legs.push({ phase, from, to, fromNanos, untilNanos: piece.toNanos - startUpNanos });
  }
  return {
    operation: operation.name,
    startNanos: operation.startNanos - startUpNanos,
    endNanos: operation.endNanos - startUpNanos,
    legs,
  };
}
