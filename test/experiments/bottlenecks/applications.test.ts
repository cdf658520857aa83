/** What a run and a search for the capacity name as the limit of small applications whose limit is known. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { findCapacity } from "../../../experiments/capacity/capacity.ts";
import { runScenario } from "../../../experiments/run/run.ts";
import { limitSentences } from "../../../reports/documents/capacity-limit.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const directory = mkdtempSync(join(tmpdir(), "limits-"));
const file = join(directory, "x.yaml");
afterAll(() => rmSync(directory, { recursive: true }));

/** Each of these does 200 a second. */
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

describe("work that no client waits for", () => {
  const PUBLISH = "publish: { to: q, size: 256B }";

  test("names the threads of the consumer that it waits for", async () => {
    expect(await bottleneckOf(scenarioOf(PUBLISH, "400/s"))).toMatch(
      /^Threads of consumer C limit the load: all 4 are busy, and up to (19|20)\d messages wait for one\.$/,
    );
  });

  test("is no limit while it works off what the warm-up left", async () => {
    const burst = "[{ from: 0s, rate: 600/s }, { from: 200ms, rate: 20/s }]";
    expect(await bottleneckOf(scenarioOf(PUBLISH, burst))).toMatch(/^Nothing/);
  });

  test("names the prefetch where that leaves threads idle", async () => {
    expect(await bottleneckOf(scenarioOf(PUBLISH, "200/s", { more: "cluster: { prefetch: 2 }" }))).toMatch(
      /^Threads of consumer C \(as many as cluster\.prefetch\) limit the load: all 2 are busy/,
    );
  });

  test.each([
    [PUBLISH, "threads of consumer C"],
    ["callAsync: Back.Do", "workers of Back"],
  ])("is not carried while it piles up: %s", async (step, place) => {
    const options = { slo: ["p99<500ms"], precision: 0.5, seeds: 1, jobs: 1, set: [] };
    const { variants } = await findCapacity(scenarioOf(step, "150/s"), file, "0", options);
    const { perSecond, limit } = variants[0]!;
    expect(perSecond!.mean).toBeGreaterThan(150);
    expect(perSecond!.mean).toBeLessThan(300);
    expect(limitSentences(limit!).join(" ")).toContain(`the backlog for ${place} grows by`);
  });
});

describe("a caller whose workers are all taken", () => {
  test("is named after the pool that it waits for", async () => {
    const text = scenarioOf("call: Back.Do", "300/s");
    expect(await bottleneckOf(text)).toMatch(/(^|\. )Workers of Back limit(ed)? the load: all 4 /);
  });

  test("is named after the thread that it waits for, however few calls get that far", async () => {
    const back = "{ language: python, methods: { Do: { steps: [{ cpu: 5ms }] } } }";
    const burst = "[{ from: 0s, rate: 50/s }, { from: 400ms, rate: 400/s }, { from: 600ms, rate: 50/s }]";
    expect(await bottleneckOf(scenarioOf("call: Back.Do", burst, { back }))).toMatch(
      /^node-1\/Back was overloaded .* As a result, up to \d+ calls waited for workers of Front\.$/,
    );
  });
});

describe("a pool that is nearly full", () => {
  test("is near its limit if it cannot grow", async () => {
    expect(await bottleneckOf(scenarioOf("call: Back.Do", "190/s"))).toMatch(
      /^Nothing was overloaded\. The nearest to their limit are the workers of Back, busy 9\d % of the time; there can be no more than 4\.$/,
    );
  });

  test("is not if it can", async () => {
    const back = POOL.replace("maxWorkers: 4", "maxWorkers: 5");
    expect(await bottleneckOf(scenarioOf("call: Back.Do", "190/s", { back }))).toMatch(/^Nothing is near/);
  });

  test("is as busy as it is when calls come in step with the looks at it", async () => {
    const back =
      "{ language: go, minWorkers: 1, maxWorkers: 1, methods: { Do: { steps: [{ sleep: 4ms }] } } }";
    expect(await bottleneckOf(scenarioOf("call: Back.Do", "200/s", { back }))).toMatch(/Back, busy 8\d %/);
  });
});

test("the capacity of one variant is searched alone, and the command line has the last word in it", async () => {
  const more = "variants: [{ name: a }, { name: b, set: { cluster.prefetch: 4 } }]";
  const text = scenarioOf("publish: { to: q, size: 256B }", "150/s", { more });
  const options = { slo: ["p99<500ms"], precision: 0.5, seeds: 1, jobs: 1, set: ["cluster.prefetch=2"] };
  const { variants } = await findCapacity(text, file, "0", { ...options, variant: "b" });
  expect(variants.map(({ variant }) => variant)).toEqual(["b"]);
  expect(variants[0]!.perSecond!.mean).toBeLessThan(150);
});
