/** Shows a user's value on one line, as source code would write it. */

import { oneLine, USER_CODE_ERROR } from "../user-code/user-code-error.ts";

const DEPTH_MAX = 6;
const ITEMS_MAX = 50;
const IDENTIFIER = /^[A-Za-z_$][\w$]*$/;

export const showValue = (value: unknown): string => shown(value, 0);

function shown(value: unknown, depth: number): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "function") return "...";
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value !== "object" || value === null) return String(value);
  if (value instanceof Error) return oneLine(`${value.name}: ${value.message.replace(USER_CODE_ERROR, "")}`);
  if (value instanceof Date) return `Date(${value.toJSON()})`;
  if (depth > DEPTH_MAX) return "...";
  const listed = <Item>(items: readonly Item[], show: (item: Item) => string): string =>
    [...items.slice(0, ITEMS_MAX).map(show), ...(items.length > ITEMS_MAX ? ["..."] : [])].join(", ");
  if (Array.isArray(value)) return `[${listed(value, (each) => shown(each, depth + 1))}]`;
  if (value instanceof Map || value instanceof Set)
    return `${value.constructor.name}(${shown([...value], depth)})`;
  const fields = Object.entries(value).filter(([, each]) => each !== undefined);
  // A handle, such as a transaction, has no data to show.
  if (typeof fields[0]?.[1] === "function") return "ok";
  if ("seqnum" in value && "record" in value) return showEntry(value, depth);
  const field = ([name, each]: [string, unknown]): string =>
    `${IDENTIFIER.test(name) ? name : JSON.stringify(name)}: ${shown(each, depth + 1)}`;
  return fields.length === 0 ? "{}" : `{ ${listed(fields, field)} }`;
}

/** The other fields of a log entry would push its value off the line. */
function showEntry({ seqnum, record }: { seqnum: unknown; record: unknown }, depth: number): string {
  const { value = record } = (record ?? {}) as { readonly value?: unknown };
  return `{ seqnum: ${shown(seqnum, depth + 1)}, record: ${shown(value, depth + 1)} }`;
}
