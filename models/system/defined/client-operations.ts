/** Begins and completes the operations of a defined system, for the load generator and for exploration. */

import type { Effects, OperationId } from "../../../sim/machine.ts";
import { ContractError } from "../../../sim/processes/step-errors.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { ClientArgs, Operation } from "../definition.ts";
import type { OperationResult, Step } from "../requests.ts";
import { describeValue } from "../user-code/stored.ts";
import { expectSteps } from "../user-code/user-code-error.ts";

type Operations = Readonly<Record<string, Operation<unknown>>>;

const CLIENTS_MAX = 1_024;
const describe = (name: string): string => `the operation ${name}`;

/** Returns the address of the client that began the operation with this `id`, modulo 1,024. */
export const clientOf = (id: number): number => id % CLIENTS_MAX;

/** Returns the `programs` and `describe` options of the coroutine driver that runs the operations. */
export const operationPrograms = (
  operations: Operations,
): {
  readonly programs: Readonly<Record<string, (args: ClientArgs<unknown>) => Step<OperationResult>>>;
  readonly describe: (name: string) => string;
} => ({
  programs: Object.fromEntries(
    Object.entries(operations).map(([name, { run }]) => {
      const who = describe(name);
      return [name, (args: ClientArgs<unknown>) => expectSteps(run(args), who)];
    }),
  ),
  describe,
});

/** Generates an operation's input and records its invocation. `number` is unique within the client. */
export function beginOperation(
  operations: Operations,
  name: string,
  number: number,
  topology: unknown,
  dueNanos: Nanos | undefined,
  out: Pick<Effects, "self" | "choose" | "begin">,
): { readonly args: ClientArgs<unknown>; readonly operation: OperationId } {
  // The client's address makes the id unique among all clients of a run.
  const id = number * CLIENTS_MAX + (out.self % CLIENTS_MAX);
  const { input: sampleInput } = operations[name]!;
  const input =
    sampleInput === undefined
      ? { id }
      : sampleInput({ id, topology, choose: (options) => out.choose(options) });
  return { args: { topology, id, input }, operation: out.begin(name, input, dueNanos) };
}

export function completeOperation(
  operation: OperationId,
  result: OperationResult,
  name: string,
  out: Pick<Effects, "complete">,
): void {
  const outcome = result?.outcome;
  if (outcome !== "ok" && outcome !== "failed" && outcome !== "unknown") {
    const found =
      outcome === undefined
        ? `no outcome, but ${describeValue(result)}`
        : `the outcome ${describeValue(outcome)}`;
    throw new ContractError(
      `${describe(name)} returned ${found}; it must return ok(), failed() or unknown()`,
    );
  }
  out.complete(operation, outcome, result.output);
}
