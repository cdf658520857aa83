/** What a running body is at: tasks that each wait for one thing (execution.ts). */

import type { ProgramRun } from "../../sim/program.ts";
import type { Nanos } from "../../sim/units.ts";
import type { RequestResult } from "../boki/client/log-api.ts";
import type { RunArguments } from "../functions/functions.ts";
import type { FunctionRequest } from "../functions/requests.ts";
import type { Instruction } from "./application.ts";

/** The state of a program that waits. */
export interface RunningProgram {
  readonly run: ProgramRun<RunArguments, RequestResult>;
  /** Several things that it has asked for at once; undefined: it waits for one, with the task of its step. */
  requests: readonly FunctionRequest[] | undefined;
  /** What has come of them. */
  results: (RequestResult | undefined)[];
  /** Who waits for each, and how many still do. Where they are asked for one after the other, the step's own task waits. */
  tasks: number[];
  missing: number;
  /** When it began again; undefined: this is its first round. */
  readonly roundNanos: Nanos | undefined;
}

export interface Task {
  /** The instruction that is next; while the task waits, the one that it waits for; ENDED or FOR_PROGRAM. */
  pc: number;
  /** The task that this is a branch of; -1: it is the body. */
  readonly parent: number;
  /** Branches of this task that have not ended. */
  open: number;
  /** Whether the last counted request to a store was the last arrival. */
  last: boolean;
  /** Something that it or a branch of it asked for has failed. */
  failed: boolean;
  /** Rounds left of the loops around, innermost last. */
  readonly loops: number[];
  /** The program that it runs. */
  program: RunningProgram | undefined;
}

/** In the place of a branch's next instruction. */
export const ENDED = -1;
/** The task waits for one of several things that the program of its parent has asked for. */
export const FOR_PROGRAM = -2;

export interface Execution {
  /** The client's request that it is for. */
  readonly request: number;
  /** What the program that made the call gave it. */
  readonly value: unknown;
  variables: readonly number[];
  readonly tasks: Task[];
  /** What the last program has returned: what a program gets that made the call. */
  output: unknown;
}

export type ProgramStep = Extract<Instruction, { op: "program" }>;

export function newTask(pc: number, parent: number): Task {
  return { pc, parent, open: 0, last: false, failed: false, loops: [], program: undefined };
}

/** The last tasks that have ended are given back, as far as this one. */
export function giveBack(tasks: Task[], task: number): void {
  while (tasks.length - 1 > task && tasks.at(-1)!.pc === ENDED) tasks.pop();
}
