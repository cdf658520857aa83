import { checkEveryFault, runOnce, workflow } from "bokisim/testing";
import { describe, expect, test } from "vitest";
import { deploymentOf } from "../../../api/testing/deployment.ts";
import { runBody } from "../../../api/testing/run.ts";
import { parseSchedule } from "../../../api/testing/schedule.ts";
import { failureOf } from "./failures.ts";

const fill = workflow(async (flow, steps) => {
  for (let i = 0; i < steps; i++) await flow.write("rows", i, i);
});
const nap = workflow(async (flow, time, { sleep }) => {
  await sleep(time);
  await flow.write("rows", 0, 0);
});

async function measure(f, input, replay, options) {
  const deployment = deploymentOf({ f }, options);
  const body = async (cluster) => {
    await cluster.call("f", input).catch(() => {});
    await cluster.settle("100h");
    return cluster.table("rows")[0];
  };
  const { outcome, work, monitor } = await runBody(deployment, body, parseSchedule(replay, deployment));
  expect(outcome).toEqual({ value: 0 });
  return { work, executions: monitor.executions["f.Run"], requests: monitor.requests.length };
}

describe.each(["bokiflow", "beldi"])("on %s", (library) => {
  test("a healthy workflow runs once, and its cost grows in proportion to its steps", async () => {
    const [short, long] = await Promise.all(
      [30, 300].map((steps) => measure(fill, steps, "seed 1, v2", { library })),
    );
    expect(long.executions).toBe(1);
    expect(Math.max(long.requests / short.requests, long.work / short.work)).toBeLessThan(11);
  });

  test.each([
    ["a sleep", 1, (time) => [nap, time, "seed 1, v2"]],
    ["a stall", 1, (time) => [fill, 2, `seed 1, v2, stall after f#1.3 for ${time}`]],
    ["a late restart", 2, (time) => [fill, 2, `seed 1, v2, crash after f#1.3 for ${time}`]],
  ])("%s of two days costs less than twice as much as one of two minutes", async (_, executions, runOf) => {
    const [short, long] = await Promise.all(
      ["2min", "2880min"].map((time) => measure(...runOf(time), { library })),
    );
    expect(long.executions).toBe(executions);
    expect(long.work).toBeLessThan(2 * short.work);
  });

  test("a replay string of an earlier version still re-executes a slow workflow", async () => {
    expect((await measure(nap, "400ms", "seed 1", { library })).executions).toBeGreaterThan(2);
  });

  test("settle allows for the sleep that a re-execution repeats", async () => {
    const body = (cluster) => cluster.call("nap", "15min").catch(() => cluster.settle("16min"));
    expect(await checkEveryFault({ nap }, body, { library, strict: true })).toMatchObject({
      isComplete: true,
    });
  });

  test("a failure names overlapping executions", async () => {
    const f = workflow((_, __, { append }) => append([7], 8));
    const body = async (cluster) => {
      await cluster.call("f");
      expect(cluster.log(7)).toHaveLength(1);
    };
    const { faults, replay } = await failureOf(checkEveryFault({ f }, body, { library, faults: ["stall"] }));
    expect(faults).toEqual(["overlap"]);
    expect((await failureOf(runOnce({ f }, body, { library, replay }))).faults).toEqual(faults);
  });

  test("a workflow on a paused node is re-executed on another", () =>
    runOnce(
      { nap },
      async (cluster) => {
        await cluster.sleep("1h");
        cluster.inject({ pause: "any running worker", at: "50ms" });
        await cluster.call("nap", "1s").catch(() => {});
        expect(cluster.table("rows")).toEqual({ 0: 0 });
      },
      { library },
    ));
});

test.each([
  ["intended", { crash: "primary" }],
  ["intended", { crash: "engine-1", at: "5s" }],
  ["published", { pause: "storage-1", for: "10ms" }],
])("after an idle hour, the %s cluster handles %j", (profile, fault) =>
  runOnce(
    { fill },
    async (cluster) => {
      await cluster.sleep("1h");
      cluster.inject(fault);
      await cluster.sleep("1h");
      for (const steps of [1, 2]) await cluster.call("fill", steps);
      expect(cluster.table("rows")).toEqual({ 0: 0, 1: 1 });
    },
    { profile },
  ),
);

test("a MongoDB transaction that outlives its limit is retried as a whole", async () => {
  async function f({ mongodbTransaction, openMongodb, sleep, append }) {
    const pauses = ["70s", "1ms"];
    await mongodbTransaction("db", 1, async (db) => {
      await db.insert("users", [{ _id: "a" }]);
      await sleep(pauses.shift());
      await db.insert("users", [{ _id: "b" }]);
    });
    await append(
      [1],
      8,
      await Promise.all(["a", "b"].map((_id) => openMongodb("db").find("users", { _id }))),
    );
  }
  await runOnce(
    { f },
    async (cluster) => {
      await cluster.call("f").catch(() => cluster.settle("5min"));
      expect(cluster.log(1)[0].value).toEqual([{ _id: "a" }, { _id: "b" }]);
    },
    { stores: { db: { kind: "mongodb" } } },
  );
});

test("settle waits for code that has backed off during a long stall", async () => {
  async function f({ append, sleep }) {
    let isDone = false;
    append([1], 8).then(() => (isDone = true));
    for (let millis = 1; !isDone; millis *= 2) await sleep(`${millis}ms`);
  }
  const body = (cluster) => cluster.call("f").catch(() => cluster.settle());
  expect(await checkEveryFault({ f }, body, { faults: ["long"], runs: 3, strict: true })).toMatchObject({
    isComplete: true,
  });
});
