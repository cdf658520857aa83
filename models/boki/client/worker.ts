/**
 * A function worker: runs one call at a time as a sequential program and, like Boki's worker library, sends
 * the call's log operations to the engine over a pair of pipes (docs/models/boki.md, "The API").
 *
 * The worker numbers its operations and matches responses by that number. An append that the engine discards
 * during a view change is guaranteed not to be in the log, so the worker retries it up to four times, after
 * 5, 10, 20 and 40 ms. Nothing else is retried. An operation that times out has an unknown outcome.
 *
 * The worker abandons its call, and the call's operations in flight, when the engine no longer knows the
 * call. It learns this when the engine announces a restart, answers an operation with `cancelled`, or
 * dispatches another call.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address, Effects, Machine, OperationId } from "../../../sim/machine.ts";
import { type ProgramRun, type Progress, resumeProgram, startProgram } from "../../../sim/program.ts";
import {
  add,
  createInFlight,
  find,
  type InFlight,
  numbersOf,
  remove,
  removeAll,
} from "../../../sim/structures/in-flight.ts";
import { type Bytes, MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { firstNumber } from "../../system/first-number.ts";
import type { Defects } from "../protocol/defects.ts";
import { join, type LogBookId } from "../protocol/identifiers.ts";
import type { BokiMessage, CallId, EngineToWorker } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import {
  LogError,
  type LogProgram,
  type LogRequest,
  type LogResult,
  type ProgramEnd,
  type RequestResult,
} from "./log-api.ts";
import {
  CHECKS_PER_TIMEOUT,
  describeOperation,
  handleLocally,
  hasInvalidArguments,
  messageFor,
  outcomeOf,
} from "./log-client.ts";
import {
  type ObservedOperation,
  observeBegun,
  observeInvoked,
  observeReturned,
} from "./worker-observations.ts";

export interface WorkerConfig {
  readonly engine: Address;
  readonly appendBytesMax: Bytes;
  readonly auxBytesMax: Bytes;
  readonly operationTimeoutNanos: Nanos;
  /** The back-off before each retry of an append that the engine discarded. */
  readonly retrySleeps: readonly Nanos[];
  readonly mutation: number;
  readonly defects: Defects;
  /** Whether to report each call to the observers, so that they can attribute its operations to a workload. */
  readonly reportsCalls?: boolean;
}

/** An operation that is waiting for its response. */
interface OpenOperation extends ObservedOperation {
  /** The operation's index in an `all` request, or 0. */
  readonly slot: number;
  readonly measured: OperationId;
  readonly begunNanos: Nanos;
  attempt: number;
}

interface RunningCall {
  readonly call: CallId;
  readonly logBook: LogBookId;
  readonly program: string;
  readonly run: ProgramRun<unknown, RequestResult>;
  /** The results received so far for the operations of the current request. */
  results: (RequestResult | undefined)[];
  missing: number;
  /** Whether the current request is an `all`. */
  several: boolean;
}

export interface WorkerState {
  readonly config: WorkerConfig;
  call: RunningCall | undefined;
  open: InFlight<OpenOperation>;
  nextClient: number;
  nextRun: number;
  nextChild: number;
  /** Whether the timer that checks for timed-out operations is set. */
  timeoutArmed: boolean;
}

type WorkerEffects = Effects<BokiMessage>;

const WAKE = "sleep";
const TIMEOUT = "timeout";
/** The mutation `retriesSlowAppend` resends an append after this delay. */
const SLOW_APPEND_NANOS: Nanos = MILLISECOND;

/** The programs are code, so they come with the process (`ProcessOptions.programs`) and are not state. */
export const worker: Machine<WorkerConfig, WorkerState, BokiMessage> = {
  start(config, out) {
    out.send(config.engine, { kind: "workerStarted" });
    // Each incarnation numbers from a different start, so a late response for an earlier incarnation
    // matches nothing.
    const first = firstNumber(out.now);
    return {
      config,
      call: undefined,
      open: createInFlight(),
      nextClient: first,
      nextRun: first,
      nextChild: first,
      timeoutArmed: false,
    };
  },

  receive(state, _from, message, out) {
    switch (message.kind) {
      case "call":
        if (state.call?.call === message.call) {
          out.count("worker.callAgain");
          return;
        }
        abandonCall(state, out);
        if (state.config.reportsCalls)
          out.observe?.({ kind: "callReceived", args: message.input.args } satisfies Observation);
        begin(state, { ...message, program: message.input.program }, message.input.args, out);
        return;

      case "opResult":
        handleResult(state, message, out);
        return;

      case "invokeResult": {
        const open = find(state.open, message.client);
        if (open === undefined) {
          out.count("worker.unknownResult");
          return;
        }
        const { slot } = open;
        out.complete(open.measured, "ok", message.output);
        observeInvoked(open, out);
        remove(state.open, message.client);
        finish(state, slot, { output: message.output }, out);
        return;
      }

      case "engineStarted":
        if (state.call !== undefined && message.dropped?.includes(state.call.call) !== false)
          abandonCall(state, out);
        return;

      default:
        throw new Error(`a worker received an unexpected message: ${message.kind}`);
    }
  },

  timeout(state, timer, out) {
    if (timer === WAKE) {
      finish(state, 0, 0, out);
      return;
    }
    if (timer === TIMEOUT) {
      timeOutOperations(state, out);
      return;
    }
    const client = Number(String(timer).slice("retry ".length));
    const open = find(state.open, client);
    if (open !== undefined) sendAppend(state, client, open, out);
  },
};

