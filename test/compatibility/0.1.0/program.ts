/**
 * A program of a user of bokisim 0.1.0: everything that "bokisim" exported, with every option and the fields of the answers. It is checked by
 * the compiler and run by programs.test.ts; it may grow no newer words, and none of it may go.
 *
 *     node program.ts DIRECTORY RESULT.json...
 *
 * Answers go to the directory, and so do pages of results that were stored before.
 */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type Campaign,
  type CapacityResult,
  type Case,
  type CaseCall,
  type CaseOptions,
  type ClusterOptions,
  type ComparisonResult,
  capacity,
  cases,
  clusters,
  compare,
  type DrawnCluster,
  describeFailure,
  EMPTY_CASE,
  type Explanation,
  explain,
  FAULT_KINDS,
  type Failure,
  type FailureName,
  type FaultOptions,
  faultSchedules,
  formatCase,
  generateCase,
  INVARIANTS,
  isWithinBudget,
  type LogOperation,
  latencies,
  load,
  Mutation,
  type Operation,
  type Place,
  parseCase,
  promiseOf,
  type Reported,
  type ReportOptions,
  report,
  ScenarioError,
  type ScenarioResult,
  type ScenarioSource,
  type SpaceTime,
  type States,
  type SweepResult,
  shrink,
  simulate,
  sizeOf,
  spaceTime,
  states,
  sweep,
  type Verdict,
  type WorkloadOptions,
  workloads,
} from "bokisim";
import fc from "fast-check";

const [directory, ...stored] = process.argv.slice(2) as [string, ...string[]];
mkdirSync(directory, { recursive: true });

function mustHold(holds: boolean, what: string): void {
  if (!holds) throw new Error(what);
}

// Cases, as docs/property-tests.md has them.

const place: Place = { back: 0, plus: 1 };
const append: LogOperation = { op: "append", tags: [1], dataBytes: 100 };
const operations: readonly Operation[] = [
  append,
  { op: "sleep", nanos: 1_000 },
  { op: "all", operations: [append, { op: "checkTail", tag: 1 }, { op: "setAuxData", at: "start" }] },
  { op: "invoke", operations: [{ op: "readPrev", tag: 1, at: place }] },
  { op: "readNext", tag: 1, at: { back: 0 } },
  { op: "trim", tag: 0, at: "end" },
];
const call: CaseCall = { atNanos: 1_000_000, logBook: 1, operations };
const subject: Case = {
  ...EMPTY_CASE,
  seed: 3,
  mutation: Mutation.readPrevStrict,
  defects: ["P3"],
  shuffleTies: true,
  cluster: { engines: 2, storages: 2, sequencers: 2 },
  boki: { metalogReplicas: 2, userlogReplicas: 2, indexReplicas: 2 },
  network: { latency: { kind: "constant", value: 50_000 } },
  costs: false,
  calls: [call, { ...call, atNanos: 3_000_000 }],
  reconfigurations: [{ atNanos: 2_000_000 }],
  faults: { timed: [] },
  healNanos: 5_000_000,
  staysDown: [],
  settleNanos: 2_000_000_000,
};
const verdict: Verdict = simulate(subject);
const { digest, withinBudget, failures, counts, marks, faults, events, simulatedNanos, settledNanos } =
  verdict;
mustHold(/^[0-9a-f]{16}$/.test(digest) && withinBudget && isWithinBudget(subject), "a case has a verdict");
mustHold(events > 0 && simulatedNanos > 0 && faults >= 0 && (settledNanos ?? 0) >= 0, "and its numbers");
mustHold(Object.keys(marks).length > 0 && sizeOf(subject).operations === 14, "a case has marks and a size");
const text = formatCase(subject, verdict, ["What a test found."]);
const parsed = parseCase(text, "case.yaml");
mustHold(simulate(parsed.case).digest === digest, "a case that was written is the same when it is read");
mustHold(parsed.expected?.digest === digest && parsed.expected.failures.length >= 0, "with its verdict");
mustHold(sizeOf(subject).faults === 1 && sizeOf(subject).nodes === 6, "sizes count faults and nodes");

const campaign: Campaign = {
  seed: 1,
  mutation: Mutation.readPrevStrict,
  defects: [],
  calm: true,
  operations: 30,
};
const found = Array.from({ length: 20 }, (_, run) => generateCase(campaign, run)).find(
  (each) => simulate(each).failures.length > 0,
);
mustHold(found !== undefined, "a campaign finds a bug that is switched on");
const failure: Failure = simulate(found!).failures[0]!;
const name: FailureName = failure.name;
mustHold(failure.atNanos > 0 && describeFailure(failure).includes(failure.message), "failures are told");
mustHold(promiseOf(name) === INVARIANTS[name as keyof typeof INVARIANTS], "and what was promised");
const smaller = shrink(found!, name, { attempts: 20 });
mustHold(sizeOf(smaller.case).operations <= sizeOf(found!).operations, "shrinking makes no case larger");
mustHold(smaller.verdict.failures.length > 0 && smaller.attempts <= 20, "and keeps what fails");
mustHold(
  Object.keys(counts).length === new Set(failures.map((each) => each.name)).size,
  "failures are counted",
);

