/** Reading a history in parts gives the same result as reading it at once. */

import { createReadStream, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { readHistory } from "../../../../cli/commands/check/history-parts.ts";
import { parseHistory } from "../../../../histories/format/read.ts";
import { MODELS } from "../../../../histories/models/models.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-parts-"));
afterAll(() => rmSync(directory, { recursive: true }));

const operations = Array.from({ length: 200 }, (_, i) => ({
  process: `p${i % 7}`,
  operation: "write",
  input: { text: `{ ${"é".repeat(i % 9)} }` },
  invokedNanos: 20 * i,
  returnedNanos: 20 * i + 10,
}));
const edn = operations.flatMap(({ process, input, invokedNanos }) =>
  [":invoke", ":ok"].map(
    (type, i) =>
      `{:process ${process.slice(1)}, :type ${type}, :f :write, :value "${input.text}", :time ${invokedNanos + 10 * i}}`,
  ),
);
const FILES = {
  "lines.jsonl": `${operations.map((each) => JSON.stringify(each)).join("\n")}\n`,
  "lines.edn": edn.join("\n"),
  "list.json": `[\n${operations.map((each) => JSON.stringify(each)).join(",\n")}\n]`,
  "document.json": `{"operations": [\n${operations.map((each) => JSON.stringify(each)).join(",\n")}]}`,
  "records.edn": edn.map((line) => `#jepsen.history.Op${line}`).join("\n"),
  "history.txt": edn
    .map((line) =>
      line.replace(
        /^\{:process (\d+), :type (:\w+), :f :write, :value (".*"), :time \d+\}$/,
        "$1\t$2\t:write\t$3",
      ),
    )
    .join("\n"),
  "list.edn": `[${edn.join("\n")}]`,
};

test.each(Object.entries(FILES))("%s", async (name, text) => {
  const file = join(directory, name);
  writeFileSync(file, text);
  const whole = parseHistory(text, MODELS.register);
  for (const bytes of [150, 1_000, 9_999]) {
    const parts = await readHistory(file, bytes);
    expect(parseHistory(parts, MODELS.register)).toEqual(whole);
    const piped = await readHistory("-", bytes, createReadStream(file, { highWaterMark: 100 }));
    expect(parseHistory(piped, MODELS.register)).toEqual(whole);
    expect(typeof piped).toBe(typeof parts);
  }
});

test("a gzip history is decompressed, from a file and from standard input", async () => {
  const file = join(directory, "lines.jsonl.gz");
  writeFileSync(file, gzipSync(FILES["lines.jsonl"]));
  const whole = parseHistory(FILES["lines.jsonl"], MODELS.register);
  for (const bytes of [1_000, 1_000_000]) {
    expect(parseHistory(await readHistory(file, bytes), MODELS.register)).toEqual(whole);
    const piped = await readHistory("-", bytes, createReadStream(file));
    expect(parseHistory(piped, MODELS.register)).toEqual(whole);
  }
});

test("a file truncated within a gzip stream or a UTF-8 character is read up to that point", async () => {
  const file = join(directory, "cut.jsonl");
  const text = Buffer.from(FILES["lines.jsonl"]);
  const packed = gzipSync(text);
  for (const left of [text.subarray(0, text.lastIndexOf("é") + 1), packed.subarray(0, packed.length / 2)]) {
    writeFileSync(file, left);
    const piped = await readHistory("-", 1_000, createReadStream(file));
    const { operations: read, isCut } = parseHistory(piped, MODELS.register);
    expect(isCut).toBe(true);
    expect(read.length).toBeGreaterThan(10);
  }
  writeFileSync(file, text.subarray(0, text.lastIndexOf("é") + 1));
  expect(parseHistory(await readHistory(file), MODELS.register)).toMatchObject({ isCut: true });
});

test("an error is reported with its line in the whole file", async () => {
  const file = join(directory, "wrong.jsonl");
  const lines = FILES["lines.jsonl"].split("\n");
  lines[150] = lines[150]!.replace('"write"', '"wirte"');
  writeFileSync(file, lines.join("\n"));
  const parts = await readHistory(file, 1_000);
  expect(() => parseHistory(parts, MODELS.register)).toThrow(/151.*wirte/s);
});

test("a stream without line breaks is rejected at the size limit of one document", async () => {
  const zeros = Buffer.alloc(2 ** 20);
  let read = 0;
  const endless = new Readable({
    read() {
      read++;
      this.push(zeros);
    },
  });
  await expect(readHistory("-", 2 ** 26, endless)).rejects.toThrow(/JSON Lines/);
  expect(read).toBeLessThan(600);
});