function programOf(name: string, out: WorkerEffects): LogProgram {
  const program = out.programs.known?.[name];
  if (program === undefined) throw new Error(`the worker has no program named ${name}`);
  return program as LogProgram;
}

function begin(
  state: WorkerState,
  of: Pick<RunningCall, "call" | "logBook" | "program">,
  args: unknown,
  out: WorkerEffects,
): void {
  const { call, logBook, program } = of;
  const run: ProgramRun<unknown, RequestResult> = { id: state.nextRun++, args, results: [] };
  state.call = { call, logBook, program, run, results: [], missing: 0, several: false };
  runUntilBlocked(state, startProgram(programOf(program, out), run, out.programs), out);
}

/** Executes the program's requests until one has to wait for a response or the program ends. */
function runUntilBlocked(
  state: WorkerState,
  first: Progress<LogRequest, ProgramEnd>,
  out: WorkerEffects,
): void {
  let progress = first;
  for (;;) {
    const running = state.call!;
    if (progress.done) {
      const end = progress.answer;
      if ("again" in end) {
        begin(state, running, end.again, out);
        return;
      }
      state.call = undefined;
      out.send(state.config.engine, { kind: "callDone", call: running.call, output: end.output });
      return;
    }
    const { request } = progress;
    const immediate = handleLocally(request, state.config.engine, out);
    if (immediate === undefined) {
      issueAll(state, request, out);
      if (running.missing > 0) return;
    }
    const result =
      immediate ?? (running.several ? (running.results as RequestResult[]) : running.results[0]!);
    progress = resume(state, result, out);
  }
}

function resume(
  state: WorkerState,
  result: RequestResult,
  out: WorkerEffects,
): Progress<LogRequest, ProgramEnd> {
  const running = state.call!;
  try {
    return resumeProgram(programOf(running.program, out), running.run, result, out.programs);
  } catch (error) {
    // An uncaught `LogError` fails the call. Any other exception is a bug in the program.
    if (!(error instanceof LogError)) throw error;
    out.programs.delete(running.run.id);
    return { done: true, answer: { output: { error: error.outcome } } };
  }
}

function finish(state: WorkerState, slot: number, result: RequestResult, out: WorkerEffects): void {
  const running = state.call!;
  running.results[slot] = result;
  running.missing--;
  if (running.missing > 0) return;
  const all = running.results as RequestResult[];
  runUntilBlocked(state, resume(state, running.several ? [...all] : all[0]!, out), out);
}

/** Abandons the running call without an output. Its operations in flight may or may not take effect. */
function abandonCall(state: WorkerState, out: WorkerEffects): void {
  if (state.call === undefined) return;
  for (const { measured } of removeAll(state.open)) out.complete(measured, "unknown");
  out.cancelTimer(WAKE);
  out.programs.delete(state.call.run.id);
  state.call = undefined;
  out.count("worker.callGivenUp");
}

function handleResult(
  state: WorkerState,
  message: Extract<EngineToWorker, { kind: "opResult" }>,
  out: WorkerEffects,
): void {
  const { client, outcome, seqnum, record, aux, progress } = message;
  const open = find(state.open, client);
  if (open === undefined) {
    out.count("worker.unknownResult");
    return;
  }
  if (outcome === "cancelled") {
    abandonCall(state, out);
    return;
  }
  if (outcome === "discarded" && open.attempt < state.config.retrySleeps.length) {
    out.setTimer(`retry ${client}`, state.config.retrySleeps[open.attempt]!);
    open.attempt++;
    return;
  }
  completeOperation(state, client, open, { outcome, seqnum, record, aux }, progress, out);
}

function completeOperation(
  state: WorkerState,
  client: number,
  open: OpenOperation,
  result: LogResult,
  progress: number,
  out: WorkerEffects,
): void {
  const { slot, measured } = open;
  const { outcome, seqnum, record, aux } = result;
  out.complete(measured, outcomeOf(outcome), { outcome, seqnum, record, aux, progress });
  observeReturned(open, result, out);
  remove(state.open, client);
  finish(state, slot, result, out);
}

