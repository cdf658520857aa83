/** Effects that pass every value which leaves or enters a process through one function, and forward the rest. */

import type { Untimed } from "../../../sim/explore/abstraction.ts";
import type {
  Address,
  Effects,
  Observed,
  OperationId,
  Outcome,
  Tagged,
  TimerValue,
} from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { ForwardingEffects } from "../forwarding-effects.ts";

type Out = Effects<Tagged, TimerValue> & Untimed;
/** `name` is the root of the value's paths in messages. */
type Pass = <T>(value: T, name: string) => T;

export class IsolatedEffects extends ForwardingEffects {
  protected out!: Out;
  private readonly pass: Pass;
  private readonly forwardObservation = (observation: Observed): void =>
    this.out.observe!(this.pass(observation, "observation"));

  constructor(pass: Pass) {
    super();
    this.pass = pass;
  }

  /** Forwards to `out` from now on. */
  over(out: Out): this {
    this.out = out;
    return this;
  }

  override get observe(): ((observation: Observed) => void) | undefined {
    return this.out.observe && this.forwardObservation;
  }
  send(to: Address, message: Tagged, connection?: number): void {
    this.out.send(to, this.pass(message, "message"), connection);
  }
  override put(table: string, key: number, value: unknown, sizeBytes: Bytes): boolean {
    return this.out.put(table, key, this.pass(value, "the disk's value"), sizeBytes);
  }
  override get(table: string, key: number): unknown {
    return this.pass(this.out.get(table, key), "the disk's value");
  }
  override begin(operation: string, input?: unknown, dueNanos?: Nanos): OperationId {
    return this.out.begin(operation, this.pass(input, "input"), dueNanos);
  }
  override complete(operation: OperationId, outcome: Outcome, output?: unknown): void {
    this.out.complete(operation, outcome, this.pass(output, "output"));
  }
}
