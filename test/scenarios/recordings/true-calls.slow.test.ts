/** Writes known calls in a random form. The reader must return those calls, or name the cause of its doubt. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { constants, gzipSync, zstdCompressSync } from "node:zlib";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { InputError } from "../../../scenarios/format/input-error.ts";
import { readRecording } from "../../../scenarios/recordings/read-recording.ts";

const folder = mkdtempSync(join(tmpdir(), "bokisim-true-calls-"));
afterAll(() => rmSync(folder, { recursive: true }));

const iso = (ms) => new Date(ms).toISOString();
const clock = (ms) => iso(ms).slice(11, 23);
const logTime = (ms) =>
  new Date(ms).toUTCString().replace(/^.*, (\d+) (\w+) (\d+) (\S+) GMT/, "$1/$2/$3:$4 +0000");

/** `step` is the finest resolution that a notation can hold, in ms. */
const NOTATIONS = {
  iso: { step: 1, write: iso },
  zoned: { step: 1, write: (ms) => iso(ms + 7_200_000).replace("Z", "+02:00") },
  unixSeconds: { step: 1, write: (ms) => String(ms / 1000) },
  unixMillis: { step: 1, write: String },
  unixNanos: { step: 1, write: (ms) => `${ms}000000` },
  ticks: { step: 1, write: (ms) => `${ms + 62_135_596_800_000}0000` },
  digits: { step: 1000, write: (ms) => iso(ms).slice(0, 19).replace(/\D/g, "") },
  log: { step: 1000, write: logTime },
  dateAndClock: { step: 1, write: clock },
  range: {
    step: 60_000,
    write: (ms) => `${iso(ms).slice(0, 10)} ${clock(ms).slice(0, 5)}-${clock(ms + 60_000).slice(0, 5)}`,
  },
};

const EXTRAS = {
  region: () => "eu-west-1",
  status: (row) => (row % 5 ? 200 : 404),
  bytes: (row) => 512 + row,
  id: (row) => `#${row}af`,
};

const COMPRESSIONS = {
  none: (bytes) => bytes,
  gzip: gzipSync,
  zstd: (bytes) => zstdCompressSync(bytes, { params: { [constants.ZSTD_c_checksumFlag]: 1 } }),
};

const pick = (...values) => fc.constantFrom(...values);
const cases = fc.record({
  start: pick("2026-03-02T09:00:00Z", "2025-12-31T23:58:00Z").map(Date.parse),
  calls: fc.array(
    fc.record({
      at: fc.noBias(fc.integer({ min: 0, max: 239_999 })),
      name: pick("GET /a", "POST /b", "GET /c"),
      ms: fc.integer({ min: 1, max: 900 }),
    }),
    { minLength: 40, maxLength: 150, size: "max" },
  ),
  days: pick(1, 2),
  shape: pick("calls", "calls", "counts", "accessLog"),
  notation: pick(...Object.keys(NOTATIONS)),
  resolution: pick(1, 1000, 60_000),
  time: pick("time", "timestamp", "@timestamp", "TimeGenerated", "start_time", "request_time", "_time"),
  date: pick("date", "Date", "log_date", "dt"),
  name: pick("endpoint", "http.route", "label", "operation_Name"),
  duration: pick("duration_ms", "Latency (ms)", "responseTimeMs"),
  count: pick("count", "count(*)", "req_count", "Invocations", "doc_count", "value", "Sum", "n", "traffic"),
  extras: fc.subarray(Object.keys(EXTRAS)),
  separator: pick(",", ";", "\t"),
  order: pick("oldest", "newest", "any"),
  compression: pick(...Object.keys(COMPRESSIONS)),
  damage: pick("none", "none", "none", "cut", "flip"),
  place: fc.noBias(fc.double({ min: 0.3, max: 0.99, noNaN: true })),
});

