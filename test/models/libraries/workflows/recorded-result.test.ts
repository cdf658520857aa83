import { expect, test } from "vitest";
import { jsonLengthOf } from "../../../../models/libraries/workflows/recorded-result.ts";

test("loading Vega-Lite does not change the size of a recorded Set", async () => {
  // This library gives Sets a toJSON method, which throws for a BigInt.
  await import("vega-lite");
  expect(jsonLengthOf([new Set([0n, "long text"]), 12n])).toBe('[{},"12"]'.length);
  expect(jsonLengthOf(new Set(["long text"]))).toBe("{}".length);
});
