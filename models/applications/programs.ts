/**
 * Runs function code that is a generator (models/functions/) as one step of a body (execution.ts). What it asks for goes to the host as what other
 * steps ask for does. Every answer comes to a task: that of the step, or where several things were asked for at once one for each.
 */

import type { Effects } from "../../sim/machine.ts";
import { type Program, type Progress, resumeProgram, startProgram } from "../../sim/program.ts";
import type { Nanos } from "../../sim/units.ts";
import { type Reply, RequestError, type RequestResult } from "../boki/client/log-api.ts";
import { answerAtOnce } from "../boki/client/log-client.ts";
import { Again, type RunArguments } from "../functions/functions.ts";
import type { FunctionRequest } from "../functions/requests.ts";
import { expectNumbers, SLIP, userCodeError } from "../system/user-code-error.ts";
import { COMMANDS, CPU_TIME, WORKS } from "./costs.ts";
import type { ExecutionHost } from "./execution-host.ts";
import type { RunningProgram } from "./tasks.ts";
import { ENDED, type Execution, FOR_PROGRAM, giveBack, newTask, type ProgramStep } from "./tasks.ts";

/** `waiting`: an answer comes in a later step. `failed`: by an error of a request that the program did not catch. */
type Went = "waiting" | "ended" | "failed";

/** Rounds of a program that ask for nothing that takes time, at most: others would hold up the simulator. */
const ROUNDS_AT_ONCE_MAX = 10_000;

const FAILED: Reply = { output: undefined, failed: true };
const DONE: Reply = { output: undefined };

export const replyOf = (ok: boolean): Reply => (ok ? DONE : FAILED);

/** Of a call that came back with this; undefined: it came back, which is all that most code needs to know. */
export const resultOf = (value: unknown): Reply | undefined =>
  value === undefined ? undefined : { output: value };

/** A step that runs a program, and who carries out what that asks for. */
export interface Place<Context> {
  readonly execution: Execution;
  readonly task: number;
  readonly step: ProgramStep;
  readonly host: ExecutionHost<Context>;
  readonly context: Context;
  readonly out: Effects;
}

type FunctionCode = Program<RunArguments, FunctionRequest, RequestResult, unknown>;

export function beginProgram<Context>(place: Place<Context>, given: RunArguments["given"]): Went {
  const { execution, task, step, host, context, out } = place;
  const { value, request, variables } = execution;
  const args = { given, value, request, variables, method: step.method };
  const run = { id: host.nextRun(context), args, results: [] };
  execution.tasks[task]!.program = waitingProgram(run);
  return follow(place, () => startProgram(codeOf(step, out), run, out.programs));
}

const waitingProgram = (run: RunningProgram["run"], roundNanos?: Nanos): RunningProgram => ({
  run,
  requests: undefined,
  results: [],
  tasks: [],
  missing: 0,
  roundNanos,
});

/** The answer that a task has waited for is here. */
export function answerProgram<Context>(place: Place<Context>, waiting: number, result: RequestResult): Went {
  const { execution, task } = place;
  const program = execution.tasks[task]!.program!;
  if (program.requests === undefined) return goOn(place, result);
  if (waiting === task) program.results.push(result);
  else {
    program.results[program.tasks.indexOf(waiting)] = result;
    execution.tasks[waiting]!.pc = ENDED;
    program.missing--;
    if (program.missing > 0) return "waiting";
    giveBack(execution.tasks, task);
  }
  const results = collect(place, program);
  return results === undefined ? "waiting" : goOn(place, results);
}

function codeOf({ program }: ProgramStep, { programs }: Effects): FunctionCode {
  return programs.known![program]!;
}

function goOn<Context>(place: Place<Context>, result: RequestResult): Went {
  const { execution, task, step, out } = place;
  const { run } = execution.tasks[task]!.program!;
  return follow(place, () => resumeProgram(codeOf(step, out), run, result, out.programs));
}

