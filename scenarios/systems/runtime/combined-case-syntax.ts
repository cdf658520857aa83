/** The syntax of case files of Nightcore with Boki's log. It extends that of the two systems' own cases. */

import { z } from "zod";
import { LANGUAGES } from "../../../models/applications/application.ts";
import { WORKFLOW_SETTINGS } from "../../../models/functions/workflow-settings.ts";
import { FUZZED_COLLECTION } from "../../../models/libraries/collection/fuzzing.ts";
import { OBJECTS } from "../../../models/libraries/objects/clients.ts";
import { CASE_CLUSTER, LIBRARY_LOGBOOK, QUEUE_SHARDS } from "../../../models/nightcore-boki/fuzz/case.ts";
import {
  type CaseSyntax,
  count,
  distribution,
  nanos,
  population,
  settingsOf,
} from "../../cases/case-fields.ts";
import { BOKI_CASE_SYNTAX, LOG_STEPS } from "../boki/case-syntax.ts";
import { FUNCTION_FIELDS, LOAD_FIELDS, NIGHTCORE_CASE_SYNTAX } from "./case-syntax.ts";
import { checkWorkflowInput } from "./workflow-input-syntax.ts";

const object = z.enum(OBJECTS);
const action: z.ZodType = z.lazy(() =>
  z.discriminatedUnion("does", [
    z.strictObject({
      does: z.literal("change"),
      reads: z.array(object).default([]),
      writes: z.array(object).min(1),
      meanwhile: z.array(action).default([]),
    }),
    z.strictObject({ does: z.literal("push"), object }),
    z.strictObject({ does: z.literal("look"), reads: z.array(object) }),
    z.strictObject({ does: z.enum(["add", "keep"]) }),
  ]),
);

const shard = count.max(QUEUE_SHARDS - 1).default(0);
const operation: z.ZodType = z.lazy(() => {
  const call = { inputBytes: count.optional(), operations: z.array(operation) };
  return z.discriminatedUnion("op", [
    ...LOG_STEPS,
    z.strictObject({ op: z.enum(["invoke", "invokeAsync"]), ...call }),
    z.strictObject({ op: z.literal("invokeAll"), calls: z.array(z.strictObject(call)).min(1) }),
    z.strictObject({ op: z.literal("cpu"), nanos }),
    z
      .strictObject({
        op: z.enum(["workflow", "workflowAsync"]),
        method: z.string(),
        input: z.unknown().optional(),
      })
      .superRefine(checkWorkflowInput),
    z.strictObject({ op: z.literal("objects"), action }),
    z.strictObject({ op: z.enum(["push", "pop"]), shard }),
    z.strictObject({ op: z.literal("vacuum"), shard, restNanos: nanos }),
    z.strictObject({ op: z.literal("pushLeased") }),
    z.strictObject({ op: z.literal("lease"), leaseNanos: nanos, nanos }),
    z.strictObject({ op: z.literal("vacuumLeased"), restNanos: nanos }),
  ]);
});

const ofLog = BOKI_CASE_SYNTAX.fields;
const ofRuntime = NIGHTCORE_CASE_SYNTAX.fields;
const shapeOf = (schema: z.ZodType | undefined): z.ZodRawShape => (schema as z.ZodObject).shape;

export const COMBINED_CASE_SYNTAX: CaseSyntax = {
  fields: {
    population: z.strictObject(
      Object.fromEntries(
        Object.entries(CASE_CLUSTER).map(([name, usual]) => [
          name,
          population.min(Math.min(1, usual)).optional(),
        ]),
      ),
    ),
    settings: z.strictObject({
      ...shapeOf(ofLog.settings),
      ...shapeOf(ofRuntime.settings),
      ...settingsOf(WORKFLOW_SETTINGS),
      ...settingsOf(FUZZED_COLLECTION),
    }),
    network: z.strictObject({ ...shapeOf(ofRuntime.network), zookeeperDelay: distribution.optional() }),
    functions: z.array(z.strictObject(FUNCTION_FIELDS)).min(1),
    workflowFunctions: z.strictObject({
      language: z.enum(LANGUAGES),
      minWorkers: population.optional(),
      maxWorkers: population,
    }),
    requests: z
      .array(
        z.strictObject({
          ...LOAD_FIELDS,
          logBook: count.default(LIBRARY_LOGBOOK),
          operations: z.array(operation),
        }),
      )
      .min(1),
    defects: ofLog.defects!,
    reconfigurations: ofLog.reconfigurations!,
    startUpNanos: nanos,
  },
  firstLayout: { moved: {}, absent: [] },
};
