/**
 * Code often handles only its real client's form of a timeout. Without the option `onTimeout`, a fake's timeout has another form, so a
 * search passes without running that code. This module only warns, because the real form would be a new fault for a released test.
 */

import type { Site } from "../../../models/system/user-code/source-line.ts";
import { storedIn } from "../fakes/shapes.ts";
import type { ClientKind } from "../fakes/timeouts/client-kinds.ts";
import type { ClassTest, Timeout } from "../fakes/timeouts/expected-errors.ts";
import type { Run } from "../run.ts";
import { UnreachedHandlers } from "./unreached-handlers.ts";

export const fetchRemedy = (service: string): string =>
  `Give external("${service}", ...) the option onTimeout(cause) { throw new TypeError("fetch failed", { cause }); }. If the real client has other errors, throw one of those there.`;

/** axios then creates its own errors, with the `config` that an interceptor needs to repeat the request. */
const AXIOS_OVER_FETCH =
  'Wrap a fake fetch in external(...) instead, and use axios.create({ adapter: "fetch", env: { fetch } }).';

const UNCHECKED = "so the search has not checked the code for that error.";

/** Returns the warning that the kind of a client causes, whatever the code does with the timeout. */
function warningOfKind(kind: ClientKind | undefined, { method, service }: Timeout): string | undefined {
  if (kind === "axios with an error interceptor")
    return `The axios client in external("${service}", ...) has an interceptor for errors, such as that of axios-retry. The interceptor is part of the fake, so it never sees a timeout. ${AXIOS_OVER_FETCH}`;
  if (kind !== "returns errors") return undefined;
  return `${method}(...) returns { error: null }, so the real client probably returns its errors, as Supabase does. bokisim's timeouts reject instead, so the search does not check how the code handles such a result. Give external("${service}", ...) the option onTimeout: (error) => ({ data: null, error }). If the real client rejects, throw the error there.`;
}

const asksForAxiosError = ({ classes, missingFields }: Timeout): boolean =>
  classes.has("AxiosError") || missingFields.has("isAxiosError");

function warningOfAxios(timeout: Timeout): string | undefined {
  const { method, service, missingFields } = timeout;
  const finding = `The code checks whether a timeout of ${method}(...) is an error of axios. bokisim's own error is not, ${UNCHECKED}`;
  if (missingFields.has("config")) return `${finding} ${AXIOS_OVER_FETCH}`;
  if (!asksForAxiosError(timeout) && !missingFields.has("request")) return undefined;
  return `${finding} Give external("${service}", ...) the option onTimeout() { throw new AxiosError("timeout", "ECONNABORTED", undefined, {}); }, with an error code that your code handles.`;
}

const warningOfFetch = ({ method, service, classes }: Timeout): string | undefined =>
  classes.has("TypeError")
    ? `The code checks whether a timeout of ${method}(...) is a TypeError, as that of the real fetch is. bokisim's own error is not, ${UNCHECKED} ${fetchRemedy(service)}`
    : undefined;

export class ErrorHandling {
  private readonly kinds = new Map<string, ClientKind>();
  private readonly matched = new Set<object>();
  /** For each class that has rejected a timeout: the first such test, and the service of each method that had timed out. */
  private readonly missed = new Map<string, ClassTest & { readonly methods: Map<string, string> }>();
  /** The first timeout that code has tested for an error of axios, whatever its client is. */
  private testedForAxios: Timeout | undefined;
  private hasConverted = false;
  private readonly handlers: UnreachedHandlers;
  /** The services that have got a warning. */
  private readonly warned = new Set<string>();
  private readonly repeatsFetch: boolean;

  /** `repeatsFetch` is whether `FetchRetries` will run the code for the `TypeError` of `fetch`. */
  constructor(repeatsFetch: boolean, test: Site) {
    this.handlers = new UnreachedHandlers(test);
    this.repeatsFetch = repeatsFetch;
  }

  /** Takes each run of the search. A warning about a known client appears immediately, because it can explain that run's failure. */
  note(run: Run): void {
    const { kinds, timeouts, matched, hasConverted } = run.expectedErrors;
    this.handlers.note(run);
    this.hasConverted ||= hasConverted;
    for (const [method, kind] of kinds) this.kinds.set(method, kind);
    for (const type of matched) this.matched.add(type);
    for (const timeout of timeouts.values()) {
      if (asksForAxiosError(timeout)) this.testedForAxios ??= timeout;
      const warning = this.warningOf(timeout);
      if (warning !== undefined && !this.warned.has(timeout.service)) {
        this.warned.add(timeout.service);
        console.warn(warning);
      }
      for (const [name, test] of timeout.classes)
        if (name !== "TypeError" && name !== "AxiosError")
          this.missed
            .getOrInsert(name, { ...test, methods: new Map() })
            .methods.set(`${timeout.method}(...)`, timeout.service);
    }
  }

  /** Gives the warnings that need all runs of the search. `fetches` are the services about which `FetchRetries` has warned. */
  warnAtEnd(fetches: Iterable<string> = []): void {
    const warned = new Set([...this.warned, ...fetches]);
    // One handler can cover axios and a database. A fake with other results therefore counts as axios only if no other fake can be it.
    const hasCandidate = this.hasConverted || this.kinds.values().some((kind) => kind !== "returns errors");
    if (this.testedForAxios !== undefined && !hasCandidate) {
      warned.add(this.testedForAxios.service);
      console.warn(warningOfAxios(this.testedForAxios));
    }
    for (const [name, { type, line, methods }] of this.missed) {
      if (this.matched.has(type)) continue;
      for (const service of methods.values()) warned.add(service);
      console.warn(
        `The code${line ? ` in ${line}` : ""} checks whether a timeout of ${[...methods.keys()].join(" or ")} is an instance of ${name}. bokisim's own error is not, ${UNCHECKED} If the real client throws that class, give external(...) an option onTimeout that does so too. Otherwise, onTimeout(error) { throw error; } omits this warning.`,
      );
    }
    try {
      this.handlers.warn(warned, new Set([...this.matched].map((type) => String(storedIn(type, "name")))));
    } catch (error) {
      // Generated source can overflow the stack, which must not fail a test that has passed.
      console.warn(
        `bokisim could not read the error handlers, so it cannot tell whether a timeout has reached each retry: ${error}`,
      );
    }
  }

  private warningOf(timeout: Timeout): string | undefined {
    const kind = this.kinds.get(timeout.method);
    if (kind === "fetch") return this.repeatsFetch ? undefined : warningOfFetch(timeout);
    return kind === "axios" ? warningOfAxios(timeout) : warningOfKind(kind, timeout);
  }
}