/** Times out the overdue operations, and sets the timer again if others are still in flight. */
function timeOutOperations(state: WorkerState, out: WorkerEffects): void {
  const { operationTimeoutNanos, defects } = state.config;
  state.timeoutArmed = false;
  for (const client of numbersOf(state.open)) {
    // Timing out an earlier operation may have ended the call.
    const open = find(state.open, client);
    if (open === undefined) continue;
    const { request, begunNanos } = open;
    if (!canTimeOut(request, defects) || out.now - begunNanos < operationTimeoutNanos) continue;
    let outcome: LogResult["outcome"] = "timedOut";
    if (defects.cancelledReadLooksEmpty && isRead(request)) outcome = "empty";
    completeOperation(state, client, open, { outcome, seqnum: 0, record: undefined, aux: undefined }, 0, out);
  }
  if (numbersOf(state.open).some((client) => canTimeOut(find(state.open, client)!.request, defects)))
    armTimeout(state, out);
}

function armTimeout(state: WorkerState, out: WorkerEffects): void {
  const { operationTimeoutNanos } = state.config;
  if (state.timeoutArmed) return;
  state.timeoutArmed = true;
  out.setTimer(TIMEOUT, Math.ceil(operationTimeoutNanos / CHECKS_PER_TIMEOUT));
}

/** Starts the operations of a request: those of an `all`, or else the request itself. */
function issueAll(state: WorkerState, request: LogRequest, out: WorkerEffects): void {
  const running = state.call!;
  const requests = request.op === "all" ? request.requests : [request];
  running.several = request.op === "all";
  running.results = request.op === "all" ? requests.map(() => undefined) : [undefined];
  running.missing = requests.length;
  for (let slot = 0; slot < requests.length; slot++) issue(state, requests[slot]!, slot, out);
}

/** Starts one operation of a request. An operation with invalid arguments fails immediately. */
function issue(state: WorkerState, request: LogRequest, slot: number, out: WorkerEffects): void {
  const running = state.call!;
  const { call, logBook } = running;
  const { engine, appendBytesMax, auxBytesMax, mutation } = state.config;
  if (request.op === "sleep" && !running.several) {
    out.setTimer(WAKE, request.nanos);
    return;
  }
  const client = state.nextClient++;
  const isInvalid = hasInvalidArguments(request, appendBytesMax, auxBytesMax);
  const data = request.op === "append" ? join(out.self, client) : 0;
  const measured = out.begin(request.op, describeOperation(request, call, logBook, data));
  if (isInvalid) {
    const result: LogResult = { outcome: "badArguments", seqnum: 0, record: undefined, aux: undefined };
    out.complete(measured, "failed", result);
    running.results[slot] = result;
    running.missing--;
    return;
  }
  const child = request.op === "invoke" ? join(out.self, state.nextChild++) : 0;
  const number = client - slot;
  const open: OpenOperation = {
    call,
    logBook,
    number,
    request,
    data,
    child,
    slot,
    measured,
    begunNanos: out.now,
    attempt: 0,
  };
  add(state.open, client, open);
  if (canTimeOut(request, state.config.defects)) armTimeout(state, out);
  observeBegun(open, out);
  switch (request.op) {
    case "append":
      sendAppend(state, client, open, out);
      if (mutation === Mutation.retriesSlowAppend) out.setTimer(`retry ${client}`, SLOW_APPEND_NANOS);
      return;
    case "readNext":
    case "readPrev":
    case "checkTail":
    case "readNextBlock":
    case "setAuxData":
    case "trim":
      out.send(engine, messageFor(request, call, client, data));
      return;
    case "invoke":
      out.send(engine, { kind: "invoke", call, client, child, input: request.input });
      return;
    default:
      throw new Error(`${request.op} cannot be used inside all(), which accepts only log operations`);
  }
}

function sendAppend(state: WorkerState, client: number, open: OpenOperation, out: WorkerEffects): void {
  const { request, data } = open;
  if (request.op !== "append") return;
  out.send(state.config.engine, messageFor(request, state.call!.call, client, data));
}

/** Whether an operation can time out. The release has no timeouts, but its functions can cancel a read. */
function canTimeOut(request: LogRequest, defects: Defects): boolean {
  let timesOut = request.op !== "invoke";
  if (defects.noTimeouts) timesOut = false;
  if (defects.cancelledReadLooksEmpty && isRead(request)) timesOut = true;
  return timesOut;
}

function isRead({ op }: LogRequest): boolean {
  return op === "readNext" || op === "readPrev" || op === "checkTail" || op === "readNextBlock";
}
