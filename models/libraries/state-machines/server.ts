/**
 * A server that holds replicas of state machines. It appends its clients' commands to the log, and applies
 * all records of the log in order. Replicas that have replayed the same prefix are therefore equal, and a
 * server that has crashed rebuilds its replicas by replaying.
 *
 * The server answers an update with the result that the command had at its position in the log. For a query,
 * it gets the log's tail and answers once it has replayed the log up to there. It answers a stale query
 * immediately.
 *
 * A server has one thread, because it applies commands sequentially.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { jitter } from "../../../sim/explore/abstraction.ts";
import type { Machine, Tagged } from "../../../sim/machine.ts";
import { type Requester, requesterOf } from "../../logs/requester.ts";
import { BY_REQUEST_FIELD, coroutineDriver } from "../../system/coroutines.ts";
import type { OperationResult } from "../../system/requests.ts";
import {
  apply,
  emptyReplica,
  isSnapshot,
  type RecordItem,
  type ReplicaSnapshot,
  replicaOf,
  resultOf,
  type Saved,
  snapshotOf,
} from "./commands.ts";
import type { LogClient, LogReadResult, TailInput } from "./log.ts";
import { beginAt, coveredBelow, find } from "./log-snapshots.ts";
import type { Message, ServerMessage } from "./messages.ts";
import { answerQuery, noteGap, replay, restoreFrom, sendResult } from "./replay.ts";
import {
  newState,
  type Out,
  type ServerConfig,
  type ServerState,
  type ServerTask,
  type Timer,
} from "./server-state.ts";
import { list, restore, save } from "./snapshot-client.ts";
import { createSnapshotTasks } from "./snapshot-tasks.ts";
import type { AnyStateMachine } from "./state-machine.ts";

/** Record ids include the server's address modulo this number, which keeps them unique. */
const PROCESSES_MAX = 1_024;

