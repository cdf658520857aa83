/** Runs a replication's twin: the same seed without the faults, as the baseline for their impact. */

import type { Nanos } from "../../sim/units.ts";
import { awaitedIn, killedIn } from "../faults/pending-operations.ts";
import { type Timeline, timelinesOf } from "../faults/timeline.ts";
import { twinOf } from "../faults/twin.ts";
import { buildReplication, type Replication } from "./build.ts";
import { seriesOf } from "./series.ts";
import type { ReplicationSpec } from "./spec.ts";
import { stationRows } from "./station-rows.ts";
import { isWorthSharing, type TwinRun } from "./twin-run.ts";
import { utilisationsOf } from "./utilisations.ts";

export interface TwinRunner {
  /** Runs the twin until a simulation time. The first call builds it, and later calls continue that run. */
  runUntil(untilNanos: Nanos): Replication;
  /** Returns the twin's timelines up to a simulation time, for a run that is still in progress. */
  timelinesUntil(untilNanos: Nanos): readonly Timeline[];
  /** Returns the whole twin of a run that ended at a simulation time, from the cache if it has it. */
  finish(untilNanos: Nanos): TwinRun;
  /** Returns the twin that the cache should store, if there is one. */
  toShare(): TwinRun | undefined;
}

export function twinRunner({ scenario, seed, replication, sharedTwin }: ReplicationSpec): TwinRunner {
  let twin: Replication | undefined;
  let latest = sharedTwin?.known;

  function runUntil(untilNanos: Nanos): Replication {
    if (twin === undefined) {
      twin = buildReplication({ scenario: twinOf(scenario), seed, replication, mode: "fast" }, true);
      twin.running.simulation.start();
    }
    twin.running.simulation.run(untilNanos);
    return twin;
  }

  const timelinesUntil = (untilNanos: Nanos): Timeline[] => timelinesSoFar(runUntil(untilNanos));

  function finish(untilNanos: Nanos): TwinRun {
    if (latest?.untilNanos === untilNanos) return latest;
    const ended = runUntil(untilNanos);
    const { running, intervalNanos } = ended;
    const rows = stationRows(running, untilNanos - running.startUpNanos - scenario.warmupNanos);
    const utilisations = utilisationsOf(rows, seriesOf(running, intervalNanos, [], new Map()));
    latest = { untilNanos, timelines: timelinesSoFar(ended), utilisations };
    return latest;
  }

  function toShare(): TwinRun | undefined {
    const simulated = sharedTwin && latest !== sharedTwin.known ? latest : undefined;
    return simulated && isWorthSharing(simulated) ? simulated : undefined;
  }

  return { runUntil, timelinesUntil, finish, toShare };
}

function timelinesSoFar({ running, periods }: Replication): Timeline[] {
  return timelinesOf(running, awaitedIn(running), killedIn(running, periods));
}
