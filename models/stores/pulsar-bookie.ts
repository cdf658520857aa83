/**
 * A bookie (BookKeeper): keeps copies of what brokers write, in a journal on its disk.
 *
 * It answers when an entry is durable. Entries reach the disk in groups: the first one of a group waits a millisecond for others
 * (`journalMaxGroupWaitMSec`, as Pulsar configures it), and all that are complete when the disk is free are synced together.
 */

import type { Address, Effects, Machine } from "../../sim/machine.ts";
import type { Nanos } from "../../sim/units.ts";
import type { ApplicationMessage } from "../applications/messages.ts";
import { TIMINGS } from "./timings.ts";

type Asked = Extract<ApplicationMessage, { kind: "storeRequest" }>;

interface Added {
  readonly from: Address;
  readonly asked: Asked;
}

export interface BookieState {
  /** Entries that wait for others; that wait for the disk; and that are on their way to it. */
  group: Added[];
  ready: Added[];
  syncing: Added[];
  /** Entries since the last collection. */
  entries: number;
  /** What the next sync takes longer because of one. */
  pauseNanos: Nanos;
}

/** The group is complete; what was on its way is durable. */
type BookieTimer = "group" | "synced";
type BookieEffects = Effects<ApplicationMessage, BookieTimer>;

export const bookie: Machine<undefined, BookieState, ApplicationMessage, BookieTimer> = {
  start: (_, out) => ({
    group: [],
    ready: [],
    syncing: [],
    pauseNanos: 0,
    entries: out.choose(TIMINGS.bookieCollectionEntries),
  }),

  receive(state, from, message, out) {
    if (message.kind !== "storeRequest") throw new Error(`a bookie does not take ${message.kind}`);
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
