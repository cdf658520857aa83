/** Tests how faults appear in the terminal, on the page and in charts. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { comparisonCharts, variantCharts } from "../../../reports/charts/all.ts";
import { faultsOfVariants, merged } from "../../../reports/charts/common/fault-lanes.ts";
import { comparedCostsTable } from "../../../reports/documents/faults/cost-tables.ts";
import { faultSentences } from "../../../reports/documents/faults/fault-summary.ts";
import { faultTables } from "../../../reports/documents/faults/faults.ts";
import { windowTables } from "../../../reports/documents/run/window-tables.ts";
import { renderHtml } from "../../../reports/render/html.ts";
import { chartSvg } from "../../../reports/render/svg.ts";
import { renderTable } from "../../../reports/render/table.ts";
import type { Table } from "../../../reports/render/table-description.ts";
import { comparedFaultsResult, faults, faultsResult, stretch } from "../faults-fixture.ts";
import { quickstartResult } from "../fixture.ts";
import { expectWellFormed } from "../well-formed.ts";

const tableOf = (result: ReturnType<typeof faultsResult>) =>
  renderTable(result, { colour: false, details: true }).split("\n");

test.each([
  [105, "append was unavailable for 100.0 ms"],
  [200, "trim was unavailable for 200.0 ms"],
])(
  "a rare operation with an outage of %d ms is listed first only if it was affected more than others",
  (millis, said) => {
    const [period] = faults.periods;
    const stopped = (operation: string, perSecond: number, nanos: number) => ({
      ...period!.operations[0]!,
      operation,
      before: stretch(2e9, 3e9, perSecond),
      outageNanos: nanos,
      recovery: { kind: "recovered", nanos } as const,
    });
    const operations = [stopped("trim", 200, millis * 1e6), stopped("append", 46_000, 100e6)];
    expect(faultSentences({ ...faults, periods: [{ ...period!, operations }] }, 1e9)[0]).toContain(said);
  },
);

describe("the terminal", () => {
  const lines = tableOf(faultsResult());
  /** Returns the cells of the first line with the given prefix after the line that starts with the title. */
  const cells = (title: RegExp, row: string): string[] => {
    const from = lines.findIndex((line) => title.test(line.trim()));
    const line = lines.slice(from).find((each) => each.trim().startsWith(row));
    return line?.trim().split(/ {2,}/) ?? [];
  };

  test("shows each fault's time, target and recovery", () => {
    expect(cells(/^fault .* target/, "crash primary")).toEqual([
      "crash primary",
      "sequencer-1",
      "3 s",
      "to the end",
      "2.030 s (append)",
    ]);
    expect(cells(/^fault .* target/, "loss 1%")).toEqual([
      "loss 1% storages",
      "3 storages",
      "6 s",
      "500 ms",
      "not affected",
    ]);
    expect(cells(/^fault .* target/, "pause any")).toEqual([
      "pause any storage",
      "3 storages",
      "24 times",
      "32.50 ms on average",
      "–",
    ]);
    expect(cells(/^fault .* target/, "reconfiguration")).toEqual([
      "reconfiguration",
      "8 s",
      "instant",
      "not recovered (append)",
    ]);
  });

  test("starts with the operations that each fault affected, how badly and for how long", () => {
    const html = renderHtml(faultsResult()).replaceAll("&quot;", '"');
    const said = lines.join(" ").replaceAll(/ +/g, " ");
    for (const sentence of [
      "crash primary (from 3 s to the end): append recovered after 2.030 s.",
      "loss 1% storages (at 6 s, for 500 ms): no effect on append. The effect on readNext is unknown.",
      "1 more fault is in the table.",
    ]) {
      expect(said).toContain(sentence);
      expect(html).toContain(sentence);
    }
    expect(said.indexOf("crash primary (")).toBeLessThan(said.indexOf("affected"));
    expect(said.indexOf("affected")).toBeLessThan(said.lastIndexOf("throughput"));
    expect(html.indexOf("Impact of each fault")).toBeLessThan(html.indexOf("<h3>Operations"));
    expect(cells(/^fault .* affected/, "crash primary").slice(0, 4)).toEqual([
      "crash primary",
      "append",
      "–",
      "2.030 s",
    ]);
    expect(cells(/^fault .* affected/, "reconfiguration")[3]).toBe("not recovered");
  });

  test("reports an outage once, with its recovery time and the operations that it spared", () => {
    const [period] = faults.periods;
    const [impact] = period!.operations;
    const slow = { nanos: 5e8, share: 0.3, p50Nanos: 1e6, p99Nanos: 95e6, maxNanos: 1e8 };
    const recovery = { kind: "recovered" as const, nanos: 0 };
    const felt = { ...impact!, recovery, outageNanos: 58e6, slow };
    const rare = { ...impact!, operation: "readPrev", recovery, outageNanos: 0, slow: null };
    const spared = { ...rare, operation: "readNext", during: impact!.before! };
    const slowed = {
      ...period!,
      fault: "slow CPU storage-2",
      untilNanos: 3.5e9,
      operations: [felt, rare, spared],
    };
    const table = tableOf(faultsResult({ periods: [slowed], viewChanges: [] }))
      .join(" ")
      .replaceAll(/ +/g, " ");
    expect(table.match(/append was unavailable for 58.00 ms/g)).toHaveLength(1);
    expect(table).toContain("slow CPU storage-2 (at 3 s, for 500 ms): Not affected: readPrev, readNext.");
    expect(table).toContain("slow CPU storage-2 append 58.00 ms 500.0 ms");
  });

  test("includes operations that completed after the fault in its p99", () => {
    const [period] = faults.periods;
    const [impact] = period!.operations;
    const latencies = { during: { p50Nanos: 1e6, p99Nanos: 61e6, maxNanos: 61e6 }, after: null };
    const held = { ...impact!, outageNanos: 60e6, slow: null, latencies };
    const table = tableOf(faultsResult({ periods: [{ ...period!, operations: [held] }], viewChanges: [] }));
    expect(table.join(" ").replaceAll(/ +/g, " ")).toContain(
      "crash primary 0 /s – 1.000 ms 61.00 ms 61.00 ms",
    );
  });

  test("shows throughput and tail latency before, during and after", () => {
    const result = faultsResult({ periods: faults.periods.slice(0, 1) });
    const [{ rows }] = windowTables(result.variants[0]!);
    expect(rows.map(([window, throughput, , , p99]) => [window, throughput, p99])).toEqual([
      ["without the fault", "46.00 k/s", "2.400 ms"],
      ["crash primary", "0 /s", "–"],
      ["after", "45.00 k/s", "2.400 ms"],
    ]);
    expect(tableOf(result).join()).toMatch(/append +throughput +failures +p50 +p99 +max +busiest/);
  });

  test("shows the phases of a view change, including one that never finished", () => {
    expect(cells(/^view /, "view 0 to 1").slice(0, 2)).toEqual(["view 0 to 1", "crash primary"]);
    expect(cells(/^view /, "view 0 to 1")[2]).toMatch(/^2\.001 s ±/);
    expect(cells(/^view /, "view 0 to 1")[3]).toMatch(/^6\.000 ms ±/);
    expect(cells(/^view /, "view 0 to 1")[4]).toMatch(/^7\.000 ms ±/);
    expect(cells(/^view /, "view 1 to 2").slice(-2)).toEqual(["never", "never"]);
  });

  test("stays within its width with any names", () => {
    const long = faults.periods.map((period) => ({
      ...period,
      fault: `partition ${"storage-1, ".repeat(9)}`,
    }));
    for (const line of [...lines, ...tableOf(faultsResult({ periods: long }))]) {
      expect(line.length, line).toBeLessThanOrEqual(112);
    }
  });

  test("does not mention faults if there were none", () => {
    expect(tableOf(quickstartResult()).join("\n")).not.toMatch(/outage|struck|detection/);
  });
});

