/**
 * Calls the code of a state machine as if every input, result and state were serialized. All replicas and clients
 * live in one JavaScript heap, so any object that they shared would let one of them change the others.
 */

import { isDraft, original } from "immer";
import { ContractError } from "../../../sim/processes/step-errors.ts";
import { type CopyRules, clonePlainParts, cloneState, copyWith } from "../../../sim/structures/copy.ts";
import { findValue } from "../../../sim/structures/find-value.ts";
import { childrenOf, isPlain } from "../../../sim/structures/plain-data.ts";
import { detachedCopy, hasHiddenState } from "../../system/isolation/detached-copy.ts";
import { warnOnce } from "../../system/user-code/warn-once.ts";

/** A replica, or anything else that owns a state. */
export interface StateHolder {
  state: unknown;
  /** The state has outgrown `COPIED_VALUES_MAX`. */
  isLarge?: true;
}

/** A larger state is not copied after each command, which keeps the cost of a command constant. */
const COPIED_VALUES_MAX = 256;

/** Returns a copy of the initial state, because `initial` may return the same objects every time. */
export const initialState = (machine: { initial(): unknown }): unknown =>
  ofPlainState(machine.initial(), cloneState);

/** The parts of a state machine's definition that this file needs. */
interface Code {
  readonly commands: Readonly<Record<string, { apply(state: unknown, input: unknown): unknown }>>;
  readonly queries?: Readonly<Record<string, { evaluate(state: unknown, input: unknown): unknown }>>;
  readonly isUserDefined?: boolean;
}

/** Applies a command to the holder's state, and returns its result. */
export function applyCommand(machine: Code, name: string, holder: StateHolder, input: unknown): unknown {
  const result = copyResult(machine.commands[name]!.apply(ownState(holder), copyInput(input)), name);
  if (machine.isUserDefined === true && holder.isLarge === undefined) {
    // The command may have stored an object of its module, such as a default. The checks and snapshots reject
    // the parts that are not plain data.
    holder.state = clonePlainParts(holder.state);
    if (isLarge(holder.state)) holder.isLarge = true;
  }
  return result;
}

export const evaluateQuery = (machine: Code, name: string, holder: StateHolder, input: unknown): unknown =>
  copyResult(machine.queries![name]!.evaluate(ownState(holder), copyInput(input)), name);

export const copyState = ({ state }: StateHolder): unknown =>
  ofPlainState(isDraft(state) ? original(state as object) : state, cloneState);

/**
 * Returns the state as ordinary objects. In checked mode it is an Immer draft, in which two references to one
 * object part ways and which `structuredClone` rejects. No draft of a state is ever changed, so its original is
 * current.
 */
function ownState(holder: StateHolder): unknown {
  if (isDraft(holder.state)) holder.state = copyState(holder);
  return holder.state;
}

function isLarge(state: unknown): boolean {
  const values = [state];
  for (const value of values) {
    const children = childrenOf(value);
    const length = ArrayBuffer.isView(value) ? (value as Uint8Array).length : children.length;
    if (values.length + length > COPIED_VALUES_MAX) return true;
    values.push(...children);
  }
  return false;
}

/** An input need not be plain data, as long as the state does not keep it. */
const INPUT_RULES: CopyRules = {
  isExact: false,
  substitute: (part, kind) => (kind === "opaque" ? detachedCopy(part, warnOfSharedInput) : undefined),
};

export const copyInput = <Value>(input: Value): Value => copyWith(input, INPUT_RULES);

function warnOfSharedInput(part: unknown): void {
  if (!hasHiddenState(part)) return;
  warnOnce(
    "shared input",
    () =>
      "an input of a state machine has a function or private fields, which bokisim cannot copy. All replicas share them. Use plain data.",
  );
}

/** `by` names the command or query. */
function copyResult(value: unknown, by: string): unknown {
  try {
    return cloneState(value);
  } catch (error) {
    throw new ContractError(`${by} must return plain data: ${(error as Error).message}`);
  }
}

/** Calls a function that needs plain data. If the state is not plain, the error names the field. */
export function ofPlainState<Result>(state: unknown, compute: (state: unknown) => Result): Result {
  try {
    return compute(state);
  } catch (error) {
    const found = findValue(state, (value) => !isPlain(value));
    if (found === undefined) throw error;
    throw new ContractError(
      `the state of a state machine must be plain data, but ${found}; use objects, arrays, Map, Set, numbers, strings and booleans`,
    );
  }
}
