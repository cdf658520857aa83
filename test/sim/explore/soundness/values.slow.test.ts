/** How `explore`, `fuzz` and checked mode treat values that a careless copy or comparison would change. */

import { describe, expect, test, vi } from "vitest";
import { explore } from "../../../../api/property/explore.ts";
import { targetOf } from "../../../../api/property/target.ts";
import { DISK_DEFAULTS, HOST_NETWORK_DEFAULTS } from "../../../../models/system/constants/hardware.ts";
import { createSystem } from "../../../../models/system/defined/deployment.ts";
import { defineSystem } from "../../../../models/system/definition.ts";
import { always, eventually, history } from "../../../../models/system/invariant-forms.ts";
import { ask, askAll, ok, replyTo, sleep, unknown } from "../../../../models/system/requests.ts";
import { drawCase } from "../../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";
import { hasElapsed } from "../../../../sim/explore/abstraction.ts";

/** Two nodes. A call runs `onCall` at the first, and replies with its result. */
function pair({
  start,
  onCall = () => {},
  onNote = () => {},
  onTimer = () => {},
  holds,
  form = always,
  ...rest
}) {
  const { config = undefined, spec = {}, invariants = {}, ...members } = rest;
  const node = {
    start: (given, out) => start(out, given),
    receive(state, from, message, out) {
      if (message.kind !== "call") return void onNote(state, message, out);
      out.send(from, replyTo(message, { kind: "done", value: onCall(state, out, message) }));
    },
    timeout: (state, timer, out) => void onTimer(state, timer, out),
  };
  const property = form(
    "the property",
    { node },
    (live) => holds?.(...live.node.map(({ state }) => state)) ?? true,
  );
  return defineSystem({
    name: "pair",
    summary: "Two nodes",
    settings: {},
    build({ add }) {
      const shared = config?.();
      for (const _ of [0, 1]) add("node", { machine: node, config: shared, hasDisk: true, ...spec });
    },
    operations: {
      call: {
        description: "Calls the first node.",
        *run({ id }) {
          const reply = yield* ask(0, { kind: "call", id }, 1e8);
          return reply === undefined ? unknown() : ok(reply.value);
        },
      },
    },
    invariants: { property, ...invariants },
    ...members,
  });
}

/** Returns the result, also of an exploration that finds a violation. */
function explored(system, options = {}) {
  try {
    return explore(system, { out: false, timeouts: 0, ...options });
  } catch (error) {
    if (error.result === undefined) throw error;
    return error.result;
  }
}

/** Returns the names of the failures of a campaign. */
function fuzzed(system, runs = 100, faults = []) {
  const target = targetOf(system);
  const campaign = { system: target.name, seed: 1, mutation: "none", calm: false, given: {}, faults };
  const verdicts = Array.from({ length: runs }, (_, run) => runCase(target, drawCase(target, campaign, run)));
  return [...new Set(verdicts.flatMap(({ counts }) => Object.keys(counts)))];
}

class Tally {
  count = 0;
  add() {
    this.count++;
  }
}

