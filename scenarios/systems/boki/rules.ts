/** Cross-field validation rules for Boki scenarios. */

import { AUX_BYTES_MAX } from "../../../models/boki/protocol/config.ts";
import { counted } from "../../../sim/counts.ts";
import { largest } from "../../../sim/random/distribution.ts";
import { expectationErrors, timesNeedWarmup, workloadNamesDiffer } from "../../format/common-rules.ts";
import type { FieldFinding, Path } from "../../format/findings.ts";
import { formatQuantity, SIZE, TIME } from "../../format/quantity.ts";
import { operationsOf } from "./measured-operations.ts";
import { tagsPerRecordOf } from "./resolve.ts";
import { faultErrors } from "./rules-faults.ts";
import type { ScenarioFields } from "./schema.ts";

const BYTES_PER_TAG = 8;
/** A pushed record has its queue's tag and the tag of all pushes. */
const TAGS_PER_PUSH = 2;

type Workload = ScenarioFields["workload"][number];

export function bokiErrors(fields: ScenarioFields): FieldFinding[] {
  return [
    ...replicasFit(fields),
    ...workersFit(fields),
    ...workersSuffice(fields),
    ...workloadNamesDiffer(fields),
    ...fields.workload.flatMap((workload, i) => workloadFits(fields, workload, ["workload", i])),
    ...faultErrors(fields),
    ...timesNeedWarmup(fields),
    ...bokiExpectationErrors(fields),
  ];
}

/** Each replica needs its own node. */
function replicasFit({ cluster, boki }: ScenarioFields): FieldFinding[] {
  const enough = (
    nodes: "sequencers" | "storages" | "engines",
    replicas: "metalogReplicas" | "userlogReplicas" | "indexReplicas" | "physicalLogs",
  ): FieldFinding[] =>
    cluster[nodes] >= boki[replicas]
      ? []
      : [
          {
            path: ["cluster", nodes],
            related: [["boki", replicas]],
            message: `found ${cluster[nodes]} ${nodes} for ${boki[replicas]} ${REPLICAS[replicas]} (boki.${replicas}); there must be at least as many`,
          },
        ];
  return [
    ...enough("sequencers", "metalogReplicas"),
    ...enough("sequencers", "physicalLogs"),
    ...enough("storages", "userlogReplicas"),
    ...enough("engines", "indexReplicas"),
  ];
}

const REPLICAS = {
  metalogReplicas: "replicas of a metalog",
  physicalLogs: "physical logs, each with its own primary",
  userlogReplicas: "replicas of a record",
  indexReplicas: "replicas of an index",
} as const;

/** Workers are allocated up front at about 8 KB each, and a Node thread has a 4 GB heap. */
const WORKERS_MAX = 400_000;

function workersFit({
  cluster: { engines, spareEngines, workersPerEngine },
}: ScenarioFields): FieldFinding[] {
  const workers = (engines + spareEngines) * workersPerEngine;
  if (workers <= WORKERS_MAX) return [];
  const message = `found ${engines + spareEngines} engines with ${workersPerEngine} function workers each (cluster.workersPerEngine), ${workers} in total; at most ${WORKERS_MAX} fit in memory`;
  return [{ path: ["cluster", "engines"], related: [["cluster", "workersPerEngine"]], message }];
}

/** Returns the number of clients of each closed-loop or paced workload. */
export function loopingClients({ workload }: Pick<ScenarioFields, "workload">) {
  return workload.flatMap(({ arrival }, i) => {
    if (arrival.closedLoop !== undefined)
      return [{ i, kind: "closedLoop", clients: arrival.closedLoop.clients }];
    return arrival.paced === undefined ? [] : [{ i, kind: "paced", clients: arrival.paced.clients }];
  });
}

