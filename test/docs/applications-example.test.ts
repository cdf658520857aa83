/** Runs the shop example of docs/guides/applications.md. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runScenario } from "../../experiments/run/run.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const page = readFileSync("docs/guides/applications.md", "utf8");
const [section = ""] = page.split("## Modelling your own functions")[1]!.split("\n## ");
const [application, scenario] = [...section.matchAll(/```yaml\n([\s\S]*?)```/g)].map(([, text]) => text!);

let folder = "";
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "bokisim-"));
  writeFileSync(join(folder, "shop.app.yaml"), application!);
});
afterAll(() => rmSync(folder, { recursive: true }));

test("the station that the guide names as the bottleneck is the busiest, and is saturated", async () => {
  const set = ["workload.visitors.arrival.poisson.rate=2k/s", "duration=1s"];
  const loaded = loadAny(scenario!, join(folder, "shop.yaml"), { set });
  const { variants } = await runScenario(loaded, { jobs: 1, checked: false });
  const [, named] = /The first command reports `([^`]+)`/.exec(section)!;
  const [busiest] = variants[0]!.stations.toSorted((a, b) => b.utilisation.mean - a.utilisation.mean);
  expect(busiest).toMatchObject({ station: named });
  expect(busiest!.utilisation.mean).toBeGreaterThan(0.95);
});