test("the page has the same tables", () => {
  const html = renderHtml(faultsResult());
  for (const title of ["Faults", "Windows of append", "Reconfigurations"]) {
    expect(html).toContain(`<h3>${title}</h3>`);
  }
  expect(html).toContain("2.030 s (append)");
  expect(renderHtml(quickstartResult())).not.toContain("<h3>Faults</h3>");
});

describe("charts", () => {
  const charts = variantCharts(faultsResult(), faultsResult().variants[0]!);
  const named = (name: string) => charts.find((chart) => chart.name === name)!;

  test("over time have one lane per fault and one for view changes", async () => {
    for (const name of ["throughput", "latency"]) {
      const svg = await chartSvg(named(name));
      expectWellFormed(svg);
      for (const lane of [
        "crash primary",
        "loss 1% storages",
        "pause any storage (12 times)",
        "view changes (2 times)",
      ]) {
        expect(svg).toContain(`>${lane}<`);
      }
    }
  });

  test("combine the remaining faults in the last lane", async () => {
    const many = Array.from({ length: 9 }, (_, i) => ({ ...faults.periods[0]!, fault: `fault ${i}` }));
    const result = faultsResult({ periods: many });
    const throughput = variantCharts(result, result.variants[0]!).find(({ name }) => name === "throughput")!;
    const svg = await chartSvg(throughput);
    expect(svg).toContain(">fault 4<");
    expect(svg).not.toContain(">fault 5<");
    expect(svg).toContain(">4 more faults (4 times)<");
  });

  test("compare each operation with its baseline in a separate panel", async () => {
    const { rows, ...chart } = named("before-after-2");
    expectWellFormed(await chartSvg({ rows, ...chart }));
    expect(chart.title).toBe("Before, during and after crash primary");
    const told = rows.map(({ operation, measure, periodName, times, text }) => ({
      operation,
      measure,
      periodName,
      times,
      text,
    }));
    const append = { operation: "append", measure: "throughput" };
    expect(told.filter((row) => row.operation === "append" && row.measure === "throughput")).toEqual([
      { ...append, periodName: "before", times: "1x", text: "46.00 k/s" },
      { ...append, periodName: "during", times: "0x", text: "0 /s" },
      { ...append, periodName: "after", times: "0.978x", text: "45.00 k/s" },
    ]);
    // No operation completed, so there is no latency.
    expect(told.filter((row) => row.measure === "p99").map((row) => row.periodName)).toEqual([
      "before",
      "after",
      "before",
      "after",
    ]);
    expect(charts.filter(({ name }) => name.startsWith("before-after"))).toHaveLength(4);
  });

  test("count operations delayed by a fault as during it, as the table does", async () => {
    const all = (nanos: number) => ({ p50Nanos: nanos, p99Nanos: nanos, maxNanos: nanos });
    const period = faults.periods[0]!;
    const latencies = { during: all(240_000_000), after: all(1_200_000) };
    const periods = [{ ...period, operations: [{ ...period.operations[0]!, latencies }] }];
    const result = faultsResult({ periods });
    const chart = variantCharts(result, result.variants[0]!).find(({ name }) => name === "before-after-1")!;
    const tails = chart.rows.filter(({ measure }) => measure === "p99");
    expect(tails.map(({ times }) => times)).toEqual(["1x", "100x", "0.5x"]);
    expect(chart.description).toContain("in flight");
    expect((await chartSvg(chart)).match(/>\d+x</g)?.at(-1)).toBe(">100x<");
    expect(windowTables(result.variants[0]!)[0]!.rows.map((row) => row[4])).toEqual(
      tails.map(({ text }) => text),
    );
  });

  test("note that an earlier version's result groups latencies by completion time", () => {
    expect(named("before-after-2").description).toContain("by completion time");
  });

  test("omit operations without a baseline", () => {
    const periods = faults.periods.map((period) => ({
      ...period,
      operations: period.operations.map((each) => ({ ...each, before: null })),
    }));
    const result = faultsResult({ periods });
    const names = variantCharts(result, result.variants[0]!).map(({ name }) => name);
    expect(names.filter((name) => name.startsWith("before-after"))).toEqual([]);
  });

  test("show a close-up of a fault, with the phases of the outage", async () => {
    for (const name of ["fault-1-latency", "fault-1-throughput"]) {
      expectWellFormed(await chartSvg(named(name)));
      expect(named(name).description).toContain(
        "view 0: detection 2.000 s, seal 6.000 ms, next view 7.000 ms.",
      );
    }
  });

  test("show the phases of a reconfiguration, and label those that never finished", async () => {
    const svg = await chartSvg(named("view-changes"));
    expectWellFormed(svg);
    for (const text of ["view 0 to 1, crash primary", "detection", "2.001 s", "next view never finished"]) {
      expect(svg).toContain(`>${text}<`);
    }
  });

  test("compare the phases of several variants", async () => {
    const compared = comparisonCharts(comparedFaultsResult()).find(
      ({ name }) => name === "compare-view-changes",
    )!;
    const svg = await chartSvg(compared);
    for (const variant of ["one", "two"]) expect(svg).toContain(`>${variant}: view 0 to 1, crash primary<`);
  });

  test("compare the throughput of variants over time", async () => {
    const compared = comparisonCharts(comparedFaultsResult()).find(
      ({ name }) => name === "compare-throughput-over-time",
    )!;
    const svg = await chartSvg(compared);
    expectWellFormed(svg);
    for (const text of ["one", "two", "crash primary"]) expect(svg).toContain(`>${text}<`);
  });

  test("are unchanged if there are no faults", () => {
    const result = quickstartResult();
    const names = variantCharts(result, result.variants[0]!).map(({ name }) => name);
    expect(names.filter((name) => /fault|view/.test(name))).toEqual([]);
  });
});

