import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { preload } from "../../cli/preload.ts";

test("a preloaded import runs once, and only a caller that awaits it sees its error", async () => {
  let isGone = false;
  const load = () => (isGone ? Promise.reject(new Error("gone")) : Promise.resolve("code"));
  const early = preload(load);
  void early();
  isGone = true;
  expect(await early()).toBe("code");
  const late = preload(load);
  void late();
  // An unhandled rejection would have ended the process by now.
  await turn();
  await expect(late()).rejects.toThrow("gone");
});
