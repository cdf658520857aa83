import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { completeLines } from "../../../experiments/sweep/journal-text.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-journal-"));
afterAll(() => rmSync(directory, { recursive: true }));
const file = join(directory, "journal.jsonl");

async function linesOf(bytes: Buffer, blockBytes: number): Promise<string[]> {
  writeFileSync(file, bytes);
  const lines: string[] = [];
  for await (const some of completeLines(file, blockBytes)) lines.push(...some);
  return lines;
}

test("a journal yields the same lines for any block size", async () => {
  const lines = ["first", "", "größer als ein Block, 日本", "last"];
  const whole = Buffer.from(`${lines.join("\n")}\n`);
  const noText = Buffer.from([0x61, 0xff, 0x0a]);
  const cutOff = Buffer.from("cut off within a letter: ü").subarray(0, -1);
  for (const blockBytes of [1, 2, 3, 7, 1_000]) {
    expect(await linesOf(Buffer.concat([whole, noText, cutOff]), blockBytes)).toEqual([...lines, ""]);
  }
  expect(await linesOf(Buffer.from(`\ufeff${lines.join("\n")}\n`, "utf16le"), 16)).toEqual(lines);
});
