/** Runs the fakes of `external(...)` in one run. They have their own event loop, so they survive a caller's crash. */

import { survivingRequests } from "../../../models/applications/operation-faults.ts";
import { RUN_IS_OVER, Scope, watchHandovers } from "../../../models/async/scope.ts";
import type { PendingReply } from "../../../models/functions/test-requests.ts";
import type { OperationMonitor } from "../../../models/system/operations/monitor.ts";
import {
  aggregatedErrorsOf,
  isBug,
  isError,
  networkErrors,
} from "../../../models/system/user-code/error-details.ts";
import { isOfLibrary, outsideFilesOf, sourceLineOf } from "../../../models/system/user-code/source-line.ts";
import { type InContext, OwnStorage } from "../../../scenarios/sandbox/async-context.ts";
import { useHeir } from "../../../scenarios/sandbox/simulated-timers.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import type { TestDeployment } from "../deployment.ts";
import type { Schedule } from "../schedule.ts";
import { BorrowedMethods } from "./borrowed-methods.ts";
import { CallOrder } from "./call-order.ts";
import { Connections } from "./connections.ts";
import { ContextReads } from "./context-reads.ts";
import { restoreArguments } from "./copies/filled-arguments.ts";
import { Fills } from "./copies/fills.ts";
import { EarlyTurns } from "./early-turns.ts";
import { AddedMethods } from "./escapes/added-methods.ts";
import { Escapes } from "./escapes/routes.ts";
import { CopiedEmitters } from "./events/copied-emitters.ts";
import { ListenerLists } from "./events/listener-lists.ts";
import { Remedies } from "./events/remedies.ts";
import { WakeUps } from "./events/wake-ups.ts";
import { HandedBack } from "./handed-back.ts";
import { Callbacks } from "./identity/callbacks.ts";
import type { Handling } from "./identity/method-source.ts";
import { ReturnedCallbacks } from "./identity/returned.ts";
import { StoredWrappers } from "./identity/stored-wrappers.ts";
import { Members } from "./members.ts";
import { SynchronousCalls } from "./mocks/awaited-stubs.ts";
import { LostData } from "./mocks/lost-data.ts";
import { LostSetups } from "./mocks/lost-setups.ts";
import type { CallWithCallback } from "./node-callbacks.ts";
import type { PredictedCall } from "./overloads.ts";
import { type Method, partsIn } from "./shapes.ts";
import { StrayCalls } from "./stray-calls.ts";
import { DirectStreams } from "./streams/direct-streams.ts";
import { ExpectedErrors } from "./timeouts/expected-errors.ts";
import { InheritedTimers } from "./timers/inherited-timers.ts";
import { TimerHints } from "./timers/timer-hints.ts";
import { unrefUnusedTimers } from "./timers/unused-timers.ts";
import { Watcher } from "./watcher.ts";

export const ONE_WAY_NANOS: Nanos = MILLISECOND;
/** For this time, a waiting caller always notices each timer of a fake. */
const POLLED_NANOS: Nanos = 30 * SECOND;
const RUN = "external services";
/** The entry of `learnt` that turns `givesOriginal` off. */
const NEEDS_WRAPPERS = "callbacks need wrappers";

/** The messages with which V8 reports a mistake, and those with which `fetch` reports a network error. */
const MISTAKE =
  /^(Cannot (read|set|destructure|convert|assign|add|delete|mix|use)|Assignment to)| is not (a function|a constructor|(async )?iterable)/;
const NETWORK = /fetch failed|failed to fetch|network ?(error|request)|load failed|^terminated$/i;

/** A library need not expect a request on a handle that has been closed meanwhile, and may then throw an error of any class. */
const isRefusalOfLibrary = (error: unknown): boolean =>
  isError(error) && /^(Type|Range)Error$/.test(error.name) && isOfLibrary(outsideFilesOf(error)[0] ?? "");

