/**
 * The generator driver: runs generator functions (requests.ts) as coroutines inside one process. Clients run
 * their operations with it, servers their background tasks, and `sequentialRole` a whole role.
 *
 * A coroutine waits for one request at a time. Every message that it sends gets a number, and a reply resumes
 * the coroutine that waits for that number. Replies that are late, duplicated or meant for an earlier
 * incarnation of the process match no number. All coroutines of a process share one memory (`recall`,
 * `remember`).
 *
 * Hot code, guarded by `npm run bench -- --only echo`.
 */

import { jitter } from "../../sim/explore/abstraction.ts";
import type { Effects, Machine, Tagged, TimerName } from "../../sim/machine.ts";
import { type ProgramRun, type Progress, resumeProgram, startProgram } from "../../sim/program.ts";
import { add, createInFlight, find, type InFlight, remove } from "../../sim/structures/in-flight.ts";
import type { Nanos } from "../../sim/units.ts";
import { firstNumber } from "./first-number.ts";
import { type AnyMessage, type ClientRequest, type Step, withRequest } from "./requests.ts";
import {
  expectNumbers,
  neverWaits,
  notARequest,
  REQUESTS_PER_STEP_MAX,
} from "./user-code/user-code-error.ts";

interface Coroutine<Context> {
  readonly name: string;
  readonly context: Context;
  readonly run: ProgramRun<unknown, unknown>;
  /** The number of the message that `replies[0]` answers. */
  firstAwaited: number;
  /** Replies that have not arrived are undefined. */
  replies: (Tagged | undefined)[];
  /** How many more replies the coroutine needs. */
  missing: number;
  /** Whether any of its requests has timed out. */
  timedOut?: true;
}

/** The driver's part of a process's state. */
export interface Coroutines<Context> {
  /** The next number for a coroutine or a message. */
  next: number;
  readonly open: InFlight<Coroutine<Context>>;
  /** Maps each unanswered message to the coroutine that sent it. */
  readonly asked: InFlight<number>;
  memory: unknown;
}

/** Returns the driver's state for a process that boots at `nowNanos`. */
export function noCoroutines<Context>(nowNanos: Nanos): Coroutines<Context> {
  return {
    next: firstNumber(nowNanos),
    open: createInFlight(),
    asked: createInFlight(),
    memory: undefined,
  };
}

/** How a protocol matches replies to requests. */
export interface Correlation {
  /** Returns a copy of the message that carries the number. */
  stamp(message: AnyMessage, number: number): AnyMessage;
  numberOf(reply: Tagged): number | undefined;
}

/** The default: a request and its reply have the same `request` field. */
export const BY_REQUEST_FIELD: Correlation = {
  stamp: withRequest,
  numberOf: (reply) => (reply as Tagged & { readonly request?: number }).request,
};

type Out = Effects<Tagged, TimerName>;

interface DriverOptions<Context, State, Result> {
  // biome-ignore lint/suspicious/noExplicitAny: each program has its own argument type.
  readonly programs: Readonly<Record<string, (args: any) => Step<Result>>>;
  /** Names a program in error messages. */
  describe(name: string): string;
  /** Called when a coroutine returns, with the context that it was started with. */
  onReturn(state: State, context: Context, result: Result, name: string, out: Out, timedOut: boolean): void;
  readonly correlation?: Correlation;
  /** Names the timer of a process that runs one coroutine at a time. Default: the coroutine's number. */
  readonly timer?: string;
}

