/**
 * One call of a fake's asynchronous method by a function. If the fake invokes an async callback, its reply asks the caller to
 * run that callback, and the caller sends the outcome as a further request. For a transaction, these are BEGIN and COMMIT.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import { type Activation, awaiting, type Relay } from "../../../models/async/activation.ts";
import { runningScope, WatchedPromise } from "../../../models/async/scope.ts";
import { OperationError, sleep } from "../../../models/boki/client/log-api.ts";
import type { FunctionSteps } from "../../../models/functions/requests.ts";
import {
  askTest,
  type ExternalRequest,
  type ExternalTarget,
} from "../../../models/functions/test-requests.ts";
import { showData } from "../../../models/system/operations/show-value.ts";
import {
  type Outcome,
  showOutcome,
  type TracedCall,
  type TracedOperation,
  tracedCall,
} from "../../../models/system/operations/trace.ts";
import { isError } from "../../../models/system/user-code/error-details.ts";
import { captureSite, type Site } from "../../../models/system/user-code/source-line.ts";
import { type InContext, withEntered, withUserContext } from "../../../scenarios/sandbox/async-context.ts";
import { isProxy } from "../../../sim/structures/plain-data.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { PendingOperation } from "./call-order.ts";
import { type ChainLabel, type QueryLabel, shownCall } from "./chain-labels.ts";
import { isDeclared } from "./connections.ts";
import { clientCopy } from "./copies/client-copy.ts";
import { FilledArguments, type Sent } from "./copies/filled-arguments.ts";
import { isAllPrivate, isDelegating } from "./copies/private-state.ts";
import type { Passer } from "./identity/callbacks.ts";
import { handlingOf, mayWait, sourceOf } from "./identity/method-source.ts";
import type { CallbackStyle } from "./node-callbacks.ts";
import { ONE_WAY_NANOS, type Services } from "./services.ts";
import {
  isAsync,
  isClass,
  isConnection,
  isFunction,
  isObject,
  isOpenStream,
  isThenable,
  type Method,
  tagOf,
} from "./shapes.ts";
import { ignoredSignal, signalsAmong, untilAborted } from "./signals.ts";
import { READ } from "./streams/remote-bodies.ts";

/** An SDK has many frames between the user's code and its transport. */
export const FRAMES = 30;

/** The errors of a transaction of IndexedDB or Dexie, which commits as soon as it has no request. */
const EARLY_COMMIT = /^(TransactionInactive|PrematureCommit)Error$/;

export interface Callee extends ExternalTarget {
  /** The call that a trace shows for a query builder, whose `await` has neither arguments nor a source line. */
  readonly origin?:
    | { readonly label: QueryLabel; readonly given: unknown[]; readonly site: Site }
    | undefined;
  readonly label?: ChainLabel | undefined;
  /** With `streamsBodies`, the call that has returned a stream. The stack trace of a read often lacks the user's code. */
  readonly opener?: { readonly site: Site; readonly signals: readonly AbortSignal[] } | undefined;
  /** Set if the call has a callback. */
  readonly style?: CallbackStyle | undefined;
  /** The function that creates the fake. */
  readonly create: () => unknown;
  /** Identifies the connection that keeps the order of its requests, if there is one. */
  readonly connection?: object | undefined;
  /** The same for the end of a callback, which must follow the requests of its transaction. */
  readonly transaction?: object | undefined;
  /** See `ExternalOptions`. */
  readonly changesArguments: boolean | undefined;
  readonly sharesAsyncContext: boolean | undefined;
  readonly obeysSignals: boolean | undefined;
  /** The signals of the synchronous calls that have created the method's object, such as an async generator or a query builder. */
  readonly signals?: readonly AbortSignal[];
  readonly onTimeout: ((error: Error) => unknown) | undefined;
  /** Returns the object that has the method. */
  owner(): unknown;
  /** Returns the method. */
  current(): unknown;
  call(inputs: unknown[]): unknown;
  /** Returns the value that the function gets for a result, or for an argument of its callback. */
  received(value: unknown, isArgument: boolean): unknown;
  /** Returns the fake's own object if the value is a stand-in for one. */
  originalOf(value: object): object | undefined;
}

