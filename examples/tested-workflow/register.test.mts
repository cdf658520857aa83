import { check, historyOf, MODELS } from "bokisim/histories";
import { type Context, checkEveryFault } from "bokisim/testing";
import { expect, test } from "vitest";

async function write({ ask }: Context, value: number) {
  await ask("tables", "update", { table: "registers", key: "x", set: { value } });
}

async function read({ ask }: Context) {
  const item = await ask("tables", "get", { table: "registers", key: "x" });
  return item?.value;
}

test("the register is linearizable", { timeout: 60_000 }, () =>
  checkEveryFault({ write, read }, async (cluster) => {
    await Promise.allSettled([cluster.call("write", 1), cluster.call("write", 2), cluster.call("read")]);
    await cluster.call("read").catch(() => {});
    await cluster.settle();
    const history = historyOf(cluster.history, MODELS.register);
    expect(check(history, MODELS.register).verdict).toBe("linearizable");
  }),
);
