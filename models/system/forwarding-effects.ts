/** Effects that forward every call. A wrapper extends this class, and overrides the calls that it changes. */

import type { Untimed } from "../../sim/explore/abstraction.ts";
import type {
  Address,
  Effects,
  Observed,
  OperationId,
  Outcome,
  ProgramCache,
  Tagged,
  TimerValue,
} from "../../sim/machine.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import type { Bytes, Nanos } from "../../sim/units.ts";

export abstract class ForwardingEffects implements Effects<Tagged, TimerValue>, Untimed {
  protected abstract readonly out: Effects<Tagged, TimerValue> & Untimed;

  abstract send(to: Address, message: Tagged, connection?: number): void;

  get observe(): ((observation: Observed) => void) | undefined {
    return this.out.observe;
  }
  get now(): Nanos {
    return this.out.now;
  }
  get spentNanos(): Nanos {
    return this.out.spentNanos;
  }
  get self(): Address {
    return this.out.self;
  }
  get thread(): number {
    return this.out.thread;
  }
  get programs(): ProgramCache {
    return this.out.programs;
  }
  get isUntimed(): boolean {
    return this.out.isUntimed === true;
  }
  watch(peer: Address): void {
    this.out.watch(peer);
  }
  crash(restartNanos: Nanos): void {
    this.out.crash(restartNanos);
  }
  setParallelism(pool: number, threads: number): void {
    this.out.setParallelism(pool, threads);
  }
  setTimer(timer: TimerValue, afterNanos: Nanos): void {
    this.out.setTimer(timer, afterNanos);
  }
  setTimerAtTick(timer: TimerValue, periodNanos: Nanos, phaseNanos: Nanos): void {
    this.out.setTimerAtTick(timer, periodNanos, phaseNanos);
  }
  cancelTimer(timer: TimerValue): void {
    this.out.cancelTimer(timer);
  }
  sync(timer: TimerValue): void {
    this.out.sync(timer);
  }
  work(kind: string, amount: number): void {
    this.out.work(kind, amount);
  }
  choose(options: number): number {
    return this.out.choose(options);
  }
  sample(distribution?: Distribution): number {
    return this.out.sample(distribution);
  }
  count(counter: string, amount?: number): void {
    this.out.count(counter, amount);
  }
  put(table: string, key: number, value: unknown, sizeBytes: Bytes): boolean {
    return this.out.put(table, key, value, sizeBytes);
  }
  get(table: string, key: number): unknown {
    return this.out.get(table, key);
  }
  begin(operation: string, input?: unknown, dueNanos?: Nanos): OperationId {
    return this.out.begin(operation, input, dueNanos);
  }
  complete(operation: OperationId, outcome: Outcome, output?: unknown): void {
    this.out.complete(operation, outcome, output);
  }
}