export function coroutineDriver<Context, State extends Coroutines<Context>, Result>({
  programs,
  describe,
  onReturn,
  correlation: { stamp, numberOf } = BY_REQUEST_FIELD,
  timer,
}: DriverOptions<Context, State, Result>) {
  return {
    /** Starts a coroutine. The caller takes `number` from `state.next`. */
    start(state: State, number: number, name: string, args: unknown, context: Context, out: Out): void {
      const run = { id: number, args, results: [] };
      const coroutine = { name, context, run, firstAwaited: 0, replies: [], missing: 0 };
      add(state.open, number, coroutine);
      advance(state, coroutine, startProgram(programOf(name, out), run, out.programs), out);
    },

    /** Delivers a reply. Returns false if no coroutine waits for it. */
    receive(state: State, message: Tagged, out: Out): boolean {
      const request = numberOf(message);
      const owner = request === undefined ? undefined : remove(state.asked, request);
      const coroutine = owner === undefined ? undefined : find(state.open, owner);
      if (coroutine === undefined) return false;
      coroutine.replies[request! - coroutine.firstAwaited] = message;
      coroutine.missing--;
      if (coroutine.missing > 0) return true;
      out.cancelTimer(timer ?? owner!);
      resume(state, coroutine, out);
      return true;
    },

    /** Resumes a coroutine whose timer has fired. */
    timeout(state: State, number: number, out: Out): void {
      const coroutine = find(state.open, number);
      if (coroutine === undefined) return;
      if (coroutine.missing > 0) coroutine.timedOut = true;
      resume(state, coroutine, out);
    },
  };

  function programOf(name: string, { programs: { copyResult } }: Out): (typeof programs)[string] {
    return copyResult === undefined ? programs[name]! : onCopies(programs[name]!, copyResult);
  }

  function resume(state: State, coroutine: Coroutine<Context>, out: Out): void {
    const { name, run, firstAwaited, replies } = coroutine;
    // Replies that are still missing are ignored if they arrive later.
    for (let i = 0; i < replies.length; i++)
      if (replies[i] === undefined) remove(state.asked, firstAwaited + i);
    advance(state, coroutine, resumeProgram(programOf(name, out), run, replies, out.programs), out);
  }

  /** Executes a coroutine's requests until it has to wait or returns. */
  function advance(
    state: State,
    coroutine: Coroutine<Context>,
    first: Progress<ClientRequest, Result>,
    out: Out,
  ): void {
    const { name, context, run } = coroutine;
    const number = run.id;
    let progress = first;
    for (let requests = 0; !progress.done; requests++) {
      if (requests > REQUESTS_PER_STEP_MAX) throw neverWaits(describe(name));
      const { request } = progress;
      if (!isPlainlyValid(request)) expectNumbers(request, describe(name));
      let result: unknown;
      switch (request?.kind) {
        case "ask":
          coroutine.firstAwaited = state.next;
          coroutine.replies = request.questions.map(() => undefined);
          coroutine.missing = request.enough;
          for (const { to, message } of request.questions) {
            const asked = state.next++;
            add(state.asked, asked, number);
            out.send(to, stamp(message, asked));
          }
          if (request.withinNanos !== undefined) out.setTimer(timer ?? number, request.withinNanos);
          return;
        case "pause":
          coroutine.replies = [];
          out.setTimer(timer ?? number, request.nanos);
          return;
        case "clock":
          result = out.now;
          break;
        case "choose":
          result = request.isJitter ? jitter(out, request.options) : out.choose(request.options);
          break;
        case "sample":
          result = out.sample(request.distribution);
          break;
        case "recall":
          result = state.memory;
          break;
        case "remember":
          state.memory = request.value;
          break;
        default:
          throw notARequest(describe(name));
      }
      progress = resumeProgram(programOf(name, out), run, result, out.programs);
    }
    remove(state.open, number);
    onReturn(state, context, progress.answer, name, out, coroutine.timedOut === true);
  }
}

/** Gives a program copies of its arguments and replies. Replay would otherwise repeat its changes to them. */
const onCopies = <Result>(program: (args: unknown) => Step<Result>, copy: <T>(value: T) => T) =>
  function* (args: unknown): Step<Result> {
    const steps = program(copy(args));
    for (let step = steps.next(); ;) {
      if (step.done === true) return step.value;
      const result: unknown = yield step.value;
      step = steps.next(step.value.kind === "ask" ? copy(result) : result);
    }
  };

/** A shortcut past `expectNumbers` for the most frequent requests. */
function isPlainlyValid(request: ClientRequest): boolean {
  switch (request?.kind) {
    case "ask": {
      const { withinNanos } = request;
      return withinNanos === undefined || (typeof withinNanos === "number" && withinNanos >= 0);
    }
    case "clock":
    case "recall":
    case "remember":
      return true;
    default:
      return false;
  }
}

interface SequentialState<Config> extends Coroutines<undefined> {
  readonly config: Config;
  /** The number of the current round. */
  round: number;
}

/**
 * Returns a role that runs `round` again and again, such as a manager that monitors other nodes. Rounds pass
 * data on with `remember`. Every round must wait for something.
 */
export function sequentialRole<Config>(
  round: (config: Config) => Step<void>,
): Machine<Config, SequentialState<Config>, Tagged> {
  const driver = coroutineDriver<undefined, SequentialState<Config>, void>({
    programs: { round },
    describe: () => "a role",
    onReturn: (state, _context, _result, _name, out) => startRound(state, out),
    timer: "goOn",
  });

  function startRound(state: SequentialState<Config>, out: Out): void {
    state.round = state.next++;
    driver.start(state, state.round, "round", state.config, undefined, out);
  }

  return {
    start(config, out) {
      const state = { ...noCoroutines<undefined>(out.now), config, round: 0 };
      startRound(state, out);
      return state;
    },
    receive: (state, _from, message, out) => void driver.receive(state, message, out),
    timeout: (state, _timer, out) => driver.timeout(state, state.round, out),
  };
}
