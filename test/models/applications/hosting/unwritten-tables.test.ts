/** A misspelt table name is detected at the end of a run, because nothing was ever written to the table. */

import { expect, test } from "vitest";
import { runScenario } from "../../../../experiments/run/run.ts";
import { tablesNeverWritten } from "../../../../models/applications/hosting/unwritten-tables.ts";
import { executeOnTables, tablesWith, type Update } from "../../../../models/stores/items.ts";
import { executeCommand, noData } from "../../../../models/stores/mongodb-data.ts";
import { textsOf } from "../../../../models/system/run/warning.ts";
import { loadAny } from "../../../../scenarios/systems/load.ts";

type Simulated = Parameters<typeof tablesNeverWritten>[0];

function said(kind: "dynamodb" | "mongodb", state: unknown, boots = 1): string[] {
  const processes = [
    { name: "store-data", address: 0, boots, up: state !== undefined },
  ] as unknown as Simulated["processes"];
  const stores = [{ name: "data", kind }] as unknown as Parameters<typeof tablesNeverWritten>[1]["stores"];
  return textsOf(tablesNeverWritten({ processes, stateOf: () => state }, { stores }));
}

function tables(read: readonly string[], ...updates: readonly Update[]) {
  const all = tablesWith({ stock: 2 });
  for (const update of updates) executeOnTables(all, "update", update);
  return { tables: all, read: new Set(read) };
}

test("a table that is read but never written is reported, with a suggested name", () => {
  expect(said("dynamodb", tables(["stok"]))).toEqual([
    expect.stringMatching(/table "stok" of "data".*"stock"/),
  ]);
});

test("a table that was preloaded or written later is not reported", () => {
  const order = { table: "orders", key: "1", set: { V: 1 } };
  expect(said("dynamodb", tables(["stock", "orders"], order))).toEqual([]);
});

test("a table whose items were deleted is not reported", () => {
  const state = tables(["orders"], { table: "orders", key: "1", set: { V: 1 } });
  executeOnTables(state.tables, "delete", { table: "orders", key: "1" });
  expect(said("dynamodb", state)).toEqual([]);
});

test("an item that Beldi created only as a lock does not count as a write", () => {
  const lock = { table: "stok", key: "1", set: { MADE: true, HOLDER: 7 } };
  expect(said("dynamodb", tables(["stok", "beldi.log"], lock))).toHaveLength(1);
});

test("a store that has restarted reports nothing", () => {
  expect(said("dynamodb", tables(["stok"]), 2)).toEqual([]);
});

test("MongoDB collections are reported too", () => {
  const data = noData();
  executeCommand(data, "insert", { collection: "users", documents: [{ _id: 1 }] }, 0);
  for (const collection of ["users", "user"])
    executeCommand(data, "find", { collection, where: { _id: 1 } }, data.time);
  expect(said("mongodb", { data })).toEqual([expect.stringContaining('did you mean "users"?')]);
});

test("a store that is down at the end of the run gives no warning", () => {
  for (const kind of ["dynamodb", "mongodb"] as const) expect(said(kind, undefined)).toEqual([]);
});

test("a run that ends during Beldi's first write to a table gives no warning", async () => {
  for (let millis = 4; millis <= 28; millis += 4) {
    const text = `
      name: x
      system: nightcore-boki
      application: scenarios/apps/operations.yaml
      warmup: 0s
      duration: ${millis}ms
      replications: 1
      workflows: { library: beldi }
      workload: [{ name: a, arrival: { closedLoop: { clients: 1 } }, mix: all }]`;
    const { variants } = await runScenario(loadAny(text, "x.yaml"), { jobs: 1, checked: false });
    expect(variants[0]!.warnings.join("\n")).not.toContain("nothing was ever written");
  }
});
