/** Compares what reports and the manual say about lost messages with an audit of the queue's log. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { beforeAll, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { loadSystems, simulate } from "../../api/index.ts";
import { runReplication } from "../../experiments/replication/replication.ts";
import { lostMessages } from "../../reports/documents/run/lost-messages.ts";
import { folderWith } from "../package/folder.ts";
import { application } from "./queue-audit.ts";

const { variants: _, ...STUDY } = parse(readFileSync("scenarios/queue-dying-consumers.yaml", "utf8"));

// Each call would start a new thread for the loaded program, which takes longer than these runs.
const HERE = { jobs: 1, workers: { perform: async (_, spec) => runReplication(spec) } };

beforeAll(async () => {
  await loadSystems(["test/scenarios/queue-audit.ts"]);
});

async function audited(start, set) {
  const rate = [
    { from: "0s", rate: "0/s" },
    { from: `${start}ms`, rate: "100/s" },
  ];
  const auditor = { name: "auditor", arrival: { constantRate: { rate } }, mix: "auditor", requests: 1 };
  const scenario = {
    ...STUDY,
    application: "audited.yaml",
    workload: [...STUDY.workload, auditor],
    expect: [],
  };
  const folder = folderWith({ "audited.yaml": application, "study.yaml": stringify(scenario) });
  const { variants } = await simulate(join(folder, "study.yaml"), { set, ...HERE });
  const counts = Object.fromEntries(variants[0].operations.map(({ operation, count }) => [operation, count]));
  return { popped: 0, confirmed: 0, left: 0, ...counts, sentences: lostMessages(variants[0], "") };
}

test("the log confirms every leased message of the study, also those that are not measured as done", async () => {
  const run = await audited(5_000, ["duration=8s", "variables.lease=100000000"]);
  expect(run).toMatchObject({ push: 2_000, confirmed: 2_000, left: 0, sentences: [] });
  expect(run.done).toBeLessThan(run.push);
});

test("the summary reports every loss, and never states a loss as certain that the log refutes", async () => {
  const seen = new Set();
  const setups = fc.record({
    lease: fc.constantFrom(0, 50_000_000),
    work: fc.constantFrom(100_000, 3_000_000),
    shards: fc.integer({ min: 1, max: 3 }),
  });
  const property = fc.asyncProperty(setups, fc.nat(70_000), async (variables, crashMicros) => {
    const { push, done, popped, confirmed, left, sentences } = await audited(600, [
      "duration=800ms",
      ...Object.entries({ ...variables, messages: 20, producerInterval: 5_000_000 }).map(
        ([name, value]) => `variables.${name}=${value}`,
      ),
      ...[0, 1].map((i) => `workload.${i}.arrival.closedLoop.clients=2`),
      `faults=[{ at: ${20_000 + crashMicros}us, for: 20ms, crash: any running worker of Consumer }]`,
    ]);
    expect(popped + confirmed + left).toBe(push);
    const fates = {
      "were lost": popped && popped - done,
      "had leases": confirmed && confirmed - done,
      "still in the queue": left,
    };
    if (fates["were lost"] > 0) expect(sentences).toHaveLength(1);
    for (const sentence of sentences) {
      expect(sentence).toContain(`${Object.values(fates).reduce((a, b) => a + b)} of ${push} `);
      for (const [fate] of Object.entries(fates).filter(([, count]) => count > 0)) {
        expect(sentence).toContain(fate);
        seen.add(fate);
      }
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
  expect(seen.size).toBe(3);
});
