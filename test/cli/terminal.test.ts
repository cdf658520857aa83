/** Tests the escaping of control characters in terminal output. */

import { readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test, vi } from "vitest";
import { print, printJson, printReport } from "../../cli/output.ts";
import { command } from "./command.ts";

const RED = "\x1b[31m";

async function printed(write: () => Promise<void>): Promise<string> {
  let all = "";
  const spy = vi.spyOn(process.stdout, "write").mockImplementation((text, done: unknown) => {
    all += text;
    (done as () => void)();
    return true;
  });
  await write().finally(() => spy.mockRestore());
  return all;
}

test("control characters are escaped", async () => {
  expect(await printed(() => print(`a${RED}\n`))).toBe("a␛[31m\n");
  expect((await command(tmpdir(), ["run", "quickstart", "--seed", RED])).err).toContain("'␛[31m'");
});

test("JSON is escaped without changing its value", async () => {
  const name = `${RED}\u009b\u202e`;
  const json = await printed(() => printJson(JSON.stringify(name)));
  expect([JSON.parse(json), json]).toEqual([name, expect.stringMatching(/^[ -~]+$/)]);
});

test("a report keeps its own colour codes, but not those in a name", async () => {
  vi.stubEnv("NO_COLOR", "").stubEnv("FORCE_COLOR", "1");
  onTestFinished(() => void vi.unstubAllEnvs());
  const of = (name: string) => printed(() => printReport((colour) => (colour ? RED : "") + name));
  expect([await of("a"), await of(`a${RED}`)]).toEqual([`${RED}a`, "a␛[31m"]);
});

test("no command bypasses the escaping by writing to a stream directly", () => {
  const cli = new URL("../../cli/", import.meta.url);
  const writing = readdirSync(cli, { recursive: true, encoding: "utf8" }).filter(
    (name) => name.endsWith(".ts") && /std(out|err)\.write\(/.test(readFileSync(new URL(name, cli), "utf8")),
  );
  expect(writing).toEqual(["output.ts"]);
});
