/**
 * Registers that are read and written by atomic transactions. A `txn` is a list of `["read", key, value]` and
 * `["write", key, value]` steps, applied in order. A register that was never written has the value `null`.
 *
 * A transaction can span registers, so the history is partitioned into groups of registers that share
 * transactions, not into single registers.
 */

import { canonical } from "../canonical.ts";
import type { Operation } from "../history.ts";
import type { Model, OperationProblem } from "../model.ts";
import { hasOnly, isMap } from "../sample.ts";

type Step = readonly [kind: "read" | "write", register: unknown, value: unknown];
/** The canonical value of each register. Registers with the value null are omitted. */
type Registers = ReadonlyMap<string, string>;

const KINDS = ["read", "write"];

const isStep = (value: unknown): value is Step =>
  Array.isArray(value) && value.length === 3 && KINDS.includes(value[0]);

/** Returns a transaction's steps, preferring the output, which has the values that were read. */
const stepsOf = ({ input, output }: Operation): readonly Step[] =>
  (Array.isArray(output) ? output : input) as readonly Step[];

const registerOf = ([, register]: Step): string =>
  typeof register === "string" ? register : canonical(register);

export const multiRegister: Model<Registers> = {
  name: "multi-register",
  operations: ["txn"],
  recognises: (sample) =>
    hasOnly(sample, ["txn"]) &&
    sample.operations.every(({ input }) => Array.isArray(input) && input.every(isStep)),
  problem({ input, output, outcome }): OperationProblem | undefined {
    const wanted = 'expected a list of ["read", register, value] and ["write", register, value]';
    if (!Array.isArray(input) || !input.every(isStep)) {
      return { field: "input", message: `is ${canonical(input)}; ${wanted}` };
    }
    const isUnanswered =
      (output ?? null) === null && input.some(([kind, , value]) => kind === "read" && value === null);
    if (outcome === "ok" && isUnanswered) {
      return {
        field: "output",
        message: "is missing; expected the list of steps with the values that were read",
      };
    }
    if (outcome !== "ok" || (output ?? null) === null) return undefined;
    if (Array.isArray(output) && output.every(isStep)) return undefined;
    return { field: "output", message: `is ${canonical(output)}; ${wanted}` };
  },
  initialProblem: (given) => (isMap(given) ? undefined : "expected an object that maps registers to values"),
  initial(_operations, given) {
    const values = Object.entries((given ?? {}) as object).filter(([, value]) => value !== null);
    return new Map(values.map(([register, value]) => [register, canonical(value)]));
  },
  step(state, operation) {
    const isKnown = operation.outcome === "ok";
    let after = state;
    for (const step of stepsOf(operation)) {
      const register = registerOf(step);
      const value = canonical(step[2]);
      if (step[0] === "read") {
        if (isKnown && value !== (after.get(register) ?? "null")) return undefined;
      } else {
        const changed = new Map(after);
        if (value === "null") changed.delete(register);
        else changed.set(register, value);
        after = changed;
      }
    }
    return after;
  },
  isReadOnly: (operation) => stepsOf(operation).every(([kind]) => kind === "read"),
  identify: (state) =>
    [...state]
      .map(([register, value]) => `${canonical(register)}:${value}`)
      .sort()
      .join(" "),
  describe: (state) =>
    state.size === 0
      ? "nothing written"
      : [...state].map(([register, value]) => `${register} = ${value}`).join(", "),
  expected(state, operation) {
    const now = new Map(state);
    const reads: string[] = [];
    for (const step of stepsOf(operation)) {
      const register = registerOf(step);
      if (step[0] === "write") now.set(register, canonical(step[2]));
      else reads.push(`${register} = ${now.get(register) ?? "null"}`);
    }
    return reads.length === 0 ? "nothing" : reads.join(", ");
  },
  partition: connected,
};

/** Groups registers that share a transaction (union-find), and returns the name of each operation's group. */
function connected(operations: readonly Operation[]): readonly (string | undefined)[] {
  const parents = new Map<string, string>();
  const rootOf = (register: string): string => {
    let root = register;
    for (let parent = parents.get(root)!; parent !== root; parent = parents.get(root)!) root = parent;
    for (let at = register; at !== root;) {
      const next = parents.get(at)!;
      parents.set(at, root);
      at = next;
    }
    return root;
  };
  const firsts = operations.map((operation) => {
    const registers = stepsOf(operation).map(registerOf);
    for (const register of registers) if (!parents.has(register)) parents.set(register, register);
    const [first = ""] = registers;
    for (const register of registers) parents.set(rootOf(register), rootOf(first));
    return first;
  });
  const members = new Map<string, string[]>();
  for (const register of parents.keys()) {
    const root = rootOf(register);
    const together = members.get(root);
    if (together === undefined) members.set(root, [register]);
    else together.push(register);
  }
  if (members.size === 1) return firsts.map(() => undefined);
  return firsts.map((first) => (first === "" ? "" : members.get(rootOf(first))!.join(", ")));
}
