/** The interface between running application code and the process that hosts it. */

import type { Address } from "../../sim/machine.ts";
import type { Bytes, Nanos } from "../../sim/units.ts";
import type { LogOperation } from "../boki/client/log-client.ts";
import type { CallPolicy, Instruction } from "./application.ts";
import type { RetryingCaller } from "./call-policy.ts";
import type { CodeEffects, Execution } from "./tasks.ts";

export type StoreCommand = Pick<
  Extract<Instruction, { op: "store" }>,
  "store" | "command" | "arrivalOf" | "policy"
> & { readonly question?: unknown };

export interface StoreSizes {
  readonly units: number;
  readonly requestBytes: Bytes;
  readonly replyBytes: Bytes;
  readonly latencyNanos?: Nanos | undefined;
}

export type LogStep = Extract<Instruction, { op: "log" }>;

/** Stands for a task's index in a request that no task waits for. */
export const NO_TASK = -1;

/**
 * The timers that all hosts handle. `run` is the host's number for an execution. A `publish` timer sends a
 * background message in a step of its own, so that the sending does not delay the handler.
 */
export type HostTimer =
  | { readonly kind: "timeout"; readonly exchange: number }
  | { readonly kind: "backoff"; readonly run: number; readonly task: number }
  | ({ readonly kind: "publish"; readonly id: number; readonly queue: number; readonly bytes: Bytes } & Pick<
      Execution,
      "request" | "variables"
    >);

/**
 * The services that a process provides to the code that it executes. The process later delivers each result
 * by calling `resume` or `fail` with the task's index.
 */
export interface ExecutionHost<Context> {
  call(
    context: Context,
    execution: Execution,
    task: number,
    method: number,
    inputBytes: Bytes,
    async: boolean,
    out: CodeEffects,
    /** The argument that a program passes to its callee. */
    value?: unknown,
    policy?: CallPolicy,
  ): void;
  store(
    context: Context,
    execution: Execution,
    task: number,
    step: StoreCommand,
    sizes: StoreSizes,
    out: CodeEffects,
  ): void;
  /** `task` is `NO_TASK` for a message that is sent in the background. */
  publish(
    context: Context,
    execution: Pick<Execution, "request" | "variables">,
    task: number,
    queue: number,
    bytes: Bytes,
    out: CodeEffects,
  ): void;
  log(
    context: Context,
    execution: Execution,
    task: number,
    step: LogStep,
    amounts: { readonly tag: number; readonly bytes: Bytes },
    out: CodeEffects,
  ): void;
  /** Performs a log operation whose arguments a program has specified in full. */
  operate(
    context: Context,
    execution: Execution,
    task: number,
    operation: LogOperation,
    out: CodeEffects,
  ): void;
  /** Resumes the task after `nanos`. */
  sleep(context: Context, execution: Execution, task: number, nanos: Nanos, out: CodeEffects): void;
  /** Stops waiting for the task's request or sleep. The request may still take effect, but delivers no result. */
  abandon(context: Context, task: number, out: CodeEffects): void;
  /** Calls `advance` for the task after `nanos`, which repeats the step that failed. */
  backOff(context: Context, task: number, nanos: Nanos, out: CodeEffects): void;
  /** Returns the process's retry budgets. */
  caller(context: Context): RetryingCaller;
  /** Returns true the first time that it is called for this `ifFirst` step, and false afterwards. */
  isFirst(context: Context, once: number): boolean;
  /** Returns a unique ID for a program or a background message. */
  nextRun(context: Context): number;
  /** Whether the code blocks on each request, so that it must issue several requests sequentially. */
  isSequential(context: Context): boolean;
  /** Whether each call has a core of its own and no more, so that its branches compute one after another. */
  hasOneCorePerCall(context: Context): boolean;
  /** Returns the address by which the code identifies the node that it runs on. */
  place(context: Context): Address;
}