describe("explore rejects, with its path,", () => {
  const cyclic = () => {
    const ring = { next: null };
    return Object.assign(ring, { next: ring });
  };
  test.each([
    ["an instance", () => new Tally(), "state.odd is an instance of Tally"],
    ["a subclass of Map", () => new (class Book extends Map {})(), "state.odd is an instance of Book"],
    ["a DataView", () => new DataView(new ArrayBuffer(1)), "state.odd is an instance of DataView"],
    ["a generator", () => (function* () {})(), "state.odd is an instance of Generator"],
    ["a closure", () => [() => 1], "state.odd[0] is a function"],
    ["a new symbol", () => Symbol("new"), "state.odd is a symbol"],
    ["a symbol key", () => ({ [Symbol.for("key")]: 1 }), "state.odd has the symbol key Symbol(key)"],
    ["a getter", () => Object.defineProperty({}, "size", { get: () => 1 }), "state.odd.size is a getter"],
    ["a hidden field", () => Object.defineProperty({}, "n", { value: 1 }), "state.odd.n is not enumerable"],
    ["a sealed object", () => Object.seal({ n: 1 }), "state.odd is sealed"],
    ["a named field of an array", () => Object.assign([], { top: 1 }), 'an array with the extra field "top"'],
    ["a proxy", () => new Proxy({}, {}), "state.odd is a Proxy"],
    ["a cycle", cyclic, "state.odd contains itself"],
  ])("%s", (_, create, message) => {
    expect(() => explored(pair({ start: () => ({ odd: create() }) }))).toThrow(message);
  });

  test("a message that is not plain data", () => {
    const system = pair({ start: () => ({}), onCall: () => new Date(0) });
    expect(() => explored(system)).toThrow("node-1: message.value is a Date");
  });

  test("a change to an object of the module, which it undoes", () => {
    const EMPTY = { items: [] };
    const system = pair({ start: () => ({ ...EMPTY }), onCall: (state) => state.items.push(1) });
    expect(() => explored(system)).toThrow("node-1 changes state.items, which is defined outside the state");
    expect(EMPTY).toEqual({ items: [] });
  });

  let calls = 0;
  test.each([
    ["Math.random", () => Math.random() < 0, "node-1 calls Math.random"],
    ["Date.now", () => Date.now() < 0, "node-1 calls Date.now"],
    ["a variable of the module", () => calls++, "node-1 is nondeterministic or impure"],
  ])("a step that uses %s", (_, onCall, message) => {
    const { random } = Math;
    expect(() => explored(pair({ start: () => ({}), onCall }))).toThrow(message);
    expect(Math.random).toBe(random);
  });
});

