/** Types notes with stray quotes into known rows. Both CSV readers must return the rows, or name the line. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import Papa from "papaparse";
import { afterAll, expect, test } from "vitest";
import { InputError } from "../../../scenarios/format/input-error.ts";
import { readRows } from "../../../scenarios/format/measured/file-rows.ts";
import { readRecording } from "../../../scenarios/recordings/read-recording.ts";

const folder = mkdtempSync(join(tmpdir(), "bokisim-quotes-"));
afterAll(() => rmSync(folder, { recursive: true }));

const pick = (...values) => fc.constantFrom(...values);
const VALID = [
  "",
  "warm",
  '"a, b; c"',
  '"say ""hi"""',
  '"two\nlines, or; more"',
  '""',
  '5" disk',
  'a "b" c',
  '19"',
];
const STRAY = ['"warm" cache', '"warm', '"', '"a "b" c"', '"warm, dry" cache', '"a"b"', '"x "y"\nz"', '"""'];
const files = (columns: string[]) =>
  fc.record({
    notes: fc.array(fc.oneof(pick(...VALID), pick(...VALID), pick(...STRAY)), { minLength: 1, maxLength: 8 }),
    columns: fc.shuffledSubarray([...columns, "note"], { minLength: columns.length + 1 }),
    separator: pick(",", ";", "\t"),
    newline: pick("\n", "\r\n"),
    title: pick([], ['"March" results'], ['"March']),
    hasLastBreak: fc.boolean(),
  });

/** Returns the text, and the lines on which a note has a stray quote. */
function write({ notes, columns, separator, newline, title, hasLastBreak }, cellsOf) {
  const lines = [...title, columns.join(separator)];
  const strayLines = [];
  for (const [i, note] of notes.entries()) {
    const own = columns
      .map((column) => ({ ...cellsOf(i), note })[column])
      .join(separator)
      .split("\n");
    if (STRAY.includes(note)) strayLines.push(...own.map((_, j) => lines.length + 1 + j));
    lines.push(...own);
  }
  return { text: lines.join(newline) + (hasLastBreak ? newline : ""), strayLines };
}

const namesLine = (messages: readonly string[], lines: number[]): boolean =>
  lines.some((line) => new RegExp(`(lines? (\\d+, )*|:)${line}\\b`).test(messages.join("\n")));

test("a file of measurements gives its rows or names the line, and is accepted if a CSV parser reads it correctly", () => {
  const cellsOf = (i) => ({ metric: "request.p50", value: `${i + 1}ms`, load: `${i + 1}00/s` });
  const textOf = ({ metric, value, load }) => `${metric} ${value} ${load}`;
  const seen = { repaired: 0, reported: 0 };
  const property = fc.property(files(["metric", "value", "load"]), (file) => {
    const { text, strayLines } = write(file, cellsOf);
    const truth = String(file.notes.map((_, i) => textOf(cellsOf(i))));
    const read = readRows(text);
    const messages = read.ok ? read.value.warnings : [read.reason];
    const isTrue = read.ok && String(read.value.rows.map(textOf)) === truth;
    if (!isTrue) expect(namesLine(messages, strayLines), messages.join()).toBe(true);
    if (strayLines.length === 0) expect(messages).toEqual([]);
    else seen[isTrue ? "repaired" : "reported"]++;
    const plain = Papa.parse(text.replaceAll("\r", ""), {
      delimiter: file.separator,
      header: true,
      skipEmptyLines: true,
    });
    const wasTrue = String(plain.data.map(textOf)) === truth && !plain.data.some((row) => row.__parsed_extra);
    if (wasTrue) expect(isTrue).toBe(true);
  });
  fc.assert(property, { seed: 113, numRuns: 1500 });
  expect(Math.min(seen.repaired, seen.reported)).toBeGreaterThan(100);
});

test("a recording gives its calls or names the line", () => {
  const path = join(folder, "calls.csv");
  const times = pick(
    (i) => `${1_780_000_000 + i}`,
    (i) => `2026-03-02T09:00:0${i}Z`,
    (i) => `Mar 2 2026 09:00:0${i}`,
  );
  let warned = 0;
  const property = fc.property(files(["time", "request"]), times, (file, timeOf) => {
    const { text, strayLines } = write(file, (i) => ({ time: timeOf(i), request: `r${"abcdefgh"[i]}` }));
    writeFileSync(path, text);
    try {
      const { names, warnings } = readRecording(path);
      const about = warnings.filter((each) => each.includes("a quote"));
      if (strayLines.length === 0) expect(about).toEqual([]);
      if (String(names) === String(file.notes.map((_, i) => `r${"abcdefgh"[i]}`))) return;
      expect(namesLine(warnings, strayLines), warnings.join()).toBe(true);
      warned++;
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      expect(namesLine([error.message], strayLines), error.message).toBe(true);
    }
  });
  fc.assert(property, { seed: 113, numRuns: 700 });
  expect(warned).toBeGreaterThan(3);
});

test.each(['"warm" cache', '"warm', '5" disk', '"warm, dry'])(
  "the rows after the note %s are read",
  (note) => {
    const read = readRows(
      `metric,value,note\nrequest.p50,10ms,${note}\nrequest.p90,80ms,\nrequest.throughput,120/s,"x"\n`,
    );
    expect(read.ok && read.value.rows.map(({ value }) => value)).toEqual(["10ms", "80ms", "120/s"]);
  },
);

test("a stray quote in each of many rows takes linear time", () => {
  const read = readRows(`metric,value,note\n${'request.p50,10ms,"warm\n'.repeat(20_000)}`);
  expect(read.ok && read.value.rows.length).toBe(20_000);
});

test("a header may have a cell of several lines", () => {
  const read = readRows('"load\ngenerator",metric,value\nwrk2,request.p50,10ms\n');
  expect(read).toMatchObject({ value: { rows: [{ value: "10ms", line: 3 }], warnings: [] } });
});
