/** What runs of applications measure. By itself, because threads that simulate need no more of how scenarios are read. */

import { type Application, LOG_OPERATIONS } from "../../../models/applications/application.ts";
import { ALL_REQUESTS, handlerOperation } from "../../../models/system/operation-names.ts";
import { isNightcore, type Runtime } from "../../format/scenario.ts";
import { knownFunctions } from "./functions.ts";

/**
 * What can be measured: requests, handlers where it is known when they begin and end, in Nightcore, and what functions ask of the log. A program may ask
 * it for anything.
 */
export function measurableOperations(system: Runtime, application: Application): string[] {
  const handlers = application.functions.map(({ name }) => handlerOperation(name));
  const hasLog = system === "nightcore-boki";
  const asked = application.methods.flatMap(({ code }) =>
    code.flatMap((step): readonly string[] => {
      if (step.op === "log") return hasLog ? [step.operation] : [];
      if (step.op !== "program") return [];
      return [...(hasLog ? LOG_OPERATIONS : []), ...(knownFunctions()[step.program]?.measures ?? [])];
    }),
  );
  return [...requestOperations(application), ...(isNightcore(system) ? handlers : []), ...new Set(asked)];
}

/** The operations that every run measures: all requests together, then each kind where there are several. */
export function requestOperations({ requests }: Application): string[] {
  if (requests.length === 1) return [ALL_REQUESTS];
  return [ALL_REQUESTS, ...requests.map(({ name }) => `${ALL_REQUESTS} ${name}`)];
}
