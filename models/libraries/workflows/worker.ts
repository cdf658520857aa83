/**
 * A minimal function worker for fuzzing workflows (system.ts). It runs many calls concurrently, and forwards
 * their requests to the log, the store and other workers. It may crash between any two steps, which its
 * callers notice only as a timeout.
 */

import type { Address, Effects, Machine } from "../../../sim/machine.ts";
import { type ProgramRun, type Progress, resumeProgram, startProgram } from "../../../sim/program.ts";
import { add, createInFlight, find, type InFlight, remove } from "../../../sim/structures/in-flight.ts";
import type { Nanos } from "../../../sim/units.ts";
import {
  type LogRequest,
  type LogResult,
  type Reply,
  RequestError,
  type RequestResult,
} from "../../boki/client/log-api.ts";
import { handleLocally } from "../../boki/client/log-client.ts";
import type { RunArguments } from "../../functions/functions.ts";
import type { FunctionRequest } from "../../functions/requests.ts";
import type { Command } from "../../stores/items.ts";
import { firstNumber } from "../../system/first-number.ts";
import { replyTo } from "../../system/requests.ts";

export interface FuzzWorkerConfig {
  readonly log: Address;
  readonly store: Address;
  /** All workers, including this one. */
  readonly workers: readonly Address[];
  /** A request fails if it has no reply within this time. */
  readonly requestTimeoutNanos: Nanos;
}

/** The messages between clients, workers, the log and the store. `request` matches a reply to its request. */
export type FuzzWorkerMessage = (
  | { readonly kind: "call"; readonly method: string; readonly value: unknown; readonly isAsync: boolean }
  | { readonly kind: "operate"; readonly operation: LogRequest }
  | { readonly kind: "command"; readonly command: Command; readonly question: unknown }
  | { readonly kind: "result"; readonly result: LogResult }
  | ({ readonly kind: "returned" } & Reply)
) & { readonly request?: number };

/**
 * The observations that a worker emits for each call: its start, each update and synchronous call that it
 * issues, and its end.
 */
export type WorkerObserved = { readonly run: number } & (
  | { readonly kind: "began"; readonly method: string; readonly value: unknown }
  | { readonly kind: "asked"; readonly command: string }
  | ({ readonly kind: "ended" } & Reply)
);

interface Call {
  readonly run: ProgramRun<RunArguments, RequestResult>;
  /** The caller. `message` is its request. */
  readonly from: Address;
  readonly message: Extract<FuzzWorkerMessage, { kind: "call" }>;
  results: (RequestResult | undefined)[];
  missing: number;
  isList: boolean;
}

/**
 * A request in flight: the call that waits for it, its index among that call's requests, and the result to
 * use on a timeout.
 */
interface PendingRequest {
  readonly call: number;
  readonly index: number;
  readonly onTimeout: RequestResult;
}

export interface FuzzWorkerState {
  readonly config: FuzzWorkerConfig;
  /** The next ID for a call or request. Each incarnation starts from a different number. */
  next: number;
  readonly open: InFlight<Call>;
  readonly asked: InFlight<PendingRequest>;
}

type Out = Effects<FuzzWorkerMessage, number>;
type Code = (args: RunArguments) => Generator<FunctionRequest, unknown, RequestResult>;
type RunProgress = Progress<FunctionRequest, unknown>;

const DONE: Reply = { output: undefined };
const FAILED: Reply = { output: undefined, failed: true };
const TIMED_OUT: LogResult = { outcome: "timedOut", seqnum: 0, record: undefined, aux: undefined };

/**
 * Creates a worker that runs the given methods. They are passed here because a machine's state cannot hold
 * code.
 */
