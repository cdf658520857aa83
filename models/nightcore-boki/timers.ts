/** Tells the runtime's timers from the log's in a process that runs both. */

import type { TimerName } from "../../sim/machine.ts";
import { LAUNCHES, RECONNECT } from "../nightcore/engine/state.ts";
import { CALL_TIMEOUT } from "../nightcore/gateway/gateway.ts";

type RuntimeTimer = typeof RECONNECT | typeof LAUNCHES | typeof CALL_TIMEOUT;

/** Relies on the log's timers having different names (test/models/nightcore-boki/costs.test.ts). */
export function isRuntimeTimer(timer: TimerName): timer is RuntimeTimer {
  return timer === RECONNECT || timer === LAUNCHES || timer === CALL_TIMEOUT;
}
