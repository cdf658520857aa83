/** Turns recordings into an application and a scenario (docs/guides/import.md). */

import { countedPlain } from "../../sim/counts.ts";
import { VALUES_MAX } from "../format/files/source.ts";
import { offsetOfValue } from "../format/files/value-count.ts";
import { InputError } from "../format/input-error.ts";
import { readableCount } from "../format/quantity.ts";
import { applicationYaml } from "./application-yaml.ts";
import { flatSteps, type InferredApplication, inferApplication } from "./model.ts";
import { dashed, Namespace } from "./names.ts";
import type { ImportOptions } from "./options.ts";
import type { Recording } from "./recording.ts";
import { orderedForFit } from "./recording-checks.ts";
import { assumedResources } from "./resources/assumed.ts";
import type { Resources } from "./resources/resources.ts";
import { type Station, stationsOf } from "./resources/stations.ts";
import { scenarioYaml } from "./scenario-yaml.ts";

export interface Imported {
  readonly options: ImportOptions;
  /** In ascending order of load. The application comes from the first, which has the least queueing. */
  readonly recordings: readonly Recording[];
  readonly application: InferredApplication;
  readonly stations: readonly Station[];
  readonly resources: Resources;
}

export interface ImportedFiles {
  readonly applicationText: string;
  readonly scenarioText: string;
}

/** Infers the application, with assumed resources. Throws `InputError` if the recordings do not belong together. */
export function importTraces(given: readonly Recording[], options: ImportOptions): Imported {
  const recordings = given.length === 1 ? given : orderedForFit(given);
  const application = inferApplication(recordings[0]!);
  const stations = stationsOf(recordings);
  return {
    options: { ...options, name: new Namespace("app").claim(dashed(options.name)) },
    recordings,
    application,
    stations,
    resources: assumedResources(application, stations, options.selfTime),
  };
}

/** Throws `InputError` if the application is too large. */
export function filesOf({ application, resources, recordings, options }: Imported): ImportedFiles {
  const rates = recordings.flatMap(({ perSecond }) => perSecond ?? []);
  const { text, hasTransport } = applicationYaml(application, resources, rates, options);
  if (offsetOfValue(text, VALUES_MAX) !== undefined) throw tooLarge(application);
  return {
    applicationText: text,
    scenarioText: scenarioYaml(application, resources, rates, options, hasTransport),
  };
}

function tooLarge({ functions, requests }: InferredApplication): InputError {
  const sizes = functions
    .map(({ service, methods }) => ({
      service,
      steps: flatSteps(methods.flatMap(({ steps }) => steps)).length,
    }))
    .sort((a, b) => b.steps - a.steps);
  const largest = sizes.slice(0, 3).map(({ service, steps }) => `${service} (${readableCount(steps)})`);
  return new InputError(
    `The application would exceed the limit of ${readableCount(VALUES_MAX)} values in a file, so nothing was written. It has ${countedPlain(requests.length, "request")}, and the services with the most steps are ${largest.join(", ")}. Import the traces of fewer requests, or leave out the database spans of these services.`,
  );
}
