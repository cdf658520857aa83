/**
 * Notices when an operation's method reads an `AsyncLocalStorage` in which its caller has another value. A real client would see that
 * value, as an ORM sees the current tenant, but a real server would not. Only the option `sharesAsyncContext` can tell them apart.
 * It also notices when a caller reads a storage in which a method has entered another value.
 */

import { AsyncLocalStorage, AsyncResource } from "node:async_hooks";
import { type Activation, runningActivation } from "../../../models/async/activation.ts";
import { type InContext, OwnStorage } from "../../../scenarios/sandbox/async-context.ts";
import { isSandboxStorage } from "../../../scenarios/sandbox/sandbox.ts";
import type { Replacements } from "./replacements.ts";
import { fileOf, runningFrames } from "./running-code.ts";
import type { Method } from "./shapes.ts";

/** The parts of a `Callee` that a warning needs. */
interface Reader {
  readonly name: string;
  readonly service: string;
  readonly sharesAsyncContext: boolean | undefined;
}

interface Call {
  readonly reader: Reader;
  /** Has the values with which the function made the call. */
  readonly caller: AsyncResource;
  /** Has the values with which the method began. Any other value is one that the fake has set. */
  readonly start: AsyncResource;
}

/** The parts of an `Operation` that decide which values its method sees. */
interface Caller {
  readonly activation: Activation;
  readonly hasCallersContext: boolean;
}

interface ReturnedCall extends Call {
  /** Has the values with which the method reached its first `await`. */
  readonly end: AsyncResource;
}

interface History {
  /** The operations of one function. */
  readonly calls: ReturnedCall[];
  /** For each storage, the number of calls that have been examined, and the last of them that entered a value. */
  readonly storages: Map<object, { checked: number; entering?: ReturnedCall }>;
}

interface Warning {
  readonly service: string;
  readonly text: string;
}

function hiddenValue({ name, service, sharesAsyncContext }: Reader): Warning {
  const advice = sharesAsyncContext
    ? "The fake began this transaction's callback for another call, so set the value outside the transaction."
    : `Give external("${service}", ...) the option { sharesAsyncContext: true } if the real client sees that value, as an ORM does. If the fake is a server, set that option to false.`;
  const text = `${name}(...) reads an AsyncLocalStorage, but does not see its caller's value, so the result of the test can be wrong. ${advice}`;
  return { service, text };
}

const lostValue = ({ name, service }: Reader): Warning => ({
  service,
  text: `${name}(...) sets an AsyncLocalStorage with enterWith, but its caller does not see that value, so the result of the test can be wrong. Set the value in the function or in a synchronous method. If the fake is a server, give external("${service}", ...) the option { sharesAsyncContext: false }.`,
});

export class ContextReads {
  /** For each service, a warning about the first read that has missed a value. */
  readonly warnings: Map<string, string> = new Map();
  private readonly calls = new WeakMap<object, Call>();
  private readonly histories = new WeakMap<Activation, History>();
  private readonly replacements: Replacements;
  private readonly runningCall: OwnStorage<object>;
  private isWatching = false;

  constructor(replacements: Replacements, runningCall: OwnStorage<object>) {
    this.replacements = replacements;
    this.runningCall = runningCall;
  }

  /** Runs the method of an operation until its first `await`. */
  call<Value>(operation: Caller, reader: Reader, inCaller: InContext, method: () => Value): Value {
    if (reader.sharesAsyncContext === false) return method();
    this.watchReads();
    // Before Node.js 24, `enterWith` changes the snapshot in which it runs, so this copies the caller's values.
    const caller = inCaller(() => new AsyncResource("Caller"));
    const call = { reader, caller, start: new AsyncResource("MethodStart") };
    if (!operation.hasCallersContext) this.calls.set(operation, call);
    try {
      return method();
    } finally {
      const history: History = this.histories.get(operation.activation) ?? { calls: [], storages: new Map() };
      this.histories.set(operation.activation, history);
      history.calls.push({ ...call, end: new AsyncResource("MethodReturn") });
    }
  }

  private watchReads(): void {
    if (this.isWatching) return;
    this.isWatching = true;
    const apply = (getStore: Method, storage: object): unknown => {
      const read = (): unknown => getStore.call(storage);
      const isOfUser = !(storage instanceof OwnStorage) && !isSandboxStorage(storage);
      const warning = isOfUser ? this.warningFor(storage, read) : undefined;
      if (warning === undefined || this.warnings.has(warning.service)) return read();
      // `AsyncLocalStorage.run` reads the value that it is about to replace, which is not a use of that value.
      if (!runningFrames(1, apply).some((frame) => fileOf(frame).startsWith("node:")))
        this.warnings.set(warning.service, warning.text);
      return read();
    };
    // Node.js has no list of its storages, so only the class can show a read. A scan for stored callbacks does not enter a proxy's traps.
    const { prototype } = AsyncLocalStorage;
    this.replacements.replace(prototype, "getStore", "value", new Proxy(prototype.getStore, { apply }));
  }

  private warningFor(storage: object, read: () => unknown): Warning | undefined {
    const [value, call] = [read(), this.calls.get(this.runningCall.getStore()!)];
    // The fake has set this value itself.
    if (call !== undefined && !Object.is(call.start.runInAsyncScope(read), value)) return undefined;
    const ofCaller = call === undefined ? value : call.caller.runInAsyncScope(read);
    // In plain Node.js, a method runs in its caller's turn until its first `await`, so that caller gets a value which it enters.
    const entering = this.lastToEnter(storage, read);
    if (entering !== undefined && Object.is(entering.caller.runInAsyncScope(read), ofCaller))
      return Object.is(entering.end.runInAsyncScope(read), value) ? undefined : lostValue(entering.reader);
    return call && ofCaller !== undefined && !Object.is(ofCaller, value)
      ? hiddenValue(call.reader)
      : undefined;
  }

  /** Returns the running function's latest operation whose method has entered a value in a storage. */
  private lastToEnter(storage: object, read: () => unknown): ReturnedCall | undefined {
    const activation = runningActivation() ?? (this.runningCall.getStore() as Caller | undefined)?.activation;
    const history = activation && this.histories.get(activation);
    if (history === undefined) return undefined;
    const known = history.storages.get(storage) ?? { checked: 0 };
    history.storages.set(storage, known);
    for (; known.checked < history.calls.length; known.checked++) {
      const call = history.calls[known.checked]!;
      if (!Object.is(call.start.runInAsyncScope(read), call.end.runInAsyncScope(read))) known.entering = call;
    }
    return known.entering;
  }
}
