/** Valid definitions that use every kind of field, and a way to replace one field or one result in them. */

import { MILLISECOND } from "../../../api/kernel.ts";
import {
  always,
  ask,
  count,
  eventually,
  history,
  ok,
  oneOf,
  onOff,
  replyTo,
  sometimes,
  time,
  unknown,
} from "../../../api/system.ts";

/** Returns a copy of `root` with another value at a path. The step `()` stands for a function's result. */
export function replaced(root, [step, ...rest], value) {
  if (step === undefined) return value;
  if (step === "()") return (...args) => replaced(root?.(...args), rest, value);
  const copy = Array.isArray(root) ? [...root] : { ...root };
  copy[step] = replaced(root?.[step], rest, value);
  return copy;
}

export const stepsOf = (path) => path.replaceAll("()", ".()").split(".");

/** Hands out numbers, and forgets the last one in a crash. */
const server = {
  start: () => ({ last: 0 }),
  receive(state, from, message, out) {
    state.last++;
    out.observe?.({ kind: "issued", number: state.last });
    out.setTimer("reply", 1);
    out.send(from, replyTo(message, { kind: "number", number: state.last }));
  },
  timeout() {},
};

/** `process` and `holders` are the arguments that `build` passes to `add` and `addDynamicRole`. */
export const TICKETS = {
  name: "tickets",
  summary: "Hands out numbers",
  settings: {
    spares: count(0, "Unused.", { min: 0, max: 3, fuzzValues: [0, 1], source: "A guess." }),
    timeout: time(20 * MILLISECOND, "How long a client waits."),
    verbose: onOff(false, "Unused."),
    style: oneOf(["plain", "fancy"], "Unused."),
  },
  conflicts: ({ spares }) => (spares === 3 ? [{ field: "spares", message: "too many" }] : []),
  startUpNanos: () => MILLISECOND,
  process: {
    machine: server,
    config: {},
    name: "server-1",
    hasDisk: true,
    onDisk: [["numbers", 0, 0]],
    threads: 1,
    inOrder: true,
    costs: { receiveNanos: () => 1_000, sizeBytes: () => 64 },
  },
  holders: (_stateOf, processesOf) => processesOf({ server }).server.map(({ address }) => address),
  operations: {
    take: {
      description: "Takes a number.",
      input: ({ id }) => id,
      *run({ topology }) {
        const reply = yield* ask(topology.server, { kind: "take" }, topology.timeout);
        return reply === undefined ? unknown() : ok(reply.number);
      },
    },
  },
  invariants: {
    unique: history("no number is handed out twice", (events) => {
      const numbers = events.filter(({ type }) => type === "ok").map(({ value }) => value);
      return new Set(numbers).size === numbers.length;
    }),
    natural: always("no number is negative", { server }, (live) =>
      live.server.every(({ state }) => state.last >= 0),
    ),
    up: eventually("the server is up", { server }, (live) => live.server.length === 1),
    used: sometimes("a number is taken", { server }, (live) =>
      live.server.some(({ state }) => state.last > 0),
    ),
    positive: "every number is positive",
  },
  check: ({ reportViolation }) => ({
    observe(_at, { number }) {
      if (number <= 0) reportViolation("positive", `${number}`);
    },
    finish() {},
    memory: () => 0,
  }),
  hasSettled: () => true,
  mutations: { idle: { description: "Changes nothing.", breaks: ["unique"] } },
  mayCrash: () => ({ server: 1 }),
  mayBeDown: () => ({ server: 1 }),
  faults: { clock: ["server"], slowCpu: false },
  phases: { take: { way: "request", takesUp: ["take"] } },
  explore: {
    defaults: { clients: 1, script: ["take", "take"], crashes: 1, timeouts: 0, settings: { spares: 1 } },
    timers: { reply: "never" },
    symmetric: ["server"],
    obsolete: { server: () => false },
    finishAnytime: true,
    assumptions: ["Numbers never overflow."],
  },
  presentation: { columns: [["server"], ["client"]], leaders: ["leader"], sliders: ["settings.spares"] },
};

export const systemFrom = ({ process, holders, ...fields }) => ({
  build({ add, addDynamicRole, settings }) {
    addDynamicRole("leader", holders);
    return { server: add("server", process), timeout: settings.timeout };
  },
  ...fields,
});

/** A withdrawal needs only a positive balance, so it can overdraw the account. */
export const ACCOUNT = {
  name: "account",
  summary: "An account",
  initial: () => ({ balance: 5 }),
  commands: {
    withdraw: {
      description: "Withdraws 2 or 4.",
      input: ({ choose }) => 2 + 2 * choose(2),
      apply(state, amount) {
        if (state.balance > 0) state.balance -= amount;
      },
    },
  },
  queries: { balance: { description: "Reads the balance.", evaluate: ({ balance }) => balance } },
  invariants: {
    solvent: { description: "the balance is never negative", holds: ({ balance }) => balance >= 0 },
    integral: ({ balance }) => Number.isInteger(balance),
  },
};
