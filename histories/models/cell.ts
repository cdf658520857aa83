/**
 * A cell is a single value with read, write, compare-and-set, append and delete. It is the basis of the
 * `register` and `kv` models. An empty cell has the value `null`.
 */

import { canonical } from "../canonical.ts";
import type { Operation } from "../history.ts";
import type { Model, OperationProblem, Trace } from "../model.ts";
import { UNWRITTEN } from "./append-chains.ts";
import { cellWithAppends, cellWithoutAppends, decomposed } from "./cell-numbers.ts";
import { type CellOperation, expectationOf, isReadOnly, matched } from "./cell-operations.ts";

/** Creates a cell model. `names` maps the model's operation names to cell operations. */
export function cellModel(name: string, names: Readonly<Record<string, CellOperation>>): Model<unknown> {
  const kindOf = (operation: Operation): CellOperation => names[operation.name]!;
  return {
    name,
    operations: Object.keys(names),
    problem: (operation) => problemOf(kindOf(operation), operation),
    initial: (_operations, given) => given ?? null,
    step: (state, operation) => stepOf(kindOf(operation), state, operation),
    isReadOnly: (operation) => isReadOnly(kindOf(operation), operation),
    identify: canonical,
    describe: (state) => canonical(state),
    expected: (state, operation) =>
      kindOf(operation) === "cas"
        ? String(canonical(state) === canonical(expectationOf(operation).from))
        : canonical(state),
    traces: (operations, given) => tracesOf(operations, given ?? null, kindOf),
    specify: (timeline, given) =>
      timeline.operations.some((operation) => kindOf(operation) === "append")
        ? cellWithAppends(timeline, given ?? null, kindOf)
        : cellWithoutAppends(timeline, given ?? null, kindOf),
  };
}

function problemOf(kind: CellOperation, operation: Operation): OperationProblem | undefined {
  const { input, output, outcome, name } = operation;
  switch (kind) {
    case "read":
      if (outcome !== "ok" || output !== undefined) return undefined;
      return {
        field: "output",
        message: `is missing; a successful ${name} needs the value that it returned, or null if there was none`,
      };
    case "write":
      if (input !== undefined) return undefined;
      return { field: "input", message: `is missing; a ${name} needs the value that it writes` };
    case "append":
      if (typeof input === "string" || Array.isArray(input)) return undefined;
      return {
        field: "input",
        message: `is ${canonical(input)}; expected the string or list to ${name}`,
      };
    case "cas": {
      const pair = Array.isArray(input)
        ? input.length === 2
        : typeof input === "object" &&
          input !== null &&
          (("from" in input && "to" in input) || ("old" in input && "new" in input));
      if (!pair) {
        const found = input === undefined ? "missing" : canonical(input);
        return {
          field: "input",
          message: `is ${found}; a ${name} needs {"from": old, "to": new} or [old, new]`,
        };
      }
      if ((output ?? null) === null || typeof output === "boolean") return undefined;
      // Jepsen's clients repeat the input in the completion.
      if (canonical(output) === canonical(input)) return undefined;
      return {
        field: "output",
        message: `is ${canonical(output)}; a ${name} returns true, or false if the value did not match`,
      };
    }
    case "delete":
      return undefined;
  }
}

function stepOf(kind: CellOperation, state: unknown, operation: Operation): unknown {
  const { input, output, outcome } = operation;
  switch (kind) {
    case "read":
      return outcome === "unknown" || canonical(output) === canonical(state) ? state : undefined;
    case "write":
      return input;
    case "delete":
      return null;
    case "append":
      return appended(state, input as string | readonly unknown[]);
    case "cas": {
      const { from, to } = expectationOf(operation);
      const same = canonical(state) === canonical(from);
      if (outcome === "unknown") return same ? to : state;
      if (same !== matched(operation)) return undefined;
      return same ? to : state;
    }
  }
}

/**
 * Appends a string to a string or a list to a list. `null` counts as empty. Returns undefined if the types
 * differ.
 */
function appended(state: unknown, tail: string | readonly unknown[]): unknown {
  if (typeof tail === "string") {
    return state === null ? tail : typeof state === "string" ? state + tail : undefined;
  }
  return state === null ? tail : Array.isArray(state) ? [...state, ...tail] : undefined;
}

/** A trace name that every update writes. An operation that reads it depends on all updates. */
const EVERY = "*";

function tracesOf(
  operations: readonly Operation[],
  given: unknown,
  kindOf: (operation: Operation) => CellOperation,
): Trace[] {
  const nameOf = namesOf(operations, given, kindOf);
  let appended = 0;
  const traceOf = (operation: Operation): Trace => {
    const kind = kindOf(operation);
    switch (kind) {
      case "read":
        return { writes: [], reads: operation.outcome === "ok" ? nameOf(operation.output) : [] };
      case "write":
        return { writes: [...nameOf(operation.input).slice(0, 1), EVERY], reads: [] };
      case "delete":
        return { writes: [...nameOf(null).slice(0, 1), EVERY], reads: [] };
      case "append":
        return { writes: [`+${appended++}`, EVERY], reads: [] };
      case "cas": {
        const { from, to } = expectationOf(operation);
        if (!matched(operation)) return { writes: [], reads: [EVERY] };
        return { writes: [...nameOf(to).slice(0, 1), EVERY], reads: nameOf(from) };
      }
    }
  };
  return operations.map(traceOf);
}

/** Returns a function that lists the trace names of a value's parts: its base value, then its appends. */
function namesOf(
  operations: readonly Operation[],
  given: unknown,
  kindOf: (operation: Operation) => CellOperation,
): (value: unknown) => string[] {
  const whole = (value: unknown): string => `=${canonical(value)}`;
  if (!operations.some((operation) => kindOf(operation) === "append")) return (value) => [whole(value)];
  const found = decomposed(operations, given, kindOf);
  if (found === undefined) return () => [EVERY];
  const { chains } = found;
  return (value) => {
    const chain = chains.decompose(value);
    if (chain === undefined) return [EVERY];
    if (chain === UNWRITTEN) return [];
    return [`=${chain.base}`, ...chain.appends.map((append) => `+${append}`)];
  };
}
