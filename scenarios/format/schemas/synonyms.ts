/** The ordinary words that people write in place of a field's name. */

/**
 * Each row has fields, with the likeliest first, and the words that can mean them. A word only suggests a field that the
 * format has, so one row serves several systems.
 */
const SYNONYMS: readonly (readonly [fields: string, words: string])[] = [
  ["summary", "description comment"],
  ["name", "title id label scenario"],
  ["for duration stop", "duration length lasts during downtime"],
  ["duration", "time runtime runFor simulationTime"],
  ["warmup", "rampUp"],
  ["replications", "runs repetitions repeats trials iterations seeds"],
  ["check", "invariants checkInvariants verify"],
  ["expect", "assert assertions expectations thresholds slo sla"],
  ["system", "protocol platform model"],
  ["application", "app"],
  ["cluster settings", "topology deployment infrastructure cluster"],
  ["set settings boki nightcore", "config configuration options parameters params overrides settings"],
  ["variants", "variations alternatives experiments compare"],
  ["faults", "failures chaos nemesis events inject faultInjection"],
  ["workload", "load traffic"],

  ["storages", "storageServers dataNodes shards"],
  ["engines nodes", "functionNodes computeNodes workerNodes"],
  ["nodes servers replicas", "nodes servers hosts machines clusterSize"],
  ["sequencers orderers", "sequencers orderers"],
  ["replicas userlogReplicas nodes servers", "replicationFactor replication replicas rf copies"],
  ["cores coresPerHost coresPerNode", "cores cpus vcpus"],
  ["workersPerEngine", "workers"],
  ["spares spareSequencers", "spares standbys"],
  ["globalCut cutEvery", "cutInterval cut batchInterval"],
  ["zookeeperSessionTimeout electionTimeout detection", "sessionTimeout failureDetection detectionTimeout"],
  ["latency", "delay rtt"],

  ["closedLoop", "closed"],
  ["poisson", "open openLoop exponential random"],
  ["constantRate", "constant fixed fixedRate uniform"],
  ["rate", "rps qps tps throughput arrivalRate requestRate requestsPerSecond perSecond lambda"],
  ["clients connections", "users vus virtualUsers concurrency threads clients"],
  ["think", "sleep wait"],
  ["mix", "operations ops weights ratios"],
  ["append write put", "write append put insert"],
  ["read readNext get", "read get"],
  ["recordSize commandSize", "size payload payloadSize messageSize valueSize"],
  ["timeout requestTimeout", "deadline timeout"],
  ["attempts retry", "retries maxRetries maxAttempts tries"],

  ["at start", "time when start startAt begin after"],
  ["every interval", "interval period repeat every"],
  ["stop for", "end endAt stopAt"],
  ["for", "restartAfter recoverAfter healAfter recover heal"],
  ["crash", "kill fail stop down shutdown terminate restart reboot"],
  ["pause", "freeze hang stall suspend gcPause"],
  ["partition", "isolate split netsplit disconnect networkPartition"],
  ["loss", "drop dropMessages messageLoss"],
  ["by delay", "latency lag delay amount"],
  ["factor slow slowCpu", "slow slowdown factor multiplier by"],
  ["disk", "slowDisk"],
  ["offset clock", "skew clockSkew"],
  ["of", "target nodes process who on from"],
  ["share", "rate probability percent percentage fraction ratio"],
];

/** These words add nothing to a name: `numStorageNodes` and `storage_count` both mean `storages`. */
const FILLERS = new Set(["n", "num", "number", "of", "count", "node", "time", "m", "sec", "second"]);

/** Reduces a name to its meaningful words, in the singular and in lower case. */
function stemOf(name: string): string {
  const words = name.split(/[-_ ]|(?<=[a-z])(?=[A-Z])/).map((word) => word.toLowerCase().replace(/s$/, ""));
  const meaningful = words.filter((word) => !FILLERS.has(word));
  return meaningful.join("") || (words.includes("node") ? "node" : words.join(""));
}

const ROWS = SYNONYMS.map(([fields, words]) => ({
  meant: fields.split(" "),
  stems: words.split(" ").map(stemOf),
}));

/** Returns the `fields` that a name can mean, with the likeliest first. */
export function meaningsOf(name: string, fields: readonly string[]): string[] {
  const stem = stemOf(name);
  const synonyms = ROWS.filter(({ stems }) => stems.includes(stem))
    .flatMap(({ meant }) => meant)
    .filter((field) => fields.includes(field));
  return [...synonyms, ...fields.filter((field) => stemOf(field) === stem)].sort(
    (a, b) => Number(isSameWord(b, name)) - Number(isSameWord(a, name)),
  );
}

const isSameWord = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase();
