/**
 * A pass from `explore` is true. Generated programs are checked against re-execution, against the fuzzer, and
 * against smaller bounds. Set BOKISIM_CASES, and optionally BOKISIM_SEED, for a longer run.
 */

import { inspect } from "node:util";
import fc from "fast-check";
import { expect, test } from "vitest";
import { targetOf } from "../../../../api/property/target.ts";
import { runExploration } from "../../../../experiments/explore/explore.ts";
import { DEFAULT_LIMITS } from "../../../../experiments/explore/limits.ts";
import { planExploration } from "../../../../experiments/explore/plan.ts";
import { drawCase } from "../../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";
import { MODES, programs, systemOf } from "./programs.ts";
import { reExecute } from "./re-execution.ts";

const numRuns = Number(process.env.BOKISIM_CASES ?? 60);
const RUN = { numRuns, seed: Number(process.env.BOKISIM_SEED ?? 1) };
const TIME_LIMIT = 60_000 + 2_000 * numRuns;
const PATHS_MAX = 6_000;
const FAULTS = ["crashes", "losses", "duplicates", "resets", "lateMessages", "timeouts"];
const NO_FAULTS = Object.fromEntries(FAULTS.map((name) => [name, 0]));

const bounds = fc
  .tuple(
    fc.constantFrom([0, 1], [1, 1], [1, 1], [1, 2], [1, 2], [2, 1], [2, 1]),
    fc.constantFrom({}, {}, { crashes: 1, lateMessages: 1 }, ...FAULTS.map((name) => ({ [name]: 1 }))),
  )
  .map(([[clients, operations], faults]) => ({ clients, operations, ...NO_FAULTS, ...faults }));

/** Returns the outcome, or "rejected". Only a program with an oddity may be rejected. */
function verdictOf(program, options, onStates = undefined): string {
  try {
    const plan = planExploration(targetOf(systemOf(program, onStates)), options, String);
    return runExploration(plan, DEFAULT_LIMITS, String).result.outcome;
  } catch (error) {
    if (program.oddity !== "none" && /node-1: state\.\w+ (is a|shares)/.test(error.message))
      return "rejected";
    throw error;
  }
}

/** Describes all that JavaScript can observe of a state, except the client's choice of request numbers. */
function describeState(state): string {
  if (state === undefined) return "down";
  const { x, y, map, set, mode, waiting, ...rest } = state;
  const arrays = [x, y, ...map.values(), ...set];
  const sharing = arrays.map((each) => arrays.indexOf(each));
  return inspect([arrays, sharing, [...map.keys()], mode === MODES.fast, waiting.length, rest], { depth: 5 });
}

function tally(name: string, counts: Record<string, number>) {
  if (process.env.BOKISIM_CASES !== undefined) console.log(name, JSON.stringify(counts));
}

test(
  "explore gives the verdict and reaches the states of re-execution, or rejects the program",
  () => {
    const counts = { violated: 0, exhausted: 0, rejected: 0, tooLarge: 0 };
    const property = fc.property(programs, bounds, (program, options) => {
      const [expected, reached] = [new Set(), new Set()];
      const into = (seen) => (states) => seen.add(states.map(describeState).join(" | "));
      const reference = reExecute(program, options, PATHS_MAX, into(expected));
      const verdict = verdictOf(program, options, into(reached));
      counts[verdict === "rejected" ? verdict : reference]++;
      if (verdict === "rejected") return;
      if (reference !== "tooLarge") expect(verdict).toBe(reference);
      if (verdict === "exhausted") expect([...expected.difference(reached)], "missed").toEqual([]);
      if (reference === "exhausted") expect([...reached.difference(expected)], "invented").toEqual([]);
    });
    fc.assert(property, RUN);
    tally("re-execution", counts);
    expect(Math.min(counts.violated, counts.exhausted)).toBeGreaterThan(numRuns / 10);
  },
  TIME_LIMIT,
);

/** Reduces a generated case to one fault and the two operations nearest to it, each with its own client. */
function smallCase(target, seed: number, run: number) {
  const campaign = { system: target.name, seed, mutation: "none", calm: false, given: {} };
  const subject = drawCase(target, { ...campaign, faults: ["duplicate"] }, run, false);
  const isOnServers = ({ fault }) => !JSON.stringify(fault).includes("client");
  const timed = subject.faults.timed.filter(isOnServers).slice(0, 1);
  const distance = ({ atNanos }) => Math.abs(atNanos - (timed[0]?.atNanos ?? 0));
  const requests = subject.requests.toSorted((a, b) => distance(a) - distance(b)).slice(0, 2);
  return { ...subject, faults: { timed }, requests: requests.map((each, i) => ({ ...each, client: i + 1 })) };
}

/** Returns bounds that include the run of a case. */
function boundsOf({ requests, faults }, { transport }) {
  const { kind, rule } = faults.timed[0]?.fault ?? {};
  const messages = transport.messageCounts().reduce((sum, { count }) => sum + count, 0);
  return {
    clients: requests.length,
    // Each unit of fuel can set a timeout, also after a restart, and so can each client.
    timeouts: 8,
    crashes: kind === "crash" ? 1 : 0,
    resets: kind === "reset" ? 3 : 0,
    losses: kind === "partition" || rule?.lossShare ? transport.lostMessages : 0,
    duplicates: rule?.duplicateShare ? Math.min(messages, 4) : 0,
  };
}

test(
  "explore never passes a program that fuzz breaks within the same bounds",
  () => {
    const counts = { broken: 0, unbroken: 0 };
    const property = fc.property(programs, fc.nat(), (program, seed) => {
      const target = targetOf(systemOf(program));
      for (let run = 0; run < 20; run++) {
        const subject = smallCase(target, seed, run);
        if (runCase(target, subject).failures.length === 0) continue;
        let simulation: unknown;
        runCase(target, subject, { onBuilt: (built) => (simulation = built) });
        expect(verdictOf(program, boundsOf(subject, simulation)), inspect(subject, { depth: 6 })).not.toBe(
          "exhausted",
        );
        counts.broken++;
        return;
      }
      counts.unbroken++;
    });
    fc.assert(property, RUN);
    tally("fuzz", counts);
    expect(counts.broken).toBeGreaterThan(numRuns / 10);
  },
  TIME_LIMIT,
);

test(
  "raising a bound never turns a violation into a pass",
  () => {
    const counts = { violated: 0, other: 0 };
    const script = fc.constantFrom(undefined, ["first", "second"], ["second", "first"]);
    const property = fc.property(programs, bounds, script, fc.nat(3), (generated, smaller, script, draw) => {
      const program = draw === 0 ? { ...generated, form: "excusable" } : generated;
      const options = { ...smaller, script, depth: 30, choices: 2 };
      const isViolated = verdictOf(program, options) === "violated";
      counts[isViolated ? "violated" : "other"]++;
      for (const name of isViolated ? ["clients", "operations", "depth", "choices", ...FAULTS] : [])
        expect(verdictOf(program, { ...options, [name]: options[name] + 1 }), name).not.toBe("exhausted");
    });
    fc.assert(property, RUN);
    tally("bounds", counts);
    expect(counts.violated).toBeGreaterThan(numRuns / 10);
  },
  TIME_LIMIT,
);
