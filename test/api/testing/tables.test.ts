import { runOnce, workflow } from "bokisim/testing";
import fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";

const send = ({ ask }, [command, question]) => ask("tables", command, { table: "t", ...question });

test("a table that is passed to another run as an option behaves as it did in its own run", async () => {
  const place = fc.constantFrom(
    { key: "a" },
    { key: 7 },
    { key: "x/y" },
    { key: "b", sort: "1" },
    { key: "b", sort: "2" },
  );
  const attribute = fc.constantFrom("n", "VERSION", "m");
  const update = fc
    .tuple(place, fc.constantFrom("set", "add"), attribute, fc.nat(3), fc.boolean())
    .map(([at, how, name, value, isConditional]) => [
      "update",
      {
        ...at,
        [how]: { [name]: value },
        when: isConditional ? [{ attribute: name, is: "below", value: 2 }] : [],
      },
    ]);
  const command = fc.oneof(
    update,
    fc.tuple(fc.constantFrom("get", "delete"), place),
    place.map(({ key }) => ["query", { key }]),
  );
  const run = (commands, t) =>
    runOnce(
      { send },
      async (cluster) => {
        const results = [];
        for (const each of commands) results.push(await cluster.call("send", each));
        return {
          results: results.map((each) => (Array.isArray(each) ? new Set(each) : each)),
          table: cluster.table("t"),
        };
      },
      { tables: { t } },
    );
  await fc.assert(
    fc.asyncProperty(
      fc.array(update, { minLength: 3 }),
      fc.array(command, { minLength: 3 }),
      async (before, after) => {
        const whole = await run([...before, ...after], {});
        expect(await run(after, (await run(before, {})).table)).toEqual({
          ...whole,
          results: whole.results.slice(before.length),
        });
      },
    ),
    { numRuns: 30 },
  );
});

test.each(["bokiflow", "beldi", "unsafe"])(
  "a workflow on %s and ask can use the same initial table",
  (library) => {
    const bump = workflow(async (flow) => flow.change("t", "a", { add: await flow.read("t", "b") }));
    const peek = async (context) => (await send(context, ["get", { key: "a" }])).V;
    return runOnce(
      { send, bump, peek },
      async (cluster) => {
        expect(await cluster.call("peek")).toEqual({ n: 1 });
        expect((await cluster.call("send", ["get", { key: "a" }])).V).toEqual({ n: 1 });
        await cluster.call("bump");
        await cluster.call("send", ["update", { key: "b", add: { n: 5 } }]);
        expect(cluster.table("t")).toStrictEqual({ a: { n: 3 }, b: { n: 7 }, c: { n: 0 } });
      },
      { library, tables: { t: { a: { n: 1 }, b: { n: 2 }, c: { n: 0 } } } },
    );
  },
);

test.each([
  ['no field "condition"', "update", { key: "a", condition: [] }],
  ['no field "when"', "delete", { key: "a", when: [] }],
  ['no field "srot"', "delete", { key: "a", srot: "1" }],
  ['no field "ConditionExpression"', "update", { key: "a", ConditionExpression: "attribute_exists(n)" }],
  ['no field "update_expression"', "update", { key: "a", update_expression: "REMOVE n" }],
  ['no field "item"', "update", { key: "a", count: 1, item: { n: 1 } }],
  ['no comparison "above"', "update", { key: "a", when: [{ attribute: "n", is: "above" }] }],
  ['no field "equals"', "update", { key: "a", when: [{ attribute: "n", is: "equal", equals: 1 }] }],
  ['needs the field "attribute"', "update", { key: "a", when: [{ field: "n", is: "absent" }] }],
  ['a list as "when"', "update", { key: "a", when: { attribute: "n", is: "absent" } }],
  ['needs the field "key"', "get", {}],
])("an invalid command is an error: %s", (problem, ...input) =>
  expect(runOnce({ send }, (cluster) => cluster.call("send", input).catch(() => {}))).rejects.toThrow(
    problem,
  ),
);

