/** Systems of a few lines, each of which exercises one rule of sim/explore/model.ts. */

import { defineSystem } from "../../../models/system/definition.ts";
import { always, eventually, history } from "../../../models/system/invariant-forms.ts";
import { ask, choose, jitter, ok, replyTo, unknown } from "../../../models/system/requests.ts";

const machine = (steps) => ({ start: () => ({}), receive() {}, timeout() {}, ...steps });

/** Adds one process for each role, with addresses from 0. `specs` has further options by role. */
const system = (roles, { specs = {}, timeoutNanos = undefined, ...rest } = {}) =>
  defineSystem({
    name: "tiny",
    summary: "A system for one test",
    settings: {},
    build({ add }) {
      for (const [role, each] of Object.entries(roles))
        add(role, { machine: each, config: 0, ...specs[role] });
      return {};
    },
    operations: {
      call: {
        description: "Calls the first process.",
        *run() {
          const reply = yield* ask(0, { kind: "call" }, timeoutNanos);
          return reply === undefined ? unknown() : ok(reply.value);
        },
      },
    },
    ...rest,
  });

/** Declares that a predicate holds for the state of a role's process while it is up. */
const holds = (form, role, predicate) => ({
  property: form("the predicate holds", { [role]: machine({}) }, (live) =>
    live[role].every(({ state }) => predicate(state)),
  ),
});

/** The first peer sends 1, 2, 3 to the second, which records and observes what arrives. */
export function stream({ inOrder = false, ...rest }) {
  const peer = machine({
    start(_config, out) {
      if (out.self === 0) for (const value of [1, 2, 3]) out.send(1, { kind: "value", value });
      return { received: "" };
    },
    receive(state, _from, { value }, out) {
      state.received += value;
      out.observe?.({ kind: "received", value });
    },
  });
  const build = ({ add }) => [0, 1].map(() => add("peer", { machine: peer, config: 0, inOrder }));
  return system({}, { build, ...rest });
}

export const neverReceives = (text: string, inOrder = false) =>
  stream({ inOrder, invariants: holds(always, "peer", ({ received }) => received !== text) });

export const receivesAll = stream({
  inOrder: true,
  invariants: {
    property: eventually(
      "all values arrive",
      { peer: machine({}) },
      ({ peer }) => peer[1].state.received === "123",
    ),
  },
});

/** Uses the `check` callback to report the given order, either as it happens or at the end. */
export const monitored = (when: "observe" | "finish", order: string, hasMemory = false) =>
  stream({
    invariants: { property: "the values do not arrive in this order" },
    check({ reportViolation }) {
      let seen = "";
      const check = (now) => now === when && seen === order && reportViolation("property", seen);
      return {
        observe(_at, { value }) {
          seen += value;
          check("observe");
        },
        finish: () => check("finish"),
        ...(hasMemory && { memory: () => seen }),
      };
    },
  });

/** Hands out the numbers 0, 1, 0, 1 and so on. */
export const repeatingIds = system(
  {
    server: machine({
      start: () => ({ next: 0 }),
      receive: (state, from, call, out) =>
        out.send(from, replyTo(call, { kind: "id", value: state.next++ % 2 })),
    }),
  },
  {
    invariants: {
      property: history("IDs are unique", (events) => {
        const ids = events.filter(({ type }) => type === "ok").map(({ value }) => value);
        return new Set(ids).size === ids.length;
      }),
    },
  },
);

export const throwsOn = (choice: number, options: number) =>
  system({
    server: machine({
      receive(_state, from, call, out) {
        if (out.choose(options) === choice) throw new Error("unlucky");
        out.send(from, replyTo(call, { kind: "done" }));
      },
    }),
  });

export const neverReplies = (timeoutNanos?: number) => system({ server: machine({}) }, { timeoutNanos });

