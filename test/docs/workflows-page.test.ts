/** Runs the shop example of docs/guides/workflows.md on every workflow library. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runReplication } from "../../experiments/run/replication.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { loadSystems } from "../../scenarios/systems/load-systems.ts";

const [, program = "", application = "", scenario = "", , audit = "", audited = "", crashes = ""] =
  readFileSync("docs/guides/workflows.md", "utf8")
    .split(/^```(?:ts|yaml)\n/m)
    .map((each) => each.split("```")[0]!);

const SHORT = ["warmup=0s", "duration=300ms"];
const folder = mkdtempSync(join(tmpdir(), "bokisim-workflows-"));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, "node_modules"));
symlinkSync(resolve("."), join(folder, "node_modules", "bokisim"));
writeFileSync(join(folder, "shop.mts"), program);
writeFileSync(join(folder, "shop.app.yaml"), application);

test("orders succeed on every library, and BokiFlow is slower than unsafe but faster than Beldi", async () => {
  await loadSystems([join(folder, "shop.mts")]);
  const medians = loadAny(scenario, join(folder, "shop.yaml"), { set: ["duration=1s"] }).variants.map(
    ({ scenario: variant }) => {
      const run = { scenario: variant, seed: 1, replication: 0, mode: "fast" } as const;
      const request = runReplication(run).operations.find(({ operation }) => operation === "request")!;
      expect(request.count).toBeGreaterThan(10);
      expect(request.failed).toBe(0);
      return request.p50Nanos;
    },
  );
  for (const { scenario: variant } of loadAny(scenario, join(folder, "shop.yaml"), { set: SHORT }).variants) {
    const [fast, checked] = (["fast", "checked"] as const).map(
      (mode) => runReplication({ scenario: variant, seed: 1, replication: 0, mode }).digest,
    );
    expect(checked).toBe(fast);
  }
  const [bokiflow, beldi, unsafe] = medians as [number, number, number];
  expect(unsafe).toBeLessThan(bokiflow);
  expect(bokiflow).toBeLessThan(beldi);
});

test("after crashes, audits find inconsistent data without a guarantee, but not on BokiFlow", async () => {
  writeFileSync(join(folder, "audit.mts"), audit);
  writeFileSync(join(folder, "shop.app.yaml"), application.replace(/^requests: .*\n/m, audited));
  await loadSystems([join(folder, "shop.mts"), join(folder, "audit.mts")]);
  const given = { set: ["check=on"] };
  const found = loadAny(crashes, join(folder, "shop-crashes.yaml"), given).variants.map(
    ({ scenario: variant }) => {
      const run = { scenario: variant, seed: 1, replication: 0, mode: "fast" } as const;
      const { operations, violations } = runReplication(run);
      expect(violations).toEqual([]);
      const names = operations.map(({ operation }) => operation);
      return ["consistent", "inconsistent"].filter((each) => names.includes(each));
    },
  );
  expect(found).toEqual([["consistent"], ["inconsistent"]]);
});
