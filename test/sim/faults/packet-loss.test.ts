/** Checks packet loss against the arithmetic of TCP's timers, and the guarantees of a byte stream. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { LinkRule, TimedFault } from "../../../sim/faults/fault.ts";
import { installFaults } from "../../../sim/faults/injector.ts";
import type { LinkProfile } from "../../../sim/network/network.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { restoreSimulation, saveSimulation } from "../../../sim/snapshot.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { add, constant, costs, link, logging, logOf, type Note, note, simulate } from "../kit.ts";
import { timed } from "./kit.ts";

const HOUR = 3_600 * SECOND;
const seeded = (numRuns: number) => ({ numRuns, seed: Number(process.env.BOKISIM_SEED ?? 68) });
const seeds = fc.integer({ min: 1, max: 1_000_000 });
const latencies = fc.constantFrom(50_000, MILLISECOND, 20 * MILLISECOND);

interface Send {
  readonly atNanos: number;
  readonly bytes: number;
}

const evenly = (count: number, gapNanos: number, bytes = 100): Send[] =>
  Array.from({ length: count }, (_, i) => ({ atNanos: 10 + i * gapNanos, bytes }));

const during = (atNanos: number, forNanos: number | undefined, rule: LinkRule): TimedFault =>
  timed(atNanos, forNanos, { kind: "link", of: { names: ["source"] }, bothWays: true, rule });

const lossy = (share: number, forNanos?: number): TimedFault =>
  during(0, forNanos, { packetLossShare: share });

/** The process at address 1 sends numbered messages to the one at address 0. */
function build(
  sends: readonly Send[],
  profile: LinkProfile,
  faults: readonly TimedFault[],
  seed = 1,
): Simulation {
  const simulation = simulate({ link: profile, seed });
  const sink = add(
    simulation,
    "sink",
    logging({
      receive: ({ value }, out, _, { log }) => {
        log[log.length - 1] = [out.now, String(value)];
      },
    }),
  );
  const source = logging({
    start: (out) => out.setTimer(0, sends[0]!.atNanos),
    timeout(timer, out) {
      const next = Number(timer) + 1;
      out.send(sink, note("n", timer));
      if (next < sends.length) out.setTimer(next, sends[next]!.atNanos - out.now);
    },
  });
  const sizeBytes = (message: Note): number => sends[message.value as number]!.bytes;
  add(simulation, "source", source, { costs: costs({ sizeBytes }) });
  installFaults(simulation, { timed: faults });
  return simulation;
}

/** Returns the number, the arrival time and the one-way time of each message, in order of arrival. */
function arrivals(...[sends, ...rest]: Parameters<typeof build>) {
  const simulation = build(sends, ...rest);
  simulation.start();
  simulation.run(sends.at(-1)!.atNanos + HOUR);
  return logOf(simulation, 0).map(([atNanos, name]) => ({
    number: Number(name),
    atNanos,
    nanos: atNanos - sends[Number(name)]!.atNanos,
  }));
}

/** Expects a count within 4.5 standard deviations of a binomial's mean. */
function expectShare(count: number, trials: number, share: number): void {
  const deviation = Math.sqrt(trials * share * (1 - share));
  expect(Math.abs(count - trials * share)).toBeLessThanOrEqual(4.5 * deviation + 1);
}

