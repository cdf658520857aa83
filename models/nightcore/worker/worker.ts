/**
 * A function process: runs the handlers of one function (docs/models/nightcore.md, "Workers").
 *
 * It hosts slots, each of which is a worker for the engine: one in C++, where every worker is a process of its own, and all of
 * the function's on the node in the other languages. A slot executes one call at a time; what it is asked to run before it can
 * stays in its channel. Its code is run by models/applications/execution.ts; what that asks of others is in worker-requests.ts.
 *
 * A process is dormant until its launcher starts a worker in it. It ends with its engine or its launcher, as pipes and
 * containers have it, and lies dormant again. Whoever watches it hears of that.
 *
 * Why it is safe: a slot's run is in one place, and leaves it with the one `done` that it sends. A result is taken only by the run
 * that has the call it is of among its open ones, and takes it from there; exchanges are numbered and never used twice. So
 * every task is given one result of what it asked for, and what comes late or twice finds nothing.
 */

import type { Address, Machine } from "../../../sim/machine.ts";
import { createInFlight } from "../../../sim/structures/in-flight.ts";
import { MICROSECOND } from "../../../sim/units.ts";
import type { Code } from "../../applications/application.ts";
import { advance, amountOf, fail, hasFailed, resume, startExecution } from "../../applications/execution.ts";
import { CALLS_PER_COLLECTION, collectGarbage } from "../../applications/garbage.ts";
import { resultOf } from "../../applications/programs.ts";
import type { RequestResult } from "../../boki/client/log-api.ts";
import { firstNumber } from "../../system/first-number.ts";
import { CHANNELS_PER_PROCESS } from "../protocol/config.ts";
import { type CallId, type ClientId, INLINE_BYTES_MAX, type NightcoreMessage } from "../protocol/messages.ts";
import { Bug } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { startSession, takeLogAnswer, takeLogTimer } from "./log.ts";
import {
  closeCall,
  HOST,
  loseConnections,
  noteFile,
  noteFileRemoved,
  reconnect,
  takeAsk,
} from "./requests.ts";
import {
  clock,
  type Dispatch,
  type OpenCall,
  SLEEP,
  type SleepTimer,
  type Slot,
  WORKER_WORK,
  type WorkerConfig,
  type WorkerEffects,
  type WorkerMessage,
  type WorkerState,
  type WorkerTimer,
} from "./state.ts";

type Returned = Extract<NightcoreMessage, { kind: "returned" }>;

export const worker: Machine<WorkerConfig, WorkerState, WorkerMessage, WorkerTimer> = {
  start(config, out) {
    const { application, fn, services } = config;
    const { language } = application.functions[fn]!;
    // The runtime of a new process has one thread until slots call for more.
    if (language === "go") out.setParallelism(0, 1);
    return {
      config,
      language,
      slots: new Map(),
      peers: new Array(1 + services.stores.length + services.queues.length).fill(undefined),
      asks: createInFlight(),
      bornNanos: out.now,
      // No two lives count from the same, so that an answer to an earlier one belongs to nothing of this.
      nextExchange: Math.max(0, Math.floor(out.now / MICROSECOND)),
      current: 0,
      calls: 0,
      parallelism: 1,
      operations: createInFlight(),
      nextLogNumber: firstNumber(out.now),
      logTimeoutArmed: false,
    };
  },

  receive(state, from, message, out) {
    switch (message.kind) {
      case "dispatch":
        takeDispatch(state, message, out);
        return;
      case "returned":
        takeReturned(state, message, out);
        return;
      case "storeReply": {
        const ask = takeAsk(state, message.exchange, out);
        if (ask !== undefined)
          goOn(state, ask.client, ask.task, true, message.last, out, resultOf(message.value));
        return;
      }
      case "httpResponse": {
        const ask = takeAsk(state, message.exchange, out);
        if (ask === undefined) return;
        noteOutput(state.slots.get(ask.client), message.output);
        goOn(state, ask.client, ask.task, message.status === 200, false, out, resultOf(message.value));
        return;
      }
      case "opResult": {
        const ended = takeLogAnswer(state, message, out);
        if (ended !== undefined) goOn(state, ended.client, ended.task, ended.ok, false, out, ended.result);
        return;
      }
      case "startWorker":
        startSlot(state, message.client, out);
        return;
      case "workerWelcome": {
        const slot = state.slots.get(message.client);
        if (slot === undefined) {
          refuse(state, message.client, out);
          return;
        }
        slot.welcomed = true;
        beginHeld(state, slot, out);
        return;
      }
      case "stopWorker":
        if (state.language === "cpp") end(out);
        else state.slots.delete(message.client);
        return;
      case "closed":
        takeClosed(state, from, out);
        return;
      default:
        throw new Error(`a worker does not take ${message.kind}`);
    }
  },

  timeout(state, timer, out) {
    if (isSleep(timer)) {
      const [client, task] = timer.slice(SLEEP.length).split(" ").map(Number) as [ClientId, number];
      goOn(state, client, task, true, false, out);
    } else if (typeof timer === "string") {
      for (const { client, task, ok, result } of takeLogTimer(state, timer, out))
        goOn(state, client, task, ok, false, out, result);
    } else if (timer >= 0) reconnect(state, timer, out);
    else giveUpPipe(state, -timer, out);
  },
};

