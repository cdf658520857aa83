/** Runs random test plans on paper, and writes their results as JMeter does. The replay must have each sampler's calls. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { readRecording } from "../../../scenarios/recordings/read-recording.ts";

const folder = mkdtempSync(join(tmpdir(), "bokisim-jmeter-"));
afterAll(() => rmSync(folder, { recursive: true }));

const START = 1_780_000_000_000;

function read(lines: string[], options = {}) {
  const file = join(folder, "results.jtl");
  writeFileSync(file, `${lines.join("\n")}\n`);
  const { calls, names, description, warnings } = readRecording(file, {
    durationUnit: "ms",
    resolutionNanos: 0,
    ...options,
  });
  const all = [...calls!.atNanos].map(
    (nanos, i) => `${nanos / 1e6} ${names[calls!.name[i]!]} ${calls!.durationNanos[i]! / 1e6}`,
  );
  return { calls: all, description, warnings: warnings.filter((each) => each.includes("JMeter")) };
}

const pick = (...values) => fc.constantFrom(...values);
const millis = fc.integer({ min: 2, max: 400 });
/** Each part is a redirect or a resource. A part may have redirects of its own. */
const sampler = fc.record({
  label: pick("Shop", "item", "item-0", "item-1", "item-1-1", "GET /a (v2)", "Log in, step-2", "Checkout"),
  thinkMillis: pick(0, 0, 1, 30, 2_000),
  millis,
  parts: fc.oneof(
    fc.constant([]),
    fc.array(
      fc.oneof(
        millis.map((each) => [each]),
        fc.array(millis, { minLength: 2, maxLength: 3 }),
      ),
      {
        minLength: 2,
        maxLength: 12,
      },
    ),
  ),
  isParallel: fc.boolean(),
});
const transactionOf = (step) =>
  fc.record({
    transaction: pick("Checkout", "Visit", "item"),
    steps: fc.array(step, { minLength: 1, maxLength: 3 }),
  });
const step = fc.oneof(sampler, sampler, transactionOf(fc.oneof(sampler, sampler, transactionOf(sampler))));
const plans = fc.record({
  threads: fc.array(
    fc.record({ delay: fc.nat(500), steps: fc.array(step, { minLength: 2, maxLength: 6 }) }),
    {
      minLength: 1,
      maxLength: 4,
    },
  ),
  savesTransactionSamples: pick(true, true, false),
  nestsLabels: fc.boolean(),
  includesTimers: fc.boolean(),
  order: pick("parents first", "by end", "reversed", "by label"),
  separator: pick(",", "\t", ";"),
  isIso: fc.boolean(),
});

/** Returns all rows. `isCall` marks the true calls. */
function run(plan) {
  const rows = [];
  for (const [index, { delay, steps }] of plan.threads.entries()) {
    let now = delay;
    const add = (label, start, more = {}) => {
      const row = { label, start, end: start, idle: 0, thread: `Users 1-${index}`, message: "OK", ...more };
      rows.push(row);
      return row;
    };
    const runSampler = ({ label, thinkMillis, millis, parts, isParallel }) => {
      const row = add(label, now + thinkMillis, { isCall: true });
      if (parts.length === 0) row.end += millis;
      let pageEnd = row.start;
      for (const [i, hops] of parts.entries()) {
        const part = add(`${label}-${i}`, isParallel ? pageEnd : row.end, { isPart: true });
        for (const [j, hop] of hops.entries()) {
          const name = `${plan.nestsLabels ? part.label : label}-${j}`;
          if (hops.length > 1) add(name, part.end, { end: part.end + hop, isPart: true });
          part.end += hop;
        }
        if (i === 0) pageEnd = part.end;
        row.end = Math.max(row.end, part.end);
      }
      now = row.end;
      return thinkMillis;
    };
    const runStep = (each) => {
      if (each.transaction === undefined) return runSampler(each);
      const message = `Number of samples in transaction : ${each.steps.length}, number of failing samples : 0`;
      const row = add(each.transaction, now, { message, isCall: !plan.savesTransactionSamples });
      const length = rows.length;
      const thinkMillis = each.steps.reduce((total, inner) => total + runStep(inner), 0);
      Object.assign(row, { end: now, idle: plan.includesTimers ? 0 : thinkMillis });
      if (!plan.savesTransactionSamples) rows.length = length;
      return thinkMillis;
    };
    steps.forEach(runStep);
  }
  if (plan.order === "by end") rows.sort((a, b) => a.end - b.end || b.start - a.start);
  if (plan.order === "by label") rows.sort((a, b) => a.label.localeCompare(b.label));
  return plan.order === "reversed" ? rows.reverse() : rows;
}

const elapsedOf = ({ start, end, idle }) => end - start - idle;

function linesOf(rows, { separator, isIso }, stamp = "start", without = "") {
  const columns = Object.entries({
    timeStamp: (row) => (isIso ? new Date(START + row[stamp]).toISOString() : START + row[stamp]),
    elapsed: elapsedOf,
    label: (row) => `"${row.label}"`,
    responseMessage: (row) => `"${row.message}"`,
    threadName: (row) => row.thread,
    IdleTime: (row) => row.idle,
  }).filter(([name]) => name !== without);
  return [columns.map(([name]) => name), ...rows.map((row) => columns.map(([, cell]) => cell(row)))].map(
    (cells) => cells.join(separator),
  );
}