let current: Services | undefined;
/** The fakes and handles of the latest run, which the test may still read when the run has ended. */
let values = new WeakMap<object, unknown>();
let callbacks: Callbacks | undefined;
let returned: ReturnedCallbacks | undefined;

export const latestCallbacks = (): Callbacks | undefined => callbacks;

/** Whether a function or the body of the latest run has given a value to a fake as a callback. */
export const wasGiven = (value: unknown): boolean => returned?.isGiven(value) === true;

/** Returns undefined between runs. */
export const currentServices = (): Services | undefined => current;

/** Returns a function that calls `create` once in each run. `first` is its value in the current run. */
export function oncePerRun(create: () => unknown, ...first: [unknown?]): () => unknown {
  if (first.length > 0) values.set(create, first[0]);
  return () => (values.has(create) ? values : values.set(create, create())).get(create);
}

/** The objects with methods that code has awaited from a fake between runs, each with its name. */
const obtainedEarly = new Map<WeakRef<object>, string>();

export function noteObtainedEarly(name: string, value: unknown): void {
  for (const part of partsIn(value)) obtainedEarly.set(new WeakRef(part), name);
}

/** Runs code with new fakes. */
export function withServices<Value>(services: Services, code: () => Value): Value {
  current = services;
  useHeir(services.inherited);
  watchHandovers((each) =>
    services.wakeUps.noteHandover(each, () => services.remedies.mayApply && services.usesV3()),
  );
  values = new WeakMap();
  unrefUnusedTimers();
  restoreArguments();
  ({ callbacks, returned } = services);
  for (const [reference, name] of obtainedEarly) {
    if (reference.deref() === undefined) obtainedEarly.delete(reference);
    services.watcher.watch(reference.deref(), (method) =>
      services.warn(
        `${name}.${method}(...)`,
        "that object was obtained before the run; obtain it in the function",
      ),
    );
  }
  services.borrowed.begin();
  if (services.order.isKept) services.earlyTurns.begin();
  services.escapes?.objects.shared.begin();
  try {
    return code();
  } finally {
    services.end();
    useHeir(undefined);
    watchHandovers(undefined);
    current = undefined;
  }
}

