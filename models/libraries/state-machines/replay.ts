/** Replays the log on a server, and answers the clients that waited for it. */

import { type Asker, reply } from "../../logs/requester.ts";
import {
  apply,
  type Command,
  copyOf,
  digestOf,
  type Item,
  isSnapshot,
  resultOf,
  type Snapshot,
} from "./commands.ts";
import { noteSaved } from "./log-snapshots.ts";
import type { ServerMessage } from "./messages.ts";
import type { Asking, Out, ServerState } from "./server-state.ts";
import { type AnyStateMachine, told } from "./state-machine.ts";

/** Restores replicas from those snapshots that are ahead of them. */
export function beginWith(state: ServerState, snapshots: readonly Snapshot[]): void {
  const { copies, early } = state;
  for (const snapshot of snapshots) {
    if (snapshot.next > Math.max(state.played, copies.get(snapshot.machine)!.next))
      copies.set(snapshot.machine, copyOf(snapshot));
  }
  state.played = Math.max(state.played, Math.min(...[...copies.values()].map(({ next }) => next)));
  state.read = state.played;
  state.end = Math.max(state.end, state.played);
  for (const position of early.keys()) if (position < state.played) early.delete(position);
  state.restoredAt = state.played;
  state.isRestoring = false;
}

/** Applies every record that is next in the log, and answers the queries whose tail has been reached. */
export function play(machine: AnyStateMachine, state: ServerState, out: Out): void {
  const { early } = state;
  for (;;) {
    skipGap(state, out);
    const items = early.get(state.played);
    if (items === undefined) break;
    early.delete(state.played);
    takeIn(machine, state, items, out);
    state.played++;
  }
  const { played, checks } = state;
  if (!checks.some(({ end }) => end <= played)) return;
  state.checks = checks.filter(({ end }) => end > played);
  state.hasCaughtUp = true;
  for (const { end, queries } of checks) {
    if (end > played) continue;
    for (const query of queries) answerQuery(machine, state, query, out);
  }
  if (state.lackingNanos === undefined) return;
  // The operation `comeBack` reports the recovery time.
  out.complete(out.begin("comeBack", undefined, state.lackingNanos), "ok");
  state.lackingNanos = undefined;
}

/** Notes that the log has no record from `position` up to `foundAt`. */
export function noteGap(state: ServerState, position: number, foundAt: number): void {
  state.gaps.set(position, foundAt);
  // Restoring a snapshot may have moved the cursor back. Then it must not skip the records before the gap.
  if (state.read >= position) state.read = Math.max(state.read, foundAt + 1);
}

function skipGap(state: ServerState, out: Out): void {
  const { gaps, played } = state;
  const end = gaps.get(played);
  if (end === undefined) return;
  out.observe?.({ kind: "gap", position: played, end });
  state.played = end;
  state.read = Math.max(state.read, end);
  // Concurrent reads report the same gap from several positions.
  for (const position of gaps.keys()) if (position < end) gaps.delete(position);
}

/** Applies one record, which contains either commands or snapshots. */
function takeIn(machine: AnyStateMachine, state: ServerState, items: readonly Item[], out: Out): void {
  for (const snapshot of items) if (isSnapshot(snapshot)) noteSaved(state, snapshot, out);
  const commands = items.filter((item): item is Command => !isSnapshot(item));
  const { copies, played, config, askers } = state;
  out.observe?.({ kind: "record", position: played, commands });
  if (commands.length > 0) state.changed = played + 1;
  let applied = 0;
  for (const command of commands) {
    const copy = copies.get(command.machine);
    // A replica that was restored from a snapshot may already include the command.
    if (copy === undefined || copy.next > played) continue;
    const input = config.mutation === "drawsWhenApplied" ? drawn(machine, command, out) : command.input;
    const isEffective = apply(machine, copy, { ...command, input });
    if (isEffective) applied++;
    out.observe?.({ kind: "command", position: played, command, isEffective, digest: digestOf(copy.state) });
    const asker = askers.get(command.id);
    if (asker === undefined) continue;
    askers.delete(command.id);
    tell(state, asker, resultOf(copy, command.id)!.result, played + 1, out);
  }
  if (applied > 0) out.work("commands", applied * config.applyNanos);
}

const drawn = (machine: AnyStateMachine, { id, name, input }: Command, out: Out): unknown =>
  machine.commands[name]!.input?.({ id, choose: (options) => out.choose(options) }) ?? input;

export function answerQuery(
  machine: AnyStateMachine,
  state: ServerState,
  { asker, query }: Asking,
  out: Out,
): void {
  const copy = state.copies.get(query.machine)!;
  const result = told(machine.queries![query.name]!.evaluate(copy.state, query.input), query.name);
  tell(state, asker, result, Math.max(state.played, copy.next), out);
}

/** Answers a client. The result reflects the log below the position `next`. */
export function tell(
  { config }: ServerState,
  asker: Asker,
  result: unknown,
  next: number,
  out: Pick<Out, "send">,
): void {
  reply<ServerMessage>(asker, { kind: "answer", result, next, bytes: config.commandBytes }, out);
}
