/** Parsers for option values that several commands share. */

import { accessSync, constants, existsSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { InvalidArgumentError } from "@commander-js/extra-typings";

export function parseInteger(min: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || !Number.isSafeInteger(value) || value < min) {
      throw new InvalidArgumentError(`Expected an integer of at least ${min}.`);
    }
    return value;
  };
}

export function collectSetting(text: string, previous: readonly string[] | undefined): readonly string[] {
  if (!/^[^=\s]+=/.test(text)) {
    throw new InvalidArgumentError("Expected path=value, such as boki.globalCut=100us.");
  }
  return [...(previous ?? []), text];
}

/** Returns a parser for a fraction such as `2%` or `0.02`. */
export function parseFraction(min: number, max: number): (text: string) => number {
  return (text) => {
    const [, digits, percent] = /^(\d+(?:\.\d+)?)\s*(%)?$/.exec(text.trim()) ?? [];
    const value = Number(digits) / (percent === undefined ? 1 : 100);
    if (!(value >= min && value <= max)) {
      throw new InvalidArgumentError(`Expected a value from ${100 * min}% to ${100 * max}%.`);
    }
    return value;
  };
}

/** Parses an output directory. An unwritable one is rejected now rather than after a long run. */
export function parseDirectory(text: string): string {
  if (text === "") throw new InvalidArgumentError("The directory name is empty.");
  let existing = resolve(text);
  while (!existsSync(existing)) existing = dirname(existing);
  if (!statSync(existing).isDirectory()) throw new InvalidArgumentError(`${existing} is not a directory.`);
  try {
    accessSync(existing, constants.W_OK);
  } catch {
    throw new InvalidArgumentError(`${existing} is not writable.`);
  }
  return text;
}

const MILLIS: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, min: 60_000, h: 3_600_000 };

/** Parses a wall-clock duration and returns milliseconds. */
export function parseDuration(text: string): number {
  const [, amount, unit] = /^(\d+(?:\.\d+)?)(s|m|min|h)$/.exec(text) ?? [];
  if (amount === undefined || unit === undefined) {
    throw new InvalidArgumentError("Expected a duration such as 30s, 5m or 2h.");
  }
  return Number(amount) * MILLIS[unit]!;
}
