/**
 * Translates transactions and an isolation level into events and the constraints between them, for
 * order-search.ts. Reads of transactions outside the given list are dropped. That only removes constraints,
 * so a part of a history that has no valid order proves that the whole history has none.
 */

import type { TimeSuffix } from "./anomalies.ts";
import type { Footprint } from "./footprints.ts";
import { INITIAL } from "./keys.ts";
import { forEachSessionEdge } from "./time.ts";

/**
 * The writes that a transaction must see, from the weakest rule to the strongest:
 *
 * - `monotonic`: all writes of the transactions that its earlier reads saw.
 * - `atomic`: all writes of the transactions that any of its reads saw.
 * - `causal`: also the writes of the transactions that those read from, transitively.
 * - `prefix`: a prefix of the commit order.
 * - `snapshot`: a prefix that includes every earlier writer of the keys that it writes.
 * - `serial`: all earlier transactions.
 */
export type Rule = "monotonic" | "atomic" | "causal" | "prefix" | "snapshot" | "serial";

export interface Requirement {
  readonly rule: Rule;
  readonly time: TimeSuffix;
}

/** A transaction takes its snapshot, commits, or does both at once. */
export interface Event {
  /** Position of the transaction in the list of footprints. */
  readonly position: number;
  /** The key of each read. */
  readonly reads: number[];
  /** The keys that it commits, each with the number of reads of that version. */
  readonly writes: Map<number, number>;
  /** Keys that no other running transaction may be writing when this event happens. */
  readonly locks: readonly number[];
  readonly commits: boolean;
  readonly successors: number[];
  /**
   * Running the event as early as possible never rules out an order, so the search need not try alternatives.
   */
  isEager: boolean;
}

export interface Constraints {
  readonly events: readonly Event[];
  /** For each key, the number of reads of its initial version. */
  readonly initialReads: ReadonlyMap<number, number>;
  /** False if a limit dropped constraints, so that finding an order proves nothing. */
  readonly isComplete: boolean;
}

/** Limits the work per transaction, which would otherwise grow with the length of the history. */
const VISIBLE_MAX = 100;
const NEIGHBOURS_MAX = 16;

export const constraintsOf = (footprints: readonly Footprint[], requirement: Requirement): Constraints =>
  new Builder(footprints, requirement);

class Builder implements Constraints {
  readonly events: Event[] = [];
  readonly initialReads = new Map<number, number>();
  isComplete = true;
  private readonly footprints: readonly Footprint[];
  private readonly rule: Rule;
  /** Whether transactions read from a prefix of the commit order. */
  private readonly hasSnapshots: boolean;
  private readonly positions = new Map<number, number>();
  private readonly starts: number[] = [];
  private readonly commits: number[] = [];
  /** For each key, the positions of its writers. */
  private readonly writers = new Map<number, number[]>();

  constructor(footprints: readonly Footprint[], { rule, time }: Requirement) {
    this.footprints = footprints;
    this.rule = rule;
    this.hasSnapshots = rule === "prefix" || rule === "snapshot" || rule === "serial";
    for (const position of footprints.keys()) this.addEvents(position);
    for (const position of footprints.keys()) this.addReads(position);
    for (const position of footprints.keys()) this.addVisibility(position);
    for (const [key, writers] of this.writers) this.addListOrder(key, writers);
    if (time !== "") this.addSessions();
    if (time === "-realtime") this.addCompletedWriters();
    for (const event of this.events) event.isEager = this.isEager(event);
  }

  private addEvents(position: number): void {
    const { transaction, reads, writes } = this.footprints[position]!;
    this.positions.set(transaction, position);
    const keys = [...writes.keys()];
    for (const key of keys) {
      const writers = this.writers.get(key);
      if (writers === undefined) this.writers.set(key, [position]);
      else writers.push(position);
    }
    const add = (commits: boolean, locks: readonly number[]): void => {
      const written = new Map(commits ? keys.map((key) => [key, 0]) : []);
      this.events.push({
        position,
        reads: [],
        writes: written,
        locks,
        commits,
        successors: [],
        isEager: false,
      });
    };
    const locks = this.rule === "snapshot" ? keys : [];
    const isSplit = (this.rule === "prefix" || this.rule === "snapshot") && reads.length * keys.length > 0;
    this.starts.push(this.events.length);
    add(!isSplit, locks);
    if (isSplit) add(true, []);
    this.commits.push(this.events.length - 1);
    if (isSplit) this.order(this.starts[position]!, this.commits[position]!);
  }

  private order(before: number, after: number): void {
    this.events[before]!.successors.push(after);
  }

