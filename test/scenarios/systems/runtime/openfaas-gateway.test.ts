/** The fitted settings of the OpenFaaS gateway. */

import { expect, test } from "vitest";
import { simulate } from "../../../../api/index.ts";
import { summaryOf } from "../../../../reports/documents/run/summary.ts";

const noop = (...set) =>
  simulate(
    {
      file: "scenarios/gateway.yaml",
      text: `
name: gateway
system: openfaas
application: apps/noop.yaml
warmup: 200ms
duration: 400ms
cluster: { nodes: 1, coresPerNode: 2 }
workload: [{ name: caller, arrival: { closedLoop: { clients: 1 } }, mix: external }]`,
    },
    { set, jobs: 1 },
  );
const requests = ({ variants }) => variants[0].operations.find(({ operation }) => operation === "request");
const throughput = (result) => requests(result).throughputPerSecond.mean;

test("`clientDelay` adds its time to a call from a client", async () => {
  const [without, delayed] = [await noop("openfaas.clientDelay=0s"), await noop("openfaas.clientDelay=5ms")];
  expect((requests(delayed).p50Nanos.mean - requests(without).p50Nanos.mean) / 1e6).toBeCloseTo(5, 0);
});

test("`gatewayLimit` caps the calls per second, grows with the nodes, and is named in the summary", async () => {
  const busy = "workload.caller.arrival.closedLoop.clients=16";
  const limited = await noop(busy);
  expect(summaryOf(limited).sentences.join(" ")).toContain("CPU limit (`openfaas.gatewayLimit`)");
  expect(throughput(await noop(busy, "cluster.nodes=2")) / throughput(limited)).toBeCloseTo(2, 0);
  const unlimited = await noop(busy, "openfaas.gatewayLimit=0");
  expect(throughput(unlimited)).toBeGreaterThan(1.5 * throughput(limited));
  expect(summaryOf(unlimited).sentences.join(" ")).not.toContain("CPU limit");
});