/** An invocation of a callback, for which the fake waits. */
interface Job {
  readonly atNanos: Nanos;
  isStarted: boolean;
  run(): unknown;
  runInFake(): unknown;
  end(outcome: Outcome): void;
}

export const outcomeOf = (code: () => unknown): Promise<Outcome> =>
  (async () => await code())().then(
    (value) => ({ value }),
    (error: unknown) => ({ error }),
  );

export const disconnection = (who: string): Error =>
  Object.assign(new Error(`${who} has disconnected`), { code: "ECONNRESET" });

/**
 * A real client handles the failure of a promise that it is given, but a fake gets it later or never. The promise's own `then`
 * would also hide a missing `await`.
 */
function leaveToFake(shared: unknown): void {
  if (shared instanceof WatchedPromise) Promise.prototype.then.call(shared, undefined, () => {});
}

/** The contexts in which fakes have invoked callbacks, if they also have the values of those callbacks' callers. */
const extendedContexts = new WeakSet<InContext>();

const isBodyRead = ({ name, opener }: Callee): boolean => opener !== undefined && name.endsWith(READ);

function failLikeFetch(cause: Error): never {
  throw new TypeError("fetch failed", { cause });
}

export class Operation implements Passer {
  readonly activation: Activation;
  readonly callee: Callee;
  /** Whether the fake's method has returned a promise or a query builder. It is undefined until that method has returned. */
  hasReturnedPromise: boolean | undefined;
  private readonly services: Services;
  private readonly caller: TracedCall = tracedCall()!;
  readonly site: Site;
  /** The same with the functions that await the caller, whose handlers can get a timeout. */
  readonly callers: Site;
  private readonly startNanos: Nanos;
  /** The jobs whose outcomes the caller has not sent. */
  private jobs: Job[] = [];
  private readonly callbackErrors = new Set<unknown>();
  private outcome: Outcome | undefined;
  /** The entry of this operation in `allPending`, from which it is removed when its method begins. */
  private pending: PendingOperation | undefined;
  private readonly allPending: Set<PendingOperation>;
  private filled: FilledArguments | undefined;
  /** Whether the method has ended, and its reply brings changes to its arguments. */
  private hasChanges = false;
  /** Whether the caller has stopped waiting, because it has ended or a request has timed out. */
  private isClosed = false;
  /** Whether the method has got a callback that it was predicted not to wait for. */
  private onlyStores = false;
  /** The callbacks, in the form in which the method has got them. */
  private readonly callbacks: Method[] = [];
  /** Whether the method has got an unwrapped callback. The calling function then sends that callback's requests for it. */
  private relaysCalls = false;
  /** Whether the method has got a callback that will run as its caller if the method waits for it. */
  private hasAsyncCallback = false;
  /** Whether the method runs in an async context that includes its caller's values. */
  hasCallersContext = false;
  /** Whether the caller is a callback that lacks the `AsyncLocalStorage` values with which the fake has invoked it. */
  lacksFakesContext = false;
  private hasRunCallback = false;
  /** The signals of this call. Those that have aborted by the end of the method are then removed, because the fake has seen them. */
  private signals: readonly AbortSignal[] = [];
  /** Whether a signal has rejected the caller's promise. The caller then gets nothing from the reply. */
  private isAborted = false;
  /** The trace's entry for the latest request. */
  private traced: TracedOperation | undefined;
  private reply = (): void => {};
  private wakeCaller = (): void => {};

  constructor(services: Services, activation: Activation, callee: Callee) {
    this.services = services;
    this.activation = activation;
    this.callee = callee;
    this.allPending = services.order.pendingOf(activation, callee.service);
    this.startNanos = activation.scope.nowNanos;
    this.site = callee.origin?.site ?? captureSite(FRAMES);
    this.callers = callee.origin?.site ?? services.expectedErrors.captureCallers() ?? this.site;
  }

  get isOpen(): boolean {
    return this.outcome === undefined;
  }

