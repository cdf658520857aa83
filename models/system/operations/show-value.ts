/** Shows a user's value on one line, as source code would write it. */

import { dataKindOf } from "../../../sim/structures/plain-data.ts";
import { temporalText } from "../../../sim/structures/temporal.ts";
import { readableEntriesOf } from "../user-code/readable-fields.ts";
import { oneLine, USER_CODE_ERROR } from "../user-code/user-code-error.ts";
import { summaryOf } from "./platform-summaries.ts";

const DEPTH_MAX = 6;
const ITEMS_MAX = 50;
const IDENTIFIER = /^[A-Za-z_$][\w$]*$/;
/** In such a header, an SDK reports on its previous request, which may belong to an earlier run. Stripe and MSAL send one. */
const TELEMETRY_HEADER = /^x-[\w-]*telemetry$/i;

/** For each handle of an external service, the function that returns its data. Its other fields lead to the whole client. */
export const handles: WeakMap<object, () => object> = new WeakMap();

interface Place {
  /** The objects that contain the value. */
  readonly path: readonly object[];
  /** Whether to include the parts that `showData` omits. */
  readonly showsAll: boolean;
}

export const showValue = (value: unknown): string => shown(value, { path: [], showsAll: true });

/** As a result, a handle is shown as `ok`. That word would be misleading as an argument. */
export const showArgument = (value: unknown): string => showValue(value).replace(/^ok$/, "{ ... }");

/** Omits what a library may vary between runs: the fields of handles, such as the ID of a query, headers for telemetry, and the contents of objects such as `Headers`. */
export const showData = (value: unknown): string => shown(value, { path: [], showsAll: false });

function shown(value: unknown, place: Place): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "function") return "...";
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value !== "object" || value === null) return String(value);
  if (place.path.includes(value)) return "...";
  const handle = place.path.length === 0 ? "ok" : "{ ... }";
  if (handles.has(value)) {
    const data = place.showsAll ? shown(handles.get(value)!(), place) : "{}";
    return data === "{}" ? handle : data;
  }
  if (value instanceof Error)
    return oneLine(`${value.name}: ${String(value.message).replace(USER_CODE_ERROR, "")}`);
  if (value instanceof Date) return `Date(${value.toJSON()})`;
  if (place.path.length > DEPTH_MAX) return "...";
  const inside = { ...place, path: [...place.path, value] };
  const part = (each: unknown): string => shown(each, inside);
  if (Array.isArray(value)) return `[${listed(shownEntries(value, place), part)}]`;
  if (value instanceof Map || value instanceof Set)
    return `${value.constructor.name}([${listed(shownEntries([...value], place), part)}])`;
  if (dataKindOf(value) === "typedArray") return showBuffer(value as Uint8Array, part);
  // A stream of zlib has a buffer of uninitialised memory, which differs between any two runs.
  const summary = place.showsAll || Object.hasOwn(value, "_outBuffer") ? summaryOf(value) : undefined;
  if (summary !== undefined) return `${summary.type}(${summary.parts.map(part).join(", ")})`;
  const fields = shownEntries(readableEntriesOf(value), place).filter(([, each]) => each !== undefined);
  // A handle, such as a transaction, has no data to show.
  if (typeof fields[0]?.[1] === "function") return handle;
  if ("seqnum" in value && "record" in value) return showEntry(value, part);
  const field = ([name, each]: [string, unknown]): string =>
    `${IDENTIFIER.test(name) ? name : JSON.stringify(name)}: ${part(each)}`;
  return fields.length === 0 ? (temporalText(value) ?? "{}") : `{ ${listed(fields, field)} }`;
}

const isTelemetry = (entry: unknown): boolean =>
  Array.isArray(entry) && typeof entry[0] === "string" && TELEMETRY_HEADER.test(entry[0]);

/** Headers are the fields of an object, or the pairs of a list or a map. Only the first items of a list are shown, so a long one is not searched. */
const shownEntries = <Entry>(entries: readonly Entry[], { showsAll }: Place): readonly Entry[] =>
  showsAll || entries.length > ITEMS_MAX || !entries.some(isTelemetry)
    ? entries
    : entries.filter((each) => !isTelemetry(each));

const listed = <Item>(items: readonly Item[], show: (item: Item) => string): string =>
  [...items.slice(0, ITEMS_MAX).map(show), ...(items.length > ITEMS_MAX ? ["..."] : [])].join(", ");

/** A long buffer is shown without its fields, because listing the keys of an upload would take longer than the rest of the run. */
function showBuffer(buffer: Uint8Array, show: (part: unknown) => string): string {
  const fields = buffer.length < ITEMS_MAX ? readableEntriesOf(buffer).slice(buffer.length) : [];
  const first: unknown[] = Array.prototype.slice.call(buffer, 0, ITEMS_MAX + 1);
  const data = fields.filter(([, each]) => typeof each !== "function");
  const parts = data.length === 0 ? [first] : [first, Object.fromEntries(data)];
  return `${buffer.constructor.name}(${parts.map(show).join(", ")})`;
}

/** The other fields of a log entry would push its value off the line. */
function showEntry(
  { seqnum, record }: { seqnum: unknown; record: unknown },
  show: (part: unknown) => string,
): string {
  const { value = record } = (record ?? {}) as { readonly value?: unknown };
  return `{ seqnum: ${show(seqnum)}, record: ${show(value)} }`;
}