test("merged spans do not overlap and cover the input", () => {
  const span = fc
    .tuple(fc.nat(100), fc.nat(20))
    .map(([fromNanos, length]) => ({ fromNanos, untilNanos: fromNanos + length }));
  fc.assert(
    fc.property(fc.array(span, { maxLength: 12 }), (spans) => {
      const result = merged(spans);
      for (const [i, each] of result.entries()) {
        if (i > 0) expect(each.fromNanos).toBeGreaterThan(result[i - 1]!.untilNanos);
      }
      for (let at = 0; at <= 120; at++) {
        const covers = (each: { fromNanos: number; untilNanos: number }) =>
          each.fromNanos <= at && at <= each.untilNanos;
        expect(result.some(covers)).toBe(spans.some(covers));
      }
    }),
  );
});

test("faults that differ between variants are labelled with their variant", () => {
  const [first] = faultsResult().variants;
  const other = {
    ...first!.faults!,
    periods: first!.faults!.periods.map((period) => ({ ...period, fault: "crash engine-3" })),
  };
  const named = (variants: Parameters<typeof faultsOfVariants>[0]) => [
    ...new Set(faultsOfVariants(variants).periods.map(({ fault }) => fault)),
  ];
  const same = named([first!, { ...first!, variant: "B" }]);
  expect(same).toContain("crash primary");
  expect(named([first!, { variant: "B", faults: other }])).toEqual([
    ...same.map((fault) => `${fault} (${first!.variant})`),
    "crash engine-3 (B)",
  ]);
});

