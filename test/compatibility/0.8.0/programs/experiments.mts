/** Uses the main entry point with a custom system, and writes reports of results that 0.8.0 stored. */

import { readFileSync } from "node:fs";
import { CapacityError, capacity, loadSystems, ProgramError, type Reported, report, simulate } from "bokisim";

await loadSystems(["programs/copies.mts"]);
const { held, variants } = await simulate("scenarios/register.yaml", { jobs: 1 });
console.log(held, variants[0]!.operations.map(({ operation }) => operation).sort());

console.log(await loadSystems(["nowhere.mts"]).catch((error) => error instanceof ProgramError));
const invalid = capacity("scenarios/raft.yaml", { slo: ["nonsense"], jobs: 1 });
console.log(await invalid.catch((error) => error instanceof CapacityError));

for (const file of [
  "results/raft/result.json",
  "results/comparison/comparison.json",
  "results/capacity/capacity.json",
  "sweeps/finished/sweep.json",
]) {
  const stored = JSON.parse(readFileSync(file, "utf8")) as Reported;
  const page = await report(stored, `out/${stored.format}`);
  console.log(stored.format, readFileSync(page, "utf8").includes("<html"));
}
