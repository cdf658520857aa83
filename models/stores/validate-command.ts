/** Validates the DynamoDB commands of user code. An ignored field would make a conditional write unconditional. */

import { describeValue } from "../system/user-code/stored.ts";
import { guess, suggestion } from "../system/user-code/suggestion.ts";
import { userCodeError } from "../system/user-code/user-code-error.ts";
import { warnOnce } from "../system/user-code/warn-once.ts";
import { fieldOf, isOrdered } from "./attribute-values.ts";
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

/** `tolerated` is the comparison that released code may use without a value, to mean that the value is still absent. */
export function expectComparison(
  condition: Pick<Condition, "is" | "value">,
  who: string,
  tolerated: Condition["is"],
): void {
  const { is, value } = condition ?? {};
  if (!COMPARISONS.includes(is))
    throw userCodeError(
      `${who} has no comparison "${is}"${suggestion(String(is), COMPARISONS, "the comparisons are")}`,
    );
  if (is === "absent" || is === "present") return;
  if (value === undefined) {
    const problem = `${who} has the comparison "${is}" without a value; to test for a missing value, use "absent"`;
    if (is !== tolerated) throw userCodeError(problem);
    warnOnce(problem, () => problem);
  } else if (Number.isNaN(value) || (is === "below" && !isOrdered(value)))
    throw userCodeError(`${who} cannot use ${describeValue(value)} as the value of the comparison "${is}"`);
}

/** The parameters of UpdateItem and DeleteItem and of their conditions in AWS's API, as `spellingOf` returns them. */
const AWS_NAMES =
  /^(tablename|key|item|expected|attributeupdates|conditionaloperator|(condition|update)expression|expressionattribute(names|values)|return(values|consumedcapacity|itemcollectionmetrics|valuesonconditioncheckfailure)|comparisonoperator|attributevaluelist)$/;

const spellingOf = (name: string): string => name.toLowerCase().replaceAll(/[-_]/g, "");

const isScalar = (value: unknown): boolean =>
  value === null || value instanceof Date || (typeof value !== "object" && typeof value !== "function");

/** Judges an unknown field. `absent` has the known fields that were not given. */
type MayMatter = (name: string, value: unknown, absent: readonly string[]) => boolean;

const mayMatterInWrite: MayMatter = (name, value, absent) =>
  !isScalar(value) || AWS_NAMES.test(spellingOf(name)) || guess(name, absent) !== "";

/** Warns about each unknown field, or throws if it may be meant as a condition or a change. */
function checkFields(given: object, known: readonly string[], who: string, mayMatter: MayMatter): void {
  for (const [name, value] of Object.entries(given ?? {})) {
    if (value === undefined || known.includes(name)) continue;
    const absent = known.filter((each) => (given as Record<string, unknown>)[each] === undefined);
    const problem = `${who} has no field "${name}"`;
    if (mayMatter(name, value, absent))
      throw userCodeError(problem + suggestion(name, known, "its fields are"));
    warnOnce(problem, () => `${problem}, and ignores it${suggestion(name, known, "its fields are")}`);
  }
}

export function expectCommand(command: Command, question: Update): void {
  const who = `DynamoDB's ${command}`;
  const isWrite = command === "update" || command === "delete";
  checkFields(question, FIELDS[command], who, isWrite ? mayMatterInWrite : () => false);
  for (const name of command === "scan" ? (["table"] as const) : (["table", "key"] as const))
    if (question?.[name] === undefined) throw userCodeError(`${who} needs the field "${name}"`);
  if (command !== "scan") checkKeys(question, who);
  if (command !== "update") return;
  const { when = [], remove = [] } = question;
  for (const [name, list] of Object.entries({ when, remove }))
    if (!Array.isArray(list) && !(name === "remove" && (list as unknown) instanceof Set))
      throw userCodeError(`${who} needs a list as "${name}", but got ${describeValue(list)}`);
  checkChanges(question, who);
  for (const condition of when) {
    // If a comparison has no value, any unknown field may hold it.
    const lacksValue = condition?.value === undefined && !["absent", "present"].includes(condition?.is);
    checkFields(
      condition,
      CONDITION_FIELDS,
      `a condition of ${who}`,
      lacksValue ? () => true : mayMatterInWrite,
    );
    expectComparison(condition, who, "absentOrEqual");
    if (condition.attribute === undefined)
      throw userCodeError(`a condition of ${who} needs the field "attribute"`);
  }
}

const isNumber = (value: unknown): boolean => Number.isFinite(value) || typeof value === "bigint";

/** The model can execute such a request, so it causes only a warning. */
function warnOfRejected(problem: string): void {
  warnOnce(problem, () => `${problem}. The real service rejects that.`);
}

function checkKeys({ key, sort = "" }: Update, who: string): void {
  if (key === "") warnOfRejected(`${who} has an empty key`);
  for (const value of [key, sort]) {
    if (typeof value === "string" || isNumber(value)) continue;
    const problem = `${who} has ${describeValue(value)} as a key, and may miss its item; use a string or a number`;
    warnOnce(problem, () => problem);
  }
}

function checkChanges({ set, setFields, add, addFields, remove = [] }: Update, who: string): void {
  for (const [name, fields] of [setFields, addFields].flatMap((each) => Object.entries(each ?? {})))
    if (fields !== undefined && typeof fields !== "object")
      throw userCodeError(
        `${who} needs an object with the fields of "${name}", but got ${describeValue(fields)}`,
      );
  for (const amounts of [add, ...Object.values(addFields ?? {})])
    for (const [name, amount] of Object.entries<unknown>(amounts ?? {}))
      if (!isNumber(amount) && !(amount instanceof Set)) {
        const found = typeof amount === "string" ? "a string" : describeValue(amount);
        throw userCodeError(`${who} cannot add ${found} to "${name}"; expected a number or a Set`);
      }
  for (const values of [set, add, ...Object.values(setFields ?? {})])
    for (const value of Object.values(values ?? {})) {
      if (typeof value === "number" && !isNumber(value)) warnOfRejected(`${who} stores ${value}`);
      if (value instanceof Set && value.size === 0) warnOfRejected(`${who} stores an empty Set`);
    }
  const names = [
    ...[set, add, { ...setFields, ...addFields }].flatMap((each) => Object.keys(each ?? {})),
    ...remove,
  ];
  const hasFieldTwice = Object.entries(addFields ?? {}).some(([name, amounts]) =>
    Object.keys(amounts ?? {}).some((field) => fieldOf(fieldOf(setFields, name), field) !== undefined),
  );
  if (hasFieldTwice || new Set(names).size < names.length)
    warnOfRejected(`${who} changes the same attribute or field twice`);
}
