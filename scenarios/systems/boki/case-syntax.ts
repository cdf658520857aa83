/** The syntax of case files of Boki's log. */

import { z } from "zod";
import { CASE_CLUSTER } from "../../../models/boki/fuzz/case.ts";
import { BOKI_SETTINGS, NETWORK_SETTINGS } from "../../../models/boki/protocol/config.ts";
import { DEFECT_IDS } from "../../../models/boki/protocol/defects.ts";
import { THRESHOLDS } from "../../../models/boki/protocol/thresholds.ts";
import { type CaseSyntax, count, nanos, population, settingsOf } from "../../cases/case-fields.ts";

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
/** The steps of a call, other than nested calls. */
export const LOG_STEPS = [
  ...logOperations,
  z.strictObject({ op: z.literal("sleep"), nanos }),
  z.strictObject({ op: z.literal("all"), operations: z.array(z.discriminatedUnion("op", logOperations)) }),
] as const;
const operation: z.ZodType = z.lazy(() =>
  z.discriminatedUnion("op", [
    ...LOG_STEPS,
    z.strictObject({ op: z.literal("invoke"), operations: z.array(operation) }),
  ]),
);

export const BOKI_CASE_SYNTAX: CaseSyntax = {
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
    startUpNanos: nanos,
    thresholds: z.strictObject(
      Object.fromEntries(
        Object.entries(THRESHOLDS).map(([name, usual]) => [name, z.int().min(1).default(usual)]),
      ),
    ),
  },
  // The public API still uses this layout (legacy-cases.ts).
  firstLayout: {
    moved: { cluster: "population", boki: "settings", calls: "requests" },
    absent: ["system"],
  },
  omitsSystemInFileName: true,
};
