/** Runs the bank example of docs/guides/objects.md. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadAny } from "../../scenarios/systems/load.ts";
import { loadSystems } from "../../scenarios/systems/load-systems.ts";
import { replicate } from "./replicate.ts";

const page = readFileSync("docs/guides/objects.md", "utf8");
const [, program = "", application = "", scenario = ""] = page
  .split(/^```(?:ts|yaml)\n/m)
  .map((each) => each.split("```")[0]!);

const folder = mkdtempSync(join(tmpdir(), "bokisim-objects-"));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, "node_modules"));
symlinkSync(resolve("."), join(folder, "node_modules", "bokisim"));
writeFileSync(join(folder, "bank.mts"), program);
writeFileSync(join(folder, "bank.app.yaml"), application);

test("transfers complete without violations, and have the same digest in checked mode", async () => {
  await loadSystems([join(folder, "bank.mts")]);
  const run = (duration: string, mode: "fast" | "checked") =>
    replicate(
      loadAny(`${scenario.replace("2s", duration)}warmup: 0s\ncheck: on\n`, join(folder, "bank.yaml")),
      mode,
    );
  const { operations, violations } = await run("200ms", "fast");
  const countOf = (name: string) => operations.find(({ operation }) => operation === name)!;
  expect(violations).toEqual([]);
  expect(countOf("request").count).toBeGreaterThan(70);
  expect(countOf("request").failed).toBe(0);
  // Each transfer appends a begin record, and a commit record unless the balance is too low.
  expect(countOf("append").count).toBeGreaterThan(countOf("request").count);
  expect((await run("30ms", "checked")).digest).toBe((await run("30ms", "fast")).digest);
});
