/**
 * A function process runs the handlers of one function (docs/models/nightcore.md).
 *
 * It has one slot for each function worker that it hosts. A C++ process hosts a single worker. In the other
 * languages, one process hosts all workers of the function on the node. A worker executes one call at a time,
 * and any further call waits in its message channel. models/applications/execution.ts interprets the
 * function's code, and requests.ts sends the code's requests.
 *
 * A process is dormant until its launcher starts a worker in it. It exits when its engine or launcher does,
 * as broken pipes and a stopped container would make it, and then becomes dormant again. Processes that watch
 * it receive `closed`.
 *
 * Safety: a slot holds its running call until it sends that call's single `done`. A result is accepted only
 * if its call ID is among the slot's open calls, and accepting it removes the ID. Exchange numbers are never
 * reused. Each task therefore gets one result per request, and late or duplicate results are ignored.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address, Machine } from "../../../sim/machine.ts";
import { createInFlight } from "../../../sim/structures/in-flight.ts";
import { MICROSECOND } from "../../../sim/units.ts";
import type { Code } from "../../applications/application.ts";
import { isAbandoned } from "../../applications/call-policy.ts";
import { expireExchange, takeExpired } from "../../applications/exchanges.ts";
import { advance, amountOf, fail, hasFailed, resume, startExecution } from "../../applications/execution.ts";
import { type HostTimer, NO_TASK } from "../../applications/execution-host.ts";
import { CALLS_PER_COLLECTION, collectGarbage } from "../../applications/garbage.ts";
import { type LateTimer, takeLateTimer } from "../../applications/operation-faults.ts";
import { resultOf } from "../../applications/program-requests.ts";
import type { RequestResult } from "../../boki/client/log-api.ts";
import { firstNumber } from "../../system/first-number.ts";
import { callCounter } from "../../system/run/call-counters.ts";
import { CHANNELS_PER_PROCESS, slotsPerThreadOf } from "../protocol/config.ts";
import {
  type CallId,
  type ClientId,
  clientOf,
  INLINE_BYTES_MAX,
  type NightcoreMessage,
} from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { startSession, takeLogAnswer, takeLogTimer } from "./log.ts";
import {
  abandonCall,
  closeCall,
  expireCall,
  HOST,
  loseConnections,
  noteFile,
  noteFileRemoved,
  reconnect,
  takeOutstanding,
} from "./requests.ts";
import {
  clock,
  type Dispatch,
  type InvokeTimer,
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
    // A new Go process has one thread, and gains more as workers are added.
    if (language === "go") out.setParallelism(0, 1);
    return {
      config,
      language,
      slots: new Map(),
      peers: new Array(1 + services.stores.length + services.queues.length).fill(undefined),
      outstanding: createInFlight(),
      bornNanos: out.now,
      // Numbering from the boot time keeps responses to an earlier incarnation from matching.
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
        if (takeExpired(state, message.exchange)) {
          countWastedReply(state, from, out);
          return;
        }
        const ask = takeOutstanding(state, message.exchange, out);
        if (ask === undefined || ask.task === NO_TASK) return;
        const run = state.slots.get(ask.run)?.run;
        if (run !== undefined && isAbandoned(run.execution, out)) countWastedReply(state, from, out);
        resumeTask(state, ask.run, ask.task, true, message.last, out, resultOf(message.value));
        return;
      }
      case "httpResponse": {
        if (takeExpired(state, message.exchange)) return;
        const ask = takeOutstanding(state, message.exchange, out);
        if (ask === undefined) return;
        noteOutput(state.slots.get(ask.run), message.output);
        const ok = message.status === 200;
        resumeTask(state, ask.run, ask.task, ok, false, out, resultOf(message.value, ok));
        return;
      }
      case "opResult": {
        const ended = takeLogAnswer(state, message, out);
        if (ended !== undefined)
          resumeTask(state, ended.client, ended.task, ended.ok, false, out, ended.result);
        return;
      }
      case "startWorker":
        startSlot(state, message.client, out);
        return;
      case "workerWelcome": {
        const slot = state.slots.get(message.client);
        if (slot === undefined) {
          reportWorkerGone(state, message.client, out);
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
        throw new Error(`a function process cannot handle a ${message.kind} message`);
    }
  },

  timeout(state, timer, out) {
    if (typeof timer === "object") takeCodeTimer(state, timer, out);
    else if (isSleep(timer)) {
      const [client, task] = timer.slice(SLEEP.length).split(" ").map(Number) as [ClientId, number];
      resumeTask(state, client, task, true, false, out);
    } else if (typeof timer === "string") {
      for (const { client, task, ok, result } of takeLogTimer(state, timer, out))
        resumeTask(state, client, task, ok, false, out, result);
    } else if (timer >= 0) reconnect(state, timer, out);
    else timeOutPipe(state, -timer, out);
  },
};

const isSleep = (timer: WorkerTimer): timer is SleepTimer =>
  typeof timer === "string" && timer.startsWith(SLEEP);

function takeCodeTimer(
  state: WorkerState,
  timer: HostTimer | InvokeTimer | LateTimer,
  out: WorkerEffects,
): void {
  switch (timer.kind) {
    case "timeout": {
      const { run, task } = expireExchange(state, timer.exchange, (peer) => state.peers[peer]!, out);
      resumeTask(state, run, task, false, false, out);
      return;
    }
    case "invokeTimeout":
      timeOutCall(state, timer.call, out);
      return;
    case "backoff": {
      const run = state.slots.get(timer.run)?.run;
      if (run === undefined) return;
      state.current = timer.run;
      advance(run.execution, timer.task, codeOf(state, run.method), HOST, state, out);
      return;
    }
    case "late":
      takeLateTimer(timer, out);
      return;
    case "publish":
      HOST.publish(state, timer, NO_TASK, timer.queue, timer.bytes, out);
  }
}

function countWastedReply({ config }: WorkerState, from: Address, out: WorkerEffects): void {
  const store = config.application.stores[config.services.stores.indexOf(from)];
  if (store !== undefined) out.count(callCounter("wasted", `store-${store.name}`));
}

// ---- Slots ------------------------------------------------------------------------------------------------

function startSlot(state: WorkerState, client: ClientId, out: WorkerEffects): void {
  const { config, language, slots } = state;
  const { engine, launcher, fn } = config;
  if (language === "cpp" && slots.size > 0) {
    throw new Error(
      `cannot start worker ${client} in a C++ process that already hosts worker ${[...slots.keys()].join()}`,
    );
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

/** Raises the thread count as workers are added. It is never lowered. */
function raiseParallelism(state: WorkerState, out: WorkerEffects): void {
  const { application, fn, settings, threads } = state.config;
  const slotsPerThread = slotsPerThreadOf(application.functions[fn]!, settings);
  const wanted = Math.min(threads, Math.floor((state.slots.size - 1) / slotsPerThread) + 1);
  if (wanted <= state.parallelism) return;
  state.parallelism = wanted;
  out.setParallelism(0, wanted);
}

