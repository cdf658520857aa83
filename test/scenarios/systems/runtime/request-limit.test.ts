/** The `requests` field of a workload, which ends the load after a number of requests. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { startReplication } from "../../../../experiments/replication/replication.ts";
import { sendProbe } from "../../../../models/applications/client/control.ts";
import { applicationOf, load, run, service, steady } from "./services/service.ts";

const folder = mkdtempSync(join(tmpdir(), "request-limit-"));
afterAll(() => rmSync(folder, { recursive: true }));
const recording = join(folder, "calls.csv");
writeFileSync(recording, ["time", ...Array.from({ length: 400 }, (_, i) => i / 100)].join("\n"));

const application = applicationOf(service([{ sleep: "20ms" }]));
const ARRIVALS = {
  poisson: { poisson: { rate: "100/s" } },
  "an open loop that queues in the client": { constantRate: { rate: "1000/s", connections: 1 } },
  closedLoop: { closedLoop: { clients: 3 } },
  "a Go generator": { closedLoop: { clients: 3, generator: "go" } },
  "a timetable that is behind": { timetable: { rate: "1000/s", connections: 2 } },
  file: { file: { path: recording, requests: "mix", timeUnit: "s" } },
};

/** Runs a workload, and returns the run and the client's requests with the times at which it sent them. */
function sent(workload) {
  const scenario = load("nightcore", application, { workload: [{ name: "users", ...workload }] });
  const started = startReplication({ scenario, seed: 1, replication: 0, mode: "fast", history: true });
  started.finish();
  const { simulation } = started.running;
  const requests = () =>
    simulation.recorder.history.filter(({ name, type }) => name === "request" && type === "invoke");
  return { simulation, requests };
}

describe.each(Object.entries(ARRIVALS))("%s", (_, arrival) => {
  test.each([0, 1, 25])(
    "sends the first %i requests of the unlimited run, and then only probes",
    (requests) => {
      const limited = sent({ arrival, requests });
      expect(limited.requests()).toEqual(sent({ arrival }).requests().slice(0, requests));
      sendProbe(limited.simulation, "request");
      limited.simulation.run(limited.simulation.nowNanos + 1e9);
      expect(limited.simulation.recorder.results().find(({ name }) => name === "request").count).toBe(
        requests + 1,
      );
    },
  );
});

test("retries do not count", () => {
  const workload = steady(20, { requests: 5, timeout: "5ms", retry: { attempts: 3 } });
  expect(run("nightcore", application, { workload }).callsTo("client-users")).toMatchObject({
    calls: 5,
    attempts: 15,
  });
});

test.each(["poisson", "closedLoop"])("the end of a %s load is neither an overload nor an outage", (kind) => {
  const result = run("nightcore", application, {
    workload: [{ name: "users", arrival: ARRIVALS[kind], requests: 250 }],
    faults: [{ at: "2s", pause: "gateway", for: "1ms" }],
  });
  expect(result.request.count).toBe(250);
  expect(result.shortfall).toBeUndefined();
  expect(result.failures ?? []).toEqual([]);
  expect(result.faults.service.map(({ outageNanos, notRecovered }) => [outageNanos, notRecovered])).toEqual([
    [0, undefined],
  ]);
});
