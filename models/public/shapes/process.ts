/** The shapes of the arguments that a system's `build` passes to its deployment. */

import type { CostModel, IdleCosts, Tagged } from "../../../sim/machine.ts";
import type { AnyMachine } from "../../../sim/processes/interpreter.ts";
import { isInstance } from "../../system/user-code/members.ts";
import type { ProcessSpec } from "../define-system.ts";
import { type Callback, callback, finished, method } from "./callbacks.ts";
import { isObject, listOf, objectOf } from "./containers.ts";
import { conform, omissible, optional, type Place, type Shape, tolerating, whenUsed } from "./shape.ts";
import { anything, describedAs, flag, nanos, number, numeric, text } from "./values.ts";

const STEPS = objectOf<AnyMachine>("an object with the methods start, receive and timeout", {
  start: method("a function that returns the initial state"),
  // A machine may never get a message, or never set a timer.
  receive: whenUsed(method("a function that handles a message")),
  timeout: whenUsed(method("a function that handles a timer")),
});

/** The kernel checks what steps return, so a complete machine is used as it is. */
const MACHINE: Shape = {
  ...STEPS,
  matches: (value) => isObject(value) || isComplete(value),
  read: (machine: AnyMachine, at) => (isComplete(machine) ? machine : conform(STEPS, machine, at)),
};

function isComplete(value: unknown): boolean {
  const { start, receive, timeout } = (value ?? {}) as Partial<AnyMachine>;
  return typeof start === "function" && typeof receive === "function" && typeof timeout === "function";
}

/**
 * Runs for every message, so it avoids the generality of `callback`. It passes `this` on, because the overrides
 * are merged with the default costs. The methods of a class need their instance instead.
 */
const cost = (result: Shape): Shape =>
  optional(
    whenUsed({
      ...method(`a function that returns ${result.expected}`),
      read(given: Callback, { owner, path, holder }) {
        const at: Place = { owner, path: `${path}()` };
        const instance = isInstance(holder!) ? holder : undefined;
        return function (this: unknown, first: unknown, second: unknown): unknown {
          const value = given.call(instance ?? this, first, second);
          return typeof value === "number" && value >= 0 ? value : conform(result, value, at);
        };
      },
    }),
  );

const nonNegative = (expected: string): Shape =>
  tolerating(
    numeric(describedAs(expected, nanos)),
    // Arithmetic treats these as 0.
    (value) => value === null || value === false,
    Number,
  );
const time = cost(nonNegative(nanos.expected));

const COSTS = objectOf<Omit<CostModel, "cpuKind">>(
  "an object of functions, such as { receiveNanos: () => 2_000 }",
  {
    receiveNanos: time,
    sendNanos: time,
    timerNanos: time,
    workNanos: time,
    readNanos: time,
    writeNanos: time,
    writerNanos: time,
    sizeBytes: cost(nonNegative("a non-negative number of bytes")),
    skipsReader: cost(finished("true or false")),
    pool: cost(optional(nonNegative("the index of a thread pool"))),
    quotaCores: optional(numeric(number)),
    idle: optional(
      whenUsed(
        objectOf<IdleCosts>("an object with leaveNanos and wakeNanos", {
          leaveNanos: numeric(nanos),
          wakeNanos: numeric(nanos),
          shared: flag,
          preemptNanos: optional(numeric(nanos)),
        }),
      ),
    ),
  },
);

const address = describedAs("an address that add returned", number);

/** Tolerates another collection, such as a Set, in place of a list. */
const collection = (list: Shape): Shape =>
  tolerating(
    list,
    (value) => typeof value === "object" && value !== null && Symbol.iterator in value,
    (value: Iterable<unknown>) => [...value],
  );

export const ROLE: Shape = describedAs('the name of a role, such as "server"', text);

export const PROCESS: Shape = objectOf<ProcessSpec<unknown, unknown, Tagged>>(
  "an object, such as { machine, config }",
  {
    machine: MACHINE,
    config: anything,
    name: omissible(text),
    colocateWith: optional(numeric(address)),
    beside: optional(numeric(address)),
    hasDisk: flag,
    onDisk: optional(
      collection(listOf("a list of [table, key, value]", listOf("a list [table, key, value]", anything))),
    ),
    threads: optional(
      numeric({
        expected: "a positive integer",
        matches: (value) => Number.isInteger(value) && (value as number) > 0,
      }),
    ),
    inOrder: flag,
    costs: omissible(COSTS),
  },
);

/** A list such as `[leader?.address]` has an undefined element while nothing holds the role. */
export const HOLDERS: Shape = callback(
  "a function that returns a list of addresses",
  collection(listOf("a list of addresses", optional(address))),
);