describe("explore and fuzz agree on", () => {
  const expectBoth = (system, isViolated, options = {}, faults = []) => {
    expect(explored(system, options).outcome).toBe(isViolated ? "violated" : "exhausted");
    expect(fuzzed(system, isViolated && faults.length > 0 ? 1_500 : 100, faults).length > 0).toBe(isViolated);
  };

  test("constants that are compared by identity, also in messages", () => {
    const [OPEN, CLOSED, HANDLER] = [{}, {}, () => {}];
    const system = pair({
      start: () => ({ door: OPEN, handler: HANDLER }),
      onCall: (_, out) => out.send(1, { kind: "note", door: CLOSED }),
      onNote: (state, { door }) => Object.assign(state, { door }),
      holds: (...states) =>
        states.every(({ door, handler }) => [OPEN, CLOSED].includes(door) && handler === HANDLER),
    });
    expectBoth(system, false);
  });

  test("a list that changes after it was sent", () => {
    const replicated = (resends: boolean) =>
      pair({
        start(out) {
          const state = { items: [] };
          if (out.self === 0) out.send(1, { kind: "note", items: state.items });
          return state;
        },
        onCall(state, out) {
          state.items.push(1);
          if (resends) out.send(1, { kind: "note", items: state.items });
        },
        onNote: (state, { items }) => Object.assign(state, { items }),
        // The property is false only if the backup sees an item that was never sent.
        holds: (_, backup) => resends || backup.items.length === 0,
      });
    expectBoth(replicated(false), false);
    expectBoth(replicated(true), false);
  });

  const unique = history("no result is given twice", (events) => {
    const values = events.filter(({ type }) => type === "ok").map(({ value }) => value);
    return new Set(values).size === values.length;
  });
  const crashing = { invariants: { unique }, mayCrash: () => ({ node: 1 }) };

  test("a store that changes what it read from its disk, and never writes it back", () => {
    const start = (out) => ({ items: out.get("items", 0) });
    const spec = { onDisk: [["items", 0, []]] };
    expectBoth(pair({ start, spec, onCall: ({ items }) => items.push(1), ...crashing }), true, {
      crashes: 1,
    });
  });

  test("a store that keeps its data in its configuration", () => {
    const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    const members = { config: () => ({ items: [] }), start: (_, config) => config };
    expectBoth(pair({ ...members, onCall: ({ items }) => items.push(1), ...crashing }), true, { crashes: 1 });
    warn.mockRestore();
  });

  test("a request that arrives again after a restart", () => {
    const system = pair({
      start: (out) => ({ seen: [], applied: out.get("applied", 0) ?? [] }),
      onCall(state, out, { id }) {
        if (state.seen.includes(id)) return;
        state.seen.push(id);
        state.applied.push(id);
        out.put("applied", 0, [...state.applied], 8);
        out.sync("synced");
      },
      holds: (...states) => states.every(({ applied }) => new Set(applied).size === applied.length),
      mayCrash: () => ({ node: 1 }),
    });
    const options = { clients: 1, crashes: 1, duplicates: 1 };
    expectBoth(system, false, options);
    expect(explored(system, options).assumptions.join()).toContain("none arrives after the restart");
    expectBoth(system, true, { ...options, lateMessages: 1 }, ["duplicate", "lateMessage"]);
  });

  test("a stuck client, if a message that changes after it was sent is still in flight", () => {
    const system = pair({
      start: (out) => (out.self === 1 && out.send(0, { kind: "note", items: [] })) || {},
      onNote: (_, { items }) => items.push(1),
    });
    const call = { description: "Waits forever.", run: () => ask(1, { kind: "note", items: [] }) };
    expectBoth({ ...system, operations: { call } }, true, { clients: 1 });
  });

  test("a reset that looks like a crash", () => {
    const system = pair({
      start: (out) => (out.self === 1 && out.watch(0)) || { tookOver: false },
      onNote: (state) => Object.assign(state, { tookOver: true }),
      holds: (_, standby) => !standby.tookOver,
    });
    expect(explored(system).faults.leftOut).toContain("reset");
    expectBoth(system, true, { resets: 1 });
  });

  test("a condition that a later timer makes false, for a while or for good", () => {
    const leased = (renews: boolean) =>
      pair({
        start: (out) => out.setTimer("warn", 5e9) ?? { hasLease: true },
        onTimer(state, timer, out) {
          state.hasLease = timer !== "expire";
          if (timer === "warn") out.setTimer("expire", 5e9);
          else if (timer === "expire" && renews) out.setTimer("renew", 5e9);
        },
        form: eventually,
        holds: ({ hasLease }) => hasLease,
      });
    expectBoth(leased(false), true, { clients: 1, timeouts: 6 });
    expectBoth(leased(true), false, { clients: 1, timeouts: 6 });
  });

  test("a history invariant that counts the operations that have ended", () => {
    const bounded = history("no result exceeds the number of operations", (events) => {
      const ended = events.filter(({ type }) => type !== "invoke");
      return ended.every(({ value = 0 }) => value <= ended.length);
    });
    expectBoth(
      pair({ start: () => ({ n: 0 }), onCall: (state) => ++state.n, invariants: { bounded } }),
      false,
    );
  });

  test("an operation that changes its replies", () => {
    const call = {
      description: "Asks both nodes, and consumes the replies.",
      *run() {
        const replies = yield* askAll(
          [0, 1].map((to) => ({ to, message: { kind: "call" } })),
          1e8,
        );
        replies.pop();
        yield* sleep(0);
        return ok(replies.length);
      },
    };
    const one = history("one reply is left", (events) =>
      events.every(({ type, value }) => type !== "ok" || value === 1),
    );
    expectBoth(pair({ start: () => ({}), operations: { call }, invariants: { one } }), false);
  });

  test("a deadline that has passed", () => {
    const system = pair({
      start: () => ({ answers: "" }),
      onCall(state, out) {
        state.answers += hasElapsed(out, 0, 1e6) ? "y" : "n";
      },
      holds: ({ answers }) => !answers.includes("yn"),
    });
    expectBoth(system, false);
  });

  test("a lease that is renewed, although the clock gives both moments one timestamp", () => {
    const system = pair({
      start: (out) => ({ since: out.now, answers: "" }),
      onCall(state, out) {
        state.answers += hasElapsed(out, state.since, 1e6) ? "y" : "n";
        state.since = out.now;
      },
      holds: ({ answers }) => !answers.includes("yn"),
    });
    expectBoth(system, true);
  });
});

