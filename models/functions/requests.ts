/**
 * The API of function code. A program is a generator function that yields requests and receives their results
 * (docs/guides/functions.md). It can call other functions, use the application's stores and queues, and make
 * every request of the log API (models/boki/client/log-api.ts), so libraries built on the log also run inside
 * functions.
 */

import type { Bytes, Nanos } from "../../sim/units.ts";
import {
  type LogRequest,
  outputOf,
  type Reply,
  RequestError,
  type RequestResult,
} from "../boki/client/log-api.ts";
import type { CallInput } from "../boki/protocol/messages.ts";
import { warnOfUnknownOptions } from "../system/user-code/option-names.ts";
import type { CallOf } from "./call.ts";
import { retryThrottled, THROTTLED } from "./throttled-retries.ts";

/** The client request that caused a call, with its variables. A program's arguments can depend on them. */
export type Cause = Pick<CallOf, "request" | "variables">;

/** A request that function code yields to its function worker. */
export type FunctionRequest =
  | Exclude<LogRequest, { op: "invoke" | "all" }>
  | { readonly op: "all"; readonly requests: readonly FunctionRequest[] }
  /** `input.program` is the method to call, and `input.args` the value that its program receives. */
  | {
      readonly op: "invoke";
      readonly input: CallInput;
      /** Default: 64. */
      readonly inputBytes?: Bytes;
      readonly async?: boolean;
      /** Default: the cause of the current call. */
      readonly cause?: Cause;
    }
  | {
      readonly op: "store";
      readonly store: string;
      readonly command: string;
      readonly units: number;
      readonly requestBytes: Bytes;
      readonly replyBytes: Bytes;
      /** The payload of the command, for a store whose data is simulated. */
      readonly question?: unknown;
      /** A library has built the question, so it needs no validation. @internal */
      readonly isOfLibrary?: true;
    }
  | { readonly op: "publish"; readonly queue: string; readonly bytes: Bytes }
  | { readonly op: "cpu"; readonly nanos: Nanos }
  | AnyRequest;

/**
 * Starts some requests and abandons others, then waits for the first result of any that is still open. Async
 * functions make all their requests in this way (models/async/). Any other request abandons the open ones.
 */
export interface AnyRequest {
  readonly op: "any";
  readonly start: readonly { readonly id: number; readonly request: FunctionRequest }[];
  readonly abandon: readonly number[];
  /** False returns immediately, with the results that need no waiting. */
  readonly waits: boolean;
}

/** The output of the reply to `any`. `process` and `run` together identify this execution of the program. */
export interface AnyOutput {
  readonly results: readonly { readonly id: number; readonly result: RequestResult }[];
  readonly nowNanos: Nanos;
  readonly process: number;
  readonly run: number;
}

/** Function code that returns a value. Call it with `yield*`. */
export type FunctionSteps<Value> = Generator<FunctionRequest, Value, RequestResult>;

/**
 * Calls a method, such as `Text.Upload`, and returns its result. A method that is a list of steps returns
 * undefined.
 */
export function* call(method: string, value?: unknown, inputBytes?: Bytes): FunctionSteps<unknown> {
  return yield* invoked(method, value, inputBytes, false);
}

/** Calls a method asynchronously: returns as soon as the runtime has accepted the call. */
export function* callAsync(method: string, value?: unknown, inputBytes?: Bytes): FunctionSteps<void> {
  yield* invoked(method, value, inputBytes, true);
}

/** Retries a lost call asynchronously, on behalf of its original client request. @internal */
export function* callAgain(method: string, value: unknown, cause: Cause): FunctionSteps<void> {
  yield* invoked(method, value, undefined, true, cause);
}

function* invoked(
  program: string,
  args: unknown,
  inputBytes: Bytes = 64,
  async: boolean,
  cause?: Cause,
): FunctionSteps<unknown> {
  const call = { op: "invoke", input: { program, args }, inputBytes, async } as const;
  const reply = yield cause === undefined ? call : { ...call, cause };
  return outputOf(reply as Reply, `the call of ${program}`);
}

