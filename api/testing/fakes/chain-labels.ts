/**
 * Lets a trace show the arguments of a chain such as `db("orders").where("id", 1).update(...)`. A part's name omits them, because the
 * search must recognise the same method in other calls and runs.
 */

import { showArgument } from "../../../models/system/operations/show-value.ts";
import type { ShownCall } from "../../../models/system/operations/trace.ts";
import { isProxy } from "../../../sim/structures/plain-data.ts";
import { isObject, isOptions, memberOf } from "./shapes.ts";

/** The text that replaces the start of a part's name. */
export interface ChainLabel {
  readonly replaces: string;
  /** All stand-ins of a query builder that changes itself share this object, because code may drop the result of a call such as `where`. */
  readonly chain: { text: string };
}

interface Named {
  readonly name: string;
  readonly label?: ChainLabel | undefined;
}

const ARGUMENT_LENGTH_MAX = 40;
/** A loop can extend a chain without limit. */
const LENGTH_MAX = 160;
const FIELDS_MAX = 8;

/** An object of a library, such as the schema of a table, would fill the line. Reading it could also run a getter. */
function isSmallData(value: unknown, depth = 2): boolean {
  if (!isObject(value)) return typeof value !== "string" || value.length <= LENGTH_MAX;
  if (depth === 0 || isProxy(value) || !isOptions(value)) return false;
  if (Array.isArray(value) && value.length > FIELDS_MAX) return false;
  const members = Object.keys(value).map((key) => memberOf(value, key));
  return (
    members.length <= FIELDS_MAX && members.every((each) => !each.get && isSmallData(each.value, depth - 1))
  );
}

function shownArgument(given: unknown): string {
  // Escaping a whole document would take longer than the rest of the run.
  const value = typeof given === "string" ? given.slice(0, ARGUMENT_LENGTH_MAX) : given;
  const text = isSmallData(value) ? showArgument(value) : "...";
  return text.length > ARGUMENT_LENGTH_MAX ? `${text.slice(0, ARGUMENT_LENGTH_MAX - 3)}...` : text;
}

export const labelOf = ({ name, label }: Named): string =>
  label !== undefined && name.startsWith(label.replaces)
    ? label.chain.text + name.slice(label.replaces.length)
    : name;

/** Returns the label for the result of a synchronous call. `extendsQuery` is true if a query builder has returned itself. */
export function labelAfter(
  method: Named,
  given: readonly unknown[],
  resultName: string,
  extendsQuery: boolean,
): ChainLabel {
  const whole = `${labelOf(method)}(${given.map(shownArgument).join(", ")})`;
  const text = whole.length > LENGTH_MAX ? `...${whole.slice(-LENGTH_MAX)}` : whole;
  const shared = extendsQuery ? method.label?.chain : undefined;
  return { replaces: resultName, chain: Object.assign(shared ?? {}, { text }) };
}

/** The call that has returned a query builder, and the text of its whole chain at that time. */
export interface QueryLabel {
  readonly method: string;
  readonly text: string | undefined;
}

/** Returns how a trace shows an operation. `query` is set if the operation is the `await` of a query builder. */
export function shownCall(callee: Named, query: QueryLabel | undefined): ShownCall {
  if (query === undefined) return { name: labelOf(callee) };
  const text = callee.label?.chain.text;
  return text === query.text ? { name: query.method } : { name: text!, hasArguments: true };
}
