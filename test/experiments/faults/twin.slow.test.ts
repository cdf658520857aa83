/**
 * A fault's cost is measured against the same run without faults, so the two runs must differ in nothing else.
 * The oracle is the scenario without its `faults` field.
 */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { twinOf } from "../../../experiments/faults/twin.ts";
import { startReplication } from "../../../experiments/replication/replication.ts";
import { BASELINES } from "../../../models/baselines/role-selectors.ts";
import { BUILT_IN } from "../../../models/built-in.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { RUNTIMES } from "../../../scenarios/systems/runtime/scenario.ts";

type Fields = Record<string, unknown>;
const LENGTH_MILLIS = 500;
const between = (min: number, max: number): fc.Arbitrary<number> => fc.integer({ min, max });

const arrivals = fc.oneof(
  between(50, 300).map((rate) => ({ poisson: { rate: `${rate}/s` } })),
  between(1, 4).map((clients) => ({ closedLoop: { clients, think: "exponential 8ms" } })),
);

const applications = fc
  .record({
    language: fc.constantFrom("go", "cpp", "node"),
    resources: fc.constantFrom({}, { replicas: 3 }, { workers: 2, queueLimit: 1 }, { cores: 0.5 }),
    policy: fc.constantFrom({}, { timeout: "20ms", retry: { backoff: "2ms", jitter: "50%" } }),
    hasWebServers: fc.boolean(),
  })
  .map(({ language, resources, policy, hasWebServers }) => ({
    name: "app",
    stores: { cache: { kind: "redis" } },
    functions: {
      front: {
        language,
        methods: { Do: { steps: [{ call: { to: "back.Do", ...policy } }, { callAsync: "back.Do" }] } },
      },
      back: {
        language,
        errorRate: "5%",
        ...resources,
        methods: {
          Do: { steps: [{ cpu: "exponential 600us" }, { store: { to: "cache", command: "get" } }] },
        },
      },
    },
    requests: { do: hasWebServers ? { web: [{ call: "front.Do" }] } : { call: "front.Do" } },
  }));

/** Generates the fields that describe a system's deployment. */
function deploymentsOf(system: string): fc.Arbitrary<Fields> {
  if (system === "boki")
    return fc.record({ cluster: fc.record({ engines: between(1, 3), workersPerEngine: fc.constant(8) }) });
  if (!RUNTIMES.some((each) => each === system)) return fc.constant({});
  return fc.record({
    application: applications,
    cluster: fc.record({ nodes: between(2, 3), coresPerNode: between(2, 4) }),
    healthCheck: fc.record({ detectionTime: fc.constantFrom("20ms", "150ms") }),
  });
}

function load({ application, ...fields }: Fields): AnyScenario {
  const text = JSON.stringify({ ...fields, ...(application !== undefined && { application: "app.yaml" }) });
  return loadAny(text, "twin.yaml", { set: [], applications: { "app.yaml": JSON.stringify(application) } });
}

/** Runs a scenario, and lists every beginning and end of an operation with the time of its step. */
function observe(scenario: AnyScenario, seed: number, stopsAtFault = false) {
  const events: { readonly millis: number; readonly text: string }[] = [];
  const started = startReplication({ scenario, seed, replication: 0, mode: "fast" }, undefined, (running) => {
    const { simulation, startUpNanos } = running;
    const { recorder } = simulation;
    const note = (...facts: unknown[]): void => {
      events.push({ millis: (simulation.nowNanos - startUpNanos) / 1e6, text: facts.join(" ") });
    };
    const [begin, complete] = [recorder.begin.bind(recorder), recorder.complete.bind(recorder)];
    recorder.begin = (...args) => {
      note("begin", ...args.slice(0, 3));
      return begin(...args);
    };
    recorder.complete = (...args) => {
      note("complete", ...args.slice(0, 3));
      complete(...args);
    };
  });
  for (let millis = 1; millis <= LENGTH_MILLIS && !(stopsAtFault && started.periods.length > 0); millis++)
    started.advance(millis * 1e6);
  const { simulation } = started.running;
  const targets = simulation.processes.filter(
    ({ role, isLazy }) => role !== "client" && role !== "zookeeper" && !isLazy,
  );
  return {
    events,
    messages: simulation.messageCounts(),
    targets: targets.map(({ name }) => name),
    withDisks: targets.filter(({ host }) => host.disk !== undefined).map(({ name }) => name),
    firstFaultMillis: ((started.periods[0]?.fromNanos ?? Infinity) - started.running.startUpNanos) / 1e6,
  };
}

type FaultOf = (of: string, withDisk: string | undefined) => Fields;
type Targets = Pick<ReturnType<typeof observe>, "targets" | "withDisks">;

