/** The blocks of docs/results/studies.md that hold simulated numbers. Nothing checks the words around a number. */

import { phasesOf } from "../../reports/documents/faults/faults.ts";
import { formatCount } from "../../reports/render/format.ts";
import { MILLISECOND, SECOND } from "../../sim/units.ts";
import { code, table } from "../docs/markdown.ts";
import { formatError, percent } from "../published/agreement.ts";
import type { Values } from "./values.ts";

export const rounded = (perSecond: number): string => formatCount(Number(perSecond.toPrecision(3)));

/** Rounds to two significant digits, because most values come from one seed. */
const short = (value: number): string =>
  value < 10 ? value.toPrecision(2) : String(Number(value.toPrecision(2)));
const time = (nanos: number): string =>
  nanos < SECOND ? `${short(nanos / MILLISECOND)} ms` : `${short(nanos / SECOND)} s`;

function accuracy(values: Values): string {
  const of =
    (scenario: string, metric: string, format = rounded) =>
    (figure: string, variant: string, published: number): string[] => {
      const ours = values(scenario, metric)(variant);
      return [code(scenario), figure, format(published), format(ours), formatError(ours / published - 1)];
    };
  const latency = of("logs-published", "append.p50", time);
  const appends = of("logs-published-throughput", "append.throughput");
  const commands = of("replicated-published", "add.throughput");
  const gets = of("replicated-published", "get.throughput");
  const rows = [
    latency("Scalog, latency of one shard", "Scalog, 1 shard", 1.3 * MILLISECOND),
    appends("Scalog, appends/s with one shard", "Scalog, 1 shard", 18_700),
    appends("Scalog, appends/s with 17 shards", "Scalog, 17 shards", 255_000),
    appends("CORFU, appends/s with one chain", "CORFU, 1 chain", 13_900),
    appends("CORFU, appends/s with 16 chains (fitted)", "CORFU, 16 chains", 180_000),
    appends("Erwin, appends/s (fitted)", "Erwin, 100 B", 1_000_000),
    commands("CORFU, commands/s, eight per record", "8 commands a record", 70_000),
    commands("CORFU, commands/s, one per record", "1 command a record", 70_000),
    gets("Tango, reads/s with 18 replicas", "reads beside writes", 180_000),
  ];
  return table(["scenario", "figure", "published", "simulated", "error"], rows);
}

function failover(values: Values): string {
  const row = (log: string, hops: number, variant = log, operation = "append"): string[] => [
    log,
    String(hops),
    ...["p50", "outage"].map((metric) => time(values("logs-compared", `${operation}.${metric}`)(variant))),
  ];
  const rows = [
    row("Erwin, without a position", 2, "Erwin"),
    row("Raft", 4),
    row("CORFU", 8),
    row("Erwin, with a position", 8, "Erwin, with positions", "place"),
    row("Scalog", 7),
    row("Boki, inside a function", 5, "Boki"),
    row("Boki, through the gateway", 9, "Boki", "call writers"),
  ];
  return table(["log", "network hops", "append p50", "outage"], rows);
}

function distance(values: Values): string {
  const logs = ["Erwin", "Raft", "CORFU", "Scalog"];
  const p50 = values("logs-apart", "append.p50");
  const rows = [30, 100, 500].map((us) => [
    `${us} us`,
    ...logs.map((log) => time(p50(`${log}, way=${us}us`))),
  ]);
  return table(["one-way delay", ...logs], rows);
}

function throughput(values: Values): string {
  const rate = (variant: string): string =>
    rounded(values("logs-scaling", "append.throughput")(`${variant}, clients=3000`));
  const row = (log: string): string[] => [log, ...[3, 12, 48].map((nodes) => rate(`${log}, ${nodes} nodes`))];
  const rows = [
    [...row("Scalog"), "the ordering leader, which sends the cuts"],
    ["Scalog, with 1 ms between cuts", "", "", rate("Scalog, 48 nodes, slow cuts"), "the storage servers"],
    [...row("CORFU"), "the sequencer"],
    [...row("Erwin"), "the first replica, which forwards all records"],
    ["Raft", rate("Raft, 3 nodes"), rate("Raft, 12 nodes"), "", "the leader"],
  ];
  return table(["log", "3 nodes", "12 nodes", "48 nodes", "final bottleneck"], rows);
}

function timeRange(nanos: readonly number[]): string {
  return `${time(Math.min(...nanos))} to ${time(Math.max(...nanos))}`;
}

