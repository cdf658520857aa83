/** The operations that runs of an application can measure. */

import { ALL_REQUESTS, handlerOperation } from "../../system/run/operation-names.ts";
import { type Application, LOG_OPERATIONS } from "../application.ts";
import { knownFunctions } from "../program-registry.ts";

export interface HostFeatures {
  /** Whether functions can use a shared log. */
  readonly hasLog: boolean;
  /** Whether the system reports when handlers begin and end. */
  readonly observesHandlers: boolean;
}

/**
 * Returns the requests, the handlers, and the log operations of functions. A program may use any log
 * operation.
 */
export function measurableOperations(
  application: Application,
  { hasLog, observesHandlers }: HostFeatures,
): string[] {
  const handlers = application.functions.map(({ name }) => handlerOperation(name));
  const asked = application.methods.flatMap(({ code }) =>
    code.flatMap((step): readonly string[] => {
      if (step.op === "log") return hasLog ? [step.operation] : [];
      if (step.op !== "program") return [];
      return [...(hasLog ? LOG_OPERATIONS : []), ...(knownFunctions()[step.program]?.measures ?? [])];
    }),
  );
  return [...requestOperations(application), ...(observesHandlers ? handlers : []), ...new Set(asked)];
}

/** The operations that every run measures: all requests together, then each kind where there are several. */
export function requestOperations({ requests }: Application): string[] {
  if (requests.length === 1) return [ALL_REQUESTS];
  return [ALL_REQUESTS, ...requests.map(({ name }) => `${ALL_REQUESTS} ${name}`)];
}

/** Returns the operation that measures each kind of request. */
export const requestKinds = (application: Application): string[] =>
  requestOperations(application).slice(-application.requests.length);

/** Returns the operations that the application's programs record with `measured`. */
export const declaredMeasures = ({ methods }: Application): string[] =>
  methods.flatMap(({ code }) =>
    code.flatMap((step) => (step.op === "program" ? (knownFunctions()[step.program]?.measures ?? []) : [])),
  );
