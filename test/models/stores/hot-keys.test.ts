/** DynamoDB's limit on one key, and the warning about it. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { throttledKeys } from "../../../models/applications/hosting/throttled-keys.ts";
import { dynamodb } from "../../../models/stores/dynamodb.ts";
import { backoffNanos } from "../../../models/stores/hot-keys.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { addProbe, bareNetwork, ofKind } from "../applications/probe.ts";

/** Sends each burst 100 ms into its second, so that its requests take effect within that second. */
function send(bursts) {
  const simulation = bareNetwork();
  const script = bursts
    .flatMap(({ second, command, table, key, count }) =>
      Array.from({ length: count }, () => ({ second, command, question: { table, key, add: { n: 1 } } })),
    )
    .map(({ second, command, question }, exchange) => ({
      atNanos: second * SECOND + 100 * MILLISECOND,
      to: 1,
      message: { kind: "storeRequest", exchange, connection: 0, command, units: 1, question },
    }));
  const client = addProbe(simulation, "client", { script });
  simulation.addProcess({ name: "store-data", role: "store", machine: dynamodb, config: {} });
  simulation.start();
  return {
    simulation,
    repliesBy(nanos) {
      simulation.run(nanos);
      return ofKind(simulation, client, "storeReply").length;
    },
    warnings: () => throttledKeys(simulation, { stores: [{ name: "data", kind: "dynamodb" }] }),
  };
}

test("a hot key takes 1,000 writes in each second, and every write takes effect once", () => {
  const { simulation, repliesBy, warnings } = send([
    { second: 0, command: "update", table: "stock", key: "a", count: 2_500 },
  ]);
  // The retries come 50, 150, 350, 750, 1,550 and 3,150 ms after the first attempt.
  expect([1, 2, 3, 4].map((second) => repliesBy(second * SECOND - 1))).toEqual([1_000, 2_000, 2_000, 2_500]);
  expect(simulation.stateOf(1).tables.get("stock").get("a").get("")).toEqual({ n: 2_500 });
  expect(warnings()).toEqual([expect.stringMatching(/key "a" in the table "stock" of "data".*1,000 writes/)]);
});

test("the backoff doubles, up to the wait before the tenth retry", () => {
  expect([0, 1, 9, 10, 2_000].map((retries) => backoffNanos(retries) / MILLISECOND)).toEqual([
    50, 100, 25_600, 25_600, 25_600,
  ]);
});

test("exactly the keys that exceed a limit within one second are named", () => {
  const burst = fc.record({
    second: fc.constantFrom(0, 1),
    command: fc.constantFrom("get", "query", "scan", "update", "delete"),
    table: fc.constantFrom("t", "u"),
    key: fc.constantFrom("a", "b"),
    count: fc.constantFrom(1, 500, 1_000, 1_001, 2_000, 3_001),
  });
  fc.assert(
    fc.property(fc.array(burst, { minLength: 1, maxLength: 4 }), (bursts) => {
      const totals = new Map();
      for (const { second, command, table, key, count } of bursts) {
        if (command === "scan") continue;
        const id = [second, key, table, ["get", "query"].includes(command) ? "reads" : "writes"].join();
        totals.set(id, (totals.get(id) ?? 0) + count);
      }
      const hot = [...totals].filter(([id, total]) => total > (id.endsWith("reads") ? 3_000 : 1_000));
      const { repliesBy, warnings } = send(bursts);
      expect(repliesBy(20_000 * SECOND)).toBe(bursts.reduce((sum, { count }) => sum + count, 0));
      const named = warnings().map((text) =>
        /key "(\w)" in the table "(\w)".* (\w+) per second/.exec(text).slice(1).join(),
      );
      expect(named.sort()).toEqual([...new Set(hot.map(([id]) => id.slice(2)))].sort());
    }),
    { numRuns: 25, seed: 90 },
  );
});
