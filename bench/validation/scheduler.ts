/** Replays the arrivals of the Linux recording in data/scheduler/, and pairs its latencies with the simulated ones. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Papa from "papaparse";
import { read } from "../../build/docs/markdown.ts";
import { runReplication } from "../../experiments/replication/replication.ts";
import type { ReplicationResult } from "../../experiments/replication/replication-result.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { MICROSECOND, MILLISECOND, type Nanos } from "../../sim/units.ts";
import { arrivalsOf, type RequestType, WORKLOADS } from "./scheduler-workloads.ts";

/** A percentile counts as close within this factor, in either direction. */
export const CLOSE_FACTOR = 1.25;

type Column = "point" | "class" | "seed" | "seconds" | "count" | "overhead_us" | `p${50 | 90 | 99}_ms`;
type Row = Readonly<Record<Column, string>>;

/** One type of request in one workload. The latencies are p50, p90 and p99. */
export interface ComparedClass {
  readonly workload: string;
  readonly request: string;
  readonly linuxNanos: readonly Nanos[];
  readonly simulatedNanos: readonly Nanos[];
  readonly linuxCount: number;
  readonly simulatedCount: number;
  /** The events of the workload, divided by its requests. */
  readonly eventsPerRequest: number;
}

export const factorsOf = ({ linuxNanos, simulatedNanos }: ComparedClass): number[] =>
  linuxNanos.map((linux, i) => Math.max(linux / simulatedNanos[i]!, simulatedNanos[i]! / linux));

export function compareWithLinux(): ComparedClass[] {
  const { data } = Papa.parse<Row>(read("data/scheduler/linux.csv"), { header: true, skipEmptyLines: true });
  return [...Map.groupBy(data, ({ point }) => point)].flatMap(([workload, rows]) => {
    const { operations, events } = replay(rows[0]!);
    const requests = rows.reduce((sum, { count }) => sum + Number(count), 0);
    return rows.map((row): ComparedClass => {
      const name = rows.length === 1 ? "request" : `request ${row.class}`;
      const { p50Nanos, p90Nanos, p99Nanos, count } = operations.find(({ operation }) => operation === name)!;
      return {
        workload,
        request: row.class,
        linuxNanos: [row.p50_ms, row.p90_ms, row.p99_ms].map((ms) => Number(ms) * MILLISECOND),
        simulatedNanos: [p50Nanos, p90Nanos, p99Nanos],
        linuxCount: Number(row.count),
        simulatedCount: count,
        eventsPerRequest: events / requests,
      };
    });
  });
}

function stepsOf({ bursts = 1, sleepMs = 0 }: RequestType): object[] {
  const compute = { cpu: "recorded" };
  return [compute, ...Array.from({ length: bursts - 1 }, () => [{ sleep: `${sleepMs}ms` }, compute]).flat()];
}

function replay({ point, seconds, seed, overhead_us }: Row): ReplicationResult {
  const { cores, types } = WORKLOADS[point]!;
  const lines = arrivalsOf(point, Number(seconds), seed).map(({ type, atNanos, cpuNanos }) => {
    const overheadNanos = Math.round((Number(overhead_us) * MICROSECOND) / (types[type]!.bursts ?? 1));
    return `${atNanos},${type},${cpuNanos + overheadNanos}\n`;
  });
  const entries = Object.entries(types);
  const methods = Object.fromEntries(entries.map(([name, type]) => [name, { steps: stepsOf(type) }]));
  const application = {
    name: "server",
    functions: { server: { language: "cpp", methods } },
    requests: Object.fromEntries(entries.map(([name]) => [name, { call: `server.${name}` }])),
  };
  // The recorded server has no network, and computes for exact times.
  const scenario = {
    name: "scheduler",
    system: "rpc",
    application: "app.yaml",
    cluster: { coresPerNode: cores, siblingSlowdown: 1, neighbourNoise: 0, coldCaches: "0us" },
    network: { cpuJitter: 1, latency: "1us", wakeLatency: "0us" },
    costs: { tcpReceive: "0us", tcpSend: "0us", perByte: "0ns", rpcCpp: "0us" },
    rpc: { handlers: 1_024, ioThreads: 64 },
    workload: [
      {
        name: "users",
        arrival: { file: { path: "arrivals.csv", timeUnit: "ns", durationUnit: "ns", resolution: "0s" } },
      },
    ],
  };
  const folder = mkdtempSync(join(tmpdir(), "bokisim-scheduler-"));
  try {
    writeFileSync(join(folder, "arrivals.csv"), `time,request,duration\n${lines.join("")}`);
    writeFileSync(join(folder, "app.yaml"), JSON.stringify(application));
    const loaded = loadAny(JSON.stringify(scenario), join(folder, "scenario.yaml"));
    return runReplication({ scenario: loaded, seed: 1, replication: 0, mode: "fast" });
  } finally {
    rmSync(folder, { recursive: true });
  }
}
