/**
 * Checks Little's law for each of the runtime's queues and running sets: mean occupancy equals arrival rate
 * times mean residence time. Occupancy comes from the roles' counters, and residence times from the calls'
 * events.
 */

import { expect, test } from "vitest";
import { RELEASED } from "../../../models/nightcore/protocol/config.ts";
import type { Observation } from "../../../models/nightcore/protocol/observations.ts";
import { MICROSECOND, MILLISECOND, SECOND } from "../../../sim/units.ts";
import { deploy, mixedApplication } from "./noop.ts";

/** For each table, the integral of its occupancy and the sum of its calls' residence times. */
class Tables {
  readonly held = new Map<string, number>();
  readonly stayed = new Map<string, number>();
  private readonly now = new Map<string, { readonly since: number; readonly count: number }>();

  /** Records a table's occupancy from now on. */
  holds(table: string, count: number, nowNanos: number): void {
    const { since, count: before } = this.now.get(table) ?? { since: nowNanos, count: 0 };
    this.held.set(table, (this.held.get(table) ?? 0) + before * (nowNanos - since));
    this.now.set(table, { since: nowNanos, count });
  }

  leaves(table: string, afterNanos: number): void {
    this.stayed.set(table, (this.stayed.get(table) ?? 0) + afterNanos);
  }
}

test.each([
  ["as designed", {}],
  ["as released", RELEASED],
])("holds for queued and running calls, at the gateway and for each function, %s", (_name, settings) => {
  const tables = new Tables();
  const dispatched = new Map<number, number>();
  const observer = (_at: unknown, observed: unknown, nowNanos: number): void => {
    const seen = observed as Observation;
    switch (seen.kind) {
      case "gatewaySettled":
        tables.holds("gateway running", seen.running, nowNanos);
        tables.holds("gateway waiting", seen.waiting, nowNanos);
        return;
      case "externalDispatched":
        dispatched.set(seen.call, nowNanos);
        tables.leaves("gateway waiting", seen.queueingNanos);
        return;
      case "externalEnded":
        tables.leaves("gateway running", nowNanos - dispatched.get(seen.call)!);
        return;
      case "dispatcherSettled":
        tables.holds(`${seen.fn} running`, seen.running, nowNanos);
        tables.holds(`${seen.fn} waiting`, seen.pending, nowNanos);
        return;
      case "callFinished":
        tables.leaves(`${seen.fn} running`, (seen.finishedMicros - seen.dispatchedMicros) * MICROSECOND);
        tables.leaves(`${seen.fn} waiting`, (seen.dispatchedMicros - seen.receivedMicros) * MICROSECOND);
    }
  };
  const load = { kind: "poisson", rate: 6_000, connections: 64 } as const;
  const { simulation } = deploy(
    mixedApplication(),
    { ...settings, engineThreads: 2, gatewayThreads: 2, maxRunningPerNode: 12 },
    { observer, clients: [{ name: "many", load, stopNanos: 500 * MILLISECOND }] },
  );
  simulation.start();
  simulation.run(6 * SECOND);
  expect([...tables.held.keys()].sort()).toEqual([...tables.stayed.keys()].sort());
  for (const [table, held] of tables.held) {
    // No call is in flight at the end. The engine measures times in whole microseconds.
    const difference = Math.abs(held - tables.stayed.get(table)!);
    expect(difference, table).toBeLessThan(Math.max(0.01 * held, 100 * MICROSECOND));
  }
  for (const table of ["gateway waiting", "gateway running", "0 running", "2 waiting"])
    expect(tables.held.get(table), table).toBeGreaterThan(5 * MILLISECOND);
});
