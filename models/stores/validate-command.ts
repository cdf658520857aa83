/** Validates the DynamoDB commands of user code. An ignored field would make a conditional write unconditional. */

import { describeValue } from "../system/user-code/stored.ts";
import { suggestion } from "../system/user-code/suggestion.ts";
import { userCodeError } from "../system/user-code/user-code-error.ts";
import { warnOnce } from "../system/user-code/warn-once.ts";
import type { Command, Condition, Update } from "./items.ts";

const FIELDS: Readonly<Record<Command, readonly (keyof Update)[]>> = {
  get: ["table", "key", "sort"],
  query: ["table", "key"],
  scan: ["table"],
  update: ["table", "key", "sort", "when", "set", "setFields", "add", "addFields", "remove"],
  delete: ["table", "key", "sort"],
};
const CONDITION_FIELDS: readonly (keyof Condition)[] = ["attribute", "field", "is", "value"];
const COMPARISONS: readonly Condition["is"][] = ["absent", "present", "equal", "absentOrEqual", "below"];

export function expectComparison(is: Condition["is"], who: string): void {
  if (!COMPARISONS.includes(is))
    throw userCodeError(
      `${who} has no comparison "${is}"${suggestion(String(is), COMPARISONS, "the comparisons are")}`,
    );
}

function unknownField(given: object, known: readonly string[], who: string): string | undefined {
  const [name] =
    Object.entries(given ?? {}).find(([each, value]) => value !== undefined && !known.includes(each)) ?? [];
  return name && `${who} has no field "${name}"${suggestion(name, known, "its fields are")}`;
}

export function expectCommand(command: Command, question: Update): void {
  const who = `DynamoDB's ${command}`;
  const problem = unknownField(question, FIELDS[command], who);
  if (problem !== undefined && (command === "update" || command === "delete")) throw userCodeError(problem);
  // A read may have a harmless field, such as one that requests a consistent read.
  if (problem !== undefined) warnOnce(problem, () => problem);
  for (const name of command === "scan" ? (["table"] as const) : (["table", "key"] as const))
    if (question?.[name] === undefined) throw userCodeError(`${who} needs the field "${name}"`);
  if (command !== "update") return;
  const { when = [], remove = [] } = question;
  for (const [name, list] of Object.entries({ when, remove }))
    if (!Array.isArray(list))
      throw userCodeError(`${who} needs a list as "${name}", but got ${describeValue(list)}`);
  for (const condition of when) {
    const ofCondition = unknownField(condition, CONDITION_FIELDS, `a condition of ${who}`);
    if (ofCondition !== undefined) throw userCodeError(ofCondition);
    expectComparison(condition?.is, who);
    if (condition.attribute === undefined)
      throw userCodeError(`a condition of ${who} needs the field "attribute"`);
  }
}
