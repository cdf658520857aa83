/** The `collection` section of application scenarios: when it applies, and its errors and warnings. */

import type { Application } from "../../../models/applications/application.ts";
import { COLLECTOR, COLLECTOR_CLIENT } from "../../../models/applications/hosting/collectors.ts";
import { programMethods } from "../../../models/applications/hosting/system.ts";
import { hasWorkflows } from "../../../models/applications/program-registry.ts";
import type { CollectionSettings } from "../../../models/functions/collection-settings.ts";
import type { FieldFinding } from "../../format/findings.ts";
import { noEffectUnless } from "../boki/warnings.ts";
import type { RuntimeFields } from "./schema-runtime.ts";

const PATH = ["collection"];

const usesBokiFlow = (
  { workflows: { library = "bokiflow" } }: RuntimeFields,
  application: Application,
): boolean => library === "bokiflow" && hasWorkflows(application);

/** Returns undefined if there is nothing to collect. */
export function collectionOf(
  fields: RuntimeFields,
  application: Application,
): CollectionSettings | undefined {
  const { system, collection } = fields;
  const objects = collection.objects && programMethods(application).length > 0;
  const workflows = collection.workflows && usesBokiFlow(fields, application);
  return system === "nightcore-boki" && (objects || workflows) ? collection : undefined;
}

export function collectionErrors(fields: RuntimeFields, application: Application): FieldFinding[] {
  if (collectionOf(fields, application) === undefined) return [];
  const messages = [
    fields.profile === "published" &&
      "needs trims, which the released code does not have; use the profile intended",
    application.logBook?.variables.length &&
      "covers one LogBook, but the application's logBook depends on the request; give it a constant value",
    application.functions.some(({ name }) => name === COLLECTOR) &&
      `adds a function ${COLLECTOR}; rename the application's function of that name`,
    fields.workload.some(({ name }) => name.startsWith(COLLECTOR_CLIENT)) &&
      `reserves the workload names that start with "${COLLECTOR_CLIENT}"; rename the workload`,
  ];
  return messages.flatMap((message) => (message ? { path: PATH, message } : []));
}

/** The loader keeps only those of these warnings whose field the user has changed. */
export function unusedCollectionSettings({ system, collection }: RuntimeFields): FieldFinding[] {
  const { objects, workflows, ...tuning } = collection;
  return Object.keys(tuning).flatMap((name) =>
    noEffectUnless(
      system !== "nightcore-boki" || objects || workflows,
      [...PATH, name.replace(/Nanos$/, "")],
      "collection.objects and collection.workflows are off",
    ),
  );
}

export function collectionWarnings(fields: RuntimeFields, application: Application): FieldFinding[] {
  if (fields.system !== "nightcore-boki") return [];
  const { objects, workflows, executionLifetimeNanos } = fields.collection;
  return [
    ...noEffectUnless(
      !objects || programMethods(application).length > 0,
      [...PATH, "objects"],
      "no function runs a program",
    ),
    ...noEffectUnless(
      !workflows || usesBokiFlow(fields, application),
      [...PATH, "workflows"],
      "no workflow runs on BokiFlow",
    ),
    ...(workflows && executionLifetimeNanos >= fields.warmup + fields.duration
      ? [
          {
            path: [...PATH, "workflows"],
            message: "trims no workflow, because the run is not longer than collection.executionLifetime",
          },
        ]
      : []),
  ];
}
