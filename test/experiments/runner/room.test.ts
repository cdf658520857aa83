import type { Queue } from "bullmq";
import { expect, test, vi } from "vitest";
import { makeRoom, whenThereIsRoom } from "../../../experiments/runner/queue/room.ts";

test.each([
  ["has no limit", 900, 0, false],
  ["has room", 700, 1_000, false],
  ["is nearly full", 900, 1_000, true],
])("where the server %s, finished runs are dropped or not", async (_, used, most, isDropped) => {
  const info = async () => `# Memory\r\nused_memory:${used}\r\nused_memory_peak:999\r\nmaxmemory:${most}\r\n`;
  const queue = { getBackend: () => ({ client: { info } }), clean: async () => ["a run"] };
  expect(await makeRoom(queue as unknown as Queue, 1)).toBe(isDropped);
});

test("what a full server does not take is written again, and nothing else", async () => {
  const failing = (message: string) => vi.fn(async () => {}).mockRejectedValueOnce(new Error(message));
  const full = failing("OOM command not allowed when used memory > 'maxmemory'");
  await whenThereIsRoom(full, 1);
  expect(full).toHaveBeenCalledTimes(2);
  await expect(whenThereIsRoom(failing("it is gone"), 1)).rejects.toThrow("gone");
});
