/** A system whose server promptly rejects every transaction. */

import { ask, defineSystem, failed, replyTo, unknown } from "../../api/system.ts";

const server = {
  start: () => ({}),
  receive: (_state, from, message, out) => out.send(from, replyTo(message, { kind: "aborted" })),
  timeout() {},
};

export default defineSystem({
  name: "aborting",
  summary: "Aborts every transaction",
  settings: {},
  build: ({ add }) => add("server", { machine: server, config: {} }),
  operations: {
    commit: {
      description: "Tries to commit a transaction.",
      *run({ topology }) {
        return (yield* ask(topology, { kind: "commit" }, 1e9)) === undefined ? unknown() : failed();
      },
    },
  },
});