test.each([{ count: 3 }, { note: "x", owner: null }, { at: new Date(0) }, { seat: 12, isNew: true }])(
  "writes ignore the harmless fields %o",
  (extra) =>
    runOnce({ send }, async (cluster) => {
      const when = [{ attribute: "n", is: "absent", ...extra }];
      const update = (key, n) => cluster.call("send", ["update", { ...extra, key, when, set: { n } }]);
      expect([await update("a", 1), await update("a", 2), await update("b", 3)]).toEqual([true, false, true]);
      await cluster.call("send", ["delete", { ...extra, key: "b" }]);
      expect(cluster.table("t")).toEqual({ a: { n: 1 } });
    }),
);

test("an unknown comparison of a workflow's write is an error", () =>
  expect(
    runOnce({ f: workflow((flow) => flow.write("t", 1, 1, { is: "missing" })) }, (cluster) =>
      cluster.call("f"),
    ),
  ).rejects.toThrow('no comparison "missing"'));

test.each([
  ["numbers", [11], [9, 10, 11]],
  ["text", ["11"], [10, 11, 9]],
  ["numbers until a request shows their type", [], [9, 10]],
])("the sort keys of initial items sort as %s", (_, written, order) =>
  runOnce(
    { send },
    async (cluster) => {
      await cluster.call("send", ["query", { key: "a" }]);
      for (const sort of written) await cluster.call("send", ["update", { key: "a", sort, set: { n: 11 } }]);
      expect((await cluster.call("send", ["query", { key: "a" }])).map(({ n }) => n)).toEqual(order);
    },
    { tables: { t: { "a/10": { n: 10 }, "a/9": { n: 9 } } } },
  ),
);

test.each([
  [{ add: { text: 1 } }, 'cannot add a number to "text", which is a string'],
  [{ add: { n: "1" } }, 'cannot add a string to "n"'],
  [{ addFields: { m: { n: Number.NaN } } }, 'cannot add NaN to "n"'],
  [{ addFields: { n: 1 } }, 'needs an object with the fields of "n"'],
  [{ setFields: { text: { n: 1 } } }, 'cannot change a field of "text"'],
  [{ when: [{ attribute: "n", is: "equal" }] }, "without a value"],
  [{ when: [{ attribute: "n", is: "below", value: null }] }, "cannot use null"],
])("the update %j fails the test", async (update, message) => {
  const body = (cluster) => cluster.call("send", ["update", { key: "a", ...update }]);
  await expect(runOnce({ send }, body, { tables: { t: { a: { text: "5" } } } })).rejects.toThrow(message);
});

test.each([
  [{ set: { n: 1 }, add: { n: 1 } }, "changes the same attribute or field twice"],
  [{ set: { n: Number.NaN } }, "stores NaN"],
  [{ key: "" }, "has an empty key"],
  [{ sort: null }, "has null as a key"],
  [{ when: [{ attribute: "n", is: "absentOrEqual" }] }, "without a value"],
])("the update %j causes a warning", async (update, message) => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  await runOnce({ send }, (cluster) => cluster.call("send", ["update", { key: "a", ...update }]));
  expect(warn.mock.calls.join()).toContain(message);
});

test.each(["constructor", "__proto__"])("an initial item can have the attribute %s", (name) =>
  runOnce(
    { send },
    async (cluster) => {
      await cluster.call("send", ["update", { key: "a", add: { [name]: 1 } }]);
      expect(Object.entries(cluster.table("t").a)).toEqual([[name, 5]]);
    },
    { tables: { t: { a: { [name]: 4 } } } },
  ),
);

test("a workflow's compare-and-set works on a missing item, and warns", async () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const swap = workflow(async (flow) => {
    await flow.write("swapped", "a", 1, { is: "equal", value: await flow.read("swapped", "a") });
    return await flow.read("swapped", "a");
  });
  expect(await runOnce({ swap }, (cluster) => cluster.call("swap"))).toBe(1);
  expect(warn.mock.calls.join()).toContain("without a value");
});
