/**
 * Collects the critical paths of a run's operations compactly: piece names are interned, and each path stores
 * only indices and durations.
 */

import type { Phases } from "../../models/system/phases.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { followPath, type Part, type Piece } from "../../sim/trace/critical-path.ts";
import type { TracedOperation } from "../../sim/trace/records.ts";
import type { CausalDependencyOf } from "../../sim/trace/search.ts";
import type { Tracer } from "../../sim/trace/tracer.ts";
import type { Nanos } from "../../sim/units.ts";
import { RESOURCES, type Resource } from "./explanation.ts";

/** A simulation and its model's phase names. */
export interface PhasedRun {
  readonly simulation: Simulation;
  readonly phases: Phases;
}

/** A run that can also group stations into pools. */
interface PooledRun extends PhasedRun {
  /** Returns the name of the pool that a station belongs to, or undefined if it has none. */
  poolOf?(station: string, role: string): string | undefined;
}

/** The display name of a piece of a critical path. */
export interface PieceName {
  readonly phase: string;
  readonly resource: Resource;
  readonly place: string;
}

export interface CollectedPath {
  readonly latencyNanos: Nanos;
  readonly complete: boolean;
  /** Parallel arrays: each piece's index in `PathCollector.names`, and its duration. */
  readonly names: readonly number[];
  readonly nanos: readonly Nanos[];
}

/** Above this number, every second path is dropped and the sampling rate is halved. */
const PATHS_MAX = 60_000;

const RESOURCE_OF = new Map<Part, Resource>(
  (Object.entries(RESOURCES) as [Resource, readonly Part[]][]).flatMap(([resource, parts]) =>
    parts.map((part): [Part, Resource] => [part, resource]),
  ),
);

/** Returns the model's causal dependencies: the steps that resume work which an earlier input started. */
export function causalDependenciesOf({ simulation, phases }: PhasedRun): CausalDependencyOf {
  return (process, kind, name) => phases.dependencyOf(simulation.processes[process]!.role, kind, name);
}

/** Collects the critical paths of one operation's successful completions from `fromNanos` on. */
export class PathCollector {
  readonly names: PieceName[] = [];
  paths: CollectedPath[] = [];
  completed = 0;
  /** The number of successful completions of every operation, by name. */
  readonly counts = new Map<string, number>();
  private readonly running: PooledRun;
  private readonly operation: string;
  private readonly fromNanos: Nanos;
  private readonly takesUp: CausalDependencyOf;
  private readonly nameIndex = new Map<string, number>();
  private every = 1;

  constructor(running: PooledRun, operation: string, fromNanos: Nanos) {
    this.running = running;
    this.operation = operation;
    this.fromNanos = fromNanos;
    this.takesUp = causalDependenciesOf(running);
  }

  take(tracer: Tracer, operation: TracedOperation): void {
    const { name, outcome, startNanos, endNanos } = operation;
    if (outcome !== "ok" || endNanos < this.fromNanos) return;
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
    if (name !== this.operation) return;
    if (this.completed++ % this.every !== 0) return;
    const { pieces, complete } = followPath(tracer, operation, this.takesUp);
    this.paths.push({
      latencyNanos: endNanos - startNanos,
      complete,
      names: pieces.map((piece) => this.indexOf(tracer, piece)),
      nanos: pieces.map(({ fromNanos, toNanos }) => toNanos - fromNanos),
    });
    if (this.paths.length > PATHS_MAX) {
      this.paths = this.paths.filter((_, i) => i % 2 === 0);
      this.every *= 2;
    }
  }

  private indexOf(tracer: Tracer, piece: Piece): number {
    const name = this.nameOf(tracer, piece);
    const key = `${name.phase}\n${name.resource}\n${name.place}`;
    let index = this.nameIndex.get(key);
    if (index === undefined) {
      index = this.names.push(name) - 1;
      this.nameIndex.set(key, index);
    }
    return index;
  }

  private nameOf(tracer: Tracer, piece: Piece): PieceName {
    const { input, part } = piece;
    return {
      phase: phaseOf(this.running, tracer, piece),
      resource: RESOURCE_OF.get(part)!,
      place: input === 0 ? "unknown" : placeOf(this.running, tracer, input, part),
    };
  }
}

/** Returns the model's phase name for a piece. */
export function phaseOf({ simulation, phases }: PhasedRun, tracer: Tracer, piece: Piece): string {
  const { input, part, waiting } = piece;
  if (input === 0) return phases.phaseOf("", "message", "", part);
  const { role } = simulation.processes[tracer.processOf(input)]!;
  const waits = tracer.has(waiting) ? tracer.nameOf(waiting) : undefined;
  return phases.phaseOf(role, tracer.kindOf(input), tracer.nameOf(input), part, waits);
}

/** Returns where a piece's time was spent: a station, a process, or the link between two processes. */
function placeOf(running: PooledRun, tracer: Tracer, input: number, part: Part): string {
  const { processes } = running.simulation;
  const process = tracer.processOf(input);
  const to = processes[process]!;
  switch (part) {
    case "nicQueue":
    case "transmission":
      return `${processes[tracer.fromOf(input)]!.host.name}/nic out`;
    case "receiverQueue":
      return `${to.host.name}/nic in`;
    case "propagation":
    case "faultDelay":
    case "order": {
      const from = tracer.fromOf(input);
      return from === process
        ? nameOf(running, process)
        : `${nameOf(running, from)} to ${nameOf(running, process)}`;
    }
    case "core":
      return `${to.host.name}/cores`;
    case "sync":
    case "diskRead":
      return `${to.host.name}/disk`;
    case "begin":
    case "late":
      return nameOf(running, tracer.kindOf(input) === "message" ? tracer.fromOf(input) : process);
    default:
      return nameOf(running, process);
  }
}

/** Returns the name of a process, or of its pool if it belongs to one. */
export function nameOf(
  { simulation, poolOf }: Pick<PooledRun, "simulation" | "poolOf">,
  process: number,
): string {
  const { name, role, pools } = simulation.processes[process]! satisfies Simulation["processes"][number];
  return poolOf?.(`${name}/${pools[0]!.name}`, role) ?? name;
}
