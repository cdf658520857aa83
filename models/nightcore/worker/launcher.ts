/**
 * The launcher of one function on one node. It starts function workers when the engine requests them
 * (docs/models/nightcore.md).
 *
 * In C++ each worker is a forked process, which the model represents by activating one of the node's dormant
 * processes. In the other languages, the first worker starts the function's only process, and later workers
 * are added to it. Each launch takes a random delay, and any number of launches can overlap.
 *
 * The launcher is its container's main process. It exits if it loses the engine, if the engine rejects it, or
 * if the shared function process dies. Its workers exit with it, and the container restarts it. The launcher
 * does not replace a dead C++ worker unless the engine requests one.
 */

import type { Address, Effects, Machine } from "../../../sim/machine.ts";
import type { Distribution } from "../../../sim/random/distribution.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import type { Language } from "../../applications/application.ts";
import type { ClientId, NightcoreMessage } from "../protocol/messages.ts";

export interface LauncherConfig {
  readonly fn: number;
  readonly language: Language;
  readonly engine: Address;
  /** In C++, one process for each possible worker. In the other languages, the single shared process. */
  readonly processes: readonly Address[];
  /** The time from a worker request to the worker's start. */
  readonly launchDelay: Distribution;
  /** The time that the container takes to restart the launcher. */
  readonly restartNanos: Nanos;
}

/**
 * The process is up and available. An entry of `workers` is either a positive worker ID or one of these three
 * states.
 */
const DORMANT = 0;
/** The process is down. The next probe watches it again. */
const ENDED = -1;
/** The process is being watched again. If it is still down, a `closed` notification will arrive. */
const WATCHED = -2;

export interface LauncherState {
  readonly config: LauncherConfig;
  /** C++ only: the worker ID or the state of each process. */
  readonly workers: ClientId[];
  /** C++ only: the workers that are due to start but have no free process, oldest first. */
  readonly waiting: ClientId[];
}

/** The timer that checks whether dead processes are back. A numeric timer starts the worker with that ID. */
const PROBE = "probe";
type LauncherTimer = typeof PROBE | ClientId;
type LauncherEffects = Effects<NightcoreMessage, LauncherTimer>;

/** Much longer than the `closed` notification of a dead process takes to arrive. */
const PROBE_ANSWER_NANOS: Nanos = MILLISECOND;
/** The retry interval for a process that stays down, which happens only during a fault. */
const PROBE_NANOS: Nanos = 100 * MILLISECOND;

export const launcher: Machine<LauncherConfig, LauncherState, NightcoreMessage, LauncherTimer> = {
  start(config, out) {
    const { fn, engine, processes } = config;
    out.watch(engine);
    for (const process of processes) out.watch(process);
    out.send(engine, { kind: "launcherHello", fn }, fn);
    return { config, workers: processes.map(() => DORMANT), waiting: [] };
  },

  receive(state, from, message, out) {
    switch (message.kind) {
      case "launcherWelcome":
        if (!message.accepted) end(state, out);
        return;
      case "createWorker":
        out.setTimer(message.client, out.sample(state.config.launchDelay));
        return;
      case "stopWorker":
        stop(state, message.client, out);
        return;
      case "closed":
        takeClosed(state, from, out);
        return;
      default:
        throw new Error(`a launcher cannot handle a ${message.kind} message`);
    }
  },

  timeout(state, timer, out) {
    if (timer === PROBE) probe(state, out);
    else launch(state, timer, out);
  },
};

function launch(state: LauncherState, client: ClientId, out: LauncherEffects): void {
  const { language, processes } = state.config;
  if (language !== "cpp") {
    out.send(processes[0]!, { kind: "startWorker", client });
    return;
  }
  const process = state.workers.indexOf(DORMANT);
  if (process >= 0) {
    state.workers[process] = client;
    out.send(processes[process]!, { kind: "startWorker", client });
    return;
  }
  out.count("launcher.noProcess");
  state.waiting.push(client);
  // The engine's launch requests time out, so drop the oldest to bound the list.
  if (state.waiting.length > processes.length) state.waiting.shift();
}

/**
 * Stops a worker or cancels its launch. A C++ worker's process then exits, and the launcher receives
 * `closed`.
 */
function stop({ config, workers, waiting }: LauncherState, client: ClientId, out: LauncherEffects): void {
  const { language, processes } = config;
  out.cancelTimer(client);
  const process = language === "cpp" ? workers.indexOf(client) : 0;
  if (process >= 0) out.send(processes[process]!, { kind: "stopWorker", client });
  const waits = waiting.indexOf(client);
  if (waits >= 0) waiting.splice(waits, 1);
}

function takeClosed(state: LauncherState, from: Address, out: LauncherEffects): void {
  const { engine, language, processes } = state.config;
  if (from === engine || language !== "cpp") {
    end(state, out);
    return;
  }
  const process = processes.indexOf(from);
  // A real fork always gets a new process, so a process that simply exited becomes available again quickly.
  if (state.workers[process]! > 0) {
    state.workers[process] = WATCHED;
    out.watch(from);
    out.setTimer(PROBE, PROBE_ANSWER_NANOS);
  } else {
    state.workers[process] = ENDED;
    out.setTimer(PROBE, PROBE_NANOS);
  }
}

/**
 * Marks the watched processes as available, since no `closed` has arrived for them, and watches the dead ones
 * again.
 */
function probe(state: LauncherState, out: LauncherEffects): void {
  const { workers, config } = state;
  let watched = false;
  for (let process = 0; process < workers.length; process++) {
    if (workers[process] === WATCHED) workers[process] = DORMANT;
    else if (workers[process] === ENDED) {
      workers[process] = WATCHED;
      out.watch(config.processes[process]!);
      watched = true;
    }
  }
  if (watched) out.setTimer(PROBE, PROBE_ANSWER_NANOS);
  for (const client of state.waiting.splice(0)) launch(state, client, out);
}

function end({ config }: LauncherState, out: LauncherEffects): void {
  out.count("launcher.ended");
  out.crash(config.restartNanos);
}
