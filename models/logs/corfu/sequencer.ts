/**
 * CORFU's sequencer: an in-memory counter that issues tokens (log positions).
 *
 * The sequencer is only an optimization. Write-once storage decides who owns a position, so the counter need
 * not be durable. A restarted sequencer serves no epoch until a manager starts a new one on it, above every
 * acknowledged position.
 */

import type { Machine } from "../../../sim/machine.ts";
import { replyTo } from "../../system/requests.ts";
import type { SequencerMessage } from "./messages.ts";

export interface CorfuSequencerState {
  /** The epoch that it serves, or -1 for none. */
  epoch: number;
  next: number;
}

export const sequencer: Machine<{ readonly isFirst: boolean }, CorfuSequencerState, SequencerMessage> = {
  // Only at time 0 is the log known to be empty. A sequencer that boots later has lost its counter.
  start: ({ isFirst }, out) => ({ epoch: isFirst && out.now === 0 ? 0 : -1, next: 0 }),

  receive(state, from, message, out) {
    const reply = (given: SequencerMessage) => out.send(from, replyTo(message, given));
    switch (message.kind) {
      case "token":
        if (message.epoch !== state.epoch) reply({ kind: "badEpoch" });
        else reply({ kind: "position", position: state.next++ });
        return;
      case "checkTail":
        if (message.epoch !== state.epoch) reply({ kind: "badEpoch" });
        else reply({ kind: "tail", next: state.next });
        return;
      case "startEpoch":
        // Messages from two managers may arrive out of order.
        if (message.epoch > state.epoch) {
          state.epoch = message.epoch;
          state.next = message.next;
        }
        reply({ kind: "epochStarted" });
        return;
      case "probe":
        reply({ kind: "alive", epoch: state.epoch });
    }
  },

  timeout() {},
};
