/** Warnings for scenarios of applications, about settings that are valid but have no effect. */

import type { Finding } from "../../format/findings.ts";
import { timetableWarnings } from "../../format/timetable-warning.ts";
import { idleNodes, noEffectUnless } from "../boki/warnings.ts";
import type { Runtime } from "./scenario.ts";
import type { RuntimeFields } from "./schema-runtime.ts";

export function runtimeWarnings(fields: RuntimeFields): Finding[] {
  const { system, log, boki, faults } = fields;
  const hasLog = system === "nightcore-boki";
  return [
    ...(hasLog && faults.length === 0 ? idleNodes(log, boki, "log") : []),
    ...SECTIONS.flatMap(([name, systems]) =>
      noEffectUnless(
        systems.includes(system),
        [name],
        `system is ${system}, and this section applies only to ${systems.join(", ")}`,
      ),
    ),
    ...timetableWarnings(fields),
  ];
}

/** The sections that only some systems use. */
const SECTIONS: readonly (readonly [string, readonly Runtime[]])[] = [
  ["log", ["nightcore-boki"]],
  ["boki", ["nightcore-boki"]],
  ["disk", ["nightcore-boki"]],
  ["rpc", ["rpc"]],
  ["openfaas", ["openfaas"]],
  ["lambda", ["lambda"]],
];
