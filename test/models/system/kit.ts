/** A system as small as one can be: a register on one server, with a bug to switch on. */

import { check, historyOf, MODELS } from "../../../api/histories.ts";
import { defineSystem } from "../../../models/system/definition.ts";
import { answer, ask, failed, ok, unknown } from "../../../models/system/requests.ts";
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
        out.send(from, answer(message, { kind: "written" }));
      } else out.send(from, answer(message, { kind: "value", value: state.value }));
    },
    timeout() {},
  };

export const register = defineSystem({
  name: "register",
  summary: "A register on one server",
  settings: {
    servers: count(1, "How many there are; the first is used.", { least: 1, most: 9, drawn: [1, 2, 3] }),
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
      says: "Set it.",
      input: ({ id }) => id,
      *run({ places, input }) {
        const message = { kind: "write", value: input as number };
        return (yield* ask(places.server, message, places.patience)) === undefined ? unknown() : ok();
      },
    },
    read: {
      says: "Read it.",
      *run({ places }) {
        const reply = yield* ask<Message & { kind: "value" }>(
          places.server,
          { kind: "read" },
          places.patience,
        );
        return reply === undefined ? failed() : ok(reply.value);
      },
    },
  },
  promises: { latest: "a read returns what was written last" },
  check: ({ broken }) => ({
    finish(history) {
      const { verdict } = check(historyOf(history, MODELS.register), MODELS.register, { initial: 0 });
      if (verdict === "violated") broken("latest", "the reads fit no order of the writes");
    },
  }),
  mutations: { forgets: "The server forgets every third write." },
  mayCrash: () => ({}),
});
