/**
 * Long runs, the crash budgets and `sometimes`, on a system whose failovers are known by construction. The
 * oracle is what the processes themselves record.
 */

import fc from "fast-check";
import { expect, test } from "vitest";
import { explore } from "../../../../api/property/explore.ts";
import { fuzz } from "../../../../api/property/fuzz.ts";
import { targetOf } from "../../../../api/property/target.ts";
import { missedSituations, outcomeOf } from "../../../../experiments/fuzz/coverage.ts";
import { fuzzTargetOf } from "../../../../models/registry.ts";
import { defineSystem } from "../../../../models/system/definition.ts";
import { always, sometimes } from "../../../../models/system/invariant-forms.ts";
import { ask, ok, replyTo, unknown } from "../../../../models/system/requests.ts";
import { formatCase, readCase } from "../../../../scenarios/cases/case-file.ts";
import { drawCase } from "../../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";
import { shrinkCase } from "../../../../scenarios/cases/shrink.ts";
import { caseSyntaxOf } from "../../../../scenarios/systems/syntax.ts";

/** Three nodes. One that hears no heartbeat for a timeout leads the next term, and calls `onTerm`. */
function failover({
  timeoutNanos = 1e8,
  onTerm = (_term) => {},
  invariantsOf = () => ({}),
  ...members
} = {}) {
  const wait = (out) => out.setTimer("suspect", Math.round(timeoutNanos * (1 + out.self / 4)));
  const node = {
    start: (_, out) => wait(out) ?? { term: 0 },
    receive(state, from, message, out) {
      if (message.kind === "call") return out.send(from, replyTo(message, { kind: "done" }));
      if (message.term < state.term) return;
      state.term = message.term;
      out.cancelTimer("beat");
      wait(out);
    },
    timeout(state, timer, out) {
      if (timer === "suspect") onTerm(++state.term);
      for (const to of [0, 1, 2]) if (to !== out.self) out.send(to, { kind: "beat", term: state.term });
      out.setTimer("beat", Math.round(timeoutNanos / 3));
    },
  };
  return defineSystem({
    name: "failover",
    summary: "Elects leaders",
    settings: {},
    build: ({ add }) => [0, 1, 2].map(() => add("node", { machine: node, config: undefined })),
    operations: {
      call: {
        description: "Calls a node.",
        *run() {
          return (yield* ask(0, { kind: "call" }, timeoutNanos)) === undefined ? unknown() : ok();
        },
      },
    },
    invariants: { fine: always("nothing", { node }, () => true), ...invariantsOf({ node }) },
    explore: { timers: { beat: "never" } },
    ...members,
  });
}

const casesOf = (target, runs: number, seed = 1) =>
  Array.from({ length: runs }, (_, run) =>
    drawCase(target, { system: target.name, seed, mutation: "none", calm: false, given: {} }, run),
  );
const reaching = (term: number) => (roles) => ({
  deep: sometimes("a late term", roles, ({ node }) => node.some(({ state }) => state.term >= term)),
});

test("many runs fail over several times, whatever the length of the timeout", () => {
  const property = fc.property(fc.constantFrom(2e7, 1.5e8, 1e9, 2e10), fc.nat(), (timeoutNanos, seed) => {
    const target = targetOf(failover({ timeoutNanos, invariantsOf: reaching(5) }));
    const verdicts = casesOf(target, 30, seed).map((subject) => runCase(target, subject));
    expect(verdicts.flatMap(({ failures }) => failures)).toEqual([]);
    expect(verdicts.filter(({ marks }) => marks.deep).length).toBeGreaterThanOrEqual(5);
  });
  fc.assert(property, { numRuns: 6 });
});

test("a long case is the same at each generation, and survives its case file", () => {
  const target = targetOf(failover({ mayCrash: () => ({ node: 1 }) }));
  const cases = casesOf(target, 12);
  expect(casesOf(target, 12)).toEqual(cases);
  expect(Math.max(...cases.map(({ faults }) => faults.timed.length))).toBeGreaterThan(20);
  for (const subject of cases) {
    const read = readCase(formatCase(target, subject, undefined, []), "case.yaml", {
      find: () => target,
      syntaxOf: caseSyntaxOf,
    });
    expect(runCase(target, read.case).digest).toBe(runCase(target, subject).digest);
  }
});

test("a failure that needs three failovers shrinks to a few faults and timeouts", () => {
  const invariantsOf = (roles) => ({
    early: always("an early term", roles, ({ node }) => node.every(({ state }) => state.term < 4)),
  });
  const target = targetOf(failover({ invariantsOf }));
  const failing = casesOf(target, 30).find(
    (subject) => subject.faults.timed.length > 20 && runCase(target, subject).failures.length > 0,
  );
  const { case: small, verdict } = shrinkCase(target, failing, "early", { attempts: 600 });
  expect(small.faults.timed.length).toBeLessThanOrEqual(5);
  expect(verdict.failures[0].atNanos).toBeLessThan(12e8);
});

