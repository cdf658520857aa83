/** Warnings for scenarios of applications, about settings that are valid but do not have their effect. */

import type { Application } from "../../../models/applications/application.ts";
import { hasWorkflows } from "../../../models/applications/program-registry.ts";
import { unmodelledCrash } from "../../format/faults/rules.ts";
import type { FieldFinding } from "../../format/findings.ts";
import { timetableWarnings } from "../../format/timetable-warning.ts";
import { ZOOKEEPER_HOST } from "../boki/rules-faults.ts";
import { idleNodes, noEffectUnless } from "../boki/warnings.ts";
import { isNightcore, type Runtime } from "./scenario.ts";
import type { RuntimeFields } from "./schema-runtime.ts";

export function runtimeWarnings(fields: RuntimeFields): FieldFinding[] {
  const { system, log, boki, faults, operationFaults = [] } = fields;
  const hasLog = system === "nightcore-boki";
  return [
    ...(hasLog && faults.length === 0 ? idleNodes(log, boki, "log") : []),
    ...(hasLog ? zooKeeperCrashes(fields) : []),
    ...SECTIONS.flatMap(([name, systems]) =>
      noEffectUnless(
        systems.includes(system),
        [name],
        `system is ${system}, and this section applies only to ${systems.join(", ")}`,
      ),
    ),
    ...noEffectUnless(
      isNightcore(system),
      ["nightcore", "launchDelay"],
      `system is ${system}, which has no launchers`,
    ),
    ...noEffectUnless(
      system !== "rpc" && system !== "openfaas",
      ["workers", "min"],
      `system is ${system}, whose workers need no launch`,
    ),
    ...["nodes", "coresPerNode"].flatMap((name) =>
      noEffectUnless(system !== "lambda", ["cluster", name], "system is lambda, which has no worker nodes"),
    ),
    ...timetableWarnings(fields),
    ...(faults.length + operationFaults.length === 0
      ? [
          {
            path: ["heal"],
            message: "applies only to the faults that `fuzz` adds, because the scenario has none",
          },
        ]
      : []),
  ];
}

/** BokiFlow keeps its locks and intents in the LogBook of the request, and the restarter has no request. */
export function workflowWarnings({ workflows }: RuntimeFields, application: Application): FieldFinding[] {
  const { library = "bokiflow" } = workflows;
  if (library !== "bokiflow" || !application.logBook?.variables.length || !hasWorkflows(application))
    return [];
  const message =
    "has workflows and a logBook that depends on the request; BokiFlow restarts only the workflows in LogBook 0, and does not isolate the transactions of different LogBooks, so give logBook a constant value";
  return [{ path: ["application"], message }];
}

/** Warns about crashes of ZooKeeper or its host. They are not errors, because earlier versions accepted them. */
const zooKeeperCrashes = ({ faults }: RuntimeFields): FieldFinding[] =>
  faults.flatMap(({ crash }, i) => {
    if (crash === undefined) return [];
    const { of, host } = "selector" in crash ? { of: crash, host: undefined } : crash;
    const fatal = host === true ? ZOOKEEPER_HOST : ["zookeeper"];
    return of.selector.names?.some((name) => fatal.includes(name))
      ? [{ path: ["faults", i, "crash"], message: unmodelledCrash(of.written, "zookeeper") }]
      : [];
  });

/** The sections that only some systems use. */
const SECTIONS: readonly (readonly [string, readonly Runtime[]])[] = [
  ["log", ["nightcore-boki"]],
  ["boki", ["nightcore-boki"]],
  ["collection", ["nightcore-boki"]],
  ["disk", ["nightcore-boki"]],
  ["instances", ["nightcore", "nightcore-boki", "openfaas", "lambda"]],
  ["workers", ["nightcore", "nightcore-boki", "rpc", "openfaas"]],
  ["pools", ["nightcore", "nightcore-boki", "rpc", "openfaas"]],
  ["healthCheck", ["rpc", "openfaas"]],
  ["rpc", ["rpc"]],
  ["openfaas", ["openfaas"]],
  ["lambda", ["lambda"]],
];
