import { PGlite } from "@electric-sql/pglite";
import { checkEveryFault, external } from "bokisim/testing";
import { expect, test } from "vitest";

const postgres = await PGlite.create();
await postgres.exec("create table accounts (id int, cents int)");
const db = external("db", () => postgres);

const transfer = () =>
  db.transaction(async (tx) => {
    await tx.query("update accounts set cents = cents - 5 where id = 1");
    await tx.query("update accounts set cents = cents + 5 where id = 2");
  });

test("a transfer keeps the total", { timeout: 60_000 }, () =>
  checkEveryFault(
    { transfer },
    async (cluster) => {
      await db.exec("delete from accounts; insert into accounts values (1, 50), (2, 50)");
      await cluster.call("transfer").catch(() => {});
      await cluster.settle();
      expect((await db.query("select sum(cents) from accounts")).rows).toEqual([{ sum: 100 }]);
    },
    { faults: "all" },
  ),
);