/** Two players return a ball forever. With `isStopped`, a message that ends the game is in flight. */
export function rally(isStopped: boolean) {
  const left = machine({
    start(_config, out) {
      out.send(1, { kind: "ball" });
      if (isStopped) out.send(0, { kind: "stop" });
      return { isDone: false };
    },
    receive(state, from, message, out) {
      if (message.kind === "stop") state.isDone = true;
      else if (!state.isDone) out.send(from, message);
    },
  });
  const right = machine({ receive: (_state, from, message, out) => out.send(from, message) });
  return system({ left, right }, { invariants: holds(eventually, "left", ({ isDone }) => isDone) });
}

/** A sender retransmits until it gets an acknowledgement, which a deaf receiver never sends. */
export function retransmission(isDeaf: boolean) {
  const transmit = (out) => {
    out.send(1, { kind: "data" });
    out.setTimer("retry", 1_000);
  };
  const sender = machine({
    start(_config, out) {
      transmit(out);
      return { isDone: false };
    },
    receive(state, _from, _message, out) {
      state.isDone = true;
      out.cancelTimer("retry");
    },
    timeout: (_state, _timer, out) => transmit(out),
  });
  const receiver = machine({
    receive: (_state, from, _message, out) => isDeaf || out.send(from, { kind: "ack" }),
  });
  return system({ sender, receiver }, { invariants: holds(eventually, "sender", ({ isDone }) => isDone) });
}

/** Counts without end, in steps of 1 or 3. */
export const counterAvoiding = (forbidden: number) =>
  system(
    {
      counter: machine({
        start(_config, out) {
          out.setTimer("tick", 0);
          return { count: 0 };
        },
        timeout(state, _timer, out) {
          state.count += [1, 3][out.choose(2)];
          out.setTimer("tick", 0);
        },
      }),
    },
    { invariants: holds(always, "counter", ({ count }) => count !== forbidden) },
  );

/** Writes a and b, syncs, and then writes c. After a restart, it reads what has survived. */
export const neverRecovers = (text: string) =>
  system(
    {
      writer: machine({
        start(_config, out) {
          if (out.now > 0) return { recovered: [0, 1, 2].map((key) => out.get("log", key) ?? "-").join("") };
          out.put("log", 0, "a", 1);
          out.put("log", 1, "b", 1);
          out.sync("synced");
          out.put("log", 2, "c", 1);
          return {};
        },
      }),
    },
    {
      specs: { writer: { hasDisk: true } },
      mayCrash: () => ({ writer: 1 }),
      invariants: holds(always, "writer", ({ recovered }) => recovered !== text),
    },
  );

/** A watcher must never hear that its peer has crashed. Only the neighbour of the peer may crash with it. */
export const watched = (invariants = holds(always, "watcher", ({ closed }) => closed === 0)) =>
  system(
    {
      peer: machine({}),
      neighbour: machine({}),
      watcher: machine({
        start(_config, out) {
          out.watch(0);
          return { closed: 0 };
        },
        receive(state, _from, _closed, out) {
          if (++state.closed < 2) out.watch(0);
        },
      }),
    },
    { specs: { neighbour: { colocateWith: 0 } }, mayCrash: () => ({ peer: 1, neighbour: 1 }), invariants },
  );

/** The receiver needs `go`, but ignores it until it has received `ready`. Nothing is retransmitted. */
export const dropsEarly = (explore = {}) =>
  system(
    {
      sender: machine({
        start(_config, out) {
          for (const kind of ["ready", "go"]) out.send(1, { kind });
          return {};
        },
      }),
      receiver: machine({
        start: () => ({ seen: "" }),
        receive(state, _from, { kind }) {
          if (kind === "ready" || state.seen === "ready") state.seen = kind;
        },
      }),
    },
    { invariants: holds(eventually, "receiver", ({ seen }) => seen === "go"), explore },
  );

/** An operation returns a random number below 5, from `jitter` or from `choose`. */
export const drawing = (isJitter: boolean) =>
  system(
    {},
    {
      operations: {
        draw: {
          description: "Draws a number.",
          *run() {
            return ok(yield* isJitter ? jitter(5) : choose(5));
          },
        },
      },
    },
  );
