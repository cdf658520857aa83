/**
 * A follower's handlers for AppendEntries and InstallSnapshot.
 *
 * The consistency check accepts entries only if the follower's log has an entry at `prevLogIndex` with
 * `prevLogTerm`. By induction this gives the Log Matching property. Entries that conflict with the leader's
 * were never committed, so the follower truncates them.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address } from "../../../sim/machine.ts";
import { lastIndex, replace, termAt, truncateFrom } from "./log.ts";
import type { Message } from "./messages.ts";
import { addEntries, commitThrough, diskOf, type Out, type RaftNodeState, sendDurably } from "./state.ts";

export function onAppendEntries(
  state: RaftNodeState,
  from: Address,
  message: Message<"appendEntries">,
  out: Out,
): void {
  const { log, term, config } = state;
  const { prevLogIndex, prevLogTerm, entries, leaderCommit, round } = message;
  const last = lastIndex(log);
  const isConsistent =
    prevLogIndex <= last &&
    (prevLogIndex < log.snapshot.below - 1 || termAt(log, prevLogIndex) === prevLogTerm);
  if (!isConsistent && !(config.mutation === "skipsPrevious" && prevLogIndex <= last)) {
    // Give the leader a hint for backtracking: entries with a term above `prevLogTerm` cannot match its log.
    let hint = Math.min(last, prevLogIndex - 1);
    while (hint > state.commitIndex && termAt(log, hint) > prevLogTerm) hint--;
    out.send(from, { kind: "appendReject", term, round, prevLogIndex, last: hint });
    return;
  }
  const first = prevLogIndex + 1;
  // The message may be delayed or duplicated, so truncate only on a real conflict.
  let present = Math.max(0, log.snapshot.below - first);
  while (first + present <= last && present < entries.length) {
    if (termAt(log, first + present) !== entries[present]!.term) {
      drop(state, first + present, out);
      break;
    }
    present++;
  }
  if (present < entries.length) addEntries(state, entries.slice(present), out);
  const through = prevLogIndex + entries.length;
  // Entries after those in this message may still conflict with the leader's, so they must not be committed.
  const known = config.mutation === "commitsUnmatched" ? lastIndex(log) : through;
  commitThrough(state, Math.min(leaderCommit, known), out);
  const ack = { kind: "appendAck", term, round, prevLogIndex } as const;
  if (entries.length > 0) {
    sendDurably(state, { kind: "send", to: from, message: { ...ack, through }, through }, out);
  } else {
    // Heartbeats also confirm ReadIndex rounds, so the reply does not wait for the disk.
    const isSettled = state.syncing === undefined;
    out.send(from, isSettled ? { ...ack, through } : ack);
  }
}

export function onInstallSnapshot(
  state: RaftNodeState,
  from: Address,
  message: Message<"installSnapshot">,
  out: Out,
): void {
  const { snapshot, round } = message;
  const prevLogIndex = snapshot.below - 1;
  if (prevLogIndex > state.commitIndex) {
    out.observe?.({ kind: "replaced", below: snapshot.below });
    replace(state.log, snapshot, diskOf(state, out));
    state.commitIndex = prevLogIndex;
  }
  const ack = { kind: "appendAck", term: state.term, round, prevLogIndex, through: prevLogIndex } as const;
  sendDurably(state, { kind: "send", to: from, message: ack, through: prevLogIndex }, out);
}

function drop(state: RaftNodeState, index: number, out: Out): void {
  out.observe?.({ kind: "dropped", index, isLeader: false });
  truncateFrom(state.log, index, diskOf(state, out));
}
