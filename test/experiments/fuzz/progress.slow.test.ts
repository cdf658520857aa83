/** The verdicts of a fault search on client requests and on progress after the faults. */

import fc from "fast-check";
import { expect, test } from "vitest";
import * as api from "../../../api/functions.ts";
import { evaluateTrial } from "../../../experiments/fuzz/scenario-faults/evaluate-trial.ts";
import { faultSpacesOf, scenarioWith } from "../../../experiments/fuzz/scenario-faults/fault-space.ts";
import { generateTrial } from "../../../experiments/fuzz/scenario-faults/generate-trial.ts";
import { gapsOf } from "../../../experiments/fuzz/scenario-faults/request-coverage.ts";
import { runTrials } from "../../../experiments/fuzz/scenario-faults/trials.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { useFunctions } from "../../../models/applications/program-registry.ts";
import type { Tables } from "../../../models/stores/items.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { RUNTIMES } from "../../../scenarios/systems/runtime/scenario.ts";
import type { Simulation } from "../../../sim/simulation.ts";

const MILLISECOND = 1e6;
const SECOND = 1e9;
const STOCK = { table: "stock", key: "shared" };
const LOCK = { table: "locks", key: "only" };

/** Does some work under a lock, unless that is taken. `lease` is in seconds, and 0 means for ever. */
function* tryWork(lease: number): api.FunctionSteps<boolean> {
  const at = yield* api.now();
  const isFree = {
    attribute: "since",
    ...(lease > 0 ? { is: "below", value: at - lease * SECOND } : { is: "absent" }),
  };
  if (!(yield* api.ask("tables", "update", { ...LOCK, when: [isFree], set: { since: at } }))) return false;
  yield* api.sleep(25 * MILLISECOND);
  yield* api.ask("tables", "delete", LOCK);
  return true;
}

const program = (run: api.FunctionProgram<{ lease: number }>["run"], measures: string[] = []) => ({
  description: "",
  arguments: { lease: 0 },
  measures,
  run,
});

const PROGRAMS = {
  polls: program(function* ({ lease }) {
    while (!(yield* tryWork(lease))) yield* api.sleep(200 * MILLISECOND);
  }),
  pollsAgain: program(function* ({ lease }) {
    if (yield* tryWork(lease)) return;
    yield* api.sleep(200 * MILLISECOND);
    return api.again(undefined);
  }),
  givesUp: program(function* ({ lease }) {
    if (!(yield* tryWork(lease))) throw new api.RequestError("busy");
  }),
  delegates: program(() => api.call("Work.polls")),
  detaches: program(() => api.callAsync("Work.polls")),
  succeeds: program(() => api.sleep(MILLISECOND)),
  fails: program(function* () {
    yield* api.ask("tables", "get", LOCK);
    throw new api.RequestError("no");
  }),
  hangs: program(function* () {
    for (;;) yield* api.sleep(SECOND);
  }),
  slow: program(() => api.sleep(3 * SECOND)),
  consumes: program(function* () {
    yield* api.sleep(100 * MILLISECOND);
    return api.again(undefined);
  }),
  reports: program(
    function* () {
      for (;;) {
        const since = yield* api.now();
        yield* api.sleep(100 * MILLISECOND);
        yield* api.measured("round", since);
      }
    },
    ["round"],
  ),
  sellsOut: program(function* () {
    const when = [{ attribute: "sold", is: "below", value: 8 }];
    if (!(yield* api.ask("tables", "update", { table: "stock", key: "only", when, add: { sold: 1 } })))
      throw new api.RequestError("sold out");
    yield* api.sleep(40 * MILLISECOND);
  }),
  produces: program(() => api.ask("tables", "update", { ...STOCK, add: { left: 1 } })),
  awaits: program(function* () {
    const take = { ...STOCK, when: [{ attribute: "left", is: "present" }], add: { left: -1 } };
    while (!(((yield* api.ask("tables", "get", STOCK)) as { left: number })?.left > 0))
      yield* api.sleep(20 * MILLISECOND);
    yield* api.ask("tables", "update", take);
  }),
  batches: program(function* () {
    const joined = function* () {
      return ((yield* api.ask("tables", "get", STOCK)) as { joined: number }).joined;
    };
    yield* api.ask("tables", "update", { ...STOCK, add: { joined: 1 } });
    const full = 4 * Math.ceil((yield* joined()) / 4);
    while ((yield* joined()) < full) yield* api.sleep(100 * MILLISECOND);
  }),
  forgets: program(function* ({ lease }) {
    while (!(yield* tryWork(lease))) yield* api.sleep(200 * MILLISECOND);
    if ((yield* api.now()) > SECOND) yield* api.ask("tables", "update", { ...LOCK, set: { since: 0 } });
  }),
  spins: program(function* ({ lease }) {
    while (!(yield* tryWork(lease))) for (let i = 0; i < 100; i++) yield* api.checkTail(1);
  }),
  transacts: api.workflow({
    description: "",
    arguments: { lease: 0 },
    *run(flow) {
      const body = function* () {
        yield* flow.read("accounts", "only");
        yield* api.sleep(10 * MILLISECOND);
        return true;
      };
      while ((yield* flow.transaction(body)) === undefined) yield* api.sleep(SECOND);
    },
  }),
  poisoned: api.workflow({
    description: "",
    arguments: { lease: 0 },
    *run(flow) {
      if (flow.id % 2 === 0) yield* api.call("Work.fails");
    },
  }),
};
type Name = keyof typeof PROGRAMS;
useFunctions(api.defineFunctions(PROGRAMS).functions);