const cluster: ClusterOptions = { nodesMax: 3, boki: { physicalLogs: 1 } };
const workload: WorkloadOptions = {
  callsMax: 2,
  operationsPerCallMax: 4,
  logBooks: 1,
  tags: 2,
  spanNanos: 1e6,
};
const trouble: FaultOptions = { kinds: [...FAULT_KINDS], faultsMax: 2, spanNanos: 1e6 };
const fixed = { mutation: 0, defects: [], settleNanos: 2e9, shuffleTies: false };
const options: CaseOptions = { cluster, workload, faults: trouble, reconfigurationsMax: 1, fixed };
const sampled = { seed: 1, numRuns: 1 };
const [drawn] = fc.sample(cases(options), sampled);
const [nodes]: DrawnCluster[] = fc.sample(clusters(cluster), sampled);
const [calls] = fc.sample(workloads(workload), sampled);
const [latency] = fc.sample(latencies(), sampled);
const [schedule] = fc.sample(faultSchedules(nodes!, trouble), sampled);
const assembled: Case = {
  ...{ ...EMPTY_CASE, ...nodes!, calls: calls!, network: { latency: latency! } },
  ...{ faults: { timed: schedule! }, healNanos: 20_000_000 },
};
mustHold(simulate(drawn!).failures.length === 0, "the log survives a case that was drawn");
mustHold(simulate(assembled).events > 0, "and so does one of parts");

// Scenarios, as docs/experiments.md has them.

const source: ScenarioSource = {
  file: "program.yaml",
  text: `
name: program
duration: 20ms
warmup: 5ms
cluster: { engines: 1, storages: 1, sequencers: 1, workersPerEngine: 8 }
boki: { localCut: 300us, metalogReplicas: 1, userlogReplicas: 1, indexReplicas: 1 }
workload:
  - { name: callers, arrival: { poisson: { rate: 4k/s } } }
variants:
  - { name: slow, set: { boki.globalCut: 1ms } }
  - { name: fast, set: { boki.globalCut: 200us } }
`,
};
const changes = { set: ["boki.flushInterval=2ms"], seed: 2 };
const { signal } = new AbortController();
const quiet = { jobs: 1, signal, ...changes };
const fast = { variant: "fast", replication: 0, signal, onProgress: () => {}, ...changes };

mustHold(
  load("quickstart").name === "quickstart" && load(source, changes).seed === 2,
  "scenarios are loaded",
);
try {
  load({ text: "name: wrong", file: "wrong.yaml" });
  mustHold(false, "what is wrong is refused");
} catch (error) {
  if (!(error instanceof ScenarioError)) throw error;
  const [{ where, line, column, path, message }] = error.problems as [(typeof error.problems)[number]];
  mustHold(where === "wrong.yaml" && path !== undefined && message !== "", "with the place");
  mustHold((line ?? 1) >= 1 && (column ?? 1) >= 1, "in the file");
}

let historyLines = 0;
let steps = 0;
const result: ScenarioResult = await simulate(source, {
  ...quiet,
  checked: true,
  onProgress: () => {},
  onHistory: (lines) => {
    historyLines = lines.length;
  },
  trace: { of: "steps", sample: { operations: 10 }, window: undefined },
  onTrace: (trace) => {
    steps = trace.steps.length;
  },
});
mustHold(historyLines > 0 && steps > 0, "a run has a history and a trace");

const comparison: ComparisonResult = await compare([source], {
  ...{ ...quiet, metric: "append.p50", precision: 0.5, replicationsMin: 2, replicationsMax: 2 },
  onRun: () => {},
});
const swept: SweepResult = await sweep(source, {
  ...{ ...quiet, over: ["boki.localCut=200us,1ms"], seeds: 1, variant: "fast", metric: "append.p50" },
  journal: join(directory, "journal.jsonl"),
  onRun: () => {},
});
const carried: CapacityResult = await capacity(source, {
  ...{ ...quiet, slo: ["append.p99 < 50ms"], precision: 0.5, seeds: 1, curve: false, set: ["variants=[]"] },
  ...{ onProbe: () => {}, onCurve: () => {} },
});
const explanation: Explanation = await explain(source, {
  ...{ ...fast, operation: "append", percentile: 90, usualPercentile: 50 },
});
const diagram: SpaceTime = await spaceTime(source, {
  ...{ ...fast, of: { operation: "append", percentile: 50 }, nodes: ["engine-*", "storage-1"] },
});
const moment: States = await states(source, {
  ...{ ...fast, node: "storage-1", atNanos: 10_000_000, untilNanos: 10_500_000 },
});

// What programs read of the answers; the released schemas have the rest.
const [first] = result.variants;
mustHold(result.held && first!.variant === "slow" && first!.digests.length === 1, "a result has variants");
const appends = first!.operations.find(({ operation }) => operation === "append")!;
mustHold(appends.count > 0 && appends.p99Nanos.mean >= appends.p50Nanos.mean, "with operations");
mustHold(comparison.variants[1]!.compared[0]!.difference !== undefined, "a comparison has differences");
mustHold(explanation.pieces.length > 0 && diagram.messages.length > 0, "and the rest says why");

const opened = stored.map((file) => JSON.parse(readFileSync(file, "utf8")) as Reported);
const reported: readonly Reported[] = [...opened, result, comparison, swept, carried, explanation, diagram];
const pictures: ReportOptions = { png: false, metric: "append.p50" };
for (const each of reported) {
  const page = await report(each, join(directory, each.format), pictures);
  mustHold(readFileSync(page, "utf8").includes("<html"), "a report is a page");
}
writeFileSync(join(directory, "states.json"), JSON.stringify(moment));
