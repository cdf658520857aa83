/**
 * The schema of Boki scenarios. The loader, the JSON Schema for editors and docs/reference/scenario-fields.md
 * all derive from it. Defaults come from the model's settings.
 */

import { z } from "zod";
import { COST_SETTINGS } from "../../../models/boki/deployment/costs.ts";
import { DEFECT_IDS } from "../../../models/boki/protocol/defects.ts";
import { Mutation, type MutationName } from "../../../models/boki/protocol/mutations.ts";
import { reconfigureFields } from "../../format/faults/schema.ts";
import { word } from "../../format/fields.ts";
import { diskFields } from "../../format/hardware-fields.ts";
import { commonFields } from "../../format/schema-common.ts";
import type { Format } from "../../format/schemas/json-schema.ts";
import { allOpen, sectionOf } from "../../format/setting-fields.ts";
import { formatOf } from "../../format/zod-format.ts";
import { bokiFields, clusterFields, networkFields, withReplicas } from "./schema-cluster.ts";
import { workloadFields } from "./schema-workload.ts";

/** Fields are listed in the order of the reference page. */
export const scenarioFields = z
  .strictObject({
    system: word({ description: "The system to simulate: Boki's shared log." }, ["boki"]).prefault("boki"),
    name: commonFields.name,
    summary: commonFields.summary,
    seed: commonFields.seed,
    duration: commonFields.duration,
    warmup: commonFields.warmup,
    replications: commonFields.replications,
    check: commonFields.check,
    profile: commonFields.profile,
    design: commonFields.design,
    defects: z
      .array(word({ description: "A defect of the released code." }, DEFECT_IDS))
      .meta({
        description:
          "Defects of the released code to enable in addition to those of the profile, `P1` to `P22`; see docs/reference/defects.md.",
      })
      .prefault([]),
    mutation: word({ description: "A bug to inject." }, Object.keys(Mutation) as MutationName[])
      .prefault("none")
      .meta({ hidden: true }),
    cluster: clusterFields.prefault({}),
    boki: bokiFields(
      "Boki's settings. The defaults are those of the released code. The paper's experiments used other values, which scenarios/quickstart.yaml sets.",
    ).prefault({}),
    network: networkFields.prefault({}),
    disk: diskFields.prefault({}),
    costs: sectionOf(
      COST_SETTINGS,
      "Overrides the calibrated CPU time of individual steps; see docs/reference/costs.md.",
      { open: allOpen(COST_SETTINGS) },
    ).prefault({}),
    workload: z
      .array(workloadFields)
      .min(1, { error: "must have at least one workload" })
      .meta({ description: "The client workloads, which run concurrently." }),
    faults: commonFields.faults,
    heal: commonFields.heal,
    reconfigure: z
      .array(reconfigureFields)
      .meta({ description: "View changes requested by the operator." })
      .prefault([]),
    variants: commonFields.variants,
    sweep: commonFields.sweep,
    expect: commonFields.expect,
    measured: commonFields.measured,
    measuredFile: commonFields.measuredFile,
    measuredVariant: commonFields.measuredVariant,
    clockError: commonFields.clockError,
  })
  .meta({
    title: "bokisim scenario",
    description: "A scenario of bokisim: a cluster, its load and what is expected of it.",
  });

/** Parses a scenario and fills in the defaults that depend on other fields. */
export const scenarioReader = scenarioFields.transform((fields) => ({
  ...fields,
  boki: withReplicas(fields.boki, fields.cluster, fields.profile),
}));

/** The parsed fields of a Boki scenario. */
export type ScenarioFields = z.output<typeof scenarioReader>;

export const scenarioFormat: Format = formatOf(scenarioFields);
