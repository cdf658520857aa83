/** Replays the patches of a step log. */

import type { StepLog } from "../../../scenarios/tracing/step-log.ts";

/** Returns the state of each process after the last step. */
export function finalStates({ initialStates, steps }: StepLog): unknown[] {
  const states = structuredClone([...initialStates]);
  for (const { process, patches } of steps) {
    for (const { op, path, value } of patches) {
      const keys = [process, ...path];
      const last = keys.pop();
      const parent = keys.reduce((inner, key) => inner[key], states);
      if (op !== "remove") parent[last] = structuredClone(value);
      else if (Array.isArray(parent)) parent.splice(last, 1);
      else delete parent[last];
    }
  }
  return states;
}
