/**
 * The published social network under its mix of requests at 5,000 a second: how much faster than real time it is simulated. On a thread of
 * its own, as `bokisim run` does it: compiled code is faster where no type stripper runs beside it (experiments/runner/start-thread.ts).
 */

import { load } from "../experiments/run/library.ts";
import { buildReplication } from "../experiments/run/replication.ts";
import { startThread } from "../experiments/runner/start-thread.ts";
import { variantsOf } from "../scenarios/format/variants.ts";
import { SECOND } from "../sim/units.ts";
import type { Options, Row } from "./suite.ts";

const REQUESTS_PER_SECOND = 5_000;

interface Measured {
  readonly events: number;
  readonly requests: number;
  /** Of the thread; what V8 compiles and collects on others runs beside it. */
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
      check: `${Math.abs(requests / expected - 1) < 0.05 ? "right" : "WRONG"}: ${requests} for ${expected} requests`,
    },
  ];
}

/** From the end of the warm-up on: by then the code is compiled. */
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
