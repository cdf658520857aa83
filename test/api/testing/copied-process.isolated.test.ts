/** Jest gives a test file a copy of `process`, which Node's own modules do not use. */

import { Readable } from "node:stream";
import { runOnce } from "bokisim/testing";
import { afterEach, expect, test, vi } from "vitest";
import { failureOf } from "./failures.ts";

afterEach(() => void vi.unstubAllGlobals());

test.each([
  ["an uncaught exception", () => new Readable().destroy(new Error("broken"))],
  ["an unhandled rejection", () => Promise.reject(new Error("broken"))],
])("with a copy of process, %s fails the run", async (kind, start) => {
  vi.stubGlobal("process", Object.create(process));
  async function f() {
    start();
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  expect((await failureOf(runOnce({ f }, (cluster) => cluster.call("f")))).message).toContain(
    `f has ${kind}`,
  );
});
