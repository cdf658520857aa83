/** A counter whose clients read, add one and write. Two concurrent clients lose an update. */

import { type Machine, MILLISECOND } from "../../api/kernel.ts";
import { always, ask, count, defineSystem, ok, replyTo, time } from "../../api/system.ts";

type Message = { kind: "get" } | { kind: "set" | "value"; value: number } | { kind: "add" };

export const server: Machine<undefined, { value: number; updates: number }, Message> = {
  start: () => ({ value: 0, updates: 0 }),
  receive(state, from, message, out) {
    if (message.kind !== "get") {
      state.value = message.kind === "add" ? state.value + 1 : message.value;
      state.updates++;
    }
    out.send(from, replyTo(message, { kind: "value", value: state.value }));
  },
  timeout() {},
};

export default defineSystem({
  name: "counter",
  summary: "A counter",
  settings: {
    servers: count(1, "Servers. Clients use only the first.", { min: 1, max: 5 }),
    lease: time(MILLISECOND, "Unused."),
  },
  conflicts: ({ servers }) => (servers === 4 ? [{ field: "servers", message: "four is not allowed" }] : []),
  build: ({ settings, add }) =>
    Array.from({ length: settings.servers }, () => add("server", { machine: server, config: undefined }))[0]!,
  operations: {
    add: {
      description: "Adds one atomically.",
      *run({ topology }) {
        yield* ask(topology, { kind: "add" });
        return ok();
      },
    },
    racyAdd: {
      description: "Reads, adds one and writes.",
      *run({ topology }) {
        const reply = yield* ask<{ kind: "value"; value: number }>(topology, { kind: "get" });
        yield* ask(topology, { kind: "set", value: reply!.value + 1 });
        return ok();
      },
    },
  },
  mutations: { first: "Changes nothing.", second: "Changes nothing either." },
  invariants: {
    counted: always("no update is lost", { server }, ({ server }) =>
      server.every(({ state }) => state.value === state.updates),
    ),
  },
});