/** Each of these takes the same path through the simulator as a real fault, but has no strength. */
const HARMLESS: readonly FaultOf[] = [
  (of) => ({ loss: { of, share: "0%", bothWays: "on" } }),
  (of) => ({ packetLoss: { of, share: "0%" } }),
  (of) => ({ duplicate: { of, share: "0%" } }),
  (of) => ({ corrupt: { of, share: "0%" } }),
  (of) => ({ delay: { of, by: "0ms", bothWays: "on" } }),
  (of) => ({ bandwidth: { of, slow: "1x" } }),
  (of) => ({ slowCpu: { of, factor: "1x" } }),
  (of) => ({ clock: { of, offset: "0ms" } }),
  (_, withDisk) => ({ disk: { of: withDisk, slow: "1x" } }),
];

const HARMFUL: readonly FaultOf[] = [
  // A scenario cannot crash the perfect log or store under a library.
  (of) => ({ crash: of === "log-1" || of === "store-1" ? "client-users" : of }),
  (of) => ({ pause: of }),
  (of) => ({ partition: of }),
  (of) => ({ loss: { of, share: "30%" } }),
  (of) => ({ packetLoss: { of, share: "30%" } }),
  (of) => ({ delay: { of, by: "exponential 20ms" } }),
  (of) => ({ reorder: of }),
  (of) => ({ slowCpu: { of, factor: "20x" } }),
  (of) => ({ clock: { of, offset: "30ms" } }),
  (_, withDisk) => ({ disk: { of: withDisk, slow: "20x" } }),
];

const timings = (fromMillis: number): fc.Arbitrary<Fields> =>
  between(fromMillis, 350).chain((at) =>
    fc.constantFrom(
      { at: `${at}ms` },
      { at: `${at}ms`, for: "60ms" },
      { from: `${at}ms`, every: "exponential 30ms", for: "10ms" },
    ),
  );

/** Generates one fault of each kind, because a run with many faults tests as much as many runs with one. */
const plansOf = (kinds: readonly FaultOf[], fromMillis: number) =>
  fc
    .tuple(
      ...kinds.map((faultOf) =>
        fc.record({ faultOf: fc.constant(faultOf), target: fc.nat(), timing: timings(fromMillis) }),
      ),
    )
    .map(
      (faults) =>
        ({ targets, withDisks }: Targets) =>
          faults
            .map(({ faultOf, target, timing }) => ({
              ...timing,
              ...faultOf(targets[target % targets.length]!, withDisks[target % withDisks.length]),
            }))
            .filter((fault) => withDisks.length > 0 || !("disk" in fault)),
    );

describe.each(BUILT_IN.map(({ name }) => name))("on %s", (system) => {
  test("a run differs from its twin only through the effects of its faults", () => {
    const scenarios = fc.record({
      deployment: deploymentsOf(system),
      arrival: arrivals,
      warmupMillis: fc.constantFrom(0, 50),
      // A twin runs without invariant checks.
      check: BASELINES.some((each) => each === system) ? fc.constant(false) : fc.boolean(),
      seed: between(1, 1_000),
    });
    fc.assert(
      fc.property(
        scenarios,
        plansOf(HARMLESS, 0),
        plansOf(HARMFUL, 150),
        ({ deployment, arrival, warmupMillis, check, seed }, harmlessPlan, harmfulPlan) => {
          const fields = {
            name: "twin",
            system,
            check,
            ...deployment,
            warmup: `${warmupMillis}ms`,
            duration: `${LENGTH_MILLIS - warmupMillis}ms`,
            workload: [{ name: "users", arrival }],
          };
          const plain = observe(load(fields), seed);
          expect(plain.events.length).toBeGreaterThan(0);

          const harmless = observe(load({ ...fields, faults: harmlessPlan(plain) }), seed);
          expect(harmless.firstFaultMillis).toBeLessThan(LENGTH_MILLIS);
          expect(harmless.events).toEqual(plain.events);
          expect(harmless.messages).toEqual(plain.messages);

          const scenario = load({ ...fields, faults: harmfulPlan(plain) });
          // These faults may exceed what the system tolerates, so the run ends with the first one.
          const harmful = observe(scenario, seed, true);
          const untilFault = ({ events }: typeof plain) =>
            events.filter(({ millis }) => millis < harmful.firstFaultMillis);
          expect(untilFault(harmful)).toEqual(untilFault(plain));
          expect(observe(twinOf(scenario), seed).events).toEqual(plain.events);
        },
      ),
      { numRuns: 4, endOnFailure: true },
    );
  });
});
