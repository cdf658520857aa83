/** Detects changes to the files that a scenario is loaded from. */

import { statSync } from "node:fs";

/** Returns a text that changes when the file is written, replaced, created or deleted. */
export function stampOf(file: string): string {
  try {
    const { ino, size, ctimeNs } = statSync(file, { bigint: true });
    return `${ino} ${size} ${ctimeNs}`;
  } catch {
    return "";
  }
}

let listener: ((file: string) => void) | undefined;

/** Calls `added` before the loader reads an application or a recording, even one that is missing or invalid. */
export function onRead(added: (file: string) => void): void {
  listener = added;
}

export function announceRead(file: string): void {
  listener?.(file);
}
