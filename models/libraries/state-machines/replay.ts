/**
 * Replays the log on a server, and answers the clients that waited for it.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { type Requester, reply } from "../../logs/requester.ts";
import {
  apply,
  type Command,
  digestIfDue,
  isSnapshot,
  type RecordItem,
  type ReplicaSnapshot,
  replicaOf,
  resultOf,
} from "./commands.ts";
import { noteSaved } from "./log-snapshots.ts";
import type { ServerMessage } from "./messages.ts";
import type { Out, PendingQuery, ServerState } from "./server-state.ts";
import type { AnyStateMachine } from "./state-machine.ts";
import { evaluateQuery } from "./user-calls.ts";

/** Restores replicas from those snapshots that are ahead of them. */
export function restoreFrom(state: ServerState, snapshots: readonly ReplicaSnapshot[]): void {
  const { replicas, buffered } = state;
  for (const snapshot of snapshots) {
    if (snapshot.next > Math.max(state.applied, replicas.get(snapshot.machine)!.next))
      replicas.set(snapshot.machine, replicaOf(snapshot));
  }
  state.applied = Math.max(state.applied, Math.min(...[...replicas.values()].map(({ next }) => next)));
  state.read = state.applied;
  state.end = Math.max(state.end, state.applied);
  for (const position of buffered.keys()) if (position < state.applied) buffered.delete(position);
  state.restoredAt = state.applied;
  state.isRestoring = false;
}

/** Applies every record that is next in the log, and answers the queries whose tail has been reached. */
export function replay(machine: AnyStateMachine, state: ServerState, out: Out): void {
  const { buffered } = state;
  for (;;) {
    skipGap(state, out);
    const items = buffered.get(state.applied);
    if (items === undefined) break;
    buffered.delete(state.applied);
    applyRecord(machine, state, items, out);
    state.applied++;
  }
  const { applied, checks } = state;
  if (!checks.some(({ end }) => end <= applied)) return;
  state.checks = checks.filter(({ end }) => end > applied);
  state.hasCaughtUp = true;
  for (const { end, queries } of checks) {
    if (end > applied) continue;
    for (const query of queries) answerQuery(machine, state, query, out);
  }
  if (state.restartedNanos === undefined) return;
  // The operation `comeBack` reports the recovery time.
  out.complete(out.begin("comeBack", undefined, state.restartedNanos), "ok");
  state.restartedNanos = undefined;
}

/** Notes that the log has no record from `position` up to `foundAt`. */
export function noteGap(state: ServerState, position: number, foundAt: number): void {
  state.gaps.set(position, foundAt);
  // Restoring a snapshot may have moved the cursor back. Then it must not skip the records before the gap.
  if (state.read >= position) state.read = Math.max(state.read, foundAt + 1);
}

function skipGap(state: ServerState, out: Out): void {
  const { gaps, applied } = state;
  const end = gaps.get(applied);
  if (end === undefined) return;
  out.observe?.({ kind: "gap", position: applied, end });
  state.applied = end;
  state.read = Math.max(state.read, end);
  // Concurrent reads report the same gap from several positions.
  for (const position of gaps.keys()) if (position < end) gaps.delete(position);
}

/** Applies one record, which contains either commands or snapshots. */
function applyRecord(
  machine: AnyStateMachine,
  state: ServerState,
  items: readonly RecordItem[],
  out: Out,
): void {
  for (const snapshot of items) if (isSnapshot(snapshot)) noteSaved(state, snapshot, out);
  const commands = items.filter((item): item is Command => !isSnapshot(item));
  const { replicas, applied, config, requesters } = state;
  out.observe?.({ kind: "record", position: applied, commands });
  if (commands.length > 0) state.changed = applied + 1;
  let appliedCount = 0;
  for (const command of commands) {
    const replica = replicas.get(command.machine);
    // A replica that was restored from a snapshot may already include the command.
    if (replica === undefined || replica.next > applied) continue;
    const input = config.mutation === "drawsWhenApplied" ? drawn(machine, command, out) : command.input;
    const isEffective = apply(machine, replica, { ...command, input });
    if (isEffective) appliedCount++;
    out.observe?.({
      kind: "command",
      position: applied,
      command,
      isEffective,
      digest: isEffective ? digestIfDue(replica) : undefined,
    });
    const requester = requesters.get(command.id);
    if (requester === undefined) continue;
    requesters.delete(command.id);
    sendResult(state, requester, resultOf(replica, command.id)!.result, applied + 1, out);
  }
  if (appliedCount > 0) out.work("commands", appliedCount * config.applyNanos);
}

const drawn = (machine: AnyStateMachine, { id, name, input }: Command, out: Out): unknown =>
  machine.commands[name]!.input?.({ id, choose: (options) => out.choose(options) }) ?? input;

export function answerQuery(
  machine: AnyStateMachine,
  state: ServerState,
  { requester, query }: PendingQuery,
  out: Out,
): void {
  const replica = state.replicas.get(query.machine)!;
  const result = evaluateQuery(machine, query.name, replica, query.input);
  sendResult(state, requester, result, Math.max(state.applied, replica.next), out);
}

/** Answers a client. The result reflects the log below the position `next`. */
export function sendResult(
  { config }: ServerState,
  requester: Requester,
  result: unknown,
  next: number,
  out: Pick<Out, "send">,
): void {
  reply<ServerMessage>(requester, { kind: "answer", result, next, bytes: config.commandBytes }, out);
}
