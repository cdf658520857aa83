/** Runs designs on the fuzzer's cases, whose clusters, settings and faults vary. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { fuzzTargetOf } from "../../../../models/registry.ts";
import { drawCase } from "../../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";
import { use } from "./designs.ts";

const SCALE = Number(process.env.DESIGN_RUNS ?? 1);
const SYSTEMS = [
  ["boki", 100],
  ["nightcore", 100],
  ["nightcore-boki", 20],
];

function forCases(system, numRuns, arbitrary, check, calm = false) {
  const target = fuzzTargetOf({ system });
  const property = fc.property(fc.nat(), arbitrary, (seed, value) => {
    // A campaign generates its cases with its design. Without decisions, this one does not affect the nemesis.
    use({});
    const campaign = { system, design: "mine", seed, mutation: "none", calm, given: {} };
    const subject = drawCase(target, campaign, 0);
    check(subject, (design, watcher) => runCase(target, { ...subject, design }, watcher), value);
  });
  fc.assert(property, { seed: 94, numRuns: numRuns * SCALE, endOnFailure: true });
}

const gatewayOf = ({ processes }) => processes.find(({ role }) => role === "gateway");

test.each(SYSTEMS)("a design that restates the defaults of %s gives the same run", (system, runs) => {
  const asked = new Set();
  forCases(system, runs, fc.constant(0), (_, run) => {
    let balancing = "";
    const original = run(undefined, {
      onBuilt(simulation) {
        [, balancing] = /"balancing":"(\w+)"/.exec(JSON.stringify(gatewayOf(simulation).options.config));
      },
    });
    const defaults = {
      orderedCount: ({ replicaCounts }) => replicaCounts.sort((a, b) => a - b)[0],
      reportDelay: ({ untilTickNanos }) => untilTickNanos,
      cutDelay: ({ untilTickNanos }) => untilTickNanos,
      readReplica: ({ turn }) => turn,
      pickNode({ nodes, loads, turn, choose }) {
        if (balancing === "leastLoad")
          return loads.findIndex((load) => loads.every((other) => load <= other));
        return balancing === "random" ? choose(nodes.length) : turn % nodes.length;
      },
      concurrencyLimit: ({ estimate, minWorkers, maxWorkers }) =>
        Math.min(maxWorkers, Math.max(minWorkers, estimate ?? maxWorkers)),
    };
    const noted = ([name, decide]) => [name, (input) => asked.add(name) && decide(input)];
    use(Object.fromEntries(Object.entries(defaults).map(noted)));
    expect(run("mine")).toEqual(original);
  });
  expect(asked).toEqual(new Set(fuzzTargetOf({ system }).decisions));
});

const delay = fc.constantFrom(
  () => 0,
  () => 70_000,
  ({ choose }) => choose(200_000),
  ({ records, untilTickNanos }) => (records > 1 ? 0 : untilTickNanos),
  ({ choose, untilTickNanos }) => (choose(3) * untilTickNanos) / 2,
);
const safeDesign = fc.record({
  // The second count falls whenever the replicas disagree.
  orderedCount: fc.constantFrom(undefined, ({ replicaCounts: all }) =>
    Math.max(0, 2 * Math.min(...all) - Math.max(...all)),
  ),
  reportDelay: delay,
  cutDelay: delay,
  readReplica: fc.constantFrom(undefined, ({ turn, replicas }) => replicas.length - 1 - turn),
  pickNode: fc.constantFrom(
    ({ loads }) => loads.indexOf(Math.max(...loads)),
    ({ nodes, logBook }) => logBook % nodes.length,
  ),
  concurrencyLimit: fc.constantFrom(
    undefined,
    () => Number.POSITIVE_INFINITY,
    ({ estimate = 50 }) => estimate + 50,
  ),
  waives: fc.constant(["I13"]),
});

test.each(SYSTEMS)(
  "a design that changes only timing and placement keeps %s safe and live",
  (system, runs) => {
    forCases(system, runs, safeDesign, (_, run, design) => {
      use(design);
      expect(run("mine").failures).toEqual([]);
    });
  },
);

test("the loads of Boki's gateway are its open calls, also across failures", () => {
  let most = 0;
  forCases("boki", 60, fc.constant(0), (_, run) => {
    const onBuilt = (simulation) => {
      const { address } = gatewayOf(simulation);
      const after = () => {
        const { engines = [], loads = [], calls } = simulation.stateOf(address) ?? {};
        expect(loads).toEqual(
          engines.map((each) => [...calls.values()].filter(({ engine }) => engine === each).length),
        );
        most = Math.max(most, ...loads);
      };
      simulation.followSteps(address, { before() {}, after });
    };
    expect(run(undefined, { onBuilt }).failures).toEqual([]);
  });
  expect(most).toBeGreaterThan(1);
});

test.each(["boki", "nightcore-boki"])("pickNode of %s sees the LogBooks of the requests", (system) => {
  const check = ({ requests }, run) => {
    const seen = new Set();
    use({ pickNode: ({ logBook }) => seen.add(logBook) && 0 });
    run("mine");
    expect([...seen]).toEqual(expect.arrayContaining(requests.map(({ logBook }) => logBook)));
  };
  forCases(system, 5, fc.constant(0), check, true);
});
