/**
 * The event loop of one piece of async code: a call of a function, or the body of a test.
 *
 * The scope runs one callback at a time, such as the settling of a promise or a timer, and then all the microtasks
 * that follow from it. Nothing else runs meanwhile, so the code depends only on the order of these callbacks. If its
 * process crashes, the scope is dropped: its promises never settle, and no `finally` block runs.
 */

import type { RandomStream } from "../../sim/random/streams.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Outcome } from "../system/operations/trace.ts";
import { aggregatedBugIn, innermostBug } from "../system/user-code/error-details.ts";
import {
  atSite,
  captureSite,
  isOfLibrary,
  outsideFilesOf,
  type Site,
} from "../system/user-code/source-line.ts";
import { userCodeError } from "../system/user-code/user-code-error.ts";
import { Timers } from "./timers.ts";

/** The part that depends on Node.js (scenarios/sandbox/). Its globals act on `runningScope()`. */
export interface Sandbox {
  /** Runs a callback, and all the microtasks that follow from it. */
  run(scope: Scope, callback: () => void): void;
  /** Called after each `run`, when no scope is running. */
  afterRun(): void;
  /** Returns a function that runs code with the values that the user's `AsyncLocalStorage` objects have now. */
  captureContext(scope: Scope): <Value>(code: () => Value) => Value;
  /** An `AsyncLocalStorage`. */
  readonly storage: { run<Value>(local: unknown, code: () => Value): Value; getStore(): unknown };
}

let sandbox: Sandbox | undefined;
let running: Scope | undefined;

export function useSandbox(given: Sandbox | undefined): void {
  sandbox = given;
}

/** Async code of a scope has ended on another loop. The scope notices that only when it next wakes. */
export interface Handover {
  readonly scope: Scope;
  readonly isNoticed: boolean;
}

let onHandover: ((handover: Handover) => void) | undefined;

export function watchHandovers(listener: typeof onHandover): void {
  onHandover = listener;
}

/** Returns the scope whose code is running. */
export const runningScope = (): Scope | undefined => running;

/** Lets code of another scope run within the running one's turn. The caller must switch back. */
export function switchScope(scope: Scope | undefined): void {
  running = scope;
}

/** An operation whose promise the code has received. */
export interface Promised {
  readonly name: string;
  readonly site: Site;
  isAwaited: boolean;
  isSettled: boolean;
  /** Whether the operation was running when a race began, so that it may be that race's loser. */
  isRaced?: true;
  /** Whether the code had got a result from Node's thread pool before it started the operation. */
  readonly followsThreadPool: boolean;
}

/** Lets a test find out whether an operation that outlasts its function is the loser of a race (api/testing/races/). */
export interface Referee {
  noteStart(promised: Promised): void;
  /** Called when an operation has ended. Returns whether the code gets its result. */
  delivers(promised: Promised): boolean;
  noteWakeUp(): void;
  /** Called when the code has returned without waiting for an operation. Returns whether that is allowed. */
  excuses(promised: Promised): boolean;
}

/** A promise that notices whether anything waits for it. `await` calls `then`, because this is a subclass. */
export class WatchedPromise<Value> extends Promise<Value> {
  static override readonly [Symbol.species]: PromiseConstructor = Promise;
  #promised: Pick<Promised, "isAwaited"> | undefined;

  static of<Value>(
    promised: Pick<Promised, "isAwaited">,
    executor: ConstructorParameters<typeof Promise<Value>>[0],
  ): Promise<Value> {
    const promise = new WatchedPromise<Value>(executor);
    promise.#promised = promised;
    return promise;
  }

  static isIgnored(promise: Promise<unknown>): boolean {
    return #promised in promise && promise.#promised?.isAwaited === false;
  }

