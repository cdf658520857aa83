/**
 * Runs a program, which is function code written as a generator (models/functions/), as one step of a body
 * (execution.ts). The program's requests go to the `ExecutionHost` like those of other steps. Each result is
 * delivered to a task: the step's own task, or one extra task for each of several concurrent requests.
 */

import { StallError } from "../../sim/processes/step-errors.ts";
import { type Program, type Progress, resumeProgram, startProgram } from "../../sim/program.ts";
import type { Nanos } from "../../sim/units.ts";
import { type CallFailure, RequestError, type RequestResult } from "../boki/client/log-api.ts";
import { Again, type RunArguments } from "../functions/functions.ts";
import type { FunctionRequest } from "../functions/requests.ts";
import { detailsMember } from "../system/user-code/error-details.ts";
import { neverWaits, REQUESTS_PER_STEP_MAX, USER_CODE_ERROR } from "../system/user-code/user-code-error.ts";
import { NO_TASK } from "./execution-host.ts";
import { abandonAll, answerAny, startAny } from "./open-requests.ts";
import {
  beginMonitored,
  endMonitored,
  issueMonitored,
  resultMonitored,
  stepMonitored,
} from "./operation-faults.ts";
import type { ProgramSite } from "./program-requests.ts";
import {
  type CodeEffects,
  ENDED,
  FOR_PROGRAM,
  freeEndedTasks,
  newTask,
  type ProgramStep,
  type RunningProgram,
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
  if (out.interceptor !== undefined) beginMonitored(place, args);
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
  arrived: RequestResult,
): ProgramStatus {
  const { execution, task } = place;
  const program = execution.tasks[task]!.program!;
  const result = program.monitored === undefined ? arrived : resultMonitored(place, waiting, arrived);
  if (result === undefined) return "waiting";
  if (program.open !== undefined) return continueProgram(place, answerAny(place, waiting, result));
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
  const { monitored } = at.program!;
  let next = first;
  let rounds = 0;
  for (let requests = 0; ; requests++) {
    let progress: Progress<FunctionRequest, unknown>;
    try {
      progress = monitored === undefined ? next() : stepMonitored(place, next);
    } catch (error) {
      if (monitored !== undefined) endMonitored(place, { error });
      // Any other error is a bug in the program.
      if (!(error instanceof RequestError)) throw error;
      abandonAll(place);
      out.programs.delete(run.id);
      execution.output = { failure: error.message, ...detailsMember(error) } satisfies CallFailure;
      at.program = undefined;
      return "failed";
    }
    if (progress.done) {
      abandonAll(place);
      if (progress.answer instanceof Again) {
        if (++rounds > INSTANT_ROUNDS_MAX)
          throw new StallError(
            `${step.program} keeps restarting without making a request that takes simulated time`,
          );
        const args = { ...run.args, value: progress.answer.value };
        at.program = waitingProgram({ id: host.nextRun(context), args, results: [] }, out.now);
        if (monitored !== undefined) at.program.monitored = monitored;
        run = at.program.run;
        next = () => startProgram(codeOf(step, out), run, out.programs);
        continue;
      }
      if (monitored !== undefined) endMonitored(place, { value: progress.answer });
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
    if (result === undefined || monitored?.hasCrashed) return "waiting";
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
  if (request?.op === "any") return startAny(place, request);
  abandonAll(place);
  if (request?.op !== "all") return issueMonitored(place, task, request);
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
    const result = issueMonitored(place, waiting, request);
    if (isSequential && result === undefined) return undefined;
    results.push(result);
    // A request that has its result gives its task back, and the next request gets the same number.
    tasks.push(result === undefined ? waiting : NO_TASK);
    if (isSequential) continue;
    if (result === undefined) program.missing++;
    else execution.tasks.pop();
  }
  return program.missing > 0 ? undefined : (results as RequestResult[]);
}
