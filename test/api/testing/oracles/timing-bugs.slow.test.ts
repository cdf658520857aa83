/**
 * Families of programs that have a bug or its fix by construction. With the default options, the search must find each
 * bug with the fault that it needs, and pass each fix without a warning.
 */

import { setTimeout as sleep } from "node:timers/promises";
import fc from "fast-check";
import { expect, test } from "vitest";
import { checkEveryFault, external, runOnce, workflow } from "../../../../api/testing.ts";
import { failureOf } from "../failures.ts";

const service = external("service", () => ({
  items: [],
  async add(item) {
    this.items.push(item);
  },
  async count() {
    return this.items.length;
  },
}));

/** Places that keep a count. */
const ITEM = { table: "t", key: "k" };
const table = {
  add: ({ ask }) => ask("tables", "update", { ...ITEM, add: { n: 1 } }),
  has: ({ ask }) => ask("tables", "get", ITEM),
  count: (cluster) => cluster.table("t").k?.n ?? 0,
};
const PLACES = {
  table,
  callee: { ...table, add: ({ call }) => call("add") },
  log: {
    add: ({ append }) => append([7], 8),
    has: ({ checkTail }) => checkTail(7),
    count: (cluster) => cluster.log(7).length,
  },
  service: { add: () => service.add(1), has: () => service.count(), count: () => service.items.length },
};
const place = fc.constantFrom(...Object.keys(PLACES));
const seconds = fc.constantFrom(2, 10, 45, 600, 3_600);
const attempt = (cluster, name, input?) => cluster.call(name, input).catch(() => undefined);

const FAMILIES = {
  "check, then retry": {
    shape: { place, pauseMillis: fc.constantFrom(1, 50, 500), settles: fc.boolean() },
    needs: ["late"],
    build({ place, pauseMillis, settles }, isFixed) {
      const { add, has, count } = PLACES[place];
      const f = (context) =>
        add(context).catch(async () => {
          await sleep(pauseMillis);
          // A node's appends keep their order, so a later one shows whether the first is in the log.
          if (isFixed && place === "log") await context.append([8], 8);
          else if (isFixed) return;
          if (!(await has(context))) await add(context);
        });
      const body = async (cluster) => {
        await attempt(cluster, "f");
        if (settles) await cluster.settle();
        expect(count(cluster)).toBeLessThanOrEqual(1);
      };
      return [{ f, add: table.add }, body];
    },
  },

  "a second retry that is not safe": {
    shape: { place: place.filter((each) => each !== "callee"), reads: fc.nat(4) },
    needs: ["timeout", "timeout"],
    build({ place, reads }, isFixed) {
      const { add, has, count } = PLACES[place];
      async function f(context) {
        for (let i = 0; i < reads; i++) await has(context);
        return add(context)
          .catch(() => add(context))
          .then(
            () => "stored",
            () => (isFixed ? "unknown" : "stored"),
          );
      }
      const body = async (cluster) => {
        if ((await attempt(cluster, "f")) === "stored") expect(count(cluster)).toBeGreaterThan(0);
      };
      return [{ f }, body];
    },
  },

  "a stale read": {
    shape: {
      earlier: fc.array(fc.constantFrom("read", "other"), { maxLength: 3 }),
      nodes: fc.integer({ min: 2, max: 4 }),
    },
    needs: ["lag"],
    build({ earlier, nodes }, isFixed) {
      async function read(context) {
        if (isFixed) await context.append([8], 8);
        return (await PLACES.log.has(context)) !== undefined;
      }
      const body = async (cluster) => {
        for (const name of earlier) await cluster.withoutFaults(() => cluster.call(name));
        if ((await attempt(cluster, "write")) !== undefined)
          expect(await attempt(cluster, "read")).not.toBe(false);
      };
      return [
        { write: PLACES.log.add, read, other: async () => {} },
        body,
        { set: [`cluster.nodes=${nodes}`] },
      ];
    },
  },

  "a lease without fencing": {
    shape: { seconds, profile: fc.constantFrom("intended", "published") },
    needs: ["stall"],
    build({ seconds, profile }, isFixed) {
      async function f({ ask }, owner) {
        const update = (set, when) => ask("tables", "update", { ...ITEM, set, when });
        const isFree = { attribute: "until", is: "below", value: Date.now() };
        if (!(await update({ owner, until: Date.now() + 1_000 * seconds }, [isFree]))) return false;
        return update({ result: owner }, isFixed ? [{ attribute: "owner", is: "equal", value: owner }] : []);
      }
      const body = async (cluster) => {
        const [, hasWon] = await Promise.all([
          attempt(cluster, "f", "a"),
          cluster.sleep(`${seconds + 1}s`).then(() => attempt(cluster, "f", "b")),
        ]);
        await cluster.settle();
        if (hasWon) expect(cluster.table("t").k.result).toBe("b");
      };
      // As released, a crashed node does not return.
      return [{ f }, body, { profile, ...(profile === "published" && { faults: ["stall", "long"] }) }];
    },
  },

  "a deadline that a re-execution reads again": {
    shape: {
      seconds,
      library: fc.constantFrom("bokiflow", "beldi"),
      checksData: fc.boolean(),
      isCallee: fc.boolean(),
    },
    needs: ["crash"],
    build({ seconds, library, checksData, isCallee }, isFixed) {
      const f = workflow(async (flow, deadline) => {
        if ((isFixed ? await flow.step(() => Date.now()) : Date.now()) > deadline) return;
        for (const name of ["orders", "bills"]) await flow.write(name, 1, 1);
      });
      const body = async (cluster) => {
        await attempt(cluster, isCallee ? "caller" : "f", Date.now() + 1_000 * seconds);
        await cluster.settle();
        if (checksData) expect(cluster.table("bills")).toEqual(cluster.table("orders"));
      };
      return [{ f, caller: workflow((flow, deadline) => flow.call("f", deadline)) }, body, { library }];
    },
  },
};

test.for(Object.keys(FAMILIES))("%s is found and replayed, and its fix passes", async (name) => {
  const { shape, needs, build } = FAMILIES[name];
  await fc.assert(
    fc.asyncProperty(fc.record(shape), fc.nat(), async (given, seed) => {
      const [functions, body, options] = build(given, false);
      const { faults, replay, message } = await failureOf(
        checkEveryFault(functions, body, { ...options, seed }),
      );
      expect(faults).toEqual(needs);
      const replayed = await failureOf(runOnce(functions, body, { ...options, replay }));
      expect(replayed.message.match(/^ +[\d.]+ ms .*/gm)).toEqual(message.match(/^ +[\d.]+ ms .*/gm));
      const [fixed, fixedBody] = build(given, true);
      expect(await checkEveryFault(fixed, fixedBody, { ...options, seed, strict: true })).toMatchObject({
        isComplete: true,
      });
    }),
    { numRuns: 8, endOnFailure: true },
  );
});
