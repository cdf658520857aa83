/**
 * The interpreter for compiled application code (application.ts). Function workers, web servers, queue
 * consumers and the baselines all use it. It has an explicit program counter, so the state of running code is
 * plain data.
 *
 * A body starts as one task, and `parallel` forks one more task for each branch. `advance` runs a task until
 * it waits or ends. Calls, store requests and sleeps go to an `ExecutionHost`. The host is stateless and
 * receives the process's state as `context`. It must deliver each result in a later step, never during the
 * request.
 *
 * A task waits for one result at a time. For an asynchronous call, the result is the runtime's acceptance. A
 * failed result ends the task as an exception would (`fail`): sibling branches run to completion, and then
 * the parent task fails too. A step with retries is repeated first (call-policy.ts). All branches of a body
 * share its variables.
 */

import { FOREVER, type Nanos } from "../../sim/units.ts";
import type { RequestResult } from "../boki/client/log-api.ts";
import {
  type Amount,
  type CallPolicy,
  type Code,
  type Duration,
  type Instruction,
  ROUNDS_MAX,
  variableOf,
} from "./application.ts";
import { beginAttempt, nextBackoff } from "./call-policy.ts";
import { compute, isLong, type WorkSource, workOf } from "./computing.ts";
import { CPU_TIME } from "./costs.ts";
import type { ExecutionHost, HostTimer } from "./execution-host.ts";
import type { CallInput } from "./messages.ts";
import { replyOf } from "./program-requests.ts";
import { answerProgram, beginProgram } from "./programs.ts";
import {
  type CodeEffects,
  ENDED,
  type Execution,
  FOR_PROGRAM,
  freeEndedTasks,
  newTask,
  type ProgramStep,
} from "./tasks.ts";

export function startExecution({ request, variables, value, deadlineNanos }: CallInput): Execution {
  return { request, value, deadlineNanos, variables, tasks: [newTask(0, -1)], output: undefined };
}

/** Amounts are capped at this value, because an overflow to infinity times 0 would give NaN. */
export const AMOUNT_MAX = 1e300;

/** Evaluates an amount. The result is never negative, because factors and variables are not. */
export function amountOf({ factor, variables: indices }: Amount, variables: readonly number[]): number {
  let value = factor;
  for (let i = 0; i < indices.length; i++) value = Math.min(value * variables[indices[i]!]!, AMOUNT_MAX);
  return value;
}

/** Returns the LogBook of an external call, given the application's `logBook`. */
export const logBookOf = (
  amount: Amount | undefined,
  input: { readonly variables: readonly number[] },
): number => (amount === undefined ? 0 : Math.floor(amountOf(amount, input.variables)));

function nanosOf({ nanos, times }: Duration, variables: readonly number[], out: CodeEffects): Nanos {
  return Math.min(FOREVER, Math.round(amountOf(times, variables) * Math.max(0, out.sample(nanos))));
}

/** The instructions that others cannot observe, so that the work around them forms a single computation. */
const IS_LOCAL: Readonly<Partial<Record<Instruction["op"], true>>> = {
  work: true,
  cpu: true,
  jump: true,
  branch: true,
  ifLast: true,
  ifFirst: true,
  repeat: true,
  next: true,
  draw: true,
};

/**
 * Runs a task until it waits or ends. Returns true if the whole body has ended. `siblingsNanos` is the work that
 * earlier branches of the same `parallel` have left in this step.
 */
