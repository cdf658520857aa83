/** How real clients report a timeout. bokisim guesses the client from a fake's result, or from a class for which the code tests. */

import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { isFunction, isObject, storedIn } from "../shapes.ts";

export interface ErrorForm {
  /** What the client does, such as `throws a TypeError, as the real fetch does`. */
  readonly behaviour: string;
  /** Whether the client returns its errors, so that code can mistake one for a success. */
  readonly isReturned?: boolean;
  /** Whether the real error has further members. Correct code can then throw a `TypeError` when it gets this imitation. */
  readonly lacksMembers?: boolean;
  /** Returns the error, or the result that holds it. `reply` is the fake's lost result, if it has one. */
  create(cause: Error, reply: unknown): object;
  /** Tells the user how to give a service this form. */
  remedy(service: string): string;
}

export interface ErrorClass {
  readonly name: string;
  readonly prototype: object;
}

/** Returns the option `onTimeout` for a form. */
export const convertedTo =
  ({ create, isReturned }: ErrorForm, reply: unknown) =>
  (cause: Error): unknown =>
    isReturned ? create(cause, reply) : Promise.reject(create(cause, reply));

const OTHER_ERRORS = "If the real client has other errors, throw one of those there.";

export const FETCH: ErrorForm = {
  behaviour: "throws a TypeError, as the real fetch does",
  create: (cause) => new TypeError("fetch failed", { cause }),
  remedy: (service) =>
    `Give external("${service}", ...) the option onTimeout(cause) { throw new TypeError("fetch failed", { cause }); }. ${OTHER_ERRORS}`,
};

const RETURNED: ErrorForm = {
  behaviour: "returns { data: null, error }, as Supabase and Resend do",
  isReturned: true,
  create: (error) => ({ data: null, error }),
  remedy: (service) =>
    `Give external("${service}", ...) the option onTimeout: (error) => ({ data: null, error }). If the real client rejects, throw the error there.`,
};

/** axios then creates its own errors, with the request's `config` that its interceptors need. */
const AXIOS_REMEDY =
  'Wrap a fake fetch in external(...) instead, and use axios.create({ adapter: "fetch", env: { fetch } }).';

/** Code often retries only one of these: axios-retry, for example, does not retry after the option `timeout`. */
export const AXIOS: readonly ErrorForm[] = [
  ["ECONNRESET", "socket hang up"],
  ["ECONNABORTED", "timeout of 1000ms exceeded"],
].map(([code, message]) => ({
  behaviour: `throws an AxiosError with the code ${code}, as the real axios does`,
  lacksMembers: true,
  create: (cause, reply) =>
    Object.assign(new Error(message, { cause }), {
      name: "AxiosError",
      isAxiosError: true,
      code,
      config: (reply as { readonly config?: unknown } | undefined)?.config ?? {},
      request: {},
    }),
  remedy: () => AXIOS_REMEDY,
}));

/** Reads a field without running a fake's getter or proxy. */
const fieldOf = (value: unknown, key: string): unknown =>
  isObject(value) && !isProxy(value) ? storedIn(value, key) : undefined;

/** A result with only these fields may be a mock of a response of axios. */
const FIELDS_OF_MOCK = ["data", "status", "statusText", "headers"];

/** Returns the forms of the real client that a method's result suggests. The result can be a mock with only some fields. */
export function formsOfResult(method: string, value: unknown): readonly ErrorForm[] {
  if (!isObject(value) || isProxy(value)) return [];
  const hasStatus = typeof fieldOf(value, "status") === "number";
  if (("ok" in value || hasStatus) && (isFunction(fieldOf(value, "json")) || /fetch$/i.test(method)))
    return [FETCH];
  // The result of `json` is a server's message, whatever its fields are.
  if (!Object.hasOwn(value, "data") || method.endsWith(".json")) return [];
  if (fieldOf(value, "error") === null) return [RETURNED];
  if (hasStatus && Object.hasOwn(value, "config")) return AXIOS;
  const isOfHttp = hasStatus || /\.(post|patch)$/.test(method);
  return isOfHttp && Object.keys(value).every((key) => FIELDS_OF_MOCK.includes(key)) ? AXIOS : [];
}

function interceptsErrors(client: unknown): boolean {
  const handlers = ["interceptors", "response", "handlers"].reduce(fieldOf, client);
  return Array.isArray(handlers) && handlers.some((each) => isFunction(fieldOf(each, "rejected")));
}

/** Returns a warning if one of these parts of a fake is an axios client with an interceptor for errors. */
export const lostInterceptor = (service: string, parts: readonly unknown[]): string | undefined =>
  parts.some(interceptsErrors)
    ? `The axios client in external("${service}", ...) has an interceptor for errors, such as that of axios-retry. The interceptor is part of the fake, so it never sees a timeout. ${AXIOS_REMEDY}`
    : undefined;

/** Whether a class's name suggests a request that may have taken effect. A refused connection or a full pool has not sent one. */
export const isOfLostReply = (name: string): boolean =>
  /Timeout|TimedOut|Connection|Network|Socket|Transport|Fetch|[aA]xios|^RequestError$/.test(name) &&
  !/Refused|Connect(?!ion)|Acquire|Pool|Lock/.test(name);

/** The error has the fields of `base` if the client is known. The class's constructor does not run, because its parameters are unknown. */
export const instanceOf = ({ name, prototype }: ErrorClass, base?: ErrorForm): ErrorForm => ({
  behaviour: `throws an instance of ${name}, for which the code tests`,
  lacksMembers: true,
  create(cause, reply) {
    const error = base?.create(cause, reply) ?? Object.assign(new Error(cause.message, { cause }), cause);
    return Object.setPrototypeOf(Object.defineProperty(error, "name", { value: name }), prototype);
  },
  remedy: (service) =>
    base !== undefined && AXIOS.includes(base)
      ? AXIOS_REMEDY
      : `Give external("${service}", ...) an option onTimeout that throws such an error. ${OTHER_ERRORS}`,
});
