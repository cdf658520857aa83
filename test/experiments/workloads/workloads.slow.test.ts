/** The results of each workload, compared with figures that are counted from the run's history. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { startReplication } from "../../../experiments/replication/replication.ts";
import { variantResult } from "../../../experiments/run/run.ts";
import { workloadTables } from "../../../reports/documents/run/operation-tables.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { sum } from "../../../sim/metrics/sum.ts";

const folder = mkdtempSync(join(tmpdir(), "bokisim-workloads-"));
afterAll(() => rmSync(folder, { recursive: true }));

const methods = { Fast: { steps: [{ cpu: "50us" }] }, Slow: { steps: [{ sleep: "3ms" }] } };
writeFileSync(
  join(folder, "app.yaml"),
  JSON.stringify({
    name: "app",
    functions: { api: { language: "go", methods } },
    requests: { fast: { call: "api.Fast" }, slow: { call: "api.Slow" } },
    mixes: { m0: { fast: "100%" }, m1: { fast: "30%", slow: "70%" }, m2: { slow: "100%" } },
  }),
);

function run(fields: object, seed = 1, mode: "fast" | "checked" = "fast") {
  const text = JSON.stringify({ name: "tenants", warmup: "20ms", duration: "80ms", ...fields });
  const scenario = loadAny(text, join(folder, "s.yaml"), { set: [] });
  const started = startReplication({ scenario, seed, replication: 0, mode, history: true });
  const replication = started.finish().check();
  const result = variantResult({ name: "base", settings: {}, scenario }, [replication], undefined);
  return { result, running: started.running, scenario };
}

/** Returns the operations that ended in the measured time. A Boki append has one tag more than its workload's number. */
function endedIn({ running: { simulation, startUpNanos }, scenario }: ReturnType<typeof run>) {
  const { history } = simulation.recorder;
  const invocations = new Map(
    history.filter(({ type }) => type === "invoke").map((each) => [each.operation, each]),
  );
  return history
    .filter(({ type, timeNanos }) => type !== "invoke" && timeNanos >= startUpNanos + scenario.warmupNanos)
    .map(({ type, operation, name, process, timeNanos }) => {
      const invocation = invocations.get(operation)!;
      const tags = (invocation.value as { tags?: number[] } | undefined)?.tags;
      const workload = tags
        ? `w${tags.length - 1}`
        : simulation.processes[process]!.name.replace("client-", "");
      return { workload, name, type, nanos: timeNanos - invocation.timeNanos };
    });
}

const application = (system: string, target: string) => ({
  fields: { system, application: "app.yaml" },
  workload: (i: number): object => ({ mix: `m${i}` }),
  target,
});
const SYSTEMS = {
  boki: {
    // With few workers, each runs the calls of several workloads in turn.
    fields: { cluster: { engines: 2 } },
    workload: (i: number): object => ({ tags: { count: 9 }, tagsPerRecord: i + 1, nested: `${20 * i}%` }),
    target: "engine-1",
  },
  raft: {
    fields: { system: "raft", settings: { requestTimeout: "5ms", operationTimeout: "15ms" } },
    workload: (i: number): object => ({ mix: { append: 2, tail: i } }),
    target: "node-1",
  },
  corfu: {
    fields: { system: "corfu" },
    workload: (i: number): object => ({ mix: { append: 1, read: i } }),
    target: "sequencer-1",
  },
  nightcore: application("nightcore", "engine-1"),
  "nightcore-boki": application("nightcore-boki", "engine-1"),
  rpc: application("rpc", "node-1"),
};

const arrivals = fc.oneof(
  fc.integer({ min: 200, max: 1_500 }).map((rate) => ({ poisson: { rate: `${rate}/s` } })),
  fc.integer({ min: 1, max: 3 }).map((clients) => ({ closedLoop: { clients } })),
);