export class Services {
  readonly scope: Scope;
  readonly inherited: InheritedTimers;
  readonly learnt: TestDeployment["learnt"];
  readonly remedies: Remedies;
  readonly lists: ListenerLists;
  readonly wakeUps: WakeUps;
  /** The objects through which a function has reached an asynchronous method. A result never has a copy of one. */
  readonly clients: WeakSet<object> = new WeakSet();
  readonly watcher: Watcher = new Watcher(
    (method) => this.callbacks.has(method),
    () => this.emitters.forwardSlots(),
    () => this.escapes,
  );
  readonly emitters: CopiedEmitters = new CopiedEmitters(this.watcher, (listener, to) => {
    this.strays.noteCallback(listener);
    return this.escapes?.stored(listener, to) ?? listener;
  });
  readonly timerHints: TimerHints = new TimerHints();
  readonly streams: DirectStreams = new DirectStreams();
  /** For a fake's stream or response, the version that functions get with `streamsBodies`. Each read of a field must return the same one. */
  readonly remoteBodies: WeakMap<object, object> = new WeakMap();
  readonly members: Members = new Members();
  readonly strays: StrayCalls;
  readonly borrowed: BorrowedMethods;
  /** It is set only if the run watches for escaped objects. */
  readonly escapes: Escapes | undefined;
  readonly addedMethods: AddedMethods = new AddedMethods(this);
  /** In a fake's code, the operation that has called it. */
  readonly runningCall: OwnStorage<object> = new OwnStorage();
  /** In a callback, the fake's context, in which a fake may keep the current transaction. */
  readonly callbackContext: OwnStorage<InContext> = new OwnStorage();
  readonly contextReads: ContextReads = new ContextReads(this.watcher.replacements, this.runningCall);
  readonly callbacks: Callbacks = new Callbacks(() => this.runningCall.getStore());
  readonly stored: StoredWrappers = new StoredWrappers(this.callbacks, this);
  readonly returned: ReturnedCallbacks;
  readonly fills: Fills;
  readonly handedBack: HandedBack;
  readonly order: CallOrder;
  readonly connections: Connections;
  readonly earlyTurns: EarlyTurns = new EarlyTurns(this);
  /** The operations that may have a Node-style callback. */
  readonly callsWithCallbacks: CallWithCallback[] = [];
  readonly predictedCalls: PredictedCall[] = [];
  /** Names the asynchronous calls that are not operations. */
  readonly warnings: Set<string> = new Set();
  /** The same for calls that released tests with `strict` and `faults: "all"` can make. These are never errors. */
  readonly cautions: Set<string> = new Set();
  /** Whether the run so far differs from that of the same schedule with `isBeforeV3`. */
  needsV3 = false;
  /** The same for `isBeforeV4`. */
  needsV4 = false;
  /** Whether a request has overtaken another on its connection. */
  hasReordered = false;
  readonly isBeforeV3: boolean;
  private readonly isBeforeV4: boolean;
  /** For each service that functions have called: whether they have called an async method. */
  readonly hasOperations: Map<string, boolean> = new Map();
  readonly expectedErrors: ExpectedErrors;
  /** See `Schedule`. */
  readonly failsLikeFetch: string | undefined;
  readonly synchronousCalls: SynchronousCalls = new SynchronousCalls();
  readonly lostSetups: LostSetups = new LostSetups();
  readonly lostData: LostData;
  /** For each service whose fake this run has created, the function that creates it. */
  readonly created: Map<string, object> = new Map();
  /** The synchronous methods that have started asynchronous work, each with its service. */
  readonly startersOfWork: Map<string, string> = new Map();
  /** The number of the fakes' methods that have begun and not ended. */
  runningMethods = 0;
  private readonly simulation: Simulation;
  private readonly turnTimes = new Set<Nanos>();
  private requestsInFlight = 0;
  private readonly rejections: ((error: Error) => void)[] = [];
  private hasGivenOriginal = false;
  isOver = false;
  isInLongFault: () => boolean = () => false;

  constructor(
    simulation: Simulation,
    monitor: OperationMonitor,
    learnt: Services["learnt"],
    { isBeforeV3 = false, isBeforeV4 = false, watchesEscapes, failsLikeFetch, faults }: Schedule,
  ) {
    const trace = monitor.trace!;
    this.learnt = learnt;
    this.order = new CallOrder(learnt, this.earlyTurns, (caller, requests) =>
      survivingRequests(monitor, caller, requests),
    );
    this.returned = new ReturnedCallbacks(
      this.callbacks,
      this.stored.locator,
      learnt,
      () => this.watcher.isInFake,
    );
    this.strays = new StrayCalls(
      learnt,
      () => trace.executions.some(({ scope }) => scope !== undefined),
      (callback) => this.callbacks.wasOnlyCalled(callback),
    );
    this.borrowed = new BorrowedMethods(
      learnt,
      () => this.watcher.isInFake || this.inherited.inherits,
      (name, reason) => this.caution(`${name}(...)`, reason),
    );
    this.escapes = watchesEscapes ? new Escapes(this) : undefined;
    this.connections = new Connections(this, simulation);
    this.lostData = new LostData(learnt);
    this.fills = new Fills(learnt);
    this.handedBack = new HandedBack(learnt);
    this.remedies = new Remedies(learnt);
    this.lists = new ListenerLists(this.remedies);
    this.wakeUps = new WakeUps(simulation, trace);
    this.isBeforeV3 = isBeforeV3;
    this.isBeforeV4 = isBeforeV4;
    this.failsLikeFetch = failsLikeFetch;
    this.expectedErrors = new ExpectedErrors(faults.length > 0);
    this.simulation = simulation;
    this.scope = new Scope("an external service", () => streamFor(simulation.seed, "external services"));
    this.inherited = new InheritedTimers(this.scope, simulation, this);
    simulation.registerControl(RUN, () => {
      this.turnTimes.delete(simulation.nowNanos);
      this.beginTurn();
      this.inherited.run();
      this.scope.run();
      this.schedule();
    });
  }

