/**
 * A BookKeeper bookie, which stores replicas of the brokers' entries in an on-disk journal.
 *
 * It acknowledges an entry once the entry is durable, and uses group commit. The first entry of a group waits
 * 1 ms for others (`journalMaxGroupWaitMSec` in Pulsar's configuration). When the disk is free, all closed
 * groups are synced together.
 */

import type { Address, Effects, Machine } from "../../sim/machine.ts";
import type { Nanos } from "../../sim/units.ts";
import type { StoreMessage } from "./messages.ts";
import { TIMINGS } from "./timings.ts";

type StoreRequestMessage = Extract<StoreMessage, { kind: "storeRequest" }>;

interface Added {
  readonly from: Address;
  readonly asked: StoreRequestMessage;
}

export interface BookieState {
  /** The entries in the open group, those that wait for the disk, and those being synced. */
  group: Added[];
  ready: Added[];
  syncing: Added[];
  /** The number of entries since the last garbage collection. */
  entries: number;
  /** The garbage collection pause to add to the next sync. */
  pauseNanos: Nanos;
}

/** `group` closes the open group, and `synced` ends the current sync. */
type BookieTimer = "group" | "synced";
type BookieEffects = Effects<StoreMessage, BookieTimer>;

export const bookie: Machine<undefined, BookieState, StoreMessage, BookieTimer> = {
  start: (_, out) => ({
    group: [],
    ready: [],
    syncing: [],
    pauseNanos: 0,
    entries: out.choose(TIMINGS.bookieCollectionEntries),
  }),

  receive(state, from, message, out) {
    if (message.kind !== "storeRequest") throw new Error(`a bookie cannot handle a ${message.kind} message`);
    state.entries++;
    if (state.entries >= TIMINGS.bookieCollectionEntries) {
      state.entries = 0;
      state.pauseNanos += out.sample(TIMINGS.bookieCollection);
    }
    state.group.push({ from, asked: message });
    if (state.group.length === 1) out.setTimer("group", TIMINGS.bookieGroupWait);
  },

  timeout(state, timer, out) {
    if (timer === "group") {
      state.ready.push(...state.group);
      state.group = [];
      if (state.syncing.length === 0) sync(state, out);
      return;
    }
    for (const { from, asked } of state.syncing) {
      const { exchange, connection, replyBytes } = asked;
      out.send(from, { kind: "storeReply", exchange, connection, replyBytes, last: false }, connection);
    }
    state.syncing = [];
    if (state.ready.length > 0) sync(state, out);
  },
};

function sync(state: BookieState, out: BookieEffects): void {
  state.syncing = state.ready;
  state.ready = [];
  out.setTimer("synced", Math.round(out.sample(TIMINGS.bookieSync) + state.pauseNanos));
  state.pauseNanos = 0;
}
