/** Histories do not say what objects held at the beginning, and a read of it looks like a value from nowhere. */

import { canonical } from "../../../histories/canonical.ts";
import type { History, Operation } from "../../../histories/history.ts";

/** What to do about a read that no order explains, if nobody wrote what it returned. */
export function unwrittenNote({ operations }: History, { name, key, output }: Operation): string[] {
  const others = operations.filter((operation) => operation.key === key);
  const before =
    name === "txn"
      ? registersBefore(others, output)
      : name === "read"
        ? valueBefore(others, output)
        : undefined;
  if (before === undefined) return [];
  return [
    `Nobody wrote ${name === "txn" ? "some of what it read" : canonical(output)}. If that is what there was at the beginning, say so: --initial '${canonical(before)}'.`,
  ];
}

function valueBefore(operations: readonly Operation[], value: unknown): unknown {
  if (value === null || typeof value === "object") return undefined;
  const text = canonical(value);
  const isIn = (input: unknown): boolean =>
    canonical(input) === text ||
    (typeof input === "object" && input !== null && Object.values(input).some(isIn));
  return operations.some(({ input }) => isIn(input)) ? undefined : value;
}

type Step = readonly [kind: string, register: string | number, value: unknown];

/** Of all registers that were read with such a value, because an option says all at once. */
function registersBefore(operations: readonly Operation[], told: unknown): object | undefined {
  const steps = operations.flatMap(({ input, output }) => (output ?? input ?? []) as readonly Step[]);
  const nameOf = ([, register, value]: Step): string => canonical([register, value]);
  const written = new Set(steps.filter(([kind]) => kind === "write").map(nameOf));
  const isFromNowhere = (step: Step): boolean =>
    step[0] === "read" && step[2] !== null && !written.has(nameOf(step));
  if (!Array.isArray(told) || !told.some(isFromNowhere)) return undefined;
  return Object.fromEntries(steps.filter(isFromNowhere).map(([, register, value]) => [register, value]));
}
