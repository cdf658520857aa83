/** How a trace shows a chain of calls. */

// biome-ignore-all lint/suspicious/noThenProperty: a query builder runs when it is awaited.

import { external, runOnce } from "bokisim/testing";
import { expect, test } from "vitest";
import { failureOf } from "../failures.ts";

class Query {
  where() {
    return this;
  }
  async get() {}
  then(resolve) {
    resolve([]);
  }
}

const db = external("db", () => ({ table: () => new Query(), doc: () => ({ async get() {} }) }));
const early = db.doc("$&");

function narrowed() {
  const query = db.table("a");
  query.where(1).where(2);
  return query;
}

class Schema {
  get columns() {
    throw new Error("a trace must not run a getter");
  }
}

test.each([
  [
    'db.table("a").where("id", 1).where({ paid: true }) -> []',
    () => db.table("a").where("id", 1).where({ paid: true }),
  ],
  ['db.table("a").where(...).get(2)', () => db.table("a").where(new Schema()).get(2)],
  ['db.table("a").where(1).where(2) -> []', () => narrowed()],
  ['db.table("a").where(1).where(2).get()', () => narrowed().get()],
  ['db.doc("$&").get()', () => early.get()],
  [`db.doc("${"x".repeat(36)}...).get()`, () => db.doc("x".repeat(100)).get()],
])("a trace has the line %s", async (line, query) => {
  const body = (cluster) => cluster.call("f").then(() => expect.unreachable());
  expect((await failureOf(runOnce({ f: async () => await query() }, body))).message).toContain(line);
});