/** Returns the text of the file, the true rows, and the words of which a doubt about this form must name one. */
function write(form) {
  const { shape, separator } = form;
  const notation = shape === "accessLog" ? "log" : form.notation;
  const step = shape === "counts" ? 60_000 : Math.max(form.resolution, NOTATIONS[notation].step);
  let rows = form.calls.map(({ at, name, ms }, row) => ({
    at: form.start + (row % form.days) * 86_400_000 + at - (at % step),
    name,
    value: ms,
  }));
  if (shape === "counts")
    rows = [...Map.groupBy(rows, ({ at, name }) => at + name).values()].map((all) => ({
      ...all[0],
      value: all.length,
    }));
  if (form.order !== "any") rows.sort((a, b) => (form.order === "oldest" ? a.at - b.at : b.at - a.at));
  if (shape === "accessLog") {
    const lines = rows.map(
      ({ at, name }) => `::1 - - [${logTime(at)}] "${name}?q=1 HTTP/1.1" 200 5 "-" "a \\"b\\""`,
    );
    return { lines, rows: rows.map((row) => ({ ...row, value: Number.NaN })), step, causes: [] };
  }
  const columns = [
    ...form.extras.toReversed().map((extra) => [extra, (_, index) => EXTRAS[extra](index)]),
    ...(notation === "dateAndClock" ? [[form.date, ({ at }) => iso(at).slice(0, 10)]] : []),
    [form.time, ({ at }) => NOTATIONS[notation].write(at)],
    [form.name, ({ name }) => name],
    [shape === "counts" ? form.count : form.duration, ({ value }) => value],
  ];
  const lines = [
    columns.map(([header]) => header),
    ...rows.map((row, index) => columns.map(([, cell]) => cell(row, index))),
  ];
  const causes = [
    ...(form.time === "request_time" ? [form.time] : []),
    ...(notation === "dateAndClock" && !/^date$/i.test(form.date) ? [form.date, "Add dates"] : []),
    ...(shape === "counts" && !/^(count|req_|Invocations)/.test(form.count) ? [`"${form.count}"`] : []),
  ];
  return { lines: lines.map((cells) => cells.join(separator)), rows, step, causes };
}

function pack(form, { lines, rows, causes }) {
  const bytes = COMPRESSIONS[form.compression](Buffer.from(`${lines.join("\n")}\n`));
  const at = Math.floor(form.place * bytes.length);
  if (form.damage === "none" || (form.compression === "none" && form.damage === "flip")) return bytes;
  if (form.compression === "none") {
    // Nothing reveals a cut within the last cell of a row, so this cut comes before the end of the first cells.
    const kept = Math.max(1, Math.floor(form.place * rows.length)) + lines.length - rows.length;
    causes.push("incomplete");
    return `${lines.slice(0, kept).join("\n")}\n${lines[kept].slice(0, 8)}`;
  }
  causes.splice(0, causes.length, "damaged or incomplete");
  if (form.damage === "flip") bytes[at] ^= 4;
  return form.damage === "cut" ? bytes.subarray(0, at) : bytes;
}

function isTrue({ calls, counts, names }, { rows, step }, shape) {
  const origin = Math.min(...rows.map(({ at }) => at));
  const found = shape === "counts" ? counts : calls;
  if (found === undefined) return false;
  const read = [...found.atNanos].map((nanos, row) => {
    const value = counts ? counts.count[row] : calls.durationNanos[row] / 1e6;
    return `${Math.floor(nanos / 1e6 / step) * step} ${names[found.name[row]]} ${value}`;
  });
  const truth = rows.map(({ at, name, value }) => `${at - origin} ${name} ${value}`);
  // The true calls are steady, so rounded times must not come back as bursts.
  const hasBursts = calls !== undefined && step > 1 && new Set(calls.atNanos).size < rows.length;
  return !hasBursts && read.sort().join() === truth.sort().join();
}

test("a recording gives the true calls, or a message that names the cause", () => {
  const file = join(folder, "recording");
  let exact = 0;
  const property = fc.property(cases, (form) => {
    const written = write(form);
    writeFileSync(file, pack(form, written));
    let messages: readonly string[];
    try {
      const recording = readRecording(file);
      if (isTrue(recording, written, form.shape)) {
        exact++;
        for (const extra of form.shape === "accessLog" ? [] : form.extras)
          expect(recording.description.split("ignored")[1]).toContain(extra);
        return;
      }
      messages = recording.warnings;
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      messages = [error.message];
    }
    const text = messages.join("\n");
    expect(
      written.causes.some((cause) => text.includes(cause)),
      text,
    ).toBe(true);
  });
  fc.assert(property, { seed: 54, numRuns: 600 });
  expect(exact).toBeGreaterThan(250);
});
