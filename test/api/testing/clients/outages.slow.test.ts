/** The faults `outage` and `pause`, and the budget for races, on programs whose verdicts are known by construction. */

import { checkEveryFault, external, runOnce, workflow } from "bokisim/testing";
import fc from "fast-check";
import { expect, test } from "vitest";
import { failureOf } from "../failures.ts";

const succeeds = (call) =>
  call.then(
    () => true,
    () => false,
  );
const ALL = {
  faults: "all",
  strict: true,
  ...(process.env.CORRECT_RUNS && { runs: Number(process.env.CORRECT_RUNS) }),
};

const archive = external("archive", () => ({
  isSaved: false,
  async save() {
    this.isSaved = true;
  },
}));

test("an outage outlasts a retry loop of any kind, and fails only code that then claims success", () =>
  fc.assert(
    fc.asyncProperty(
      fc.record({
        limit: fc.oneof(
          fc.record({ attempts: fc.integer({ min: 3, max: 100 }) }),
          fc.record({ seconds: fc.integer({ min: 10, max: 3600 }) }),
          fc.constant({}),
        ),
        pauseMs: fc.constantFrom(0, 50, 2000),
        usesStore: fc.boolean(),
        isHonest: fc.boolean(),
      }),
      async ({ limit: { attempts = Infinity, seconds = Infinity }, pauseMs, usesStore, isHonest }) => {
        async function f({ ask, append, sleep }) {
          const save = () =>
            usesStore ? ask("tables", "update", { table: "t", key: 1, set: { a: 1 } }) : archive.save();
          let isSaved = false;
          for (
            let i = 0, end = Date.now() + 1000 * seconds;
            !isSaved && i < attempts && Date.now() < end;
            i++
          ) {
            isSaved = await succeeds(save());
            await sleep(`${pauseMs}ms`);
          }
          if (isSaved || !isHonest) await append([1], 8);
        }
        const search = checkEveryFault(
          { f },
          async (cluster) => {
            await succeeds(cluster.call("f"));
            await cluster.settle();
            if (cluster.log(1).length > 0) expect(archive.isSaved || 1 in cluster.table("t")).toBe(true);
          },
          { faults: ["outage"], strict: true },
        );
        if (isHonest || Math.min(attempts, seconds) === Infinity) await search;
        else expect((await failureOf(search)).faults).toEqual(["outage"]);
      },
    ),
    { numRuns: 25 },
  ));

test("a workflow outlasts every fault", () =>
  checkEveryFault(
    { f: workflow((flow) => flow.write("t", 1, 1).then(() => flow.step(() => archive.save()))) },
    async (cluster) => {
      await succeeds(cluster.call("f"));
      await cluster.settle();
      expect(archive.isSaved).toBe(1 in cluster.table("t"));
    },
    ALL,
  ));

test("the body can stop a service", async () => {
  const f = () =>
    archive.save().then(
      () => "up",
      ({ code }) => code,
    );
  await runOnce({ f }, async (cluster) => {
    cluster.inject({ outage: "archive", at: "1s", for: "1h" });
    expect(await cluster.call("f")).toBe("up");
    await cluster.sleep("1s");
    expect(await cluster.call("f")).toBe("ETIMEDOUT");
    await cluster.settle();
    cluster.inject({ outage: "archive" })();
    expect(await cluster.call("f")).toBe("up");
  });
  const inject = (fault) => expect(runOnce({ f }, (cluster) => cluster.inject(fault))).rejects;
  await inject({ outage: "archiv" }).toThrow('did you mean "archive"');
  await inject({ outage: "archive", until: "1s" }).toThrow('only "at" and "for"');
  await inject({ crash: "archive" }).toThrow('{ outage: "archive" }');
});

const lease = external("lease", () => ({
  renewed: 0,
  isViolated: false,
  async renew() {
    this.renewed = Date.now();
  },
  async write(isFenced) {
    this.isViolated ||= !isFenced && Date.now() > this.renewed + 200_000;
  },
}));

test("a pause stops the renewals of a lease, unlike a stall", async () => {
  async function f(_, isFenced) {
    await lease.renew();
    const timer = setInterval(() => succeeds(lease.renew()), 60_000);
    await lease.write(isFenced).finally(() => clearInterval(timer));
  }
  const search = (isFenced, options) =>
    checkEveryFault(
      { f },
      async (cluster) => {
        await succeeds(cluster.call("f", isFenced));
        await cluster.settle();
        expect(lease.isViolated).toBe(false);
      },
      options,
    );
  await search(false, { faults: ["long"] });
  await search(false, { faults: ["pause"], stall: "5s" });
  const { replay } = await failureOf(search(false, { faults: ["pause"] }));
  expect((await failureOf(search(false, { replay }))).faults).toEqual(["pause"]);
  await search(true, ALL);
});

test("only concurrent calls get further interleavings", async () => {
  const search = (body) =>
    checkEveryFault({ f: () => archive.save() }, (cluster) =>
      body(() => succeeds(cluster.call("f"))).then(() => cluster.settle()),
    );
  expect((await search((call) => Promise.all([call(), call()]))).interleavings).toBeGreaterThanOrEqual(78);
  expect((await search((call) => call().then(call))).runs).toBe(80);
});
