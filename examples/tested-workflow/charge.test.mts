import { checkEveryFault, external, workflow } from "bokisim/testing";
import { expect, test } from "vitest";

/** Like a real provider, the fake ignores a charge whose idempotency key it has already seen. */
class FakePayments {
  charges: { cents: number; key: string | undefined }[] = [];

  async charge(cents: number, key?: string) {
    if (key === undefined || !this.charges.some((each) => each.key === key))
      this.charges.push({ cents, key });
  }
}

const payments = external("payments", () => new FakePayments());

const pay = workflow(async (flow, { id, cents }: { id: number; cents: number }) => {
  await flow.step(() => payments.charge(cents));
  await flow.write("orders", id, "paid");
});

test("a paid order is charged exactly once", { timeout: 60_000 }, () =>
  checkEveryFault(
    { pay },
    async (cluster) => {
      await cluster.call("pay", { id: 7, cents: 1200 }).catch(() => {});
      await cluster.settle();
      expect(payments.charges.length).toBe(Object.keys(cluster.table("orders")).length);
    },
    { faults: "all" },
  ),
);
