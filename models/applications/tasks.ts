/** The state of a running body: a tree of tasks, each of which waits for one result (execution.ts). */

import type { Effects, Tagged, TimerValue } from "../../sim/machine.ts";
import type { ProgramRun } from "../../sim/program.ts";
import type { Nanos } from "../../sim/units.ts";
import type { RequestResult } from "../boki/client/log-api.ts";
import type { RunArguments } from "../functions/functions.ts";
import type { FunctionRequest } from "../functions/requests.ts";
import type { PendingReply } from "../functions/test-requests.ts";
import type { OperationFault } from "../system/operations/faults.ts";
import type { MonitoredCall } from "../system/operations/monitor.ts";
import type { Instruction } from "./application.ts";

/** The effects of a process that runs application code, whatever its messages and timers are. */
export type CodeEffects = Effects<Tagged, TimerValue>;

/** The state of a suspended program. */
export interface RunningProgram {
  readonly run: ProgramRun<RunArguments, RequestResult>;
  /** The requests of an `all`. Undefined if the program waits for a single request, using its step's task. */
  requests: readonly FunctionRequest[] | undefined;
  /** The results of `requests` so far. */
  results: (RequestResult | undefined)[];
  /**
   * The task that waits for each request, and the number of results still missing. If the requests are issued
   * sequentially, the step's own task waits for each.
   */
  tasks: number[];
  missing: number;
  /** When the program last restarted itself; undefined in its first round. */
  readonly roundNanos: Nanos | undefined;
  /** Only while the program waits with `any`: its requests that have no result yet (open-requests.ts). */
  open?: OpenRequest[] | undefined;
  /** Only if the run injects or records faults at operations (operation-faults.ts). */
  monitored?: MonitoredCall;
}

export interface OpenRequest {
  readonly id: number;
  readonly request: FunctionRequest;
  /** The task that waits for the result. Undefined while a sequential host has not issued the request. */
  task: number | undefined;
}

/** The rest of a fault at a task's request. It happens when the task is next resumed. */
export type PendingFault =
  | { readonly next: "issue"; readonly request: FunctionRequest }
  | { readonly next: "deliver"; readonly result: RequestResult }
  | { readonly next: "inject"; readonly request: FunctionRequest; readonly fault: OperationFault };

export interface Task {
  /**
   * The index of the next instruction, or of the instruction that the task waits on, or `ENDED` or
   * `FOR_PROGRAM`.
   */
  pc: number;
  /** The task that forked this branch, or -1 for the root task. */
  readonly parent: number;
  /** The number of this task's branches that are still running. */
  open: number;
  /** Whether the latest store request with `arrivalOf` was the final arrival. */
  last: boolean;
  /** Whether a request of this task or of one of its branches has failed. */
  failed: boolean;
  /** The failed attempts of the current step. */
  failures: number;
  /** The remaining iterations of the enclosing loops, innermost last. */
  readonly loops: number[];
  /** The program that the task is running, if any. */
  program: RunningProgram | undefined;
  /** Whether the task waits for the work before `pc`, so that it has not executed that instruction yet. */
  isComputing?: boolean;
  pendingFault?: PendingFault | undefined;
  /** Only in a test, while the task waits for an external service. */
  pendingReply?: PendingReply | undefined;
}

/** The `pc` of a branch that has ended. */
export const ENDED = -1;
/** The `pc` of a task that waits for one of the concurrent requests of its parent's program. */
export const FOR_PROGRAM = -2;

export interface Execution {
  /** The number of the client request that caused this execution. */
  readonly request: number;
  /** The argument that the calling program passed. */
  readonly value: unknown;
  /** See `CallInput`. */
  readonly deadlineNanos: Nanos | undefined;
  variables: readonly number[];
  readonly tasks: Task[];
  /** The return value of the last program that ran, which is passed back to the caller. */
  output: unknown;
  /** Only if the call has a single core: when the computations that it has started will have ended. */
  computesUntilNanos?: Nanos;
}

export type ProgramStep = Extract<Instruction, { op: "program" }>;

export function newTask(pc: number, parent: number): Task {
  return { pc, parent, open: 0, last: false, failed: false, failures: 0, loops: [], program: undefined };
}

/** Removes ended tasks from the end of the list, stopping at `task`. */
export function freeEndedTasks(tasks: Task[], task: number): void {
  while (tasks.length - 1 > task && tasks.at(-1)!.pc === ENDED) tasks.pop();
}