const isSleep = (timer: WorkerTimer): timer is SleepTimer =>
  typeof timer === "string" && timer.startsWith(SLEEP);

// ---- Slots -----------------------------------------------------------------------------------------------------------

function startSlot(state: WorkerState, client: ClientId, out: WorkerEffects): void {
  const { config, language, slots } = state;
  const { engine, launcher, fn } = config;
  if (language === "cpp" && slots.size > 0) {
    throw new Error(`worker ${client} is to be a process that is worker ${[...slots.keys()].join()} already`);
  }
  if (slots.size === 0) {
    out.watch(engine);
    out.watch(launcher);
  }
  const slot: Slot = {
    client,
    welcomed: false,
    held: [],
    run: undefined,
    open: [],
    outputs: [],
    counter: 0,
    used: false,
    seen: new Set(),
  };
  slots.set(client, slot);
  if (language === "go") raiseParallelism(state, out);
  out.send(engine, { kind: "workerHello", client, fn }, client % CHANNELS_PER_PROCESS);
}

/** Go: some slots share a thread. There are never fewer threads than there were. */
function raiseParallelism(state: WorkerState, out: WorkerEffects): void {
  const { settings, threads } = state.config;
  const wanted = Math.min(threads, Math.floor((state.slots.size - 1) / settings.goSlotsPerThread) + 1);
  if (wanted <= state.parallelism) return;
  state.parallelism = wanted;
  out.setParallelism(0, wanted);
}

/** The engine and the launcher are what a process lives by. */
function takeClosed(state: WorkerState, from: Address, out: WorkerEffects): void {
  const { engine, launcher } = state.config;
  if (from === engine || from === launcher) {
    if (state.slots.size > 0) end(out);
    return;
  }
  for (const { client, task } of loseConnections(state, from, out))
    goOn(state, client, task, false, false, out);
}

/** The process ends, with all that it had open. Another one is there to be started in its place. */
function end(out: WorkerEffects): void {
  out.count("worker.ended");
  out.crash(0);
}

// ---- Calls -----------------------------------------------------------------------------------------------------------

function takeDispatch(state: WorkerState, message: Dispatch, out: WorkerEffects): void {
  const slot = state.slots.get(message.client);
  if (slot === undefined) {
    out.count("worker.strangeDispatch");
    refuse(state, message.client, out);
    return;
  }
  if (slot.welcomed && slot.run === undefined) begin(state, slot, message, out);
  else {
    if (slot.welcomed) out.count("worker.dispatchedWhileBusy");
    slot.held.push(message);
  }
}

/** The engine takes this process for a worker that was in an earlier life of it, or has been stopped. */
function refuse({ config }: WorkerState, client: ClientId, out: WorkerEffects): void {
  out.send(config.engine, { kind: "workerGone", client }, client % CHANNELS_PER_PROCESS);
}

function beginHeld(state: WorkerState, slot: Slot, out: WorkerEffects): void {
  if (slot.held.length > 0 && slot.run === undefined) begin(state, slot, slot.held.shift()!, out);
}

function begin(state: WorkerState, slot: Slot, message: Dispatch, out: WorkerEffects): void {
  const { client } = slot;
  const { call, method, input, replyTo, session, sentNanos } = message;
  if (!slot.used) {
    slot.used = true;
    out.work(WORKER_WORK.firstCall, 1);
  }
  const startedNanos = clock(out);
  collectGarbage(CALLS_PER_COLLECTION[state.language], state.calls++, out);
  slot.run = {
    call,
    method,
    replyTo,
    execution: startExecution(input),
    startedNanos,
    dispatchDelayNanos: startedNanos - sentNanos,
    outputRequest: input.request,
    log: startSession(session),
  };
  const { node, fn } = state.config;
  const { request } = input;
  out.observe?.({ kind: "callBegun", node, fn, client, call, method, request } satisfies Observation);
  state.current = client;
  if (advance(slot.run.execution, 0, codeOf(state, method), HOST, state, out)) finish(state, slot, out);
}

function codeOf({ config }: WorkerState, method: number): Code {
  return config.application.methods[method]!.code;
}