  get hasThrown(): boolean {
    return this.outcome !== undefined && "error" in this.outcome;
  }

  start(given: unknown[]): Promise<unknown> {
    const { services, callee, activation } = this;
    if (!activation.scope.admits(callee.name)) return new Promise(() => {});
    services.contextReads.noteStart(this, callee);
    const [inContext, inCaller] = [services.callbackContext.getStore(), AsyncLocalStorage.snapshot()];
    const { copy: inputs, ...sent } = this.sent(given, (callback) => this.passed(callback, given));
    const filled = new FilledArguments(callee, given, sent);
    this.filled = filled;
    // Code must still be able to close an iterator or a cursor whose signal has aborted.
    const inherited = (callee.signals ?? []).filter(({ aborted }) => !aborted);
    this.signals = [...inherited, ...signalsAmong([...given, ...sent.others.keys()], callee.obeysSignals)];
    services.escapes?.noteSent(
      { name: callee.name, roots: [callee.current(), callee.owner()] },
      inputs,
      sent,
    );
    const callMethod = (): unknown => filled.call(() => callee.call(inputs));
    const callInFake = (): unknown =>
      this.verified(
        services.runningCall.run(this, () => services.contextReads.call(this, callee, inCaller, callMethod)),
      );
    // Contexts cannot be merged, so a callback can have the values of both sides only if the method adds to those of its caller.
    this.lacksFakesContext = inContext !== undefined && !extendedContexts.has(inContext);
    this.hasCallersContext =
      (callee.sharesAsyncContext === true || (this.hasAsyncCallback && !services.isBeforeV3)) &&
      !this.lacksFakesContext;
    const call = this.hasCallersContext
      ? (): unknown => withUserContext(inCaller, activation.scope, callInFake)
      : callInFake;
    // An original callback can get the async context of its caller only through the method.
    const around: InContext = inContext ?? (this.relaysCalls ? inCaller : this.inDefaultContext);
    let hasBegun = false;
    const begin = (): void => {
      if (hasBegun) return;
      hasBegun = true;
      if (callee.connection === undefined)
        services.order.noteArrival(this.pending!, this.allPending, callee.service);
      this.allPending.delete(this.pending!);
      services.track(runMethod);
    };
    const runMethod = async (): Promise<void> => {
      const isLate = this.isClosed;
      let result: unknown;
      const outcome = await outcomeOf(async () => {
        result = await around(call);
        return callee.received(result, false);
      });
      if ("error" in outcome && !this.callbackErrors.has(outcome.error))
        services.noteError(outcome.error, callee.name, isLate);
      if ("error" in outcome && this.hasRunCallback && EARLY_COMMIT.test((outcome.error as Error)?.name))
        services.learnt.set(this.commitsEarly, []);
      this.hasChanges = filled.collect() && (filled.isDeclared || services.usesV3());
      this.outcome = outcome;
      this.signals = this.signals.filter(({ aborted }) => !aborted);
      activation.relays.delete(this.relay);
      if (this.callbacks.length > 0)
        services.stored.locator.noteEnded(
          this.callbacks,
          inputs,
          "value" in outcome ? [result, outcome.value] : [],
        );
      // The end of the run has failed the callbacks, so they must not start now.
      if (services.isOver) return;
      // The method has not waited for these callbacks at all, so they are background work of the fake.
      const background = this.jobs.filter(({ atNanos }) => atNanos === services.scope.nowNanos);
      for (const job of background) void outcomeOf(job.runInFake).then(job.end);
      this.jobs = this.jobs.filter((job) => !background.includes(job));
      this.reply();
    };
    const { name, service, origin } = callee;
    const isOrdered = callee.isOrdered || isDeclared(callee.connection);
    const target = { name, service, isOrdered, isIndirect: callee.isIndirect || inContext !== undefined };
    this.caller.endListeners.add(this.close);
    const steps = this.steps(target, origin?.given ?? given, begin, inCaller);
    const drive = (settle: (outcome: Outcome) => void): void =>
      untilAborted(
        callee.obeysSignals ? this.signals : [],
        (end) => activation.drive(steps, end),
        (outcome, isAborted) => {
          settle(outcome);
          if (isAborted) this.abort(outcome);
        },
      );
    // An SDK that stops reading a response waits for neither the cancellation nor a pipe's next read, and the user cannot add that `await`.
    const isOptional =
      isBodyRead(callee) || (name.endsWith(".cancel") && tagOf(callee.owner()).startsWith("ReadableStream"));
    return activation.scope.promise(name, this.site, drive, isOptional);
  }

