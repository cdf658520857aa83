/** A ticket server that keeps its counter only in memory, and so repeats a number after a crash. */

import { type Machine, MILLISECOND } from "bokisim/kernel";
import { ask, defineSystem, history, ok, replyTo, sometimes, unknown } from "bokisim/system";

type Ticket = { readonly kind: "ticket"; readonly number: number };
type Message = { readonly kind: "take" } | Ticket;

const server: Machine<undefined, { next: number }, Message> = {
  start: () => ({ next: 1 }),
  receive(state, from, message, out) {
    out.send(from, replyTo(message, { kind: "ticket", number: state.next }));
    state.next += 1;
  },
  timeout() {},
};

export default defineSystem({
  name: "tickets",
  summary: "A server that hands out ticket numbers",
  settings: {},
  build: ({ add }) => ({ server: add("server", { machine: server, config: undefined }) }),
  operations: {
    take: {
      description: "Takes a ticket.",
      *run({ topology }) {
        const ticket = yield* ask<Ticket>(topology.server, { kind: "take" }, 50 * MILLISECOND);
        return ticket === undefined ? unknown() : ok(ticket.number);
      },
    },
  },
  mayCrash: () => ({ server: 1 }),
  invariants: {
    unique: history("no ticket is handed out twice", (events) => {
      const numbers = events.filter(({ type }) => type === "ok").map(({ value }) => value);
      return new Set(numbers).size === numbers.length || `tickets: ${numbers.join(", ")}`;
    }),
    second: sometimes("a second ticket is handed out", { server }, (live) =>
      live.server.some(({ state }) => state.next > 2),
    ),
  },
});
