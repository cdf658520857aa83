/** No exception in a trial run is lost. The nemesis's own ends the campaign, and the system's fails the case. */

import { afterEach, expect, test, vi } from "vitest";
import { fuzz } from "../../../../api/property/fuzz.ts";
import { targetOf } from "../../../../api/property/target.ts";
import { defineSystem } from "../../../../models/system/definition.ts";
import { ask, ok, replyTo, unknown } from "../../../../models/system/requests.ts";
import { drawCase } from "../../../../scenarios/cases/generate-case.ts";
import { Nemesis } from "../../../../scenarios/cases/nemesis/nemesis.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";

/** Two servers that store calls. `send` sends each reply, and `onCall` sees the earlier calls of a server. */
function store({ send = (reply) => reply(), onCall = (_calls, _call) => {} } = {}) {
  const server = {
    start: (_, out) => out.setTimer("tick", 2e7) ?? { calls: [] },
    receive(state, from, message, out) {
      onCall(state.calls, { from, nowNanos: out.now });
      state.calls.push({ from, nowNanos: out.now });
      send(() => out.send(from, replyTo(message, { kind: "done" })));
    },
    timeout: (_state, _timer, out) => out.setTimer("tick", 2e7),
  };
  const call = {
    description: "Calls the first server.",
    *run() {
      return (yield* ask(0, { kind: "call" }, 2e7)) === undefined ? unknown() : ok();
    },
  };
  return defineSystem({
    name: "store",
    summary: "Stores calls",
    settings: {},
    build: ({ add }) => [0, 1].map(() => add("server", { machine: server, config: undefined })),
    operations: { call },
  });
}

afterEach(() => vi.restoreAllMocks());

function plant(method: string, isReached = (..._args) => true): TypeError {
  const error = new TypeError("planted");
  vi.spyOn(Nemesis.prototype, method).mockImplementation((...args) => {
    if (isReached(...args)) throw error;
  });
  return error;
}

test("the system passes if nothing throws", () => {
  expect(fuzz(store(), { runs: 30, out: false }).runs).toBe(30);
});

test.each(["beginStep", "beforeSend", "actOnAny", "actOn"])(
  "an exception in the nemesis's %s ends the campaign",
  (method) => {
    const error = plant(method);
    expect(() => fuzz(store(), { runs: 30, out: false })).toThrow(error);
  },
);

test("an exception in the nemesis ends the campaign even if the system's step catches it", () => {
  const error = plant("beforeSend", ({ role }) => role === "server");
  const send = (reply) => {
    try {
      reply();
    } catch {}
  };
  expect(() => fuzz(store({ send }), { runs: 30, out: false })).toThrow(error);
});

test.each([
  ["without faults", (calls, { nowNanos }) => calls.length === 1 && nowNanos - calls[0].nowNanos < 1e6],
  ["in an opening", (calls, { nowNanos }) => calls.length === 2 && nowNanos - calls[1].nowNanos > 7e7],
])("a case fails if the system threw %s while the case was generated", (_, shouldThrow) => {
  let thrown = 0;
  const onCall = (calls, call) => {
    if (!shouldThrow(calls, call)) return;
    thrown++;
    throw new Error("a bug");
  };
  const target = targetOf(store({ onCall }));
  const campaign = { system: "store", seed: 1, mutation: "none", calm: false, given: {} };
  const counts = [];
  for (let run = 0; run < 100; run++) {
    thrown = 0;
    const subject = drawCase(target, campaign, run);
    if (thrown > 0) counts.push(runCase(target, subject).counts.exception);
  }
  expect(counts.length).toBeGreaterThan(3);
  expect(counts).toEqual(counts.map(() => 1));
});