function trueCalls(rows, stamp = "start") {
  const calls = rows.filter(({ isCall }) => isCall);
  const origin = Math.min(...calls.map((row) => row[stamp]));
  return calls.map((row) => `${row[stamp] - origin} ${row.label} ${elapsedOf(row)}`).sort();
}

test("each sampler's calls are replayed once, and the description counts the other rows", () => {
  const seen = { parts: 0, transactions: 0, suffixed: 0 };
  const property = fc.property(plans, (plan) => {
    const rows = run(plan);
    const { calls, description, warnings } = read(linesOf(rows, plan));
    expect(calls.sort()).toEqual(trueCalls(rows));
    expect(warnings).toEqual([]);
    const parts = rows.filter(({ isPart }) => isPart).length;
    const transactions = rows.length - parts - calls.length;
    const said = (noun) => Number(new RegExp(`skipped (\\d+) JMeter ${noun}`).exec(description)?.[1] ?? 0);
    expect([said("sub-sample"), said("transaction")]).toEqual([parts, transactions]);
    seen.parts += parts;
    seen.transactions += transactions;
    seen.suffixed += rows.filter(({ isCall, label }) => isCall && /-\d$/.test(label)).length;
  });
  fc.assert(property, { seed: 113, numRuns: 150 });
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(100);
});

const REDIRECTING = { delay: 0, steps: [{ label: "Old", thinkMillis: 0, parts: [[20], [69]] }] };

test("a file with end times or fewer columns gives the true calls, or says that it may not", () => {
  const forms = pick(
    ["end", ""],
    ["start", "threadName"],
    ["start", "IdleTime"],
    ["start", "responseMessage"],
  );
  let exact = 0;
  const property = fc.property(plans, forms, (plan, [stamp, without]) => {
    // A short file with end times can be a valid file with start times too. One redirect tells them apart.
    const rows = run(stamp === "end" ? { ...plan, threads: [...plan.threads, REDIRECTING] } : plan);
    const { calls, warnings } = read(linesOf(rows, plan, stamp, without));
    if (String(calls.sort()) === String(trueCalls(rows, stamp))) exact++;
    else expect(warnings).not.toEqual([]);
  });
  fc.assert(property, { seed: 113, numRuns: 150 });
  expect(exact).toBeGreaterThan(50);
});

const HEADER = "timeStamp,elapsed,label,responseMessage,threadName";
const row = (at, elapsed, label, thread = 1, message = "OK") =>
  `${START + at},${elapsed},${label},${message},Users 1-${thread}`;
const REDIRECTED = [row(0, 90, "Shop"), row(0, 20, "Shop-0"), row(21, 69, "Shop-1")];

test("a redirected page view is one call", () => {
  const { calls, description } = read([HEADER, ...REDIRECTED]);
  expect(calls).toEqual(["0 Shop 90"]);
  expect(description).toContain("skipped 2 JMeter sub-samples");
});

test("a sub-sample without a thread's name belongs to the row above it", () => {
  const rows = REDIRECTED.map((each, i) => (i === 1 ? each.replace("Users 1-1", "") : each));
  expect(read([HEADER, ...rows]).calls).toEqual(["0 Shop 90"]);
});

test.each([
  ["follow the sampler", [row(0, 90, "Shop"), row(90, 20, "Shop-0"), row(110, 69, "Shop-1")]],
  ["belong to other threads", [row(0, 90, "Shop"), row(0, 20, "Shop-0", 2), row(21, 69, "Shop-1", 3)]],
  ["have no parent in the file", REDIRECTED.slice(1)],
])("numbered labels are calls if they %s", (_, rows) => {
  const { calls, warnings } = read([HEADER, ...rows]);
  expect([calls.length, warnings]).toEqual([rows.length, []]);
});

test("a transaction without samples is no call, and one whose samples were not saved is", () => {
  const message = (size) => `"Number of samples in transaction : ${size}, number of failing samples : 0"`;
  const rows = [row(0, 0, "Debug"), row(0, 50, "Saved", 1, message(2)), row(61, 0, "Empty", 1, message(0))];
  const { calls, description } = read([HEADER, ...rows]);
  expect(calls).toEqual(["0 Debug 0", "0 Saved 50"]);
  expect(description).toContain("replayed 1 JMeter transaction");
});

test("sub-samples that are labelled by URL cause a warning, which columns.ignore dismisses", () => {
  const lines = [
    HEADER,
    row(0, 90, "Shop"),
    row(0, 20, "https://shop.test/"),
    row(21, 69, "https://shop.test/a"),
  ];
  expect(read(lines).warnings).toEqual([expect.stringContaining("overlap in 2 rows, first on line 3")]);
  expect(read(lines, { columns: { ignore: ["threadName"] } }).warnings).toEqual([]);
});

test("whole seconds cannot show which rows are nested, so all are replayed with a warning", () => {
  const { calls, warnings } = read([HEADER, row(0, 90, "Shop"), row(0, 20, "Shop-0"), row(1000, 9, "Cart")]);
  expect([calls.length, warnings]).toEqual([3, [expect.stringContaining("first on line 3")]]);
});
