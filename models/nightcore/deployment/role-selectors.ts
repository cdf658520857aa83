/**
 * Resolves the role selectors of fault plans, such as `idle worker`, to processes. A selector is resolved
 * when the fault is injected (`Selector.part` in sim/faults/fault.ts).
 *
 * A worker is idle or running according to its engine's state, and the fault hits the worker's process. In
 * Go, Node.js and Python, that process hosts all workers of the function on the node. Resolving is read-only
 * and does not change a run's digest.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { type EngineState, NO_RECORD } from "../engine/state.ts";
import type { NightcoreDeployment } from "./cluster.ts";

type RoleName = "gateway" | "engine" | "launcher" | "idle worker" | "running worker" | "processes";

interface RoleSelector {
  readonly part: RoleName;
  /** Restricts the selector to this function. */
  readonly fn?: string;
  /** Restricts the selector to this node, numbered from 1. */
  readonly node?: number;
}

const SELECTOR =
  /^(gateway|engine|launcher|idle worker|running worker|processes)(?: of ([^ ]+))?(?: on node ([1-9]\d*))?$/;

/**
 * Parses a selector: `gateway`, `engine`, `launcher`, `idle worker`, `running worker` or `processes` (all
 * processes of the runtime). Launchers and workers accept the suffix `of FUNCTION`, and all but the gateway
 * accept `on node N`. Returns undefined for any other text.
 */
export function parseRoleSelector(words: string): RoleSelector | undefined {
  const match = SELECTOR.exec(words);
  if (match === null) return undefined;
  const part = match[1] as RoleName;
  const [, , fn, node] = match;
  const ofFunction = part === "launcher" || part === "idle worker" || part === "running worker";
  if ((fn !== undefined && !ofFunction) || (node !== undefined && part === "gateway")) return undefined;
  return { part, ...(fn === undefined ? {} : { fn }), ...(node === undefined ? {} : { node: Number(node) }) };
}

/** The read-only view of a deployment that selectors and reports need. */
export interface DeploymentView extends Pick<NightcoreDeployment, "gateway" | "nodes"> {
  readonly simulation: Pick<Simulation, "stateOf">;
}

/** Returns the processes that match a selector now, ordered by node and function. */
export function selectProcesses(
  words: string,
  deployment: DeploymentView,
  functionNames: readonly string[],
): Address[] {
  const wanted = parseRoleSelector(words);
  if (wanted === undefined) throw new Error(`Nightcore has no role "${words}"`);
  const { part, fn: functionName, node } = wanted;
  if (part === "gateway") return [deployment.gateway];
  const nodes = deployment.nodes.filter((_, i) => node === undefined || node === i + 1);
  const isWanted = (fn: number) => functionName === undefined || functionNames[fn] === functionName;
  switch (part) {
    case "engine":
      return nodes.map(({ engine }) => engine);
    case "launcher":
      return nodes.flatMap(({ launchers }) => launchers.filter((_, fn) => isWanted(fn)));
    case "processes": {
      const ofNodes = nodes.flatMap(({ engine, launchers, processes }) => [
        engine,
        ...launchers,
        ...processes.flat(),
      ]);
      return node === undefined ? [deployment.gateway, ...ofNodes] : ofNodes;
    }
    default:
      return nodes.flatMap(({ engine }) =>
        workersOf(deployment.simulation.stateOf(engine) as EngineState | undefined, part, isWanted),
      );
  }
}

function workersOf(
  state: EngineState | undefined,
  part: "idle worker" | "running worker",
  isWanted: (fn: number) => boolean,
): Address[] {
  const players = new Set<Address>();
  for (const worker of state?.workers ?? []) {
    if (worker === undefined || !isWanted(worker.fn)) continue;
    if ((worker.recordIndex === NO_RECORD) === (part === "idle worker")) players.add(worker.process);
  }
  return [...players];
}