const OPEN = "{ constantRate: { rate: 15/s } }";
const CLOSED = "{ closedLoop: { clients: 2, think: 50ms } }";

/** Returns the search of a scenario with one workload for each program. */
function searchOf(system: string, workloads: Partial<Record<Name, string>>, more = "") {
  const names = Object.keys(workloads);
  const methodsOf = (programs: string[]) =>
    programs
      .map((name) => `${name}: { steps: [{ run: { program: ${name}, with: { lease: lease } } }] }`)
      .join(", ");
  const application = `name: locks
variables: { lease: 0 }
stores: { tables: { kind: dynamodb } }
functions:
${names.map((name) => `  ${name}: { language: go, methods: { ${methodsOf([name])} } }`).join("\n")}
  Work: { language: go, methods: { ${methodsOf(["polls", "fails"])} } }
requests: { ${names.map((name) => `${name}: { call: ${name}.${name} }`).join(", ")} }
mixes: { ${names.map((name) => `${name}: { ${name}: 1 }`).join(", ")} }
`;
  const text = `name: locks
system: ${system}
application: locks.app.yaml
warmup: 300ms
duration: 1500ms
workload:
${Object.entries(workloads)
  .map(([name, arrival]) => `  - { name: ${name}, mix: ${name}, arrival: ${arrival} }`)
  .join("\n")}
${more}
`;
  const scenario = loadAny(text, "locks.yaml", { set: [], applications: { "locks.app.yaml": application } });
  const space = faultSpacesOf(scenario)[0]!;
  const trialOf = (seed: number, run: number) =>
    scenarioWith(space, scenario, generateTrial(space, seed, run));
  return { scenario, space, trialOf };
}

const crashes = (system: string) =>
  `faults: [{ at: 700ms, for: 10ms, crash: ${system === "rpc" ? "any server" : system.startsWith("nightcore") ? "any running worker" : "any worker"} }]`;

/** Returns the messages of the trials' failures. */
const failuresOf = ({ space }: ReturnType<typeof searchOf>, from: number, count: number) =>
  runTrials(space, 1, from, count).failed.flatMap(({ broken }) => broken.map((each) => JSON.stringify(each)));

