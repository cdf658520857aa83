import { expect, test } from "vitest";
import {
  createDeployments,
  type Deployment,
  START_UP_NANOS,
} from "../../../models/boki/deployment/cluster.ts";
import { BOKI_DEFAULTS, CLUSTER_DEFAULTS, NETWORK_DEFAULTS } from "../../../models/boki/protocol/config.ts";
import type { StorageState } from "../../../models/boki/storage/state.ts";
import type { WorkloadConfig } from "../../../models/boki/workload/config.ts";
import { DISK_DEFAULTS } from "../../../models/system/constants/hardware.ts";
import { stateDifference } from "../../../sim/structures/compare.ts";
import { MILLISECOND } from "../../../sim/units.ts";

const WORKLOAD: WorkloadConfig = {
  name: "producers",
  // An append takes about 1 ms, and a client that falls behind skips one.
  arrival: { kind: "paced", clients: 4, intervalNanos: 2 * MILLISECOND },
  mix: { append: 1 },
  logBooks: { count: 2, zipfExponent: 0 },
  tags: { count: 10, zipfExponent: 0 },
  tagsPerRecord: 1,
  recordBytes: { kind: "constant", value: 1_024 },
  auxBytes: { kind: "constant", value: 64 },
  readPosition: { kind: "recent", records: 100 },
  keepRecords: 100,
  nestedShare: 0,
  startNanos: 0,
};

/** Runs several deployments with an append workload in one simulation. */
function deployments(prefixes: readonly string[]): readonly Deployment[] {
  const all = createDeployments(
    {
      seed: 1,
      mode: "fast",
      cluster: { ...CLUSTER_DEFAULTS, engines: 4, workersPerEngine: 2 },
      boki: { ...BOKI_DEFAULTS, indexReplicas: 3 },
      network: NETWORK_DEFAULTS,
      disk: DISK_DEFAULTS,
      costs: {},
      workloads: [WORKLOAD],
      mutation: 0,
    },
    prefixes,
  );
  const { simulation } = all[0]!;
  simulation.start();
  simulation.run(START_UP_NANOS + 30 * MILLISECOND);
  return all;
}

function logsOf({ simulation, storages }: Deployment): unknown[] {
  return storages.map((storage) => [...(simulation.stateOf(storage) as StorageState).logs.values()]);
}

test("a deployment behaves the same alongside another as it does alone", () => {
  const [alone] = deployments(["one/"]);
  const [first, second] = deployments(["one/", "two/"]);
  expect(logsOf(alone!).flat()).not.toEqual([]);
  expect(stateDifference(logsOf(first!), logsOf(alone!))).toBeUndefined();
  expect(first!.simulation).toBe(second!.simulation);
});

test("deployments use separate random streams, and their clients share one set of measurements", () => {
  const [first, second] = deployments(["one/", "two/"]);
  const [alone] = deployments(["one/"]);
  expect(stateDifference(logsOf(second!), logsOf(first!))).toBeDefined();
  const appended = ({ simulation }: Deployment) =>
    simulation.recorder.results().find(({ name }) => name === "append")!.count;
  expect(appended(first!)).toBeGreaterThan(1.9 * appended(alone!));
});

test("all names begin with the deployment's prefix", () => {
  const [first, second] = deployments(["one/", "two/"]);
  const { processes, hosts } = first!.simulation;
  const own = second!.zooKeeper;
  for (const [address, { name }] of processes.entries())
    expect(name).toMatch(address < own ? /^one\// : /^two\//);
  expect(hosts.every(({ name }) => /^(one|two)\//.test(name))).toBe(true);
});
