/** The child processes in which a remote worker executes its jobs. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test, vi } from "vitest";
import { ProcessLost, processes } from "../../../../experiments/runner/processes.ts";
import { unpack } from "../../../../experiments/runner/queue/serialize.ts";
import { temporaryDirectory } from "./server.ts";

/** Returns a function that runs a job, which sends its process a signal and returns the process ID. */
function signallingJob() {
  const file = join(temporaryDirectory(), "job.mjs");
  writeFileSync(
    file,
    `export default async ({ task }) => {
      process.kill(process.pid, task);
      return process.pid;
    };`,
  );
  const children = processes();
  onTestFinished(() => children.close());
  return async (signal: string | 0) =>
    unpack((await children.run(pathToFileURL(file), signal, {})).result) as number;
}

test("a child keeps working after the signals that stop a process group", async () => {
  const run = signallingJob();
  const pid = await run(0);
  for (const signal of ["SIGTERM", "SIGINT", "SIGHUP"]) expect(await run(signal)).toBe(pid);
});

test("an idle child that was killed is replaced", async () => {
  const run = signallingJob();
  const pid = await run(0);
  process.kill(pid, "SIGKILL");
  await vi.waitFor(() => expect(() => process.kill(pid, 0)).toThrow(), { timeout: 60_000 });
  expect(await run(0)).not.toBe(pid);
});

test("a child that dies just before it receives a task counts as lost, so the job can be retried", async () => {
  const run = signallingJob();
  process.kill(await run(0), "SIGKILL");
  // Block the event loop, so that the exit is noticed only when the task is sent.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500);
  await expect(run(0)).rejects.toThrow(ProcessLost);
});