  private abort(outcome: Outcome): void {
    const { scope } = this.activation;
    this.close();
    this.isAborted = true;
    // A later call can abort a crashed call's request through a client that both share.
    if (this.traced !== undefined && this.caller.status !== "died") this.traceReply(this.traced, outcome);
    // The body or another call may have aborted the signal while the function was asleep.
    if (runningScope() !== scope) this.services.wakeUps.after(0, scope);
  }

  /** Returns or throws what the real client would after a timeout. */
  private *timedOut(error: Error): FunctionSteps<unknown> {
    const { name, service } = this.callee;
    if (this.isAborted) throw error;
    const onTimeout = this.services.failsLikeFetch === name ? failLikeFetch : this.callee.onTimeout;
    const { expectedErrors } = this.services;
    const hasDeadline = this.signals.length > 0 || this.activation.scope.timers.nextNanos !== undefined;
    const call = { method: name, service, site: this.callers, hasDeadline };
    if (onTimeout === undefined) {
      expectedErrors.noteTimeout(error, call);
      throw error;
    }
    expectedErrors.hasConverted = true;
    const outcome = yield* awaiting(() => outcomeOf(() => onTimeout(error)));
    // An iterator or a stream has no way to return an error, and a loop would take the value for an element.
    if ("value" in outcome && (name.endsWith(".next") || isBodyRead(this.callee))) throw error;
    if (this.traced !== undefined) this.traceReply(this.traced, outcome);
    if ("value" in outcome) {
      if (outcome.value === undefined || isError(outcome.value))
        this.services.cautions.add(
          `The option onTimeout of external("${service}", ...) returned ${outcome.value ? "an error" : "nothing"}, so a timeout looks like a success to the caller. If the real client rejects, throw the error.`,
        );
      return outcome.value;
    }
    const form = outcome.error === error ? "confirmed" : "converted";
    expectedErrors.lostCalls.push({ ...call, error: outcome.error, form });
    this.services.noteError(outcome.error, name, false, this.activation.scope);
    throw outcome.error;
  }

  /** A client's methods see the values that their call has entered at its start. A server's methods see none. */
  private readonly inDefaultContext: InContext = (code) =>
    this.callee.sharesAsyncContext === false ? code() : withEntered(this.activation.scope, code);

  private *steps(
    target: ExternalTarget,
    shown: unknown[],
    begin: () => void,
    inCaller: InContext,
  ): FunctionSteps<unknown> {
    try {
      yield* this.request(target, shown, () => begin, begin);
      const ended: (readonly [Job, Outcome])[] = [];
      while (this.outcome === undefined || this.jobs.some(({ isStarted }) => !isStarted)) {
        yield* awaiting(() => inCaller(() => this.runJobs(ended)));
        if (ended.length === 0) continue;
        const [job, outcome] = ended.shift()!;
        if ("error" in outcome) this.callbackErrors.add(outcome.error);
        yield* this.request({ ...target, name: `the end of ${target.name}`, isIndirect: true }, shown, () => {
          this.jobs = this.jobs.filter((each) => each !== job);
          return () => job.end(outcome);
        });
      }
      // The fake has stopped waiting for these callbacks, so their open operations lack no `await`.
      if (this.jobs.length > 0) this.activation.scope.mayAbandon = true;
    } catch (error) {
      this.close();
      if (!(error instanceof OperationError)) throw error;
      return yield* this.timedOut(error);
    }
    this.close();
    if (this.hasChanges && !this.isAborted) this.services.fills.deliver(this.filled!, this.callee);
    if ("error" in this.outcome) {
      if (isObject(this.outcome.error)) this.services.expectedErrors.ofFakes.add(this.outcome.error);
      throw this.outcome.error;
    }
    if (this.callee.obeysSignals === undefined && this.signals.some(({ aborted }) => aborted))
      this.services.cautions.add(ignoredSignal(this.callee.name, this.callee.service));
    return this.outcome.value;
  }