export function createWorker(
  methods: Readonly<Record<string, Code>>,
): Machine<FuzzWorkerConfig, FuzzWorkerState, FuzzWorkerMessage, number> {
  return {
    start: (config, out) => ({
      config,
      next: firstNumber(out.now),
      open: createInFlight(),
      asked: createInFlight(),
    }),

    receive(state, from, message, out) {
      switch (message.kind) {
        case "call": {
          const { method, value, isAsync } = message;
          if (isAsync) out.send(from, replyTo(message, { kind: "returned", output: undefined }));
          const number = state.next++;
          const run = {
            id: number,
            args: { value, request: 0, variables: [], method, given: {} },
            results: [],
          };
          add(state.open, number, { run, from, message, results: [], missing: 0, isList: false });
          out.observe?.({ kind: "began", run: number, method, value });
          advance(state, number, () => startProgram(methods[method]!, run, out.programs), out);
          return;
        }
        case "result":
          onReply(state, message.request!, message.result, out);
          return;
        case "returned":
          onReply(state, message.request!, { output: message.output, failed: message.failed === true }, out);
          return;
        default:
          throw new Error(`the worker received an unexpected message: ${message.kind}`);
      }
    },

    timeout: (state, request, out) => onReply(state, request, undefined, out),
  };

  /**
   * Handles a reply, or a timeout if `result` is undefined. A reply that arrives after its timeout is
   * ignored.
   */
  function onReply(
    state: FuzzWorkerState,
    request: number,
    result: RequestResult | undefined,
    out: Out,
  ): void {
    const asked = remove(state.asked, request);
    if (asked === undefined) return;
    if (result !== undefined) out.cancelTimer(request);
    const call = find(state.open, asked.call)!;
    call.results[asked.index] = result ?? asked.onTimeout;
    if (--call.missing === 0) advance(state, asked.call, () => resume(call, resultsOf(call), out), out);
  }

  function resume({ run, message }: Call, result: RequestResult, out: Out): RunProgress {
    return resumeProgram(methods[message.method]!, run, result, out.programs);
  }

  /** Runs a function and issues its requests, until it has to wait or has finished. */
  function advance(state: FuzzWorkerState, number: number, first: () => RunProgress, out: Out): void {
    const call = find(state.open, number)!;
    for (let nextStep = first; ;) {
      let progress: RunProgress;
      try {
        progress = nextStep();
      } catch (error) {
        // An uncaught request failure fails the call. Any other error is a bug.
        if (!(error instanceof RequestError)) throw error;
        out.programs.delete(number);
        end(state, number, FAILED, out);
        return;
      }
      if (progress.done) {
        end(state, number, { output: progress.answer }, out);
        return;
      }
      const { request } = progress;
      call.isList = request.op === "all";
      const requests = request.op === "all" ? request.requests : [request];
      call.results = requests.map((each) => handleLocally(each as LogRequest, out.self, out));
      call.missing = 0;
      for (const [index, each] of requests.entries())
        if (call.results[index] === undefined) send(state, { call: number, index }, each, out);
      if (call.missing > 0) return;
      nextStep = () => resume(call, resultsOf(call), out);
    }
  }
}

const resultsOf = ({ isList, results }: Call): RequestResult =>
  isList ? [...(results as RequestResult[])] : results[0]!;

function end(state: FuzzWorkerState, number: number, reply: Reply, out: Out): void {
  const { from, message } = remove(state.open, number)!;
  out.observe?.({ kind: "ended", run: number, ...reply });
  if (!message.isAsync) out.send(from, replyTo(message, { kind: "returned", ...reply }));
}

/** Sends a function's request to the log, the store or a random worker, and starts its timeout. */
function send(
  state: FuzzWorkerState,
  of: Pick<PendingRequest, "call" | "index">,
  asked: FunctionRequest,
  out: Out,
): void {
  const { log, store, workers, requestTimeoutNanos } = state.config;
  const request = state.next++;
  find(state.open, of.call)!.missing++;
  if (asked.op === "sleep") {
    add(state.asked, request, { ...of, onTimeout: DONE });
    out.setTimer(request, asked.nanos);
    return;
  }
  const isLogRequest = asked.op !== "store" && asked.op !== "invoke";
  add(state.asked, request, { ...of, onTimeout: isLogRequest ? TIMED_OUT : FAILED });
  out.setTimer(request, requestTimeoutNanos);
  if (asked.op === "store") {
    const { command, question } = asked;
    if (command === "update") out.observe?.({ kind: "asked", run: of.call, command });
    out.send(store, { kind: "command", command: command as Command, question, request });
  } else if (asked.op === "invoke") {
    const { input, async: isAsync = false } = asked;
    if (!isAsync) out.observe?.({ kind: "asked", run: of.call, command: "call" });
    const to = workers[out.choose(workers.length)]!;
    out.send(to, { kind: "call", method: input.program, value: input.args, isAsync, request });
  } else out.send(log, { kind: "operate", operation: asked as LogRequest, request });
}
