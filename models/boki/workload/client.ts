/**
 * The load generator of a Boki deployment: a client outside the cluster that issues function calls
 * (docs/models/boki.md, "Workloads").
 *
 * Closed and paced loops are long calls: the client issues each call once and the function loops inside it,
 * as in the paper's queue experiments. The other arrival patterns issue one call per operation, which the
 * client measures from the time it was due.
 *
 * The client restarts a loop whose call has failed or was lost with its engine. A single-operation call that
 * gets no reply times out with an unknown outcome.
 */

import type { Address, Effects, Machine, OperationId, Outcome } from "../../../sim/machine.ts";
import type { Distribution } from "../../../sim/random/distribution.ts";
import { FOREVER, type Nanos } from "../../../sim/units.ts";
import { firstNumber } from "../../system/first-number.ts";
import {
  ARRIVAL,
  armAtStart,
  armNextArrival,
  continueLane,
  createSchedule,
  hasStopped,
  isOpenLoop,
  replayedOperation,
  type Schedule,
  startLanes,
  wakeLane,
} from "../../system/load/arrival-scheduler.ts";
import type { BokiMessage } from "../protocol/messages.ts";
import type { WorkloadConfig } from "./config.ts";
import type { ClientArgs, OnceArgs } from "./programs.ts";

export interface ClientConfig {
  readonly gateway: Address;
  readonly workload: WorkloadConfig;
  /** When the cluster is up: the origin of the workload's times. */
  readonly readyNanos: Nanos;
  /** The timeout of a single-operation call, if there is one. */
  readonly timeoutNanos: Nanos | undefined;
  /** The delay before a failed loop is restarted. */
  readonly failurePauseNanos: Nanos;
  /** Name of the program that carries out one operation, and of the one that loops. */
  readonly programs: { readonly once: string; readonly loop: string };
}

interface OpenRequest {
  /** Undefined for a loop, which the client does not measure. */
  readonly operation: OperationId | undefined;
  /** The number of the request's connection or loop; -1 in an open loop. */
  readonly index: number;
  readonly sentNanos: Nanos;
}

export interface ClientState {
  readonly config: ClientConfig;
  nextRequest: number;
  /** Requests without a reply, in the order they were sent. */
  open: Map<number, OpenRequest>;
  /** Whether the timer that checks for timeouts is set. */
  timeoutArmed: boolean;
  /** Set by the timer `STOP`. Loops that are running continue. */
  isStopped?: true;
  readonly schedule: Schedule;
  /** The seed for the phases of paced loops (pace.ts). */
  readonly phases: number;
  /** Created once, because samplers are cached by identity. */
  readonly logBook: Distribution;
}

const TIMEOUT = "giveUp";
/** A timer that is set from outside the simulation, to end the workload early. */
export const STOP = "stop";
/** How many times per timeout period the client checks for timeouts. */
const CHECKS_PER_TIMEOUT = 4;
const PHASES = 2 ** 31;

export const client: Machine<ClientConfig, ClientState, BokiMessage> = {
  start(config, out) {
    const { workload, readyNanos } = config;
    const { arrival, logBooks, startNanos, stopNanos } = workload;
    const schedule = createSchedule(
      arrival,
      readyNanos + startNanos,
      stopNanos === undefined ? FOREVER : readyNanos + stopNanos,
    );
    const state: ClientState = {
      config,
      nextRequest: firstNumber(out.now),
      open: new Map(),
      timeoutArmed: false,
      schedule,
      phases: arrival.kind === "paced" ? out.choose(PHASES) : 0,
      logBook: { kind: "zipf", count: logBooks.count, exponent: logBooks.zipfExponent },
    };
    if (arrival.kind === "timetable") startLanes(schedule, (lane) => lane, out);
    else if (arrival.kind === "replay") armNextArrival(schedule, schedule.startNanos, out);
    else armAtStart(schedule, out);
    return state;
  },

  receive(state, _from, message, out) {
    if (message.kind !== "reply") throw new Error(`a client received the unexpected message ${message.kind}`);
    const open = state.open.get(message.request);
    if (open === undefined) {
      out.count("client.unknownReply");
      return;
    }
    state.open.delete(message.request);
    const failed = typeof message.output === "object" && message.output !== null && "error" in message.output;
    if (failed) out.count("client.callFailed");
    if (open.operation !== undefined) out.complete(open.operation, outcomeOf(message.output), message.output);
    continueAfter(state, open, failed, out);
  },

  timeout(state, timer, out) {
    if (timer === TIMEOUT) {
      expireRequests(state, out);
      return;
    }
    const { schedule, config } = state;
    const { arrival } = config.workload;
    if (timer === STOP) state.isStopped = true;
    if (state.isStopped || hasStopped(schedule, out.now)) return;
    if (isOpenLoop(schedule)) {
      callOnce(state, -1, undefined, out);
      armNextArrival(schedule, out.now, out);
    } else if (!("clients" in arrival)) {
      callOnce(state, Number(timer), wakeLane(schedule, Number(timer), out.now), out);
    } else if (timer === ARRIVAL) {
      for (let index = 0; index < arrival.clients; index++) startLoop(state, index, out);
    } else {
      startLoop(state, Number(timer), out);
    }
  },
};