export function createServer(
  machine: AnyStateMachine,
  { correlation = BY_REQUEST_FIELD, ...log }: LogClient<unknown>,
): Machine<ServerConfig, ServerState, Tagged, Timer> {
  const programs = { ...log, seek: log.read, appendPart: log.append, restore, list, save };
  const running = coroutineDriver<ServerTask, ServerState, OperationResult>({
    programs,
    describe: () => "a server",
    onReturn: onTaskDone,
    correlation,
  });

  const snapshotTasks = createSnapshotTasks(begin, appendRecord);

  return {
    start(config, out) {
      const { machines, followEveryNanos, snapshotEveryNanos, snapshots, mutation } = config;
      const replicas = machines.map((each) => [each, emptyReplica(machine)] as const);
      const state = newState(config, new Map(replicas), out.now);
      // A server without replicas does not use the log.
      if (machines.length === 0) return state;
      if (out.now > 0) {
        state.restartedNanos = out.now;
        out.observe?.({ kind: "start" });
      }
      const waitNanos = Math.max(0, config.readyNanos - out.now);
      out.setTimer("follow", waitNanos > 0 ? waitNanos : followEveryNanos);
      // A random phase makes it unlikely that two servers save the same snapshot.
      if (snapshots !== undefined)
        out.setTimer(
          "snapshot",
          waitNanos + snapshotEveryNanos + (jitter(out, STEPS) * snapshotEveryNanos) / STEPS,
        );
      if (out.now > 0 && mutation !== "startsEmpty") snapshotTasks.restore(state, out);
      if (!state.isRestoring && waitNanos === 0) requestTail(state, out);
      return state;
    },

    receive(state, from, message, out) {
      const request = message as ServerMessage;
      if (request.kind === "update") update(state, requesterOf(from, message), request, out);
      else if (request.kind === "query") {
        const pending = { requester: requesterOf(from, message), query: request };
        const isEnough = request.mayBeStale ? state.hasCaughtUp : state.config.mutation === "skipsTail";
        if (isEnough) answerQuery(machine, state, pending, out);
        else {
          state.queries.push(pending);
          requestTail(state, out);
        }
      } else running.receive(state, message, out);
    },

    timeout(state, timer, out) {
      const { config } = state;
      if (typeof timer === "number") running.timeout(state, timer, out);
      else if (timer === "follow") {
        requestTail(state, out);
        out.setTimer("follow", config.followEveryNanos);
      } else {
        snapshotTasks.saveIfDue(state, out);
        out.setTimer("snapshot", config.snapshotEveryNanos);
      }
    },
  };

  function begin(state: ServerState, task: ServerTask, input: unknown, out: Out): void {
    const number = state.next++;
    const id = number * PROCESSES_MAX + (out.self % PROCESSES_MAX);
    running.start(state, number, task.kind, { topology: state.config.log, id, input }, task, out);
  }

  function update(state: ServerState, requester: Requester, { command }: Message<"update">, out: Out): void {
    const { config, replicas, requesters, commands, applied } = state;
    const known = resultOf(replicas.get(command.machine)!, command.id);
    if (known !== undefined) {
      sendResult(state, requester, known.result, applied, out);
      return;
    }
    const isInFlight = requesters.has(command.id);
    if (config.mutation === "answersEarly") {
      const replica = replicaOf(snapshotOf(command.machine, replicas.get(command.machine)!, applied));
      apply(machine, replica, command);
      sendResult(state, requester, resultOf(replica, command.id)!.result, applied, out);
    } else requesters.set(command.id, requester);
    if (isInFlight) return;
    if (config.mutation === "splitsCommands" && Array.isArray(command.input)) {
      for (const [i, part] of command.input.entries())
        appendRecord(state, [{ ...command, id: command.id + i / PARTS_MAX, input: [part] }], out);
      return;
    }
    commands.push(command);
    appendNext(state, out);
  }

  /**
   * Batches commands: those that arrive while `maxAppendsInFlight` appends are in flight share the next
   * record.
   */
  function appendNext(state: ServerState, out: Out): void {
    const { commandsPerRecord, maxAppendsInFlight } = state.config;
    while (state.commands.length > 0 && state.appending < maxAppendsInFlight) {
      const commands = state.commands.slice(0, commandsPerRecord);
      state.commands = state.commands.slice(commandsPerRecord);
      appendRecord(state, commands, out);
    }
  }

  function appendRecord(state: ServerState, items: readonly RecordItem[], out: Out): void {
    state.appending++;
    begin(state, { kind: "append", items }, { value: items }, out);
  }

  /** Requests the log's tail, once for all waiting queries. */
  function requestTail(state: ServerState, out: Out): void {
    if (state.isChecking) return;
    const { queries } = state;
    state.isChecking = true;
    state.queries = [];
    const input: TailInput = { mayBeStale: state.hasCaughtUp && queries.length === 0 };
    begin(state, { kind: "tail", queries }, input, out);
  }

  function readNext(state: ServerState, out: Out): void {
    const { buffered, config } = state;
    while (state.read < state.end && state.reading < config.maxReadsInFlight && !state.isRestoring) {
      const position = state.read++;
      if (buffered.has(position)) continue;
      state.reading++;
      begin(state, { kind: "read", position }, position, out);
    }
  }

  function advance(state: ServerState, out: Out): void {
    if (state.isRestoring) return;
    replay(machine, state, out);
    readNext(state, out);
  }

  function onTaskDone(
    state: ServerState,
    task: ServerTask,
    { outcome, output }: OperationResult,
    _: string,
    effects: unknown,
  ) {
    const out = effects as Out;
    switch (task.kind) {
      case "append": {
        state.appending--;
        appendNext(state, out);
        if (outcome === "ok") {
          const { position } = output as { readonly position: number };
          if (position >= state.applied) state.buffered.set(position, task.items);
          state.end = Math.max(state.end, position + 1);
        } else for (const item of task.items) if (!isSnapshot(item)) state.requesters.delete(item.id);
        advance(state, out);
        if (task.items.some(isSnapshot)) snapshotTasks.trim(state, coveredBelow(state), out);
        return;
      }
      case "read":
        state.reading--;
        onRead(state, task.position, outcome === "ok" ? (output as LogReadResult) : undefined, out);
        advance(state, out);
        return;
      case "tail": {
        state.isChecking = false;
        if (outcome === "ok") {
          const { next: end } = output as { readonly next: number };
          if (
            state.config.mutation === "startsEmpty" &&
            state.restartedNanos !== undefined &&
            state.applied === 0
          )
            state.applied = state.read = end;
          state.checks.push({ ...task, end });
          state.end = Math.max(state.end, end);
        }
        if (state.queries.length > 0) requestTail(state, out);
        advance(state, out);
        return;
      }
      case "restore":
        restoreFrom(state, output as readonly ReplicaSnapshot[]);
        requestTail(state, out);
        advance(state, out);
        return;
      case "seek":
        state.inLog.isSeeking = false;
        onSeek(state, outcome === "ok" ? (output as LogReadResult) : undefined, out);
        advance(state, out);
        return;
      case "appendPart":
        snapshotTasks.append(state, task.partsLeft, task.snapshots, out);
        return;
      case "list": {
        const saved = outcome === "ok" ? (output as readonly Saved[]) : undefined;
        if (saved === undefined) state.isSaving = false;
        else snapshotTasks.save(state, task.applied, (number) => saved[number], out);
        return;
      }
      case "save":
        snapshotTasks.trim(state, outcome === "ok" ? (output as number) : 0, out);
        return;
      case "trim":
        state.isSaving = false;
    }
  }

  function onRead(state: ServerState, position: number, found: LogReadResult | undefined, out: Out): void {
    if (position < state.applied || state.buffered.has(position)) return;
    if (found === undefined) {
      state.reading++;
      begin(state, { kind: "read", position }, position, out);
    } else if (found.content === "trimmed") {
      snapshotTasks.restore(state, out);
    } else if (found.content === undefined) {
      // The log has lost an unacknowledged record that an earlier tail included. Queries that wait for that
      // tail need a new one.
      state.end = Math.min(state.end, position);
      state.read = Math.min(state.read, position);
      const { checks } = state;
      state.checks = checks.filter(({ end }) => end <= position);
      state.queries.push(...checks.flatMap(({ end, queries }) => (end > position ? queries : [])));
      if (state.queries.length > 0) requestTail(state, out);
    } else {
      const { value = [] } = Object(found.content) as { readonly value?: readonly RecordItem[] };
      const { foundAt = position } = found;
      if (foundAt > position) noteGap(state, position, foundAt);
      state.buffered.set(foundAt, value);
      if (state.applied >= state.inLog.first) return;
      const snapshots = find(state, value);
      if (snapshots !== undefined) restoreFrom(state, snapshots);
    }
  }

  function onSeek(state: ServerState, found: LogReadResult | undefined, out: Out): void {
    if (found === undefined || found.content === "trimmed") {
      snapshotTasks.restore(state, out);
      return;
    }
    beginAt(state, found.position);
    state.read = Math.max(state.read, found.position);
    onRead(state, found.position, found, out);
    if (state.applied >= state.inLog.first) return;
    // The server may have read the snapshots before it knew that it needs them.
    const snapshots = find(state, [...state.buffered.values()].flat());
    if (snapshots !== undefined) restoreFrom(state, snapshots);
  }
}

const STEPS = 1_000;
const PARTS_MAX = 1_024;
