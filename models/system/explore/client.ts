/**
 * The client of an exploration. Unlike the load generator (../defined/client.ts), it has no arrival times and no
 * weights, so its state holds only its progress through a bounded workload.
 */

import type { Effects, Machine, OperationId, Tagged } from "../../../sim/machine.ts";
import { has } from "../../../sim/structures/in-flight.ts";
import { BY_REQUEST_FIELD, type Coroutines, coroutineDriver, noCoroutines } from "../coroutines.ts";
import { beginOperation, completeOperation, operationPrograms } from "../defined/client-operations.ts";
import type { Operation } from "../definition.ts";
import type { OperationResult } from "../requests.ts";
import type { Workload } from "./declaration.ts";

/** The timer that begins the next operation. Numbered timers belong to the coroutines. */
export const BEGIN = "begin";

export interface BoundedClientState extends Coroutines<OperationId> {
  begun: number;
}

export function createBoundedClient(
  operations: Readonly<Record<string, Operation<unknown>>>,
  topology: unknown,
  { operations: count, mix, script }: Workload,
): Machine<undefined, BoundedClientState, Tagged> {
  const driver = coroutineDriver<OperationId, BoundedClientState, OperationResult>({
    ...operationPrograms(operations),
    onReturn(state, operation, result, name, out) {
      completeOperation(operation, result, name, out);
      proceed(state, out);
    },
  });

  function proceed(state: BoundedClientState, out: Effects): void {
    if (state.begun === count) return;
    if (script === undefined) out.setTimer(BEGIN, 0);
    else begin(state, script[state.begun % script.length]!, out);
  }

  function begin(state: BoundedClientState, name: string, out: Effects): void {
    state.begun++;
    const number = state.next++;
    const { args, operation } = beginOperation(operations, name, number, topology, undefined, out);
    driver.start(state, number, name, args, operation, out);
  }

  return {
    start(_config, out) {
      // These clients never restart, so they need not read the clock for their first request number.
      const state = { ...noCoroutines<OperationId>(0), begun: 0 };
      proceed(state, out);
      return state;
    },
    receive: (state, _from, message, out) => void driver.receive(state, message, out),
    timeout(state, timer, out) {
      if (typeof timer === "number") driver.timeout(state, timer, out);
      else begin(state, pick(mix, out), out);
    },
  };
}

/** Uses binary choices, because `Bounds.choices` would cut one wide choice down to two operations. */
function pick(mix: readonly string[], out: Effects): string {
  let index = 0;
  while (index < mix.length - 1 && out.choose(2) === 1) index++;
  return mix[index]!;
}

/** Request numbers only grow, so a reply to an earlier request that is no longer awaited never will be. */
export function isLateReply({ asked, next }: Coroutines<unknown>, message: Tagged): boolean {
  const request = BY_REQUEST_FIELD.numberOf(message);
  return request === undefined || (request < next && !has(asked, request));
}
