/** Translates the validated fields of a Boki scenario into the model's configuration. */

import { DEFECT_IDS, type DefectId, PUBLISHED_DEFECTS } from "../../../models/boki/protocol/defects.ts";
import { Mutation } from "../../../models/boki/protocol/mutations.ts";
import type { BokiScenario } from "../../../models/boki/scenario.ts";
import type { WorkloadConfig } from "../../../models/boki/workload/config.ts";
import type { ReadPosition } from "../../../models/boki/workload/operations.ts";
import type { Replay } from "../../../models/system/replay/replay.ts";
import {
  resolveArrival,
  resolveExpectations,
  resolveWarmup,
  withoutUndefined,
} from "../../format/common-resolve.ts";
import { resolveFaults } from "../../format/faults/resolve.ts";
import { resolveZones } from "../../format/faults/zones.ts";
import type { Loaded } from "../../format/scenario.ts";
import { operationsOf } from "./measured-operations.ts";
import type { ScenarioFields } from "./schema.ts";

type WorkloadFields = ScenarioFields["workload"][number];

export function resolve(
  fields: ScenarioFields,
  file: string,
  written: Readonly<Record<string, unknown>>,
  replays: readonly (Replay | undefined)[],
): Loaded<BokiScenario> {
  const { name, summary, seed, replications, check, profile, cluster, disk, costs } = fields;
  const { zones, ...network } = fields.network;
  return {
    system: "boki",
    name,
    summary,
    file,
    seed,
    durationNanos: fields.duration,
    ...resolveWarmup(fields),
    replications,
    check,
    profile,
    defects: resolveDefects(fields),
    mutation: Mutation[fields.mutation],
    cluster,
    boki: fields.boki,
    network,
    disk,
    costs,
    workloads: fields.workload.map((each, i) => resolveWorkload(each, replays[i])),
    ...resolveZones(zones),
    faults: resolveFaults(fields),
    reconfigurations: fields.reconfigure.map(({ at, sequencers }) => ({
      atNanos: at,
      ...(sequencers === undefined ? {} : { sequencers }),
    })),
    expectations: resolveExpectations(fields.expect, operationsOf(fields.workload)),
    measurements: [],
    variants: [],
    written,
  };
}

function resolveDefects({ profile, defects }: ScenarioFields): DefectId[] {
  const on = new Set([...(profile === "published" ? PUBLISHED_DEFECTS : []), ...defects]);
  return DEFECT_IDS.filter((id) => on.has(id));
}

export function tagsPerRecordOf({
  tagsPerRecord,
  tags,
}: Pick<WorkloadFields, "tags" | "tagsPerRecord">): number {
  return tagsPerRecord ?? Math.min(1, tags.count);
}

function resolveWorkload(fields: WorkloadFields, replay: Replay | undefined): WorkloadConfig {
  const { name, logBooks, tags, recordSize, auxSize, keepRecords, nested, start, stop } = fields;
  return {
    name,
    arrival: resolveArrival(fields.arrival, replay),
    mix: withoutUndefined(fields.mix),
    logBooks: { count: logBooks.count, zipfExponent: logBooks.zipf },
    tags: { count: tags.count, zipfExponent: tags.zipf },
    tagsPerRecord: tagsPerRecordOf(fields),
    recordBytes: recordSize,
    auxBytes: auxSize,
    readPosition: resolveRead(fields.read),
    keepRecords,
    nestedShare: nested,
    startNanos: start,
    ...(stop === undefined ? {} : { stopNanos: stop }),
  };
}

function resolveRead(read: WorkloadFields["read"]): ReadPosition {
  if (typeof read === "string") return { kind: read };
  return { kind: "recent", records: read.recent! };
}