test.each(Object.entries(SYSTEMS))(
  "each workload of %s has the figures of its own operations",
  (_, system) => {
    const cases = fc.tuple(fc.array(arrivals, { minLength: 2, maxLength: 3 }), fc.boolean(), fc.nat(1_000));
    const property = fc.property(cases, ([loads, crashes, seed]) => {
      const workload = loads.map((arrival, i) => ({ name: `w${i}`, arrival, ...system.workload(i) }));
      const faults = crashes ? [{ at: "50ms", for: "10ms", crash: system.target }] : [];
      const ran = run({ ...system.fields, workload, faults }, seed);
      const { workloads = [], operations, failures = [] } = ran.result;
      expect(workloads.map((each) => each.workload)).toEqual(workload.map(({ name }) => name));

      for (const total of operations) {
        const parts = workloads.flatMap((each) =>
          each.operations.filter((own) => own.operation === total.operation),
        );
        for (const field of ["count", "failed", "unknown"] as const)
          expect(sum(parts.map((part) => part[field]))).toBe(total[field]);
        const unanswered = failures.find(({ operation }) => operation === total.operation)?.unanswered ?? 0;
        expect(sum(parts.map((part) => part.unanswered))).toBe(unanswered);
      }

      const ended = endedIn(ran);
      for (const { workload: name, operations: rows } of workloads) {
        // The history does not show whose nested call an `invoke` is.
        for (const row of rows.filter(({ operation }) => operation !== "invoke")) {
          const own = ended.filter((each) => each.workload === name && each.name === row.operation);
          const nanos = (type: string): number[] =>
            own.filter((each) => each.type === type).map((each) => each.nanos);
          const ascending = nanos("ok").sort((a, b) => a - b);
          expect([row.count, row.failed, row.unknown]).toEqual(
            ["ok", "failed", "unknown"].map((type) => nanos(type).length),
          );
          expect(row.throughputPerSecond.mean).toBeCloseTo(ascending.length / 0.08);
          if (ascending.length === 0) continue;
          expect(row.maxNanos.mean).toBe(ascending.at(-1));
          expect(row.meanNanos.mean).toBeCloseTo(sum(ascending) / ascending.length);
          expect(row.p50Nanos.mean / ascending[Math.ceil(ascending.length / 2) - 1]!).toBeCloseTo(1, 2);
        }
      }
    });
    fc.assert(property, { numRuns: 8, endOnFailure: true });
  },
);

const poisson = { poisson: { rate: "200/s" } };

test("checked mode attributes the operations of Boki's workers in the same way", () => {
  const workload = ["a", "b"].map((name) => ({ name, arrival: poisson }));
  const fields = { cluster: { engines: 1 }, duration: "30ms", workload };
  expect(run(fields, 1, "checked").result.workloads).toEqual(run(fields).result.workloads);
});

test("a workload that never gets a response has a row, and one that never starts is listed", () => {
  const mix = { append: 1 };
  const workload = [
    { name: "served", arrival: poisson, mix },
    { name: "starved", arrival: poisson, mix, start: "200ms" },
    { name: "silent", arrival: { poisson: { rate: "0.001/s" } }, mix },
  ];
  const faults = [{ at: "150ms", partition: "node" }];
  const { result } = run({ system: "raft", duration: "1500ms", workload, faults });
  const [, starved, silent] = result.workloads!;
  expect(starved!.operations).toMatchObject([{ operation: "append", count: 0 }]);
  expect(starved!.operations[0]!.unanswered).toBeGreaterThan(30);
  expect(silent).toEqual({ workload: "silent", operations: [] });
  for (const narrow of [true, false])
    for (const table of workloadTables(result, { narrow })) expect(table.rows).toHaveLength(3);
});

test("a single workload has no results of its own", () => {
  const workload = [{ name: "only", arrival: poisson, mix: { append: 1 } }];
  expect(run({ system: "raft", workload }).result.workloads).toBeUndefined();
});
