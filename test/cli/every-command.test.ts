import { resolve } from "node:path";
import { test } from "vitest";
import { folderWith } from "../package/folder.ts";
import { runEveryCommand } from "./every-command.ts";
import { bokisim } from "./launch.ts";

test("every command runs", { timeout: 300_000 }, async () => {
  const cwd = folderWith({});
  await runEveryCommand((args) => bokisim(args, { cwd }), resolve("."));
});