/** A task of a slot's run has what it has waited for, or has not got it. `result`: for programs, where there is more to it. */
function goOn(
  state: WorkerState,
  client: ClientId,
  task: number,
  ok: boolean,
  last: boolean,
  out: WorkerEffects,
  result?: RequestResult,
): void {
  const slot = state.slots.get(client);
  // It was stopped meanwhile.
  if (slot === undefined) return;
  const { execution, method } = slot.run!;
  const code = codeOf(state, method);
  state.current = client;
  const ended = ok
    ? resume(execution, task, last, code, HOST, state, out, result)
    : fail(execution, task, code, HOST, state, out, result);
  if (ended) finish(state, slot, out);
}

/** The handler is through: its output is written, and the channel may have the next call. */
function finish(state: WorkerState, slot: Slot, out: WorkerEffects): void {
  const { client, outputs } = slot;
  const { call, method, replyTo, execution, startedNanos, dispatchDelayNanos, outputRequest } = slot.run!;
  const { engine, application, node, fn } = state.config;
  const ok = !hasFailed(execution);
  const { outputBytes } = application.methods[method]!;
  const bytes = ok ? Math.round(amountOf(outputBytes, execution.variables)) : 0;
  const { output: value } = execution;
  const common = { bytes, of: call, request: outputRequest };
  const output = value === undefined ? common : { ...common, value };
  if (bytes > INLINE_BYTES_MAX) noteFile(state, call, "output", bytes, out);
  for (const each of outputs) noteFileRemoved(state, each, "output", out);
  if (outputs.length > 0) outputs.length = 0;
  const sentNanos = clock(out);
  const processingNanos = sentNanos - startedNanos;
  if (replyTo !== undefined) {
    const to = replyTo.client;
    const connection = to % CHANNELS_PER_PROCESS;
    out.send(replyTo.process, { kind: "returned", client: to, call, ok, output, sentNanos }, connection);
  }
  out.send(
    engine,
    { kind: "done", client, call, ok, output, processingNanos, dispatchDelayNanos, sentNanos },
    client % CHANNELS_PER_PROCESS,
  );
  out.observe?.({ kind: "callEnded", node, fn, client, call, ok, processingNanos } satisfies Observation);
  slot.run = undefined;
  beginHeld(state, slot, out);
}

// ---- Results ---------------------------------------------------------------------------------------------------------

function takeReturned(state: WorkerState, message: Returned, out: WorkerEffects): void {
  const { client, call, ok, output } = message;
  const { node, settings } = state.config;
  const slot = state.slots.get(client);
  const at = slot === undefined ? -1 : placeOf(state, slot.open, call);
  if (at < 0) {
    out.count("worker.strangeResult");
    // Its own pipe was given up, and nobody else knows of the file.
    if (settings.nestedPipes && output.bytes > INLINE_BYTES_MAX) noteFileRemoved(state, call, "output", out);
    return;
  }
  const taken = closeCall(state, slot!, at, out);
  noteOutput(slot, output.request, taken.request);
  const run = slot!.run!;
  out.observe?.({
    kind: "resultTaken",
    node,
    client,
    parent: run.call,
    call: taken.call,
    of: output.of,
    request: taken.request,
    outputRequest: output.request,
    ok,
  } satisfies Observation);
  if (output.bytes > INLINE_BYTES_MAX) {
    if (state.language === "cpp") slot!.outputs.push(output.of);
    else noteFileRemoved(state, output.of, "output", out);
  }
  goOn(state, client, taken.task, ok, false, out, ok ? resultOf(output.value) : undefined);
}

/** Which of the open calls a result is of; -1: none. The release's C++ library takes whatever comes for what it waits for. */
function placeOf({ language, config }: WorkerState, open: readonly OpenCall[], call: CallId): number {
  if (config.mutation === Bug.resultUncompared && language === "cpp") return open.length - 1;
  for (let i = 0; i < open.length; i++) if (open[i]!.call === call) return i;
  return -1;
}

/** For checkers: a run hands on whose output it was given, if it was another request's than `wanted`. */
function noteOutput(slot: Slot | undefined, request: number, wanted = slot?.run?.execution.request): void {
  const run = slot?.run;
  if (run !== undefined && wanted !== request) run.outputRequest = request;
}

/** C++: a pipe of a call's own has brought nothing in time. The call has failed for who made it, whatever becomes of it. */
function giveUpPipe(state: WorkerState, client: ClientId, out: WorkerEffects): void {
  const slot = state.slots.get(client);
  if (slot === undefined || slot.open.length === 0) return;
  out.count("worker.pipeTimeout");
  const given = closeCall(state, slot, 0, out);
  const { call, execution } = slot.run!;
  out.observe?.({
    kind: "resultTaken",
    node: state.config.node,
    client,
    parent: call,
    call: given.call,
    of: given.call,
    request: execution.request,
    outputRequest: execution.request,
    ok: false,
  } satisfies Observation);
  goOn(state, client, given.task, false, false, out);
}
