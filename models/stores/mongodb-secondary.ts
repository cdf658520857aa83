/**
 * A MongoDB secondary. It acknowledges the primary's changes once they are in its on-disk journal. Changes
 * that arrive during a journal write are batched into the next one.
 */

import type { Address, Effects, Machine } from "../../sim/machine.ts";
import type { StoreMessage } from "./messages.ts";
import { TIMINGS } from "./timings.ts";

type Copied = Extract<StoreMessage, { kind: "storeRequest" }>;

export interface SecondaryState {
  /** The newest change in the current journal write, and the newest change that waits for the next one. */
  writing: { readonly from: Address; readonly copied: Copied } | undefined;
  waiting: { readonly from: Address; readonly copied: Copied } | undefined;
}

const WRITTEN = "written";

export const mongodbSecondary: Machine<undefined, SecondaryState, StoreMessage, typeof WRITTEN> = {
  start: () => ({ writing: undefined, waiting: undefined }),

  receive(state, from, message, out) {
    if (message.kind !== "storeRequest")
      throw new Error(`a MongoDB secondary cannot handle a ${message.kind} message`);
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

function write(state: SecondaryState, out: Effects<StoreMessage, typeof WRITTEN>): void {
  state.writing = state.waiting;
  state.waiting = undefined;
  out.setTimer(WRITTEN, Math.round(out.sample(TIMINGS.secondaryWrite)));
}
