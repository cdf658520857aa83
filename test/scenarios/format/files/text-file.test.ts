import { constants } from "node:buffer";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  decodeText,
  readTextFileSync,
  readTextStream,
} from "../../../../scenarios/format/files/text-file.ts";
import { ScenarioError } from "../../../../scenarios/format/problems.ts";
import { loadAny } from "../../../../scenarios/systems/load.ts";

const TEXT = "name: zurich\nsummary: Größe, 大きさ, \u{1f600}\n";

const utf16 = (text: string, bigEndian = false): Buffer => {
  const bytes = Buffer.from(text, "utf16le");
  return bigEndian ? bytes.swap16() : bytes;
};

function messageOf(bytes: Uint8Array): string {
  try {
    decodeText(bytes, "a.yaml");
  } catch (error) {
    if (error instanceof ScenarioError) return error.message;
    throw error;
  }
  return "";
}

describe("a text file", () => {
  test.each([
    ["UTF-8", Buffer.from(TEXT)],
    ["UTF-8 with a byte-order mark", Buffer.from(`\ufeff${TEXT}`)],
    ["UTF-16, little end first", utf16(`\ufeff${TEXT}`)],
    ["UTF-16, big end first", utf16(`\ufeff${TEXT}`, true)],
    ["UTF-16 without a mark", utf16(TEXT)],
    ["UTF-16 without a mark, big end first", utf16(TEXT, true)],
    ["lines that end as on the first Macintosh", Buffer.from(TEXT.replaceAll("\n", "\r"))],
  ])("is read in %s", (_what, bytes) => {
    expect(decodeText(bytes, "a.yaml")).toBe(TEXT);
  });

  test("round-trips any text through each supported encoding", () => {
    fc.assert(
      fc.property(fc.string({ unit: "grapheme" }), (text) => {
        const plain = text.replaceAll(/[\r\0\ufeff]/g, "");
        for (const bytes of [Buffer.from(plain), utf16(`\ufeff${plain}`), utf16(`\ufeff${plain}`, true)])
          expect(decodeText(bytes, "a.yaml")).toBe(plain);
      }),
      { seed: 4, numRuns: 300 },
    );
  });

  test("keeps Windows line endings, because journals store the scenario's text", () => {
    expect(decodeText(Buffer.from("a\r\nb\r\n"), "a.yaml")).toBe("a\r\nb\r\n");
  });

  test("in a legacy encoding is rejected, with the line shown in each candidate encoding", () => {
    expect(messageOf(Buffer.from("name: a\nsummary: Größe\n", "latin1"))).toMatch(
      /^a\.yaml:2:12 {2}this character is not valid UTF-8\..* windows-1252 as "summary: Größe".*iconv -f ENCODING -t utf-8$/,
    );
    const shiftJis = Buffer.from([0x23, 0x20, 0x91, 0xe5, 0x82, 0xab, 0x82, 0xb3, 0x0a]);
    expect(messageOf(shiftJis)).toContain('shift_jis as "# 大きさ"');
    const gbk = Buffer.from([0x23, 0x20, 0xb4, 0xf3, 0xd0, 0xa1, 0x0a]);
    expect(messageOf(gbk)).toContain('gb18030 as "# 大小"');
  });

  test("with binary or damaged content is rejected with the reason", () => {
    expect(messageOf(Buffer.from("PK\x03\x04abc\0\0\0"))).toBe(
      "a.yaml  is not a text file: it contains NUL bytes",
    );
    expect(messageOf(Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]))).toContain("is in UTF-32");
    expect(messageOf(Buffer.from([0xff, 0xfe, 0x61]))).toContain("is damaged: it starts as UTF-16LE");
  });
});

describe("a scenario and its application", () => {
  let folder = "";
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "bokisim-"));
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  const application = `name: hello
functions: { F: { language: cpp, methods: { say: { steps: [{ cpu: 1ms }] } } } }
requests: { hello: { call: F.say } }
`;
  const scenario = `name: hello
system: nightcore
application: hello.app.yaml
duration: 10ms
workload:
  - name: visitors
    arrival: { poisson: { rate: 1k/s } }
`;

  test.each<[string, (text: string) => Buffer]>([
    ["UTF-16", (text) => utf16(`\ufeff${text}`)],
    ["no-break spaces", (text) => Buffer.from(text.replaceAll(" ", "\u00a0"))],
    ["lines that end in a carriage return", (text) => Buffer.from(text.replaceAll("\n", "\r"))],
  ])("load identically in %s", (_what, written) => {
    const load = (form: (text: string) => Buffer) => {
      writeFileSync(join(folder, "hello.app.yaml"), form(application));
      writeFileSync(join(folder, "hello.yaml"), form(scenario));
      const { source: _, ...loaded } = loadAny(
        readTextFileSync(join(folder, "hello.yaml")),
        join(folder, "hello.yaml"),
      );
      return loaded;
    };
    expect(load(written)).toEqual(load((text) => Buffer.from(text)));
  });

  test("a file longer than the maximum string length is rejected", () => {
    expect(messageOf(new Uint8Array(constants.MAX_STRING_LENGTH + 1))).toContain("is too long");
  });

  test("an encoding error in an application names the application's file", () => {
    writeFileSync(join(folder, "hello.app.yaml"), Buffer.from(`# Größe\n${application}`, "latin1"));
    expect(() => loadAny(scenario, join(folder, "hello.yaml"))).toThrow(
      /hello\.app\.yaml:1:5 {2}this character/,
    );
  });
});

test("an endless stream is rejected before it exhausts memory", async () => {
  let read = 0;
  const block = Buffer.alloc(2 ** 26, "a");
  async function* endless() {
    for (;;) {
      read++;
      yield block;
    }
  }
  await expect(readTextStream(endless(), "standard input")).rejects.toThrow(/500 MB/);
  expect(read).toBe(8);
});
