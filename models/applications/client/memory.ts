/** The memory of a background role, which its client passes from one call to the next (`initialMemory`). */

import type { Nanos } from "../../../sim/units.ts";
import type { ClientState } from "./state.ts";

/** A negative `progress` in the result means that the role has nothing to do. */
export function keepMemory(state: ClientState, result: unknown, nowNanos: Nanos): void {
  state.memory = result;
  const value = (result as { readonly progress?: number } | undefined)?.progress;
  if (value !== undefined && (value < 0 || value > (state.progress?.value ?? -1)))
    state.progress = { value, atNanos: nowNanos };
}

export function loseMemory(state: ClientState): void {
  const { initialMemory } = state.config;
  if (initialMemory !== undefined) state.memory = { ...initialMemory, hasFailed: true };
}
