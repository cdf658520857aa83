/** The syntax of scenarios of applications, whichever system hosts them. */

import type { FieldFinding, Path } from "../../format/findings.ts";
import { resolveMeasured } from "../../format/measured/resolve.ts";
import { suggestion } from "../../format/problems.ts";
import { usesMix } from "../../format/replay/request-names.ts";
import { weightWarnings } from "../../format/weights.ts";
import { withLeaderAsPrimary } from "../boki/leader.ts";
import type { ScenarioOrigin, ScenarioSyntax } from "../scenario-syntax.ts";
import { compileRead, type ReadApplication, readApplication, withOverrides } from "./applications/load.ts";
import { recordedApplication } from "./applications/recorded.ts";
import { applicationFormat } from "./applications/schema.ts";
import { collectionWarnings, unusedCollectionSettings } from "./collection.ts";
import { instanceWarnings, withInstances } from "./instances.ts";
import { bindRequests, timeoutWarnings } from "./replayed-requests.ts";
import { resolveRuntime } from "./resolve-runtime.ts";
import { measurableIn, runtimeErrors } from "./rules-runtime.ts";
import type { RuntimeScenario } from "./scenario.ts";
import { type RuntimeFields, runtimeFormat, runtimeReader } from "./schema-runtime.ts";
import { serviceFaultWarnings } from "./services/faults.ts";
import { functionMemories, inertMemories, memoryWarnings, withMemories } from "./services/memory.ts";
import { withResources } from "./services/resources.ts";
import { overrideErrors, serviceWarnings } from "./services/rules.ts";
import { runtimeWarnings, workflowWarnings } from "./warnings.ts";

/** Lets an application gain a mix without breaking the workloads that name none. */
const DEFAULT_MIX = "default";

export const RUNTIME_SYNTAX: ScenarioSyntax<RuntimeFields, RuntimeScenario> = {
  fields: runtimeReader,
  format: runtimeFormat,
  warningsFor: (fields) => [...runtimeWarnings(fields), ...unusedCollectionSettings(fields)],
  resolve(given, from, written) {
    const { file, named, recorded } = from;
    const fields = given.system === "nightcore-boki" ? withLeaderAsPrimary(given) : given;
    const read =
      fields.application === undefined
        ? recordedApplication(recorded, file)
        : named.read(fields.application, readApplication);
    if (!read.ok) return { findings: [{ path: ["application"], message: read.reason }] };
    const unknown = [
      ...namesUnknown(fields, read.content.fields, recorded),
      ...overrideErrors(fields, read.content.fields),
    ];
    if (unknown.length > 0) return { findings: unknown };
    const { variables, services, stores } = fields;
    // A recording whose calls all have names needs no mix, so any will do.
    const mixes = Object.keys(read.content.fields.mixes);
    const anyMix = mixes.includes(DEFAULT_MIX) ? DEFAULT_MIX : mixes[0];
    const compiled = fields.workload.map(({ mix = anyMix }) =>
      compileRead(read.content, { mix, variables, services, stores }),
    );
    const memories = functionMemories(fields, withOverrides(read.content.fields, fields), compiled[0]!);
    const { applications, replays, errors, warnings } = bindRequests(
      compiled.map((each) => withMemories(withResources(each, fields), memories)),
      recorded,
      fields.application === undefined,
    );
    const measured = resolveMeasured(fields, from, measurableIn(fields, applications[0]!));
    const findings = [...errors, ...runtimeErrors(fields, applications[0]!), ...measured.findings];
    return findings.length > 0
      ? { findings }
      : {
          scenario: {
            ...resolveRuntime(fields, applications, file, written, replays),
            ...measured.part,
            ...inertMemories(memories),
          },
          warnings: [
            ...applicationWarnings(read.content),
            ...workflowWarnings(fields, applications[0]!),
            ...collectionWarnings(fields, applications[0]!),
            ...instanceWarnings(fields, applications[0]!),
            ...serviceWarnings(fields, compiled[0]!, applications[0]!),
            ...memoryWarnings(memories, withInstances(applications[0]!, fields)),
            ...serviceFaultWarnings(fields),
            ...timeoutWarnings(fields, applications[0]!, recorded),
            ...warnings,
          ],
        };
  },
};

function applicationWarnings({ source }: ReadApplication): FieldFinding[] {
  return weightWarnings(applicationFormat, source.value).map(({ path, message }) => ({
    path: ["application"],
    message: `${path.join(".")} ${message}`,
  }));
}

/** Reports the variables and mixes that the scenario names but the application does not define. */
function namesUnknown(
  { variables, workload }: RuntimeFields,
  application: ReadApplication["fields"],
  recorded: ScenarioOrigin["recorded"],
): FieldFinding[] {
  const related: readonly Path[] = [["application"]];
  const names = Object.keys(application.variables);
  const mixes = Object.keys(application.mixes);
  const ofVariables = Object.keys(variables).flatMap((name): FieldFinding[] => {
    if (names.includes(name)) return [];
    const message = `the application has no variable "${name}"${suggestion(name, names, "it has")}`;
    return [{ path: ["variables", name], at: "key", related, message }];
  });
  const ofMixes = workload.flatMap(({ mix }, i): FieldFinding[] => {
    if (mix === undefined) {
      const message = `the application has several mixes; choose one with "mix": ${mixes.join(", ")}`;
      return mixes.length > 1 &&
        !mixes.includes(DEFAULT_MIX) &&
        (recorded[i] === undefined || usesMix(recorded[i]))
        ? [{ path: ["workload", i], related, message }]
        : [];
    }
    if (mixes.includes(mix)) return [];
    const message = `the application has no mix "${mix}"${suggestion(mix, mixes, "it has")}`;
    return [{ path: ["workload", i, "mix"], related, message }];
  });
  return [...ofVariables, ...ofMixes];
}
