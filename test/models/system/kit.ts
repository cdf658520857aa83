/** A minimal system: a register on one server, with one mutation. */

import { check, historyOf, MODELS } from "../../../api/histories.ts";
import { defineSystem } from "../../../models/system/definition.ts";
import { ask, failed, ok, replyTo, unknown } from "../../../models/system/requests.ts";
import { count, time } from "../../../models/system/settings.ts";
import type { Address, Machine } from "../../../sim/machine.ts";
import { MILLISECOND } from "../../../sim/units.ts";

type Message =
  | { readonly kind: "write"; readonly value: number }
  | { readonly kind: "read" }
  | { readonly kind: "value"; readonly value: number }
  | { readonly kind: "written" };

const server: Machine<{ readonly forgets: boolean }, { value: number; readonly forgets: boolean }, Message> =
  {
    start: ({ forgets }) => ({ value: 0, forgets }),
    receive(state, from, message, out) {
      if (message.kind === "write") {
        if (!state.forgets || message.value % 3 > 0) state.value = message.value;
        out.send(from, replyTo(message, { kind: "written" }));
      } else out.send(from, replyTo(message, { kind: "value", value: state.value }));
    },
    timeout() {},
  };

export const register = defineSystem({
  name: "register",
  summary: "A register on one server",
  settings: {
    servers: count(1, "How many there are; the first is used.", { min: 1, max: 9, fuzzValues: [1, 2, 3] }),
    patience: time(10 * MILLISECOND, "How long a client waits for an answer."),
  },
  conflicts: ({ servers, patience }) =>
    servers > 5 && patience > 0 ? [{ field: "servers", message: "found more than 5" }] : [],
  build({ settings, mutation, add }): { readonly server: Address; readonly patience: number } {
    const servers = Array.from({ length: settings.servers }, () =>
      add("server", { machine: server, config: { forgets: mutation === "forgets" } }),
    );
    return { server: servers[0]!, patience: settings.patience };
  },
  operations: {
    write: {
      description: "Set it.",
      input: ({ id }) => id,
      *run({ topology, input }) {
        const message = { kind: "write", value: input as number };
        return (yield* ask(topology.server, message, topology.patience)) === undefined ? unknown() : ok();
      },
    },
    read: {
      description: "Read it.",
      *run({ topology }) {
        const reply = yield* ask<Message & { kind: "value" }>(
          topology.server,
          { kind: "read" },
          topology.patience,
        );
        return reply === undefined ? failed() : ok(reply.value);
      },
    },
  },
  invariants: { latest: "a read returns what was written last" },
  check: ({ reportViolation }) => ({
    finish(history) {
      const { verdict } = check(historyOf(history, MODELS.register), MODELS.register, { initial: 0 });
      if (verdict === "violated") reportViolation("latest", "the reads fit no order of the writes");
    },
  }),
  mutations: { forgets: "The server forgets every third write." },
  mayCrash: () => ({}),
});
