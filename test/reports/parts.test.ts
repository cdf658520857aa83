import { parse, View } from "vega";
import { expect, test } from "vitest";
import { nanosExpression } from "../../reports/charts/common/parts.ts";

test.each([
  [999_400, "999 us"],
  [999_600, "1 ms"],
  [999.7, "1 us"],
  [999_900_000, "1 s"],
  [1_250_000, "1.25 ms"],
])("a chart labels %d nanoseconds as %s", async (nanos, label) => {
  const signals = [{ name: "label", update: nanosExpression(String(nanos), 3) }];
  const view = await new View(parse({ signals }), { renderer: "none" }).runAsync();
  expect(view.signal("label")).toBe(label);
});
