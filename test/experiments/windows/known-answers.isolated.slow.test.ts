/** Checks the summary of runs whose answer is known by construction. Set BOKISIM_CASES for a longer run. */

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import fc from "fast-check";
import { beforeAll, expect, test } from "vitest";
import { compare, loadSystems, simulate, sweep } from "../../../api/index.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { assess, healthOf } from "../../../experiments/run/health.ts";
import { questionOf } from "../../../experiments/sweep/question.ts";
import { summaryOf } from "../../../reports/documents/run/summary.ts";
import { verdicts } from "../../../reports/documents/studies/comparison.ts";
import { renderSweep } from "../../../reports/documents/studies/sweep.ts";
import { worstCaveat } from "../../../reports/figures/saved/caveats.ts";

const HERE = { jobs: 1, workers: { perform: async (_, spec) => runReplication(spec) } };
const between = (min, max) => fc.integer({ min, max });

function property(name, fields, check) {
  test(name, { timeout: 3_600_000 }, () =>
    fc.assert(fc.asyncProperty(fc.record({ ...fields, seed: between(1, 10_000) }), check), {
      numRuns: Number(process.env.BOKISIM_CASES ?? 6),
      seed: Number(process.env.BOKISIM_SEED ?? 92),
      endOnFailure: true,
    }),
  );
}

const sourceOf = (fields) => ({
  text: JSON.stringify({ name: "known", warmup: "100ms", duration: "1s", ...fields }),
  file: "known.yaml",
});
const users = (arrival, operation) => [{ name: "users", arrival, mix: { [operation]: "100%" } }];
const poisson = (perSecond, operation) => users({ poisson: { rate: `${perSecond}/s` } }, operation);
const SERVER = { system: "sharded-server", network: { latency: "10ns", wakeLatency: "1ns" } };

async function run(fields) {
  const result = await simulate(sourceOf(fields), HERE);
  const { sentences } = summaryOf(result);
  return { variant: result.variants[0], first: sentences[0], text: sentences.join("\n") };
}

beforeAll(() => loadSystems([fileURLToPath(new URL("../faults/sharded-server.ts", import.meta.url))]));

property(
  "run, compare and sweep open with the service times of the variants",
  { millis: fc.uniqueArray(between(1, 9), { minLength: 2, maxLength: 4 }), replications: between(1, 3) },
  async ({ millis, ...rest }) => {
    const base = { ...SERVER, ...rest, settings: { workers: 99 }, workload: poisson(700, "job") };
    const [low, high] = [Math.min(...millis), Math.max(...millis)];
    expect((await run({ ...base, expect: ["job.p50 < 1s"] })).first).toMatch(
      /^job had a throughput of [67]\d\d\.\d \/s, a median of 1\.000 ms and a p99 of 1\.000 ms/,
    );
    const variants = millis.map((each) => ({ name: `v${each}`, set: { "settings.service": `${each}ms` } }));
    expect((await run({ ...base, variants })).first).toContain(
      `of job ranges from ${low}.000 ms in "v${low}" to ${high}.000 ms in "v${high}"`,
    );
    const grid = variants.flatMap(({ name, set }) =>
      [1, 2].map((far) => ({
        name: `${name}, far=${far}`,
        set: { ...set, "network.latency": `${far}00us` },
      })),
    );
    expect((await run({ ...base, replications: 1, variants: grid })).first).toMatch(
      new RegExp(`in "v${low}, far=1" to \\S+ ms in "v${high}, far=1"`),
    );
    // A lasting slowdown is the subject of such a study, and must not displace its answer.
    const slowed = { ...base, faults: [{ at: "0s", slowCpu: { of: "shards", factor: "3x" } }] };
    const options = { ...HERE, metric: "job.p50" };
    const compared = await compare(sourceOf({ ...slowed, variants }), {
      ...options,
      replicationsMin: 2,
      replicationsMax: 2,
    });
    expect(verdicts(compared)[0]).toMatch(
      millis[1] > millis[0] ? /^Job p50 is .* high/ : /^Job p50 is .* lower/,
    );
    const over = [`settings.service=${millis.map((each) => `${each}ms`)}`];
    const journal = join(mkdtempSync(join(tmpdir(), "windows-")), "journal.jsonl");
    const swept = await sweep(sourceOf(slowed), { ...options, over, seeds: 1, journal });
    expect(renderSweep(swept, questionOf(swept, "job.p50"), false).split("\n")[2]).toMatch(
      new RegExp(`^ +job p50 ranges from ${3 * low}\\.0+ ms at \\S+=${low}ms to ${3 * high}\\.0+ ms`),
    );
  },
);

property(
  "a delay of some looping clients is reported with the throughput that they lose",
  { clients: between(2, 4), by: between(110, 200), isPermanent: fc.boolean() },
  async ({ clients, by, isPermanent, seed }) => {
    const workload = Array.from({ length: clients }, (_, i) => ({
      ...users({ closedLoop: { clients: 1 } }, "job")[0],
      name: `w${i}`,
    }));
    const delay = { of: "shards", to: "client-w0", by: `${by}ms` };
    const faults = [{ at: "200ms", ...(!isPermanent && { for: "600ms" }), delay }];
    const { first } = await run({ ...SERVER, seed, settings: { workers: 9 }, workload, faults });
    expect(first).toContain(`throughput fell from ${clients}.000 k/s to ${clients - 1}.00`);
    expect(first).toContain(`to ${by + 1}.0 ms`);
  },
);

