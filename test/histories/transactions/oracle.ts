/** Decides by definition whether transactions are serializable: tries all orders. */

import type { Transaction } from "../../../api/histories.ts";

/** `strict`: one that had returned before another was invoked comes before it. */
export function isSerializable(transactions: readonly Transaction[], strict: boolean): boolean {
  const alive = transactions.filter(({ outcome }) => outcome !== "failed");
  return canGoOn(alive, new Map(), strict);
}

type State = ReadonlyMap<unknown, unknown>;

function canGoOn(left: readonly Transaction[], state: State, strict: boolean): boolean {
  if (left.every(({ outcome }) => outcome === "unknown")) return true;
  return left.some((next) => {
    const others = left.filter((other) => other !== next);
    const isEarly = others.some(({ outcome, returned }) => outcome === "ok" && returned < next.invoked);
    if (strict && isEarly) return false;
    const after = afterRunning(next, state);
    return after !== undefined && canGoOn(others, after, strict);
  });
}

/** The state after a transaction, or undefined when it cannot have read what it did. */
function afterRunning({ operations, outcome }: Transaction, before: State): State | undefined {
  const state = new Map(before);
  for (const [kind, key, value] of operations) {
    if (kind === "w") state.set(key, value);
    else if (kind === "append") state.set(key, [...((state.get(key) as unknown[]) ?? []), value]);
    else if (outcome === "ok" && textOf(value) !== textOf(state.get(key))) return undefined;
  }
  return state;
}

/** No value, `null` and the empty list are the same. */
const textOf = (value: unknown): string =>
  JSON.stringify(Array.isArray(value) && value.length === 0 ? null : (value ?? null));
