/** A user's program whose system has the name of a teaching system, and an invariant that always fails. */

import { ask, count, defineSystem, history, ok, replyTo } from "../../../api/system.ts";

const echo = {
  start: () => ({}),
  receive: (_state, from, message, out) => out.send(from, replyTo(message, { kind: "pong" })),
  timeout() {},
};

export default defineSystem({
  name: "paxos",
  summary: "Not the built-in Paxos",
  settings: { acceptors: count(1, "A setting that the built-in system lacks.") },
  build: ({ add }) => add("echo", { machine: echo, config: undefined }),
  operations: {
    read: {
      description: "Waits for an echo.",
      *run({ topology }) {
        yield* ask(topology, { kind: "ping" }, 1e9);
        return ok();
      },
    },
  },
  invariants: { own: history("no operation begins", (events) => events.length === 0) },
});
