/**
 * A bookie (BookKeeper): keeps copies of what brokers write, in a journal on its disk.
 *
 * It answers when an entry is durable. Entries reach the disk in groups: the first one of a group waits a millisecond for others
 * (`journalMaxGroupWaitMSec`, as Pulsar configures it), and all that are complete when the disk is free are synced together.
 */

import type { Address, Effects, Machine } from "../../sim/machine.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import { MICROSECOND, MILLISECOND, type Nanos } from "../../sim/units.ts";
import type { ApplicationMessage } from "../applications/messages.ts";

const GROUP_NANOS: Nanos = MILLISECOND;
/** The journal grows with each group, so the file system writes its own journal, too: several writes to a local disk, one after the other. */
const SYNC: Distribution = { kind: "lognormal", median: 650 * MICROSECOND, sigma: 0.35 };

/**
 * Java collects garbage every so many entries, and the process does nothing meanwhile. Pulsar's options ask for pauses of 10 ms, so the young generation
 * stays small: with 100 MB of it and 9 KB of objects an entry it is full so soon.
 */
const COLLECTION_ENTRIES = 11_000;
const COLLECTION: Distribution = { kind: "lognormal", median: 11 * MILLISECOND, sigma: 0.3 };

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
    entries: out.choose(COLLECTION_ENTRIES),
  }),

  receive(state, from, message, out) {
    if (message.kind !== "storeRequest") throw new Error(`a bookie does not take ${message.kind}`);
    state.entries++;
    if (state.entries >= COLLECTION_ENTRIES) {
      state.entries = 0;
      state.pauseNanos += out.sample(COLLECTION);
    }
    state.group.push({ from, asked: message });
    if (state.group.length === 1) out.setTimer("group", GROUP_NANOS);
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
  out.setTimer("synced", Math.round(out.sample(SYNC) + state.pauseNanos));
  state.pauseNanos = 0;
}