/** Carries out what the program asks for, until it has to wait. */
function follow<Context>(place: Place<Context>, first: () => Progress<FunctionRequest, unknown>): Went {
  const { execution, task, step, host, context, out } = place;
  const at = execution.tasks[task]!;
  let { run } = at.program!;
  let next = first;
  let rounds = 0;
  for (;;) {
    let progress: Progress<FunctionRequest, unknown>;
    try {
      progress = next();
    } catch (error) {
      // Any other error is a bug of the program.
      if (!(error instanceof RequestError)) throw error;
      out.programs.delete(run.id);
      at.program = undefined;
      return "failed";
    }
    if (progress.done) {
      if (progress.answer instanceof Again) {
        if (++rounds > ROUNDS_AT_ONCE_MAX)
          throw userCodeError(
            `${step.program} begins again and again without asking for anything that takes time`,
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
      result = carryOut(place, progress.request);
    } catch (error) {
      // The program knows where it has asked for this.
      if ((error as Error).message.startsWith(SLIP)) out.programs.get(run.id)?.throw(error);
      throw error;
    }
    if (result === undefined) return "waiting";
    next = () => resumeProgram(codeOf(step, out), run, result, out.programs);
  }
}

/** What comes of a request at once; undefined: an answer comes later. */
function carryOut<Context>(place: Place<Context>, request: FunctionRequest): RequestResult | undefined {
  const { execution, task } = place;
  const program = execution.tasks[task]!.program!;
  program.requests = undefined;
  if (request?.op !== "all") return ask(place, task, request);
  program.requests = request.requests;
  program.results = [];
  program.tasks = [];
  return collect(place, program);
}

/** Asks for what of several things has not been asked for yet, as far as the language can; their results, once all are there. */
function collect<Context>(
  place: Place<Context>,
  program: RunningProgram,
): readonly RequestResult[] | undefined {
  const { execution, task, host, context } = place;
  const { results, tasks } = program;
  const requests = program.requests!;
  const isSequential = host.isSequential(context);
  while (results.length < requests.length) {
    const request = requests[results.length]!;
    const waiting = isSequential ? task : execution.tasks.push(newTask(FOR_PROGRAM, task)) - 1;
    const result = ask(place, waiting, request);
    if (isSequential && result === undefined) return undefined;
    results.push(result);
    tasks.push(waiting);
    if (isSequential) continue;
    if (result === undefined) program.missing++;
    else execution.tasks.pop();
  }
  return program.missing > 0 ? undefined : (results as RequestResult[]);
}

/** Has the host carry out a request for a task; what has a result at once returns it. */
function ask<Context>(
  place: Place<Context>,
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
      const method = found(names.methods, input.program, `${program} calls`, "method");
      const caller = cause === undefined ? execution : { ...execution, ...cause };
      host.call(context, caller, task, method, inputBytes, async, out, input.args);
      return undefined;
    }
    case "store": {
      const { command, units, requestBytes, replyBytes, question } = request;
      const { number, kind } = found(names.stores, request.store, `${program} asks`, "store");
      if (!(COMMANDS[kind] as readonly string[]).includes(command))
        throw userCodeError(
          `${program} asks ${request.store} for ${command}, which a ${kind} store does not have`,
        );
      const sizes = { units, requestBytes, replyBytes };
      const asked =
        question === undefined ? { store: number, command } : { store: number, command, question };
      host.store(context, execution, task, asked, sizes, out);
      return undefined;
    }
    case "publish": {
      const queue = found(names.queues, request.queue, `${program} has a message for`, "queue");
      host.publish(context, execution, task, queue, request.bytes, out);
      return undefined;
    }
    case "sleep":
      host.sleep(context, execution, task, request.nanos, out);
      return undefined;
    case "work":
      if (!(request.work in WORKS))
        throw userCodeError(`${program} does the work ${request.work}, and there is none`);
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
      return answerAtOnce(request, host.place(context), out);
    default:
      throw userCodeError(
        `${program} yields what is no request; is it "yield* call(...)" that was meant, with a star?`,
      );
  }
}

/** What a program reads that looks at its clock now. */
const clock = (out: Effects): Nanos => out.now + out.spentNanos;

function found<Value>(
  known: Readonly<Record<string, Value>>,
  name: string,
  who: string,
  what: string,
): Value {
  if (!Object.hasOwn(known, name))
    throw userCodeError(`${who} ${name}, and the application has no such ${what}`);
  return known[name]!;
}
