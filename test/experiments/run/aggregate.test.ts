import { expect, test } from "vitest";
import type { ReplicationResult } from "../../../experiments/replication/replication-result.ts";
import { stationResults } from "../../../experiments/run/aggregate.ts";

const idle = { utilisation: 0, queueLength: 0, queueLengthMax: 0, waitMeanNanos: 0, jobsPerSecond: 0 };

/** A replication with only the fields that this test needs. */
const replicationWith = (stations: number, utilisation: number) =>
  ({
    stations: Array.from({ length: stations }, (_, i) => ({
      station: `storage-${i}/io`,
      role: "storage",
      kind: "threads",
      servers: 1,
      ...idle,
      utilisation,
    })),
  }) as unknown as ReplicationResult;

test("60,000 stations are aggregated over replications", () => {
  const results = stationResults([replicationWith(60_000, 0.25), replicationWith(60_000, 0.75)]);
  expect(results).toHaveLength(60_000);
  expect(results.at(-1)).toMatchObject({ station: "storage-59999/io", utilisation: { mean: 0.5 } });
});