test("a run lacks progress exactly if a crash has left a lock that never expires", () => {
  const seen = new Set<string>();
  const property = fc.property(
    fc.constantFrom(...RUNTIMES),
    fc.constantFrom<Name>("polls", "pollsAgain", "givesUp", "delegates", "detaches"),
    fc.constantFrom(OPEN, CLOSED),
    fc.constantFrom(0, 0, 0, 2, 30),
    fc.boolean(),
    fc.nat(),
    (system, name, arrival, leaseSeconds, withConsumer, seed) => {
      // The clients must have seen a success, because an unanswered closed loop may be a consumer.
      const late = `${crashes(system)}\nvariables: { lease: ${leaseSeconds} }\nheal: 1200ms`;
      const search = searchOf(system, { [name]: arrival, ...(withConsumer && { consumes: CLOSED }) }, late);
      const scenario = scenarioWith(
        search.space,
        search.scenario,
        generateTrial({ ...search.space, fromNanos: 600 * MILLISECOND }, seed, 1),
      );
      let simulation: Simulation | undefined;
      const { violations } = runReplication(
        { scenario, seed, replication: 0, mode: "fast" },
        undefined,
        (running) => {
          ({ simulation } = running);
        },
      );
      const store = simulation!.processes.find(({ role }) => role === "store")!;
      const { tables } = simulation!.stateOf(store.address) as { tables: Tables };
      const isLeaked = tables.get(LOCK.table)!.get(LOCK.key)!.size > 0 && leaseSeconds === 0;
      expect(violations.map(({ invariant }) => invariant)).toEqual(isLeaked ? ["progress"] : []);
      seen.add(`${name} ${isLeaked}`);
    },
  );
  fc.assert(property, { numRuns: 60 });
  expect(seen.size).toBeGreaterThanOrEqual(9);
});

test("a search counts a kind of request as tested exactly if it does its work", () => {
  // Each row has a program, its arrival pattern and the expected verdict.
  const kinds: [Name, string, "works" | "fails" | "unclear"][] = [
    ["succeeds", OPEN, "works"],
    ["sellsOut", OPEN, "works"],
    ["consumes", CLOSED, "works"],
    ["fails", OPEN, "fails"],
    ["fails", CLOSED, "fails"],
    ["hangs", "{ constantRate: { rate: 2/s } }", "fails"],
    ["hangs", CLOSED, "unclear"],
    ["slow", OPEN, "unclear"],
  ];
  const chosen = fc.uniqueArray(fc.constantFrom(...kinds), {
    minLength: 1,
    maxLength: 3,
    selector: ([name]) => name,
  });
  const property = fc.property(fc.constantFrom(...RUNTIMES), chosen, fc.nat(), (system, workloads, seed) => {
    const { space } = searchOf(system, Object.fromEntries(workloads), "progressWithin: 10s");
    const { failed, requests } = runTrials(space, seed, 0, 2);
    const kindsThat = (does: string) =>
      workloads.flatMap(([name, , its]) =>
        its !== does ? [] : workloads.length === 1 ? "request" : `request ${name}`,
      );
    expect([failed, gapsOf(requests)]).toEqual([
      [],
      {
        isIdle: kindsThat("works").length === 0,
        failed: kindsThat("fails"),
        unanswered: kindsThat("unclear"),
      },
    ]);
  });
  fc.assert(property, { numRuns: 30 });
});

test("a loop that measures operations works, and an expectation can ask for a kind to fail", () => {
  const { trialOf } = searchOf(
    "nightcore",
    { reports: CLOSED, fails: OPEN },
    "expect: [request fails.count = 0]",
  );
  expect(evaluateTrial(trialOf(1, 0))).toMatchObject({
    broken: [],
    succeeded: 0,
    requests: { "request reports": "worked", "request fails": "rejected" },
  });
});