  // biome-ignore lint/suspicious/noThenProperty: this class is a promise.
  override then<A = Value, B = never>(
    onValue?: ((value: Value) => A | PromiseLike<A>) | null,
    onError?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    if (this.#promised !== undefined) this.#promised.isAwaited = true;
    return super.then(onValue, onError);
  }
}

export class Scope {
  /** Names the code in messages. */
  readonly who: string;
  readonly timers: Timers = new Timers();
  nowNanos: Nanos = 0;
  /** Whether other scopes see the values that this code sets with `AsyncLocalStorage.enterWith` before its first `await`. */
  sharesContext = false;
  /** Set when the code has ended. Callbacks that are still pending never run. */
  isOver = false;
  /** How the call has ended. It is set only with the test option `keepsTimers`. A crashed call's timers must not reach a fake. */
  afterEnd: "ended" | "crashed" | undefined;
  /** The first operation that a timer has tried to start after the code had ended. */
  refused: string | undefined;
  /** Whether a timer or an error may have made the code stop waiting for an operation on purpose. */
  mayAbandon = false;
  /** Whether a test has declared that the code may return while a helper is waiting for an operation. */
  allowsBackgroundWork = false;
  referee: Referee | undefined;
  /** The latest operation, which locates a mistake that has no line of its own. */
  latest: Site = {};
  /** The number of operations that have ended. */
  settled = 0;
  /** Set by `failAsStuck`. */
  isStuck = false;
  /** Whether this loop has resumed the code of another call, which then tried to start an operation. */
  hasResumedOther = false;
  /** Whether the code has returned without awaiting one of its operations. */
  hasLeftOperation = false;
  /** Whether the code has got a result of cryptography or compression, which Node.js runs in its thread pool. */
  hasThreadPoolResult = false;
  /** An operation that a function has not awaited, and that causes only a warning. See `expectAwaited`. */
  toleratedOperation: Pick<Promised, "name" | "site"> | undefined;
  /** The first bug, such as a `TypeError`, inside an `AggregateError` that the code did not catch. */
  hiddenBug: unknown;
  /** The callbacks that run even if the code has ended or failed, at most one for each key. No request of theirs is sent then. */
  readonly finalizers: Map<object, () => void> = new Map();
  /** Whether such a callback is running after the code's end. It must then have no effect on a test's fakes either. */
  isFinalizing = false;
  /** Rejects the promise of each open operation. */
  private readonly rejections = new Set<(error: Error) => void>();
  /** Set by `unwind`. */
  private refusalsLeft: number | undefined;
  /** Whether the code has returned without a race, an error or a timeout that would excuse an unfinished operation. */
  private hasEndedItsWork = false;
  private wasConcurrent = false;
  /** The stack traces of the first calls of `Promise.race` and `Promise.any`. */
  private readonly races: Site[] = [];
  private failure: { readonly error: unknown } | undefined;
  private readonly inbox: (() => void)[] = [];
  private readonly unfinished = new Set<Promised>();
  private readonly createStream: () => RandomStream;
  private stream: RandomStream | undefined;

  constructor(who: string, createStream: () => RandomStream) {
    this.who = who;
    this.createStream = createStream;
  }

  get random(): RandomStream {
    return (this.stream ??= this.createStream());
  }

  /** Whether another seed or other latencies could change what the code does. */
  get mayVary(): boolean {
    return this.stream !== undefined || this.wasConcurrent || this.mayAbandon || this.races.length > 0;
  }

  post(callback: () => void): void {
    this.inbox.push(callback);
  }

  get hasCallbacks(): boolean {
    return !this.isOver && this.inbox.length > 0;
  }

  /** Runs async code in which `local` returns a value, also after an `await` and in timers. */
  withLocal<Value>(local: unknown, code: () => Value): Value {
    return sandbox!.storage.run(local, code);
  }

  /** Returns a function that runs `code` with the caller's current `AsyncLocalStorage` values. */
  bound<Value>(code: () => Value): () => Value {
    const inCaller = sandbox!.captureContext(this);
    return () => inCaller(code);
  }

  local(): unknown {
    return sandbox!.storage.getStore();
  }

  /** Call it when a timer or a sleep has ended. If the code was waiting for more, this may have been a timeout. */
  noteWakeUp(): void {
    this.referee?.noteWakeUp();
    this.mayAbandon ||=
      this.timers.nextNanos !== undefined || [...this.unfinished].some(({ isSettled }) => !isSettled);
  }

  /** Call it for `Promise.race` and `Promise.any`. If several operations are running, a loser may go on to start others. */
  noteRace(): void {
    if (this.mayAbandon) return;
    const open = [...this.unfinished].filter(({ isSettled }) => !isSettled);
    for (const each of open) each.isRaced = true;
    this.mayAbandon = open.length > 1 || this.races.push(captureSite()) > RACES_MAX;
  }

