/**
 * Seeded random runs of CORFU in which sequencers, storage units, managers and clients fail and are
 * partitioned.
 */

import { corfu } from "../../../../models/logs/corfu/corfu.ts";
import type { CorfuMutation } from "../../../../models/logs/corfu/mutations.ts";
import type { Fault, TimedFault } from "../../../../sim/faults/fault.ts";
import { type RandomStream, streamFor } from "../../../../sim/random/streams.ts";
import { MICROSECOND, MILLISECOND } from "../../../../sim/units.ts";
import { runLog } from "../log-run.ts";

/** Timeouts are shorter than in a real deployment, so that much happens in a short run. */
export const QUICK = {
  requestTimeout: 3 * MILLISECOND,
  detection: 3 * MILLISECOND,
  probeEvery: MILLISECOND,
  fillWait: MILLISECOND,
  retryWait: 200 * MICROSECOND,
  agreement: 500 * MICROSECOND,
  operationTimeout: 100 * MILLISECOND,
};
const LOAD_NANOS = 60 * MILLISECOND;

export function randomRun(seed: number, mutation?: CorfuMutation, mode: "fast" | "checked" = "fast") {
  const random = streamFor(seed, "corfu runs");
  const below = (options: number) => random.below(options);
  const [replicas, durable] = [2 + below(2), below(3) > 0];
  const settings = {
    ...QUICK,
    replicas,
    durable,
    chains: 1 + below(3),
    spares: below(3),
    sequencers: 1 + below(2),
    managers: 1 + below(2),
  };
  const gapNanos = [50, 300, 1_000][below(3)]! * MICROSECOND;
  return runLog(corfu, {
    seed,
    mode,
    mutation,
    settings,
    free: below(4) > 0,
    clients: ["a", "b", "c"].map((name) => ({
      name,
      arrival: { kind: "closedLoop", clients: 1, think: { kind: "exponential", mean: gapNanos } },
      mix: { append: 3, read: 3, tail: 1 },
      startNanos: 0,
      stopNanos: LOAD_NANOS,
    })),
    faults: { timed: faults(random, replicas, durable), healAtNanos: LOAD_NANOS },
    untilNanos: LOAD_NANOS + 2 * QUICK.operationTimeout,
  });
}

function faults(random: RandomStream, replicas: number, durable: boolean): TimedFault[] {
  // Data that a unit loses permanently must survive on another. If units recover their data, any number may
  // fail.
  const losesDisks = random.below(2) === 0;
  const storageCrashes = durable && !losesDisks ? 4 : replicas - 1;
  const timed = (fault: Fault, longest: number): TimedFault => ({
    atNanos: MILLISECOND + random.below(LOAD_NANOS - MILLISECOND),
    forNanos: 1 + random.below(longest),
    fault,
  });
  const some = (most: number, one: () => TimedFault) => Array.from({ length: random.below(most + 1) }, one);
  const role = () => ["sequencer", "storage", "client", "manager"][random.below(4)]!;
  const LONG = 20 * MILLISECOND;
  return [
    ...some(storageCrashes, () => {
      const crash = { kind: "crash", of: { role: "storage", count: 1 } } as const;
      const wholeHost = random.below(2) === 0;
      return timed({ ...crash, wholeHost, disk: wholeHost && losesDisks ? "lost" : "kept" }, LONG);
    }),
    ...some(2, () => timed({ kind: "crash", of: { role: "sequencer", count: 1 } }, LONG)),
    ...some(1, () => timed({ kind: "crash", of: { role: "manager", count: 1 } }, LONG)),
    ...some(2, () => timed({ kind: "crash", of: { role: "client", count: 1 } }, MILLISECOND)),
    ...some(2, () => timed({ kind: "pause", of: { role: role(), count: 1 } }, LONG)),
    ...some(2, () =>
      timed(
        {
          kind: "partition",
          shape: "symmetric",
          of: { role: role(), count: 1 },
          from: { role: role(), count: 1 },
        },
        LONG,
      ),
    ),
    ...some(2, () =>
      timed(
        {
          kind: "link",
          of: { role: role(), count: 1 },
          bothWays: true,
          rule: {
            extraLatency: { kind: "exponential", mean: 2 * MILLISECOND },
            reorder: true,
            duplicateShare: 0.2,
            lossShare: [0, 0.1][random.below(2)]!,
          },
        },
        LONG,
      ),
    ),
  ];
}
