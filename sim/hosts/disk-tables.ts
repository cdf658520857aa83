/** The contents of a disk (sim/hosts/disk.ts): named tables of values with integer keys. */

import type { RandomStream } from "../random/streams.ts";

/** Values per chunk of a table. Keys are positions in a log, so chunks fill densely. */
const CHUNK = 1_024;

type Chunks = Map<number, unknown[]>;

export class DiskTables {
  private readonly tables = new Map<string, Chunks>();

  get(table: string, key: number): unknown {
    return this.tables.get(table)?.get(Math.floor(key / CHUNK))?.[key % CHUNK];
  }

  set(table: string, key: number, value: unknown): void {
    let chunks = this.tables.get(table);
    if (chunks === undefined) {
      chunks = new Map();
      this.tables.set(table, chunks);
    }
    const at = Math.floor(key / CHUNK);
    let chunk = chunks.get(at);
    if (chunk === undefined) {
      chunk = [];
      chunks.set(at, chunk);
    }
    chunk[key % CHUNK] = value;
  }

  entries(): [table: string, key: number, value: unknown][] {
    return [...this.tables].flatMap(([table, chunks]) =>
      [...chunks].flatMap(([at, chunk]) =>
        Object.entries(chunk).map(([place, value]): [string, number, unknown] => [
          table,
          at * CHUNK + Number(place),
          value,
        ]),
      ),
    );
  }

  clear(): void {
    this.tables.clear();
  }

  /**
   * Returns a random other key that has a value, for a misdirected write. Returns undefined if the sampled
   * chunk has none.
   */
  otherKey(table: string, key: number, stream: RandomStream): number | undefined {
    const chunks = [...(this.tables.get(table) ?? [])];
    if (chunks.length === 0) return undefined;
    const [at, chunk] = chunks[stream.below(chunks.length)]!;
    const keys: number[] = [];
    for (const [place, value] of chunk.entries()) {
      if (value !== undefined && at * CHUNK + place !== key) keys.push(at * CHUNK + place);
    }
    return keys.length === 0 ? undefined : keys[stream.below(keys.length)];
  }

  save(): [string, [number, unknown[]][]][] {
    return [...this.tables].map(([name, chunks]) => [
      name,
      [...chunks].map(([at, chunk]) => [at, [...chunk]]),
    ]);
  }

  restore(saved: [string, [number, unknown[]][]][]): void {
    this.tables.clear();
    for (const [name, chunks] of saved) {
      this.tables.set(name, new Map(chunks.map(([at, chunk]) => [at, [...chunk]])));
    }
  }
}
