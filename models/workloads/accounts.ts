/** Transfers on BokiStore. Unlike in Retwis, the number of objects is fixed, so a collected log stays bounded. */

import { choose } from "../boki/client/log-api.ts";
import type { FunctionSteps } from "../functions/requests.ts";
import { openObjects } from "../libraries/objects/objects.ts";

/** Returns whether the transaction committed. */
export function* transfer(accounts: number): FunctionSteps<boolean> {
  const transaction = yield* openObjects().begin();
  for (const by of [-1, 1]) {
    const account = `account:${yield* choose(accounts)}`;
    yield* transaction.get(account);
    transaction.write(account, { change: "add", path: "balance", by });
  }
  return yield* transaction.commit();
}
