/** Boki's log, as campaigns and cases know it. */

import { z } from "zod";
import { START_UP_NANOS } from "../../../../models/boki/deployment/cluster.ts";
import { LOG_PHASES } from "../../../../models/boki/deployment/phases.ts";
import { INVARIANTS } from "../../../../models/boki/invariants/violations.ts";
import { BOKI_SETTINGS, NETWORK_SETTINGS } from "../../../../models/boki/protocol/config.ts";
import { DEFECT_IDS, DEFECTS, PUBLISHED_DEFECTS } from "../../../../models/boki/protocol/defects.ts";
import { MUTATIONS } from "../../../../models/boki/protocol/mutations.ts";
import { EVERY_RUN } from "../../../../models/system/fuzz/verdict.ts";
import { count, nanos, population, settingsOf } from "../../../cases/case-fields.ts";
import type { CaseSystem } from "../../../cases/case-system.ts";
import { LOG_1 } from "../../../cases/layouts/log-1.ts";
import {
  CASE_BOKI,
  CASE_CLUSTER,
  countOf,
  EMPTY_LOG_CASE,
  type LogCase,
  namesIn,
  type Operation,
  type Place,
} from "./case.ts";
import { deploy } from "./deploy.ts";
import { drawParts } from "./draw.ts";
import { isWithinBudget } from "./fault-budget.ts";
import { givenBy } from "./given.ts";
import { MARKS } from "./marks.ts";
import { drawLost, risksOf } from "./risks.ts";
import { told } from "./told.ts";

const place = z.union([z.enum(["start", "end"]), z.strictObject({ back: count, plus: z.int().optional() })]);
const tag = count;
const logOperations = [
  z.strictObject({
    op: z.literal("append"),
    tags: z.array(tag).default([]),
    dataBytes: z.int().min(1).optional(),
  }),
  z.strictObject({ op: z.enum(["readNext", "readPrev", "readNextBlock"]), tag, at: place }),
  z.strictObject({ op: z.literal("checkTail"), tag }),
  z.strictObject({ op: z.literal("setAuxData"), at: place }),
  z.strictObject({ op: z.literal("trim"), tag, at: place }),
] as const;
const logOperation = z.discriminatedUnion("op", logOperations);
const operation: z.ZodType = z.lazy(() =>
  z.discriminatedUnion("op", [
    ...logOperations,
    z.strictObject({ op: z.literal("sleep"), nanos }),
    z.strictObject({ op: z.literal("all"), operations: z.array(logOperation) }),
    z.strictObject({ op: z.literal("invoke"), operations: z.array(operation) }),
  ]),
);

/** Replicas of a kind are on different nodes. */
const REPLICAS_OF = [
  ["sequencers", "metalogReplicas"],
  ["sequencers", "physicalLogs"],
  ["storages", "userlogReplicas"],
  ["engines", "indexReplicas"],
] as const;

export const LOG: CaseSystem<LogCase> = {
  empty: EMPTY_LOG_CASE,
  firstLayout: LOG_1,
  startUpOf: () => START_UP_NANOS,
  phases: LOG_PHASES,
  bugs: MUTATIONS,
  defects: DEFECTS,
  published: { defects: PUBLISHED_DEFECTS },
  promises: { ...EVERY_RUN, abort: "no role gives up", ...INVARIANTS },
  endless: { name: "L1", alone: true },
  marks: MARKS,
  sizeOf: ({ requests, population }) => ({
    operations: requests.reduce((sum, { operations }) => sum + countOf(operations), 0),
    nodes: Object.values({ ...CASE_CLUSTER, ...population }).reduce((sum, nodes) => sum + nodes, 0),
  }),

  fields: {
    population: z.strictObject(
      Object.fromEntries(Object.keys(CASE_CLUSTER).map((name) => [name, population.optional()])),
    ),
    settings: z.strictObject(settingsOf(BOKI_SETTINGS)),
    network: z.strictObject(settingsOf(NETWORK_SETTINGS)),
    requests: z.array(
      z.strictObject({
        atNanos: nanos.default(0),
        logBook: count.default(1),
        operations: z.array(operation),
      }),
    ),
    defects: z.array(z.enum(DEFECT_IDS)),
    reconfigurations: z.array(
      z.strictObject({ atNanos: nanos, sequencers: z.array(z.int().min(1)).optional() }),
    ),
    settleNanos: nanos,
  },
  mistakeIn(subject) {
    const { settings } = mended(subject);
    return JSON.stringify(settings) === JSON.stringify(subject.settings)
      ? undefined
      : {
          path: ["population"],
          message: "there must be at least as many nodes of a kind as replicas on them",
        };
  },

  givenBy,
  draw: drawParts,
  fillsSpan: true,
  risks: risksOf,
  lose: drawLost,
  survives: isWithinBudget,
  // What stays forbidden is to go on as if nothing were.
  clearLoss: new Set(["L1", "L2", "D1", "S2", "abort"]),
  deploy,
  told,
  ordersIn: ({ reconfigurations }) =>
    reconfigurations.map(({ atNanos }) => ({
      fromNanos: atNanos,
      untilNanos: undefined,
      who: "operator",
      what: "orders the next view",
      result: "",
    })),

  population: Object.fromEntries(
    Object.entries(CASE_CLUSTER).map(([name, usual]) => [name, { usual, least: Math.min(1, usual) }]),
  ),
  lists: ["reconfigurations", "requests"],
  namesIn,
  mended,
  simpler: {
    logBook: () => [1],
    tags: (tags: readonly number[]) => [[], tags.slice(1)],
    op: (op: Operation["op"]) => (op === "readNextBlock" ? ["readNext"] : []),
    at: (at: Place) => (at === "start" ? [] : ["start", { back: 0 }]),
    // What is done in a nested call, or at once, is done one after the other in the call itself.
    operations: (operations: readonly Operation[]) =>
      operations.flatMap((each, i) =>
        "operations" in each ? [operations.toSpliced(i, 1, ...each.operations)] : [],
      ),
  },
};

/** With no more replicas than there are nodes, and another index for reads that are sent away. */
function mended(subject: LogCase): LogCase {
  const cluster = { ...CASE_CLUSTER, ...subject.population };
  const boki = { ...CASE_BOKI, ...subject.settings };
  const settings: Record<string, unknown> = { ...subject.settings };
  for (const [nodes, replicas] of REPLICAS_OF)
    if (boki[replicas] > cluster[nodes]) settings[replicas] = cluster[nodes];
  if (boki.remoteIndexShare > 0 && Math.min(boki.indexReplicas, cluster.engines) < 2)
    settings.remoteIndexShare = 0;
  return { ...subject, settings };
}
