import { checkEveryFault } from "bokisim/testing";
import pRetry from "p-retry";
import { expect, test } from "vitest";
import { expectPair } from "../failures.ts";

const hotel = ({ objects }, flag) => objects.write("room", { change: "set", path: flag, value: true });

/** A step that fails may have taken effect, so its compensation must be registered before it. */
const bookTrip = (registersFirst) =>
  async function trip({ call }) {
    const compensations = registersFirst ? ["released"] : [];
    try {
      await call("hotel", "held");
      compensations.push("released");
      return "booked";
    } catch {
      for (const flag of compensations) await pRetry(() => call("hotel", flag), { minTimeout: 20 });
      return "cancelled";
    }
  };

const check = (isFixed) =>
  checkEveryFault({ hotel, trip: bookTrip(isFixed) }, async (cluster) => {
    const outcome = await cluster.call("trip").catch(() => "unknown");
    await cluster.settle();
    const { held, released } = cluster.object("room");
    if (outcome === "cancelled") expect(held && !released).toBeFalsy();
  });

test("a cancelled trip keeps its room if the hotel crashes after holding it", () =>
  expectPair(check, ["crash"]));
