/** A one-node store for property tests. Unless `syncs` is true, it acknowledges writes before they are durable. */

import type { Machine } from "../../api/kernel.ts";
import { MILLISECOND } from "../../api/kernel.ts";
import { ask, count, defineSystem, ok, replyTo, unknown } from "../../api/system.ts";

type Message =
  { kind: "put"; key: number } | { kind: "get"; key: number } | { kind: "reply"; found: boolean };
type Waiting = Map<number, { from: number; request: Message }>;

const server = (syncs: boolean): Machine<undefined, Waiting, Message, number> => ({
  start: () => new Map(),
  receive(waiting, from, request, out) {
    if (request.kind === "get")
      out.send(from, replyTo(request, { kind: "reply", found: out.get("keys", request.key) !== undefined }));
    if (request.kind !== "put") return;
    out.put("keys", request.key, true, 8);
    if (!syncs) return out.send(from, replyTo(request, { kind: "reply", found: true }));
    waiting.set(request.key, { from, request });
    out.sync(request.key);
  },
  timeout(waiting, key, out) {
    const { from, request } = waiting.get(key)!;
    out.send(from, replyTo(request, { kind: "reply", found: true }));
  },
});

export const storeThat = ({ syncs }: { syncs: boolean }) =>
  defineSystem({
    name: "store",
    summary: "A store on one node",
    settings: { reads: count(2, "Reads after each write.", { min: 1, max: 5, fuzzValues: [1, 2, 3] }) },
    mutations: { noSync: "Writes are never synced." },
    build: ({ add, settings, mutation }) => ({
      reads: settings.reads,
      server: add("server", { machine: server(syncs && !mutation), config: undefined, hasDisk: true }),
    }),
    operations: {
      write: {
        description: "Writes a key and reads it back.",
        *run({ topology, id }) {
          const call = (kind: "put" | "get") =>
            ask<Message & { kind: "reply" }>(topology.server, { kind, key: id }, 20 * MILLISECOND);
          if ((yield* call("put")) === undefined) return unknown();
          for (let i = 0; i < topology.reads; i++)
            if ((yield* call("get"))?.found === false) return ok("lost");
          return ok("kept");
        },
      },
    },
    mayCrash: () => ({ server: 1 }),
    invariants: { durable: "an acknowledged write is never lost" },
    check: ({ reportViolation }) => ({
      finish(history) {
        if (history.some(({ value }) => value === "lost")) reportViolation("durable", "a write was lost");
      },
    }),
  });

export default storeThat({ syncs: false });
