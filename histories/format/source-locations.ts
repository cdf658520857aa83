/**
 * Records the line of each record and the field names that the file uses, so that error messages can refer to
 * them.
 */

import type { Operation } from "../history.ts";
import type { Item, ValidationErrors, Vocabulary } from "./items.ts";

const NAME_FIELDS = ["f", "name", "operation"];

export class SourceLocations {
  /** The line of each event or operation, by its position in the history. */
  private readonly lines: (number | undefined)[] = [];
  private readonly of: "event" | "operation";
  private nameField: string | undefined;
  private hasInput = false;
  private hasOutput = false;

  constructor(of: "event" | "operation") {
    this.of = of;
  }

  add(place: number, { line, fields }: Item): void {
    this.lines[place] = line;
    this.nameField ??= NAME_FIELDS.find((field) => typeof fields[field] === "string");
    this.hasInput ||= "input" in fields;
    this.hasOutput ||= "output" in fields;
  }

  lineOf(place: number): { readonly line: number | undefined } {
    return { line: this.lines[place] };
  }

  /** Validates the operations against a model, and adds the errors to `complaints`. */
  check(operations: readonly Operation[], model: Vocabulary, complaints: ValidationErrors): void {
    const names = new Set(model.operations);
    for (const operation of operations) {
      const { index, endedAt, name } = operation;
      if (!names.has(name)) {
        const found = name === "" ? "missing" : JSON.stringify(name);
        const message = `is ${found}; the operations of the ${model.name} model are ${model.operations.join(", ")}`;
        complaints.add(this.lineOf(index), index, this.nameField ?? "f", message);
        continue;
      }
      const problem = model.problem?.(operation);
      if (problem === undefined) continue;
      const [field, ...members] = problem.field.split(".") as [string, ...string[]];
      const place = field === "output" && endedAt !== undefined ? endedAt : index;
      complaints.add(this.lineOf(place), place, [this.written(field), ...members].join("."), problem.message);
    }
  }

  private written(field: string): string {
    if (this.of === "operation") return field;
    return (field === "input" ? this.hasInput : this.hasOutput) ? field : "value";
  }
}
