/**
 * Runs a program, which is function code written as a generator (models/functions/), as one step of a body
 * (execution.ts). The program's requests go to the `ExecutionHost` like those of other steps. Each result is
 * delivered to a task: the step's own task, or one extra task for each of several concurrent requests.
 */

import { StallError } from "../../sim/processes/step-errors.ts";
import { type Program, type Progress, resumeProgram, startProgram } from "../../sim/program.ts";
import type { Nanos } from "../../sim/units.ts";
import { type Reply, RequestError, type RequestResult } from "../boki/client/log-api.ts";
import { handleLocally } from "../boki/client/log-client.ts";
import { Again, type RunArguments } from "../functions/functions.ts";
import type { FunctionRequest } from "../functions/requests.ts";
import {
  expectNumbers,
  neverWaits,
  REQUESTS_PER_STEP_MAX,
  USER_CODE_ERROR,
  userCodeError,
} from "../system/user-code/user-code-error.ts";
import { COMMANDS, CPU_TIME, WORKS } from "./costs.ts";
import type { ExecutionHost } from "./execution-host.ts";
import type { RunningProgram } from "./tasks.ts";
import {
  type CodeEffects,
  ENDED,
  type Execution,
  FOR_PROGRAM,
  freeEndedTasks,
  newTask,
  type ProgramStep,
} from "./tasks.ts";

/**
 * A program is `waiting` if a result will arrive in a later step, and `failed` if it did not catch a
 * request's error.
 */
type ProgramStatus = "waiting" | "ended" | "failed";

/**
 * The limit on consecutive restarts of a program that never waits, which would otherwise hang the simulator.
 */
const INSTANT_ROUNDS_MAX = 10_000;

/** Counts the calls with which the restarter re-executes workflows. */
export const RESTARTS_COUNTER = "workflows.restarted";

const FAILED: Reply = { output: undefined, failed: true };
const DONE: Reply = { output: undefined };

export const replyOf = (ok: boolean): Reply => (ok ? DONE : FAILED);

/** Wraps a call's return value as a reply. Returns undefined if the call returned no value. */
export const resultOf = (value: unknown): Reply | undefined =>
  value === undefined ? undefined : { output: value };

/** A program step that is being executed, together with the host that serves its requests. */
export interface ProgramSite<Context> {
  readonly execution: Execution;
  readonly task: number;
  readonly step: ProgramStep;
  readonly host: ExecutionHost<Context>;
  readonly context: Context;
  readonly out: CodeEffects;
}

type FunctionCode = Program<RunArguments, FunctionRequest, RequestResult, unknown>;

export function beginProgram<Context>(
  place: ProgramSite<Context>,
  given: RunArguments["given"],
): ProgramStatus {
  const { execution, task, step, host, context, out } = place;
  const { value, request, variables } = execution;
  const args = { given, value, request, variables, method: step.method };
  const run = { id: host.nextRun(context), args, results: [] };
  execution.tasks[task]!.program = waitingProgram(run);
  return runUntilBlocked(place, () => startProgram(codeOf(step, out), run, out.programs));
}

const waitingProgram = (run: RunningProgram["run"], roundNanos?: Nanos): RunningProgram => ({
  run,
  requests: undefined,
  results: [],
  tasks: [],
  missing: 0,
  roundNanos,
});

/** Delivers a result for the task `waiting`, and resumes the program if no other result is outstanding. */
export function answerProgram<Context>(
  place: ProgramSite<Context>,
  waiting: number,
  result: RequestResult,
): ProgramStatus {
  const { execution, task } = place;
  const program = execution.tasks[task]!.program!;
  if (program.requests === undefined) return continueProgram(place, result);
  if (waiting === task) program.results.push(result);
  else {
    program.results[program.tasks.indexOf(waiting)] = result;
    execution.tasks[waiting]!.pc = ENDED;
    program.missing--;
    if (program.missing > 0) return "waiting";
    freeEndedTasks(execution.tasks, task);
  }
  const results = collect(place, program);
  return results === undefined ? "waiting" : continueProgram(place, results);
}

function codeOf({ program }: ProgramStep, { programs }: CodeEffects): FunctionCode {
  return programs.known![program]!;
}

function continueProgram<Context>(place: ProgramSite<Context>, result: RequestResult): ProgramStatus {
  const { execution, task, step, out } = place;
  const { run } = execution.tasks[task]!.program!;
  return runUntilBlocked(place, () => resumeProgram(codeOf(step, out), run, result, out.programs));
}

