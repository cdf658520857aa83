/** DynamoDB's limits, and the SDK's retries. */

import { runOnce } from "bokisim/testing";
import fc from "fast-check";
import { expect, test } from "vitest";
import { throttledKeys } from "../../../models/applications/hosting/throttled-keys.ts";
import { ask } from "../../../models/functions/requests.ts";
import { THROTTLED } from "../../../models/functions/throttled-retries.ts";
import { dynamodb } from "../../../models/stores/dynamodb.ts";
import { textsOf } from "../../../models/system/run/warning.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";

/** Executes each burst at one instant. Returns the number of requests that each got through, and the warnings. */
function execute(bursts, hasTableLimits, startMillis) {
  const state = dynamodb.start({ hasTableLimits });
  let now = startMillis * MILLISECOND;
  const admitted = bursts.map(({ afterMillis, command, table, key, count }) => {
    now += afterMillis * MILLISECOND;
    const replies = [];
    const out = {
      now,
      count() {},
      sample: () => 0,
      send: (_, { value }) => replies.push(value),
      setTimer: (timer) => dynamodb.timeout(state, timer, out),
    };
    for (let i = 0; i < count; i++)
      dynamodb.receive(state, 0, { kind: "storeRequest", command, question: { table, key } }, out);
    return replies.filter((value) => value !== THROTTLED).length;
  });
  const simulation = { processes: [{ name: "store-data", up: true }], stateOf: () => state };
  return {
    admitted,
    warnings: textsOf(throttledKeys(simulation, { stores: [{ name: "data", kind: "dynamodb" }] })),
  };
}

test("each limit admits what a bucket of one second would, whenever the load begins, and is named if it ran out", () => {
  const burst = fc.record({
    afterMillis: fc.constantFrom(0, 0, 0, 0, 3, 400, 999, 1_700),
    command: fc.constantFrom("get", "query", "scan", "update", "update", "delete"),
    table: fc.constantFrom("t", "t", "t", "u"),
    key: fc.constantFrom(..."abcdef"),
    count: fc.constantFrom(1, 600, 1_000, 1_001, 3_001),
  });
  const spread = (command) =>
    [..."abcde"].map((key) => ({ afterMillis: 0, command, table: "t", key, count: 2_900 }));
  fc.assert(
    fc.property(
      fc.array(burst, { minLength: 4, maxLength: 14 }),
      fc.boolean(),
      fc.nat(2_000),
      (bursts, hasTableLimits, startMillis) => {
        const buckets = new Map();
        const exhausted = new Set();
        const expected = bursts.map(({ afterMillis, command, table, key, count }) => {
          for (const each of buckets.values())
            each.tokens = Math.min(each.rate, each.tokens + (each.rate * afterMillis) / 1_000);
          const rate = ["update", "delete"].includes(command) ? 1_000 : 3_000;
          const bucket = (id, rate) => buckets.get(id) ?? buckets.set(id, { id, rate, tokens: rate }).get(id);
          const own = [
            ...(command === "scan" ? [] : [bucket(`${key} ${table} ${rate}`, rate)]),
            ...(hasTableLimits ? [bucket(` ${table} ${4 * rate}`, 4 * rate)] : []),
          ];
          const taken = Math.min(count, ...own.map(({ tokens }) => tokens));
          for (const each of own) each.tokens -= taken;
          if (taken < count) exhausted.add(own.find(({ tokens }) => tokens === 0).id);
          return taken;
        });
        const { admitted, warnings } = execute(bursts, hasTableLimits, startMillis);
        expect(admitted).toEqual(expected);
        const named = warnings.map((text) =>
          /(?:key "(\w)" in )?the table "(\w)".* exceeded ([\d,]+)/
            .exec(text)
            .slice(1)
            .join(" ")
            .replace(",", ""),
        );
        expect(named.sort()).toEqual([...exhausted].sort());
      },
    ),
    {
      numRuns: 60,
      seed: 111,
      examples: [
        [spread("get"), true, 0],
        [spread("update"), true, 0],
      ],
    },
  );
});

test.each([
  ["shortest", () => 0, [0.5, 1, 2, 4, 8, 16, 32, 64, 128, 256]],
  ["longest", (options) => options, [1, 2, 4, 8, 16, 32, 64, 128, 256, 300]],
])("the SDK's %s waits double, and it fails after ten retries", (_, choose, seconds) => {
  const steps = ask("tables", "get", { table: "t", key: "a" });
  const waits = [];
  expect(() => {
    for (let request = steps.next().value; ;) {
      if (request.op === "sleep") waits.push(request.nanos / SECOND);
      request = steps.next(request.op === "choose" ? choose(request.options) : { output: THROTTLED }).value;
    }
  }).toThrow("still throttled it after 10 retries");
  expect(waits).toEqual(seconds);
});

const WRITES = 1_300;
const burst = async ({ ask }) => {
  const write = () => ask("tables", "update", { table: "counters", key: "hot", add: { n: 1 } });
  await Promise.all(Array.from({ length: WRITES }, write));
};

test.each([
  ["take effect once", undefined],
  ["end with their caller", { crash: "workers" }],
  ["wait for a paused caller", { pause: "workers", for: "4s" }],
])("throttled writes %s", (_, fault) =>
  runOnce({ burst }, async (cluster) => {
    const call = cluster.call("burst").catch(() => {});
    await cluster.sleep("450ms");
    const before = cluster.table("counters").hot.n;
    expect(before).toBeLessThan(WRITES);
    if (fault) cluster.inject(fault);
    await cluster.sleep("3s");
    expect(cluster.table("counters").hot.n).toBe(fault ? before : WRITES);
    await call;
  }),
);
