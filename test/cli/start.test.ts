/** Tests the exit status when the command cannot be loaded. */

import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { node } from "./launch.ts";

test("a broken installation does not exit with the status of a failed expectation", async () => {
  const directory = mkdtempSync(join(tmpdir(), "bokisim-start-"));
  mkdirSync(join(directory, "dist"));
  cpSync("cli/start.cjs", join(directory, "cli/start.cjs"));
  writeFileSync(join(directory, "dist/cli.js"), 'throw new Error("too many open files");');
  const { status, err } = await node([join(directory, "cli/start.cjs")]);
  rmSync(directory, { recursive: true });
  expect({ status, err }).toEqual({
    status: 70,
    err: expect.stringContaining("bokisim cannot start: Error: too many open files"),
  });
});
