/** A storage node spends CPU time on ordering the records that it stores, not on all records of a cut. */

import { expect, test } from "vitest";
import { simulate } from "../../../../api/index.ts";

const ORDER_SECONDS = 50e-6;

/** CPU seconds of all storage nodes' I/O threads, for each append. */
async function storageSecondsPerAppend(storages: number, orderRecord: string): Promise<number> {
  const text = `
name: ordering-cost
warmup: 20ms
duration: 100ms
cluster: { engines: 12, storages: ${storages}, sequencers: 3, siblingSlowdown: 1, neighbourNoise: 0 }
boki: { userlogReplicas: 3 }
costs: { orderRecord: ${orderRecord} }
workload: [{ name: writers, arrival: { poisson: { rate: 2400/s } }, mix: { append: 100% } }]`;
  const [{ stations, operations }] = (await simulate({ text, file: "ordering-cost.yaml" }, { jobs: 1 }))
    .variants;
  const busy = stations
    .filter(({ station }) => /^storage-\d+\/io$/.test(station))
    .reduce((sum, { utilisation, servers }) => sum + utilisation.mean * servers, 0);
  return busy / operations.find(({ operation }) => operation === "append")!.throughputPerSecond.mean;
}

test.each([3, 12])(
  "with %i storage nodes, only a record's three replicas pay for ordering it",
  async (storages) => {
    const extra =
      (await storageSecondsPerAppend(storages, "50us")) - (await storageSecondsPerAppend(storages, "1ns"));
    expect(extra / ORDER_SECONDS).toBeGreaterThan(2.3);
    expect(extra / ORDER_SECONDS).toBeLessThan(3.7);
  },
);