describe("view changes", () => {
  const [change] = faults.viewChanges;
  const withChanges = (...viewChanges: (typeof faults.viewChanges)[number][]) => ({ ...faults, viewChanges });
  const headersOf = (tables: readonly Table[]) => JSON.stringify(tables.flatMap(({ columns }) => columns));

  test("of one fault are described one by one, not averaged", () => {
    const first = { ...change!, frozenNanos: 5e9, sealedNanos: 5.002e9, firstAppendNanos: 5.003e9 };
    const second = { ...first, viewId: 1, frozenNanos: 6e9, sealedNanos: 6.008e9, firstAppendNanos: 6.009e9 };
    const text = faultSentences(withChanges(first, second), 1e9).join(" ");
    expect(text.match(/seal [\d.]+ ms/g)).toEqual(["seal 2.000 ms", "seal 8.000 ms"]);
  });

  test.each(["request", "rejoin"] as const)("triggered by a %s have no detection time", (trigger) => {
    const planned = withChanges({ ...change!, trigger });
    expect(headersOf(faultTables(withChanges(change!)))).toContain("detection");
    expect(headersOf(faultTables(planned))).not.toContain("detection");
    expect(faultSentences(planned, 1e9).join()).not.toContain("detection");
  });

  test("have no columns where there are none", () => {
    const result = comparedFaultsResult();
    const variants = result.variants.map((each) => ({ ...each, faults: withChanges() }));
    expect(headersOf([comparedCostsTable(result)])).toContain("seal");
    expect(headersOf([comparedCostsTable({ ...result, variants })])).not.toMatch(/detection|seal|next view/);
  });
});

test("the table of windows has the mean p99 and the highest maximum of the replications", () => {
  const [period] = faults.periods;
  const periods = [1e6, 1.1e6, 3.9e6].map((nanos, replication) => {
    const impact = period!.operations[0]!;
    const before = { ...impact.before!, p99Nanos: nanos, maxNanos: nanos };
    return { ...period!, replication, operations: [{ ...impact, before }] };
  });
  const [{ rows }] = windowTables(faultsResult({ periods }).variants[0]!);
  expect(rows[0]!.slice(4, 6)).toEqual(["2.000 ms", "3.900 ms"]);
});