describe("on an idle connection", () => {
  const COUNT = 1_500;

  test("a packet that is lost k times waits for 2^k - 1 timeouts, and k is geometric", () => {
    fc.assert(
      fc.property(
        seeds,
        latencies,
        fc.constantFrom(0.01, 0.1, 0.35),
        fc.boolean(),
        (seed, latency, p, isDelayed) => {
          const faults = [
            lossy(p),
            ...(isDelayed ? [during(0, undefined, { extraLatency: constant(latency) })] : []),
          ];
          const oneWay = isDelayed ? 2 * latency : latency;
          const losses = arrivals(evenly(COUNT, HOUR / 4), link(latency), faults, seed).map(({ nanos }) =>
            Math.log2(1 + (nanos - oneWay) / (200 * MILLISECOND + 2 * oneWay)),
          );
          expect(losses).toHaveLength(COUNT);
          // From the tenth timeout on, the limit of 120 s applies.
          expect(losses.filter((k) => k < 9 && !Number.isInteger(k))).toEqual([]);
          for (const k of [0, 1, 2, 3])
            expectShare(losses.filter((each) => each === k).length, COUNT, p ** k * (1 - p));
        },
      ),
      seeded(12),
    );
  });

  test("a large message is hit more often, and waits for a timeout only if a last packet is lost", () => {
    /** The probability that sending n packets, and then the lost ones, ever loses the last one sent. */
    function timeoutShare(n: number, p: number): number {
      const shares = [0];
      for (let m = 1; m <= n; m++) {
        let [share, exactly] = [p, (1 - p) ** m];
        for (let k = 0; k < m; k++) {
          share += exactly * shares[k]!;
          exactly *= ((m - 1 - k) / (k + 1)) * (p / (1 - p));
        }
        shares.push(share);
      }
      return shares[n]!;
    }
    const sizes = fc.oneof(fc.constantFrom(1_448, 1_449), fc.integer({ min: 1, max: 200_000 }));
    fc.assert(
      fc.property(seeds, sizes, fc.constantFrom(0.002, 0.02, 0.2), (seed, bytes, p) => {
        const packets = Math.ceil(bytes / 1_448);
        const delays = arrivals(evenly(COUNT, HOUR / 4, bytes), link(MILLISECOND), [lossy(p)], seed).map(
          ({ nanos }) => nanos / MILLISECOND - 1,
        );
        expectShare(delays.filter((each) => each === 0).length, COUNT, (1 - p) ** packets);
        expectShare(delays.filter((each) => each >= 200).length, COUNT, timeoutShare(packets, p));
        // Every repair takes whole round trips.
        expect(delays.filter((each) => each % 2 !== 0)).toEqual([]);
      }),
      seeded(15),
    );
  });
});

test("on a busy connection, the next message repairs a loss in one round trip", () => {
  fc.assert(
    fc.property(seeds, fc.integer({ min: 5, max: 50 }), fc.constantFrom(0.01, 0.05), (seed, gap, p) => {
      const sends = evenly(3_000, gap * MILLISECOND);
      const delays = arrivals(sends, link(MILLISECOND), [lossy(p)], seed).map(
        ({ nanos }) => nanos / MILLISECOND - 1,
      );
      // A message that follows an undelayed one is delayed by its own loss only.
      const own = delays.filter((_, i) => delays[i - 1] === 0);
      expectShare(own.filter((each) => each === 0).length, own.length, 1 - p);
      expectShare(own.filter((each) => each === gap + 2).length, own.length, p * (1 - p) ** 2);
    }),
    seeded(8),
  );
});

test("at 100%, everything arrives after the first retransmission that follows the fault", () => {
  fc.assert(
    fc.property(latencies, fc.integer({ min: 1, max: 800_000 }), (latency, millis) => {
      const endNanos = millis * MILLISECOND;
      let retryNanos = 10;
      for (let wait = 200 * MILLISECOND + 2 * latency; retryNanos < endNanos; wait *= 2)
        retryNanos += Math.min(wait, 120 * SECOND);
      const [first, ...rest] = arrivals(evenly(5, Math.floor(endNanos / 5)), link(latency), [
        lossy(1, endNanos),
      ]);
      expect(first!.atNanos).toBe(retryNanos + latency);
      expect(rest.map(({ atNanos }) => atNanos)).toEqual(new Array(4).fill(retryNanos + 3 * latency));
    }),
    seeded(40),
  );
});

