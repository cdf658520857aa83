/** Reports the hot keys that DynamoDB throttled, because the SDK's retries show only as latency. */

import type { Simulation } from "../../../sim/simulation.ts";
import type { DynamodbState } from "../../stores/dynamodb.ts";
import { backoffNanos, KEY_LIMITS } from "../../stores/hot-keys.ts";
import type { ThrottlingLimit } from "../../system/system.ts";
import type { Application } from "../application.ts";

/** Returns a warning for each throttled key. Call it at the end of a run. */
export function throttledKeys(
  simulation: Pick<Simulation, "processes" | "stateOf">,
  { stores }: Pick<Application, "stores">,
): string[] {
  return stores.flatMap(({ name, kind }) => {
    if (kind !== "dynamodb") return [];
    const { address, up } = simulation.processes.find((each) => each.name === `store-${name}`)!;
    if (!up) return [];
    const { throttled } = (simulation.stateOf(address) as DynamodbState).load;
    return (["writes", "reads"] as const).flatMap((access) => {
      const limit = KEY_LIMITS[access].toLocaleString("en-US");
      return [...throttled[access]].flatMap(([table, keys]) =>
        [...keys].map(
          (key) =>
            `DynamoDB throttled the key "${key}" in the table "${table}" of "${name}", which exceeded ${limit} ${access} per second. The SDK retries such requests with backoff. Spread them over more keys.`,
        ),
      );
    });
  });
}

/** Implements `System.throttlingLimit`. Each retry waits at least as long as the first. */
export function hotKeyLimit(counters: Readonly<Record<string, number>>): ThrottlingLimit | undefined {
  const retries = counters["dynamodb.throttled"] ?? 0;
  if (retries === 0) return undefined;
  return { name: "A hot key in DynamoDB", backoffNanos: retries * backoffNanos(0) };
}
