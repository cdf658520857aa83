/** Finds the programs that are running in a deployment, without changing any state. */

import type { OperationId } from "../../../sim/machine.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { oldestFirst } from "../../../sim/structures/in-flight.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { ProgramInProgress } from "../../system/run/progress.ts";
import { awaitedRequests } from "../client/control.ts";
import type { FrontEndState } from "../front-end/state.ts";
import type { Execution } from "../tasks.ts";

/** Returns the calls that a process is executing, given its state. */
export type ExecutionsOf = (state: never) => readonly Execution[];

const inFrontEnd = ({ runs }: FrontEndState): Execution[] => oldestFirst(runs).map((run) => run.execution);

/** The workers of the baselines are front ends, like web servers, consumers and RPC servers. */
export function runningPrograms(
  simulation: Simulation,
  inWorker: ExecutionsOf = inFrontEnd,
): ProgramInProgress[] {
  const byRole: Readonly<Record<string, ExecutionsOf>> = {
    worker: inWorker,
    server: inFrontEnd,
    web: inFrontEnd,
    consumer: inFrontEnd,
  };
  const found: ProgramInProgress[] = [];
  for (const { role, address, name } of simulation.processes) {
    const state = role in byRole ? simulation.stateOf(address) : undefined;
    if (state === undefined) continue;
    for (const { request, tasks } of byRole[role]!(state as never)) {
      for (const { run, roundNanos } of tasks.flatMap(({ program }) => program ?? []))
        found.push({ request, method: run.args.method || name, roundNanos, operations: run.results.length });
    }
  }
  return found;
}

/**
 * Returns the closed-loop requests whose programs have started a new round since `sinceNanos`. They loop for as
 * long as the load lasts (docs/guides/functions.md), so they are not stuck even though they have no response.
 */
export function loopingSince(
  simulation: Simulation,
  programs: readonly ProgramInProgress[],
  sinceNanos: Nanos,
): OperationId[] {
  const goingOn = new Set(
    programs.flatMap(({ request, roundNanos = -1 }) =>
      roundNanos >= Math.max(0, sinceNanos) ? request : [],
    ),
  );
  return awaitedRequests(simulation).flatMap(({ request, isClosedLoop, operations }) =>
    isClosedLoop && goingOn.has(request) ? operations : [],
  );
}
