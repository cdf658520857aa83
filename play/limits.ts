/** The limits of what a page can simulate and draw. */

import { replaysRecording } from "../experiments/inputs/system-queries.ts";
import { buildReplication } from "../experiments/replication/build.ts";
import { systemOf } from "../models/registry.ts";
import { formatCount } from "../reports/render/format.ts";
import type { AnyScenario } from "../scenarios/format/scenario.ts";
import { SECOND } from "../sim/units.ts";
import { hintErrorOf } from "./hints.ts";
import { topologyOf } from "./topology.ts";

/** Bounds the memory of a run, whose log and latencies grow with its events. */
export const EVENTS_MAX = 50_000_000;
const REQUESTS_MAX = 1_000_000;
const NODES_MAX = 100;

export const tooLarge = (reason: string): string =>
  `This scenario is too large for a page: ${reason}. Make it smaller, or use \`bokisim run\`.`;

/** Returns the reason why a page cannot run a valid scenario, if there is one. */
export function rejectionOf(scenario: AnyScenario): string | undefined {
  if (scenario.variants.length > 0)
    return "A page runs one variant. Remove `variants` and `sweep`, or use `bokisim run`.";
  if (scenario.detectWarmup)
    return "A page cannot detect the warm-up. Set `warmup` to a time, or use `bokisim run`.";
  if (replaysRecording(scenario)) return "A page cannot replay a recording. Use `bokisim run`.";
  if (systemOf(scenario).runsAsyncCode?.(scenario))
    return "A page cannot run async functions, because they need Node.js. Use `bokisim run`, or write them as generators.";
  const hintError = hintErrorOf(scenario);
  if (hintError !== undefined) return hintError;
  const requests = offeredRequests(scenario);
  if (requests > REQUESTS_MAX)
    return tooLarge(
      `it has ${formatCount(requests)} requests, and the limit is ${formatCount(REQUESTS_MAX)}`,
    );
  const { running } = buildReplication({ scenario, seed: scenario.seed, replication: 0, mode: "fast" });
  const { length } = topologyOf(running).nodes;
  return length > NODES_MAX
    ? tooLarge(`it has ${formatCount(length)} nodes, and the limit is ${NODES_MAX}`)
    : undefined;
}

/** Counts the requests of open loops. Those of closed loops are unknown, so only `EVENTS_MAX` bounds them. */
function offeredRequests(scenario: AnyScenario): number {
  const system = systemOf(scenario);
  const endNanos = scenario.warmupNanos + scenario.durationNanos;
  let requests = 0;
  for (const operation of system.countedOperations(scenario)) {
    for (const { steps, stopNanos = endNanos } of system.offeredLoad(scenario, operation)) {
      for (const [i, { fromNanos, perSecond = 0 }] of steps.entries()) {
        const untilNanos = Math.min(steps[i + 1]?.fromNanos ?? endNanos, stopNanos, endNanos);
        requests += (perSecond * Math.max(0, untilNanos - fromNanos)) / SECOND;
      }
    }
  }
  return Math.round(requests);
}
