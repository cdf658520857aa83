import { checkEveryFault, NOTHING_LEASED, UNSEEN } from "bokisim/testing";
import { expect, test } from "vitest";
import { expectPair } from "../failures.ts";

const MAIL = { queue: 10, pushes: 11 };
const SENT = 20;

const enqueue = ({ push }, address) => push(MAIL, 64, address);

/** A pop removes the message before it has been processed. */
async function popAndSend({ pop, append }) {
  const { popped } = await pop(MAIL, UNSEEN);
  if (popped) await append([SENT], 64, popped.record.value);
}

async function leaseAndSend({ takeLeased, confirm, append }) {
  const { view, taken } = await takeLeased(MAIL, NOTHING_LEASED, 1e9);
  if (!taken) return;
  await append([SENT], 64, taken.entry.record.value);
  await confirm(MAIL, view, taken.take);
}

const check = (isFixed) =>
  checkEveryFault({ enqueue, send: isFixed ? leaseAndSend : popAndSend }, async (cluster) => {
    await cluster.withoutFaults(() => cluster.call("enqueue", "ann"));
    while (cluster.queue(MAIL).length > 0) {
      await cluster.sleep("2s");
      await cluster.call("send").catch(() => {});
    }
    expect(cluster.log(SENT).map(({ value }) => value)).toContain("ann");
  });

test("a consumer of BokiQueue loses a message without a lease", () => expectPair(check, ["crash"]));
