/** Managed concurrency over time: an engine and its worker pools under simulated load. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { pendingCount } from "../../../../models/nightcore/gateway/pending-calls.ts";
import {
  NIGHTCORE_SETTINGS,
  type NightcoreConfig,
  RELEASED,
} from "../../../../models/nightcore/protocol/config.ts";
import { batchMeans, estimate } from "../../../../sim/metrics/statistics.ts";
import type { Distribution } from "../../../../sim/random/distribution.ts";
import { MILLISECOND, SECOND } from "../../../../sim/units.ts";
import { type LoneNode, loneNode, NEVER, perSecond } from "../lone-node.ts";

const READY = 100 * MILLISECOND;

function exponential(mean: number): Distribution {
  return { kind: "exponential", mean };
}

/** The latency of each call, in completion order. */
function latenciesNanos({ simulation }: LoneNode): readonly number[] {
  return simulation.recorder.results().find(({ name }) => name === "call")!.latenciesNanos;
}

/** Mean wait in M/M/c, in service times. */
function erlangWait(servers: number, load: number): number {
  let term = 1;
  let sum = 1;
  for (let k = 1; k < servers; k++) {
    term *= load / k;
    sum += term;
  }
  const last = (term * load) / servers;
  const busy = last / (1 - load / servers);
  const waiting = busy / (sum + busy);
  return waiting / (servers - load);
}

describe("a pool of a fixed size", () => {
  test.each([
    ["as designed", 1, 0.7, {}],
    ["as designed", 4, 3.2, {}],
    ["as released", 4, 3.2, RELEASED],
  ])(
    "%s is an M/M/%d queue: at utilisation %d the mean wait matches Erlang's C formula",
    (_name, servers, load, settings) => {
      const workers = { minWorkers: servers, maxWorkers: servers };
      const node = loneNode({
        functions: [{ ...workers, service: exponential(MILLISECOND) }],
        phases: [{ fromNanos: READY, gap: perSecond(load * 1_000) }],
        settings,
        seed: 2,
      });
      node.simulation.run((servers === 1 ? 250 : 120) * SECOND);
      const sojourn = latenciesNanos(node)
        .slice(2_000)
        .map((latency) => latency / MILLISECOND);
      const { mean, high } = estimate(batchMeans(sojourn, 32));
      // A 99% confidence interval, using Student's t with 31 degrees of freedom.
      const halfWidth = ((high! - mean) * 2.744) / 2.04;
      const expected = 1 + erlangWait(servers, load);
      expect(Math.abs(mean - expected), `${mean} +- ${halfWidth}, expected ${expected}`).toBeLessThan(
        halfWidth,
      );
      expect(halfWidth / mean).toBeLessThan(0.05);
    },
  );
});

describe("after a load step", () => {
  /** 700, then 1,000, then 6,000 calls/s of 1.5 ms each. */
  function step(settings: Partial<NightcoreConfig>): LoneNode {
    const node = loneNode({
      functions: [{ minWorkers: 4, maxWorkers: 40, service: exponential(1.5 * MILLISECOND) }],
      phases: [
        { fromNanos: READY, gap: perSecond(700) },
        { fromNanos: 5 * SECOND, gap: perSecond(1_000) },
        { fromNanos: 10 * SECOND, gap: perSecond(6_000) },
      ],
      settings,
      observe: ["workerRequested"],
    });
    node.simulation.run(20 * SECOND);
    return node;
  }

  test("the released throttle freezes the pool, and the intended one lets it grow once per interval", () => {
    const [shipped, intended] = (["shipped", "intended"] as const).map((growthThrottle) =>
      step({ ...RELEASED, growthThrottle }),
    ) as [LoneNode, LoneNode];
    const [frozen, grown] = [shipped, intended].map((node) => node.engine().dispatchers[0]!);
    expect(frozen!.workers).toBeLessThan(9);
    expect(pendingCount(frozen!.pending)).toBeGreaterThan(5_000);
    expect(grown!.workers).toBeGreaterThan(12);
    expect(pendingCount(grown!.pending)).toBeLessThan(200);
  });

  test.each(NIGHTCORE_SETTINGS.growthThrottle.words)(
    "the gaps between worker requests follow the throttle: %s",
    (growthThrottle) => {
      // The load step hits a pool that has never grown before.
      const node = loneNode({
        functions: [{ minWorkers: 2, maxWorkers: 40, service: exponential(5 * MILLISECOND) }],
        phases: [
          { fromNanos: READY, gap: perSecond(100) },
          { fromNanos: 4 * SECOND, gap: perSecond(3_000) },
        ],
        settings: { ...RELEASED, growthThrottle, rateExponent: 0.5 },
      });
      const demands: number[] = [];
      const dispatcher = () => node.engine().dispatchers[0]!;
      for (let at = READY; at < 8 * SECOND; at += MILLISECOND) {
        node.simulation.run(at);
        const { lastGrowthNanos } = dispatcher();
        if (lastGrowthNanos >= 0 && lastGrowthNanos !== demands.at(-1)) demands.push(lastGrowthNanos);
      }
      const gaps = demands.slice(1).map((at, i) => at - demands[i]!);
      expect(gaps.length).toBeGreaterThan(2);
      if (growthThrottle === "intended") expect(Math.min(...gaps)).toBeGreaterThanOrEqual(200 * MILLISECOND);
      if (growthThrottle === "shipped") expect(Math.max(...gaps)).toBeLessThanOrEqual(200 * MILLISECOND);
      if (growthThrottle === "none") expect(Math.min(...gaps)).toBeLessThan(200 * MILLISECOND);
    },
  );
});

