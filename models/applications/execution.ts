/**
 * Executes compiled application code (application.ts): an explicit program counter, so that what a running body is at is plain
 * data of a few numbers, the same for function workers, web servers, queue consumers and every system that is compared.
 *
 * A body is one task; `parallel` splits off one more for each branch. `advance` carries on with a task until it waits for an
 * answer or ends. What the code asks for is the host's business: a host is a constant of the machine that executes, and gets
 * the machine's own context with every call, so nothing is kept anywhere but in the state. It answers in a later step, never while
 * it is asked.
 *
 * A task waits for one answer at a time; an asynchronous call is answered when it has been taken over. An answer that is a failure
 * ends its task, as an exception would (`fail`): other branches run to their ends, and then the task that waits for them ends too.
 * A variable is drawn for the whole body, whichever branch draws it.
 */

import type { Effects } from "../../sim/machine.ts";
import { FOREVER, type Nanos } from "../../sim/units.ts";
import type { RequestResult } from "../boki/client/log-api.ts";
import { type Amount, type Code, type Duration, ROUNDS_MAX, variableOf } from "./application.ts";
import { CPU_TIME } from "./costs.ts";
import type { ExecutionHost } from "./execution-host.ts";
import type { CallInput } from "./messages.ts";
import { answerProgram, beginProgram, replyOf } from "./programs.ts";
import { ENDED, type Execution, FOR_PROGRAM, giveBack, newTask, type ProgramStep } from "./tasks.ts";

export function startExecution({ request, variables, value }: CallInput): Execution {
  return { request, value, variables, tasks: [newTask(0, -1)], output: undefined };
}

/** Products beyond this stay here: infinity times nothing is no number. */
export const AMOUNT_MAX = 1e300;

/** What an amount comes to: never negative, as no factor and no variable is. */
export function amountOf({ factor, variables: indices }: Amount, variables: readonly number[]): number {
  let value = factor;
  for (let i = 0; i < indices.length; i++) value = Math.min(value * variables[indices[i]!]!, AMOUNT_MAX);
  return value;
}

function nanosOf({ nanos, times }: Duration, variables: readonly number[], out: Effects): Nanos {
  return Math.min(FOREVER, Math.round(amountOf(times, variables) * Math.max(0, out.sample(nanos))));
}

/** Begins, or goes on with, a task until it waits. True: the whole body has ended. */
export function advance<Context>(
  execution: Execution,
  task: number,
  code: Code,
  host: ExecutionHost<Context>,
  context: Context,
  out: Effects,
): boolean {
  const at = execution.tasks[task]!;
  for (;;) {
    const step = code[at.pc]!;
    switch (step.op) {
      case "work":
        out.work(step.work, amountOf(step.amount, execution.variables));
        at.pc++;
        break;
      case "cpu":
        out.work(CPU_TIME, nanosOf(step.time, execution.variables, out));
        at.pc++;
        break;
      case "sleep":
        host.sleep(context, execution, task, nanosOf(step.time, execution.variables, out), out);
        return false;
      case "call":
      case "callAsync": {
        const bytes = Math.round(amountOf(step.inputBytes, execution.variables));
        host.call(context, execution, task, step.method, bytes, step.op === "callAsync", out);
        return false;
      }
      case "store": {
        const { variables } = execution;
        const sizes = {
          units: amountOf(step.units, variables),
          requestBytes: Math.round(amountOf(step.requestBytes, variables)),
          replyBytes: Math.round(amountOf(step.replyBytes, variables)),
        };
        host.store(context, execution, task, step, sizes, out);
        return false;
      }
      case "publish": {
        const bytes = Math.round(amountOf(step.bytes, execution.variables));
        host.publish(context, execution, task, step.queue, bytes, out);
        return false;
      }
      case "log": {
        const { variables } = execution;
        const amounts = {
          tag: Math.floor(amountOf(step.tag, variables)),
          bytes: Math.round(amountOf(step.bytes, variables)),
        };
        host.log(context, execution, task, step, amounts, out);
        return false;
      }
      case "program": {
        const given: Record<string, number> = {};
        for (const { name, amount } of step.given) given[name] = amountOf(amount, execution.variables);
        const went = beginProgram({ execution, task, step, host, context, out }, given);
        if (went === "waiting") return false;
        if (went === "failed") return fail(execution, task, code, host, context, out);
        at.pc++;
        break;
      }
      case "jump":
        at.pc = step.to;
        break;
      case "branch":
        at.pc = isTaken(amountOf(step.share, execution.variables), out) ? at.pc + 1 : step.otherwise;
        break;
      case "ifLast":
        at.pc = at.last ? at.pc + 1 : step.otherwise;
        break;
      case "ifFirst":
        at.pc = host.isFirst(context, step.once) ? at.pc + 1 : step.otherwise;
        break;
      case "repeat": {
        const times = Math.min(ROUNDS_MAX, Math.floor(amountOf(step.times, execution.variables)));
        if (times < 1) at.pc = step.behind;
        else {
          at.loops.push(times);
          at.pc++;
        }
        break;
      }
      case "next": {
        const innermost = at.loops.length - 1;
        at.loops[innermost]!--;
        if (at.loops[innermost]! > 0) at.pc = step.back;
        else {
          at.loops.pop();
          at.pc++;
        }
        break;
      }
      case "draw": {
        const variables = [...execution.variables];
        variables[step.variable] = variableOf(out.sample(step.value));
        execution.variables = variables;
        at.pc++;
        break;
      }
      case "parallel":
        return split(execution, task, step.branches, step.behind, code, host, context, out);
      case "end":
        return end(execution, task, code, host, context, out);
    }
  }
}

