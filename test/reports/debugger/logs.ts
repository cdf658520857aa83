/** Step logs for the debugger's tests. */

const EMPTY = { sent: [], timers: [], writes: [], syncs: [], operations: [], observations: [], patches: [] };

/** Numbers the steps, and places step N at N ms. */
export const logOf = (names, steps, rest = {}) => ({
  format: "bokisim-steps-1",
  bokisimVersion: "0",
  title: "small",
  system: "store",
  seed: 1,
  processes: names.map((name) => ({ name, role: name, host: name })),
  initialStates: names.map(() => ({})),
  steps: steps.map((step, at) => ({ ...EMPTY, number: at + 1, atNanos: (at + 1) * 1e6, ...step })),
  faults: [],
  violations: [],
  ...rest,
});

const message = (id, from, name, payload, cause) => ({ kind: "message", id, from, name, payload, cause });
const tick = (cause = null) => ({ kind: "timer", name: "tick", cause });
const WRITE = { table: "data", key: 1, value: "blue" };

/** A server acknowledges a write before it is synced, and loses it in a crash. Steps 3 and 9 are unrelated. */
export const LOST_WRITE = logOf(
  ["client", "server", "other"],
  [
    { process: 0, input: tick(), sent: [{ id: 1, to: 1, name: "put", payload: { colour: "blue" } }] },
    {
      process: 1,
      input: message(1, 0, "put", { colour: "blue" }, 1),
      writes: [WRITE],
      syncs: ["flush"],
      patches: [{ op: "replace", path: ["data", "colour"], value: "blue", was: "red" }],
    },
    {
      process: 2,
      input: tick(),
      writes: [WRITE, { ...WRITE, key: 2, rejected: true }],
      syncs: ["flush"],
      sent: [{ id: 2, to: 0, name: "ping", payload: {} }],
    },
    { process: 1, input: tick(2), sent: [{ id: 3, to: 0, name: "ack", payload: {} }] },
    {
      process: 1,
      input: { kind: "crash", lostWrites: [{ ...WRITE, cause: 2 }], lostSyncs: ["flush"], lostTimers: [] },
      patches: [{ op: "replace", path: [], value: null }],
    },
    { process: 0, input: message(3, 1, "ack", {}, 4) },
    {
      process: 1,
      input: { kind: "start" },
      sent: [{ id: 4, to: 0, name: "value", payload: { colour: "red" } }],
      patches: [{ op: "replace", path: [], value: { data: { colour: "red" } }, was: null }],
    },
    { process: 0, input: message(4, 1, "value", { colour: "red" }, 7) },
    { process: 2, input: { kind: "sync", name: "flush", cause: 3 } },
  ],
  {
    initialStates: [{}, { data: { colour: "red" } }, {}],
    faults: [{ label: "power loss", kind: "crash", processes: [1], fromNanos: 5e6, untilNanos: 7e6 }],
    violations: [
      {
        invariant: "durable",
        description: "acknowledged writes survive",
        message: "read red",
        atNanos: 8e6,
        step: 8,
        processes: [0],
      },
    ],
  },
);

/** A token travels round a ring of processes, each of which appends to a list. */
export const ringLog = (processes, steps) =>
  logOf(
    Array.from({ length: processes }, (_, at) => `replica-with-a-long-name-${at}`),
    Array.from({ length: steps }, (_, at) => ({
      process: at % processes,
      input:
        at === 0 ? tick() : message(at, (at - 1) % processes, "token", { at, text: "x".repeat(200) }, at),
      sent: [{ id: at + 1, to: (at + 1) % processes, name: "token", payload: { at: at + 1 } }],
      writes: [{ table: "log", key: at, value: at }],
      patches: [{ op: "add", path: ["seen", Math.floor(at / processes)], value: at + 1 }],
    })),
    { initialStates: Array.from({ length: processes }, () => ({ seen: [] })) },
  );
