import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { capacity, compare, sweep } from "../../../experiments/library.ts";

const quickstart = "quickstart";
const journal = join(tmpdir(), "never-written.jsonl");
const over = ["cluster.engines=3,4"];

test("an excessive number of seeds is rejected before any memory is allocated", async () => {
  const seeds = 100_000_000;
  const refused = "--seeds 100000000: ";
  await expect(sweep(quickstart, { over, journal, seeds })).rejects.toThrow(refused);
  await expect(capacity(quickstart, { slo: ["p99<20ms"], seeds })).rejects.toThrow(refused);
  const replications = { replicationsMin: seeds, replicationsMax: seeds };
  await expect(compare("trim", replications)).rejects.toThrow("--min-replications 100000000: ");
  await expect(sweep(quickstart, { over, journal, seeds: 0.5 })).rejects.toThrow("--seeds 0.5: ");
});

test("a sweep with too many runs is rejected", async () => {
  const values = Array.from({ length: 200 }, (_, i) => 3 + i);
  const many = [`cluster.engines=${values.join()}`];
  await expect(sweep(quickstart, { over: many, journal, seeds: 10_000 })).rejects.toThrow(
    "200 combinations with 10000 seeds",
  );
});