/** Exits if the engine or the launcher is gone. For any other peer, fails the requests in flight to it. */
function takeClosed(state: WorkerState, from: Address, out: WorkerEffects): void {
  const { engine, launcher } = state.config;
  if (from === engine || from === launcher) {
    if (state.slots.size > 0) end(out);
    return;
  }
  for (const { run, task } of loseConnections(state, from, out))
    if (task !== NO_TASK) resumeTask(state, run, task, false, false, out);
}

/** Exits the process. It restarts immediately as a dormant process. */
function end(out: WorkerEffects): void {
  out.count("worker.ended");
  out.crash(0);
}

// ---- Calls ------------------------------------------------------------------------------------------------

function takeDispatch(state: WorkerState, message: Dispatch, out: WorkerEffects): void {
  const slot = state.slots.get(message.client);
  if (slot === undefined) {
    out.count("worker.strangeDispatch");
    reportWorkerGone(state, message.client, out);
    return;
  }
  if (slot.welcomed && slot.run === undefined) begin(state, slot, message, out);
  else {
    if (slot.welcomed) out.count("worker.dispatchedWhileBusy");
    slot.held.push(message);
  }
}

/**
 * Tells the engine that this process has no such worker: it was stopped, or belonged to an earlier
 * incarnation.
 */
