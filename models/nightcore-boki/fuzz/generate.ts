/**
 * Generates the random parts of a case. The log and the runtime come from the generators of `boki` and
 * `nightcore`. This file adds the programs.
 */

import { tabulate } from "../../../sim/structures/short-arrays.ts";
import { MICROSECOND, MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import { LANGUAGES } from "../../applications/application.ts";
import type { LogOperation } from "../../boki/fuzz/case.ts";
import { drawLog, drawOperations, drawSwarm, type Swarm } from "../../boki/fuzz/generate.ts";
import { type Action, OBJECTS } from "../../libraries/objects/clients.ts";
import { WORKFLOW_OPERATIONS } from "../../libraries/workflows/fuzz-operations.ts";
import { PROGRAM_WORKFLOWS, type Program } from "../../libraries/workflows/fuzz-programs.ts";
import { drawBytes, drawPoolBounds, drawSettings } from "../../nightcore/fuzz/draw.ts";
import type { Draw } from "../../system/fuzz/draw.ts";
import type { Drawing } from "../../system/fuzz/fuzzing.ts";
import {
  type CombinedCase,
  type CombinedSettings,
  depthOf,
  flattened,
  isWorkflow,
  LIBRARY_LOGBOOK,
  type NestedCall,
  type Operation,
  PLAIN_TAGS,
  type ProgramLoad,
  QUEUE_SHARDS,
  WORKFLOW_NANOS,
} from "./case.ts";

const NODES_MAX = 4;
const DEPTH_MAX = 3;
/** Limits the size of a case, in the units of `workOf`, because a campaign works best with many small runs. */
const WORK = { least: 60, most: 300, ofWorkflowCrowd: 600 } as const;

/**
 * Some bugs of a library need many concurrent uses of one item. A crowded case uses only one library, and has
 * enough workers from the start.
 */
const CROWDED_PROBABILITY = 0.35;
const CROWDED_POOL = { minWorkers: 8, maxWorkers: 8 } as const;

export function drawParts(drawing: Drawing): Partial<CombinedCase> {
  const { streamOf, spanNanos, isFaulty, given } = drawing;
  const isCrowded = streamOf("crowd").chance(CROWDED_PROBABILITY);
  const requests = drawLoads(streamOf("loads"), spanNanos, isCrowded);
  const log = drawLog({
    ...drawing,
    // View changes must also happen while the last requests run.
    spanNanos: Math.max(...requests.map((load) => load.atNanos + lengthOf(load))),
    given: { limits: { nodesMax: NODES_MAX }, defects: given.defects ?? [] } as Drawing["given"],
  });
  const { spareEngines: _, ...population } = log.population!;
  const draw = streamOf("functions");
  const languages = draw.some(LANGUAGES, draw.between(1, LANGUAGES.length));
  return {
    defects: log.defects!,
    population,
    settings: {
      ...log.settings,
      ...drawRuntime(streamOf("runtime"), isFaulty),
      ...(log.defects!.length === 0 && drawCollection(streamOf("collection"), requests)),
      ...given.settings,
    },
    network: log.network!,
    functions: tabulate(Math.max(...requests.map(({ operations }) => depthOf(operations))), (i) => ({
      name: `f${i + 1}`,
      language: draw.pick(languages),
      ...(isCrowded ? CROWDED_POOL : drawPoolBounds(draw)),
      outputBytes: drawBytes(draw),
    })),
    workflowFunctions: {
      language: draw.pick(languages),
      ...(isCrowded ? CROWDED_POOL : { maxWorkers: draw.pick([1, 2, 4, 8]) }),
    },
    requests,
    reconfigurations: log.reconfigurations!,
    startUpNanos: log.startUpNanos!,
  };
}

function drawRuntime(draw: Draw, isFaulty: boolean): Partial<CombinedSettings> {
  const runtime = drawSettings(draw);
  const library = draw.chance(0.2) ? "beldi" : "bokiflow";
  // A restarter that is much faster than the workflows overloads them with duplicates.
  const workflowNanos = WORKFLOW_NANOS[library];
  return {
    ...runtime,
    // Only the timeout ends a call that the network has lost, so cases without one lose no call (risks.ts).
    ...(isFaulty && draw.chance(0.3) && { callTimeoutNanos: draw.spread(20 * MILLISECOND, SECOND) }),
    ...(draw.chance(0.2) && { membership: "connections" }),
    ...(library === "beldi" && { library, rowCapacity: draw.pick([1, 2, 1_000]) }),
    restartEveryNanos: draw.pick([0.5, 2, 5]) * workflowNanos,
    restartAfterNanos: draw.pick([0.1, 1, 3]) * workflowNanos,
  };
}

function drawCollection(draw: Draw, requests: readonly ProgramLoad[]): Partial<CombinedSettings> {
  const operations = requests.flatMap((load) => flattened(load.operations));
  const hasWorkflows = operations.some(isWorkflow);
  if (!(hasWorkflows || operations.some(({ op }) => op === "objects")) || !draw.chance(0.3)) return {};
  return {
    collectors: draw.between(1, 2),
    collectEvery: draw.pick(hasWorkflows ? [5, 20] : [1, 5]) * MILLISECOND,
  };
}

/** Estimates how long a load keeps the system busy, so that faults fall within that time. */
export function lengthOf({ count, gapNanos, operations }: ProgramLoad): Nanos {
  const nanos = flattened(operations).map((each) =>
    isWorkflow(each) ? WORKFLOW_NANOS.bokiflow : MILLISECOND,
  );
  return (count - 1) * gapNanos + nanos.reduce((sum, each) => sum + each, 0);
}

// ---- Programs ---------------------------------------------------------------------------------------------

const WEIGHTS = { plain: 6, workflow: 3, objects: 6, queue: 8, leases: 8, calls: 3, cpu: 1 } as const;
type Kind = keyof typeof WEIGHTS;
/** The probability that a case uses a kind besides its main one (swarm testing). */
const KIND_PROBABILITY = { calls: 0.7, others: 0.25 } as const;

/** The operation weights and parameters from which one case's programs are generated. */
interface Mix {
  readonly weights: Readonly<Record<Kind, number>>;
  readonly plain: Swarm;
  readonly workflows: readonly string[];
  readonly shards: number;
  readonly vacuumWeight: number;
  readonly restNanos: Nanos;
  readonly leaseNanos: Nanos;
}

function drawMix(draw: Draw, isCrowded: boolean): Mix {
  const kinds = Object.keys(WEIGHTS) as Kind[];
  const main = draw.weighted({
    plain: isCrowded ? 0 : 1,
    workflow: isCrowded ? 4 : 2,
    objects: 1,
    queue: 1,
    leases: 1,
  });
  const isUsed = (kind: Kind): boolean =>
    kind === main || (!isCrowded && draw.chance(KIND_PROBABILITY[kind === "calls" ? kind : "others"]));
  // Generated workflows use more of the API than the fixed ones, and contend only with each other.
  const isGenerated = draw.chance(isCrowded ? 0.8 : 0.4);
  const workflows = Object.keys(WORKFLOW_OPERATIONS).filter(
    (name) => Object.hasOwn(PROGRAM_WORKFLOWS, WORKFLOW_OPERATIONS[name]!.method) === isGenerated,
  );
  return {
    weights: Object.fromEntries(
      kinds.map((kind) => [kind, isUsed(kind) ? WEIGHTS[kind] : 0]),
    ) as Mix["weights"],
    plain: drawSwarm(draw, { logBooks: 2 }),
    workflows: draw.some(workflows, draw.pick([1, 1, 2, 3])),
    shards: draw.between(1, QUEUE_SHARDS),
    vacuumWeight: draw.pick([1, 6]),
    restNanos: draw.pick([0, 0, 2, 20]) * MILLISECOND,
    leaseNanos: draw.pick([1, 3, 10]) * MILLISECOND,
  };
}

/** Estimates the number of log operations. */
const workOf = (operations: readonly Operation[]): number =>
  flattened(operations).reduce((sum, each) => sum + (isWorkflow(each) ? 25 : 3), 0);

function drawLoads(draw: Draw, spanNanos: Nanos, isCrowded: boolean): ProgramLoad[] {
  const mix = drawMix(draw, isCrowded);
  const hasWorkflowCrowd = isCrowded && mix.weights.workflow > 0;
  const lengthMax = hasWorkflowCrowd ? 1 : draw.pick([2, 4, 8]);
  const loads: ProgramLoad[] = [];
  const total = hasWorkflowCrowd
    ? WORK.ofWorkflowCrowd
    : draw.between(isCrowded ? WORK.most : WORK.least, WORK.most);
  for (let left = total; left > 0;) {
    const isPlain = mix.weights.plain > 0 && draw.chance(0.4);
    const logBook = isPlain ? draw.between(1, mix.plain.logBooks) : LIBRARY_LOGBOOK;
    const operations = drawProgram(draw, mix, logBook, draw.between(1, lengthMax), 1);
    const work = Math.max(3, workOf(operations));
    const count = Math.min(Math.ceil(left / work), hasWorkflowCrowd ? 1 : draw.pick([1, 1, 2, 3, 5, 12]));
    left -= count * work;
    loads.push({
      atNanos: draw.between(0, Math.floor(spanNanos / MICROSECOND)) * MICROSECOND,
      count,
      gapNanos: count === 1 || draw.chance(0.35) ? 0 : draw.spread(20 * MICROSECOND, 10 * MILLISECOND),
      connections: draw.chance(0.2) ? 1 : count,
      inputBytes: drawBytes(draw),
      logBook,
      operations,
    });
  }
  return loads;
}

function drawProgram(draw: Draw, mix: Mix, logBook: number, length: number, depth: number): Operation[] {
  const { plain, calls, cpu } = mix.weights;
  const weights = {
    ...(logBook === LIBRARY_LOGBOOK ? mix.weights : { plain, cpu }),
    calls: depth < DEPTH_MAX ? calls : 0,
  } as Mix["weights"];
  const drawCall = (): NestedCall => ({
    inputBytes: drawBytes(draw),
    operations: drawProgram(draw, mix, logBook, draw.between(1, 3), depth + 1),
  });
  const drawOne = (): readonly Operation[] => {
    switch (draw.weighted(weights)) {
      case "plain": {
        const operations = drawOperations(draw, mix.plain, draw.between(1, 3), false) as Operation[];
        return logBook === LIBRARY_LOGBOOK ? operations.flatMap(besideLibraries) : operations;
      }
      case "workflow": {
        const { method, input } = WORKFLOW_OPERATIONS[draw.pick(mix.workflows)]!;
        const op = draw.chance(0.3) ? "workflowAsync" : "workflow";
        const drawn = input?.((n) => draw.between(0, n - 1));
        // A case has too few generated workflows to spread them over groups of tables.
        const grouped = Object.hasOwn(PROGRAM_WORKFLOWS, method)
          ? { ...(drawn as Program), group: 0 }
          : drawn;
        return [{ op, method, ...(grouped !== undefined && { input: grouped }) }];
      }
      case "objects":
        return [{ op: "objects", action: drawAction(draw, true) }];
      case "queue": {
        const op = draw.weighted({ push: 4, pop: 4, vacuum: mix.vacuumWeight });
        const shard = draw.between(0, mix.shards - 1);
        return [op === "vacuum" ? { op, shard, restNanos: mix.restNanos } : { op, shard }];
      }
      case "leases": {
        const { leaseNanos, restNanos } = mix;
        const op = draw.weighted({ pushLeased: 3, lease: 4, vacuumLeased: mix.vacuumWeight });
        if (op === "lease") return [{ op, leaseNanos, nanos: draw.spread(10 * MICROSECOND, 4 * leaseNanos) }];
        return [op === "pushLeased" ? { op } : { op, restNanos }];
      }
      case "calls": {
        const op = draw.weighted({ invoke: 5, invokeAsync: 3, invokeAll: 2 });
        return [
          op === "invokeAll" ? { op, calls: tabulate(draw.between(2, 3), drawCall) } : { op, ...drawCall() },
        ];
      }
      case "cpu":
        return [{ op: "cpu", nanos: draw.spread(MICROSECOND, MILLISECOND) }];
    }
  };
  return tabulate(length, drawOne).flat();
}

/** Moves a plain operation to tags that no library uses, or drops it if it could damage a library's records. */
function besideLibraries(operation: Operation): Operation[] {
  switch (operation.op) {
    case "all": {
      const operations = operation.operations.flatMap(besideLibraries) as LogOperation[];
      return operations.length === 0 ? [] : [{ op: "all", operations }];
    }
    case "setAuxData":
      return [];
    case "append":
      return [{ ...operation, tags: operation.tags.map((tag) => PLAIN_TAGS.above + tag) }];
    default:
      if (!("tag" in operation)) return [operation];
      if (operation.tag > 0) return [{ ...operation, tag: PLAIN_TAGS.above + operation.tag }];
      return operation.op === "trim" ? [] : [operation];
  }
}

function drawAction(draw: Draw, mayNest: boolean): Action {
  const some = (): string[] => {
    const names = draw.some(OBJECTS, draw.between(1, 2));
    return draw.chance(0.5) ? names : names.reverse();
  };
  const does = draw.weighted({ change: 5, push: 2, look: 2, add: 1, keep: 1 });
  switch (does) {
    case "change": {
      const meanwhile = mayNest && draw.chance(0.2) ? [drawAction(draw, false)] : [];
      return { does, reads: some(), writes: some(), meanwhile };
    }
    case "push":
      return { does, object: draw.pick(OBJECTS) };
    case "look":
      return { does, reads: draw.some(OBJECTS, draw.between(2, 3)) };
    default:
      return { does };
  }
}
