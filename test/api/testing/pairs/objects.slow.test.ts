import { checkEveryFault } from "bokisim/testing";
import { expect, test } from "vitest";
import { expectPair } from "../failures.ts";

const add = (by) => ({ change: "add", path: "cents", by });

const openAccounts = ({ objects }) => objects.load({ ann: { cents: 100 }, bob: { cents: 0 } });

/** Two plain writes are two log records, and a crash can come between them. */
const moveMoney = (isAtomic) =>
  async function transfer({ objects }, cents) {
    const writer = isAtomic ? await objects.begin() : objects;
    await writer.write("ann", add(-cents));
    await writer.write("bob", add(cents));
    if (isAtomic) await writer.commit();
  };

const check = (isFixed) =>
  checkEveryFault({ openAccounts, transfer: moveMoney(isFixed) }, async (cluster) => {
    await cluster.withoutFaults(() => cluster.call("openAccounts"));
    await cluster.call("transfer", 30).catch(() => {});
    await cluster.settle();
    expect(cluster.object("ann").cents + cluster.object("bob").cents).toBe(100);
  });

test("a transfer between BokiStore objects loses money without a transaction", () =>
  expectPair(check, ["crash"]));
