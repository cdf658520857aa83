/** The asynchronous calls that wait outside any resource pool of a baseline. */

import type { Simulation } from "../../sim/simulation.ts";
import type { BackgroundQueue } from "../system/run/background-work.ts";
import { type ProxyState, throttledCalls } from "./proxy.ts";

/** Returns the calls that the gateway of OpenFaaS or Lambda has acknowledged, and keeps retrying. */
export function gatewayRetries(simulation: Simulation): BackgroundQueue {
  return {
    kind: "queue",
    name: "throttled asynchronous calls",
    sample() {
      // The gateway is the first process.
      const gateway = simulation.stateOf(0) as ProxyState | undefined;
      return { waiting: gateway === undefined ? 0 : throttledCalls(gateway) };
    },
  };
}
