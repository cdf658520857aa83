/** Validation errors in scenario files and their messages. */

import { describe, expect, test } from "vitest";
import { EXAMPLE, edited, mistakes } from "./example.ts";

/**
 * Each entry has the text to replace in the example, its replacement, and the expected messages with line and
 * column.
 */
const MISTAKES: readonly (readonly [from: string, to: string, messages: readonly string[]])[] = [
  ["localCut:", "localCutt:", ['10:3  boki.localCutt: unknown field; did you mean "localCut"?']],
  [
    "localCut:",
    "tcpReceive:",
    [
      "10:3  boki.tcpReceive: unknown field; allowed here: localCut, globalCut, metalogReplicas, userlogReplicas, indexReplicas, physicalLogs, hashTokens, sealTailEntries, flushInterval, maxLiveRecords, engineCache, engineCacheSize, cacheEntriesMax, auxData, propagateAuxData, storageAuxCacheSize, databaseCacheSize, pageCacheSize, blockingReadLimit, engineThreads, storageThreads, sequencerThreads, gatewayThreads, gatewayBalancing, connectionsPerPeer, remoteIndexShare, zookeeperSessionTimeout, journal, repairInterval, offlineBackups, indexRebuild, syncAtViewEnd, restartCutDelay, retransmitBackoffMax, readRetry, operationTimeout, appendRetries, appendRetryWait, callTimeoutFactor, failurePause, unflushedRecordsMax, unflushedRecordsTarget, appendSizeLimit",
    ],
  ],
  ["boki:\n", "Boki:\n", ['9:1  Boki: unknown field; did you mean "boki"?']],
  [
    "localCut: 300us",
    "localCut: 300",
    ["10:13  boki.localCut: found 300, which has no unit; a time is written as 300us, 300ms or 300s"],
  ],
  [
    "localCut: 300us",
    "localCut: 300lightyears",
    [
      '10:13  boki.localCut: found "300lightyears", which has the unknown unit "lightyears"; the units of a time are ns, us, ms, s, min, h, d',
    ],
  ],
  [
    "localCut: 300us",
    "localCut: 300US",
    [
      '10:13  boki.localCut: found "300US", which has the unknown unit "US"; the units of a time are ns, us, ms, s, min, h, d; did you mean "300us"?',
    ],
  ],
  ["localCut: 300us", "localCut: -3us", ['10:13  boki.localCut: found "-3us", but it must not be negative']],
  ["localCut: 300us", "localCut: 0us", ['10:13  boki.localCut: found "0us", but it must be more than 0']],
  [
    "localCut: 300us",
    "localCut: 0.5ns",
    ['10:13  boki.localCut: found "0.5ns", but it must be a whole number of nanoseconds'],
  ],
  [
    "localCut: 300us",
    "localCut: soon",
    ['10:13  boki.localCut: found "soon", which is not a time, such as "300us"'],
  ],
  [
    "localCut: 300us",
    "localCut: [1us]",
    ['10:3  boki.localCut: found a list, which is not a time, such as "300us"'],
  ],
  [
    "localCut: 300us",
    "localCut: {}",
    ['10:3  boki.localCut: found a mapping, which is not a time, such as "300us"'],
  ],
  [
    "localCut: 300us",
    "localCut: true",
    ['10:13  boki.localCut: found true, which is not a time, such as "300us"'],
  ],
  ["localCut: 300us", "localCut: 1e300h", ['10:13  boki.localCut: found "1e300h", which is too large']],
  [
    "expect:",
    "measured: { append.p50: 1ms, apend.p99: 2ms, append.p98: 2ms }\nexpect:",
    [
      '27:30  measured.apend.p99: there is no operation "apend"; did you mean "append"?',
      '27:46  measured.append.p98: a measurement is named by an operation and one of p50, p75, p90, p95, p99, p99.9, mean, max, throughput, failed, unknown, count, outage, recovery, availability, success, faultFailures, throughputKept, faultThroughput, faultP50, faultP99, baselineThroughput, baselineP50, baselineP99, such as append.p50; did you mean "p90"?',
    ],
  ],
  ["duration: 2s\n", "", ["1:1  duration: is missing; for example: 2s"]],
  ["duration: 2s", "duration: 0s", ['3:11  duration: found "0s", but it must be more than 0']],
  ["duration: 2s", "duration: 30000h", ['3:11  duration: found "30000h", which is too large']],
  ["duration: 2s", "duration:", ["3:1  duration: is missing; for example: 2s"]],
  [
    "engines: 4",
    "<<: { engines: 4,000 }",
    [
      "5:20  cluster.000: unknown field; allowed here: engines, storages, sequencers, spareEngines, spareStorages, spareSequencers, workersPerEngine, coresPerHost, siblingSlowdown, coldCaches, neighbourNoise, runQueues",
    ],
  ],
  [
    "indexReplicas: 4",
    "indexReplicas: 4\nmeasured: fast",
    ['12:11  measured: found "fast", which is not a mapping of fields'],
  ],
  [
    "read: next",
    "logBooks: 10",
    ["26:15  workload.calls.logBooks: found 10, which is not a mapping of fields; valid fields: count, zipf"],
  ],
  [
    "  - append.p50 < 2ms",
    "  append.p50 < 2ms",
    [
      '28:3  expect: found "append.p50 < 2ms - call calls.count > 0", which is not a list; each entry of a list begins with "- "',
    ],
  ],
  ["boki:\n", "bki:\nboki:\n", ['9:1  bki: unknown field; did you mean "boki"?']],
  ["engines: 4", "engines: 4.5", ["5:12  cluster.engines: found 4.5, which is not an integer"]],
  ["engines: 4", "engines: '4,0'", ['5:12  cluster.engines: found "4,0", which is not an integer']],
  ["engines: 4", "engines: 70000", ["5:12  cluster.engines: found 70000, but it must be at most 65535"]],
  [
    "engines: 4",
    "engines: 40000",
    [
      "5:12  cluster.engines: found 40000 engines with 16 function workers each (cluster.workersPerEngine), 640000 in total; at most 400000 fit in memory",
    ],
  ],
  [
    "engines: 4",
    "engines: 2",
    [
      "5:12  cluster.engines: found 2 engines for 4 replicas of an index (boki.indexReplicas); there must be at least as many",
    ],
  ],
  [
    "sequencers: 3",
    "sequencers: 1024",
    ["7:15  cluster.sequencers: found 1024, but it must be at most 1023"],
  ],
  [
    "sequencers: 3\n  workersPerEngine: 16\nboki:\n",
    "sequencers: 2\n  workersPerEngine: 16\nboki:\n  metalogReplicas: 3\n",
    [
      "7:15  cluster.sequencers: found 2 sequencers for 3 replicas of a metalog (boki.metalogReplicas); there must be at least as many",
    ],
  ],
  [
    "storages: 3\n  sequencers: 3\n  workersPerEngine: 16\nboki:\n",
    "storages: 2\n  sequencers: 3\n  workersPerEngine: 16\nboki:\n  userlogReplicas: 3\n",
    [
      "6:13  cluster.storages: found 2 storages for 3 replicas of a record (boki.userlogReplicas); there must be at least as many",
    ],
  ],
  [
    "indexReplicas: 4",
    "indexReplicas: 4\n  metalogReplicas: 0",
    ["12:20  boki.metalogReplicas: found 0, but it must be at least 1"],
  ],
  [
    "indexReplicas: 4",
    "indexReplicas: 4\n  physicalLogs: 4",
    [
      "7:15  cluster.sequencers: found 3 sequencers for 4 physical logs, each with its own primary (boki.physicalLogs); there must be at least as many",
    ],
  ],
  [
    "indexReplicas: 4",
    "indexReplicas: 5",
    [
      "5:12  cluster.engines: found 4 engines for 5 replicas of an index (boki.indexReplicas); there must be at least as many",
    ],
  ],
  [
    "indexReplicas: 4",
    "engineCache: yes",
    ['11:16  boki.engineCache: found "yes", which is neither on nor off'],
  ],
  [
    "indexReplicas: 4",
    "remoteIndexShare: 120%",
    ['11:21  boki.remoteIndexShare: found "120%", but it must be from 0% to 100%'],
  ],
  [
    "indexReplicas: 4",
    "remoteIndexShare: half",
    ['11:21  boki.remoteIndexShare: found "half", which is not a fraction, such as "95%" or 0.95'],
  ],
  [
    "indexReplicas: 4",
    "appendSizeLimit: 2MiB",
    ['11:20  boki.appendSizeLimit: found "2MiB", but it must be at most 1MiB'],
  ],
  [
    "latency: 50us",
    "latency: 50",
    ["13:12  network.latency: found 50, which has no unit; a time is written as 50us, 50ms or 50s"],
  ],
  [
    "latency: 50us",
    "latency: {normal: {}}",
    [
      "13:13  network.latency.normal: unknown field; allowed here: constant, uniform, exponential, lognormal, quantiles, mixture",
    ],
  ],
  [
    "latency: 50us",
    "latency: {uniform: {low: 3us, high: 2us}}",
    ["13:13  network.latency.uniform: low must not be greater than high"],
  ],
  [
    "latency: 50us",
    "latency: {uniform: {low: 3us}}",
    ["13:13  network.latency.uniform.high: is missing; for example: 300us"],
  ],
  [
    "latency: 50us",
    "latency: {}",
    [
      "13:3  network.latency: found none; exactly one of constant, uniform, exponential, lognormal, quantiles, mixture is needed",
    ],
  ],
  [
    "latency: 50us",
    "latency: {constant: 3us, uniform: {low: 1us, high: 2us}}",
    [
      "13:3  network.latency: found constant and uniform; exactly one of constant, uniform, exponential, lognormal, quantiles, mixture is needed",
    ],
  ],
  [
    "latency: 50us",
    "latency: {quantiles: {0%: 1us, 50%: 3us, 100%: 2us}}",
    ["13:13  network.latency.quantiles: values must not decrease, but they do between 50% and 100%"],
  ],
  [
    "latency: 50us",
    "latency: {quantiles: {0%: 1us, 50%: 3us}}",
    ['13:13  network.latency.quantiles: must have the quantiles "0%" and "100%"'],
  ],
  [
    "latency: 50us",
    "latency: {quantiles: {median: 1us}}",
    [
      '13:13  network.latency.quantiles: found the quantile "median"; quantiles are written as "0%", "50%", "99.9%", "100%"',
    ],
  ],
  [
    "latency: 50us",
    "latency: {mixture: []}",
    ["13:13  network.latency.mixture: a mixture needs at least one component"],
  ],
  [
    "latency: 50us",
    "latency: {mixture: [{weight: 1}]}",
    [
      "13:23  network.latency.mixture.0: found none; exactly one of constant, uniform, exponential, lognormal, quantiles is needed in addition to the weight",
    ],
  ],
  [
    "latency: 50us",
    "latency: {mixture: [{constant: 1us}]}",
    ["13:23  network.latency.mixture.0.weight: is missing; for example: 50%"],
  ],
  [
    "latency: 50us",
    "latency: {mixture: [{weight: 0, constant: 1us}]}",
    ["13:13  network.latency.mixture: at least one weight must be greater than 0"],
  ],
  [
    "latency: 50us",
    "latency: {lognormal: {median: 1us, sigma: -1}}",
    ["13:45  network.latency.lognormal.sigma: found -1, but it must not be negative"],
  ],
  [
    "latency: 50us",
    "bandwidth: fast",
    ['13:14  network.bandwidth: found "fast", which is not a bandwidth, such as "10Gbps"; or unlimited'],
  ],
  [
    "latency: 50us",
    "bandwidth: 10gbps",
    [
      '13:14  network.bandwidth: found "10gbps", which has the unknown unit "gbps"; the units of a bandwidth are bps, B/s, Kbps, KB/s, Mbps, MB/s, Gbps, GB/s; did you mean "10Gbps"?',
    ],
  ],
  [
    "latency: 50us",
    "cpuJitter: 1x",
    ['13:14  network.cpuJitter: found "1x", which is not a factor, such as 0.97'],
  ],
  ["append: 1.5us", "apend: 1us", ['15:3  costs.apend: unknown field; did you mean "append"?']],
  [
    "name: writers",
    "name: calls",
    ['23:11  workload.calls.name: found "calls", which is already the name of another workload'],
  ],
  [
    "name: writers\n",
    "name: the writers\n",
    [
      '17:11  workload.the writers.name: found "the writers", which is not a valid name; use letters, digits, dashes and underscores',
    ],
  ],
  [
    "clients: 32",
    "clients: 65",
    [
      "18:39  workload.writers.arrival.closedLoop.clients: found 65 clients, each occupying a function worker, but only 64 workers (cluster.engines x cluster.workersPerEngine)",
    ],
  ],
  [
    "clients: 32",
    "clients: 0",
    ["18:39  workload.writers.arrival.closedLoop.clients: found 0, but it must be at least 1"],
  ],
  [
    "arrival: { closedLoop: { clients: 32, think: 1ms } }",
    "arrival: { open: {} }",
    ['18:16  workload.writers.arrival.open: unknown field; did you mean "poisson"?'],
  ],
  [
    "arrival: { closedLoop: { clients: 32, think: 1ms } }",
    "nested: 0%",
    [
      "17:5  workload.writers.arrival: is missing; expected a mapping of fields, such as { closedLoop: { clients: 1 } }",
    ],
  ],
  [
    "arrival: { closedLoop: { clients: 32, think: 1ms } }",
    "arrival: { closedLoop: { clients: 64} }\n    nested: 5%",
    [
      "19:13  workload.writers.nested: nested calls need a free worker on every engine, but 16 of 16 (cluster.workersPerEngine) are occupied by clients",
    ],
  ],
  [
    "rate: 2k/s",
    "rate: 2000",
    [
      "24:33  workload.calls.arrival.poisson.rate: found 2000, which has no unit; a rate is written as 2000/s or 2000k/s",
    ],
  ],
  [
    "poisson: { rate: 2k/s }",
    "timetable: { rate: 2k/s, threads: 4, connections: 2 }",
    [
      "24:50  workload.calls.arrival.timetable.threads: found 4 threads for 2 connections; each thread needs one",
    ],
  ],
  ["append: 90%", "apend: 90%", ['19:12  workload.writers.mix.apend: unknown field; did you mean "append"?']],
  [
    "append: 90%",
    "append: -1",
    ["19:20  workload.writers.mix.append: found -1, but it must not be negative"],
  ],
  [
    "append: 90%, readPrev: 10%",
    "append: 0",
    ["19:5  workload.writers.mix: at least one operation must have a weight greater than 0"],
  ],
  [
    "append: 90%, readPrev: 10%",
    "",
    ["19:5  workload.writers.mix: at least one operation must have a weight greater than 0"],
  ],
  [
    "tagsPerRecord: 2",
    "tagsPerRecord: 11",
    ["21:20  workload.writers.tagsPerRecord: found 11 tags for each record, but tags.count is 10"],
  ],
  [
    "mix: { readNext: 1 }",
    "mix: { push: 1 }\n    recordSize: 2481B",
    [
      "26:17  workload.calls.recordSize: 2481B and 2 tags of 8B are 2497B, which exceeds the append limit of 2496B (boki.appendSizeLimit)",
    ],
  ],
  [
    "recordSize: 1KiB",
    "recordSize: 2500B",
    [
      "22:17  workload.writers.recordSize: 2500B and 2 tags of 8B are 2516B, which exceeds the append limit of 2496B (boki.appendSizeLimit)",
    ],
  ],
  [
    "recordSize: 1KiB",
    "recordSize: {uniform: {low: 1B, high: 2481B}}",
    [
      "22:5  workload.writers.recordSize: 2481B and 2 tags of 8B are 2497B, which exceeds the append limit of 2496B (boki.appendSizeLimit)",
    ],
  ],
  [
    "recordSize: 1KiB",
    "recordSize: 0B",
    ["22:17  workload.writers.recordSize: a record must be at least 1B"],
  ],
  [
    "recordSize: 1KiB",
    "auxSize: 3KiB",
    ["22:14  workload.writers.auxSize: found 3KiB; auxiliary data must be at most 2496B"],
  ],
  [
    "read: next",
    "read: nxt",
    [
      '26:11  workload.calls.read: found "nxt", which is not one of anywhere, next, { recent: 1000 }; did you mean "next"?',
    ],
  ],
  [
    "read: next",
    "read: {recent: 0}",
    ["26:20  workload.calls.read.recent: found 0, but it must be at least 1"],
  ],
  [
    "read: next",
    "start: 3s",
    ["26:12  workload.calls.start: found 3s, but the run ends after 2.5s (warmup + duration)"],
  ],
  [
    "read: next",
    "start: 1s\n    stop: 1s",
    ["27:11  workload.calls.stop: found 1s, which is not after the start at 1s"],
  ],
  [
    "append.p50 < 2ms",
    "append.p50 < 2",
    ['28:5  expect.0: found "append.p50 < 2"; "2" has no unit; a time is written as 2us, 2ms or 2s'],
  ],
  [
    "append.p50 < 2ms",
    "append.p51 < 2ms",
    ['28:5  expect.0: found "append.p51 < 2ms"; there is no metric "p51"; did you mean "p50"?'],
  ],
  [
    "append.p50 < 2ms",
    "trim.p50 < 2ms",
    [
      '28:5  expect.0: found "trim.p50 < 2ms"; the workload has no operation "trim"; it has: append, readPrev, readNext, call calls',
    ],
  ],
  [
    "append.p50 < 2ms",
    "append is fast",
    [
      '28:5  expect.0: found "append is fast"; an expectation looks like "append.p50 < 2ms": operation, dot, metric, one of <= >= < > =, value',
    ],
  ],
  [
    "append.p50 < 2ms",
    "append.failed = none",
    ['28:5  expect.0: found "append.failed = none"; "none" is not an integer'],
  ],
  [
    "append.p50 < 2ms",
    "append.throughput >= 19k",
    [
      '28:5  expect.0: found "append.throughput >= 19k"; "19k" has the unknown unit "k"; the units of a rate are /s, k/s, M/s',
    ],
  ],
  [
    "  - append.p50 < 2ms",
    "  append.p50: 2ms",
    ["29:1  not valid YAML: a block sequence may not be used as an implicit map key"],
  ],
  [
    "summary: Appends and reads",
    "summary: |\n  two\n  lines",
    ['2:10  summary: found "two\\nlines\\n", which is not one line of text'],
  ],
  [
    "name: example",
    "name: my example",
    [
      '1:7  name: found "my example", which is not a valid name; use letters, digits, dots, dashes and underscores',
    ],
  ],
  ["summary: Appends and reads", "seed: 1.5", ["2:7  seed: found 1.5, which is not an integer"]],
  ["summary: Appends and reads", "seed: -1", ["2:7  seed: found -1, but it must be at least 0"]],
  [
    "summary: Appends and reads",
    "profile: publishd",
    ['2:10  profile: found "publishd", which is not one of intended, published; did you mean "published"?'],
  ],
  [
    "summary: Appends and reads",
    "replications: 0",
    ["2:15  replications: found 0, but it must be at least 1"],
  ],
  ["summary: Appends and reads", "check: maybe", ['2:8  check: found "maybe", which is neither on nor off']],
  [
    "workload:\n",
    "workload: []\nx:\n",
    [
      "16:1  workload: must have at least one workload",
      "17:1  x: unknown field; allowed here: system, name, summary, seed, duration, warmup, replications, check, profile, design, defects, cluster, boki, network, disk, costs, workload, faults, heal, reconfigure, variants, sweep, expect, measured, measuredFile, measuredVariant, clockError",
    ],
  ],
  ["  latency: 50us", "\tlatency: 50us", ["13:1  YAML does not allow a tab here; indent with spaces"]],
  ["engines: 4", "engines: 4\n  engines: 5", ["6:3  this field is given twice"]],
  ["engines: 4", "engines 4", ['5:3  a field is written as "name: value", with a space after the colon']],
  [
    "summary: Appends and reads",
    "summary: Appends: and reads",
    ['2:10  check the indentation: sibling fields must line up; quote a value that contains ": "'],
  ],
  ["  storages: 3", " storages: 3", ["6:1  check the indentation: sibling fields must line up"]],
  ["summary: Appends and reads", "summary: %", ["2:10  quote values that start with this character"]],
  ["engines: 4", "engines: *four", ["5:12  cluster.engines: unknown alias"]],
  [
    "engines: 4",
    "engines: {",
    ["6:3  not valid YAML: flow map in block collection must be sufficiently indented and end with a }"],
  ],
  [
    "name: example",
    "---\nname: a\n---\nname: example",
    ['3:1  a file holds one scenario; remove the "---" and what follows'],
  ],
  ["engines: 4", "engines: !!int 4.x", ["5:12  not valid YAML: unresolved tag: tag:yaml.org,2002:int"]],
  ["engines: 4", "engines: !four 4", ["5:12  not valid YAML: unresolved tag: !four"]],
  [
    "cluster:\n",
    "cluster: &a\n  <<: *a\n",
    ['5:3  cluster: "<<" takes an alias of another mapping, such as *base'],
  ],
  ["engines: 4", "? [a]\n  : 4", ["5:5  cluster: a field's name must be a plain word"]],
  ["engines: 4", "__proto__: 4", ["5:3  cluster: a field's name must be a plain word"]],
  ["engines: 4", "<<: 3", ['5:3  cluster: "<<" takes an alias of another mapping, such as *base']],
];