  private addReads(position: number): void {
    const start = this.starts[position]!;
    for (const { key, writer } of this.footprints[position]!.reads) {
      const source = this.positions.get(writer);
      if (source === undefined && writer !== INITIAL) continue;
      if (source !== undefined) this.order(this.commits[source]!, start);
      if (!this.hasSnapshots) continue;
      this.events[start]!.reads.push(key);
      const counts = source === undefined ? this.initialReads : this.events[this.commits[source]!]!.writes;
      counts.set(key, (counts.get(key) ?? 0) + 1);
    }
  }

  /**
   * If a transaction sees a writer of a key but reads another version of that key, that version is newer.
   * This decides the three weak rules. The others imply it, and there it only prunes the search.
   */
  private addVisibility(position: number): void {
    const { reads } = this.footprints[position]!;
    const visible = new Set<number>();
    const see = (writer: number): void => {
      const source = this.positions.get(writer);
      if (source === undefined || source === position || visible.has(source)) return;
      if (visible.size < VISIBLE_MAX) visible.add(source);
      else if (!this.hasSnapshots) this.isComplete = false;
    };
    if (this.rule !== "monotonic") for (const { writer } of reads) see(writer);
    if (this.rule === "causal") {
      for (const source of visible) for (const { writer } of this.footprints[source]!.reads) see(writer);
    }
    for (const { key, writer } of reads) {
      const source = this.positions.get(writer);
      if (source === undefined && writer !== INITIAL) continue;
      for (const other of visible) {
        if (other === source || !this.footprints[other]!.writes.has(key)) continue;
        // No version precedes the initial one. An event that must precede itself expresses that.
        if (source === undefined) this.order(this.starts[position]!, this.starts[position]!);
        else this.order(this.commits[other]!, this.commits[source]!);
      }
      see(writer);
    }
  }

  /** Appends that were read commit in list order, and before all appends that no read shows. */
  private addListOrder(key: number, writers: readonly number[]): void {
    const placeOf = (position: number): number => this.footprints[position]!.writes.get(key)!;
    const placed = writers.filter((each) => Number.isFinite(placeOf(each)));
    if (placed.length === 0) return;
    placed.sort((a, b) => placeOf(a) - placeOf(b));
    const later = this.rule === "snapshot" ? this.starts : this.commits;
    for (let at = 1; at < placed.length; at++)
      this.order(this.commits[placed[at - 1]!]!, later[placed[at]!]!);
    for (const writer of writers) {
      if (!Number.isFinite(placeOf(writer))) this.order(this.commits[placed.at(-1)!]!, later[writer]!);
    }
  }

  private addSessions(): void {
    const { footprints } = this;
    const sessions = {
      processes: footprints.map(({ process }) => process),
      invoked: Float64Array.from(footprints, ({ invoked }) => invoked),
      returned: Float64Array.from(footprints, ({ returned }) => returned),
    };
    const isExact = forEachSessionEdge(sessions, (a, b) => this.order(this.commits[a]!, this.starts[b]!));
    if (!isExact) this.isComplete = false;
  }

  /**
   * Prunes the search under real-time order: a writer that returned before a read began cannot be newer than
   * the version that was read. Only writers invoked near that version's writer are in doubt.
   */
  private addCompletedWriters(): void {
    const lastReads = new Map<number, Map<number, number>>();
    for (const { reads, invoked } of this.footprints) {
      for (const { key, writer } of reads) {
        lastReads.set(key, (lastReads.get(key) ?? new Map<number, number>()).set(writer, invoked));
      }
    }
    for (const [key, writers] of this.writers) {
      writers.forEach((writer, at) => {
        const lastRead = lastReads.get(key)?.get(this.footprints[writer]!.transaction);
        if (lastRead === undefined) return;
        for (const other of writers.slice(Math.max(0, at - NEIGHBOURS_MAX), at + NEIGHBOURS_MAX)) {
          const { returned } = this.footprints[other]!;
          if (other !== writer && returned < lastRead && returned >= this.footprints[writer]!.invoked) {
            this.order(this.commits[other]!, this.commits[writer]!);
          }
        }
      });
    }
  }

  /**
   * An event can only obstruct other writers of its keys: by a lock, or by a version that must be read first.
   */
  private isEager({ position, writes, locks, commits }: Event): boolean {
    const footprint = this.footprints[position]!;
    const read = new Set(this.events[this.starts[position]!]!.reads);
    const isNextWriter = (key: number): boolean =>
      this.writers.get(key)!.length === 1 ||
      Number.isFinite(footprint.writes.get(key)) ||
      (this.rule !== "prefix" && read.has(key));
    if (!commits) return locks.every(isNextWriter);
    const holdsLocks = this.rule === "snapshot" && this.starts[position] !== this.commits[position];
    return holdsLocks || [...writes].every(([key, readers]) => readers === 0 || isNextWriter(key));
  }
}