  /** Starts the new jobs. Resolves when a job has ended, or when a timer of the fake may have made it continue. */
  private runJobs(ended: (readonly [Job, Outcome])[]): Promise<void> {
    const { activation, services } = this;
    for (const job of this.jobs.filter(({ isStarted }) => !isStarted)) {
      job.isStarted = true;
      void outcomeOf(job.run).then((outcome) => {
        ended.push([job, outcome]);
        this.wakeCaller();
      });
    }
    return new Promise((resolve) => {
      this.wakeCaller = resolve;
      const nanos = services.untilTimer(this.startNanos);
      if (ended.length > 0 || this.outcome !== undefined) resolve();
      else if (nanos !== undefined)
        activation.drive(sleep(nanos + ONE_WAY_NANOS) as FunctionSteps<void>, () =>
          activation.scope.post(resolve),
        );
    });
  }

  /**
   * Waits until the method has ended or has invoked a callback. `send` returns the code that runs when the request arrives. Only the
   * first request has `begin`, with which `CallOrder` can call the method earlier.
   */
  private *request(
    target: ExternalTarget,
    shown: unknown[],
    send: () => () => void,
    begin?: () => void,
  ): FunctionSteps<void> {
    const { services, caller, callee } = this;
    const connection = begin === undefined ? callee.transaction : callee.connection;
    const place = connection && services.connections.enqueue(caller, connection, () => send()());
    const request: ExternalRequest = {
      ...target,
      op: "external",
      hold: (nanos) => {
        if (this.pending !== undefined) this.pending.isHeld = true;
        place?.hold(nanos);
      },
      drop: () => {
        this.allPending.delete(this.pending!);
        place?.drop();
      },
      send: (nanos) => {
        if (nanos > 0) request.hold(nanos);
        const arrive = send();
        const deliver = (reply: () => void): void => {
          this.reply = reply;
          arrive();
          if (this.outcome !== undefined || this.jobs.length > 0) reply();
        };
        if (place === undefined) return services.send(nanos, deliver);
        const pending = services.send(nanos, (reply) => place.arrive(() => deliver(reply)));
        // `pending` polls with a growing interval, so a request behind a stall would notice its reply up to an eighth later.
        return () => {
          const waitNanos = place.waitNanos();
          return waitNanos === undefined ? pending() : waitNanos + 2 * ONE_WAY_NANOS;
        };
      },
    };
    if (begin !== undefined) {
      const { name, owner } = callee;
      this.pending = { name, owner, request, caller, begin, turn: this.activation.unsent, isHeld: false };
      this.allPending.add(this.pending);
    }
    const traced = caller.operation(target.name, shown, this.site);
    this.traced = traced;
    if (traced !== undefined) {
      caller.attribute(request, traced);
      traced.data = { given: shown.map(showData).join(", ") };
      traced.otherSites = [this.callers, callee.opener?.site ?? {}];
      if (target.name === callee.name) traced.shown = shownCall(callee, callee.origin?.label);
    }
    const error = (yield* askTest(request)).failed && new OperationError(`${target.name} failed: timeout`);
    if (traced !== undefined && !this.isAborted) this.traceReply(traced, error ? { error } : this.outcome);
    if (error) throw services.usesV3() ? Object.assign(error, { code: "ETIMEDOUT" }) : error;
  }

  private traceReply(traced: TracedOperation, outcome: Outcome | undefined): void {
    if (outcome === undefined) traced.outcome = "calls back";
    // A connection's fields are the fake's internals.
    else if ("value" in outcome && isConnection(outcome.value)) traced.outcome = "ok";
    else {
      traced.outcome = showOutcome(outcome);
      if ("value" in outcome) traced.data!.outcome = showData(outcome.value);
    }
  }

