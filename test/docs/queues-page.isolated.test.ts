/** Runs the producer and consumer of docs/guides/queues.md. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadAny } from "../../scenarios/systems/load.ts";
import { loadSystems } from "../../scenarios/systems/load-systems.ts";
import { replicate } from "./replicate.ts";

const [, program = ""] = readFileSync("docs/guides/queues.md", "utf8").split(/^```ts\n/m);
const folder = mkdtempSync(join(tmpdir(), "bokisim-queues-"));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, "node_modules"));
symlinkSync(resolve("."), join(folder, "node_modules", "bokisim"));

const APPLICATION = `name: jobs
functions:
  Front: { language: go, methods: { Order: { steps: [{ run: order }] } } }
  Back: { language: go, methods: { Work: { steps: [{ run: work }] } } }
requests: { order: { call: Front.Order }, work: { call: Back.Work } }
mixes: { buyers: { order: 100% }, workers: { work: 100% } }
`;
const SCENARIO = `name: jobs
system: nightcore-boki
application: jobs.app.yaml
warmup: 0s
duration: 300ms
workload:
  - { name: buyers, arrival: { constantRate: { rate: 200/s } }, mix: buyers }
  - { name: workers, arrival: { closedLoop: { clients: 4 } }, mix: workers }
`;

test("jobs are pushed to the queue and popped from it", async () => {
  writeFileSync(join(folder, "jobs.mts"), program.split("```")[0]!);
  await loadSystems([join(folder, "jobs.mts")]);
  const scenario = loadAny(SCENARIO, join(folder, "jobs.yaml"), {
    set: [],
    applications: { "jobs.app.yaml": APPLICATION },
  });
  const { operations } = await replicate(scenario);
  const countOf = (name: string) => operations.find(({ operation }) => operation === name)!.count;
  const orders = countOf("request order");
  expect(orders).toBeGreaterThan(50);
  // Each push appends one record, and each pop at least one more.
  expect(countOf("append")).toBeGreaterThan(1.8 * orders);
});
