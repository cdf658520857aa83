/** Fixed keep-alive: an instance stops after it has been idle for a fixed time since its last call ended. */

import { FOREVER, type Nanos } from "../../../sim/units.ts";
import type { Decision } from "./decision.ts";

export function keepAlive(idleNanos: Nanos): Decision {
  return { wanted: 0, keepIdleNanos: idleNanos, reviewAtNanos: FOREVER };
}
