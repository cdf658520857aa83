/**
 * The values that a machine reads from a disk after a fault has damaged the data (docs/reference/kernel.md).
 */

/** The kind of damage. `unreadable` is transient: the next read may succeed. */
export type Damage = "torn" | "corrupt" | "unreadable";

/** Returned instead of a damaged value, as a checksum mismatch or a read error would be. */
export interface Damaged {
  readonly kind: "damaged";
  readonly damage: Damage;
}

export const DAMAGED: { readonly [D in Damage]: Damaged } = {
  torn: Object.freeze({ kind: "damaged", damage: "torn" }),
  corrupt: Object.freeze({ kind: "damaged", damage: "corrupt" }),
  unreadable: Object.freeze({ kind: "damaged", damage: "unreadable" }),
};

/** Returns the damage of a value from `Effects.get`, or undefined if a read could not detect any. */
export function damageOf(value: unknown): Damage | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const { kind, damage } = value as Partial<Damaged>;
  return kind === "damaged" ? damage : undefined;
}
