/** What is right in a scenario of an application and yet does not do what its author expects. */

import type { Finding } from "../../format/findings.ts";
import { rarelyDue } from "../../format/rarely-due.ts";
import { idleNodes, without } from "../boki/remarks.ts";
import type { Runtime } from "./scenario.ts";
import type { RuntimeFields } from "./schema-runtime.ts";

/** Of a scenario of an application. */
export function runtimeRemarksOn(fields: RuntimeFields): Finding[] {
  const { system, log, boki, faults } = fields;
  const hasLog = system === "nightcore-boki";
  return [
    ...(hasLog && faults.length === 0 ? idleNodes(log, boki, "log") : []),
    ...SECTIONS.flatMap(([name, systems]) =>
      without(
        systems.includes(system),
        [name],
        `system is ${system}; it is a setting of ${systems.join(", ")}`,
      ),
    ),
    ...rarelyDue(fields),
  ];
}

/** Parts of a file that only some systems look at. */
const SECTIONS: readonly (readonly [string, readonly Runtime[]])[] = [
  ["log", ["nightcore-boki"]],
  ["boki", ["nightcore-boki"]],
  ["disk", ["nightcore-boki"]],
  ["rpc", ["rpc"]],
  ["openfaas", ["openfaas"]],
  ["lambda", ["lambda"]],
];