export function advance<Context>(
  execution: Execution,
  task: number,
  code: Code,
  host: ExecutionHost<Context>,
  context: Context,
  out: CodeEffects,
  siblingsNanos: Nanos = 0,
): boolean {
  const at = execution.tasks[task]!;
  const earlierNanos = workOf(out);
  let source: WorkSource = "work";
  for (;;) {
    const step = code[at.pc]!;
    const nanos = workOf(out) - earlierNanos;
    if (nanos > 0 && IS_LOCAL[step.op] === undefined && isLong(nanos + siblingsNanos, source, out)) {
      at.isComputing = true;
      compute(execution, task, nanos, host, context, out);
      return false;
    }
    switch (step.op) {
      case "work":
        out.work(step.work, amountOf(step.amount, execution.variables));
        at.pc++;
        break;
      case "cpu":
        source = "cpu";
        out.work(CPU_TIME, nanosOf(step.time, execution.variables, out));
        at.pc++;
        break;
      case "sleep":
        host.sleep(context, execution, task, nanosOf(step.time, execution.variables, out), out);
        return false;
      case "call":
      case "callAsync": {
        const bytes = Math.round(amountOf(step.inputBytes, execution.variables));
        const policy = policyOf(step);
        if (policy !== undefined) beginAttempt(host.caller(context), policy, at.failures, out);
        host.call(
          context,
          execution,
          task,
          step.method,
          bytes,
          step.op === "callAsync",
          out,
          undefined,
          policy,
        );
        return false;
      }
      case "store": {
        const { variables } = execution;
        const sizes = {
          units: amountOf(step.units, variables),
          requestBytes: Math.round(amountOf(step.requestBytes, variables)),
          replyBytes: Math.round(amountOf(step.replyBytes, variables)),
          latencyNanos: step.latency && nanosOf(step.latency, variables, out),
        };
        if (step.policy !== undefined) beginAttempt(host.caller(context), step.policy, at.failures, out);
        host.store(context, execution, task, step, sizes, out);
        return false;
      }
      case "publish": {
        const bytes = Math.round(amountOf(step.bytes, execution.variables));
        if (step.background !== true) {
          host.publish(context, execution, task, step.queue, bytes, out);
          return false;
        }
        const { request, variables } = execution;
        const timer: HostTimer = {
          kind: "publish",
          id: host.nextRun(context),
          queue: step.queue,
          bytes,
          request,
          variables,
        };
        out.setTimer(timer, 0);
        at.pc++;
        break;
      }
      case "fail":
        if (isTaken(amountOf(step.share, execution.variables), out))
          return fail(execution, task, code, host, context, out);
        at.pc++;
        break;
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
        const status = beginProgram({ execution, task, step, host, context, out, earlierNanos }, given);
        if (status === "waiting") return false;
        if (status === "failed") return fail(execution, task, code, host, context, out);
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
 * Resumes a task whose request has succeeded. `last` is the value for `ifLast`, and `result` is the value for
 * a program, if there is one. Returns true if the whole body has ended.
 */
export function resume<Context>(
  execution: Execution,
  task: number,
  last: boolean,
  code: Code,
  host: ExecutionHost<Context>,
  context: Context,
  out: CodeEffects,
  result?: RequestResult,
): boolean {
  const at = execution.tasks[task]!;
  if (at.isComputing === true) {
    at.isComputing = false;
    return advance(execution, task, code, host, context, out);
  }
  const step = code[at.pc];
  if (step === undefined || step.op === "program")
    return deliverToProgram(execution, task, result ?? replyOf(true), code, host, context, out);
  if (step.op === "store" && step.arrivalOf !== undefined) at.last = last;
  at.failures = 0;
  at.pc++;
  return advance(execution, task, code, host, context, out);
}

/**
 * Ends a task whose request has failed, unless its step retries or its program catches the failure. Returns
 * true if the whole body has ended.
 */
export function fail<Context>(
  execution: Execution,
  task: number,
  code: Code,
  host: ExecutionHost<Context>,
  context: Context,
  out: CodeEffects,
  result?: RequestResult,
): boolean {
  const at = execution.tasks[task]!;
  if (at.program !== undefined || at.pc === FOR_PROGRAM)
    return deliverToProgram(execution, task, result ?? replyOf(false), code, host, context, out);
  const policy = policyOf(code[at.pc]!);
  const backoffNanos = policy && nextBackoff(host.caller(context), policy, ++at.failures, out);
  if (backoffNanos !== undefined) {
    host.backOff(context, task, backoffNanos, out);
    return false;
  }
  at.failed = true;
  return end(execution, task, code, host, context, out);
}

const policyOf = (step: Instruction): CallPolicy | undefined =>
  step.op === "call" || step.op === "store" ? step.policy : undefined;

/** Delivers a result to the program that requested it. Returns true if the whole body has ended. */
function deliverToProgram<Context>(
  execution: Execution,
  waiting: number,
  result: RequestResult,
  code: Code,
  host: ExecutionHost<Context>,
  context: Context,
  out: CodeEffects,
): boolean {
  const { pc, parent } = execution.tasks[waiting]!;
  const task = pc === FOR_PROGRAM ? parent : waiting;
  const at = execution.tasks[task]!;
  const step = code[at.pc] as ProgramStep;
  const status = answerProgram(
    { execution, task, step, host, context, out, earlierNanos: workOf(out) },
    waiting,
    result,
  );
  if (status === "waiting") return false;
  if (status === "failed") return fail(execution, task, code, host, context, out);
  at.pc++;
  return advance(execution, task, code, host, context, out);
}

/** Whether one of the body's requests has failed without being caught. */
export function hasFailed({ tasks }: Execution): boolean {
  return tasks[0]!.failed;
}

/**
 * A probability of 0 or 1 consumes no random number, so deterministic code leaves the random stream alone.
 */
function isTaken(share: number, out: CodeEffects): boolean {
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
  out: CodeEffects,
): boolean {
  const at = execution.tasks[task]!;
  at.pc = behind;
  // The extra count keeps the join from happening before all branches have started.
  at.open = branches.length + 1;
  const first = execution.tasks.length;
  for (const pc of branches) execution.tasks.push(newTask(pc, task));
  const earlierNanos = workOf(out);
  for (let i = 0; i < branches.length; i++)
    advance(execution, first + i, code, host, context, out, workOf(out) - earlierNanos);
  at.open--;
  return at.open > 0 ? false : join(execution, task, code, host, context, out);
}

/**
 * Ends a task, and resumes its parent if it was the last open branch. Returns true if the whole body has
 * ended.
 */
function end<Context>(
  execution: Execution,
  task: number,
  code: Code,
  host: ExecutionHost<Context>,
  context: Context,
  out: CodeEffects,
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

/** Continues a task after all its branches have ended, and frees the branches' entries. */
function join<Context>(
  execution: Execution,
  task: number,
  code: Code,
  host: ExecutionHost<Context>,
  context: Context,
  out: CodeEffects,
): boolean {
  const { tasks } = execution;
  freeEndedTasks(tasks, task);
  if (tasks[task]!.failed) return end(execution, task, code, host, context, out);
  return advance(execution, task, code, host, context, out);
}
