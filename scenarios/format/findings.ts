/** Validation errors identified by field path. Loaders map them to positions in the file. */

export type Path = readonly (string | number)[];

/** A validation error or warning that has not been mapped to a file position yet. */
export interface FieldFinding {
  readonly path: Path;
  /** Other fields that contribute to the error. It is reported at whichever field was set last. */
  readonly related?: readonly Path[];
  /** Points to the field's name instead of its value. */
  readonly at?: "key";
  readonly message: string;
  /** For an unknown field, the field of the same mapping that was probably meant. */
  readonly meant?: string | undefined;
}

/** Whether one path is a prefix of the other. */
export function overlap(a: Path, b: Path): boolean {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) if (a[i] !== b[i]) return false;
  return true;
}

export function valueAt(content: unknown, path: Path): unknown {
  let value = content;
  for (const step of path) {
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, step)) return undefined;
    value = (value as Record<string | number, unknown>)[step];
  }
  return value;
}
