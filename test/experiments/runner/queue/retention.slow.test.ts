/** How jobs and results leave the server. */

import { Queue, Worker } from "bullmq";
import type { Redis } from "ioredis";
import { describe, expect, test, vi } from "vitest";
import { withQueue } from "../../../../experiments/runner/queue/queue.ts";
import { freeMemory, retryWhileFull } from "../../../../experiments/runner/queue/retention.ts";
import { bokisim } from "../../../cli/launch.ts";
import { HAS_SERVER, startServer, startWorker } from "./server.ts";

const HOUR_MILLIS = 3_600_000;

/** Leaves a completed, a failed and a waiting job of the given age, as another version would. */
async function leaveJobs(connection: Redis, version: string, ageHours: number, data = ""): Promise<Queue> {
  const options = { connection, prefix: "bokisim" };
  const timestamp = Date.now() - ageHours * HOUR_MILLIS;
  const queue = new Queue(version, options);
  const worker = new Worker(version, null, { ...options, autorun: false });
  for (const state of ["completed", "failed"]) {
    await queue.add("run", data, { jobId: `${state}-job`, timestamp });
    const job = (await worker.getNextJob("token"))!;
    if (state === "completed") await job.moveToCompleted(null, "token", false);
    else await job.moveToFailed(new Error("failed"), "token");
    await connection.zadd(queue.toKey(state), timestamp, job.id!);
  }
  await worker.close();
  await queue.add("run", "", { jobId: "waiting-job", timestamp });
  return queue;
}

const jobsOf = (queue: Queue) => queue.getJobCountByTypes("completed", "failed", "wait");

describe.skipIf(!HAS_SERVER)("on a real server", () => {
  test("a result expires after about a day, even if nothing connects again", async () => {
    const server = await startServer();
    await startWorker(server.address);
    const scenario = "test/compatibility/0.1.0/scenarios/tiny.yaml";
    expect((await bokisim(["run", scenario, "--json", "--on", server.address])).status).toBe(0);
    const client = server.client();
    const jobs = (await client.keys("bokisim:*")).filter((key) => /:[0-9a-f]{32}$/.test(key));
    expect(jobs).toHaveLength(1);
    const hours = (await client.pttl(jobs[0]!)) / HOUR_MILLIS;
    expect(hours).toBeGreaterThan(24);
    expect(hours).toBeLessThanOrEqual(25);
  });

  test.each([
    ["a worker", (address: string) => startWorker(address)],
    ["a command", (address: string) => withQueue(address, {}, async () => {})],
  ])("%s removes what other versions left more than a day ago", async (_, connect) => {
    const server = await startServer();
    const client = server.client();
    await leaveJobs(client, "0.7.0+abcdef01", 25);
    const recent = await leaveJobs(client, "0.7.1+abcdef01", 23);
    await connect(server.address);
    expect(await client.keys("bokisim:0.7.0*")).toEqual([]);
    expect(await jobsOf(recent)).toBe(3);
  });

  test("results of any version are dropped early only if memory is nearly full", async () => {
    const client = (await startServer()).client();
    const own = new Queue("own", { connection: client, prefix: "bokisim" });
    const other = await leaveJobs(client, "0.7.0+abcdef01", 1, "x".repeat(5e6));
    for (const limit of ["0", "100mb"]) {
      await client.config("SET", "maxmemory", limit);
      expect(await freeMemory(own, 1_000)).toBe(false);
    }
    await client.config("SET", "maxmemory", "10mb");
    expect(await freeMemory(own, 1_000)).toBe(true);
    expect(await other.getJobCounts("completed", "wait")).toEqual({ completed: 0, wait: 1 });
  });

  test("work --clear deletes only bokisim's keys, also on a full server with a password", async () => {
    const server = await startServer();
    const client = server.client();
    await leaveJobs(client, "0.7.0+abcdef01", 0);
    await client.mset("sessions:1", "kept", "bokisimilar", "kept");
    await client.config("SET", "maxmemory", "1");
    await client.config("SET", "requirepass", "sesame");
    const { status } = await bokisim(["work", "--clear", `redis://:sesame@127.0.0.1:${server.port}`]);
    expect(status).toBe(0);
    expect((await client.keys("*")).sort()).toEqual(["bokisimilar", "sessions:1"]);
  });
});

test("a write is retried only if the server is full", async () => {
  const failing = (message: string) => vi.fn(async () => {}).mockRejectedValueOnce(new Error(message));
  const full = failing("OOM command not allowed when used memory > 'maxmemory'");
  await retryWhileFull(full, 1);
  expect(full).toHaveBeenCalledTimes(2);
  await expect(retryWhileFull(failing("connection lost"), 1)).rejects.toThrow("connection lost");
});