function reads(values: Values): string {
  const logs = ["Raft", "CORFU", "Scalog"];
  const newest = values("logs-reads", "latest.p50");
  const older = [...logs, "Erwin"].map((log) => values("logs-reads", "read.p50")(log));
  return `In \`logs-reads\`, the median read of the newest record takes ${timeRange(logs.map((log) => newest(log)))} in Raft, CORFU and Scalog.
It takes ${time(newest("Erwin"))} in Erwin, because readers wait until the record has a position. Older records take
${timeRange(older)} in all four. If a writer crashes during an append, only CORFU's readers are affected: they wait up to
${time(values("logs-reads", "latest.max")("CORFU"))} at the hole before they fill it.`;
}

function saturation(values: Values): string {
  const busiest = (role: string): number =>
    values("logbook-append-scaling", ({ stations }) =>
      Math.max(...stations.filter((each) => each.role === role).map((each) => each.utilisation.mean)),
    )("32 storage nodes");
  return `- The primary (${percent(busiest("sequencer"))} utilised) receives a progress report from every storage node, and sends every cut to every engine and
  storage node. Cuts become less frequent, latency rises, and the closed-loop clients append less often.
- Each index engine (up to ${percent(busiest("engine"))} utilised) parses the index data of every record once per replica, however many engines there are.`;
}

function reconfiguration(values: Values): string {
  const worst = values("logbook-reconfiguration", "append.outage")("base");
  const mean = values(
    "logbook-reconfiguration",
    ({ faults }) => faults?.outages.find(({ operation }) => operation === "append")?.longestNanos.mean,
  )("base");
  return `Appends stop for ${time(mean)} on average, and for ${time(worst)} in the worst of five replications.`;
}

function crashes(values: Values): string {
  const phases = ["detection", "seal", "next view"] as const;
  const times = [
    values("crashes", "append.outage"),
    ...phases.map((phase) => values("crashes", ({ faults }) => phasesOf(faults!.viewChanges[0]!)[phase])),
  ];
  const rows = ["primary", "backup", "storage node", "engine"].map((node) => [
    node,
    ...times.map((of) => time(of(node))),
  ]);
  return table(["crashed node", "outage", ...phases], rows);
}

function replicated(values: Values): string {
  const on = (metric: string, log: string): number => values("replicated-update", metric)(`on ${log}`);
  const others = ["CORFU", "Scalog", "Erwin"];
  const alone = values("replicated-update", "append.p50")("three replicas");
  const recovery = values("replicated-recovery", "comeBack.mean");
  const replayNanos = recovery("no snapshots, crash=2s") - recovery("no snapshots, crash=1s");
  const split = values("replicated-split", "put.throughput");
  const puts = values("replicated-scaling", "put.throughput");
  const gain = (variant: string): string => short(puts(variant) / puts("3 servers, 3 units"));
  return `- **Cost of a shared log** (\`replicated-update\`). An update of a key-value store takes ${time(on("put.p50", "Raft"))} on Raft,
  ${timeRange(others.map((log) => on("put.p50", log)))} on CORFU, Scalog and Erwin, and ${time(on("put.p50", "Boki"))} on Boki, against ${time(alone)} in a store that replicates itself.
  A read takes ${timeRange(["Raft", ...others].map((log) => on("get.p50", log)))}, but ${time(on("get.p50", "Boki"))} on Boki, where a linearizable read costs an append.
- **Recovery** (\`replicated-recovery\`). Each second since the last snapshot adds ${time(replayNanos)}, at 2,000 updates/s.
- **Partitioned state** (\`replicated-split\`). On twelve servers, one partition handles ${rounded(split("one machine"))} updates/s, four handle
  ${rounded(split("four machines"))} and 48 handle ${rounded(split("48 machines"))}.
- **Scaling** (\`replicated-scaling\`). Tripling the servers gives ${gain("9 servers, 3 units")} times the throughput, tripling storage gives
  ${gain("3 servers, 9 units")} times, and tripling both gives ${gain("9 servers, 9 units")} times.`;
}