describe("a function without minWorkers", () => {
  /** 20 evenly spaced calls/s of 5 ms each, so the mean concurrency is 0.1. */
  function quiet(settings: Partial<NightcoreConfig>): LoneNode {
    const node = loneNode({
      functions: [{ service: { kind: "constant", value: 5 * MILLISECOND } }],
      phases: [{ fromNanos: READY, gap: { kind: "constant", value: 50 * MILLISECOND } }],
      settings,
    });
    node.simulation.run(600 * SECOND);
    return node;
  }

  test("strands its calls as released: the limit rounds to 0 with four workers idle", () => {
    const node = quiet(RELEASED);
    const { idle, running, pending } = node.engine().dispatchers[0]!;
    expect([idle.length, running]).toEqual([4, 0]);
    // 129 arrivals give 128 gaps, after which no call runs.
    expect(latenciesNanos(node)).toHaveLength(128);
    expect(pendingCount(pending)).toBe(11_871);
  });

  test("serves all calls if the limit is at least 1", () => {
    const node = quiet({ ...RELEASED, limitAtLeastOne: true });
    expect(latenciesNanos(node)).toHaveLength(11_998);
  });
});

test("evenly spaced calls build up a queue if the limit is rounded to nearest, but not if it is rounded up", () => {
  const runs = [
    [2_400, "nearest"],
    [2_600, "nearest"],
    [2_400, "up"],
  ] as const;
  const [needed, over, up] = runs.map(([serviceMicros, limitRounding]) => {
    const node = loneNode({
      functions: [
        { minWorkers: 1, maxWorkers: 20, service: { kind: "constant", value: serviceMicros * 1_000 } },
      ],
      phases: [{ fromNanos: READY, gap: { kind: "constant", value: MILLISECOND } }],
      settings: { limitRounding },
    });
    node.simulation.run(20 * SECOND);
    return node.engine().dispatchers[0]!;
  });
  // A mean concurrency of 2.4 gives a limit of 2. One of 2.6 gives 3, once there are three workers.
  expect(pendingCount(needed!.pending)).toBeGreaterThan(3_000);
  expect(pendingCount(over!.pending)).toBe(0);
  expect(pendingCount(up!.pending)).toBe(0);
});

describe("the order of calls", () => {
  /** A low load, then a step up and down again. The limit follows slowly. */
  function steps(settings: Partial<NightcoreConfig>) {
    const node = loneNode({
      functions: [{ minWorkers: 1, maxWorkers: 20, service: exponential(2 * MILLISECOND) }],
      phases: [
        { fromNanos: READY, gap: perSecond(200) },
        { fromNanos: 5 * SECOND, gap: perSecond(4_000) },
        { fromNanos: 10 * SECOND, gap: perSecond(200) },
        { fromNanos: 13 * SECOND, gap: perSecond(4_000) },
        { fromNanos: 16 * SECOND, gap: NEVER },
      ],
      settings: { rateExponent: 0, ...settings },
      observe: ["callDispatched", "dispatcherSettled"],
    });
    node.simulation.run(20 * SECOND);
    let [overtakes, idleBesideQueue, latest] = [0, 0, 0];
    for (const each of node.observed) {
      if (each.kind === "callDispatched") {
        if (each.call < latest) overtakes++;
        latest = Math.max(latest, each.call);
      }
      if (each.kind === "dispatcherSettled" && each.pending > 0 && each.idle > 0 && each.running < each.limit)
        idleBesideQueue++;
    }
    return { overtakes, idleBesideQueue };
  }

  test("is FIFO as designed, and no worker is idle while the limit would let a queued call run", () => {
    expect(steps({})).toEqual({ overtakes: 0, idleBesideQueue: 0 });
  });

  test("as released, new calls overtake queued ones, and workers stay idle while calls are queued", () => {
    const { overtakes, idleBesideQueue } = steps(RELEASED);
    expect(overtakes).toBeGreaterThan(0);
    expect(idleBesideQueue).toBeGreaterThan(0);
    // Idle workers cause the overtaking, and each setting fixes its own part.
    expect(steps({ ...RELEASED, fifo: true }).overtakes).toBe(0);
    expect(steps({ ...RELEASED, limitOnDrain: true }).idleBesideQueue).toBe(0);
  });
});

