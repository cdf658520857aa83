/** Generated programs have a serial execution, and the search for one can fail. */

import { describe, expect, test } from "vitest";
import type { WorkflowSettings } from "../../../../models/functions/workflow-settings.ts";
import { FINISHED_TABLE, type ProgramStep } from "../../../../models/libraries/workflows/fuzz-programs.ts";
import { checkPrograms } from "../../../../models/libraries/workflows/serial-check.ts";
import { searchSerialOrder, type Unit } from "../../../../models/libraries/workflows/serial-search.ts";
import { executeOnTables, type Tables } from "../../../../models/stores/items.ts";
import { runPrograms } from "./program-trial.ts";

test.for(["bokiflow", "beldi"] as const)("generated programs on %s have a serial execution", (library) => {
  for (let seed = 0; seed < 60; seed++)
    expect({ seed, ...runPrograms(seed, { library }) }).toEqual({
      seed,
      violated: [],
      verdicts: ["serial", "serial"],
    });
});

test.for<Partial<WorkflowSettings>>([
  { calleesCommitLast: true },
  { library: "beldi", calleesCommitLast: true },
])("with %o, some have none", (settings) => {
  const isFound = (seed: number) => runPrograms(seed, settings).verdicts.includes("impossible");
  expect([...Array(60).keys()].some(isFound)).toBe(true);
});

describe("the search", () => {
  const unit = (name: string, fields: Partial<Unit>): Unit => ({
    name,
    after: [],
    reads: [],
    writes: [],
    ...fields,
  });
  const write = (name: string, item: string, is?: "absent") => ({ item, name, n: 0, onlyIf: is && { is } });
  const by = (name: string) => ({ by: name, n: 0 });
  const verdictOn = (units: Unit[], applied: Record<string, string[]>, statesMax?: number) => {
    const final = new Map(Object.entries(applied).map(([item, names]) => [item, by(names.at(-1)!)]));
    return searchSerialOrder({ units, applied: new Map(Object.entries(applied)), final }, statesMax).verdict;
  };
  const dropped = unit("close", { writes: [write("close", "x")] });

  test("accepts a dropped write only if another write can have overwritten it", () => {
    const open = (is?: "absent") => unit("open", { writes: [write("open", "x", is)] });
    expect(verdictOn([dropped, open()], { x: ["open"] })).toBe("serial");
    expect(verdictOn([dropped, open("absent")], { x: ["open"] })).toBe("impossible");
  });

  test("respects program order", () => {
    const first = unit("first", { writes: [write("first", "x")] });
    const stale = (after: Unit[]) => unit("read", { after, reads: [{ item: "x", value: undefined }] });
    expect(verdictOn([first, stale([])], { x: ["first"] })).toBe("serial");
    expect(verdictOn([first, stale([first])], { x: ["first"] })).toBe("impossible");
  });

  test("rejects write skew, but gives up without a verdict if it runs out of states", () => {
    const skewed = (name: string, read: string, written: string) =>
      unit(name, { reads: [{ item: read, value: undefined }], writes: [write(name, written)] });
    const units = [skewed("a", "x", "y"), skewed("b", "y", "x")];
    expect(verdictOn(units, { x: ["b"], y: ["a"] })).toBe("impossible");
    expect(verdictOn(units, { x: ["b"], y: ["a"] }, 0)).toBe("unknown");
  });

  test("rejects a scan that returns an item twice", () => {
    const scan = (...names: string[]) => unit("scan", { scan: { items: ["x"], values: names.map(by) } });
    expect(verdictOn([dropped, scan("close")], { x: ["close"] })).toBe("serial");
    expect(verdictOn([dropped, scan("close", "close")], { x: ["close"] })).toBe("impossible");
  });
});

const CHANGE: ProgramStep = { op: "change", table: "locked", key: 0 };

test.for<[string, ProgramStep, unknown, string[]]>([
  ["serial", { op: "transaction", steps: [CHANGE] }, null, ["p.0.0"]],
  ["whole", { op: "transaction", steps: [{ op: "abort" }] }, [null], []],
  ["ended", { op: "callAsync", steps: [] }, null, []],
])("the check reports %s for %j with the result %j", ([invariant, step, result, names]) => {
  const tables: Tables = new Map();
  const put = (table: string, key: string, V: unknown) =>
    executeOnTables(tables, "update", { table, key, set: { V } });
  put(FINISHED_TABLE, "p", { name: "p", owner: "p", group: 0, steps: [step], results: [result] });
  for (const name of names) put("locked0", "0", { by: name, n: 1 });
  const violated: string[] = [];
  checkPrograms(tables, new Map([["locked0/0", names]]), (name) => void violated.push(name));
  expect(violated).toEqual([invariant]);
});