test("a call that waits for another request is not blamed for the end of the load", () => {
  const workloads = fc.constantFrom<Partial<Record<Name, string>>>(
    { produces: OPEN, awaits: CLOSED },
    { produces: "{ poisson: { rate: 15/s } }", awaits: "{ poisson: { rate: 12/s } }" },
    { produces: `${OPEN}, stop: 1s`, awaits: CLOSED },
    { batches: "{ poisson: { rate: 15/s } }" },
  );
  const property = fc.property(fc.constantFrom(...RUNTIMES), workloads, fc.nat(), (system, chosen, seed) => {
    // Nightcore's own invariants demand an answer soon after the faults.
    const { failed } = runTrials(searchOf(system, chosen, "workers: { min: 32 }").space, seed, 0, 3);
    expect(JSON.stringify(failed)).not.toMatch(/"progress"|"error"/);
  });
  fc.assert(property, { numRuns: 16 });
});

test("calls that block each other are reported without any fault", () => {
  expect(failuresOf(searchOf("rpc", { forgets: OPEN, succeeds: OPEN }), 0, 1).join()).toContain(
    "of forgets.forgets were still running",
  );
});

test("calls that poll without a pause end the wait early", () => {
  const [failure] = failuresOf(
    searchOf(
      "nightcore-boki",
      { spins: "{ constantRate: { rate: 15/s } }" },
      `${crashes("nightcore")}\nprogressWithin: 10s`,
    ),
    1,
    1,
  );
  expect(failure).toMatch(/calls of spins.spins were still running.*limit of events/);
});

const transactions = (library: string, restartEvery: string, workers: number) =>
  searchOf(
    "nightcore-boki",
    { transacts: "{ constantRate: { rate: 10/s } }" },
    `${crashes("nightcore")}\nworkflows: { library: ${library}, restartEvery: ${restartEvery} }\npools: { transacts: ${workers} }`,
  );

test.for(["bokiflow", "beldi"])("on %s, locks are released by the restarter, and only by it", (library) => {
  expect(failuresOf(transactions(library, "10s", 64), 0, 8)).toEqual([]);
  expect(failuresOf(transactions(library, "0s", 64), 0, 8).join()).toContain(
    "of transacts.transacts were still running",
  );
});

test("calls that occupy every worker while they wait for a restarted workflow are reported as such", () => {
  expect(failuresOf(transactions("bokiflow", "10s", 4), 0, 6).join()).toContain(
    "waiting for a worker of transacts",
  );
});

test("a workflow that fails in every execution is reported", () => {
  const [failure] = failuresOf(
    searchOf("nightcore", { poisoned: OPEN }, "workflows: { library: beldi }"),
    0,
    1,
  );
  expect(failure).toContain("every re-execution fails");
});

test("the check changes no measurement, and `run` makes it only on request", () => {
  const resultWith = (more: string) => {
    const { scenario } = searchOf(
      "nightcore",
      { polls: OPEN },
      `faults: [{ from: 500ms, every: 30ms, for: 1ms, crash: any running worker }]\n${more}`,
    );
    return runReplication({ scenario, seed: 1, replication: 0, mode: "checked" });
  };
  const { violations, violationCounts, requestStatuses, ...measured } = resultWith(
    "heal: 1s\nprogressWithin: 2s",
  );
  expect(violationCounts).toEqual({ progress: 1 });
  expect(resultWith("heal: 1s")).toMatchObject({
    violations: [],
    digest: measured.digest,
    operations: measured.operations,
  });
  expect(resultWith("heal: 1s\nprogressWithin: off").violations).toEqual([]);
  expect(resultWith("progressWithin: 2s").warnings).toMatchObject([
    { kind: "uncheckedProgress", text: expect.stringContaining("a fault never ends") },
  ]);
});

test("`heal` ends the default faults", () => {
  const { space, scenario } = searchOf("nightcore", { succeeds: OPEN }, "heal: 400ms");
  expect([space.healNanos, space.mayFail.length > 0]).toEqual([400 * MILLISECOND, true]);
  expect(scenario.remarks).toMatchObject([
    { message: expect.stringContaining("the faults that `fuzz` adds") },
  ]);
});
