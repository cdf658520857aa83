/** The explanations of failures that come from a module's state or from Node's thread pool. */

import { pbkdf2Sync, scrypt } from "node:crypto";
import { promisify } from "node:util";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const db = external("db", () => ({ async put() {} }));
const tolerant = (cluster) => cluster.call("f").catch(() => {});
const FEW = { faults: ["crash"], runs: 4 };

test("a difference between two runs is shown even if it lies beyond the end of their lines", async () => {
  let count = 0;
  const f = () => db.put({ padding: "x".repeat(300), telemetry: count++ });
  const { message } = await failureOf(checkEveryFault({ f }, tolerant));
  expect(message).toMatch(/They differ here:\n.*telemetry: 0.*\n.*telemetry: 1/);
});

test.each([
  [true, "01941f29-80b0-7114-9946-95407a58f03"],
  [true, "01JGFJK05G7YBF84MA8JMTEGP"],
  [true, "67748580a1b2c3d4e5f6a7b"],
  [false, "00000000-0000-4000-8000-00000000000"],
  [false, "order-2025-01-01-number-"],
])("it is %s that a counter after %s only causes a warning", async (isTolerated, prefix) => {
  let count = 0;
  const search = checkEveryFault({ f: () => db.put(prefix + count++) }, tolerant, FEW);
  if (isTolerated) await search;
  else await expect(search).rejects.toThrow("two runs of the test without faults differ");
  expect(console.warn.mock.calls.flat().some((each) => each.includes("random IDs"))).toBe(isTolerated);
});

test("a failure keeps its fault if that fault has broken a module for all later runs", async () => {
  let openCalls = 0;
  async function f() {
    if (openCalls++ > 0) throw new TypeError("the module is broken");
    await db.put();
    openCalls--;
  }
  async function body(cluster) {
    await tolerant(cluster);
    await tolerant(cluster);
  }
  const { message, faults } = await failureOf(checkEveryFault({ f }, body, FEW));
  expect([faults, message]).toEqual([
    ["crash"],
    expect.stringContaining("passed at first, but now fails too"),
  ]);
});

const savedScrypt = promisify(scrypt.bind(null));

test.each([
  [true, () => savedScrypt("a", "b", 8, { N: 2 })],
  [false, () => new Promise(() => {})],
  [false, () => pbkdf2Sync("a", "b", 1, 8, "sha256")],
])("it is %s that a failure blames the thread pool for the method %s", async (blames, work) => {
  const auth = external("auth", () => ({ verify: async () => void (await work()) }));
  const body = (cluster) => tolerant(cluster).then(() => expect.unreachable());
  const { message } = await failureOf(runOnce({ f: () => auth.verify() }, body));
  expect(/has used Node's thread pool \(explanations.test.ts:\d+\)/.test(message)).toBe(blames);
});

const HEADER_FORMS = {
  "a list of pairs": (pairs) => pairs,
  "an object": Object.fromEntries,
  "a map": (pairs) => new Map(pairs),
};

describe.each(Object.keys(HEADER_FORMS))("headers in %s", (form) => {
  test.each([
    ["X-Stripe-Client-Telemetry", true],
    ["x-client-last-telemetry", true],
    ["X-Telemetry-Key", false],
    ["Idempotency-Key", false],
  ])("it is tolerated that %s describes the previous run: %s", async (name, isTolerated) => {
    let count = 0;
    function f() {
      const previous = count++ === 0 ? [] : [[name, `request ${count}`]];
      return db.put({ headers: HEADER_FORMS[form]([["Accept", "*/*"], ...previous]) });
    }
    const search = checkEveryFault({ f }, tolerant, FEW);
    if (isTolerated) expect((await search).runs).toBe(4);
    else await expect(search).rejects.toThrow("two runs of the test without faults differ");
  });
});
