/** The smallest transaction on BokiStore: it reads and writes one object. */

import { choose } from "../boki/client/log-api.ts";
import type { FunctionSteps } from "../functions/requests.ts";
import { openObjects } from "../libraries/objects/objects.ts";

/** Returns whether the transaction committed. */
export function* overwrite(counters: number): FunctionSteps<boolean> {
  const number = yield* choose(counters);
  const counter = `counter:${number}`;
  const transaction = yield* openObjects().begin();
  yield* transaction.get(counter);
  transaction.write(counter, { change: "set", path: "value", value: number });
  return yield* transaction.commit();
}