test("an oversized pool shrinks to twice the concurrency hint, but not below its minimum", () => {
  for (const [minWorkers, least] of [
    // The mean concurrency is slightly above 2, which rounds up to 3.
    [1, 6],
    [7, 7],
  ] as const) {
    const node = loneNode({
      functions: [{ minWorkers, maxWorkers: 40, service: { kind: "constant", value: 2 * MILLISECOND } }],
      phases: [
        { fromNanos: READY, gap: { kind: "constant", value: SECOND / 8_000 } },
        { fromNanos: 3 * SECOND, gap: { kind: "constant", value: SECOND / 1_000 } },
      ],
    });
    node.simulation.run(3 * SECOND);
    expect(node.engine().dispatchers[0]!.workers).toBeGreaterThan(10);
    node.simulation.run(14 * SECOND);
    expect(node.engine().dispatchers[0]!.workers).toBe(least);
  }
});

test("a pool that grows regardless of the concurrency hint keeps its workers between bursts", () => {
  const burst: Distribution = { kind: "constant", value: SECOND / 8_000 };
  const lull: Distribution = { kind: "constant", value: SECOND / 1_000 };
  const node = loneNode({
    functions: [{ minWorkers: 1, maxWorkers: 40, service: { kind: "constant", value: 2 * MILLISECOND } }],
    phases: [
      { fromNanos: READY, gap: burst },
      { fromNanos: SECOND, gap: lull },
      { fromNanos: 6 * SECOND, gap: burst },
    ],
    settings: { alwaysGrow: true, concurrencyLimiter: false, growthThrottle: "none" },
  });
  node.simulation.run(2 * SECOND);
  const { workers } = node.engine().dispatchers[0]!;
  node.simulation.run(6 * SECOND);
  expect(node.engine().dispatchers[0]!.workers).toBe(workers);

  // No call of the second burst waits for a launch.
  const before = latenciesNanos(node).length;
  node.simulation.run(6 * SECOND + 200 * MILLISECOND);
  expect(Math.max(...latenciesNanos(node).slice(before))).toBeLessThan(2.1 * MILLISECOND);
});

test("checked mode gives the same run as fast mode, also with pools that crash", () => {
  fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 1_000 }),
      fc.boolean(),
      fc.array(fc.tuple(fc.integer({ min: 120, max: 900 }), fc.nat(2)), { maxLength: 3 }),
      (seed, released, crashes) => {
        const [fast, checked] = (["fast", "checked"] as const).map((mode) => {
          const node = loneNode({
            functions: [
              { minWorkers: 2, maxWorkers: 6, service: exponential(2 * MILLISECOND), calls: [1, 2] },
              { service: exponential(MILLISECOND), calls: [2] },
              { minWorkers: 1, maxWorkers: 2, service: exponential(MILLISECOND) },
            ],
            phases: [{ fromNanos: READY, gap: perSecond(600) }],
            settings: { ...(released ? RELEASED : {}), averageSamplesMin: 16, averageWeight: 0.1 },
            mode,
            seed,
            latency: exponential(20_000),
          });
          const { simulation, pools } = node;
          let at = 0;
          for (const [afterMillis, which] of crashes) {
            at += afterMillis * MILLISECOND;
            simulation.run(at);
            if (!simulation.isUp(pools[which]!)) continue;
            simulation.crash(pools[which]!);
            simulation.run((at += MILLISECOND));
            simulation.boot(pools[which]!);
          }
          simulation.run(SECOND);
          return { digest: simulation.digest.toString(), state: node.engine() };
        }) as [{ digest: string; state: unknown }, { digest: string; state: unknown }];
        expect(checked.digest).toBe(fast.digest);
        expect(checked.state).toEqual(fast.state);
      },
    ),
    { numRuns: 8, seed: 5 },
  );
});
