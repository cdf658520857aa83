/** The interface between running application code and the process that hosts it. */

import type { Address, Effects } from "../../sim/machine.ts";
import type { Bytes, Nanos } from "../../sim/units.ts";
import type { LogOperation } from "../boki/client/log-client.ts";
import type { Instruction } from "./application.ts";
import type { Execution } from "./tasks.ts";

export type StoreStep = Extract<Instruction, { op: "store" }>;

export type LogStep = Extract<Instruction, { op: "log" }>;

/** What code asks of the machine that executes it. The answer comes back by `resume` with the number of the task. */
export interface ExecutionHost<Context> {
  call(
    context: Context,
    execution: Execution,
    task: number,
    method: number,
    inputBytes: Bytes,
    async: boolean,
    out: Effects,
    /** What a program gives the one that it calls. */
    value?: unknown,
  ): void;
  store(
    context: Context,
    execution: Execution,
    task: number,
    step: Pick<StoreStep, "store" | "command" | "arrivalOf"> & { readonly question?: unknown },
    sizes: { readonly units: number; readonly requestBytes: Bytes; readonly replyBytes: Bytes },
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
  /** An operation of the log that a program has written out. */
  operate(context: Context, execution: Execution, task: number, operation: LogOperation, out: Effects): void;
  /** The answer comes when the time is over. */
  sleep(context: Context, execution: Execution, task: number, nanos: Nanos, out: Effects): void;
  /** Whether a place of the code is reached for the first time here; from then on it is not. */
  isFirst(context: Context, once: number): boolean;
  /** A number for a program that begins, never used twice. */
  nextRun(context: Context): number;
  /** Whether it waits for one thing at a time, and so asks for several one after the other. */
  isSequential(context: Context): boolean;
  /** The process whose host the code runs on, as far as code can tell. */
  place(context: Context): Address;
}
