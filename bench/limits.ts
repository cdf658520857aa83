/**
 * Measures the upper bound that the kernel puts on simulation speed. Each run is compared with a replay from
 * a tape (tape.ts), which has the same digest but runs no model code. Each subject runs in a separate
 * process, so that they do not share JIT state.
 */

import { spawnSync } from "node:child_process";
import { load } from "../experiments/library.ts";
import { buildReplication } from "../experiments/replication/build.ts";
import { START_UP_NANOS } from "../models/boki/deployment/cluster.ts";
import { CLUSTER_DEFAULTS } from "../models/boki/protocol/config.ts";
import { variantsOf } from "../scenarios/format/variants.ts";
import { median } from "../sim/metrics/sum.ts";
import type { Simulation } from "../sim/simulation.ts";
import { MILLISECOND, type Nanos, SECOND } from "../sim/units.ts";
import { deploy, PUBLISHED, producers } from "./boki.ts";
import { deployClusters, WARM_NANOS } from "./nodes.ts";
import { cpuSecondsOf, type Options, type Row } from "./suite.ts";
import { Tape } from "./tape.ts";

/** A simulation that has not started yet, and the interval to measure. */
interface Subject {
  readonly simulation: Simulation;
  readonly fromNanos: Nanos;
  readonly lengthNanos: Nanos;
}

const SUBJECTS: Readonly<Record<string, () => Subject>> = {
  quickstart: () => ofScenario("quickstart", 1_500 * MILLISECOND),
  "SocialNetwork mixed, 5,000 requests/s": () =>
    ofScenario("published-socialnetwork-mixed", 3 * SECOND, "5,000/s"),
  "1,000,000 appends/s": millionAppends,
  "1 x 10 nodes": () => ofClusters(1, 3 * SECOND),
  "100 x 10 nodes": () => ofClusters(100, 30 * MILLISECOND),
};

function ofScenario(name: string, lengthNanos: Nanos, variant?: string): Subject {
  const { scenario } = variantsOf(load(name)).find((each) => variant === undefined || each.name === variant)!;
  const { running } = buildReplication({ scenario, seed: 1, replication: 1, mode: "fast" });
  return {
    simulation: running.simulation,
    fromNanos: running.startUpNanos + scenario.warmupNanos,
    lengthNanos,
  };
}

function ofClusters(clusters: number, lengthNanos: Nanos): Subject {
  const { simulation } = deployClusters({ clusters, nodesEach: 10 });
  return { simulation, fromNanos: START_UP_NANOS + WARM_NANOS, lengthNanos };
}

/** 16 storage nodes with 8 threads each, and 4 physical logs. */
function millionAppends(): Subject {
  const { simulation } = deploy(
    {
      boki: { ...PUBLISHED, indexReplicas: 3, physicalLogs: 4, storageThreads: 8 },
      cluster: { ...CLUSTER_DEFAULTS, engines: 64, storages: 16, sequencers: 4, coresPerHost: 16 },
    },
    { ...producers(4_000, 4 * MILLISECOND), logBooks: { count: 64, zipfExponent: 0 } },
  );
  return { simulation, fromNanos: START_UP_NANOS + 40 * MILLISECOND, lengthNanos: 50 * MILLISECOND };
}

interface Measured {
  readonly events: number;
  readonly lengthNanos: Nanos;
  readonly cpuSeconds: number;
  readonly digest: string;
}

export async function run(options: Options): Promise<Row[]> {
  return Object.keys(SUBJECTS).flatMap((measure) => {
    const parameters = [import.meta.filename, measure, options.quick ? "1" : "5"];
    const { stdout, stderr, status } = spawnSync(process.execPath, parameters, { encoding: "utf8" });
    if (status !== 0) throw new Error(`${measure}: ${stderr}`);
    const both = JSON.parse(stdout) as [Measured, Measured];
    return both.map(({ events, lengthNanos, cpuSeconds, digest }, i) => ({
      measure,
      program: i === 0 ? "bokisim" : "without models",
      perSecond: events / cpuSeconds,
      unit: "events",
      compared: `${((cpuSeconds * SECOND) / lengthNanos).toPrecision(3)} CPU s per simulated second`,
      check: `${digest === both[0].digest ? "ok" : "WRONG"}: digest ${digest}`,
    }));
  });
}

/** Alternates runs with and without the models. The first pair is a warm-up. */
function measureHere(build: () => Subject, rounds: number): Measured[] {
  const tape = new Tape();
  const timed = (prepare: (simulation: Simulation) => void): Measured => {
    const { simulation, fromNanos, lengthNanos } = build();
    prepare(simulation);
    simulation.start();
    simulation.run(fromNanos);
    const before = simulation.events;
    const cpuSeconds = cpuSecondsOf(() => simulation.run(fromNanos + lengthNanos));
    return { events: simulation.events - before, lengthNanos, cpuSeconds, digest: String(simulation.digest) };
  };
  // Run once before recording, so that the JIT optimises the models for the kernel's effects and not for the
  // tape's proxy.
  timed(() => {});
  timed((simulation) => tape.record(simulation));
  const pairs = Array.from({ length: rounds + 1 }, () => [
    timed(() => {}),
    timed((simulation) => tape.play(simulation)),
  ]).slice(1);
  return pairs[0]!.map((first, i) => ({
    ...first,
    cpuSeconds: median(pairs.map((pair) => pair[i]!.cpuSeconds)),
  }));
}

if (process.argv[1] === import.meta.filename) {
  const [name, rounds] = process.argv.slice(2);
  console.log(JSON.stringify(measureHere(SUBJECTS[name!]!, Number(rounds))));
}
