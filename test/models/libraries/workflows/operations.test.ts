/** The set-up of the benchmark of single operations. */

import { expect, test } from "vitest";
import { latestRow } from "../../../../models/libraries/workflows/effect-checks.ts";
import { createApplication } from "./workflows.ts";

test.each([
  ["beldi", 20],
  ["bokiflow", 1],
] as const)("on %s, the shared item has %i rows, and writes reach the last one", (library, rows) => {
  const world = createApplication("operations", { library });
  for (const method of ["Caller.Prepare", "Caller.Run", "Caller.Run"]) {
    world.call(method);
    world.finish();
  }
  const stored = [...world.tables.get("items").get("shared").values()];
  expect(stored).toHaveLength(rows);
  expect(stored.filter(({ V }) => V === 1)).toEqual([latestRow(world.tables, "items", "shared")]);
});
