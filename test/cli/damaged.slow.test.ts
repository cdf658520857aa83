/**
 * Corrupts files that bokisim wrote. A command must either work or report the file as invalid, and never
 * crash.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { parse, stringify } from "yaml";
import { main } from "../../cli/main.ts";
import { scenarioServices } from "../../cli/scenarios.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-damaged-"));
afterAll(() => rmSync(directory, { recursive: true }));
const inside = (name: string): string => join(directory, name);
writeFileSync(
  inside("tiny.yaml"),
  `
name: tiny
warmup: 1ms
duration: 5ms
cluster: { engines: 3, storages: 3, sequencers: 3, workersPerEngine: 8 }
workload:
  - { name: all, arrival: { closedLoop: { clients: 16, think: 100us } } }
`,
);

/**
 * Runs in this process, which has loaded everything already. Each command adds its own signal and stream
 * listeners.
 */
async function bokisim(...args: string[]): Promise<{ status: number; err: string }> {
  let err = "";
  const out = vi.spyOn(process.stdout, "write").mockImplementation((_, ...rest) => {
    (rest.at(-1) as (() => void) | undefined)?.();
    return true;
  });
  const told = vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    err += text;
    return true;
  });
  try {
    return { status: await main(args, scenarioServices), err };
  } finally {
    out.mockRestore();
    told.mockRestore();
    for (const each of [process.stdout, process.stderr]) each.removeAllListeners("error");
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.removeAllListeners(signal);
  }
}

type Json = Readonly<Record<string, unknown>>;

/** Generates a copy in which one field, at any depth, is missing or has another value. */
function damaged(document: Json): fc.Arbitrary<string> {
  const other = fc.constantFrom(
    undefined,
    null,
    "",
    "text",
    -1,
    0.5,
    1e15,
    1e300,
    true,
    [],
    [null],
    {},
    { a: null },
  );
  // Choose by depth, because otherwise nearly all chosen fields would be elements of long number arrays.
  const deeper = (value: unknown): fc.Arbitrary<unknown> => {
    const fields = typeof value === "object" && value !== null ? Object.keys(value) : [];
    if (fields.length === 0) return other;
    const inField = fc.constantFrom(...fields).chain((field) =>
      deeper((value as Json)[field]).map((changed) => {
        const copy = (Array.isArray(value) ? [...value] : { ...(value as Json) }) as Record<string, unknown>;
        copy[field] = changed;
        return copy;
      }),
    );
    return fc.oneof({ weight: 1, arbitrary: other }, { weight: 4, arbitrary: inField });
  };
  return deeper(document).map((changed) => JSON.stringify(changed ?? null));
}

/** Expects no internal error. A replayed case may still fail in the way it failed before. */
async function expectTold(file: string, ...args: string[]): Promise<void> {
  const { status, err } = await bokisim(...args);
  expect([0, 1, 2], err).toContain(status);
  if (status === 2) expect(err).toContain(file);
}

beforeAll(async () => {
  expect(await bokisim("run", inside("tiny.yaml"), "--out", inside("run"), "--quiet")).toEqual({
    status: 0,
    err: "",
  });
});

test("a result", async () => {
  const { format, file: of, source, variants } = JSON.parse(readFileSync(inside("run/result.json"), "utf8"));
  const [{ variant, seeds, digests, operations }] = variants;
  // The result's other fields are never read back.
  const own = { variant, seeds, digests, operations: [{ operation: operations[0].operation }] };
  const whole = { format, bokisimVersion: "0.1.0", file: of, source, variants: [own] };
  const file = inside("changed.json");
  const property = fc.asyncProperty(damaged(whole), async (text) => {
    writeFileSync(file, text);
    await expectTold(file, "explain", file, "--op", "append", "--out", inside("explained"), "--quiet");
  });
  await fc.assert(property, { numRuns: 40, seed: 1 });
});

test("a journal", async () => {
  const out = inside("sweep");
  const journal = join(out, "journal.jsonl");
  const sweep = [
    "sweep",
    inside("tiny.yaml"),
    "--over",
    "boki.globalCut=200us,1ms",
    "--seeds",
    "1",
    "--out",
    out,
    "--quiet",
  ];
  expect(await bokisim(...sweep)).toEqual({ status: 0, err: "" });
  const [head, first, second] = readFileSync(journal, "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  const lines = fc.oneof(
    damaged(head).map((line) => [line, JSON.stringify(first)]),
    damaged(first).map((line) => [JSON.stringify(head), line]),
  );
  const property = fc.asyncProperty(lines, async (changed) => {
    writeFileSync(journal, `${[...changed, JSON.stringify(second)].join("\n")}\n`);
    await expectTold(journal, ...sweep);
  });
  await fc.assert(property, { numRuns: 25, seed: 1 });
});

const FOUND = new URL("../experiments/fuzz/found/", import.meta.url);

test.each(["restarted-engine-with-a-stale-session.yaml", "nightcore-output-file-of-a-crashed-worker.yaml"])(
  "the case %s",
  async (name) => {
    const { case: whole } = parse(readFileSync(new URL(name, FOUND), "utf8"));
    const file = inside("case.yaml");
    const property = fc.asyncProperty(damaged(whole), async (text) => {
      writeFileSync(file, stringify({ case: JSON.parse(text) }));
      await expectTold(file, "run", file);
    });
    await fc.assert(property, { numRuns: 200, seed: 1 });
  },
);
