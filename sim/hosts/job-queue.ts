/**
 * A FIFO ring buffer of waiting jobs. Hot code, guarded by `npm run bench -- --only boki`. Most stations
 * never queue, so the arrays are allocated with the first job.
 */

import type { Nanos } from "../units.ts";

/** A waiting job, as a snapshot holds it. */
export interface WaitingJob {
  readonly kind: number;
  readonly source: number;
  readonly owner: number;
  readonly arrivalNanos: Nanos;
  readonly payload: unknown;
}

const CAPACITY_MIN = 8;
const NOTHING = new Float64Array(0);
/**
 * Offsets of a job's fields, apart from its payload. All are doubles, so that they are adjacent in memory.
 */
const KIND = 0;
const SOURCE = 1;
const OWNER = 2;
const ARRIVAL = 3;
const FIELDS = 4;

export class JobQueue {
  length = 0;
  private head = 0;
  /** A power of two, as indices are masked; or 0. */
  private capacity = 0;
  private fields: Float64Array = NOTHING;
  private payloads: unknown[] = [];

  push(kind: number, source: number, owner: number, arrivalNanos: Nanos, payload: unknown): void {
    if (this.length === this.capacity) this.grow();
    const { fields } = this;
    const job = (this.head + this.length) & (this.capacity - 1);
    const at = job * FIELDS;
    fields[at + KIND] = kind;
    fields[at + SOURCE] = source;
    fields[at + OWNER] = owner;
    fields[at + ARRIVAL] = arrivalNanos;
    this.payloads[job] = payload;
    this.length++;
  }

  get headKind(): number {
    return this.fields[this.head * FIELDS + KIND]! | 0;
  }
  get headSource(): number {
    return this.fields[this.head * FIELDS + SOURCE]! | 0;
  }
  /** For a job that waits for a core: its process and thread. */
  get headOwner(): number {
    return this.fields[this.head * FIELDS + OWNER]! | 0;
  }
  get headArrivalNanos(): Nanos {
    return this.fields[this.head * FIELDS + ARRIVAL]!;
  }
  get headPayload(): unknown {
    return this.payloads[this.head];
  }

  shift(): void {
    this.payloads[this.head] = undefined;
    this.head = (this.head + 1) & (this.capacity - 1);
    this.length--;
  }

  clear(): void {
    while (this.length > 0) this.shift();
  }

  /** The waiting jobs in order. */
  toArray(): WaitingJob[] {
    const jobs: WaitingJob[] = [];
    for (let i = 0; i < this.length; i++) {
      const job = (this.head + i) & (this.capacity - 1);
      const at = job * FIELDS;
      jobs.push({
        kind: this.fields[at + KIND]!,
        source: this.fields[at + SOURCE]!,
        owner: this.fields[at + OWNER]!,
        arrivalNanos: this.fields[at + ARRIVAL]!,
        payload: this.payloads[job],
      });
    }
    return jobs;
  }

  private grow(): void {
    const jobs = this.toArray();
    this.capacity = Math.max(CAPACITY_MIN, 2 * this.capacity);
    this.fields = new Float64Array(this.capacity * FIELDS);
    this.payloads = new Array(this.capacity).fill(undefined);
    this.head = 0;
    this.length = 0;
    for (const { kind, source, owner, arrivalNanos, payload } of jobs) {
      this.push(kind, source, owner, arrivalNanos, payload);
    }
  }
}
