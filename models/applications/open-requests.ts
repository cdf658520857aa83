/**
 * Performs a program's `any` requests (models/functions/requests.ts). Each open request has a task of its own, and
 * the program resumes whenever one of them has a result.
 */

import type { Reply, RequestResult } from "../boki/client/log-api.ts";
import type { AnyOutput, AnyRequest } from "../functions/requests.ts";
import { isRemote, issueMonitored } from "./operation-faults.ts";
import { clock, type ProgramSite } from "./program-requests.ts";
import {
  ENDED,
  FOR_PROGRAM,
  freeEndedTasks,
  newTask,
  type OpenRequest,
  type RunningProgram,
} from "./tasks.ts";

const programOf = <Context>({ execution, task }: ProgramSite<Context>): RunningProgram =>
  execution.tasks[task]!.program!;

/** Returns the reply if the program need not wait. */
export function startAny<Context>(place: ProgramSite<Context>, any: AnyRequest): Reply | undefined {
  const { execution, task, host, context } = place;
  const program = programOf(place);
  program.open ??= [];
  const { open } = program;
  for (const id of any.abandon)
    abandon(
      place,
      take(open, (each) => each.id === id),
    );
  const isSequential = host.isSequential(context);
  const first = isSequential ? 0 : open.length;
  for (const { id, request } of any.start) open.push({ id, request, task: undefined });
  const results: AnyOutput["results"][number][] = [];
  // A language that blocks has one remote request in flight, and issues the next when that has a result.
  let isBlocked = false;
  for (let i = first; i < open.length; i++) {
    const each = open[i]!;
    if (isSequential && isRemote(each.request)) {
      if (isBlocked) continue;
      isBlocked = true;
    }
    if (each.task !== undefined) continue;
    each.task = execution.tasks.push(newTask(FOR_PROGRAM, task)) - 1;
    const result = issueMonitored(place, each.task, each.request);
    if (result === undefined) continue;
    execution.tasks.pop();
    open.splice(i--, 1);
    results.push({ id: each.id, result });
  }
  return results.length > 0 || !any.waits ? replyWith(place, results) : undefined;
}

/**
 * Returns the reply with the result of the request for which the task `waiting` has waited. The program's own task has no
 * request, but a test can wake the program through its sleep timer.
 */
export function answerAny<Context>(
  place: ProgramSite<Context>,
  waiting: number,
  result: RequestResult,
): Reply {
  if (waiting === place.task) return replyWith(place, []);
  const { id } = take(programOf(place).open!, (each) => each.task === waiting);
  endTask(place, waiting);
  return replyWith(place, [{ id, result }]);
}

/** Stops waiting for all open requests, so that the loser of a race does not delay the call's reply. */
export function abandonAll<Context>(place: ProgramSite<Context>): void {
  const program = programOf(place);
  if (program.open === undefined) return;
  // An abandoned request frees its connection, which a later one must not take.
  for (const each of program.open.toReversed()) abandon(place, each);
  // A pending wake-up would look like the result of the next request.
  if (program.monitored !== undefined) place.host.abandon(place.context, place.task, place.out);
  program.open = undefined;
}

function abandon<Context>(place: ProgramSite<Context>, { task }: OpenRequest): void {
  if (task === undefined) return;
  place.host.abandon(place.context, task, place.out);
  endTask(place, task);
}

function endTask<Context>({ execution, task }: ProgramSite<Context>, ended: number): void {
  execution.tasks[ended]!.pc = ENDED;
  freeEndedTasks(execution.tasks, task);
}

const take = (open: OpenRequest[], isWanted: (each: OpenRequest) => boolean): OpenRequest =>
  open.splice(open.findIndex(isWanted), 1)[0]!;

function replyWith<Context>(place: ProgramSite<Context>, results: AnyOutput["results"]): Reply {
  const { out } = place;
  const output: AnyOutput = {
    results,
    nowNanos: clock(out),
    process: out.self,
    run: programOf(place).run.id,
  };
  return { output };
}
