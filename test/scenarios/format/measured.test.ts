/** Which measurements a variant gets from `measured` and `measuredFile`, and the errors for bad ones. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { settingsAlone } from "../../../scenarios/format/variants.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const WRITERS = "{ name: writers, arrival: { poisson: { rate: 1k/s } }, mix: { append: 100% } }";
const BASE = `name: m\nduration: 1s\nworkload:\n  - ${WRITERS}\n`;

const load = (text: string, csv = "", set: string[] = []) =>
  loadAny(text, "m.yaml", { set, applications: { "m.csv": csv } });

const valuesOf = ({ measurements, measuredValues = [] }) =>
  Object.fromEntries(
    [...measurements, ...measuredValues].map((each) => [each.metric, each.nanos ?? each.value]),
  );

const errorOf = (text: string, csv = "") => {
  try {
    load(text, csv);
  } catch (error) {
    return (error as Error).message;
  }
  return "no error";
};

const METRICS = [
  { written: "append.p50", metric: "p50", unit: "us", size: 1e3 },
  { written: "append.p99.9", metric: "p999", unit: " ms", size: 1e6 },
  { written: "append.max", metric: "max", unit: "ms", size: 1e6 },
  { written: "append.throughput", metric: "throughput", unit: "k/s", size: 1e3 },
  { written: "append.failed", metric: "failed", unit: "", size: 1 },
];
const LOADS = [
  { written: "" },
  { written: "1k/s", rate: 1000 },
  { written: "2500/s", rate: 2500 },
  { written: "2.75k/s", rate: 2750 },
  { written: "1250/s", rate: 1250 },
  { written: "8.0", clients: 8 },
  { written: "1000", clients: 1000 },
];
// "A" is a prefix of "AB", and must not take its rows.
const VARIANTS = [
  { name: "A", extraRate: 0, clients: 0, second: "" },
  { name: "AB", extraRate: 250, clients: 0, second: "paced: { clients: 2, interval: 8ms }" },
  { name: "C, large", extraRate: 0, clients: 8, second: "closedLoop: { clients: 8 }" },
];
const GRID = `${BASE}measuredFile: m.csv
variants:
${VARIANTS.map(({ name, second }) => `  - { name: "${name}", set: { workload: [${WRITERS}${second && `, { name: more, arrival: { ${second} }, mix: { append: 100% } }`}] } }`).join("\n")}
sweep: { path: workload.writers.arrival.poisson.rate, values: [1k/s, 2500/s] }
`;

test("each variant gets the last row of each metric that fits its name and load, however the file was saved", () => {
  const row = fc.record({
    variant: fc.constantFrom("", ...VARIANTS.map(({ name }) => name)),
    load: fc.constantFrom(...LOADS),
    metric: fc.constantFrom(...METRICS),
    value: fc.integer({ min: 1, max: 999 }),
  });
  const layout = fc.record({
    separator: fc.constantFrom(",", ";", "\t"),
    newline: fc.constantFrom("\n", "\r\n", "\r"),
    columns: fc.shuffledSubarray(["variant", "load", "metric", "value", "note"], { minLength: 5 }),
    quotesAll: fc.boolean(),
    isCapitalised: fc.boolean(),
    preamble: fc.constantFrom([], ["# metric; 3 runs, medians | by us", ""], ["sep=;", "Staging, March"]),
    ending: fc.constantFrom([], [""], ["", ""]),
  });
  const rows = fc.uniqueArray(row, {
    minLength: 1,
    maxLength: 25,
    size: "max",
    selector: (each) => `${each.variant} ${each.load.written} ${each.metric.metric}`,
  });
  let matched = 0;
  fc.assert(
    fc.property(
      rows,
      layout,
      (given, { separator, newline, columns, quotesAll, isCapitalised, preamble, ending }) => {
        const line = (cells: string[]) =>
          cells.map((cell) => (quotesAll || cell.includes(separator) ? `"${cell}"` : cell)).join(separator);
        const body = given.map(({ variant, load, metric, value }) => {
          const cells = {
            variant,
            load: load.written,
            metric: metric.written,
            value: value + metric.unit,
            note: "a, b; c",
          };
          return line(columns.map((column) => cells[column]));
        });
        const header = line(columns.map((column) => (isCapitalised ? column.toUpperCase() : column)));
        const { variants } = load(GRID, [...preamble, header, ...body, ...ending].join(newline));
        const expected = VARIANTS.flatMap(({ name, extraRate, clients }) =>
          [1000, 2500].map((rate) => {
            const values = {};
            for (const { variant, load, metric, value } of given) {
              const fitsLoad =
                load.written === "" || load.rate === rate + extraRate || load.clients === clients;
              if (fitsLoad && (variant === "" || variant === name))
                values[metric.metric] = value * metric.size;
            }
            return values;
          }),
        );
        matched += expected.flatMap(Object.keys).length;
        expect(variants.map(({ scenario }) => valuesOf(scenario))).toEqual(expected);
        // `compare`, `sweep` and `capacity` run a variant from its settings.
        const place = given.length % variants.length;
        const alone = load(GRID, [header, ...body].join(newline), settingsAlone(variants[place]));
        expect(valuesOf(alone)).toEqual(expected[place]);
      },
    ),
    { numRuns: 60 },
  );
  expect(matched).toBeGreaterThan(300);
});

test("`measured` has values by load, and overrides the file", () => {
  const text = `${BASE}measuredFile: m.csv\nmeasured: { append.p50: { 1k/s: 1ms, 2k/s: 2ms }, append.success: 99.5% }`;
  const csv = "metric,value\nappend.p50,7ms\nappend.p99,9ms\n";
  const at = (rate: string) => valuesOf(load(text, csv, [`workload.writers.arrival.poisson.rate=${rate}`]));
  expect(at("2000/s")).toEqual({ p50: 2e6, p99: 9e6, success: 0.995 });
  expect(at("3k/s").p50).toBe(7e6);
});

test("`measuredVariant` selects the rows of one name, without a warning about the others", () => {
  const csv = "variant,metric,value\nstaging,append.p50,1ms\nproduction,append.p50,2ms\n";
  const scenario = load(`${BASE}measuredFile: m.csv\nmeasuredVariant: staging`, csv);
  expect([valuesOf(scenario), scenario.remarks]).toEqual([{ p50: 1e6 }, undefined]);
});

describe("errors", () => {
  test.each([
    [
      "{ append.throughput: 2ms }",
      'measured.append.throughput: found "2ms", which has the unknown unit "ms"',
    ],
    ["{ append.p50: 0ms }", "must be more than 0"],
    ["{ append.p50: 2 }", "unit"],
    ["{ append.p50: [1ms] }", "a mapping from loads to values"],
    ["{ append.p50: { fast: 1ms } }", "is neither a rate"],
    ["{ append.p50: { 1k/s: { a: 1ms } } }", "is not a time"],
    ["{ append.troughput: 2k/s }", 'did you mean "throughput"'],
    ["{ apend.throughput: 2k/s }", 'there is no operation "apend"'],
    ["{ throughput: 2k/s }", "such as append.throughput"],
    ["{ append.success: 0.9 }", "is not a percentage"],
    ["{ outage: 1s }", "the scenario has no faults"],
    ["{ cpuUse: 50% }", "only a scenario with an application"],
    ["{ instances.coldStarts: 1% }", "no function with instance settings"],
  ])("measured: %s", (measured, message) => {
    expect(errorOf(`${BASE}measured: ${measured}`)).toContain(message);
  });

  test.each([
    ["", 'm.csv has no column "metric"'],
    ["metric,latency\nappend.p50,1ms", 'has no column "value"'],
    ["metric,value\n", "has no values"],
    ["loads,metric,value\n1k/s,append.p50,1ms", 'has the column "loads"; did you mean "load"'],
    [
      "rate,metric,value\n1k/s,append.p50,1ms\n2k/s,append.p50,2ms",
      "m.csv:3: line 2 already has this measurement",
    ],
    ["load (rps),metric,value\n1000,append.p50,1ms", 'has the column "load (rps)"; did you mean "load"'],
    ['metric,value,note,load\nappend.p50,1ms,"warm" cache,2k/s', "has a stray quote in line 2"],
    ["metric,value\nappend.p50,1,5ms", "more cells than columns in line 2"],
    ['metric,value,note\nappend.p50,1ms,"two\nlines"\n\nappend.p99,3,', "m.csv:5: value: found"],
    ["load,metric,value\n#N/A,append.p50,1ms", 'm.csv:2: load: found "#N/A"'],
    ["load,metric,value\n1.5,append.p50,1ms", "m.csv:2: load: found"],
    ["metric,value,from,until\nappend.p50,1ms,1s,", "m.csv:2: until: found"],
    ["metric,value,from,until\nappend.p50,1ms,2s,1s", "must be later than `from`"],
    ["metric,value,from,until\nappend.p90,1ms,0s,1s", "can have a period"],
    [`metric,value\n${"append.p50,1\n".repeat(9)}`, "and 6 more"],
  ])("a file with %j", (csv, message) => {
    expect(errorOf(`${BASE}measuredFile: m.csv`, csv)).toContain(message);
  });

  test("a missing file", () => {
    expect(errorOf(`${BASE}measuredFile: absent.csv`)).toMatch(/measuredFile: .*there is no such file/);
  });
});

describe("warnings", () => {
  const remarks = (text: string, csv = "", set: string[] = []) => {
    const scenario = load(text, csv, set);
    return (scenario.variants[0]?.scenario ?? scenario).remarks?.map(({ message }) => message) ?? [];
  };

  test("name a variant that the scenario lacks", () => {
    expect(remarks(GRID, "variant,metric,value\nA,append.p50,1ms\nD,append.p50,1ms")).toEqual([
      expect.stringContaining('the variant "D", which the scenario does not have'),
    ]);
  });

  test("say that no value is for the scenario's load, unless the command line set that load", () => {
    const text = `${BASE}measured: { append.p50: { 2k/s: 1ms } }`;
    expect(remarks(text)).toEqual([expect.stringContaining("no value for the scenario's own load")]);
    expect(remarks(text, "", ["workload.writers.arrival.poisson.rate=3k/s"])).toEqual([]);
  });

  const FILE = `${BASE}measuredFile: m.csv\n`;

  test.each([
    ["load,metric,value\n1k/s,append.p50,1ms\n1000,append.p90,2ms", "closed-loop clients"],
    ["rate,metric,value\n5k/s,append.p50,1ms", 'name it "load"'],
    ['metric,value,note\nappend.p50,1ms,"warm" cache\nappend.p90,2ms,', "stray quote in line 2"],
    ['metric,value,note\nappend.p50,1ms,"\nappend.p90,2ms,"', "line 3 was read as part of a cell"],
    ["append.p90,2ms\nmetric,value\nappend.p50,1ms", "above its header, in line 1"],
    ["run,metric,value\n#1,append.p90,2ms\n2,append.p50,1ms", "start with #, in line 2"],
    ["metric,value,value\nappend.p50,1ms,2ms", 'a second column "value"'],
  ])("report what %j loses", (csv, message) => {
    expect(remarks(FILE, csv)).toEqual([expect.stringContaining(message)]);
  });

  test("about a file's text do not depend on the overrides", () => {
    const csv = "rate,metric,value\n5k/s,append.p50,1ms";
    expect(remarks(FILE, csv, ["workload.writers.arrival.poisson.rate=3k/s"])).toHaveLength(1);
  });

  test("name a column that holds conditions, and no column of notes", () => {
    const column = (meant: string | undefined, titles: string[], cells: string[]) =>
      fc.record({
        meant: fc.constant(meant),
        title: fc.constantFrom(...titles),
        cells: fc.array(fc.constantFrom(...cells), { minLength: 2, maxLength: 2 }),
      });
    const columns = fc.oneof(
      column("load", ["rate", "x", "Offered", "laod", "traffic", ""], ["5k/s", "200/s", "60/min", "300 rps"]),
      column(
        "load",
        ["RPS", "clients", "target_qps", "Load level", "rate (req/s)", "laod"],
        ["64", "1.5k", "2000"],
      ),
      column("variant", ["varient", "variant name", "Variant_ID"], ["A", "staging"]),
      column("from", ["start", "from time", "form"], ["1s", "250ms"]),
      column("until", ["end", "to"], ["2s", "30"]),
      column(
        undefined,
        ["loadgen", "load generator", "loader", "from_host", "until fixed", "rate"],
        ["wrk2", "k6", "n/a"],
      ),
      column(undefined, ["run", "samples", "slide", "loadavg", "stddev", "iterate"], ["3", "0.7", "2ms"]),
    );
    const property = fc.property(columns, fc.boolean(), ({ meant, title, cells }, isFirst) => {
      const rows = [
        ["metric,value", title],
        ["append.p50,1ms", cells[0]],
        ["append.p90,2ms", cells[1]],
      ];
      const csv = rows.map((row) => (isFirst ? row.toReversed() : row).join(",")).join("\n");
      expect(remarks(FILE, csv)).toEqual(meant ? [expect.stringContaining(`name it "${meant}"`)] : []);
    });
    fc.assert(property, { seed: 113, numRuns: 200 });
  });

  test("name a misspelling of `measuredVariant`, and no other variant", () => {
    const edits = {
      upper: (name: string) => name.toUpperCase(),
      spacing: (name: string) => `${name.slice(0, 3)} ${name.slice(3)}`,
      period: (name: string) => `${name}.`,
      dropped: (name: string) => name.slice(0, 2) + name.slice(3),
      doubled: (name: string) => name.slice(0, 3) + name.slice(2),
      swapped: (name: string) => name[0]! + name[2] + name[1] + name.slice(3),
    };
    const families = [
      ["Staging", "Production", "Staging 2"],
      ["staging-eu", "staging-us", "staging"],
      ["cluster10", "cluster11", "cluster100"],
      ["region_a", "region_b", "region_a+"],
    ];
    const names = fc.constantFrom(...families).chain((all) => fc.shuffledSubarray(all, { minLength: 3 }));
    const property = fc.property(names, fc.option(fc.constantFrom(...Object.values(edits))), (all, edit) => {
      const typo = edit?.(all[0]!);
      const rows = [...all, ...(typo ? [typo] : [])].map((name) => `${name},append.p50,1ms`);
      const found = remarks(
        `${FILE}measuredVariant: ${all[0]}`,
        ["variant,metric,value", ...rows].join("\n"),
      );
      expect(found).toEqual(
        typo ? [expect.stringMatching(`variant "${typo.replace("+", "\\+")}", .*did you mean`)] : [],
      );
    });
    fc.assert(property, { seed: 113, numRuns: 120 });
  });

  test("say that `measuredVariant` selects no row", () => {
    const csv = "variant,metric,value\n,append.p50,1ms\nproduction,append.p90,2ms";
    expect(remarks(`${FILE}measuredVariant: prod`, csv)).toEqual([
      expect.stringContaining("it has: production"),
    ]);
  });

  test("name a load of the wrong kind, unless some variant has that kind", () => {
    const closed = "{ name: writers, arrival: { closedLoop: { clients: 8 } }, mix: { append: 100% } }";
    const csv = "load,metric,value\n,append.p50,1ms\n16,append.p90,2ms\n2k/s,append.p99,3ms";
    expect(remarks(FILE, csv)).toEqual([expect.stringContaining("the load 16,")]);
    expect(remarks(FILE.replace(WRITERS, closed), csv)).toEqual([
      expect.stringContaining("no constant open-loop rate"),
    ]);
    expect(
      remarks(`${FILE}variants: [{ name: a }, { name: b, set: { workload: [${closed}] } }]`, csv),
    ).toEqual([]);
  });

  test("accept a clockError whose measurements are for another load", () => {
    const text = `${BASE}measured: { append.p50: { 2k/s: 1ms } }\nclockError: { append: 1ms }`;
    expect(remarks(text, "", ["workload.writers.arrival.poisson.rate=3k/s"])).toEqual([]);
  });
});
