/**
 * What function code is written with where a list of steps does not do: a generator function that asks for things and gets what they came to
 * (docs/guides/functions.md). It may ask for all that a client of the log may (models/boki/client/log-api.ts), so that a library on the log runs in
 * functions as well, and for what else an application has.
 */

import type { Bytes, Nanos } from "../../sim/units.ts";
import { type LogRequest, outputOf, type Reply, type RequestResult } from "../boki/client/log-api.ts";
import type { CallInput } from "../boki/protocol/messages.ts";
import type { CallOf } from "./call.ts";

/** The request that a call is made for, and what its variables are: arguments depend on them. */
export type Cause = Pick<CallOf, "request" | "variables">;

/** What a function asks its worker for. */
export type FunctionRequest =
  | Exclude<LogRequest, { op: "invoke" | "all" }>
  | { readonly op: "all"; readonly requests: readonly FunctionRequest[] }
  /** `program`: the name of a method, `args`: what its program is given. */
  | {
      readonly op: "invoke";
      readonly input: CallInput;
      /** Default: 64. */
      readonly inputBytes?: Bytes;
      readonly async?: boolean;
      /** Default: what the program itself is run for. */
      readonly cause?: Cause;
    }
  | {
      readonly op: "store";
      readonly store: string;
      readonly command: string;
      readonly units: number;
      readonly requestBytes: Bytes;
      readonly replyBytes: Bytes;
      /** For a store that keeps data. */
      readonly question?: unknown;
    }
  | { readonly op: "publish"; readonly queue: string; readonly bytes: Bytes }
  | { readonly op: "cpu"; readonly nanos: Nanos };

/** A part of a function's code that gives a value. */
export type FunctionSteps<Value> = Generator<FunctionRequest, Value, RequestResult>;

/** Calls a method, such as `Text.Upload`, and waits for what its program returned; a method that is a list of steps returns nothing. */
export function* call(method: string, value?: unknown, inputBytes?: Bytes): FunctionSteps<unknown> {
  return yield* invoked(method, value, inputBytes, false);
}

/** Calls a method and goes on when the call has been taken over. */
export function* callAsync(method: string, value?: unknown, inputBytes?: Bytes): FunctionSteps<void> {
  yield* invoked(method, value, inputBytes, true);
}

/** Makes a call that came to nothing once more, for the same request as then. @internal */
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

/** What a request to a store has that is not as usual. */
export interface StoreRequest {
  /** What the command counts: commands of a pipeline, documents, items. Default: 1. */
  readonly units?: number;
  /** Default: 64. */
  readonly requestBytes?: Bytes;
  /** Default: 64. */
  readonly replyBytes?: Bytes;
}

/** One request to a stateful service of the application, and its reply. What it is about is not simulated; `ask` is for services that keep data. */
export function* store(
  name: string,
  command: string,
  { units = 1, requestBytes = 64, replyBytes = 64 }: StoreRequest = {},
): FunctionSteps<void> {
  const reply = yield { op: "store", store: name, command, units, requestBytes, replyBytes };
  outputOf(reply as Reply, `${command} of ${name}`);
}

/**
 * Asks a service that keeps data, and gets its answer. `question` and answer are plain data, as the kind of store has them (models/stores/). What the
 * service refuses, such as an update whose condition does not hold, is an answer as well.
 */
export function* ask(
  name: string,
  command: string,
  question: unknown,
  { units = 1, requestBytes = 64, replyBytes = 64 }: StoreRequest = {},
): FunctionSteps<unknown> {
  const reply = yield { op: "store", store: name, command, units, requestBytes, replyBytes, question };
  return outputOf(reply as Reply, `${command} of ${name}`);
}

/** Gives a message to a queue of the application and waits until the queue has it. */
export function* publish(queue: string, bytes: Bytes = 256): FunctionSteps<void> {
  outputOf((yield { op: "publish", queue, bytes }) as Reply, `the message to ${queue}`);
}

/** Computes for so long, in whatever language. */
export function* cpu(nanos: Nanos): FunctionSteps<void> {
  yield { op: "cpu", nanos };
}

/**
 * Does several things at once: `yield* all([call("Text.Upload"), append([7], 512)])`. Each goes on when all that were asked for together have their
 * answers. In a C++ function, whose worker has one thread, they are asked for one after the other.
 */
export function* all<Values extends readonly unknown[]>(
  steps: {
    readonly [Index in keyof Values]: FunctionSteps<Values[Index]>;
  },
): FunctionSteps<Values> {
  const values: unknown[] = [];
  const errors: unknown[] = [];
  const advance = (index: number, result?: RequestResult): Asked[] => {
    try {
      // What the first `next` is given goes nowhere.
      const step = steps[index]!.next(result!);
      if (step.done !== true) return [{ index, request: step.value }];
      values[index] = step.value;
    } catch (error) {
      errors.push(error);
    }
    return [];
  };
  let asked = steps.flatMap((_, index) => advance(index));
  while (asked.length > 0) {
    const requests = asked.flatMap(({ request }) => (request.op === "all" ? request.requests : [request]));
    const results = [...((yield { op: "all", requests }) as readonly RequestResult[])];
    asked = asked.flatMap(({ index, request }) =>
      advance(index, request.op === "all" ? results.splice(0, request.requests.length) : results.shift()),
    );
  }
  if (errors.length > 0) throw errors[0];
  return values as unknown as Values;
}

/** What one of several steps asks for. */
interface Asked {
  readonly index: number;
  readonly request: FunctionRequest;
}
