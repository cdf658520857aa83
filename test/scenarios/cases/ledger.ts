/** A small system for hand-written schedules: a server that appends each client's entry to its disk. */

import { defineSystem } from "../../../models/system/definition.ts";
import { always, eventually, history } from "../../../models/system/invariant-forms.ts";
import { ask, ok, replyTo } from "../../../models/system/requests.ts";
import { count, onOff } from "../../../models/system/settings.ts";

const server = {
  start({ mutation }, out) {
    let entries = 0;
    while (out.get("log", entries) !== undefined) entries++;
    if (mutation === "spins") out.setTimer("spin", 0);
    if (mutation === "resends") out.setTimer("resend", 1_000);
    if (mutation === "echoes") out.send(out.self, { kind: "echo" });
    const coin = mutation === "tosses" ? out.choose(3) : 0;
    return { mutation, entries, bootedAt: out.now, seen: [], spins: 0, coin };
  },
  receive(state, from, message, out) {
    if (message.kind === "count")
      return out.send(from, replyTo(message, { kind: "counted", entries: state.entries }));
    if (message.kind === "echo") return out.send(from, message);
    if (message.kind === "resent") return;
    if (message.kind === "quit") return out.crash(1);
    if (state.mutation === "throws") throw new Error("the ledger is closed");
    if (state.seen.includes(from) && state.mutation !== "noDeduplication")
      return void (state.mutation === "tosses" && out.choose(2));
    state.seen.push(from);
    out.put("log", state.entries++, from, 8);
    out.observe?.({ kind: "appended" });
    if (state.mutation === "earlyAck") out.send(from, replyTo(message, { kind: "appended" }));
    else out.sync({ kind: "synced", to: from, request: message.request });
  },
  timeout(state, timer, out) {
    if (timer === "spin") {
      state.spins = 1 - state.spins;
      out.setTimer("spin", 0);
    } else if (timer === "resend") {
      out.send(out.self, { kind: "resent" });
      out.setTimer("resend", 1_000);
    } else out.send(timer.to, { kind: "appended", request: timer.request });
  },
};

const auditor = {
  start({ server }, out) {
    out.watch(server);
    // A configuration may pass on a function, which is not plain data.
    return { closed: 0, format: String };
  },
  receive(state, from, _message, out) {
    if (++state.closed > 1) return;
    out.watch(from);
    out.watch(from);
  },
  timeout() {},
};

export const ledger = defineSystem({
  name: "ledger",
  summary: "a server that appends entries to its disk",
  settings: {
    capacity: count(2, "The number of entries that fit.", { min: 1 }),
    inOrder: onOff(false, "Whether all links are ordered."),
  },
  mutations: {
    earlyAck: "acknowledges without a sync",
    noDeduplication: "appends a duplicate",
    throws: "throws",
    spins: "keeps a timer busy",
    resends: "resends a message that is ignored",
    echoes: "keeps a message in flight",
    tosses: "makes choices that do not matter",
  },
  build({ add, mutation, settings, lowLevel }) {
    if (settings.inOrder) lowLevel.route(() => ({ name: "pipe", latency: lowLevel.latency, connections: 1 }));
    const address = add("server", { machine: server, config: { mutation }, hasDisk: true });
    add("auditor", { machine: auditor, config: { server: address } });
    return { server: address };
  },
  operations: {
    append: {
      description: "appends an entry",
      *run({ topology }) {
        yield* ask(topology.server, { kind: "append" });
        return ok();
      },
    },
    count: {
      description: "counts the entries",
      *run({ topology }) {
        return ok((yield* ask(topology.server, { kind: "count" })).entries);
      },
    },
    quit: {
      description: "makes the server crash",
      *run({ topology }) {
        yield* ask(topology.server, { kind: "quit" });
        return ok();
      },
    },
  },
  mayCrash: () => ({ server: 1 }),
  invariants: {
    once: always("no client has two entries", { server }, (live) =>
      live.server.every(({ state }) => new Set(state.seen).size === state.seen.length),
    ),
    used: eventually("the ledger has an entry", { server }, (live) =>
      live.server.some(({ state }) => state.entries > 0),
    ),
    durable: history("a count includes every acknowledged entry", (events) => {
      const last = events.at(-1);
      const acknowledged = events.filter(({ type, name }) => type === "ok" && name === "append").length;
      return last?.type !== "ok" || last.name !== "count" || last.value >= acknowledged;
    }),
    fits: "the entries fit, which is checked at the end",
  },
  check({ settings, reportViolation }) {
    let appended = 0;
    return {
      observe: () => void appended++,
      finish: () => void (appended > settings.capacity && reportViolation("fits", `${appended} entries`)),
    };
  },
});
