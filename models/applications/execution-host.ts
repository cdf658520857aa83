/** The interface between running application code and the process that hosts it. */

import type { Address, Effects } from "../../sim/machine.ts";
import type { Bytes, Nanos } from "../../sim/units.ts";
import type { LogOperation } from "../boki/client/log-client.ts";
import type { Instruction } from "./application.ts";
import type { Execution } from "./tasks.ts";

export type StoreStep = Extract<Instruction, { op: "store" }>;

export type LogStep = Extract<Instruction, { op: "log" }>;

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
    out: Effects,
    /** The argument that a program passes to its callee. */
    value?: unknown,
  ): void;
  store(
    context: Context,
    execution: Execution,
    task: number,
    step: Pick<StoreStep, "store" | "command" | "arrivalOf"> & { readonly question?: unknown },
    sizes: {
      readonly units: number;
      readonly requestBytes: Bytes;
      readonly replyBytes: Bytes;
      readonly latencyNanos?: Nanos | undefined;
    },
    out: Effects,
  ): void;
  publish(
    context: Context,
    execution: Execution,
    task: number,
    queue: number,
    bytes: Bytes,
    out: Effects,
  ): void;
  log(
    context: Context,
    execution: Execution,
    task: number,
    step: LogStep,
    amounts: { readonly tag: number; readonly bytes: Bytes },
    out: Effects,
  ): void;
  /** Performs a log operation whose arguments a program has specified in full. */
  operate(context: Context, execution: Execution, task: number, operation: LogOperation, out: Effects): void;
  /** Resumes the task after `nanos`. */
  sleep(context: Context, execution: Execution, task: number, nanos: Nanos, out: Effects): void;
  /** Returns true the first time that it is called for this `ifFirst` step, and false afterwards. */
  isFirst(context: Context, once: number): boolean;
  /** Returns a unique ID for a program that is starting. */
  nextRun(context: Context): number;
  /** Whether the code blocks on each request, so that it must issue several requests sequentially. */
  isSequential(context: Context): boolean;
  /** Returns the address by which the code identifies the node that it runs on. */
  place(context: Context): Address;
}
