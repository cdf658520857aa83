/**
 * A process's timers by key, in the order of insertion, like a `Map`.
 *
 * Hot code, guarded by `npm run bench -- --only echo` and `--only boki`. A timeout per request adds and removes
 * a key constantly, which makes a `Map` reallocate and burdens the garbage collector (see
 * sim/structures/in-flight.ts). Most tables are small, so they are lists that are searched linearly.
 */

import type { TimerName } from "../machine.ts";
import type { TimerEntry } from "./timer-entry.ts";

/** A table that outgrows this size becomes a `Map` until it is cleared. */
const LIST_MAX = 32;

export class TimerTable {
  private readonly list: TimerEntry[] = [];
  private map: Map<TimerName, TimerEntry> | undefined = undefined;

  get size(): number {
    return this.map === undefined ? this.list.length : this.map.size;
  }

  get(key: TimerName): TimerEntry | undefined {
    if (this.map !== undefined) return this.map.get(key);
    const index = this.indexOf(key);
    return index < 0 ? undefined : this.list[index];
  }

  /** Adds an entry whose key is not in the table. */
  add(entry: TimerEntry): void {
    const { list } = this;
    // A linear search would never find NaN.
    if (this.map === undefined && (list.length === LIST_MAX || Number.isNaN(entry.key)))
      this.map = new Map(list.splice(0).map((each) => [each.key, each]));
    if (this.map === undefined) list.push(entry);
    else this.map.set(entry.key, entry);
  }

  /** Replaces the entry that has the same key, and keeps its position. */
  replace(entry: TimerEntry): void {
    if (this.map === undefined) this.list[this.indexOf(entry.key)] = entry;
    else this.map.set(entry.key, entry);
  }

  delete(key: TimerName): void {
    if (this.map !== undefined) {
      this.map.delete(key);
      return;
    }
    const { list } = this;
    const index = this.indexOf(key);
    if (index < 0) return;
    for (let i = index + 1; i < list.length; i++) list[i - 1] = list[i]!;
    list.pop();
  }

  clear(): void {
    this.list.length = 0;
    this.map = undefined;
  }

  /** Do not add or delete entries during the iteration. */
  values(): Iterable<TimerEntry> {
    return this.map?.values() ?? this.list;
  }

  /** Searches from the end, because short-lived timers are the newest. */
  private indexOf(key: TimerName): number {
    const { list } = this;
    let index = list.length - 1;
    // Comparing the types first lets V8 specialize each comparison.
    if (typeof key === "number") {
      for (; index >= 0; index--) {
        const other = list[index]!.key;
        if (typeof other === "number" && other === key) break;
      }
    } else {
      for (; index >= 0; index--) {
        const other = list[index]!.key;
        if (typeof other !== "number" && other === key) break;
      }
    }
    return index;
  }
}
