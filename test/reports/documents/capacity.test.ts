import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import type { CapacityLimit } from "../../../experiments/capacity/limit.ts";
import { throughputLatency } from "../../../reports/charts/throughput-latency.ts";
import { renderCapacity } from "../../../reports/documents/studies/capacity.ts";
import { limitSentences } from "../../../reports/documents/studies/capacity-limit.ts";
import { writeCapacity } from "../../../reports/documents/studies/capacity-page.ts";
import { capacityOf, capacityVariant } from "../questions-fixture.ts";
import { expectWellFormed } from "../well-formed.ts";

describe("the report of a capacity search", () => {
  test("is written as JSON, a page and charts", async () => {
    const directory = mkdtempSync(join(tmpdir(), "bokisim-capacity-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const result = capacityOf(
      capacityVariant("A", 2_000, ["request", "part"]),
      capacityVariant("B", 1_500, ["request", "part"]),
    );
    const page = readFileSync(await writeCapacity(result, directory), "utf8");
    expect(page).toContain("&lt;two&gt; systems");
    expect(page).toMatch(/<td[^>]*>0\.75x/);
    expect(JSON.parse(readFileSync(join(directory, "capacity.json"), "utf8"))).toEqual(result);
    expect(readdirSync(join(directory, "charts")).sort()).toEqual([
      "capacity.svg",
      "throughput-latency-part.svg",
      "throughput-latency.svg",
    ]);
    const svg = readFileSync(join(directory, "charts", "throughput-latency.svg"), "utf8");
    expectWellFormed(svg);
    for (const words of ["Latency by load", ">A<", ">B<", "p99&lt;20ms", "2.00 k/s for A", "1.50 k/s for B"])
      expect(svg).toContain(words);
  });

  test("has one curve per operation if there is no total of requests", () => {
    const charts = throughputLatency(capacityOf(capacityVariant("A", 2_000, ["append", "readPrev"])));
    expect(charts.map(({ name }) => name)).toEqual([
      "throughput-latency-append",
      "throughput-latency-readPrev",
    ]);
    expect(charts[1]!.rows).toHaveLength(6);
  });

  const limit: CapacityLimit = {
    perSecond: 2_100,
    full: { station: "client-w/main", role: "client", kind: "threads", servers: 2, utilisation: 0.99 },
    next: null,
    bottleneck: "Function workers limit the load.",
    broken: [{ expression: "answered", operation: null, value: 0.9 }],
    lifted: [],
  };

  test.each([
    ["a saturated load generator", limit, "is the load generator"],
    ["unanswered calls", limit, "At 2.100 k/s, only 90.0% of the calls"],
    [
      "a condition, by its operation",
      { ...limit, broken: [{ expression: "p99<2ms", operation: "append", value: 3e6 }] },
      "p99<2ms fails for append (3.000 ms)",
    ],
    [
      "settings that do not help",
      { ...limit, lifted: [{ path: "a.b", from: 1, to: 2, perSecond: 2_500, held: false }] },
      "a.b=2 is not enough to sustain 2.500 k/s",
    ],
    [
      "a second station that is as busy",
      {
        ...limit,
        full: { ...limit.full!, role: "engine" },
        next: { ...limit.full!, station: "cache/nic-out" },
      },
      "and cache/nic-out is 99% busy too.",
    ],
    ["workers if no station is saturated", { ...limit, full: null }, "Function workers limit the load."],
  ])("names %s", (_, found, words) => {
    expect(limitSentences(found).join(" ")).toContain(words);
  });

  test("attributes the failing load to one seed if there are several", () => {
    expect(limitSentences(limit, 3).join(" ")).toContain("With one seed, at 2.100 k/s, only");
  });

  test("shows the measured values if even the lowest load fails", () => {
    const probes = [{ perSecond: 10, held: false, measured: [{ expression: "p99<2ms", value: 3e6 }] }];
    const never = {
      ...capacityVariant("A", 1, []),
      perSecond: null,
      searches: [{ seed: 1, kind: "never", perSecond: null, probes }] as const,
    };
    expect(renderCapacity(capacityOf(never), false)).toContain(
      "even at 10.00 /s with seed 1 (p99<2ms: 3.000 ms)",
    );
  });

  test("has no bar or curve for a variant without a capacity", () => {
    expect(
      throughputLatency(capacityOf({ ...capacityVariant("A", 1, []), perSecond: null, curve: [] })),
    ).toEqual([]);
  });
});
