/**
 * No fault report contradicts its own run (docs/reference/results.md, "Audit"). AUDIT_SEED and AUDIT_RUNS select other
 * scenarios. A failure is shrunk, and its scenario stays in the folder that the error names.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { expect, test } from "vitest";
import { audit, save } from "./audit.ts";
import { faultScenarios } from "./scenarios.ts";

const { AUDIT_SEED = 1, AUDIT_RUNS = 80 } = process.env;

test("the reports of generated fault scenarios agree with their histories", { timeout: 0 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "bokisim-audit-"));
  const property = fc.asyncProperty(faultScenarios, async (generated) => {
    const found = await audit(generated, folder);
    fc.pre(found !== undefined);
    expect(found).toEqual([]);
  });
  const details = await fc.check(property, { seed: Number(AUDIT_SEED), numRuns: Number(AUDIT_RUNS) });
  const file = details.counterexample && save(details.counterexample[0], folder);
  if (!details.failed) rmSync(folder, { recursive: true });
  const { actual, message } = details.errorInstance ?? {};
  expect(details.failed, `bokisim run ${file}\n${actual?.join("\n") ?? message}`).toBe(false);
});
