/** Maps process names to addresses. A numbered row of processes needs only one entry. */

import type { Address } from "../machine.ts";

/** Splits a name into a stem and a positive number. */
const NUMBERED = /^(.*\D)([1-9]\d*)$/;

/** @internal */
export class Names {
  private readonly single = new Map<string, Address>();
  /** The rows, by stem. */
  private readonly rows = new Map<string, { readonly first: Address; readonly count: number }>();
  /** For each stem, the lowest number that an individually added process uses. */
  private readonly lowest = new Map<string, number>();

  add(name: string, address: Address): void {
    const [, stem, digits] = NUMBERED.exec(name) ?? [];
    const number = Number(digits);
    if (this.single.has(name) || number <= (this.rows.get(stem!)?.count ?? 0)) throw twice(name);
    this.single.set(name, address);
    if (stem !== undefined && !(this.lowest.get(stem)! < number)) this.lowest.set(stem, number);
  }

  /** Adds the names from `stem` + 1 to `stem` + `count`. The stem must not end in a digit. */
  addRow(stem: string, count: number, first: Address): void {
    const taken = this.rows.has(stem) ? 1 : this.lowest.get(stem);
    if (taken !== undefined && taken <= count) throw twice(stem + taken);
    this.rows.set(stem, { first, count });
  }

  addressOf(name: string): Address | undefined {
    const single = this.single.get(name);
    if (single !== undefined) return single;
    const [, stem, digits] = NUMBERED.exec(name) ?? [];
    const row = this.rows.get(stem!);
    return row !== undefined && Number(digits) <= row.count ? row.first + Number(digits) - 1 : undefined;
  }
}

const twice = (name: string): Error => new Error(`two processes are named ${name}`);