/** A looping client occupies a worker for the whole run, so a client without a worker would never start. */
function workersSuffice({ cluster, workload }: ScenarioFields): FieldFinding[] {
  const looping = loopingClients({ workload });
  const clients = looping.reduce((sum, each) => sum + each.clients, 0);
  const workers = cluster.engines * cluster.workersPerEngine;
  const paths: Path[] = looping.map(({ i, kind }) => ["workload", i, "arrival", kind, "clients"]);
  const related: Path[] = [...paths, ["cluster", "engines"], ["cluster", "workersPerEngine"]];
  const [path = []] = paths;
  const together = looping.length > 1 ? "clients in all workloads together" : "clients";
  if (clients > workers) {
    const message = `found ${clients} ${together}, each occupying a function worker, but only ${workers} workers (cluster.engines x cluster.workersPerEngine)`;
    return [{ path, related, message }];
  }
  // Calls are assigned round-robin, so the busiest engine has this many clients.
  const fullest = Math.ceil(clients / cluster.engines);
  const nesting = workload.findIndex(({ nested }) => nested > 0);
  if (nesting >= 0 && clients > 0 && fullest >= cluster.workersPerEngine) {
    const message = `nested calls need a free worker on every engine, but ${fullest} of ${cluster.workersPerEngine} (cluster.workersPerEngine) are occupied by clients`;
    return [{ path: ["workload", nesting, "nested"], related, message }];
  }
  return [];
}

function workloadFits(fields: ScenarioFields, workload: Workload, path: Path): FieldFinding[] {
  const { tags, recordSize, auxSize, mix, arrival, start, stop } = workload;
  const tagsPerRecord = tagsPerRecordOf(workload);
  const limit = fields.boki.appendBytesMax;
  const findings: FieldFinding[] = [];
  const add = (field: string, message: string, ...related: Path[]) =>
    findings.push({ path: [...path, ...field.split(".")], related, message });

  if (tagsPerRecord > tags.count) {
    const message = `found ${tagsPerRecord} tags for each record, but tags.count is ${tags.count}`;
    add("tagsPerRecord", message, [...path, "tags", "count"]);
  }
  const recordBytes = largest(recordSize);
  const tagsMost = Math.max(
    (mix.append ?? 0) > 0 ? tagsPerRecord : 0,
    (mix.push ?? 0) > 0 ? TAGS_PER_PUSH : 0,
  );
  const appendBytes = recordBytes + BYTES_PER_TAG * tagsMost;
  // An unbounded distribution is allowed. Samples over the limit fail during the run, as they do in Boki's
  // client library.
  if (tagsMost > 0 && Number.isFinite(recordBytes) && appendBytes > limit) {
    const size = `${formatQuantity(SIZE, recordBytes)} and ${counted(tagsMost, "tag")} of ${BYTES_PER_TAG}B are ${formatQuantity(SIZE, appendBytes)}`;
    const message = `${size}, which exceeds the append limit of ${formatQuantity(SIZE, limit)} (boki.appendSizeLimit)`;
    add("recordSize", message, [...path, "tagsPerRecord"], ["boki", "appendSizeLimit"]);
  }
  if (recordBytes < 1) add("recordSize", "a record must be at least 1B");
  const auxBytes = largest(auxSize);
  if (auxBytes < 1) add("auxSize", "auxiliary data must be at least 1B");
  if (Number.isFinite(auxBytes) && auxBytes > AUX_BYTES_MAX) {
    const most = formatQuantity(SIZE, AUX_BYTES_MAX);
    add("auxSize", `found ${formatQuantity(SIZE, auxBytes)}; auxiliary data must be at most ${most}`);
  }
  const { threads = 1, connections = 1 } = arrival.timetable ?? {};
  if (threads > connections) {
    const message = `found ${threads} threads for ${connections} connections; each thread needs one`;
    add("arrival.timetable.threads", message, [...path, "arrival", "timetable", "connections"]);
  }
  const end = fields.warmup + fields.duration;
  if (start >= end) {
    const message = `found ${formatQuantity(TIME, start)}, but the run ends after ${formatQuantity(TIME, end)} (warmup + duration)`;
    add("start", message, ["duration"], ["warmup"]);
  }
  if (stop !== undefined && stop <= start) {
    const message = `found ${formatQuantity(TIME, stop)}, which is not after the start at ${formatQuantity(TIME, start)}`;
    add("stop", message, [...path, "start"]);
  }
  return findings;
}

function bokiExpectationErrors({ expect, workload, faults, reconfigure }: ScenarioFields): FieldFinding[] {
  const operations = operationsOf(workload);
  const mixes: Path[] = workload.map((_, i) => ["workload", i, "mix"]);
  const disturbed = { faults: faults.length > 0, reconfigurations: reconfigure.length > 0 };
  return expectationErrors(expect, operations, mixes, disturbed);
}