  get isWaiting(): boolean {
    return this.rejections.size > 0;
  }

  /**
   * Fails the open operations of code whose run is over, and those that it then starts. Its `finally` blocks run at
   * last, and release what it holds in a module variable.
   */
  unwind(rejections: Iterable<(error: Error) => void> = this.rejections): void {
    this.refusalsLeft = REFUSALS_MAX;
    running = this;
    try {
      sandbox!.run(this, () => {
        for (const reject of rejections) reject(new Error(RUN_IS_OVER));
      });
    } finally {
      running = undefined;
    }
    this.finalize();
  }

  /** Calls async code, and later `done` with its outcome. */
  start(code: () => unknown, done: (outcome: Outcome) => void): void {
    const end = (outcome: Outcome): void => {
      const handover = { scope: this, isNoticed: false };
      if (running !== this && running !== undefined) onHandover?.(handover);
      this.post(() => {
        handover.isNoticed = true;
        done(outcome);
      });
    };
    this.post(() => {
      (async () => code())().then(
        (value) => end({ value }),
        (error: unknown) => end({ error }),
      );
    });
  }

  /** Ends the whole run with an error that the code cannot catch. */
  fail(error: unknown): void {
    this.failure ??= { error: innermostBug(error) };
  }

  /** Call it with an error that fails only a call or a step, so that a test can warn about a bug inside it. */
  noteUncaught(error: unknown): void {
    this.hiddenBug ??= aggregatedBugIn(error);
  }

  /** Like `fail`, for a mistake in the user's code. `problem` continues a sentence about the code. */
  misuse(problem: string, site: Site): void {
    this.fail(atSite(userCodeError(`${this.who} ${problem}`), site));
  }

  /** Runs callbacks and due timers until the code has to wait or has ended. Throws the error of `fail`. */
  run(): void {
    if (sandbox === undefined)
      throw userCodeError(
        `${this.who} is an async function, which cannot run here; use "bokisim run", or a generator`,
      );
    while (!this.isOver && this.failure === undefined) {
      const callback = this.inbox.shift() ?? this.timers.takeDue(this.nowNanos)?.callback;
      if (callback === undefined) return;
      this.turn(callback);
    }
    const { failure } = this;
    this.isFinalizing = true;
    this.finalize();
    this.isFinalizing = false;
    if (failure !== undefined) throw failure.error;
  }

  private finalize(): void {
    let left = FINALIZERS_MAX;
    // The iterator of a Map also visits the entries that a callback adds.
    for (const [key, callback] of this.finalizers) {
      this.finalizers.delete(key);
      if (left-- === 0) return;
      this.turn(callback);
    }
  }

  /** Runs the callback of a timer that has outlived the code. Throws the error of `fail`, unless the call has crashed. */
  runAfterEnd(callback: () => void): void {
    this.turn(callback);
    if (this.failure !== undefined && this.afterEnd !== "crashed") throw this.failure.error;
  }

  private turn(callback: () => void): void {
    running = this;
    try {
      sandbox!.run(this, callback);
    } finally {
      running = undefined;
    }
    sandbox!.afterRun();
  }

  /**
   * Whether the code may start an operation now. Otherwise it has outlived its call, or another call has resumed it
   * through a promise that both share.
   */
  admits(name: string): boolean {
    if (running?.refusalsLeft !== undefined) {
      if (running.refusalsLeft-- > 0) throw new Error(RUN_IS_OVER);
      return false;
    }
    if (running !== this && running !== undefined) {
      running.hasResumedOther = true;
      running.misuse(`resumed ${name}(...) of another call. ${NOTHING_SHARED}`, captureSite());
    }
    if (this.afterEnd !== undefined) this.refused ??= name;
    if (this.isFinalizing && this.hasEndedItsWork) this.toleratedOperation ??= { name, site: captureSite() };
    return running === this && !this.isOver && this.afterEnd === undefined;
  }