test("the example is valid", () => {
  expect(mistakes(EXAMPLE)).toEqual([]);
});

describe("a scenario", () => {
  test.each(MISTAKES)("with %j replaced by %j is rejected with the reason", (from, to, messages) => {
    expect(mistakes(edited(from, to))).toEqual(messages.map((message) => `x.yaml:${message}`));
  });

  test("without content is rejected", () => {
    const nothing = 'x.yaml:1:1  the file is empty; a scenario is a mapping that begins with "name: ..."';
    expect(mistakes("")).toEqual([nothing]);
    expect(mistakes("# nothing\n")).toEqual([nothing]);
    expect(mistakes("- a")).toEqual([
      'x.yaml:1:1  found a list; a scenario is a mapping that begins with "name: ..."',
    ]);
  });

  test("without required fields reports all of them", () => {
    expect(mistakes("summary: nothing else")).toEqual([
      "x.yaml:1:1  name: is missing; for example: quickstart",
      "x.yaml:1:1  duration: is missing; for example: 2s",
      "x.yaml:1:1  workload: is missing; expected a list",
    ]);
  });

  test("that is nested too deeply is rejected", () => {
    expect(mistakes(`a: ${"[".repeat(60)}${"]".repeat(60)}`)[0]).toContain("nested more than 50 levels");
  });

  test("whose aliases expand to millions of values is rejected", () => {
    const levels = Array.from(
      { length: 12 },
      (_, i) => `l${i}: &l${i} [${`*l${i - 1}, `.repeat(i === 0 ? 0 : 9)}1]`,
    );
    expect(mistakes(levels.join("\n")).join()).toContain("more than 100000 values");
  });
});
