/** Builds the deployment of a case of a `defineSystem` value, with its checks. */

import type { FaultPeriod } from "../../../sim/faults/fault.ts";
import { FOREVER, type Nanos, SECOND } from "../../../sim/units.ts";
import type { AnyDefinition } from "../definition.ts";
import { createSystem } from "../deployment.ts";
import { LATENCY } from "../fuzz/case.ts";
import type { Deployed, RunOfCase } from "../fuzz/fuzzing.ts";
import { pendingIn } from "../fuzz/settling.ts";
import type { Ended } from "../fuzz/verdict.ts";
import { DISK_DEFAULTS, HOST_NETWORK_DEFAULTS } from "../hardware.ts";
import type { DefinedCase } from "./fuzz-case.ts";

/** Situations that a campaign has to reach, or it has shown little; by name, what each means. */
export const MARKS = {
  crashed: "a process lost its memory",
  clientCrashed: "a client was gone in the middle of its operations",
  paused: "a process stood still for a while",
  cutOff: "processes could not reach others",
  reset: "connections broke",
  disturbed: "messages were lost or late",
  failed: "an operation failed",
  unknown: "a client did not know what had become of an operation",
} as const;
type Mark = keyof typeof MARKS;

/** A slip may keep a system busy with itself for ever. */
const EVENTS_MAX = 500_000;
const SETTLE_NANOS: Nanos = 30 * SECOND;
/** What goes on by itself may have to be begun anew several times. */
const SETTLE_BY_ITSELF_NANOS: Nanos = 1_000 * SECOND;

/** `settings`: all of them, with those that the case does not say. */
export function deploy(
  system: AnyDefinition,
  settings: DefinedCase["settings"],
  { seed, mutation, shuffleTies, costs, network, requests }: DefinedCase,
  { periods }: Pick<RunOfCase, "periods">,
): Deployed {
  const { simulation, nodes, invariants, hasSettled } = createSystem(system, {
    seed,
    mode: "fast",
    free: !costs,
    shuffleTies,
    eventsMax: EVENTS_MAX,
    check: true,
    settings,
    mutation: mutation === "none" ? undefined : mutation,
    network: { ...HOST_NETWORK_DEFAULTS, latency: LATENCY, ...network, coresPerHost: 8 },
    disk: DISK_DEFAULTS,
    clients: clientsOf(requests),
  });
  return {
    simulation,
    invariants: invariants!,
    settleNanos: system.hasSettled === undefined ? SETTLE_NANOS : SETTLE_BY_ITSELF_NANOS,
    hasSettled: () => pendingIn(simulation, periods()).length === 0 && hasSettled(),
    resolve: () => nodes,
    marks: marksOf,
  };
}

/** `client-1` and so on, with a script each. */
function clientsOf(operations: DefinedCase["requests"]) {
  const numbers = [...new Set(operations.map(({ client }) => client))].sort((a, b) => a - b);
  return numbers.map((number) => ({
    name: String(number),
    arrival: { kind: "script", operations: operations.filter(({ client }) => client === number) } as const,
    mix: {},
    startNanos: 0,
    stopNanos: FOREVER,
  }));
}

function marksOf(periods: readonly FaultPeriod[], { failed, unknown }: Ended): Partial<Record<Mark, number>> {
  const marks: Partial<Record<Mark, number>> = {};
  const mark = (name: Mark, times = 1): void => {
    if (times > 0) marks[name] = (marks[name] ?? 0) + times;
  };
  for (const { fault, struck } of periods) {
    switch (fault.kind) {
      case "crash":
        mark(struck.some((name) => name.startsWith("client-")) ? "clientCrashed" : "crashed");
        break;
      case "pause":
        mark("paused");
        break;
      case "partition":
        mark("cutOff");
        break;
      case "reset":
        mark("reset");
        break;
      case "link":
        mark("disturbed");
        break;
      default:
    }
  }
  mark("failed", failed);
  mark("unknown", unknown);
  return marks;
}
