/** DynamoDB's commands against a reference model, which works on the typed values of AWS's wire format. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { executeOnTables, tablesWith } from "../../../models/stores/items.ts";

// A typed value is [type, contents]. A number counts hundredths, so the reference adds exactly.
const name = fc.constantFrom("a", "b", "constructor", "__proto__", "length");
const N = fc.constantFrom(0, 10, 20, 30, -70, 100, 500, 900, 1000, 115).map((n) => ["N", n]);
const S = fc.constantFrom("5", "10", "9", "Z", "a", "é", "\uff5e", "😀", "v10", "v9").map((s) => ["S", s]);
const B = fc.array(fc.constantFrom(2, 10, 200), { maxLength: 2 }).map((bytes) => ["B", bytes]);
const SS = fc.shuffledSubarray(["1", "2", "3"], { minLength: 1 }).map((members) => ["SS", members]);
const NS = fc.shuffledSubarray([1, 2, 3], { minLength: 1 }).map((members) => ["NS", members]);
const flat = fc.oneof(N, N, S, B, SS, NS, fc.constantFrom(["NULL", null], ["BOOL", true], ["BOOL", false]));
const mapOf = (value, maxLength) =>
  fc.uniqueArray(fc.tuple(name, value), { selector: ([key]) => key, maxLength });
const value = fc.oneof(
  flat,
  flat,
  fc.tuple(fc.constant("L"), fc.array(flat, { maxLength: 2 })),
  fc.tuple(fc.constant("M"), mapOf(flat, 3)),
);

function plain([type, contents]) {
  if (type === "N") return contents / 100;
  if (type === "B") return Uint8Array.from(contents);
  if (type === "SS" || type === "NS") return new Set(contents);
  if (type === "L") return contents.map(plain);
  return type === "M" ? Object.fromEntries([...contents].map(([key, each]) => [key, plain(each)])) : contents;
}

function canonical([type, contents]) {
  if (type === "L") return `[${contents.map(canonical)}]`;
  if (type === "M") return `{${[...contents].map(([key, each]) => `${key}:${canonical(each)}`).sort()}}`;
  return `${type}(${type === "SS" || type === "NS" ? contents.toSorted() : contents})`;
}

const order = ([type, a], [, b]) => (type === "N" ? a - b : Buffer.compare(Buffer.from(a), Buffer.from(b)));

function holds(item, { attribute, field, is, operand }) {
  let found = item.get(attribute);
  if (field !== undefined) found = found?.[0] === "M" ? new Map(found[1]).get(field) : undefined;
  if (found === undefined) return ["absent", "absentOrEqual", "below"].includes(is);
  if (is === "below") return found[0] === operand[0] && order(found, operand) < 0;
  return is === "present" || (is !== "absent" && canonical(found) === canonical(operand));
}

function added(found, [type, amount]) {
  if (found === undefined) return [type, amount];
  if (found[0] !== type) throw new Error("DynamoDB rejects");
  return [type, type === "N" ? found[1] + amount : [...new Set([...found[1], ...amount])]];
}

function changed(found, { how, field, operand }) {
  if (how === "set") return operand;
  if (how === "add") return added(found, operand);
  if (found !== undefined && found[0] !== "M") throw new Error("DynamoDB rejects");
  const fields = new Map(found?.[1]);
  return ["M", fields.set(field, how === "setFields" ? operand : added(fields.get(field), operand))];
}

function reference(rows, { command, sort, when, changes }) {
  const id = canonical(sort);
  const shown = (row) => row && plain(["M", row.item]);
  if (command === "get") return shown(rows.get(id));
  if (command === "delete") return rows.delete(id);
  if (command !== "update") return [...rows.values()].sort((a, b) => order(a.sort, b.sort)).map(shown);
  const item = new Map(rows.get(id)?.item);
  if (!when.every((each) => holds(item, each))) return false;
  for (const [attribute, change] of changes)
    if (change.how === "remove") item.delete(attribute);
    else item.set(attribute, changed(item.get(attribute), change));
  rows.set(id, { sort, item });
  return true;
}

function questionOf({ sort, when, changes }) {
  const question = { table: "t", key: "k", sort: plain(sort), remove: [] };
  question.when = when.map(({ operand, ...rest }) => ({ ...rest, value: plain(operand) }));
  for (const [attribute, { how, field, operand }] of changes) {
    const given = how.endsWith("Fields") ? { [field]: plain(operand) } : plain(operand);
    question[how] =
      how === "remove" ? [...question.remove, attribute] : { ...question[how], [attribute]: given };
  }
  return question;
}

/** Vitest treats the fields `constructor` and `length` specially, so objects are compared as Maps. */
function comparable(each) {
  if (Array.isArray(each)) return each.map(comparable);
  if (!each || Object.getPrototypeOf(each) !== Object.prototype) return each;
  return new Map(Object.entries(each).map(([key, field]) => [key, comparable(field)]));
}

function outcomeOf(execute) {
  try {
    return comparable(execute());
  } catch (error) {
    if (!error.message.includes("DynamoDB rejects")) throw error;
    return "rejected";
  }
}

test("every command gives the result of the reference model", () => {
  const path = { attribute: name, field: fc.oneof(fc.constant(undefined), name) };
  const condition = fc.oneof(
    fc.record({
      ...path,
      is: fc.constantFrom("absent", "present", "equal", "absentOrEqual"),
      operand: value,
    }),
    fc.record({ ...path, is: fc.constant("below"), operand: fc.oneof(N, S, B) }),
  );
  const change = fc.oneof(
    fc.record({ how: fc.constantFrom("set", "set", "setFields", "remove"), field: name, operand: value }),
    fc.record({ how: fc.constantFrom("add", "addFields"), field: name, operand: fc.oneof(N, N, N, SS, NS) }),
  );
  const command = fc.constantFrom("get", "query", "scan", "delete", ...Array(10).fill("update"));
  const step = fc.record({
    command,
    place: fc.nat(3),
    when: fc.array(condition, { maxLength: 1 }),
    changes: mapOf(change, 3),
  });
  const sorts = fc.oneof(...[N, S].map((type) => fc.array(type, { minLength: 1, maxLength: 4 })));
  fc.assert(
    fc.property(sorts, fc.array(step, { maxLength: 60, size: "max" }), (keys, steps) => {
      const [tables, rows] = [new Map(), new Map()];
      for (const drawn of steps) {
        const each = { ...drawn, sort: keys[drawn.place % keys.length] };
        expect(outcomeOf(() => executeOnTables(tables, each.command, questionOf(each)))).toEqual(
          outcomeOf(() => reference(rows, each)),
        );
      }
    }),
    { numRuns: 600, seed: 111 },
  );
});

test.each([
  [1e-7, 2e-7, 3e-7],
  [1e21, 0.5, 1e21],
  [2n ** 60n, 1, 2n ** 60n + 1n],
  [-0.3, 0.1, -0.2],
])("%s plus %s is %s", (first, second, n) => {
  const [tables, item] = [new Map(), { table: "t", key: "k" }];
  for (const amount of [first, second]) executeOnTables(tables, "update", { ...item, add: { n: amount } });
  expect(executeOnTables(tables, "get", item)).toEqual({ n });
});

test("a change of fields replaces the placeholder of an application's initial item", () => {
  const [tables, item] = [tablesWith({ t: 3 }), { table: "t", key: "2" }];
  executeOnTables(tables, "update", { ...item, addFields: { V: { n: 1 } } });
  expect(executeOnTables(tables, "get", item)).toEqual({ V: { n: 1 } });
});
