import { checkEveryFault } from "bokisim/testing";
import pRetry from "p-retry";
import { expect, test } from "vitest";
import { expectPair } from "../failures.ts";

const JOURNAL = 1;
const SHIPMENTS = 2;

/** The recovery of a crashed attempt is wrong only if it crashes too: it logs its end before it ships. */
const shipOrder = (shipsFirst) =>
  async function ship({ append, checkTail }) {
    // An append brings this call's view of the log up to date.
    await append([3], 8);
    const state = (await checkTail(JOURNAL))?.record.value;
    if (state === "done") return;
    if (state === undefined) await append([JOURNAL], 8, "started");
    else if (!shipsFirst) await append([JOURNAL], 8, "done");
    await append([SHIPMENTS], 8, "parcel");
    await append([JOURNAL], 8, "done");
  };

const check = (isFixed) =>
  checkEveryFault({ ship: shipOrder(isFixed) }, async (cluster) => {
    await pRetry(() => cluster.call("ship"), { minTimeout: 50 });
    expect(cluster.log(SHIPMENTS)).not.toEqual([]);
  });

test("an order is never shipped if its recovery crashes too", () =>
  expectPair(check, ["crash", "crash"], 100));