property(
  "a slow shard is reported with the fraction of the operations that it serves",
  { shards: between(3, 8), by: between(10, 30) },
  async ({ shards, by, seed }) => {
    const faults = [{ at: "200ms", for: "700ms", delay: { of: "shard-1", to: "clients", by: `${by}ms` } }];
    const { first } = await run({
      ...SERVER,
      seed,
      settings: { shards, workers: 9 },
      workload: poisson(2_000, "job"),
      faults,
    });
    const [, percent, millis] = /(\d+)% of the operations were slow, with a median of (\d+)/.exec(first);
    expect(Math.abs(percent - 100 / shards)).toBeLessThan(5);
    expect(Number(millis)).toBe(by + 1);
  },
);

property(
  "a fault is blamed only for the failures that it causes",
  { rejected: between(5, 30), millis: between(100, 300), perSecond: fc.constantFrom(1_000, 6_000) },
  async ({ rejected, millis, perSecond, seed }) => {
    const base = { ...SERVER, seed, workload: poisson(perSecond, "job") };
    const when = { at: "650ms", for: `${millis}ms` };
    const settings = { workers: 99, rejected, deadline: "20ms" };
    const lossy = await run({ ...base, settings, faults: [{ ...when, partition: "shard-1" }] });
    const blamed = Number(/Likely cause of the other ([\d,]+)/.exec(lossy.text)[1].replace(",", ""));
    expect(Math.abs(blamed / ((millis * perSecond) / 1_000) - 1)).toBeLessThan(0.35);
    const patient = { ...settings, deadline: "9s" };
    const paused = await run({ ...base, settings: patient, faults: [{ ...when, pause: "shard-1" }] });
    expect(paused.text).not.toContain("Likely cause");
  },
);

property(
  "a crashed client's requests are not waiting",
  { millis: between(250, 600) },
  async ({ millis, seed }) => {
    const faults = [{ at: "300ms", for: `${millis}ms`, crash: "client-users" }];
    const { variant, text } = await run({
      ...SERVER,
      seed,
      settings: { workers: 9 },
      workload: poisson(1_000, "job"),
      faults,
    });
    expect(Math.abs(variant.failures[0].unsent - millis)).toBeLessThan(100);
    expect(text).not.toContain("still waiting");
  },
);

property(
  "a thread that a fault saturates is named, although few clients wait for it",
  { node: between(1, 3), clients: between(5, 8), millis: between(100, 300), factor: between(150, 300) },
  async ({ node, clients, millis, factor, seed }) => {
    const { variant } = await run({
      seed,
      cluster: { engines: 2 },
      workload: users({ paced: { clients, interval: "5ms" } }, "append"),
      faults: [{ at: "300ms", for: `${millis}ms`, slowCpu: { of: `storage-${node}`, factor: `${factor}x` } }],
    });
    expect(variant.bottleneck).toMatch(new RegExp(`^storage-${node}/io was saturated`));
    expect(variant.windows[0].busiest.station).toBe(`storage-${node}/io`);
    expect(variant.windows[0].baseline.busiest.utilisation).toBeLessThan(0.2);
  },
);

property(
  "a slow disk is dismissed only if it is outside the quorum",
  { factor: between(30, 80) },
  async ({ factor, seed }) => {
    const slowed = (of) =>
      run({
        system: "raft",
        seed,
        workload: poisson(1_000, "append"),
        faults: [{ at: "90ms", disk: { of, slow: `${factor}x` } }],
      });
    const [one, all] = [await slowed("any follower"), await slowed(["node-1", "node-2", "node-3"])];
    expect(one.variant.bottleneck).toMatch(/^No bottleneck/);
    expect(one.text).not.toContain("rough estimate");
    expect(all.variant.bottleneck).toMatch(/^node-\d\/disk/);
  },
);

property(
  "appends recover at the view change that replaces a crashed node",
  { crash: fc.constantFrom("any backup", "engine-2"), clients: between(8, 16) },
  async ({ crash, clients, seed }) => {
    const { variant } = await run({
      seed,
      duration: "2s",
      cluster: { engines: 4, spareSequencers: 1, spareEngines: 1 },
      boki: { zookeeperSessionTimeout: "1s" },
      workload: users({ paced: { clients, interval: "12ms" } }, "append"),
      faults: [{ at: "200ms", crash }],
    });
    const { service, viewChanges } = variant.faults;
    expect(service[0].notRecovered).toBeUndefined();
    const [during, resumed] = variant.windows;
    expect([during.kind, resumed.kind]).toEqual(["during", "resumed"]);
    expect(Math.abs(resumed.periods[0].fromNanos - viewChanges[0].readyNanos)).toBeLessThan(50e6);
    expect(200e6 + service[0].recoveryNanos).toBeLessThan(viewChanges[0].readyNanos + 100e6);
  },
);

property(
  "a lasting slowdown of one of a loop's operations is no outage of the others",
  { clients: between(2, 5), reads: between(20, 80), millis: between(3, 10) },
  async ({ clients, reads, millis, seed }) => {
    const { variant, first } = await run({
      seed,
      cluster: { engines: 2 },
      workload: [
        {
          name: "users",
          arrival: { closedLoop: { clients } },
          mix: { append: 100 - reads, readPrev: reads },
        },
      ],
      faults: [{ at: "300ms", delay: { of: "sequencers", to: "engines", by: `${millis}ms` } }],
    });
    expect(first).toMatch(/^append stayed slower .* throughput fell .* median rose/);
    expect(variant.faults.service.filter(({ availability }) => availability < 1)).toEqual([]);
    expect(worstCaveat(assess([healthOf(variant)]), false)).toBeUndefined();
  },
);
