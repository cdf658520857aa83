/** The fields of the standard scenario syntax: the common ones, the system's settings, and its workloads. */

import { z } from "zod";
import { CORES_PER_HOST, HOST_NETWORK_SETTINGS } from "../../../models/system/constants/hardware.ts";
import type { System } from "../../../models/system/system.ts";
import { arrivalFields } from "../../format/arrival-fields.ts";
import { count, quantity, text, weight, word } from "../../format/fields.ts";
import { diskFields, networkOf } from "../../format/hardware-fields.ts";
import { TIME } from "../../format/quantity.ts";
import { commonFields } from "../../format/schema-common.ts";
import { settingFields } from "../../format/setting-fields.ts";

const hostFields = z
  .strictObject({
    cores: count({ description: "CPU cores per host." }, 1, 1_024).prefault(CORES_PER_HOST),
  })
  .meta({ description: "The hardware of each host." });

export function standardFields({ name, summary, settings, operations, mutations }: System) {
  const operationNames = Object.keys(operations);
  const workloadFields = z
    .strictObject({
      name: text(
        { description: "Unique name of the workload." },
        /^[A-Za-z][\w-]*$/,
        "writers",
        "is not a valid name; use letters, digits, dashes and underscores",
      ),
      arrival: arrivalFields,
      mix: mixFields(operations).prefault({ [operationNames[0]!]: "100%" }),
      start: quantity(TIME, {
        description: "When the workload starts, counted from the start of the warm-up.",
      }).prefault("0s"),
      stop: quantity(TIME, {
        description: "When the workload stops, counted from the start of the warm-up.",
        otherwise: "end of the run",
      }).optional(),
    })
    .meta({ description: "A group of clients with the same behaviour." });
  return z
    .strictObject({
      system: word({ description: `The system to simulate: ${summary}.` }, [name]),
      name: commonFields.name,
      summary: commonFields.summary,
      seed: commonFields.seed,
      duration: commonFields.duration,
      warmup: commonFields.warmup,
      replications: commonFields.replications,
      check: commonFields.check,
      mutation: word(
        { description: `A bug to inject: ${Object.keys(mutations).join(", ") || "there is none"}.` },
        ["none", ...Object.keys(mutations)],
      )
        .prefault("none")
        .meta({ hidden: true }),
      settings: settingFields(settings)
        .meta({ description: `The settings of ${name}.` })
        .prefault({}),
      host: hostFields.prefault({}),
      network: networkOf(HOST_NETWORK_SETTINGS).prefault({}),
      disk: diskFields.prefault({}),
      workload: z
        .array(workloadFields)
        .min(1, { error: "must have at least one workload" })
        .meta({ description: "The client workloads, which run concurrently." }),
      faults: commonFields.faults,
      heal: commonFields.heal,
      variants: commonFields.variants,
      sweep: commonFields.sweep,
      expect: commonFields.expect,
      measured: commonFields.measured,
      measuredFile: commonFields.measuredFile,
      measuredVariant: commonFields.measuredVariant,
      clockError: commonFields.clockError,
    })
    .meta({ title: `bokisim scenario of ${name}`, description: `A scenario of ${name}: ${summary}.` });
}

export type StandardFields = z.output<ReturnType<typeof standardFields>>;

function mixFields(operations: System["operations"]) {
  const fields = Object.entries(operations).map(([name, { description }]) => [
    name,
    weight({ description, otherwise: "0%" }).optional(),
  ]);
  return z
    .strictObject(Object.fromEntries(fields) as Record<string, z.ZodOptional<ReturnType<typeof weight>>>)
    .check(({ value, issues }) => {
      if (issues.length === 0 && !Object.values(value).some((each) => each !== undefined && each > 0)) {
        const message = "at least one operation must have a weight greater than 0";
        issues.push({ code: "custom", input: value, message });
      }
    })
    .meta({ description: "Relative weight of each operation. The weights need not add up to 100%." });
}
