/**
 * Records the clients' requests as lines for `bokisim check` (docs/guides/histories.md, "Check your functions").
 *
 * An attempt that failed or timed out may have had effects, and may still have them after a retry has returned.
 * Each attempt is therefore a separate operation, whose outcome is unknown unless the client received status 200.
 */

import type { Simulation } from "../../../sim/simulation.ts";
import type { Nanos } from "../../../sim/units.ts";
import { jsonValueOf } from "../../system/run/json-value.ts";
import type { ClientObservation } from "../client/state.ts";
import type { ApplicationScenario } from "./scenario.ts";

interface Call {
  readonly process: string;
  readonly operation: string;
  readonly input: unknown;
  /** Only for a retry. */
  readonly attempt?: number;
  readonly queuedNanos?: Nanos;
  readonly invokedNanos: Nanos;
  abandonedNanos?: Nanos;
  returned?: { readonly output: unknown; readonly nanos: Nanos };
}

/** See `System.recordCalls`. */
export function recordCalls(
  { application: { requests, variables } }: ApplicationScenario,
  simulation: Simulation,
): (startNanos: Nanos) => string[] {
  const calls = new Map<number, Call>();
  simulation.addObserver((at, observed, nowNanos) => {
    const seen = observed as ClientObservation;
    if (seen.kind === "attemptSent") {
      const { name, draws } = requests[seen.requestKind]!;
      const named = draws.map(({ variable }) => [variables[variable], seen.input.variables[variable]]);
      calls.set(seen.input.request, {
        process: `${simulation.processes[at]!.name}.${seen.connection}`,
        operation: name,
        input: Object.fromEntries(named),
        ...(seen.failures > 0 && { attempt: seen.failures + 1 }),
        ...(seen.queuedNanos > 0 && { queuedNanos: seen.queuedNanos }),
        invokedNanos: nowNanos,
      });
    } else if (seen.kind === "attemptSucceeded") {
      calls.get(seen.request)!.returned = { output: jsonValueOf(seen.value), nanos: nowNanos };
    } else if (seen.kind === "attemptAbandoned") {
      calls.get(seen.request)!.abandonedNanos = nowNanos;
    }
  });
  return (startNanos) =>
    Array.from(calls.values(), ({ invokedNanos, returned, abandonedNanos, ...call }) =>
      JSON.stringify({
        ...call,
        invokedNanos: invokedNanos - startNanos,
        ...(returned === undefined
          ? {
              outcome: "unknown",
              ...(abandonedNanos !== undefined && { abandonedNanos: abandonedNanos - startNanos }),
            }
          : { output: returned.output, returnedNanos: returned.nanos - startNanos }),
      }),
    );
}
