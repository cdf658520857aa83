/** Gives each distinct value a small integer, so that expensive work happens once per distinct value. */

import type { Fingerprinter } from "./fingerprint.ts";
import { FingerprintTable } from "./fingerprint-table.ts";

export class Interner<Entry> {
  /** By ID. */
  readonly entries: Entry[] = [];
  /** The halves of each entry's fingerprint. A global state's fingerprint is the sum over its parts. */
  readonly lows: number[] = [];
  readonly highs: number[] = [];
  private readonly table = new FingerprintTable();
  private readonly fingerprinter: Fingerprinter;
  private readonly domain: number;

  /** Interners whose fingerprints are added to each other need different `domain`s. */
  constructor(fingerprinter: Fingerprinter, domain: number) {
    this.fingerprinter = fingerprinter;
    this.domain = domain;
  }

  /** Returns the ID of `key`. If the key is new, `create` makes its entry, and must not use this interner. */
  idOf(key: unknown, create: (id: number) => Entry): number {
    this.fingerprinter.compute(key, this.domain);
    const { low, high } = this.fingerprinter;
    const id = this.table.add(low, high);
    if (id === this.entries.length) {
      this.lows.push(low);
      this.highs.push(high);
      this.entries.push(create(id));
    }
    return id;
  }
}