  /** Fails the callbacks for which the fake waits, so that it can roll back. */
  private readonly close = (): void => {
    const { services, caller, callee } = this;
    this.isClosed = true;
    // A late request is meant to follow whatever its caller does after the timeout.
    this.allPending.delete(this.pending!);
    caller.endListeners.delete(this.close);
    for (const job of this.jobs.splice(0)) {
      const error = disconnection(`the caller of ${callee.name}(...)`);
      const end = (): void => job.end({ error });
      const place = callee.transaction && services.connections.enqueue(caller, callee.transaction, end);
      services.send(0, place ? () => place.arrive(end) : end);
    }
  };

  /** Copies a value for the fake. A part that cannot be copied, such as a signal, is shared. */
  private sent<Value>(value: Value, pass?: (callback: Method) => Method): Sent & { copy: Value } {
    const others = new Map<unknown, unknown>();
    function share(part: unknown): void {
      others.set(part, part);
      leaveToFake(part);
    }
    const replace = (part: object): unknown => {
      const isCallback = isFunction(part) && !isClass(part) && !isDelegating(part);
      const other =
        this.callee.originalOf(part) ??
        (isOpenStream(part) || isAllPrivate(part) ? part : isCallback ? pass?.(part) : undefined);
      if (other !== undefined) others.set(part, other);
      return other;
    };
    return { ...clientCopy(value, replace, share), others };
  }

  private passed(argument: Method, given: unknown[]): Method {
    const { callbacks, learnt } = this.services;
    const callback = callbacks.unwatched(argument);
    if (learnt.has(this.commitsEarly)) {
      this.services.warn(
        `The callback of ${this.callee.name}(...)`,
        "the transaction commits as soon as it is idle",
      );
      return callbacks.forStoring(callback, this);
    }
    this.hasAsyncCallback ||= this.runsAsCaller(callback);
    const method = this.callee.current() as Method;
    const handling = handlingOf(method, given, argument);
    // Only a wrapper can bring a declared client's changes to its callback.
    const showsChanges = this.callee.changesArguments === true && handling.calls && !handling.keeps;
    this.onlyStores ||=
      callbacks.prefersOriginals && !learnt.has(this.waits) && !mayWait(method) && !showsChanges;
    const { locator } = this.services.stored;
    const needsOriginal = !this.onlyStores && this.services.givesOriginal(callback, method, handling);
    let passed =
      this.onlyStores || needsOriginal
        ? callbacks.forStoring(callback, this)
        : callbacks.forCalling(callback, this, method, handling);
    // A method that unsubscribes must get what the fake holds now.
    if (!locator.reclaim(passed) && !handling.calls) passed = callback;
    this.callbacks.push(passed);
    this.relaysCalls ||= needsOriginal;
    locator.watch(passed, method, handling);
    if (passed === callback || callbacks.isBypassed(callback)) this.activation.relays.add(this.relay);
    return passed;
  }

  /** Lets a callback that runs in the fake use the context, by running each such operation as a callback of its own. */
  private readonly relay: Relay = {
    accepts: () => runningScope() === this.services.scope && !this.services.isOver,
    run: (operation) => this.asCaller(operation, operation),
  };

  /** Makes a call of a stand-in as the caller, if an original callback of this operation may have made it in the fake. */
  relayed(call: () => unknown): Promise<unknown> | undefined {
    const accepts = this.relaysCalls && this.isOpen && this.relay.accepts() && this.services.usesV3();
    return accepts ? this.asCaller(call, call) : undefined;
  }

  /** The entry of `learnt` with which the method gets wrappers, if it has got an original callback. */
  get wrappingEntry(): string | undefined {
    return this.onlyStores ? this.waits : undefined;
  }

  /** The entry of `learnt` that corrects the prediction. */
  private get waits(): string {
    return `${this.callee.name}() waits`;
  }

  /** The entry of `learnt` with which the method's callbacks run in the fake. */
  private get commitsEarly(): string {
    return `${this.callee.name}() commits when idle`;
  }