function workflows(values: Values): string {
  const p50 = values("workflow-cuts", "request.p50");
  const rate = (operation: string, library: string): string =>
    short(values("workflow-conflicts", `${operation}.throughput`)(`${library}, one hotel`));
  const p99 = values("workflow-crash", "request.p99");
  const failed = values("workflow-crash", "request.failed")("BokiFlow");
  const served = values("workflow-crash", "request.count")("BokiFlow");
  return `- **Cost of ordering** (\`workflow-cuts\`). A movie review takes ${time(p50("cuts=100us"))} with cuts every 100 us, and ${time(p50("cuts=2ms"))} with cuts every 2 ms.
- **Lock contention** (\`workflow-conflicts\`). Of ${rate("request", "BokiFlow")} bookings per second for the same hotel, ${rate("booking", "BokiFlow")} succeed on BokiFlow.
  On Beldi, which holds locks longer, ${rate("booking", "Beldi")} succeed.
- **A server crash** (\`workflow-crash\`). About ${percent(failed / (failed + served))} of the requests fail, and the p99 is ${time(p99("BokiFlow"))} on BokiFlow and
  ${time(p99("Beldi"))} on Beldi. BokiFlow's tail comes from the one server without an index, whose reads time out at the crashed server.
  With \`--set boki.indexReplicas=4\`, its p99 is ${time(p99("BokiFlow", "boki.indexReplicas=4"))}.`;
}

function objects(values: Values): string {
  const p50 = values("objects-aux-data", "request.p50");
  const p99 = values("objects-aux-data", "request.p99");
  const cached = values("objects-cache-size", "request.p50");
  const indexed = values("objects-index", "request.p50");
  const conflicts = values("objects-conflicts", "conflict.count");
  const posts = values("objects-conflicts", "request post.count");
  const aborted = (variant: string): string => `${short((100 * conflicts(variant)) / posts(variant))}%`;
  return `- **Auxiliary data** (\`objects-aux-data\`). If engines do not cache it, every read replays its object: Retwis's p50 rises from
  ${time(p50("shared"))} to ${time(p50("records only"))}, and its p99 from ${time(p99("shared"))} to ${time(p99("records only"))}.
  Without cached records too, they are ${time(p50("none"))} and ${time(p99("none"))}.
- **Small engine caches** (\`objects-cache-size\`). With 16 KiB the p50 is ${time(cached("engineCacheSize=16KiB"))}, because storage nodes also hold the
  auxiliary data. With \`--set boki.propagateAuxData=off\`, it is ${time(cached("engineCacheSize=16KiB", "boki.propagateAuxData=off"))}.
- **Few indexes** (\`objects-index\`). The p50 is ${time(indexed("on half"))} with an index on four of eight engines, and ${time(indexed("on one"))} with one.
- **Transactions** (\`objects-conflicts\`). At 2,000 posts/s, ${aborted("10000 users")} conflict with 10,000 authors, ${aborted("100 users")} with 100 and
  ${aborted("one user")} with one.`;
}

function queues(values: Values): string {
  const delivered = values("queue-shards", "delivery.throughput");
  const count = (operation: string, variant = "as published"): number =>
    values("queue-dying-consumers", `${operation}.count`)(variant);
  return `- **Shards** (\`queue-shards\`). One shard delivers ${rounded(delivered("shards=1"))} messages/s. Four keep up with ${rounded(delivered("shards=4"))} messages/s and 32 consumers.
- **Consumer crashes** (\`queue-dying-consumers\`). Eight crashes lose ${count("push") - count("done")} of ${formatCount(count("push"))} messages. With leases none is lost, at
  the cost of ${percent(count("append", "leases") / count("append") - 1)} more appends.`;
}

function churn(values: Values): string {
  const latencies = (variant: string): string[] =>
    ["request.p50", "request.p99"].map((metric) => time(values("nightcore-worker-churn", metric)(variant)));
  const rows = [
    ["the authors' talk", "18 ms", "410 ms"],
    ["simulated, workers are kept", ...latencies("workers are kept")],
    ["simulated, with `nightcore.workerChurn`", ...latencies("worker churn (hypothesis)")],
  ];
  return table(["baseline", "p50", "p99"], rows);
}

export const STUDIES: Readonly<Record<string, (values: Values) => string>> = {
  studyAccuracy: accuracy,
  studyFailover: failover,
  studyDistance: distance,
  studyThroughput: throughput,
  studyReads: reads,
  studySaturation: saturation,
  studyReconfiguration: reconfiguration,
  studyCrashes: crashes,
  studyReplicated: replicated,
  studyLibraries: (values) => [workflows(values), objects(values), queues(values)].join("\n"),
  studyChurn: churn,
};