  /** Call it before the fakes' code runs on their own loop. */
  beginTurn(): void {
    this.scope.nowNanos = this.simulation.nowNanos;
    this.stored.noteFakeTurn();
    this.emitters.forwardSlots();
  }

  /** Runs a turn of the test's body, which must see its own callbacks in place of their wrappers. */
  inBody(turn: () => void): void {
    const run = (): void => this.stored.inBody(turn);
    if (this.escapes === undefined) run();
    else this.escapes.objects.shared.as("body", run);
  }

  /** Whether a method is still running. One that hangs without a timer will have no further effect. */
  get isBusy(): boolean {
    return this.runningMethods + this.requestsInFlight > 0 && this.scope.timers.nextNanos !== undefined;
  }

  /** Explains a method that hangs after it has used Node's thread pool. Only such a use sets `latest` of the fakes' scope. */
  get threadPoolHints(): string[] {
    if (this.runningMethods === 0 || this.isBusy || this.scope.latest.stack === undefined) return [];
    const line = sourceLineOf(this.scope.latest);
    return [
      `A method of a fake had not ended. A fake has used Node's thread pool${line ? ` (${line})` : ""}, for which a simulation cannot wait. Call a synchronous function instead, such as generateKeyPairSync or scryptSync.`,
    ];
  }

  /** The time of the next timer for which a body that has none of its own may be waiting. */
  get awaitedNanos(): Nanos | undefined {
    if (this.isBusy) return this.scope.timers.nextNanos;
    return this.inherited.isIdle ? undefined : this.inherited.nextNanos;
  }

  /** Whether the run has the behaviour that `Schedule.isBeforeV3` turns off. Call it only where that matters. */
  usesV3(): boolean {
    return (this.needsV3 = !this.isBeforeV3);
  }

  /** Whether a request that has arrived ahead of an earlier one on its connection must wait. */
  usesV4(): boolean {
    this.hasReordered ||= this.isBeforeV4;
    return (this.needsV4 = !this.isBeforeV4);
  }

  /** Whether a method that may wait for a callback gets the original, because no wrapper could be replaced later. */
  givesOriginal(callback: Method, method: Method, handling: Handling): boolean {
    const gives =
      !this.learnt.has(NEEDS_WRAPPERS) && this.stored.locator.needsOriginal(callback, method, handling);
    this.hasGivenOriginal ||= gives;
    return gives;
  }

  /** Repeats the run if a relay's promise or an original callback may have aborted it, for example by resuming its caller inside the fake. */
  noteAborted(error: unknown): void {
    this.remedies.results.noteAborted(error);
    if (this.hasGivenOriginal) this.learnt.set(NEEDS_WRAPPERS, []);
  }

  warn(subject: string, reason: string, list: Set<string> = this.warnings): string {
    const warning = `${subject} gets no faults, because ${reason}.`;
    list.add(warning);
    return warning;
  }

  caution(subject: string, reason: string): void {
    this.warn(subject, reason, this.cautions);
  }

  isCallback(value: Method): boolean {
    return this.callbacks.has(value) || this.returned.isGiven(value);
  }

  /**
   * Ends the run if the error of a fake's method shows a bug. A function may catch a `TypeError` that is thrown on purpose. A request
   * is late if it has arrived after its caller had stopped waiting. `scope` is the event loop on which the error was thrown.
   */
  noteError(error: unknown, method: string, isLate: boolean, scope: Scope = this.scope): void {
    const isDeliberate = isError(error) && error.name === "TypeError" && !MISTAKE.test(error.message);
    if (isDeliberate && NETWORK.test(error.message)) networkErrors.add(error);
    else if (!isDeliberate && isBug(error) && !(isLate && isRefusalOfLibrary(error))) scope.fail(error);
    if (!isError(error)) return;
    // A client that has tried several hosts reports all their errors together.
    for (const each of aggregatedErrorsOf(error))
      if (isError(each) && !MISTAKE.test(each.message) && NETWORK.test(each.message)) networkErrors.add(each);
    this.watcher.watchError(error, (called, isAsynchronous) => {
      if (isAsynchronous)
        this.caution(`A call of ${called}(...)`, `it goes through an error of ${method}(...)`);
    });
  }

