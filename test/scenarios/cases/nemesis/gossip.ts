/** A replicated system for tests of the nemesis, with options for the ways in which users' systems differ. */

import { defineSystem } from "../../../../models/system/definition.ts";
import { askAll, ok, replyTo, unknown } from "../../../../models/system/requests.ts";

/** Nodes that elect a leader, which broadcasts heartbeats and calls. The others acknowledge both. */
export function gossip({
  nodes = 3,
  timeoutNanos = 1e8,
  beatsPerTimeout = 3,
  hasDisk = false,
  watches = false,
  /** With a delay, a node passes each call to a timer before it broadcasts it. */
  deferNanos = undefined,
  invariantsOf = (_roles) => ({}),
  ...members
} = {}) {
  const all = Array.from({ length: nodes }, (_, address) => address);
  const broadcast = (message, out) => {
    for (const to of all) if (to !== out.self) out.send(to, message);
  };
  const wait = (out) => out.setTimer("suspect", timeoutNanos);
  const node = {
    start(_, out) {
      wait(out);
      broadcast({ kind: "hello", term: 0 }, out);
      return { term: 0, leader: -1, isRestarted: out.now > 0 };
    },
    receive(state, from, message, out) {
      if (message.kind === "call") {
        if (deferNanos === undefined) broadcast({ kind: "entry", term: state.term }, out);
        else out.setTimer("deferred", deferNanos);
        // The parity makes the run depend on the clients' addresses.
        if (from % 2 === 0 || state.leader === out.self) out.send(from, replyTo(message, { kind: "done" }));
      } else if (message.kind === "closed") {
        out.setTimer("suspect", Math.round(timeoutNanos / 2));
      } else if (message.kind === "entry" && hasDisk) {
        out.put("log", 0, message.term, 100);
        out.sync({ kind: "synced", to: from });
      } else if (message.kind !== "ack" && message.term >= state.term) {
        if (message.kind === "beat") {
          Object.assign(state, { term: message.term, leader: from });
          if (watches) out.watch(from);
          out.cancelTimer("beat");
          wait(out);
        }
        out.send(from, { kind: "ack" });
      }
    },
    timeout(state, timer, out) {
      if (timer.kind === "synced") return out.send(timer.to, { kind: "ack" });
      if (timer === "deferred") return broadcast({ kind: "entry", term: state.term }, out);
      if (timer === "suspect") Object.assign(state, { term: state.term + 1 + out.self, leader: out.self });
      broadcast({ kind: "beat", term: state.term }, out);
      out.setTimer("beat", Math.round(timeoutNanos / beatsPerTimeout));
    },
  };
  return defineSystem({
    name: "gossip",
    summary: "Elects leaders and broadcasts calls",
    settings: {},
    build: ({ add }) => all.map(() => add("node", { machine: node, config: undefined, hasDisk })),
    operations: {
      call: {
        description: "Calls every node.",
        *run() {
          const calls = all.map((to) => ({ to, message: { kind: "call" } }));
          return (yield* askAll(calls, timeoutNanos, 1)).some(Boolean) ? ok() : unknown();
        },
      },
    },
    invariants: invariantsOf({ node }),
    ...members,
  });
}
