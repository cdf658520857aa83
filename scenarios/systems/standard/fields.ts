/** The fields of the standard scenario syntax: the common ones, the system's settings, and its workloads. */

import { z } from "zod";
import { CORES_PER_HOST, HOST_NETWORK_SETTINGS } from "../../../models/system/hardware.ts";
import type { System } from "../../../models/system/system.ts";
import { arrivalFields } from "../../format/arrival-fields.ts";
import { count, quantity, text, weight, word } from "../../format/fields.ts";
import { diskFields, networkOf } from "../../format/hardware-fields.ts";
import { TIME } from "../../format/quantity.ts";
import { commonFields } from "../../format/schema-common.ts";
import { settingFields } from "../../format/setting-fields.ts";

const hostFields = z
  .strictObject({
    cores: count({ description: "Processors of each machine." }, 1, 1_024).prefault(CORES_PER_HOST),
  })
  .meta({ description: "The machines." });

export function standardFields({ name, summary, settings, operations, mutations }: System) {
  const operationNames = Object.keys(operations);
  const workloadFields = z
    .strictObject({
      name: text(
        { description: "Name, unlike that of any other workload." },
        /^[A-Za-z][\w-]*$/,
        "writers",
        "is not a name of letters, digits, dashes and underscores",
      ),
      arrival: arrivalFields,
      mix: mixFields(operations).prefault({ [operationNames[0]!]: "100%" }),
      start: quantity(TIME, {
        description: "When it begins, counted from the start of the warm-up.",
      }).prefault("0s"),
      stop: quantity(TIME, {
        description: "When it ends, counted from the start of the warm-up.",
        otherwise: "end of the run",
      }).optional(),
    })
    .meta({ description: "Clients that do the same." });
  return z
    .strictObject({
      system: word({ description: `What is simulated: ${summary}.` }, [name]),
      name: commonFields.name,
      summary: commonFields.summary,
      seed: commonFields.seed,
      duration: commonFields.duration,
      warmup: commonFields.warmup,
      replications: commonFields.replications,
      check: commonFields.check,
      mutation: word(
        { description: `A bug to switch on: ${Object.keys(mutations).join(", ") || "there is none"}.` },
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
        .min(1, { error: "must have an entry: without clients nothing happens" })
        .meta({ description: "Who does what, when; any number of workloads at the same time." }),
      faults: commonFields.faults,
      heal: commonFields.heal,
      variants: commonFields.variants,
      sweep: commonFields.sweep,
      expect: commonFields.expect,
      measured: commonFields.measured,
      clockError: commonFields.clockError,
    })
    .meta({ title: `bokisim scenario of ${name}`, description: `A scenario of ${name}: ${summary}.` });
}

export type StandardFields = z.output<ReturnType<typeof standardFields>>;

function mixFields(operations: System["operations"]) {
  const fields = Object.entries(operations).map(([name, { description }]) => [
    name,
    weight({ description: description, otherwise: "0%" }).optional(),
  ]);
  return z
    .strictObject(Object.fromEntries(fields) as Record<string, z.ZodOptional<ReturnType<typeof weight>>>)
    .check(({ value, issues }) => {
      if (issues.length === 0 && !Object.values(value).some((each) => each !== undefined && each > 0)) {
        const message = "one operation must have a share of more than 0";
        issues.push({ code: "custom", input: value, message });
      }
    })
    .meta({ description: "Share of each operation. Shares need not add up to 100%: they are weights." });
}