  /** The entry of `learnt` for a callback that returns a promise without being `async`. */
  private returnsPromise(callback: Method): string {
    return `${this.callee.name}(${sourceOf(callback)})`;
  }

  private runsAsCaller(callback: Method): boolean {
    return isAsync(callback) || this.services.learnt.has(this.returnsPromise(callback));
  }

  /** Repeats the run with wrappers if a method that was predicted not to wait has returned a pending promise. */
  private verified(result: unknown): unknown {
    this.callee.style?.noteResult(result);
    this.hasReturnedPromise = isObject(result) && (isProxy(result) || "then" in result);
    if (!this.onlyStores || tagOf(result) !== "Promise") return result;
    const pending = Symbol();
    Promise.race([result, pending]).then(
      (first) => first === pending && this.services.learnt.set(this.waits, []),
      () => {},
    );
    return result;
  }

  invokeInFake(callback: Method, self: unknown, given: unknown[]): unknown {
    if (this.isOpen) this.filled?.collectEarly();
    this.showChanges();
    const result = Reflect.apply(callback, self, given);
    if (!this.isOpen || tagOf(result) !== "Promise") return result;
    return this.services.callbackResult((resolve, reject) =>
      (result as Promise<unknown>).then(resolve, reject),
    );
  }

  invoke(callback: Method, self: unknown, given: unknown[]): unknown {
    const { services, callee, isOpen } = this;
    callee.style?.noteArguments(given);
    if (isOpen) this.filled?.collectEarly();
    const callWith = (inputs: unknown[]): unknown => {
      this.showChanges();
      const call = (): unknown => Reflect.apply(callback, self, inputs);
      return callee.style ? callee.style.invoke(callback, call, given, isOpen) : call();
    };
    // The fake needs the result of a synchronous callback, such as a predicate, immediately.
    if (!isOpen || !this.runsAsCaller(callback) || !services.usesV3()) {
      const result =
        services.escapes && !isAsync(callback)
          ? services.escapes.invokeInFake(
              { name: `${callee.name}(...)`, roots: [callee.current(), callee.owner()] },
              { callback, self, given, call: callWith },
            )
          : callWith(given);
      if (!isThenable(result) || (isOpen && isAsync(callback)) || services.remedies.deliveries.has(result))
        return result;
      if (isOpen) services.learnt.set(this.returnsPromise(callback), []);
      else services.warn(`The callback of ${callee.name}(...)`, "it ran after that call had ended");
      return isOpen ? services.callbackResult((resolve, reject) => result.then(resolve, reject)) : result;
    }
    services.callbacks.noteNeeded(callback);
    this.hasRunCallback = true;
    services.escapes?.noteReceiver(callee.name, self);
    const inputs = given.map((each) => callee.received(each, true));
    const inFake = AsyncLocalStorage.snapshot();
    // A fake with a queue may invoke the callback in the context of another call.
    const isExtended = this.hasCallersContext && services.runningCall.getStore() === this;
    if (isExtended) extendedContexts.add(inFake);
    const call = (): unknown =>
      isExtended ? withUserContext(inFake, this.activation.scope, () => callWith(inputs)) : callWith(inputs);
    return this.asCaller(
      async () => this.sent(await services.callbackContext.run(inFake, async () => await call())).copy,
      () => this.invoke(callback, self, given),
    );
  }

  /** Lets a callback see the changes that the method has made so far, unless the caller has stopped waiting. */
  private showChanges(): void {
    if (this.filled?.isDeclared && !this.isClosed) this.filled.apply();
  }

  /** Asks the caller to run some code. `runInFake` runs instead if the method does not wait for the result. */
  private asCaller(run: () => unknown, runInFake: () => unknown): Promise<unknown> {
    const { services } = this;
    const result = services.callbackResult((resolve, reject) => {
      this.jobs.push({
        atNanos: services.scope.nowNanos,
        isStarted: false,
        run,
        runInFake,
        end: (outcome) => ("error" in outcome ? reject(outcome.error) : resolve(outcome.value)),
      });
    });
    if (this.isClosed) this.close();
    else this.reply();
    return result;
  }
}