describe("under any traffic and any periods of packet loss", () => {
  const traffic = fc
    .array(fc.tuple(fc.constantFrom(0, 1e4, 1e6, 3e7, 5e8), fc.constantFrom(0, 100, 5_000, 1e6)), {
      minLength: 1,
      maxLength: 80,
      size: "max",
    })
    .map((steps): Send[] => {
      let atNanos = 10;
      return steps.map(([gap, bytes]) => {
        atNanos += gap;
        return { atNanos, bytes };
      });
    });
  const profiles = fc
    .tuple(latencies, fc.boolean())
    .map(([mean, pinned]) => link({ kind: "exponential", mean }, { pinned }));
  const periods = fc.array(
    fc
      .tuple(fc.nat(3_000), fc.integer({ min: 1, max: 5_000 }), fc.constantFrom(0, 0.02, 0.3, 0.7, 0.999, 1))
      .map(([at, length, share]) =>
        during(at * MILLISECOND, length * MILLISECOND, { packetLossShare: share }),
      ),
    { minLength: 1, maxLength: 3 },
  );

  test("every message arrives once, in order, and no earlier than without the faults", () => {
    fc.assert(
      fc.property(traffic, profiles, periods, seeds, (sends, profile, faults, seed) => {
        const [got, plain] = [arrivals(sends, profile, faults, seed), arrivals(sends, profile, [], seed)];
        expect(got.map(({ number }) => number)).toEqual(sends.map((_, i) => i));
        expect(got.filter(({ atNanos }, i) => atNanos < plain[i]!.atNanos)).toEqual([]);
      }),
      seeded(200),
    );
  });

  test("a run continues from a snapshot like the uninterrupted run", () => {
    fc.assert(
      fc.property(traffic, profiles, periods, fc.nat(8_000), (sends, profile, faults, millis) => {
        const [original, copy] = [build(sends, profile, faults), build(sends, profile, faults)];
        original.start();
        original.run(millis * MILLISECOND);
        restoreSimulation(copy, saveSimulation(original));
        for (const each of [original, copy]) each.run(HOUR);
        expect(logOf(copy, 0)).toEqual(logOf(original, 0));
        expect(copy.digest.toString()).toBe(original.digest.toString());
      }),
      seeded(60),
    );
  });
});

test("a stalled connection does not hold up the others", () => {
  const got = arrivals(evenly(4, MILLISECOND), link(1_000, { connections: 4 }), [lossy(1, 100)]);
  expect(got.map(({ number }) => number)).toEqual([1, 2, 3, 0]);
});

test("a datagram is lost with any of its packets, and a pipe loses nothing", () => {
  const sends = evenly(2_000, MILLISECOND, 3 * 1_448);
  const datagrams = arrivals(sends, link(5, { connections: 0 }), [lossy(0.1)]);
  expectShare(datagrams.length, 2_000, 0.9 ** 3);
  const piped = arrivals(sends, link(5, { local: true }), [lossy(1)]);
  expect(piped).toHaveLength(2_000);
  expect([...datagrams, ...piped].filter(({ nanos }) => nanos !== 5)).toEqual([]);
});

test("a sender stops retransmitting after 15 attempts, the last at 805 s", () => {
  const got = [800, 810].map((seconds) => arrivals(evenly(1, 1), link(5), [lossy(1, seconds * SECOND)]));
  expect(got.map(({ length }) => length)).toEqual([1, 0]);
});

test.each([
  { kind: "reset", of: { names: ["sink"] } },
  { kind: "crash", of: { names: ["sink"] } },
] as const)("a $kind drops the waiting messages, and the next one does not wait", (fault) => {
  const faults = [lossy(1, 100), timed(MILLISECOND, MILLISECOND, fault)];
  expect(arrivals(evenly(2, 5 * MILLISECOND), link(5), faults)).toMatchObject([{ number: 1, nanos: 5 }]);
});

test("a rule that is removed by hand lets the next retransmission through", () => {
  const simulation = build(evenly(1, 1), link(5), []);
  const [sink, source] = simulation.processes;
  simulation.network.setFault(source!, sink!, { packetLossShare: 1 });
  simulation.start();
  simulation.run(SECOND);
  simulation.network.setFault(source!, sink!, undefined);
  simulation.run(HOUR);
  expect(logOf(simulation, 0)).toEqual([[10 + 7 * (200 * MILLISECOND + 10) + 5, "0"]]);
});
