/**
 * A secondary of MongoDB: holds a copy of what its primary has. It says so when the changes are in the journal on its disk; those that come while a write is
 * under way are written together afterwards.
 */

import type { Address, Effects, Machine } from "../../sim/machine.ts";
import type { ApplicationMessage } from "../applications/messages.ts";
import { TIMINGS } from "./timings.ts";

type Copied = Extract<ApplicationMessage, { kind: "storeRequest" }>;

export interface SecondaryState {
  /** The newest changes that are on their way to the disk, and those that wait; undefined: none. */
  writing: { readonly from: Address; readonly copied: Copied } | undefined;
  waiting: { readonly from: Address; readonly copied: Copied } | undefined;
}

const WRITTEN = "written";

export const mongodbSecondary: Machine<undefined, SecondaryState, ApplicationMessage, typeof WRITTEN> = {
  start: () => ({ writing: undefined, waiting: undefined }),

  receive(state, from, message, out) {
    if (message.kind !== "storeRequest") throw new Error(`a secondary does not take ${message.kind}`);
    state.waiting = { from, copied: message };
    if (state.writing === undefined) write(state, out);
  },

  timeout(state, _timer, out) {
    const { from, copied } = state.writing!;
    const { exchange, connection, replyBytes } = copied;
    out.send(from, { kind: "storeReply", exchange, connection, replyBytes, last: false }, connection);
    state.writing = undefined;
    if (state.waiting !== undefined) write(state, out);
  },
};

function write(state: SecondaryState, out: Effects<ApplicationMessage, typeof WRITTEN>): void {
  state.writing = state.waiting;
  state.waiting = undefined;
  out.setTimer(WRITTEN, Math.round(out.sample(TIMINGS.secondaryWrite)));
}
