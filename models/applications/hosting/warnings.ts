/** Warnings about the results of an application, on every runtime. */

import { countedPlain } from "../../../sim/counts.ts";
import { type Warning, warning } from "../../system/run/warning.ts";
import type { Application } from "../application.ts";

/** Names the one timeout that applies without being written in a step or a workload. */
export function callTimeoutWarnings(counters: ReadonlyMap<string, number>): Warning[] {
  // A call from a web server or a consumer times out there and at the gateway.
  const calls = Math.max(counters.get("frontEnd.callTimeout") ?? 0, counters.get("gateway.timeout") ?? 0);
  if (calls === 0) return [];
  return [
    warning(
      "callTimeout",
      "",
      `nightcore.callTimeout expired for ${countedPlain(calls, "call")}. An abandoned call keeps running if it has started. Set nightcore.callTimeout to 0s for no timeout.`,
    ),
  ];
}

/** Recorded and measured rates are estimates, so a load counts as higher only beyond this factor. */
const RATE_TOLERANCE = 1.1;

const rateText = (perSecond: number): string => `${Number(perSecond.toPrecision(3))}/s`;

/** Implements `System.extrapolation`. */
export function extrapolationWarning({ recorded }: Application, perSecond: number): string | undefined {
  if (recorded === undefined) return undefined;
  const { rates, resources } = recorded;
  const highest = Math.max(0, ...rates);
  if (perSecond <= RATE_TOLERANCE * highest) return undefined;
  const beyond =
    rates.length === 0
      ? "may exceed the recorded load, which is unknown"
      : `exceeds the ${rates.length > 1 ? "highest " : ""}recorded load of ${rateText(highest)}`;
  return resources === "assumed"
    ? `${beyond}, and the services' resources are assumed, so the real service may be much slower. Set their replicas, cores and workers, or import a second recording at a higher load to fit them.`
    : `${beyond}, so the real service may reach a limit that the recordings do not show.`;
}