function callOnce(
  state: ClientState,
  index: number,
  due: Nanos | undefined,
  out: Effects<BokiMessage>,
): void {
  const { programs, workload } = state.config;
  const operation = replayedOperation(state.schedule);
  const args: OnceArgs =
    operation === undefined ? { workload: workload.name } : { workload: workload.name, operation };
  request(state, programs.once, args, index, due, out);
}

function startLoop(state: ClientState, index: number, out: Effects<BokiMessage>): void {
  const { workload, programs } = state.config;
  const { phases } = state;
  const args: ClientArgs = {
    workload: workload.name,
    stopNanos: state.schedule.stopNanos,
    index,
    rounds: 0,
    phases,
  };
  request(state, programs.loop, args, index, undefined, out);
}

/** Continues the loop or the connection whose request has ended. */
function continueAfter(
  state: ClientState,
  { index }: OpenRequest,
  failed: boolean,
  out: Effects<BokiMessage>,
): void {
  const { kind } = state.config.workload.arrival;
  if (kind === "timetable") {
    const due = continueLane(state.schedule, index, index, out);
    if (due !== undefined) callOnce(state, index, due, out);
  } else if (failed && !isOpenLoop(state.schedule)) {
    out.setTimer(index, state.config.failurePauseNanos);
  }
}

/** A call that was lost or timed out may still have taken effect. */
function outcomeOf(output: unknown): Outcome {
  if (typeof output !== "object" || output === null || !("error" in output)) return "ok";
  const { error } = output;
  return error === "lost" || error === "timedOut" || error === "trimFailed" ? "unknown" : "failed";
}

/** Times out overdue requests, and checks again later if any request is still in flight. */
function expireRequests(state: ClientState, out: Effects<BokiMessage>): void {
  const { timeoutNanos } = state.config;
  state.timeoutArmed = false;
  for (const [number, open] of [...state.open]) {
    if (out.now - open.sentNanos < timeoutNanos!) break;
    if (open.operation === undefined) continue;
    state.open.delete(number);
    out.count("client.callGivenUp");
    out.complete(open.operation, "unknown");
    continueAfter(state, open, true, out);
  }
  if (state.open.size > 0) armTimeout(state, out);
}

function armTimeout(state: ClientState, out: Effects<BokiMessage>): void {
  const { timeoutNanos } = state.config;
  if (state.timeoutArmed || timeoutNanos === undefined) return;
  state.timeoutArmed = true;
  out.setTimer(TIMEOUT, Math.ceil(timeoutNanos / CHECKS_PER_TIMEOUT));
}

/** Issues one function call. A single-operation call is measured from `due`, or else from now. */
function request(
  state: ClientState,
  program: string,
  args: object,
  index: number,
  due: Nanos | undefined,
  out: Effects<BokiMessage>,
): void {
  const { workload, gateway, programs } = state.config;
  const number = state.nextRequest++;
  // LogBook 0 is the default of a function that names none; workloads count from 1.
  const logBook = 1 + out.sample(state.logBook);
  const operation =
    program === programs.once ? out.begin(`call ${workload.name}`, undefined, due) : undefined;
  state.open.set(number, { operation, index, sentNanos: out.now });
  if (operation !== undefined) armTimeout(state, out);
  out.send(gateway, { kind: "request", request: number, logBook, input: { program, args } });
}
