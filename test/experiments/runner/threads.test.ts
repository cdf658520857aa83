/** The limits on I/O thread counts and the ZooKeeper session timeout. */

import { describe, expect, test } from "vitest";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const LOG = `name: limits
duration: 1ms
warmup: 0s
cluster: { engines: 3, storages: 3, sequencers: 3, workersPerEngine: 4 }
workload: [{ name: w, arrival: { poisson: { rate: 5k/s } } }]
`;
const RUNTIME = `name: limits
system: nightcore-boki
application: apps/ledger.yaml
duration: 1ms
warmup: 0s
workload: [{ name: w, arrival: { poisson: { rate: 5k/s } }, mix: branch }]
`;

const load = (text: string, setting: string) => loadAny(text, "scenarios/limits.yaml", { set: [setting] });

describe.each([
  [LOG, "boki.engineThreads"],
  [LOG, "boki.storageThreads"],
  [LOG, "boki.sequencerThreads"],
  [LOG, "boki.gatewayThreads"],
  [RUNTIME, "nightcore.engineThreads"],
  [RUNTIME, "nightcore.gatewayThreads"],
])("I/O threads", (text, field) => {
  test(`${field} may be at most 254`, () => {
    const scenario = load(text, `${field}=254`);
    expect(runReplication({ scenario, seed: 1, replication: 0, mode: "fast" }).events).toBeGreaterThan(0);
    expect(() => load(text, `${field}=255`)).toThrow("found 255, but it must be at most 254");
  });
});

test("the ZooKeeper session timeout must leave time for a heartbeat", () => {
  expect(() => load(LOG, "boki.zookeeperSessionTimeout=1us")).toThrow(
    'found "1us", but it must be at least 1ms',
  );
});
