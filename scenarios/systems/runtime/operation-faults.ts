/** The field `operationFaults`: faults at the requests that function code makes. */

import { z } from "zod";
import type { Application } from "../../../models/applications/application.ts";
import { programMethods } from "../../../models/applications/hosting/system.ts";
import {
  FUNCTION_FAULTS,
  isSamePoint,
  type OperationFault,
} from "../../../models/system/operations/faults.ts";
import { count, quantity, text, word } from "../../format/fields.ts";
import type { FieldFinding } from "../../format/findings.ts";
import { suggestion } from "../../format/problems.ts";
import { TIME } from "../../format/quantity.ts";
import { isNightcore, type Runtime } from "./scenario.ts";

const moment = (description: string) => word({ description }, ["before", "after"]).optional();

export const operationFaultFields = z
  .strictObject({
    in: text(
      { description: "The method whose code makes the request." },
      /\S/,
      "Shop.Order",
      "is not a method",
    ),
    call: count({ description: "Which execution of the method, including re-executions." }, 1).prefault(1),
    operation: count(
      { description: "Which remote request of that execution, including those of libraries." },
      1,
    ),
    crash: moment("Crashes the worker before it sends the request, or after the request has taken effect."),
    timeout: moment("Fails the request with a timeout, before or after it has taken effect."),
    stall: moment("Delays the request (`before`) or its reply (`after`)."),
    for: quantity(
      TIME,
      { description: "Duration of a stall.", otherwise: "1s" },
      { positive: true },
    ).optional(),
  })
  .check(({ value, issues }) => {
    const kinds = FUNCTION_FAULTS.filter((kind) => value[kind] !== undefined);
    // An unknown field has already been reported, and may be a misspelling of the missing one.
    if (kinds.length === 1 || (kinds.length === 0 && issues.length > 0)) return;
    const message = `found ${kinds.join(" and ") || "no fault"}; exactly one of ${FUNCTION_FAULTS.join(", ")} is needed`;
    issues.push({ code: "custom", input: value, message });
  })
  .meta({ description: "A fault at one request of function code." });

interface Fields {
  readonly system: Runtime;
  readonly operationFaults?: readonly z.output<typeof operationFaultFields>[] | undefined;
}

export const resolveOperationFaults = ({ operationFaults = [] }: Fields): OperationFault[] =>
  operationFaults.map((each) => {
    const kind = FUNCTION_FAULTS.find((name) => each[name] !== undefined)!;
    const { in: method, call, operation, for: forNanos } = each;
    return { method, call, operation, kind, when: each[kind]!, ...(forNanos !== undefined && { forNanos }) };
  });

export function operationFaultErrors(fields: Fields, application: Application): FieldFinding[] {
  const faults = resolveOperationFaults(fields);
  if (faults.length > 0 && !isNightcore(fields.system)) {
    const message = `needs the system nightcore or nightcore-boki, but system is ${fields.system}`;
    return [{ path: ["operationFaults"], related: [["system"]], message }];
  }
  const methods = programMethods(application);
  return faults.flatMap((fault, i): FieldFinding[] => {
    const path = ["operationFaults", i];
    if (!methods.includes(fault.method)) {
      const message = `the application has no method "${fault.method}" with a \`run\` step${suggestion(fault.method, methods, "it has")}`;
      return [{ path: [...path, "in"], related: [["application"]], message }];
    }
    if (fault.forNanos !== undefined && fault.kind !== "stall")
      return [
        { path: [...path, "for"], message: `applies only to a stall, but the fault is a ${fault.kind}` },
      ];
    const isRepeated = faults.slice(0, i).some((other) => isSamePoint(other, fault));
    return isRepeated
      ? [{ path, message: "an earlier fault names the same request, which can have only one" }]
      : [];
  });
}
