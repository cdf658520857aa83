import { checkEveryFault, RequestError } from "bokisim/testing";
import pRetry from "p-retry";
import { expect, test } from "vitest";
import { expectPair } from "../failures.ts";

const assign = (fields) => ({ change: "set", path: "", value: fields });

/** Without an expiry, the claim of a crashed call blocks every retry. */
const chargeOnce = (expires) =>
  async function charge({ objects }, payment) {
    const transaction = await objects.begin();
    const { status, claimedAt } = await transaction.get(payment);
    if (status === "paid") return;
    const hasExpired = expires && Date.now() - claimedAt > 100;
    if (status === "claimed" && !hasExpired) throw new RequestError("another call is charging");
    transaction.write(payment, assign({ status: "claimed", claimedAt: Date.now() }));
    if (!(await transaction.commit())) throw new RequestError("another call was faster");
    await objects.write(payment, assign({ status: "paid" }));
  };

const check = (isFixed) =>
  checkEveryFault({ charge: chargeOnce(isFixed) }, async (cluster) => {
    await pRetry(() => cluster.call("charge", "p1"), { retries: 5, minTimeout: 50 }).catch(() => {});
    expect(cluster.object("p1").status).toBe("paid");
  });

test("a claim that outlives a crash blocks the payment", () => expectPair(check, ["crash"]));
