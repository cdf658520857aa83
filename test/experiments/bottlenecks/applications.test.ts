/**
 * The bottleneck that runs and capacity searches report for small applications whose real bottleneck is
 * known.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { findCapacity } from "../../../experiments/capacity/capacity.ts";
import { runScenario } from "../../../experiments/run/run.ts";
import { limitSentences } from "../../../reports/documents/studies/capacity-limit.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const directory = mkdtempSync(join(tmpdir(), "limits-"));
const file = join(directory, "x.yaml");
afterAll(() => rmSync(directory, { recursive: true }));

/** The pool and the queue each handle 200 requests per second. */
const POOL = "{ language: go, minWorkers: 4, maxWorkers: 4, methods: { Do: { steps: [{ sleep: 20ms }] } } }";
const QUEUE = "{ machine: queue, consumer: { name: C, threads: 4, steps: [{ sleep: 20ms }] } }";

/** Clients call Front, whose only step is `step`. */
function scenarioOf(step: string, rate: string, { back = POOL, more = "" } = {}): string {
  const application = `
name: x
queues: { q: ${QUEUE} }
functions:
  Front: { language: go, methods: { Go: { steps: [{ ${step} }] } } }
  Back: ${back}
requests: { go: { call: Front.Go } }`;
  writeFileSync(join(directory, "x.app.yaml"), application);
  const workload = `[{ name: v, arrival: { constantRate: { rate: ${rate} } } }]`;
  return `{ name: x, system: nightcore, application: x.app.yaml, warmup: 200ms, duration: 800ms, workload: ${workload}, ${more} }`;
}

async function bottleneckOf(text: string): Promise<string> {
  const result = await runScenario(loadAny(text, file), { jobs: 1, checked: false });
  return result.variants[0]!.bottleneck;
}

describe("background work", () => {
  const PUBLISH = "publish: { to: q, size: 256B }";

  test("is limited by the consumer's threads", async () => {
    expect(await bottleneckOf(scenarioOf(PUBLISH, "400/s"))).toMatch(
      /^Threads of consumer C are the bottleneck: all 4 are busy, and up to (19|20)\d messages wait for one\.$/,
    );
  });

  test("is no bottleneck while a backlog from the warm-up drains", async () => {
    const burst = "[{ from: 0s, rate: 600/s }, { from: 200ms, rate: 20/s }]";
    expect(await bottleneckOf(scenarioOf(PUBLISH, burst))).toMatch(/^No bottleneck/);
  });

  test("is limited by the prefetch if that leaves threads idle", async () => {
    expect(await bottleneckOf(scenarioOf(PUBLISH, "200/s", { more: "cluster: { prefetch: 2 }" }))).toMatch(
      /^Threads of consumer C \(limited by cluster\.prefetch\) are the bottleneck: all 2 are busy/,
    );
  });

  test.each([
    [PUBLISH, "threads of consumer C"],
    ["callAsync: Back.Do", "workers of Back"],
  ])("fails a capacity probe if its backlog grows: %s", async (step, place) => {
    const options = { slo: ["p99<500ms"], precision: 0.5, seeds: 1, jobs: 1, set: [] };
    const { variants } = await findCapacity(scenarioOf(step, "150/s"), file, "0", options);
    const { perSecond, limit } = variants[0]!;
    expect(perSecond!.mean).toBeGreaterThan(150);
    expect(perSecond!.mean).toBeLessThan(300);
    expect(limitSentences(limit!).join(" ")).toContain(`the backlog for ${place} grows by`);
  });
});

describe("if all workers of a caller are busy", () => {
  test("the pool that they wait for is the bottleneck", async () => {
    const text = scenarioOf("call: Back.Do", "300/s");
    expect(await bottleneckOf(text)).toMatch(/(^|\. )Workers of Back (are|were) the bottleneck: all 4 /);
  });

  test("the thread that they wait for is the bottleneck, even if its queue is short", async () => {
    const back = "{ language: python, methods: { Do: { steps: [{ cpu: 5ms }] } } }";
    const burst = "[{ from: 0s, rate: 50/s }, { from: 400ms, rate: 400/s }, { from: 600ms, rate: 50/s }]";
    expect(await bottleneckOf(scenarioOf("call: Back.Do", burst, { back }))).toMatch(
      /^node-1\/Back was saturated .* As a result, up to \d+ calls waited for workers of Front\.$/,
    );
  });
});

describe("a nearly saturated pool", () => {
  test("is reported if it cannot grow", async () => {
    expect(await bottleneckOf(scenarioOf("call: Back.Do", "190/s"))).toMatch(
      /^No bottleneck.*workers of Back, at 9\d%.* 4\.$/,
    );
  });

  test("is not reported if it can grow", async () => {
    const back = POOL.replace("maxWorkers: 4", "maxWorkers: 5");
    expect(await bottleneckOf(scenarioOf("call: Back.Do", "190/s", { back }))).toMatch(
      /^No bottleneck\. Highest/,
    );
  });

  test("has the correct utilisation if calls arrive at the sampling rate", async () => {
    const back =
      "{ language: go, minWorkers: 1, maxWorkers: 1, methods: { Do: { steps: [{ sleep: 4ms }] } } }";
    expect(await bottleneckOf(scenarioOf("call: Back.Do", "200/s", { back }))).toMatch(/Back, at 8\d%/);
  });
});

test("a capacity search can select one variant, and --set overrides the variant's settings", async () => {
  const more = "variants: [{ name: a }, { name: b, set: { cluster.prefetch: 4 } }]";
  const text = scenarioOf("publish: { to: q, size: 256B }", "150/s", { more });
  const options = { slo: ["p99<500ms"], precision: 0.5, seeds: 1, jobs: 1, set: ["cluster.prefetch=2"] };
  const { variants } = await findCapacity(text, file, "0", { ...options, variant: "b" });
  expect(variants.map(({ variant }) => variant)).toEqual(["b"]);
  expect(variants[0]!.perSecond!.mean).toBeLessThan(150);
});
