/** The addresses of processes by their names. Of a row of them that are numbered, one entry knows all. */

import type { Address } from "../machine.ts";

/** A stem and a number from 1 on. */
const NUMBERED = /^(.*\D)([1-9]\d*)$/;

/** @internal */
export class Names {
  private readonly single = new Map<string, Address>();
  /** By stem. */
  private readonly rows = new Map<string, { readonly first: Address; readonly count: number }>();
  /** By stem: the lowest number that a single process has behind it. */
  private readonly lowest = new Map<string, number>();

  add(name: string, address: Address): void {
    const [, stem, digits] = NUMBERED.exec(name) ?? [];
    const number = Number(digits);
    if (this.single.has(name) || number <= (this.rows.get(stem!)?.count ?? 0)) throw twice(name);
    this.single.set(name, address);
    if (stem !== undefined && !(this.lowest.get(stem)! < number)) this.lowest.set(stem, number);
  }

  /** The stem followed by 1 to `count`; it does not end in a digit itself. */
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