function reportWorkerGone({ config }: WorkerState, client: ClientId, out: WorkerEffects): void {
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

/**
 * Delivers a success or failure to a task, and finishes the call if its code has ended. `result` is the value
 * for a program, if there is one.
 */
function resumeTask(
  state: WorkerState,
  client: ClientId,
  task: number,
  ok: boolean,
  last: boolean,
  out: WorkerEffects,
  result?: RequestResult,
): void {
  const slot = state.slots.get(client);
  // The worker was stopped in the meantime.
  if (slot === undefined) return;
  const { execution, method } = slot.run!;
  const code = codeOf(state, method);
  state.current = client;
  const ended = ok
    ? resume(execution, task, last, code, HOST, state, out, result)
    : fail(execution, task, code, HOST, state, out, result);
  if (ended) finish(state, slot, out);
}

/** Sends the output of a finished handler, and starts the next buffered call. */
function finish(state: WorkerState, slot: Slot, out: WorkerEffects): void {
  const { client, outputs } = slot;
  const { call, method, replyTo, execution, startedNanos, dispatchDelayNanos, outputRequest } = slot.run!;
  const { engine, application, node, fn } = state.config;
  const ok = !hasFailed(execution);
  if (isAbandoned(execution, out)) out.count(callCounter("wasted", application.functions[fn]!.name));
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

// ---- Results ----------------------------------------------------------------------------------------------

function takeReturned(state: WorkerState, message: Returned, out: WorkerEffects): void {
  const { client, call, ok, output } = message;
  const { node, settings } = state.config;
  const slot = state.slots.get(client);
  const at = slot === undefined ? -1 : openCallIndex(state, slot.open, call);
  if (at < 0) {
    const hasExpired = state.expiredCalls?.delete(call) === true;
    if (!hasExpired) out.count("worker.strangeResult");
    // The call or its pipe has timed out, and no other process knows about the output file.
    if ((hasExpired || settings.nestedPipes) && output.bytes > INLINE_BYTES_MAX)
      noteFileRemoved(state, call, "output", out);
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
  resumeTask(state, client, taken.task, ok, false, out, resultOf(output.value, ok));
}

/**
 * Returns the index of the open call that a result belongs to, or -1. The released C++ library does not
 * compare call IDs, which `resultUncompared` reproduces.
 */
function openCallIndex({ language, config }: WorkerState, open: readonly OpenCall[], call: CallId): number {
  if (config.mutation === Mutation.resultUncompared && language === "cpp") return open.length - 1;
  for (let i = 0; i < open.length; i++) if (open[i]!.call === call) return i;
  return -1;
}

/**
 * For checkers: if a result came from another request than `wanted`, marks the running call's output as
 * coming from that request too.
 */
function noteOutput(slot: Slot | undefined, request: number, wanted = slot?.run?.execution.request): void {
  const run = slot?.run;
  if (run !== undefined && wanted !== request) run.outputRequest = request;
}

/** C++ only: handles the `nestedPipes` timeout. */
function timeOutPipe(state: WorkerState, client: ClientId, out: WorkerEffects): void {
  const slot = state.slots.get(client);
  if (slot === undefined || slot.open.length === 0) return;
  out.count("worker.pipeTimeout");
  resumeTask(state, client, abandonCall(state, slot, 0, out).task, false, false, out);
}

/** Handles the timeout of a `call` step. */
function timeOutCall(state: WorkerState, call: CallId, out: WorkerEffects): void {
  const slot = state.slots.get(clientOf(call));
  if (slot === undefined) return;
  const at = slot.open.findIndex((each) => each.call === call);
  out.count(callCounter("timeouts", slot.open[at]!.timedTarget!));
  resumeTask(state, slot.client, expireCall(state, slot, at, out).task, false, false, out);
}
