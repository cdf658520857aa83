/** Histories as lists of whole operations (docs/guides/histories.md, "Operations"). */

import type { Clock, Ending, Operation } from "../history.ts";
import { Complaints, type Item, isIdentity, isTime, shown, timeIn } from "./items.ts";
import { Places } from "./places.ts";

const OUTCOMES: readonly string[] = ["ok", "failed", "unknown"] satisfies Ending[];
const FIELDS = [
  "process",
  "operation",
  "f",
  "key",
  "input",
  "output",
  "invokedNanos",
  "returnedNanos",
  "outcome",
];

export class OperationReader {
  readonly places = new Places("operation");
  private readonly complaints = new Complaints();
  private readonly operations: Operation[] = [];

  read(item: Item): void {
    const index = this.operations.length;
    const { fields } = item;
    const wrong = (field: string, allowed: string): void =>
      this.complaints.add(item, index, field, `is ${shown(fields[field])}; ${allowed}`);
    this.places.add(index, item);
    this.complaints.checkNames(item, index, FIELDS);
    const { process, input, output } = fields;
    // Other languages write what is not there as null.
    const key = fields.key ?? undefined;
    const invokedNanos = timeIn(fields.invokedNanos);
    const returnedNanos = timeIn(fields.returnedNanos);
    if (!isIdentity(process)) wrong("process", "a number or a text is wanted");
    if (key !== undefined && !isIdentity(key)) wrong("key", "a number or a text is wanted, or nothing");
    if (!isTime(invokedNanos)) wrong("invokedNanos", "a time in nanoseconds is wanted");
    const hasReturn = returnedNanos !== undefined && returnedNanos !== null;
    const outcome = (fields.outcome ?? (hasReturn ? "ok" : "unknown")) as Ending;
    if (!OUTCOMES.includes(outcome)) wrong("outcome", `one of ${OUTCOMES.join(", ")} is wanted`);
    else if (outcome === "ok" && !isTime(returnedNanos)) {
      wrong("returnedNanos", "an operation that is ok has the time of its return in nanoseconds");
    } else if (outcome === "ok" && (returnedNanos as number) < (invokedNanos as number)) {
      wrong("returnedNanos", `a time not before invokedNanos (${invokedNanos}) is wanted`);
    }
    const name = fields.operation ?? fields.f;
    this.operations.push({
      index,
      process: process as string | number,
      name: typeof name === "string" ? name : "",
      key: key === undefined ? undefined : String(key),
      input,
      output: outcome === "ok" ? output : undefined,
      outcome,
      invoked: invokedNanos as number,
      returned: outcome === "ok" ? (returnedNanos as number) : Number.POSITIVE_INFINITY,
      told: output,
    });
  }

  finish(): { readonly operations: readonly Operation[]; readonly clock: Clock } {
    this.complaints.throwIfAny();
    return { operations: this.operations, clock: "nanos" };
  }
}
