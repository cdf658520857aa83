/**
 * The log and store operations of uncontended workflows, compared with the counts of the released libraries.
 */

import { describe, expect, test } from "vitest";
import type { WorkflowSettings } from "../../../../models/functions/workflow-settings.ts";
import { TransactionAborted } from "../../../../models/libraries/workflows/invocation.ts";
import { type Body, createWorkflows } from "./workflows.ts";

type Library = WorkflowSettings["library"];
type Counts = readonly [appends: number, logReads: number, storeReads: number, storeWrites: number];

const EMPTY: Body = function* () {};

/** Counts the operations of the second of two identical calls. */
function countsOf(library: Library, body: Body, settings: Partial<WorkflowSettings> = {}): Counts {
  const world = createWorkflows({ "F.It": body, "F.Callee": EMPTY }, { library, ...settings });
  const ask = (): Counts => {
    for (const name of Object.keys(world.counts)) delete world.counts[name];
    const run = world.call("F.It", 1);
    world.finish();
    expect(run.state).toBe("ended");
    const { append = 0, readNext = 0, readPrev = 0 } = world.counts;
    const { get = 0, query = 0, scan = 0, update = 0, delete: deleted = 0 } = world.counts;
    return [append, readNext + readPrev, get + query + scan, update + deleted];
  };
  ask();
  return ask();
}

const minus = (counts: Counts, others: Counts): Counts =>
  counts.map((count, i) => count - others[i]!) as unknown as Counts;

/** Subtracts the overhead of an empty call. */
const costOf = (library: Library, body: Body, settings?: Partial<WorkflowSettings>): Counts =>
  minus(countsOf(library, body, settings), countsOf(library, EMPTY));

const LIBRARIES = ["bokiflow", "beldi", "unsafe"] as const;
const callEmpty: Body = (flow) => flow.call("F.Callee");

describe("undisturbed", () => {
  test("a call costs its start and end intents, plus its result if it has a caller", () => {
    expect(LIBRARIES.map((library) => countsOf(library, EMPTY))).toEqual([
      [2, 1, 0, 0],
      [0, 0, 0, 2],
      [0, 0, 0, 0],
    ]);
    // The caller's side plus the callee's.
    expect(LIBRARIES.map((library) => costOf(library, callEmpty))).toEqual([
      [1 + 3, 2 + 1, 0, 0],
      [0, 0, 0, 1 + 3],
      [0, 0, 0, 0],
    ]);
    expect(LIBRARIES.map((library) => costOf(library, (flow) => flow.callAsync("F.Callee")))).toEqual([
      [1 + 3, 2 + 1, 0, 0],
      [0, 0, 0, 3 + 3],
      [0, 0, 0, 0],
    ]);
  });

  test.for<[string, Body, Counts, Counts, Counts]>([
    ["read", (flow) => flow.read("t", "a"), [1, 2, 1, 0], [0, 0, 2, 1], [0, 0, 1, 0]],
    ["scan", (flow) => flow.scan("t"), [1, 2, 1, 0], [0, 0, 1, 1], [0, 0, 1, 0]],
    ["write", (flow) => flow.write("t", "a", 1), [2, 2, 0, 1], [0, 0, 1, 1], [0, 0, 0, 1]],
    ["write of a new item", (flow) => flow.write("t", flow.id, 1), [2, 2, 0, 1], [0, 0, 1, 2], [0, 0, 0, 1]],
    [
      "write whose condition holds",
      (flow) => flow.write("t", "a", 1, { is: "below", value: 9 }),
      [2, 2, 0, 1],
      [0, 0, 1, 1],
      [0, 0, 0, 1],
    ],
  ])("%s", ([, body, bokiflow, beldi, unsafe]) => {
    expect(LIBRARIES.map((library) => costOf(library, body))).toEqual([bokiflow, beldi, unsafe]);
  });

  test("a write whose condition does not hold records that, except in the released BokiFlow", () => {
    const body: Body = (flow) => flow.write("t", "a", 1, { is: "equal", value: 2 });
    expect(LIBRARIES.map((library) => costOf(library, body, { lostWrites: true }))).toEqual([
      [2, 2, 0, 1],
      [0, 0, 1, 2],
      [0, 0, 0, 1],
    ]);
    expect(costOf("bokiflow", body)).toEqual([2, 2, 0, 2]);
  });

  test("a read after a write or a call reads one more record", () => {
    const both: Body = function* (flow) {
      yield* flow.write("t", "a", 1);
      yield* flow.call("F.Callee");
      yield* flow.read("t", "a");
    };
    expect(costOf("bokiflow", both)).toEqual([2 + 4 + 1, 2 + (3 + 1) + (2 + 1), 1, 1]);
  });

  test("a transaction of one item", () => {
    const cost = (body: Body) =>
      LIBRARIES.map((library) => costOf(library, (flow) => flow.transaction(() => body(flow, 1))));
    expect(cost(EMPTY)).toEqual([
      [0, 1, 0, 0],
      [0, 0, 1 + 2, 2 + 2],
      [0, 0, 0, 0],
    ]);
  });
});

test.for(LIBRARIES)("on %s, a callee can abort the enclosing transaction", (library) => {
  const world = createWorkflows(
    {
      *"F.It"(flow) {
        const booked = yield* flow.transaction(() => flow.call("F.Full"));
        return [booked, yield* flow.call("F.Free")];
      },
      *"F.Full"(flow) {
        yield* flow.read("t", "a");
        throw new TransactionAborted();
      },
      *"F.Free"(flow) {
        yield* flow.read("t", "a");
        return "free";
      },
    },
    { library },
  );
  const run = world.call("F.It");
  world.finish();
  expect(run.output).toEqual([undefined, "free"]);
});
