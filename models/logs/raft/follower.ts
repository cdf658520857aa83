/**
 * A follower's handlers for AppendEntries and InstallSnapshot.
 *
 * The consistency check accepts entries only if the follower's log has an entry at `prevLogIndex` with
 * `prevLogTerm`. By induction this gives the Log Matching property. Entries that conflict with the leader's
 * were never committed, so the follower truncates them.
 */

import type { Address } from "../../../sim/machine.ts";
import { dropFrom, lastOf, replace, termAt } from "./log.ts";
import type { Message } from "./messages.ts";
import { addEntries, commitThrough, diskOf, type NodeState, type Out, sendDurably } from "./state.ts";

export function takeEntries(state: NodeState, from: Address, message: Message<"entries">, out: Out): void {
  const { log, term, config } = state;
  const { previous, previousTerm, entries, commit, round } = message;
  const last = lastOf(log);
  const isThere =
    previous <= last && (previous < log.base.below - 1 || termAt(log, previous) === previousTerm);
  if (!isThere && !(config.mutation === "skipsPrevious" && previous <= last)) {
    // Give the leader a hint for backtracking: entries with a term above `prevLogTerm` cannot match its log.
    let maybe = Math.min(last, previous - 1);
    while (maybe > state.commit && termAt(log, maybe) > previousTerm) maybe--;
    out.send(from, { kind: "missing", term, round, previous, last: maybe });
    return;
  }
  const first = previous + 1;
  // The message may be delayed or duplicated, so truncate only on a real conflict.
  let had = Math.max(0, log.base.below - first);
  while (first + had <= last && had < entries.length) {
    if (termAt(log, first + had) !== entries[had]!.term) {
      drop(state, first + had, out);
      break;
    }
    had++;
  }
  if (had < entries.length) addEntries(state, entries.slice(had), out);
  const through = previous + entries.length;
  // Entries after those in this message may still conflict with the leader's, so they must not be committed.
  const known = config.mutation === "commitsUnmatched" ? lastOf(log) : through;
  commitThrough(state, Math.min(commit, known), out);
  const matched = { kind: "matched", term, round, previous } as const;
  if (entries.length > 0) {
    sendDurably(state, { kind: "send", to: from, message: { ...matched, through }, through }, out);
  } else {
    // Heartbeats also confirm ReadIndex rounds, so the reply does not wait for the disk.
    const isSettled = state.syncing === undefined;
    out.send(from, isSettled ? { ...matched, through } : matched);
  }
}

export function takeSnapshot(state: NodeState, from: Address, message: Message<"snapshot">, out: Out): void {
  const { base, round } = message;
  const previous = base.below - 1;
  if (previous > state.commit) {
    out.observe?.({ kind: "replaced", below: base.below });
    replace(state.log, base, diskOf(state, out));
    state.commit = previous;
  }
  const matched = { kind: "matched", term: state.term, round, previous, through: previous } as const;
  sendDurably(state, { kind: "send", to: from, message: matched, through: previous }, out);
}

function drop(state: NodeState, index: number, out: Out): void {
  out.observe?.({ kind: "dropped", index, isLeader: false });
  dropFrom(state.log, index, diskOf(state, out));
}
