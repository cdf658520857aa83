/** Runs the theatre example of docs/guides/functions.md. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadAny } from "../../scenarios/systems/load.ts";
import { loadSystems } from "../../scenarios/systems/load-systems.ts";
import { replicate } from "./replicate.ts";

const page = readFileSync("docs/guides/functions.md", "utf8");
const [, program = "", application = "", scenario = "", timed = "", generators = ""] = page
  .split(/^```(?:ts|yaml)\n/m)
  .map((each) => each.split("```")[0]!);

const folder = mkdtempSync(join(tmpdir(), "bokisim-functions-"));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, "node_modules"));
symlinkSync(resolve("."), join(folder, "node_modules", "bokisim"));

const run = (text: string, mode: "fast" | "checked" = "fast") =>
  replicate(loadAny(text, join(folder, "theatre.yaml")), mode);

async function load(file: string, text: string): Promise<void> {
  writeFileSync(join(folder, file), text);
  await loadSystems([join(folder, file)]);
}

/** A program's name can be loaded only once, so each version of the example gets a prefix. */
test.each([
  ["async", program.replace("({ reserve, book })", "({ asyncreserve: reserve, asyncbook: book })")],
  ["generator", generators.replaceAll(/^ {2}(reserve|book):/gm, "  generator$1:")],
])(
  "the %s example charges for no more seats than exist, and has the same digest in checked mode",
  async (kind, text) => {
    writeFileSync(
      join(folder, "theatre.app.yaml"),
      application.replaceAll(/(?<=run: |program: )(?=reserve|book)/g, kind),
    );
    await load(`${kind}.mts`, text);
    const { messages, operations, violations } = await run(`${scenario}warmup: 0s\ncheck: on\n`);
    const booked = operations.find(({ operation }) => operation === "append")!.count;
    const calls = messages.find(({ kind }) => kind === "invoke")!.count;
    expect(booked).toBeGreaterThan(900);
    expect(calls - booked).toBeGreaterThan(300);
    expect(calls - booked).toBeLessThanOrEqual(400);
    expect(violations).toEqual([]);
    const short = scenario.replace("2s", "50ms");
    expect((await run(short, "checked")).digest).toBe((await run(short)).digest);
  },
);

test("an expectation can name an operation that an async function measures", async () => {
  await load("timed.mts", timed);
  writeFileSync(join(folder, "theatre.app.yaml"), application.replaceAll(/run: .*/g, "run: checkout"));
  const { operations } = await run(`${scenario.replace("2s", "50ms")}expect: [payment.p50 > 5ms]\n`);
  expect(operations.find(({ operation }) => operation === "payment")!.p50Nanos).toBeGreaterThan(5e6);
});
