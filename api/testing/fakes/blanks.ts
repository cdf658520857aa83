/**
 * Notices a function that sends a blank, such as `undefined`, in place of a value that a library has set in its argument. A fake
 * that gets it as the idempotency key of every attempt hides a double charge, so no run fails and the changes never come back.
 */

import type { Blank } from "./object-changes.ts";
import { isObject } from "./shapes.ts";

/** A call that follows a library's change of an empty field. */
export interface LaterCall {
  readonly name: string;
  /** The number of blanks in its arguments. */
  readonly blanks: number;
}

/** Lists the values of an object's own fields, without calling a getter. */
const valuesOf = (value: unknown): unknown[] =>
  isObject(value) && !ArrayBuffer.isView(value)
    ? Object.values(Object.getOwnPropertyDescriptors(value)).flatMap((each) =>
        "value" in each ? [each.value] : [],
      )
    : [];

export class Blanks {
  readonly laterCalls: LaterCall[] = [];
  /** The methods that have filled a field. */
  private readonly fillers = new Set<string>();
  /** The values that those fields had before. */
  private readonly replaced = new Set<string>();

  noteFilled(name: string, blanks: readonly Blank[]): void {
    if (blanks.length > 0) this.fillers.add(name);
    for (const blank of blanks) this.replaced.add(blank);
  }

  /** `objects` are the list of the arguments and all objects in it. A blank may also be in a text, as in `order-undefined`. */
  noteCall(name: string, objects: readonly unknown[]): void {
    if (this.replaced.size === 0) return;
    const found = objects
      .flatMap(valuesOf)
      .filter((each) => typeof each === "string" || (each ?? null) === null)
      .flatMap((each) => String(each).match(/undefined|null/g) ?? []);
    this.laterCalls.push({ name, blanks: found.filter((each) => this.replaced.has(each)).length });
  }

  /** Returns a warning for each call that has fewer blanks in a repetition with the changes. */
  comparedWith({ laterCalls }: Blanks): string[] {
    const fillers = [...this.fillers].map((name) => `${name}(...)`).join(" or ");
    return this.laterCalls
      .filter(({ name, blanks }, i) => laterCalls[i]?.name === name && laterCalls[i].blanks < blanks)
      .map(
        ({ name }) =>
          `${name}(...) has got an empty value, because ${fillers} has set a field only in a copy of its argument. If the function needs that field, assert in the body that the value arrives. A run that fails without the field is repeated with it.`,
      );
  }
}
