/**
 * A worker that runs functions for whoever attacks them (system.ts): many calls at a time, each of which asks the log, the store and other workers. It may be gone
 * between any two of its steps, and then nobody hears of them but by not being answered.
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
import { answerAtOnce } from "../../boki/client/log-client.ts";
import type { RunArguments } from "../../functions/functions.ts";
import type { FunctionRequest } from "../../functions/requests.ts";
import type { Command } from "../../stores/items.ts";
import { firstNumber } from "../../system/first-number.ts";
import { replyTo } from "../../system/requests.ts";

export interface WorkerConfig {
  readonly log: Address;
  readonly store: Address;
  /** All of them, itself as well. */
  readonly workers: readonly Address[];
  /** What takes longer has failed, as far as a function knows. */
  readonly patienceNanos: Nanos;
}

/** Whoever asks gives a `request`, by which it knows the answer. */
export type WorkerMessage = (
  | { readonly kind: "call"; readonly method: string; readonly value: unknown; readonly isAsync: boolean }
  | { readonly kind: "operate"; readonly operation: LogRequest }
  | { readonly kind: "command"; readonly command: Command; readonly question: unknown }
  | { readonly kind: "result"; readonly result: LogResult }
  | ({ readonly kind: "returned" } & Reply)
) & { readonly request?: number };

/** Lets checks know of a call that is run: its beginning, each write and call that it asks for, and its end. */
export type WorkerObserved = { readonly run: number } & (
  | { readonly kind: "began"; readonly method: string; readonly value: unknown }
  | { readonly kind: "asked"; readonly command: string }
  | ({ readonly kind: "ended" } & Reply)
);

interface Call {
  readonly run: ProgramRun<RunArguments, RequestResult>;
  /** Who waits for it, and the message that it has come with. */
  readonly from: Address;
  readonly message: Extract<WorkerMessage, { kind: "call" }>;
  results: (RequestResult | undefined)[];
  missing: number;
  isList: boolean;
}

/** A message that has no answer yet: which call waits for it and in which place, and what that is told if none comes. */
interface Asked {
  readonly call: number;
  readonly place: number;
  readonly otherwise: RequestResult;
}

export interface WorkerState {
  readonly config: WorkerConfig;
  /** Numbers of calls and of messages; no two lives count from the same. */
  next: number;
  readonly open: InFlight<Call>;
  readonly asked: InFlight<Asked>;
}

type Out = Effects<WorkerMessage, number>;
type Code = (args: RunArguments) => Generator<FunctionRequest, unknown, RequestResult>;
type Went = Progress<FunctionRequest, unknown>;

const DONE: Reply = { output: undefined };
const FAILED: Reply = { output: undefined, failed: true };
const TIMED_OUT: LogResult = { outcome: "timedOut", seqnum: 0, record: undefined, aux: undefined };

/** `methods`: what each runs. They are code, so they are no part of its state. */
export function createWorker(
  methods: Readonly<Record<string, Code>>,
): Machine<WorkerConfig, WorkerState, WorkerMessage, number> {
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
          follow(state, number, () => startProgram(methods[method]!, run, out.programs), out);
          return;
        }
        case "result":
          take(state, message.request!, message.result, out);
          return;
        case "returned":
          take(state, message.request!, { output: message.output, failed: message.failed === true }, out);
          return;
        default:
          throw new Error(`a worker does not take ${message.kind}`);
      }
    },

    timeout: (state, request, out) => take(state, request, undefined, out),
  };

  /** An answer; undefined: none has come in time. What comes later belongs to nobody any more. */
  function take(state: WorkerState, request: number, result: RequestResult | undefined, out: Out): void {
    const asked = remove(state.asked, request);
    if (asked === undefined) return;
    if (result !== undefined) out.cancelTimer(request);
    const call = find(state.open, asked.call)!;
    call.results[asked.place] = result ?? asked.otherwise;
    if (--call.missing === 0) follow(state, asked.call, () => resume(call, resultsOf(call), out), out);
  }

  function resume({ run, message }: Call, result: RequestResult, out: Out): Went {
    return resumeProgram(methods[message.method]!, run, result, out.programs);
  }

  /** Carries out what a function asks for, until it has to wait or has ended. */
  function follow(state: WorkerState, number: number, first: () => Went, out: Out): void {
    const call = find(state.open, number)!;
    for (let go = first; ; ) {
      let went: Went;
      try {
        went = go();
      } catch (error) {
        // What it has asked for has failed, and so has it. Any other error is a bug.
        if (!(error instanceof RequestError)) throw error;
        out.programs.delete(number);
        end(state, number, FAILED, out);
        return;
      }
      if (went.done) {
        end(state, number, { output: went.answer }, out);
        return;
      }
      const { request } = went;
      call.isList = request.op === "all";
      const requests = request.op === "all" ? request.requests : [request];
      call.results = requests.map((each) => answerAtOnce(each as LogRequest, out.self, out));
      call.missing = 0;
      for (const [place, each] of requests.entries())
        if (call.results[place] === undefined) send(state, { call: number, place }, each, out);
      if (call.missing > 0) return;
      go = () => resume(call, resultsOf(call), out);
    }
  }
}

const resultsOf = ({ isList, results }: Call): RequestResult =>
  isList ? [...(results as RequestResult[])] : results[0]!;

function end(state: WorkerState, number: number, reply: Reply, out: Out): void {
  const { from, message } = remove(state.open, number)!;
  out.observe?.({ kind: "ended", run: number, ...reply });
  if (!message.isAsync) out.send(from, replyTo(message, { kind: "returned", ...reply }));
}

/** Asks whoever knows. */
function send(state: WorkerState, of: Pick<Asked, "call" | "place">, asked: FunctionRequest, out: Out): void {
  const { log, store, workers, patienceNanos } = state.config;
  const request = state.next++;
  find(state.open, of.call)!.missing++;
  if (asked.op === "sleep") {
    add(state.asked, request, { ...of, otherwise: DONE });
    out.setTimer(request, asked.nanos);
    return;
  }
  const isOfLog = asked.op !== "store" && asked.op !== "invoke";
  add(state.asked, request, { ...of, otherwise: isOfLog ? TIMED_OUT : FAILED });
  out.setTimer(request, patienceNanos);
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