/** The sizes of a store request. */
export interface StoreRequest {
  /** The amount of work, in the command's own unit: pipelined commands, documents or items. Default: 1. */
  readonly units?: number;
  /** Default: 64. */
  readonly requestBytes?: Bytes;
  /** Default: 64. */
  readonly replyBytes?: Bytes;
}

const SIZES = { units: true, requestBytes: true, replyBytes: true } as const;

/**
 * Sends a request to one of the application's stores and waits for the reply. Only the cost is simulated; use
 * `ask` to read and write data.
 */
export function* store(name: string, command: string, sizes: StoreRequest = {}): FunctionSteps<void> {
  warnOfUnknownOptions("store", sizes, SIZES);
  const { units = 1, requestBytes = 64, replyBytes = 64 } = sizes;
  const reply = yield { op: "store", store: name, command, units, requestBytes, replyBytes };
  outputOf(reply as Reply, `${command} of ${name}`);
}

/**
 * Sends a request to a store whose data is simulated, and returns the reply. `question` and the reply are
 * plain data in that store's format (models/stores/). A rejection, such as a failed conditional update, is an
 * ordinary reply.
 */
export function* ask(
  name: string,
  command: string,
  question: unknown,
  sizes: StoreRequest = {},
): FunctionSteps<unknown> {
  warnOfUnknownOptions("ask", sizes, SIZES);
  const { units = 1, requestBytes = 64, replyBytes = 64 } = sizes;
  return yield* askStore({ op: "store", store: name, command, units, requestBytes, replyBytes, question });
}

/** Sends a request as the store's SDK would, and returns its result. @internal */
export function* askStore(request: Extract<FunctionRequest, { op: "store" }>): FunctionSteps<unknown> {
  const what = `${request.command} of ${request.store}`;
  const reply = (yield request) as Reply;
  return outputOf(reply.output === THROTTLED ? yield* retryThrottled(request, what) : reply, what);
}

/** Publishes a message to one of the application's queues and waits for the acknowledgement. */
export function* publish(queue: string, bytes: Bytes = 256): FunctionSteps<void> {
  outputOf((yield { op: "publish", queue, bytes }) as Reply, `the message to ${queue}`);
}

/** Uses `nanos` of CPU time, regardless of the function's language. */
export function* cpu(nanos: Nanos): FunctionSteps<void> {
  yield { op: "cpu", nanos };
}

/**
 * Runs steps concurrently and returns their results: `yield* all([call("Text.Upload"), append([7], 512)])`.
 * The steps advance in lockstep: each continues when the current requests of all steps have completed. A C++
 * function worker has one thread, so it issues the requests sequentially.
 */
export function* all<Values extends readonly unknown[]>(
  steps: {
    readonly [Index in keyof Values]: FunctionSteps<Values[Index]>;
  },
): FunctionSteps<Values> {
  const values: unknown[] = [];
  const errors: unknown[] = [];
  const advance = (index: number, result?: RequestResult): Pending[] => {
    try {
      // A generator ignores the argument of its first `next`.
      const step = steps[index]!.next(result!);
      if (step.done !== true) return [{ index, request: step.value }];
      values[index] = step.value;
    } catch (error) {
      errors.push(error);
    }
    return [];
  };
  let pending = steps.flatMap((_, index) => advance(index));
  while (pending.length > 0) {
    const requests = pending.flatMap(({ request }) => (request.op === "all" ? request.requests : [request]));
    const results = [...((yield { op: "all", requests }) as readonly RequestResult[])];
    pending = pending.flatMap(({ index, request }) =>
      advance(index, request.op === "all" ? results.splice(0, request.requests.length) : results.shift()),
    );
  }
  // Any other error is a bug in the program, which a failed request must not hide.
  if (errors.length > 0) throw errors.find((each) => !(each instanceof RequestError)) ?? errors[0];
  return values as unknown as Values;
}

/** The pending request of one concurrent step. */
interface Pending {
  readonly index: number;
  readonly request: FunctionRequest;
}