test("crashes use the budgets mayCrash and mayBeDown, and never exceed them", () => {
  const limit = fc.constantFrom(undefined, 1, 2);
  const property = fc.property(limit, limit, fc.nat(), (ever, atOnce, seed) => {
    const budgets = {
      ...(ever && { mayCrash: () => ({ node: ever }) }),
      ...(atOnce && { mayBeDown: () => ({ node: atOnce }) }),
    };
    const target = targetOf(failover(budgets));
    const most = { ever: 0, atOnce: 0 };
    for (const subject of casesOf(target, 40, seed)) {
      const crashed = new Set();
      const onBuilt = (simulation) =>
        simulation.followLifecycle((event) => {
          if (event !== "crash") return;
          const down = [0, 1, 2].filter((address) => !simulation.isUp(address));
          for (const address of down) crashed.add(address);
          most.ever = Math.max(most.ever, crashed.size);
          most.atOnce = Math.max(most.atOnce, down.length);
        });
      expect(runCase(target, subject, { onBuilt }).withinBudget).toBe(true);
    }
    const expected = ever ?? (atOnce ? 3 : 0);
    expect(most).toEqual({ ever: expected, atOnce: Math.min(expected, atOnce ?? 3) });
  });
  fc.assert(property, { numRuns: 10 });
});

test("explore keeps to mayBeDown", () => {
  const invariantsOf = (roles) => ({
    two: always("two nodes are up", roles, ({ node }) => node.length >= 2),
  });
  const options = { clients: 1, crashes: 2, timeouts: 0, out: false };
  expect(explore(failover({ invariantsOf, mayBeDown: () => ({ node: 1 }) }), options).outcome).toBe(
    "exhausted",
  );
  expect(() => explore(failover({ invariantsOf, mayBeDown: () => ({ node: 2 }) }), options)).toThrow(
    "violates two",
  );
});

test("a run reaches a situation exactly if the processes were in it", () => {
  const property = fc.property(fc.integer({ min: 1, max: 12 }), fc.nat(), (term, seed) => {
    let highest = 0;
    const onTerm = (reached) => {
      highest = Math.max(highest, reached);
    };
    const target = targetOf(failover({ onTerm, invariantsOf: reaching(term) }));
    for (const subject of casesOf(target, 10, seed)) {
      highest = 0;
      const { marks } = runCase(target, subject);
      expect(marks.deep === 1).toBe(highest >= term);
    }
  });
  fc.assert(property, { numRuns: 10 });
});

test("a campaign that misses a situation is inconclusive, and one that reaches it counts the runs", () => {
  expect(() => fuzz(failover({ invariantsOf: reaching(1e6) }), { runs: 10 })).toThrow(
    "no run reached these situations: deep",
  );
  expect(fuzz(failover({ invariantsOf: reaching(3) }), { runs: 20 }).marks.deep).toBeGreaterThan(2);
});

test("a campaign of Boki that misses a situation is incomplete", () => {
  const campaign = { system: "boki", seed: 1, mutation: "none", calm: false, given: {} };
  const boki = fuzzTargetOf(campaign);
  const { caughtUp: _, ...marks } = Object.fromEntries(Object.keys(boki.fuzz.marks).map((name) => [name, 1]));
  const missed = missedSituations(boki, campaign, marks);
  expect(missed.names).toEqual(["caughtUp"]);
  const totals = { failedRuns: 0, succeeded: 1 };
  expect(outcomeOf(campaign, { declared: [] }, { missedDeclared: [] }, totals, missed)).toBe("incomplete");
});

test.each([1, 2, 3])("explore reaches term 2 only with enough timeouts (%i)", (timeouts) => {
  const { coverage, warnings } = explore(failover({ invariantsOf: reaching(2) }), { clients: 0, timeouts });
  expect(coverage.situations.deep > 0).toBe(timeouts >= 2);
  expect(warnings.some(({ kind }) => kind === "situationMissed")).toBe(timeouts < 2);
});

test.each([2e6, 1e8])(
  "held messages do not make a correct system stuck, with a heartbeat of %d ns",
  (beatNanos) => {
    const node = {
      start(_, out) {
        out.setTimer("beat", beatNanos);
        out.setTimer("housekeeping", 2e11);
        return {};
      },
      receive(_, from, message, out) {
        if (message.kind === "call") out.send(1, { kind: "forward", client: from, call: message });
        if (message.kind === "forward") out.send(0, { ...message, kind: "stored" });
        if (message.kind === "stored") out.send(message.client, replyTo(message.call, { kind: "done" }));
      },
      timeout(_, timer, out) {
        if (timer !== "beat") return;
        out.send((out.self + 1) % 3, { kind: "beat" });
        out.setTimer("beat", beatNanos);
      },
    };
    const call = {
      description: "Retries until two nodes have responded.",
      *run() {
        while ((yield* ask(0, { kind: "call" }, 1e9)) === undefined);
        return ok();
      },
    };
    const build = ({ add }) => [0, 1, 2].map(() => add("node", { machine: node, config: undefined }));
    const target = targetOf(failover({ build, operations: { call }, invariants: {} }));
    const verdicts = casesOf(target, 40).map((subject) => runCase(target, subject));
    expect(verdicts.flatMap(({ failures }) => failures)).toEqual([]);
  },
);

test("a mayBeDown that is not a function is rejected", () => {
  expect(() => targetOf(failover({ mayBeDown: { node: 1 } }))).toThrow("mayBeDown must be a function");
});