  /** Returns the promise that a fake gets from a callback. It rejects at the latest when the run ends. */
  callbackResult(executor: ConstructorParameters<typeof Promise<unknown>>[0]): Promise<unknown> {
    const result = new Promise((resolve, reject) => {
      if (this.isOver) throw new Error(RUN_IS_OVER);
      this.rejections.push(reject);
      executor(resolve, reject);
    });
    // A fake need not await a callback that only reports progress.
    result.catch(() => {});
    return result;
  }

  /** Fails the open callbacks, because a database that all runs share would keep their transactions open forever. */
  end(): void {
    this.isOver = true;
    this.streams.warn(this);
    if (this.rejections.length > 0) this.scope.unwind(this.rejections);
    this.watcher.replacements.restore();
    this.escapes?.objects.end();
    this.stored.end();
    this.inherited.end();
    this.strays.end();
    this.borrowed.end();
    this.members.end();
    this.earlyTurns.end();
    this.contextReads.end();
    this.runningCall.disable();
    this.callbackContext.disable();
  }

  /** Counts the services as busy while a method runs. */
  track(method: () => Promise<void>): void {
    this.runningMethods++;
    void method().then(() => this.runningMethods--);
  }

  /** Sends a request. When it has arrived, `arrive` gets the function that sends the reply. */
  send(afterNanos: Nanos, arrive: (reply: () => void) => void): PendingReply {
    const { simulation, scope } = this;
    const sentNanos = simulation.nowNanos;
    let dueNanos: Nanos | undefined;
    this.requestsInFlight++;
    this.inherited.noteRequest();
    scope.timers.add(sentNanos + afterNanos + ONE_WAY_NANOS, () => {
      this.requestsInFlight--;
      arrive(() => void (dueNanos ??= simulation.nowNanos + ONE_WAY_NANOS));
    });
    this.schedule();
    return () => {
      const { nowNanos } = simulation;
      if (dueNanos !== undefined) return dueNanos > nowNanos ? dueNanos - nowNanos : { output: undefined };
      // Besides a timer, another call or the test's body can let the method continue.
      const untilTimer = this.untilTimer(sentNanos) ?? Infinity;
      return ONE_WAY_NANOS + Math.min(untilTimer, Math.floor((nowNanos - sentNanos) / 8));
    };
  }

  /**
   * Returns how long a caller that has waited since `sinceNanos` can sleep before a timer may let its method continue. During a
   * long fault it looks less often, because the interval of a pool would otherwise use up the run's events.
   */
  untilTimer(sinceNanos: Nanos): Nanos | undefined {
    const [{ nextNanos }, { nowNanos }] = [this.scope.timers, this.simulation];
    const leastNanos = this.isInLongFault() ? Math.floor((nowNanos - sinceNanos - POLLED_NANOS) / 64) : 0;
    return nextNanos === undefined ? undefined : Math.max(0, nextNanos - nowNanos, leastNanos);
  }

  /** Wakes the fakes for their next timers. */
  schedule(): void {
    for (const { nextNanos } of [this.scope.timers, this.inherited]) {
      if (nextNanos === undefined) continue;
      // An inherited timer that was late is overdue after a request.
      const atNanos = Math.max(nextNanos, this.simulation.nowNanos);
      if (this.turnTimes.has(atNanos)) continue;
      this.turnTimes.add(atNanos);
      this.simulation.at(atNanos, RUN, undefined);
    }
  }
}
