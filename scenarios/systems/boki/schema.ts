/**
 * The scenario format. This is its only definition: the loader reads with it, the JSON Schema for editors and the field
 * tables of docs/reference/scenario-fields.md are made from it. A default that the models own is taken from there.
 */

import { z } from "zod";
import { COST_SETTINGS } from "../../../models/boki/deployment/costs.ts";
import { DEFECT_IDS } from "../../../models/boki/protocol/defects.ts";
import { Mutation, type MutationName } from "../../../models/boki/protocol/mutations.ts";
import { reconfigureFields } from "../../format/faults/schema.ts";
import { word } from "../../format/fields.ts";
import { diskFields } from "../../format/hardware-fields.ts";
import type { Format } from "../../format/json-schema.ts";
import { commonFields } from "../../format/schema-common.ts";
import { allOpen, sectionOf } from "../../format/setting-fields.ts";
import { formatOf } from "../../format/zod-format.ts";
import { bokiFields, clusterFields, networkFields, withReplicas } from "./schema-cluster.ts";
import { workloadFields } from "./schema-workload.ts";

/** A whole file. Fields in the order of the reference. */
export const scenarioFields = z
  .strictObject({
    system: word({ description: "What is simulated: the log." }, ["boki"]).prefault("boki"),
    name: commonFields.name,
    summary: commonFields.summary,
    seed: commonFields.seed,
    duration: commonFields.duration,
    warmup: commonFields.warmup,
    replications: commonFields.replications,
    check: commonFields.check,
    profile: commonFields.profile,
    defects: z
      .array(word({ description: "A defect of the release." }, DEFECT_IDS))
      .meta({
        description:
          "Defects of the release that are switched on besides those of the profile, `P1` to `P21`; docs/models/boki-recovery.md says what each is.",
      })
      .prefault([]),
    mutation: word({ description: "A bug to switch on." }, Object.keys(Mutation) as MutationName[])
      .prefault("none")
      .meta({ hidden: true }),
    cluster: clusterFields.prefault({}),
    boki: bokiFields(
      "The settings of Boki. Defaults are those of the released system; the published experiments ran with others, which scenarios/quickstart.yaml has.",
    ).prefault({}),
    network: networkFields.prefault({}),
    disk: diskFields.prefault({}),
    costs: sectionOf(
      COST_SETTINGS,
      "CPU times of single steps, instead of the calibrated ones of `models/boki/deployment/costs.ts`, which docs/results/calibration.md gives the reasons of.",
      { open: allOpen(COST_SETTINGS) },
    ).prefault({}),
    workload: z
      .array(workloadFields)
      .min(1, { error: "must have an entry: without clients nothing happens" })
      .meta({ description: "Who calls what, when; any number of workloads at the same time." }),
    faults: commonFields.faults,
    heal: commonFields.heal,
    reconfigure: z
      .array(reconfigureFields)
      .meta({ description: "Orders of the operator to move on to a new view." })
      .prefault([]),
    variants: commonFields.variants,
    sweep: commonFields.sweep,
    expect: commonFields.expect,
    measured: commonFields.measured,
    clockError: commonFields.clockError,
  })
  .meta({
    title: "bokisim scenario",
    description: "A scenario of bokisim: a cluster, its load and what is expected of it.",
  });

/** Reads a file; what it leaves open follows from what it says. */
export const scenarioReader = scenarioFields.transform((fields) => ({
  ...fields,
  boki: withReplicas(fields.boki, fields.cluster, fields.profile),
}));

/** A file that was read. */
export type ScenarioFields = z.output<typeof scenarioReader>;

export const scenarioFormat: Format = formatOf(scenarioFields);
