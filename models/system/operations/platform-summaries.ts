/** Describes the objects whose fields hide their data: those of the web platform, Node's streams and the AWS SDK's commands. */

export interface Summary {
  readonly type: string;
  /** The values to show in parentheses after the type. */
  readonly parts: readonly unknown[];
}

const entriesOf = (value: Iterable<[string, unknown]>): object => Object.fromEntries(value);

/** The keys are values of `Symbol.toStringTag`, which also match the classes of a polyfill. */
const PARTS: Readonly<Record<string, (value: never) => unknown[]>> = {
  URL: ({ href }: URL) => [href],
  URLSearchParams: (parameters: URLSearchParams) => [String(parameters)],
  Headers: (headers: Headers) => [entriesOf(headers)],
  FormData: (form: FormData) => [entriesOf(form)],
  Request: ({ method, url, headers }: Request) => [`${method} ${url}`, entriesOf(headers)],
  Response: ({ status }: Response) => [status],
  Blob: ({ size }: Blob) => [{ size }],
  File: ({ name, size }: File) => [name, { size }],
};

/** Summarises such an object for a trace. Returns undefined for any other object. */
export function summaryOf(value: object): Summary | undefined {
  try {
    // The fields of a stream of Node.js are its internal state.
    if (Object.hasOwn(value, "_readableState") || Object.hasOwn(value, "_writableState"))
      return { type: value.constructor.name, parts: [] };
    if (Object.hasOwn(value, "middlewareStack") && Object.hasOwn(value, "input"))
      return { type: value.constructor.name, parts: [Reflect.get(value, "input")] };
    const type = Object.prototype.toString.call(value).slice(8, -1);
    return Object.hasOwn(PARTS, type) ? { type, parts: PARTS[type]!(value as never) } : undefined;
  } catch {
    // An imitation of such a class may lack a member, and a trace must not fail the code that it shows.
    return undefined;
  }
}
