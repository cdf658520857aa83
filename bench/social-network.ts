/**
 * Measures how much faster than real time the paper's SocialNetwork is simulated, with the mixed workload at
 * 5,000 req/s. Like `bokisim run`, it uses a worker thread, because compiled code is faster on a thread that
 * does not run the type stripper (experiments/runner/start-thread.ts).
 */

import { load } from "../experiments/library.ts";
import { buildReplication } from "../experiments/replication/build.ts";
import { startThread } from "../experiments/runner/start-thread.ts";
import { variantsOf } from "../scenarios/format/variants.ts";
import { SECOND } from "../sim/units.ts";
import type { Options, Row } from "./suite.ts";

const REQUESTS_PER_SECOND = 5_000;

interface Measured {
  readonly events: number;
  readonly requests: number;
  /** CPU time of the simulating thread only, without V8's background compilation and garbage collection. */
  readonly cpuSeconds: number;
}

export async function run(options: Options): Promise<Row[]> {
  const seconds = options.quick ? 6 : 20;
  const pool = startThread<number, Measured>(new URL(import.meta.url));
  const { events, requests, cpuSeconds } = await pool.run(seconds);
  await pool.destroy();
  const expected = REQUESTS_PER_SECOND * seconds;
  return [
    {
      measure: "Nightcore, SocialNetwork mixed, 5,000 requests/s",
      program: "bokisim",
      perSecond: events / cpuSeconds,
      unit: "events",
      compared: `${(seconds / cpuSeconds).toFixed(1)} x real time`,
      check: `${Math.abs(requests / expected - 1) < 0.05 ? "ok" : "WRONG"}: ${requests} requests, expected ${expected}`,
    },
  ];
}

/** Measures from the end of the warm-up, by which time the JIT has compiled the code. */
export default function measureHere(seconds: number): Measured {
  const variants = variantsOf(load("published-socialnetwork-mixed"));
  const { scenario } = variants.find(({ name }) => name === "5,000/s")!;
  const { running } = buildReplication({ scenario, seed: 1, replication: 1, mode: "fast" });
  const { simulation, startUpNanos } = running;
  const completed = () => simulation.recorder.results().find(({ name }) => name === "request")!.count;
  simulation.start();
  simulation.run(startUpNanos + scenario.warmupNanos);
  const before = { events: simulation.events, requests: completed(), cpu: process.threadCpuUsage() };
  simulation.run(simulation.nowNanos + seconds * SECOND);
  const { user, system } = process.threadCpuUsage(before.cpu);
  return {
    events: simulation.events - before.events,
    requests: completed() - before.requests,
    cpuSeconds: (user + system) / 1e6,
  };
}
