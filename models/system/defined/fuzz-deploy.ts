/** Builds the deployment of a case of a `defineSystem` value, with its checks. */

import type { FaultPeriod } from "../../../sim/faults/fault.ts";
import { meanOf } from "../../../sim/random/sampling.ts";
import { FOREVER } from "../../../sim/units.ts";
import { DISK_DEFAULTS, HOST_NETWORK_DEFAULTS } from "../constants/hardware.ts";
import type { AnyDefinition } from "../definition.ts";
import { LATENCY } from "../fuzz/case.ts";
import { begunFaults, longestHold, namesOf } from "../fuzz/faults.ts";
import type { CaseRun, Deployed } from "../fuzz/fuzzing.ts";
import { pendingIn } from "../fuzz/settling.ts";
import type { OutcomeCounts } from "../fuzz/verdict.ts";
import { monitorInvariants } from "../invariants.ts";
import { createSystem } from "./deployment.ts";
import type { DefinedCase } from "./fuzz-case.ts";
import { recoveryOf } from "./fuzz-recovery.ts";
import { confirmationOf, hasEventually, settleNanosOf } from "./settle.ts";

/** Coverage marks: the situations that a campaign should reach, each with a description. */
export const MARKS = {
  crashed: "a process crashed",
  clientCrashed: "a client crashed",
  paused: "a process was paused",
  cutOff: "the network was partitioned",
  reset: "connections were reset",
  disturbed: "messages were lost or delayed",
  failed: "an operation failed",
  unknown: "an operation ended with an unknown outcome",
} as const;
type Mark = keyof typeof MARKS;

/** Stops a run in which a bug causes a livelock. */
const EVENTS_MAX = 500_000;
/** Ends the wait before `EVENTS_MAX`, so that endless retries violate `eventually` and throw no exception. */
const SETTLE_EVENTS = 300_000;
/** One case in this many waits longer for a condition to become false again. */
const THOROUGH_EVERY = 32;

/** `settings` has every setting, including the defaults that the case omits. */
export function deploy(
  system: AnyDefinition,
  settings: DefinedCase["settings"],
  { seed, mutation, shuffleTies, costs, network, requests, faults, healNanos }: DefinedCase,
  { periods, quietNanos, isolation, isUnchecked }: CaseRun,
): Deployed {
  const clients = clientsOf(requests);
  const crashing = begunFaults(faults).flatMap(({ fault }) => (fault.kind === "crash" ? namesOf(fault) : []));
  const heldNanos = longestHold(faults.timed);
  const { simulation, nodes, invariants, unsettled, reached, ...deployment } = createSystem(system, {
    seed,
    mode: "fast",
    free: !costs,
    shuffleTies,
    eventsMax: EVENTS_MAX,
    check: isUnchecked !== true,
    quietNanos,
    isolation,
    settings,
    mutation: mutation === "none" ? undefined : mutation,
    network: { ...HOST_NETWORK_DEFAULTS, latency: LATENCY, ...network, coresPerHost: 8 },
    disk: DISK_DEFAULTS,
    clients,
  });
  return {
    simulation,
    invariants: invariants ?? monitorInvariants({}, () => ({ observe() {}, finish() {} })),
    // Held messages arrive after the healing, and a system may back off for about as long as it was disturbed.
    settleNanos: Math.max(settleNanosOf(system), heldNanos + 2 * (healNanos + heldNanos)),
    ...(hasEventually(system) && { settleEvents: SETTLE_EVENTS }),
    ...confirmationOf(system, seed % THOROUGH_EVERY === 0),
    unsettled,
    hasSettled: () => pendingIn(simulation, periods()).length === 0 && unsettled().length === 0,
    resolve: () => nodes,
    ...(system.mustRecover && {
      recovery: () =>
        recoveryOf(
          system,
          settings,
          { simulation, ...deployment },
          periods(),
          meanOf(network.latency ?? LATENCY),
        ),
    }),
    moveRequest(index, atNanos) {
      const request = requests[index]!;
      const own = clients.findIndex(({ arrival }) => arrival.operations.includes(request));
      const process = simulation.processes[deployment.clients[own]!]!;
      // A client that restarts sets its timers for the original times.
      if (!process.up || crashing.includes(process.name)) return false;
      simulation.timers.arm(process, `loop ${clients[own]!.arrival.operations.indexOf(request)}`, atNanos);
      return true;
    },
    marks: (faults, outcomes) => ({
      ...marksOf(faults, outcomes),
      ...Object.fromEntries([...reached].map((name) => [name, 1])),
    }),
  };
}

/** Returns one scripted client for each client number in the case. */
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

function marksOf(
  periods: readonly FaultPeriod[],
  { failed, unknown }: OutcomeCounts,
): Partial<Record<Mark, number>> {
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
        if (fault.rule.duplicateShare === undefined) mark("disturbed");
        break;
      default:
    }
  }
  mark("failed", failed);
  mark("unknown", unknown);
  return marks;
}
