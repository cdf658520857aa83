/** Everything that distinguishes one run of a test from another, and its text for the option `replay`. */

import { FUNCTION_FAULTS, NODE_FAULTS, type OperationFault } from "../../models/system/operations/faults.ts";
import { methodOf, type TestDeployment } from "./deployment.ts";

export interface Schedule {
  readonly seed: number;
  /** Whether requests are held back at random, which varies the interleaving of concurrent calls. */
  readonly hasDelays: boolean;
  readonly faults: readonly OperationFault[];
}

/** For example `seed 1, crash after order#1.6`: a crash after request 6 of the first execution of `order`. */
export function formatSchedule({ seed, hasDelays, faults }: Schedule, { nameOf }: TestDeployment): string {
  const placed = faults.map(
    ({ kind, when, method, call, operation }) => `${kind} ${when} ${nameOf(method)}#${call}.${operation}`,
  );
  return [`seed ${seed}`, ...(hasDelays ? ["delays"] : []), ...placed].join(", ");
}

const KINDS = [...FUNCTION_FAULTS, ...NODE_FAULTS, "duplicate"].join("|");
const FAULT = new RegExp(`^(${KINDS}) (before|after) (\\S+)#(\\d+)\\.(\\d+)$`);

export function parseSchedule(text: string, { functions }: TestDeployment): Schedule {
  const invalid = (): TypeError =>
    new TypeError(
      `the option replay must be the text that a failure of this test has printed, such as "seed 1, crash after order#1.6", but it is ${JSON.stringify(text)}`,
    );
  const [first = "", ...parts] = String(text).split(", ");
  if (!/^seed \d+$/.test(first)) throw invalid();
  const faults = parts
    .filter((part) => part !== "delays")
    .map((part) => {
      const [, kind, when, name = "", call, operation] = FAULT.exec(part) ?? [];
      // Call 0 is the test's client, whose calls can only be duplicated.
      if (call === "0" ? kind !== "duplicate" : !Object.hasOwn(functions, name)) throw invalid();
      const method = call === "0" ? name : methodOf(name);
      return { kind, when, method, call: Number(call), operation: Number(operation) } as OperationFault;
    });
  return { seed: Number(first.slice("seed ".length)), hasDelays: parts.includes("delays"), faults };
}
