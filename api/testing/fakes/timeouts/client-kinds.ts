/** Guesses a fake's real client, which determines how a real timeout looks. */

import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { isFunction, isObject, storedIn } from "../shapes.ts";

/**
 * A client of the kind `returns errors` resolves with `{ data, error }`, as those of Supabase and Resend do. Any other result with
 * `data` counts as `axios`, because that kind causes a warning only if the code also looks for an error of axios.
 */
export type ClientKind = "fetch" | "returns errors" | "axios" | "axios with an error interceptor";

/** Reads a field without running a fake's getter or proxy. */
const fieldOf = (value: unknown, key: string): unknown =>
  isObject(value) && !isProxy(value) ? storedIn(value, key) : undefined;

function kindOfClient(client: unknown): ClientKind | undefined {
  const interceptors = ["interceptors", "response", "handlers"].reduce(fieldOf, client);
  if (!Array.isArray(interceptors)) return undefined;
  return interceptors.some((each) => isFunction(fieldOf(each, "rejected")))
    ? "axios with an error interceptor"
    : "axios";
}

/** Recognises a client by the result of its method, which can be a mock with only some of the real fields. */
function kindOfResult(method: string, value: unknown): ClientKind | undefined {
  if (!isObject(value) || isProxy(value)) return undefined;
  const hasStatus = "ok" in value || typeof fieldOf(value, "status") === "number";
  if (hasStatus && (isFunction(fieldOf(value, "json")) || /fetch$/i.test(method))) return "fetch";
  // The result of `json` is a server's message, whatever its fields are. After `throwOnError`, Supabase rejects.
  if (/\.json$|\.throwOnError\b/.test(method)) return undefined;
  const hasData = Object.hasOwn(value, "data");
  if (fieldOf(value, "error") === null && (hasData || Object.keys(value).length === 1))
    return "returns errors";
  return hasData && !Object.hasOwn(value, "error") ? "axios" : undefined;
}

/** `parts` are the method and its object, because an axios client is itself a function. */
export const clientKindOf = (
  method: string,
  parts: readonly unknown[],
  result: unknown,
): ClientKind | undefined => parts.map(kindOfClient).find(Boolean) ?? kindOfResult(method, result);

/** Whether an error class's name suggests a request that may have taken effect. A refused connection or a full pool has not sent one. */
export const suggestsLostReply = (name: string): boolean =>
  /Timeout|TimedOut|Connection|Network|Socket|Transport|Transient|Retr[yi]able|Fetch|Gaxios|^RequestError$/.test(
    name,
  ) && !/Refused|Connect(?!ion)|Acquire|Pool|Lock|NotFound|Invalid|Config|Non|Not[A-Z]|Unretr/.test(name);
