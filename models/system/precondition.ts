/** Assertions for the role files. */

/**
 * Throws unless a function's precondition holds. Pass the role's mutation if one can break the precondition. The
 * check is then off while a mutation is active, because an invariant must be what detects an injected bug.
 */
export function precondition(holds: boolean, description: string, mutation: number = 0): void {
  if (!holds && mutation === 0) throw new Error(`a precondition does not hold: ${description}`);
}
