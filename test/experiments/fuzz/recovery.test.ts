/** The recovery check and the empty pass, on a system whose behaviour after a crash is known by construction. */

import { fuzz, simulate } from "bokisim";
import { MILLISECOND } from "bokisim/kernel";
import { ask, defineSystem, failed, ok, replyTo, unknown } from "bokisim/system";
import fc from "fast-check";
import { expect, test } from "vitest";
import { EMPTY } from "../../../models/system/fuzz/case.ts";

/** After a restart, the server rejects or ignores the `broken` operations for `sickMillis`. */
function service({
  names = ["deposit", "read"],
  broken,
  sickMillis = Infinity,
  isSilent,
  isBornSick,
  conflicts = 0,
  ...rest
}) {
  const machine = {
    start: (_, { now }) => ({ sickUntil: now > 0 || isBornSick ? now + sickMillis * MILLISECOND : 0 }),
    receive({ sickUntil }, from, message, out) {
      const isSick = out.now < sickUntil && broken.includes(message.kind);
      if (isSick && isSilent) return;
      out.send(from, replyTo(message, { kind: isSick || out.choose(10) < conflicts ? "no" : "yes" }));
    },
    timeout() {},
  };
  const operation = (kind) => ({
    description: kind,
    *run({ topology }) {
      const reply = yield* ask(topology, { kind }, 20 * MILLISECOND);
      if (reply === undefined) return unknown();
      return reply.kind === "yes" ? ok() : failed();
    },
  });
  return defineSystem({
    name: "service",
    summary: "One server",
    settings: {},
    build: ({ add }) => add("server", { machine, config: undefined }),
    operations: Object.fromEntries(names.map((name) => [name, operation(name)])),
    ...rest,
  });
}

test("a case fails exactly if a required operation stays broken after a tolerated crash, and its run is unchanged", () => {
  const some = fc.shuffledSubarray(["deposit", "read"], { minLength: 1 });
  const seen = new Set();
  fc.assert(
    fc.property(
      fc.record({ broken: some, isSilent: fc.boolean(), conflicts: fc.nat(3) }),
      fc.record({
        operations: fc.option(some, { nil: undefined }),
        limitMillis: fc.integer({ min: 1_000, max: 100_000 }),
        sickFraction: fc.constantFrom(0, 0.01, 0.1, 1.5, Infinity),
        kind: fc.constantFrom("crash", "crash", "pause"),
        budget: fc.constantFrom(1, 1, 0),
        staysDown: fc.constantFrom([], [], [], ["server-1"]),
        times: fc.array(fc.nat(50 * MILLISECOND), { minLength: 1 }),
        seed: fc.nat(),
      }),
      (behaviour, { operations, limitMillis, sickFraction, kind, budget, staysDown, times, seed }) => {
        const subject = {
          ...EMPTY,
          system: "service",
          seed,
          staysDown,
          requests: times.map((atNanos, i) => ({ atNanos, client: 1 + (i % 3), operation: "read" })),
          faults: { timed: [{ atNanos: MILLISECOND, fault: { kind, of: { names: ["server-1"] } } }] },
          healNanos: 10 * MILLISECOND,
        };
        const common = {
          ...behaviour,
          sickMillis: sickFraction * limitMillis,
          mayCrash: () => ({ server: budget }),
        };
        const run = (mustRecover) =>
          simulate(subject, { system: service({ ...common, mustRecover }), history: true });
        const checked = run({ operations, withinNanos: limitMillis * MILLISECOND });
        const isRequired = behaviour.broken.some((name) => operations?.includes(name) ?? true);
        const isDead =
          kind === "crash" && budget > 0 && staysDown.length === 0 && sickFraction > 1 && isRequired;
        expect(checked.counts).toEqual(isDead ? { recovery: 1 } : {});
        if (isDead)
          expect(checked.failures[0].message).toMatch(behaviour.isSilent ? "unknown outcome" : "still fails");
        expect({ ...checked, counts: {}, failures: [] }).toEqual(run(undefined));
        seen.add(isDead);
      },
    ),
    { seed: 1, numRuns: 200 },
  );
  expect(seen.size).toBe(2);
});

test.each([
  [{ operations: ["deposti"] }, 'did you mean "deposit"'],
  [{ operations: [] }, "empty"],
  [{ withinNanos: 0 }, "positive"],
  [{ withinNanos: "1s" }, "withinNanos"],
  [true, "mustRecover"],
])("mustRecover: %j is an error", (mustRecover, message) => {
  expect(() => fuzz(service({ broken: [], mustRecover }), { runs: 1 })).toThrow(message);
});

test("a campaign is inconclusive exactly if no operation or no write succeeds", () => {
  const writes = ["write", "deposit", "getAndSet", "getOrCreate", "ready", "cas"];
  fc.assert(
    fc.property(
      fc
        .subarray([...writes, "read", "get", "readLatest", "get_all", "lookup"], {
          minLength: 1,
          maxLength: 4,
        })
        .chain((names) =>
          fc.record({ names: fc.constant(names), broken: fc.subarray(names), isSilent: fc.boolean() }),
        ),
      (behaviour) => {
        const { names, broken } = behaviour;
        const own = names.filter((name) => writes.includes(name));
        const run = () => fuzz(service({ ...behaviour, isBornSick: true }), { runs: 8, faults: false });
        if ((own.length > 0 ? own : names).every((name) => broken.includes(name)))
          expect(run).toThrow("inconclusive");
        else expect(run().runs).toBe(8);
      },
    ),
    { seed: 1, numRuns: 40 },
  );
});