/**
 * The answer that a task has waited for is here; `last`: see `ifLast`; `result`: for programs, if there is more to it than that it is here. True: the
 * whole body has ended.
 */
export function resume<Context>(
  execution: Execution,
  task: number,
  last: boolean,
  code: Code,
  host: ExecutionHost<Context>,
  context: Context,
  out: Effects,
  result?: RequestResult,
): boolean {
  const at = execution.tasks[task]!;
  const step = code[at.pc];
  if (step === undefined || step.op === "program")
    return tellProgram(execution, task, result ?? replyOf(true), code, host, context, out);
  if (step.op === "store" && step.arrivalOf !== undefined) at.last = last;
  at.pc++;
  return advance(execution, task, code, host, context, out);
}

/** What a task has waited for has failed: it ends here, unless a program knows better. True: the whole body has ended. */
export function fail<Context>(
  execution: Execution,
  task: number,
  code: Code,
  host: ExecutionHost<Context>,
  context: Context,
  out: Effects,
  result?: RequestResult,
): boolean {
  const at = execution.tasks[task]!;
  if (at.program !== undefined || at.pc === FOR_PROGRAM)
    return tellProgram(execution, task, result ?? replyOf(false), code, host, context, out);
  at.failed = true;
  return end(execution, task, code, host, context, out);
}

/** What a program has asked for has come to this. True: the whole body has ended. */
function tellProgram<Context>(
  execution: Execution,
  waiting: number,
  result: RequestResult,
  code: Code,
  host: ExecutionHost<Context>,
  context: Context,
  out: Effects,
): boolean {
  const { pc, parent } = execution.tasks[waiting]!;
  const task = pc === FOR_PROGRAM ? parent : waiting;
  const at = execution.tasks[task]!;
  const step = code[at.pc] as ProgramStep;
  const went = answerProgram({ execution, task, step, host, context, out }, waiting, result);
  if (went === "waiting") return false;
  if (went === "failed") return fail(execution, task, code, host, context, out);
  at.pc++;
  return advance(execution, task, code, host, context, out);
}

/** Whether something that the body asked for has failed. */
export function hasFailed({ tasks }: Execution): boolean {
  return tasks[0]!.failed;
}

/** A share of 0 or 1 draws nothing, so that code without chance has none. */
function isTaken(share: number, out: Effects): boolean {
  if (share >= 1) return true;
  return share > 0 && out.sample() < share;
}

function split<Context>(
  execution: Execution,
  task: number,
  branches: readonly number[],
  behind: number,
  code: Code,
  host: ExecutionHost<Context>,
  context: Context,
  out: Effects,
): boolean {
  const at = execution.tasks[task]!;
  at.pc = behind;
  // One more than there are: the join waits until all of them have been begun.
  at.open = branches.length + 1;
  const first = execution.tasks.length;
  for (const pc of branches) execution.tasks.push(newTask(pc, task));
  for (let i = 0; i < branches.length; i++) advance(execution, first + i, code, host, context, out);
  at.open--;
  return at.open > 0 ? false : join(execution, task, code, host, context, out);
}

/** A task is over, and the one that waits for its branches may go on. True: the whole body has ended. */
function end<Context>(
  execution: Execution,
  task: number,
  code: Code,
  host: ExecutionHost<Context>,
  context: Context,
  out: Effects,
): boolean {
  const at = execution.tasks[task]!;
  if (at.parent < 0) return true;
  at.pc = ENDED;
  const parent = execution.tasks[at.parent]!;
  if (at.failed) parent.failed = true;
  parent.open--;
  if (parent.open > 0) return false;
  return join(execution, at.parent, code, host, context, out);
}

/** All branches have ended: the last tasks that have ended are given back. */
function join<Context>(
  execution: Execution,
  task: number,
  code: Code,
  host: ExecutionHost<Context>,
  context: Context,
  out: Effects,
): boolean {
  const { tasks } = execution;
  giveBack(tasks, task);
  if (tasks[task]!.failed) return end(execution, task, code, host, context, out);
  return advance(execution, task, code, host, context, out);
}
