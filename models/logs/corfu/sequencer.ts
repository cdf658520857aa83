/**
 * The sequencer of CORFU: a counter in memory that hands out positions.
 *
 * It only makes appends fast. What decides is who writes a position first, so it may forget everything: a process that boots serves no epoch
 * before a new one begins at it, above all that was ever acknowledged.
 */

import type { Machine } from "../../../sim/machine.ts";
import { replyTo } from "../../system/requests.ts";
import type { SequencerMessage } from "./messages.ts";

export interface SequencerState {
  /** The epoch it serves; -1: none. */
  epoch: number;
  next: number;
}

export const sequencer: Machine<{ readonly isFirst: boolean }, SequencerState, SequencerMessage> = {
  // The log is new when the run is; whoever boots later has forgotten.
  start: ({ isFirst }, out) => ({ epoch: isFirst && out.now === 0 ? 0 : -1, next: 0 }),

  receive(state, from, message, out) {
    const reply = (given: SequencerMessage) => out.send(from, replyTo(message, given));
    switch (message.kind) {
      case "token":
        if (message.epoch !== state.epoch) reply({ kind: "badEpoch" });
        else reply({ kind: "position", position: state.next++ });
        return;
      case "askTail":
        if (message.epoch !== state.epoch) reply({ kind: "badEpoch" });
        else reply({ kind: "tail", next: state.next });
        return;
      case "lead":
        // Changes of two managers may arrive in the wrong order.
        if (message.epoch > state.epoch) {
          state.epoch = message.epoch;
          state.next = message.next;
        }
        reply({ kind: "leading" });
        return;
      case "probe":
        reply({ kind: "alive", epoch: state.epoch });
    }
  },

  timeout() {},
};
