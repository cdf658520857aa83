/** The values of the talks, the scenarios that carry them, and the counts that the manual derives from them. */

import fc from "fast-check";
import Papa from "papaparse";
import { describe, expect, test } from "vitest";
import { TALKS_FILE, talksTable } from "../../bench/validation/talks.ts";
import { accuracyText, withheldTable } from "../../bench/validation/withheld.ts";
import { read } from "../../build/docs/markdown.ts";
import { agreementOf, pointsIn, withAgreement } from "../../build/gallery/agreement.ts";
import { highestLoad, peakRatios } from "../../build/published/curves.ts";
import { EXPERIMENTS, talkRows } from "../../build/published/talk-rows.ts";

const rows = talkRows();
const listed = Papa.parse(read(TALKS_FILE), { header: true, skipEmptyLines: true }).data;

describe("the list of comparisons (run `npm run validate` if it is stale)", () => {
  test("has all 740 values, each with a simulated value or a reason", () => {
    expect(rows).toHaveLength(740);
    const key = (slide, scenario, variant, value, kind) => [slide, scenario, variant, value, kind].join();
    expect(
      listed.map((each) => key(each.slide, each.scenario, each.variant, each.published, each.kind)).sort(),
    ).toEqual(rows.map((each) => key(each.slide, each.scenario, each.variant, each.value, each.kind)).sort());
    expect(listed.filter(({ simulated, reason }) => (simulated === "") === (reason === ""))).toEqual([]);
    expect(new Set(rows.flatMap(({ scenario }) => scenario || []))).toEqual(
      new Set(Object.keys(EXPERIMENTS)),
    );
  });

  test("judges each value by its own numbers", () => {
    for (const { metric, published, simulated, within, reason } of listed) {
      if (reason !== "") continue;
      const ratio = Number.parseFloat(simulated) / Number.parseFloat(published);
      const error = metric.endsWith("above") ? Math.max(0, 1 - ratio) : Math.abs(ratio - 1);
      const tolerance = metric.includes("p99") ? 0.25 : 0.1;
      // The list rounds to four digits.
      if (Math.abs(error - tolerance) > 0.001)
        expect(within, `${metric} ${published}`).toBe(error < tolerance ? "yes" : "no");
    }
  });

  test("gives the table of the validation page and the README's statement", () => {
    const counted = listed.map((each) => ({
      ...each,
      load: each.at,
      difference: Number(each.error),
      isClose: each.within === "yes",
    }));
    expect(read("docs/results/validation.md")).toContain(talksTable(counted));
    expect(read("docs/results/validation.md")).toContain(withheldTable(counted));
    expect(read("README.md")).toContain(accuracyText(counted));
  });
});

test("the table counts each kind separately, and no duplicate", () => {
  const row = (kind, difference) => ({
    scenario: "noop",
    kind,
    difference,
    isClose: Math.abs(difference) < 0.1,
  });
  const table = talksTable([
    row("known", -0.5),
    row("known", 0.02),
    row("known", 0.3),
    row("guess", 0.04),
    row("duplicate", 9),
  ]);
  expect(table).toContain("| Nightcore: no-op calls |  |  | 1 of 3 (33%) | 30% | 1 of 1 (100%) | 4% |  |  |");
});

test("a withheld value has a high load above three quarters of its own curve", () => {
  const row = (scenario, variant, load, metric, difference, kind = "withheld") => ({
    scenario,
    variant,
    load,
    metric,
    difference,
    kind,
    isClose: Math.abs(difference) < 0.1,
  });
  const table = withheldTable([
    row("a", "X", "1500/s", "request.p50", 0.02),
    row("a", "X", "1600/s", "request.p50", -0.4),
    row("a", "X, 1,900/s", "", "request.p99", 0),
    row("a", "X", "2000/s", "request.p50", 9, "calibration"),
    row("a", "Y", "9000/s", "request.p50", 0.5),
    row("b", "X", "100/s", "request.p99", 0.3),
  ]);
  expect(table).toContain("| X | 1 of 1; 2% |  | 0 of 1; 40% | 1 of 2; 15% |");
});

test("a curve that is scaled in load and latency has those factors as its ratios", () => {
  const factor = fc.double({ min: 0.2, max: 4, noNaN: true });
  const steps = fc.array(fc.tuple(fc.integer({ min: 1, max: 900 }), fc.integer({ min: 1, max: 1e6 })), {
    minLength: 1,
    maxLength: 10,
  });
  fc.assert(
    fc.property(steps, factor, factor, (rises, load, latency) => {
      let [perSecond, p99Nanos] = [0, 0];
      const curve = rises.map(([more, slower]) => {
        perSecond += more;
        p99Nanos += slower;
        return { perSecond, p99Nanos };
      });
      const scaled = curve.map((each) => ({
        perSecond: load * each.perSecond,
        p99Nanos: latency * each.p99Nanos,
      }));
      // An overloaded point is beyond the bound, and must not count.
      const ratios = peakRatios([...scaled, { perSecond: 1e6, p99Nanos: 1e9 }], curve);
      expect(ratios.throughput).toBeCloseTo(load, 6);
      expect(ratios.p99).toBeCloseTo(latency, 6);
    }),
  );
  expect(highestLoad([{ perSecond: 1, p99Nanos: 60e6 }])).toBeUndefined();
});

describe("the sentence below a figure", () => {
  const csv = `variant,metric,y,source
A,request.p50,1.2,simulated
A,request.p50,1,measured
A,request.p99,1.2,simulated
A,request.p99,1,measured
B,request.p99,4,simulated
B,request.p99,10,measured
C,request.p99,4,simulated
D,request.p99,19,simulated
D,request.p99,10,measured
`;
  const points = pointsIn(csv, () => expect.unreachable());

  test("counts the pairs, and names the largest factor", () => {
    expect(agreementOf(points)).toBe(
      '**Agreement:** 1 of 4 values are within tolerance, the median error is 40%, and the worst is -60% (p99 of "B").',
    );
  });

  test("must match whether the figure has measurements", () => {
    const page = (label: string) => `\`\`\`sh\nplot --out a.pdf\n\`\`\`\n\n**${label}:** old\nkept`;
    expect(withAgreement(page("Agreement"), "a", points)).toMatch(/1 of 4.*\nkept$/);
    expect(() => withAgreement(page("Agreement"), "a", [])).toThrow("does not fit");
    expect(() => withAgreement(page("No published curve"), "a", points)).toThrow("does not fit");
  });
});
