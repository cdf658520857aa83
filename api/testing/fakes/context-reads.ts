/**
 * Notices when an operation's method reads an `AsyncLocalStorage` in which its caller has another value. A real client would see that
 * value, as an ORM sees the current tenant, but a real server would not. Only the option `sharesAsyncContext` can tell them apart.
 * That option also decides whether a caller gets a value that a method has entered, or a warning.
 */

import { AsyncLocalStorage, AsyncResource } from "node:async_hooks";
import type { InContext, OwnStorage } from "../../../scenarios/sandbox/async-context.ts";
import { isStorageOfUser } from "../../../scenarios/sandbox/sandbox.ts";
import { EnteredValues, isCalledByNode, type Step } from "./entered-values.ts";
import type { Replacements } from "./replacements.ts";
import type { Method } from "./shapes.ts";

/** The parts of a `Callee` that a warning needs. */
interface Reader {
  readonly name: string;
  readonly service: string;
  readonly sharesAsyncContext: boolean | undefined;
}

interface Call {
  readonly reader: Reader;
  readonly lacksFakesContext: boolean;
  /** Has the values with which the function made the call. */
  readonly caller: AsyncResource;
  /** Has the values with which the method began. Any other value is one that the fake has set. */
  readonly start: AsyncResource;
}

/** The parts of an `Operation` that decide which values its method sees. */
interface Caller {
  readonly hasCallersContext: boolean;
  readonly lacksFakesContext: boolean;
}

interface EnteringCall extends Pick<Call, "reader" | "caller"> {
  /** Has the values with which the method reached its first `await`. */
  readonly end: AsyncResource;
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
  text: `${name}(...) sets an AsyncLocalStorage with enterWith, but its caller does not see that value, so the result of the test can be wrong. Give external("${service}", ...) the option { sharesAsyncContext: true } if the real client sets its caller's value. If the fake is a server, set that option to false.`,
});

const lateValue = ({ name, service }: Reader): Warning => ({
  service,
  text: `${name}(...) sets an AsyncLocalStorage with enterWith, but code has read that storage before the method ran, so the result of the test can be wrong. Await the call first, or set the value in a synchronous method.`,
});

/** `call` is the operation whose method makes a read, if that method lacks its caller's values. */
function warningFor(read: () => unknown, call?: Call, entering?: EnteringCall): Warning | undefined {
  const value = read();
  // The fake has set this value itself.
  if (call !== undefined && !Object.is(call.start.runInAsyncScope(read), value)) return undefined;
  if (entering !== undefined)
    return Object.is(entering.end.runInAsyncScope(read), value) ? undefined : lostValue(entering.reader);
  if (call === undefined) return undefined;
  const ofCaller = call.caller.runInAsyncScope(read);
  // A callback's operations get the values of the fake's transaction, even if that callback lacks them.
  const isIntended = Object.is(ofCaller, value) || (call.lacksFakesContext && ofCaller === undefined);
  return isIntended ? undefined : hiddenValue(call.reader);
}

export class ContextReads {
  /** For each service, a warning about the first read that has missed a value. */
  readonly warnings: Map<string, string> = new Map();
  private readonly calls = new WeakMap<object, Call>();
  private readonly steps = new WeakMap<Caller, Step<EnteringCall>>();
  private readonly entered = new EnteredValues<EnteringCall>();
  private readonly replacements: Replacements;
  private readonly runningCall: OwnStorage<object>;
  private isWatching = false;

  constructor(replacements: Replacements, runningCall: OwnStorage<object>) {
    this.replacements = replacements;
    this.runningCall = runningCall;
  }

  /** Call it when a function starts an operation. */
  noteStart(operation: Caller, reader: Reader): void {
    if (reader.sharesAsyncContext === false) return;
    this.watchStorages();
    this.steps.set(operation, this.entered.noteOperation());
  }

  /** Runs the method of an operation until its first `await`. */
  call<Value>(operation: Caller, reader: Reader, inCaller: InContext, method: () => Value): Value {
    const step = this.steps.get(operation);
    if (step === undefined) return method();
    // Under `--no-async-context-frame`, `enterWith` changes the snapshot in which it runs, so this makes a copy.
    const caller = inCaller(() => new AsyncResource("Caller"));
    const { hasCallersContext, lacksFakesContext } = operation;
    if (!hasCallersContext)
      this.calls.set(operation, {
        reader,
        lacksFakesContext,
        caller,
        start: new AsyncResource("MethodStart"),
      });
    const describe = (): EnteringCall => ({ reader, caller, end: new AsyncResource("MethodReturn") });
    try {
      return this.entered.inMethod(step, method, describe);
    } finally {
      if (this.entered.wasReadEarly(step)) this.warn(lateValue(reader));
    }
  }

  end(): void {
    this.entered.end();
  }

  /** Call it before the functions run, because an `AsyncLocalStorage.run` may begin before their first operation. */
  watchStorages(): void {
    if (this.isWatching) return;
    this.isWatching = true;
    this.entered.watch(this.replacements);
    const apply = (getStore: Method, storage: object): unknown => {
      const read = (): unknown => getStore.call(storage);
      if (!isStorageOfUser(storage)) return read();
      const call = this.calls.get(this.runningCall.getStore()!);
      const ofCaller = call === undefined ? read() : call.caller.runInAsyncScope(read);
      const entering = this.entered.enteringCallOf(storage, ({ caller }) =>
        Object.is(caller.runInAsyncScope(read), ofCaller),
      );
      if (entering?.reader.sharesAsyncContext) return entering.end.runInAsyncScope(read);
      const warning = warningFor(read, call, entering);
      if (warning && !this.warnings.has(warning.service) && !isCalledByNode(apply)) this.warn(warning);
      return read();
    };
    // Node.js has no list of its storages, so only the class can show a read. A scan for stored callbacks does not enter a proxy's traps.
    const { prototype } = AsyncLocalStorage;
    this.replacements.replace(prototype, "getStore", "value", new Proxy(prototype.getStore, { apply }));
  }

  private warn({ service, text }: Warning): void {
    if (!this.warnings.has(service)) this.warnings.set(service, text);
  }
}
