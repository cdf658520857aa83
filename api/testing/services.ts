/** Runs the fakes of `external(...)` in one run. They have their own event loop, so they survive a caller's crash. */

import { Scope } from "../../models/async/scope.ts";
import type { PendingReply } from "../../models/functions/test-requests.ts";
import type { Outcome } from "../../models/system/operations/trace.ts";
import { isBug } from "../../models/system/user-code/error-details.ts";
import { streamFor } from "../../sim/random/streams.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";

const ONE_WAY_NANOS: Nanos = MILLISECOND;
const RUN = "external services";

export class Services {
  readonly scope: Scope;
  /** See `TestDeployment.asyncNames`. */
  readonly asyncNames: Set<string>;
  /** For each service that functions have called: whether they have called an async method. */
  readonly hasOperations: Map<string, boolean> = new Map();
  private readonly simulation: Simulation;
  private readonly wakeUps = new Set<Nanos>();
  private open = 0;

  constructor(simulation: Simulation, asyncNames: Set<string>) {
    this.asyncNames = asyncNames;
    this.simulation = simulation;
    this.scope = new Scope("an external service", () => streamFor(simulation.seed, "external services"));
    simulation.registerControl(RUN, () => {
      this.wakeUps.delete(simulation.nowNanos);
      this.scope.nowNanos = simulation.nowNanos;
      this.scope.run();
      this.schedule();
    });
  }

  /** Whether a method is still running. One that hangs without a timer will have no further effect. */
  get isBusy(): boolean {
    return this.open > 0 && this.scope.timers.nextNanos !== undefined;
  }

  /** Calls a fake's method when the request has arrived. The reply's output is the method's `Outcome`. */
  send(method: () => Promise<unknown>, afterNanos: Nanos): PendingReply {
    const { simulation, scope } = this;
    const sentNanos = simulation.nowNanos;
    let reply: { readonly output: Outcome; readonly dueNanos: Nanos } | undefined;
    const end = (output: Outcome): void => {
      this.open--;
      if ("error" in output && isBug(output.error)) scope.fail(output.error);
      reply = { output, dueNanos: simulation.nowNanos + ONE_WAY_NANOS };
    };
    this.open++;
    scope.timers.add(sentNanos + afterNanos + ONE_WAY_NANOS, () =>
      method().then(
        (value) => end({ value }),
        (error: unknown) => end({ error }),
      ),
    );
    this.schedule();
    return () => {
      const { nowNanos } = simulation;
      if (reply !== undefined) return reply.dueNanos > nowNanos ? reply.dueNanos - nowNanos : reply;
      // Besides a timer, another call or the test's body can let the method continue.
      return (
        ONE_WAY_NANOS +
        Math.min((scope.timers.nextNanos ?? Infinity) - nowNanos, Math.floor((nowNanos - sentNanos) / 8))
      );
    };
  }

  private schedule(): void {
    const { nextNanos } = this.scope.timers;
    if (nextNanos === undefined || this.wakeUps.has(nextNanos)) return;
    this.wakeUps.add(nextNanos);
    this.simulation.at(nextNanos, RUN, undefined);
  }
}