/** Runs the program and performs its requests until it has to wait or ends. */
function runUntilBlocked<Context>(
  place: ProgramSite<Context>,
  first: () => Progress<FunctionRequest, unknown>,
): ProgramStatus {
  const { execution, task, step, host, context, out } = place;
  const at = execution.tasks[task]!;
  let { run } = at.program!;
  let next = first;
  let rounds = 0;
  for (let requests = 0; ; requests++) {
    let progress: Progress<FunctionRequest, unknown>;
    try {
      progress = next();
    } catch (error) {
      // Any other error is a bug in the program.
      if (!(error instanceof RequestError)) throw error;
      out.programs.delete(run.id);
      at.program = undefined;
      return "failed";
    }
    if (progress.done) {
      if (progress.answer instanceof Again) {
        if (++rounds > INSTANT_ROUNDS_MAX)
          throw new StallError(
            `${step.program} keeps restarting without making a request that takes simulated time`,
          );
        const args = { ...run.args, value: progress.answer.value };
        at.program = waitingProgram({ id: host.nextRun(context), args, results: [] }, out.now);
        run = at.program.run;
        next = () => startProgram(codeOf(step, out), run, out.programs);
        continue;
      }
      execution.output = progress.answer;
      at.program = undefined;
      return "ended";
    }
    let result: RequestResult | undefined;
    try {
      if (requests > REQUESTS_PER_STEP_MAX) throw neverWaits(step.program);
      result = performRequest(place, progress.request);
    } catch (error) {
      // Throwing the error into the generator lets it point at the line that made the request.
      if ((error as Error).message.startsWith(USER_CODE_ERROR)) out.programs.get(run.id)?.throw(error);
      throw error;
    }
    if (result === undefined) return "waiting";
    next = () => resumeProgram(codeOf(step, out), run, result, out.programs);
  }
}

/** Performs a request. Returns its result if that is available immediately, and otherwise undefined. */
function performRequest<Context>(
  place: ProgramSite<Context>,
  request: FunctionRequest,
): RequestResult | undefined {
  const { execution, task } = place;
  const program = execution.tasks[task]!.program!;
  program.requests = undefined;
  if (request?.op !== "all") return issueRequest(place, task, request);
  program.requests = request.requests;
  program.results = [];
  program.tasks = [];
  return collect(place, program);
}

/**
 * Issues the remaining requests of an `all`: concurrently, or one at a time in a language that blocks.
 * Returns the results once all have arrived.
 */
function collect<Context>(
  place: ProgramSite<Context>,
  program: RunningProgram,
): readonly RequestResult[] | undefined {
  const { execution, task, host, context } = place;
  const { results, tasks } = program;
  const requests = program.requests!;
  const isSequential = host.isSequential(context);
  while (results.length < requests.length) {
    const request = requests[results.length]!;
    const waiting = isSequential ? task : execution.tasks.push(newTask(FOR_PROGRAM, task)) - 1;
    const result = issueRequest(place, waiting, request);
    if (isSequential && result === undefined) return undefined;
    results.push(result);
    tasks.push(waiting);
    if (isSequential) continue;
    if (result === undefined) program.missing++;
    else execution.tasks.pop();
  }
  return program.missing > 0 ? undefined : (results as RequestResult[]);
}

/** Passes one request to the host on behalf of a task. Returns the result if it is available immediately. */
function issueRequest<Context>(
  place: ProgramSite<Context>,
  task: number,
  request: FunctionRequest,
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
      host.sleep(context, execution, task, request.nanos, out);
      return undefined;
    case "work":
      if (!(request.work in WORKS))
        throw userCodeError(`${program} uses the unknown kind of work ${request.work}`);
      out.work(request.work, request.amount);
      return DONE;
    case "cpu":
      out.work(CPU_TIME, request.nanos);
      return DONE;
    case "now":
      return clock(out);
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

/** Returns the time that a program sees, which includes the CPU time spent so far in this step. */
const clock = (out: CodeEffects): Nanos => out.now + out.spentNanos;

function lookUp<Value>(
  known: Readonly<Record<string, Value>>,
  name: string,
  who: string,
  what: string,
): Value {
  if (!Object.hasOwn(known, name))
    throw userCodeError(`${who} ${name}, but the application has no such ${what}`);
  return known[name]!;
}
