/** Error handling in workflows: catchable errors, the completion of callees, and transaction rollback. */

import { describe, expect, test } from "vitest";
import { RequestError } from "../../../../models/boki/client/log-api.ts";
import { idOf, inEnvelope, TransactionAborted } from "../../../../models/libraries/workflows/invocation.ts";
import { type Body, createWorkflows } from "./workflows.ts";

const counter = { add: { times: 1 } };

const CALLEES: Record<string, Body> = {
  *"Hotel.Book"(flow, input) {
    yield* flow.change("data", "room", counter);
    if (input === "full") throw new RequestError("no room left");
    if (input === "abort") throw new TransactionAborted();
    yield* flow.change("data", "bill", counter);
    return "booked";
  },
  "Agent.Book": (flow, input) => flow.call("Hotel.Book", input),
  *"Data.Read"(flow) {
    const found: Record<string, unknown> = {};
    for (const key of ["room", "bill", "refund", "own"]) {
      const value = (yield* flow.read("data", key)) as { times: number } | undefined;
      if (value !== undefined) found[key] = value.times;
    }
    return found;
  },
  // This transaction commits only if every lock has been released.
  "Data.Lock": (flow) =>
    flow.transaction(function* () {
      for (const key of ["room", "bill", "own"]) yield* flow.read("data", key);
      return "unlocked";
    }),
};

/** Runs `body` with a crash at one boundary, then the restarter, and returns the data. */
function run(library: "bokiflow" | "beldi", body: Body, crashAt = -1) {
  let isCalm = false;
  const world = createWorkflows(
    { ...CALLEES, "Trip.Book": body },
    { library, restartAfterNanos: 0 },
    { crashes: (boundary) => !isCalm && boundary === crashAt },
  );
  let clients = 0;
  const call = (method: string) => {
    const instance = idOf("client", clients++);
    const invocation = { instance, caller: undefined, isAsync: false, part: undefined, input: undefined };
    const started = world.call(method, inEnvelope(invocation));
    world.finish();
    return started;
  };
  const first = call("Trip.Book");
  const boundaries = world.boundaries();
  isCalm = true;
  call("Restarter.Run");
  expect(call("Restarter.Run").output, "unfinished workflows").toBe(0);
  expect(call("Data.Lock").output).toBe("unlocked");
  return { first, boundaries, data: call("Data.Read").output };
}

/** Returns a workflow that pays a refund if `attempt` throws anything. */
const saga = (attempt: Body): Body =>
  function* (flow) {
    try {
      return yield* attempt(flow, undefined);
    } catch (error) {
      yield* flow.change("data", "refund", counter);
      return (error as Error).message;
    }
  };

const BOOKED = { room: 1, bill: 1 };
const FULL = "the call of Hotel.Book failed: no room left";

const CASES: [name: string, body: Body, output: unknown, data: object][] = [
  ["a call", saga((flow) => flow.call("Hotel.Book")), "booked", BOOKED],
  ["a nested call", saga((flow) => flow.call("Agent.Book")), "booked", BOOKED],
  ["concurrent calls", saga((flow) => flow.callAll([["Hotel.Book", 1]])), ["booked"], BOOKED],
  ["a transaction", saga((flow) => flow.transaction(() => flow.call("Hotel.Book"))), "booked", BOOKED],
  ["a callee's own error", saga((flow) => flow.call("Hotel.Book", "full")), FULL, { room: 1, refund: 1 }],
  [
    "a nested callee's own error",
    saga((flow) => flow.call("Agent.Book", "full")),
    `the call of Agent.Book failed: ${FULL}`,
    { room: 1, refund: 1 },
  ],
  [
    "an error that leaves a transaction",
    saga((flow) =>
      flow.transaction(function* () {
        yield* flow.change("data", "own", counter);
        return yield* flow.call("Hotel.Book", "full");
      }),
    ),
    FULL,
    { refund: 1 },
  ],
  [
    "a callee's error inside a transaction",
    (flow) => flow.transaction(() => saga(() => flow.call("Hotel.Book", "full"))(flow, undefined)),
    FULL,
    { room: 1, refund: 1 },
  ],
  [
    "an abort inside a transaction",
    (flow) => flow.transaction(() => saga(() => flow.call("Hotel.Book", "abort"))(flow, undefined)),
    undefined,
    {},
  ],
];

describe.for(["bokiflow", "beldi"] as const)("on %s", (library) => {
  test.for(CASES)("catching %s gives the same data wherever a crash happens", ([, body, output, data]) => {
    const calm = run(library, body);
    expect([calm.first.output, calm.data]).toEqual([output, data]);
    let hasBegun = false;
    for (let boundary = 0; boundary < calm.boundaries; boundary++) {
      const crashed = run(library, body, boundary).data as object;
      // A crash before the instance has been recorded loses the whole request.
      hasBegun ||= Object.keys(crashed).length > 0;
      expect({ boundary, data: crashed }).toEqual({ boundary, data: hasBegun ? data : {} });
    }
  });

  test("a workflow that throws its own error fails its request, and is not restarted", () => {
    const { first, data } = run(library, (flow) => flow.call("Hotel.Book", "full"));
    expect([first.state, (first.error as Error).message, data]).toEqual(["failed", FULL, { room: 1 }]);
  });
});

test("a catch block cannot hide a re-execution that takes other steps", () => {
  let executions = 0;
  const body = saga(function* (flow) {
    yield* flow.write("data", `key ${executions++}`, 1);
    yield* flow.write("data", "last", 1);
  });
  const { boundaries } = run("bokiflow", body);
  expect(() => run("bokiflow", body, boundaries - 4)).toThrow("Error in user code");
});
