/** Real client libraries, in process. Each has a planted bug, which the search must find, and its fix. */

import { DynamoDBClient, UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { PGlite } from "@electric-sql/pglite";
import { Mutex } from "async-mutex";
import { checkEveryFault, external } from "bokisim/testing";
import { Kysely, PostgresDialect } from "kysely";
import { afterAll, describe, expect, test } from "vitest";

const postgres = await PGlite.create();
await postgres.exec("create table paid (id int primary key)");
afterAll(() => postgres.close());

const payments = external("payments", () => ({
  keys: new Set(),
  async charge(key = this.keys.size) {
    this.keys.add(key);
  },
}));

const options = {
  faults: "all",
  strict: true,
  ...(process.env.LIBRARY_RUNS && { runs: Number(process.env.LIBRARY_RUNS) }),
};

const chargesOnce = (pay) =>
  checkEveryFault(
    { pay },
    async (cluster) => {
      await postgres.exec("rollback; delete from paid");
      const isPaid = await cluster
        .call("pay")
        .catch(() => cluster.call("pay"))
        .then(
          () => true,
          () => false,
        );
      await cluster.settle();
      expect(payments.keys.size, "repeated").toBeLessThan(2);
      if (isPaid) expect((await postgres.query("select id from paid")).rows).toEqual([{ id: 7 }]);
    },
    options,
  );

const db = external("db", () => postgres);

/** A pool of one connection. Like a server, it ends a session that lasts too long, as that of a crashed caller does. */
const pool = external("pool", () => {
  const mutex = new Mutex();
  return {
    async connect() {
      const unlock = await mutex.acquire();
      let isOpen = true;
      const ended = new Promise((resolve) => setTimeout(resolve, 500));
      void ended.then(() => {
        isOpen = false;
        return postgres.exec("rollback").then(unlock);
      });
      return {
        query: (text, values) =>
          isOpen ? postgres.query(text, values) : Promise.reject(new Error("the session has ended")),
        release: () => void (isOpen = false),
      };
    },
  };
});

const http = external("http", () => ({
  count: 0,
  async handle({ body }) {
    const { ConditionExpression } = JSON.parse(new TextDecoder().decode(body));
    const isRejected = ConditionExpression !== undefined && this.count > 0;
    if (!isRejected) this.count++;
    const reply = isRejected ? { __type: "ConditionalCheckFailedException" } : {};
    return {
      response: { statusCode: isRejected ? 400 : 200, headers: {}, body: Buffer.from(JSON.stringify(reply)) },
    };
  },
}));

describe.each([
  [
    "PGlite with a transaction",
    (isFixed) =>
      chargesOnce(async () =>
        db.transaction(async (tx) => {
          if ((await tx.query("select id from paid")).rows.length > 0) return;
          await payments.charge(isFixed ? "order-7" : undefined);
          await tx.query("insert into paid values ($1)", [7]);
        }),
      ),
  ],
  [
    "Kysely over a pool",
    (isFixed) =>
      chargesOnce(async () =>
        new Kysely({ dialect: new PostgresDialect({ pool }) }).transaction().execute(async (tx) => {
          if (await tx.selectFrom("paid").select("id").executeTakeFirst()) return;
          // Only a fault at this query causes the bug.
          const insert = () => tx.insertInto("paid").values({ id: 7 }).execute();
          await payments.charge("order-7");
          await insert().catch((error) => (isFixed ? Promise.reject(error) : payments.charge()));
        }),
      ),
  ],
  [
    "the AWS SDK over a request handler",
    async (isFixed) => {
      const credentials = { accessKeyId: "a", secretAccessKey: "b" };
      const client = new DynamoDBClient({ region: "us-east-1", credentials, requestHandler: http });
      const update = {
        TableName: "t",
        Key: { id: { N: "1" } },
        UpdateExpression: "ADD n :one",
        ...(isFixed && { ConditionExpression: "n = :zero" }),
      };
      const count = async () => void (await client.send(new UpdateItemCommand(update)));
      // The first call reads configuration files, which is real I/O.
      await count().catch(() => {});
      await checkEveryFault(
        { count },
        async (cluster) => {
          await cluster.call("count").catch(() => {});
          await cluster.settle();
          expect(http.count, "repeated").toBeLessThan(2);
        },
        isFixed ? options : { faults: ["timeout"] },
      );
    },
  ],
])("%s", (_, search) => {
  test("has its bug found", () => expect(search(false)).rejects.toThrow(/^repeated/));
  test("passes with the fix", () => search(true));
});
