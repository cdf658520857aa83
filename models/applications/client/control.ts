/** Inspects and commands the clients of an application from outside the simulation. */

import { timerKey } from "../../../sim/events/timer-key.ts";
import type { Address, OperationId } from "../../../sim/machine.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { ALL_REQUESTS, COLLECT_OPERATION } from "../../system/run/operation-names.ts";
import { type ClientState, type ClientTimer, isWorkload, NOTHING, STOP } from "./state.ts";

/** A request whose client waits for the response. */
export interface AwaitedRequest {
  readonly request: number;
  /** The operation that measures its kind, such as `request order`. */
  readonly kind: string;
  readonly isClosedLoop: boolean;
  /** The operations that measure this request. */
  readonly operations: readonly OperationId[];
}

/** Returns the clients that are up. */
export const clientsOf = (simulation: Simulation): (readonly [Address, ClientState])[] =>
  simulation.processes.flatMap(({ role, address }) => {
    const state = role === "client" ? (simulation.stateOf(address) as ClientState | undefined) : undefined;
    return state === undefined ? [] : [[address, state] as const];
  });

export function awaitedRequests(simulation: Simulation): AwaitedRequest[] {
  const names = new Map(simulation.recorder.pending().map(({ operation, name }) => [operation, name]));
  return clientsOf(simulation).flatMap(([, { connections, config, names: kinds }]) =>
    connections
      .filter(({ request }) => request !== NOTHING)
      .map(({ request, operation, named }) => {
        const operations = kinds.length === 0 ? [operation] : [operation, named];
        const isClosedLoop = config.load.kind === "closedLoop";
        return { request, kind: names.get(operations.at(-1)!)!, isClosedLoop, operations };
      }),
  );
}

/** Ends the scenario's workloads and its garbage collection. The workflow restarter continues. */
export function stopLoad(simulation: Simulation): void {
  for (const [address, { config }] of clientsOf(simulation))
    if (isWorkload(config) || config.operation === COLLECT_OPERATION) fire(simulation, address, STOP);
}

/** Makes each client that sends this kind of request send one now, if it has an idle connection. */
export function sendProbe(simulation: Simulation, kind: string): void {
  for (const [address, { config, names }] of clientsOf(simulation)) {
    const index = (names.length === 0 ? [config.operation ?? ALL_REQUESTS] : names).indexOf(kind);
    const isSent = config.load.kind === "replay" || config.application.mix[index]! > 0;
    if (index >= 0 && isSent) fire(simulation, address, { kind: "probe", index });
  }
}

export function fire(simulation: Simulation, address: Address, timer: ClientTimer): void {
  simulation.timers.arm(simulation.processes[address]!, timerKey(timer), simulation.nowNanos);
}
