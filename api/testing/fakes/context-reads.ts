/**
 * Notices when an operation's method reads an `AsyncLocalStorage` in which its caller has another value. A real client would see that
 * value, as an ORM sees the current tenant, but a real server would not. Only the option `sharesAsyncContext` can tell them apart.
 */

import { AsyncLocalStorage, AsyncResource } from "node:async_hooks";
import { type InContext, OwnStorage } from "../../../scenarios/sandbox/async-context.ts";
import { isSandboxStorage } from "../../../scenarios/sandbox/sandbox.ts";
import type { Replacements } from "./replacements.ts";
import { type AnyFunction, fileOf, runningFrames } from "./running-code.ts";
import type { Method } from "./shapes.ts";

/** The parts of a `Callee` that a warning needs. */
interface Reader {
  readonly name: string;
  readonly service: string;
  readonly sharesAsyncContext: boolean | undefined;
}

interface Call {
  readonly reader: Reader;
  readonly inCaller: InContext;
  /** Has the values with which the method began. Any other value is one that the fake has set. */
  readonly start: AsyncResource;
}

function warningFor({ name, service, sharesAsyncContext }: Reader): string {
  const advice = sharesAsyncContext
    ? "The fake began this transaction's callback for another call, so set the value outside the transaction."
    : `Give external("${service}", ...) the option { sharesAsyncContext: true } if the real client sees that value, as an ORM does. If the fake is a server, set that option to false.`;
  return `${name}(...) reads an AsyncLocalStorage, but does not see its caller's value, so the result of the test can be wrong. ${advice}`;
}

export class ContextReads {
  /** For each service, a warning about the first read that has missed a caller's value. */
  readonly warnings: Map<string, string> = new Map();
  private readonly calls = new WeakMap<object, Call>();
  private readonly replacements: Replacements;
  private readonly runningCall: OwnStorage<object>;
  private isWatching = false;

  constructor(replacements: Replacements, runningCall: OwnStorage<object>) {
    this.replacements = replacements;
    this.runningCall = runningCall;
  }

  /** Call it when the method of an operation begins without its caller's values. */
  watch(operation: object, reader: Reader, inCaller: InContext): void {
    if (reader.sharesAsyncContext === false) return;
    this.calls.set(operation, { reader, inCaller, start: new AsyncResource("MethodStart") });
    if (this.isWatching) return;
    this.isWatching = true;
    const apply = (getStore: Method, storage: object): unknown => {
      const read = (): unknown => getStore.call(storage);
      if (!(storage instanceof OwnStorage) && !isSandboxStorage(storage)) this.check(read, apply);
      return read();
    };
    // Node.js has no list of its storages, so only the class can show a read. A scan for stored callbacks does not enter a proxy's traps.
    const { prototype } = AsyncLocalStorage;
    this.replacements.replace(prototype, "getStore", "value", new Proxy(prototype.getStore, { apply }));
  }

  private check(read: () => unknown, trap: AnyFunction): void {
    const call = this.calls.get(this.runningCall.getStore()!);
    if (call === undefined || this.warnings.has(call.reader.service)) return;
    const [value, ofCaller] = [read(), call.inCaller(read)];
    if (ofCaller === undefined || Object.is(ofCaller, value)) return;
    if (!Object.is(call.start.runInAsyncScope(read), value)) return;
    // `AsyncLocalStorage.run` reads the value that it is about to replace, which is not a use of that value.
    if (runningFrames(1, trap).some((frame) => fileOf(frame).startsWith("node:"))) return;
    this.warnings.set(call.reader.service, warningFor(call.reader));
  }
}
