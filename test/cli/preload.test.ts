import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { preload } from "../../cli/preload.ts";

test("what was loaded ahead is not looked for again, and only whoever needs it hears that it is gone", async () => {
  let isGone = false;
  const load = () => (isGone ? Promise.reject(new Error("gone")) : Promise.resolve("code"));
  const early = preload(load);
  void early();
  isGone = true;
  expect(await early()).toBe("code");
  const late = preload(load);
  void late();
  // Node ends where nobody hears of it by now.
  await turn();
  await expect(late()).rejects.toThrow("gone");
});