  /** Returns the promise of an operation. `begin` receives the function that settles it. An optional operation needs no `await`. */
  promise<Value>(
    name: string,
    site: Site,
    begin: (settle: (outcome: Outcome) => void) => void,
    isOptional = false,
  ): Promise<Value> {
    const promised: Promised = {
      name,
      site,
      isAwaited: false,
      isSettled: false,
      followsThreadPool: this.hasThreadPoolResult,
    };
    if (!isOptional) this.unfinished.add(promised);
    this.latest = site;
    this.referee?.noteStart(promised);
    let settle!: (outcome: Outcome) => void;
    const promise = WatchedPromise.of<Value>(promised, (resolve, reject) => {
      this.wasConcurrent ||= this.isWaiting || this.timers.nextNanos !== undefined;
      this.rejections.add(reject);
      settle = (outcome) =>
        this.post(() => {
          if (this.referee?.delivers(promised) === false) return;
          promised.isSettled = true;
          this.rejections.delete(reject);
          this.settled++;
          if (promised.isAwaited) this.unfinished.delete(promised);
          if (name === "sleep") this.noteWakeUp();
          if (!("error" in outcome)) return resolve(outcome.value as Value);
          // The code may now skip the `await` of another operation, as it skips any other statement.
          this.unfinished.clear();
          this.mayAbandon = true;
          reject(outcome.error);
        });
    });
    begin(settle);
    return promise;
  }

  /**
   * Call it when the code has returned. Fails if the code has forgotten an `await`. In a function, an operation that follows a result
   * from Node's thread pool causes only a warning, because released tests of functions with such background work must keep passing.
   */
  expectAwaited(kind: "function" | "body"): void {
    const isDeliberate = this.mayAbandon || this.allowsBackgroundWork;
    const mayLeave = isDeliberate || this.races.length > 0;
    this.hasEndedItsWork = !mayLeave;
    const left = [...this.unfinished].filter(
      (each) => !each.isAwaited || !(each.isSettled || mayLeave || this.referee?.excuses(each)),
    );
    this.hasLeftOperation = left.length > 0;
    const forgotten = left.filter(({ followsThreadPool }) => kind === "body" || !followsThreadPool);
    if (forgotten.length === 0)
      this.toleratedOperation = left[0] ?? (isDeliberate ? undefined : this.leftAfterLibraryRace());
    const [ignored, open] = [forgotten.find(({ isAwaited }) => !isAwaited), forgotten[0]];
    if (ignored !== undefined)
      this.misuse(`never awaits ${ignored.name}(...); add the missing "await"`, ignored.site);
    else if (open !== undefined)
      this.misuse(
        `returned while ${open.name}(...) was still running; add the missing "await" to the code that calls it. To abandon background work or the loser of a race on purpose, return Promise.race([result]), or set the option allowsBackgroundWork, which applies to the functions of a test`,
        open.site,
      );
  }

  /** A library such as middy races each handler against a deadline, which does not show that the user has abandoned an operation on purpose. */
  private leftAfterLibraryRace(): Promised | undefined {
    if (this.races.length === 0) return undefined;
    const open = this.unfinished.values().find(({ isSettled, isRaced }) => !isSettled && !isRaced);
    return open && this.races.every((site) => isOfLibrary(outsideFilesOf(site)[0] ?? "")) ? open : undefined;
  }

  /** Fails because the code waits although it has no operation and no timer. */
  failAsStuck(): void {
    this.isStuck = true;
    this.misuse(
      `awaits a promise that no simulated operation or timer can settle. It may wait for an event that never comes, or for something outside its process. ${NOTHING_SHARED}`,
      this.latest,
    );
  }
}

export const RUN_IS_OVER = "the run of this call is over";
/** Stops unwinding code that retries forever. */
const REFUSALS_MAX = 100;
/** A stack trace for each race would slow down a loop of them. */
const RACES_MAX = 100;

/** An endless loop can keep adding finalizers. */
const FINALIZERS_MAX = 100;

const NOTHING_SHARED =
  "Calls run in separate processes, so they cannot share a promise or a lock through a module variable, and they cannot wait for real I/O, import() or Node's thread pool. node:crypto uses that pool in a function such as scrypt that was saved before the run; call a synchronous function instead, or import bokisim before the module that calls promisify(scrypt). A limiter or a mutex in a module variable is shared by all simulated processes, and a crashed call never releases it; create it inside the function. The same applies to a client that merges equal requests, as Apollo and urql do. If the promise only caches a read, a test can fill that cache with a call in cluster.withoutFaults(...)";