describe("fuzz", () => {
  const sharing = (create, change) =>
    pair({
      start(out) {
        const state = { own: create() };
        if (out.self === 0) out.send(1, { kind: "note", value: state.own });
        return state;
      },
      onCall: (state) => void change(state.own),
      onNote: (state, { value }) => Object.assign(state, { received: value }),
      holds: (_, { received }) => (received?.count ?? received?.size ?? 0) === 0,
    });

  test.each([
    ["an instance", () => new Tally(), (tally) => tally.add()],
    ["a subclass of Map", () => new (class extends Map {})(), (map) => map.set(1, 1)],
    ["a frozen Set", () => Object.freeze(new Set()), (set) => set.add(1)],
  ])("copies %s that changes after it was sent", (_, create, change) => {
    expect(fuzzed(sharing(create, change), 20)).toEqual([]);
  });

  test("rejects a changed value that it cannot copy", () => {
    const create = () => Object.assign(new Tally(), { bound: () => {} });
    const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    expect(() => fuzzed(sharing(create, (tally) => tally.add()))).toThrow(
      /message\.value of node-\d changed/,
    );
    warn.mockRestore();
  });

  test("takes the size of a message from a payload in its field `bytes`", () => {
    const onCall = (_, out) => out.send(1, { kind: "note", bytes: Uint8Array.of(1, 2) });
    expect(fuzzed(pair({ start: () => ({}), onCall }))).toEqual([]);
  });
});

describe("the report of an exploration", () => {
  const kindsOf = (system) => explored(system).warnings.map(({ kind }) => kind);

  test("warns of declared faults that only the fuzzer injects", () => {
    expect(kindsOf(pair({ start: () => ({}), faults: { disk: true } }))).toEqual(["faultsLeftOut"]);
    expect(kindsOf(pair({ start: () => ({}), faults: { slowDisk: true } }))).toEqual([]);
  });

  test("warns of sampled values", () => {
    expect(kindsOf(pair({ start: () => ({}), onCall: (_, out) => out.sample() }))).toEqual(["sampled"]);
  });

  test("names the smaller workload that has the counterexample", () => {
    const system = pair({
      start: () => ({ n: 0 }),
      onCall: (state) => ++state.n,
      form: eventually,
      holds: ({ n }) => n !== 1,
    });
    expect(explored(system, { script: ["call"] })).toMatchObject({
      outcome: "violated",
      workload: { clients: 1 },
      requestedWorkload: { clients: 2 },
    });
  });
});

describe("checked mode", () => {
  function runChecked(members) {
    const arrival = { kind: "script", operations: [1, 2].map((atNanos) => ({ atNanos, operation: "call" })) };
    const { simulation } = createSystem(targetOf(pair(members)).explored, {
      seed: 1,
      mode: "checked",
      check: false,
      settings: {},
      network: { ...HOST_NETWORK_DEFAULTS, coresPerHost: 1 },
      disk: DISK_DEFAULTS,
      clients: [{ name: "1", arrival, mix: {}, startNanos: 0, stopNanos: 1e9 }],
    });
    simulation.start();
    simulation.run(1e9);
    return simulation.stateOf(0);
  }
  const aliased = () => {
    const saved = [];
    return { saved, draft: saved, n: 0 };
  };

  test("rejects a change to an array that two fields share", () => {
    expect(() => runChecked({ start: aliased, onCall: ({ draft }) => draft.push(1) })).toThrow(
      "node-1: state.draft is the same array as state.saved",
    );
  });

  test("rejects a getter", () => {
    const start = () => Object.defineProperty({}, "size", { get: () => 1, enumerable: true });
    expect(() => runChecked({ start })).toThrow("node-1: state.size is a getter");
  });

  test("accepts a shared array that does not change, and an instance", () => {
    const start = () => ({ ...aliased(), tally: new Tally() });
    const onCall = (state) => void [state.n++, state.tally.add()];
    expect(runChecked({ start, onCall })).toMatchObject({ n: 2, tally: { count: 2 } });
  });
});
