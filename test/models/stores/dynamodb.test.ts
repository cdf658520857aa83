import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type DynamodbState, dynamodb } from "../../../models/stores/dynamodb.ts";
import type { CommandArguments } from "../../../models/stores/items.ts";
import { SECOND } from "../../../sim/units.ts";
import { addProbe, bareNetwork, ofKind } from "../applications/probe.ts";

type Ask = {
  [Command in keyof CommandArguments]: readonly [Command, CommandArguments[Command]];
}[keyof CommandArguments];

/** Sends commands sequentially or concurrently, and returns their results and the final tables. */
function ask(questions: readonly Ask[], everyNanos = SECOND) {
  const simulation = bareNetwork();
  const script = questions.map(([command, question], exchange) => ({
    atNanos: exchange * everyNanos,
    to: 1,
    message: {
      kind: "storeRequest",
      exchange,
      connection: 0,
      command,
      units: 1,
      requestBytes: 64,
      replyBytes: 64,
      question,
    } as const,
  }));
  const asking = addProbe(simulation, "asking", { script });
  simulation.addProcess({ name: "store", role: "store", machine: dynamodb, config: {} });
  simulation.start();
  simulation.run((questions.length + 1) * SECOND);
  const replies = ofKind(simulation, asking, "storeReply");
  const answers = questions.map((_, exchange) => replies.find((each) => each.exchange === exchange)?.value);
  return { answers, state: simulation.stateOf(1) as DynamodbState };
}

const seat = { table: "seats", key: "7" };

describe("DynamoDB", () => {
  test("updates an item only if the conditions hold, and returns whether they did", () => {
    const { answers } = ask([
      ["get", seat],
      [
        "update",
        { ...seat, set: { owner: "ann", version: 3 }, when: [{ attribute: "owner", is: "absent" }] },
      ],
      ["update", { ...seat, set: { owner: "bob" }, when: [{ attribute: "owner", is: "absent" }] }],
      ["update", { ...seat, add: { version: 2 }, when: [{ attribute: "version", is: "below", value: 4 }] }],
      ["update", { ...seat, remove: ["owner"], when: [{ attribute: "owner", is: "equal", value: "ann" }] }],
      ["get", seat],
    ]);
    expect(answers).toEqual([undefined, true, false, true, true, { version: 5 }]);
  });

  test("supports queries, scans and map attributes", () => {
    const log = (sort: string) => ({ table: "log", key: "a", sort });
    const { answers } = ask([
      ["update", { ...log("1"), setFields: { calls: { x: 1 } } }],
      ["update", { ...log("1"), setFields: { calls: { y: 2 } } }],
      ["update", { ...log("1"), set: { z: 1 }, when: [{ attribute: "calls", field: "x", is: "absent" }] }],
      ["update", { table: "log", key: "b", set: { n: 1 } }],
      ["query", { table: "log", key: "a" }],
      ["scan", { table: "log" }],
      ["delete", log("1")],
      ["query", { table: "log", key: "a" }],
    ]);
    const item = { calls: { x: 1, y: 2 } };
    expect(answers).toEqual([true, true, false, true, [item], [item, { n: 1 }], true, []]);
  });

  test("applies concurrent updates of one item atomically", () => {
    fc.assert(
      fc.property(fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 20 }), (amounts) => {
        const { state } = ask(
          amounts.map((n) => ["update", { ...seat, add: { n } }] as const),
          0,
        );
        const sum = amounts.reduce((all, each) => all + each, 0);
        expect(state.tables.get("seats")?.get("7")?.get("")).toEqual({ n: sum });
        expect(state.waiting.size).toBe(0);
      }),
      { numRuns: 50, seed: 1 },
    );
  });
});
