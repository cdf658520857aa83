/** Tells the runtime's timers from the log's in a process that runs both. */

import type { TimerValue } from "../../sim/machine.ts";
import type { PoolTimer } from "../instances/state.ts";
import { type EngineTimer, LAUNCHES, RECONNECT } from "../nightcore/engine/state.ts";
import { CALL_TIMEOUT } from "../nightcore/gateway/gateway.ts";

type RuntimeTimer = EngineTimer | PoolTimer["kind"] | typeof CALL_TIMEOUT;

/** Relies on the log's timers having different names (test/models/nightcore-boki/costs.test.ts). */
export function isRuntimeTimer(timer: TimerValue): timer is RuntimeTimer {
  // A machine receives an instance pool's timer as an object, and a cost model receives only its kind.
  if (typeof timer === "object" || timer === "coldStart" || timer === "scaling") return true;
  return timer === RECONNECT || timer === LAUNCHES || timer === CALL_TIMEOUT;
}
