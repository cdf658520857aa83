/**
 * Reconstructs a process's state from the patches in the log. Immer's `applyPatches` does not fit here,
 * because it rejects keys such as `__proto__`, which are valid in a user's `Map`.
 */

import type { Patch, Plain } from "../../../scenarios/tracing/plain-state.ts";
import type { LoggedStep } from "../../../scenarios/tracing/step-log.ts";
import type { LogIndex } from "./log-index.ts";

export interface ProcessState {
  readonly state: Plain;
  /** The latest step that changed the state. */
  readonly changedBy: LoggedStep | undefined;
}

type Container = Record<string | number, Plain>;

/** Returns the state of a process after the step with this number. */
export function stateAfter(index: LogIndex, process: number, number: number): ProcessState {
  let state = copyOf(index.log.initialStates[process] ?? null);
  let changedBy: LoggedStep | undefined;
  for (const step of index.stepsOfProcess[process]!) {
    if (step.number > number) break;
    for (const patch of step.patches) state = applyInPlace(state, patch);
    if (step.patches.length > 0) changedBy = step;
  }
  return { state, changedBy };
}

function applyInPlace(state: Plain, { op, path, value = null }: Patch): Plain {
  const key = path.at(-1);
  if (key === undefined) return copyOf(value);
  const parent = path.slice(0, -1).reduce((at, each) => at[each] as Container, state as Container);
  if (Array.isArray(parent) && op === "remove") parent.splice(Number(key), 1);
  else if (Array.isArray(parent) && op === "add") parent.splice(Number(key), 0, copyOf(value));
  else if (op === "remove") delete parent[key];
  else parent[key] = copyOf(value);
  return state;
}

/** The copy's objects have no prototype, so `__proto__` is an ordinary key. */
function copyOf(value: Plain): Plain {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(copyOf);
  const copy: Container = Object.create(null);
  for (const [key, each] of Object.entries(value)) copy[key] = copyOf(each);
  return copy;
}
