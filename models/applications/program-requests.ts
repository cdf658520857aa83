/** Passes the requests of a program (programs.ts) to the process that hosts it, and wraps their results. */

import type { Nanos } from "../../sim/units.ts";
import type { Reply, RequestResult } from "../boki/client/log-api.ts";
import { handleLocally } from "../boki/client/log-client.ts";
import type { ObserveRequest } from "../functions/observe.ts";
import type { FunctionRequest } from "../functions/requests.ts";
import type { TestRequest } from "../functions/test-requests.ts";
import type { Backoff } from "../functions/throttled-retries.ts";
import type { Command, Update } from "../stores/items.ts";
import { expectCommand } from "../stores/validate-command.ts";
import { testHooksOf } from "../system/operations/monitor.ts";
import { backoffCounter, programCallCounter } from "../system/run/wait-counters.ts";
import { guess } from "../system/user-code/suggestion.ts";
import { expectNumbers, userCodeError } from "../system/user-code/user-code-error.ts";
import { compute, isLong, type WorkSource, workOf } from "./computing.ts";
import { COMMANDS, CPU_TIME, WORKS } from "./costs.ts";
import type { ExecutionHost } from "./execution-host.ts";
import type { CodeEffects, Execution, ProgramStep } from "./tasks.ts";

/** Counts the calls with which the restarter re-executes workflows. */
export const RESTARTS_COUNTER = "workflows.restarted";

const FAILED: Reply = { output: undefined, failed: true };
const DONE: Reply = { output: undefined };

export const replyOf = (ok: boolean): Reply => (ok ? DONE : FAILED);

/** Wraps the value of a response as a reply. Returns undefined if the response has no value. */
export function resultOf(value: unknown, ok = true): Reply | undefined {
  if (value === undefined) return undefined;
  return ok ? { output: value } : { output: value, failed: true };
}

/** A program step that is being executed, together with the host that serves its requests. */
export interface ProgramSite<Context> {
  readonly execution: Execution;
  readonly task: number;
  readonly step: ProgramStep;
  readonly host: ExecutionHost<Context>;
  readonly context: Context;
  readonly out: CodeEffects;
  /** The work that the kernel's step had reported before this task ran. */
  readonly earlierNanos: Nanos;
}

/** Passes one request to the host on behalf of a task. Returns the result if it is available immediately. */
export function issueRequest<Context>(
  place: ProgramSite<Context>,
  task: number,
  request: FunctionRequest | ObserveRequest | TestRequest,
): RequestResult | undefined {
  const { execution, step, host, context, out } = place;
  const { names, program } = step;
  expectNumbers(request, program);
  switch (request?.op) {
    case "append":
    case "readNext":
    case "readPrev":
    case "checkTail":
    case "readNextBlock":
    case "setAuxData":
    case "trim":
      host.operate(context, execution, task, request, out);
      return undefined;
    case "invoke": {
      const { input, inputBytes = 64, async = false, cause } = request;
      const method = lookUp(names.methods, input.program, `${program} calls`, "method");
      const caller = cause === undefined ? execution : { ...execution, ...cause };
      if (cause !== undefined) out.count(RESTARTS_COUNTER);
      if (!async) out.count(programCallCounter(step.method, input.program));
      host.call(context, caller, task, method, inputBytes, async, out, input.args);
      return undefined;
    }
    case "store": {
      const { command, units, requestBytes, replyBytes, question } = request;
      const { number, kind, measured } = lookUp(
        names.stores,
        request.store,
        `${program} sends a request to`,
        "store",
      );
      if (measured !== undefined && measured.latency === undefined)
        throw userCodeError(`${program} sends a request to ${request.store}, but that store has no latency`);
      if (measured === undefined && !(COMMANDS[kind] as readonly string[]).includes(command))
        throw userCodeError(
          `${program} sends the command ${command} to ${request.store}, but a ${kind} store has no such command`,
        );
      if (kind === "dynamodb" && measured === undefined && question !== undefined && !request.isOfLibrary) {
        expectCommand(command as Command, question as Update);
        testHooksOf(out)?.onAsk(request.store, command, question);
      }
      const sizes = { units, requestBytes, replyBytes };
      const asked =
        question === undefined ? { store: number, command } : { store: number, command, question };
      host.store(context, execution, task, asked, sizes, out);
      return undefined;
    }
    case "publish": {
      const queue = lookUp(names.queues, request.queue, `${program} publishes to`, "queue");
      host.publish(context, execution, task, queue, request.bytes, out);
      return undefined;
    }
    case "sleep":
      if ((request as Partial<Backoff>).isBackoff) out.count(backoffCounter(step.method), request.nanos);
      host.sleep(context, execution, task, request.nanos, out);
      return undefined;
    case "work":
      if (!(request.work in WORKS))
        throw userCodeError(`${program} uses the unknown kind of work ${request.work}`);
      out.work(request.work, request.amount);
      return afterWork(place, task, "work");
    case "cpu":
      out.work(CPU_TIME, request.nanos);
      return afterWork(place, task, "cpu");
    case "now":
      return clock(out);
    case "observe":
      out.observe?.(request.observation);
      return DONE;
    case "isLost":
      return { output: testHooksOf(out)!.isLost(request.instance, request.request) };
    case "external":
      execution.tasks[task]!.pendingReply = request.send(0);
      host.sleep(context, execution, task, 0, out);
      return undefined;
    case "measured":
    case "place":
    case "choose":
    case "sample":
      return handleLocally(request, host.place(context), out);
    default:
      throw userCodeError(
        `${program} yielded a value that is not a request; did you mean "yield* call(...)", with a star?`,
      );
  }
}

/** Returns the result of a request for work, unless the task's work has become long enough to be a computation. */
function afterWork<Context>(
  place: ProgramSite<Context>,
  task: number,
  source: WorkSource,
): RequestResult | undefined {
  const { execution, host, context, out, earlierNanos } = place;
  const nanos = workOf(out) - earlierNanos;
  if (!isLong(nanos, source, out)) return DONE;
  compute(execution, task, nanos, host, context, out);
  return undefined;
}

/** Returns the time that a program sees, which includes the CPU time spent so far in this step. */
export const clock = (out: CodeEffects): Nanos => out.now + out.spentNanos;

function lookUp<Value>(
  known: Readonly<Record<string, Value>>,
  name: string,
  who: string,
  what: string,
): Value {
  if (!Object.hasOwn(known, name))
    throw userCodeError(
      `${who} ${name}, but the application has no such ${what}${guess(String(name), Object.keys(known))}`,
    );
  return known[name]!;
}
