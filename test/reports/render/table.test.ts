import { describe, expect, test } from "vitest";
import { renderHtml } from "../../../reports/render/html.ts";
import { renderTable } from "../../../reports/render/table.ts";
import {
  emptyResult,
  failedResult,
  idleResult,
  namedVariantsResult,
  quantityVariantsResult,
  quickstartResult,
} from "../fixture.ts";

const PLAIN = { colour: false, details: false };
const ESCAPE = String.fromCharCode(27);

describe("the report on the terminal", () => {
  test("shows one variant in full", () => {
    expect(renderTable(quickstartResult(), PLAIN)).toMatchSnapshot();
  });

  test("shows failures, and no intervals for a single replication", () => {
    expect(renderTable(failedResult(), PLAIN)).toMatchSnapshot();
  });

  test("reports that no operation completed", () => {
    expect(renderTable(emptyResult(), PLAIN)).toMatchSnapshot();
  });

  test("compares several variants, and leaves the rest for --details", () => {
    expect(renderTable(quantityVariantsResult(4), PLAIN)).toMatchSnapshot();
    const details = renderTable(namedVariantsResult(), { ...PLAIN, details: true });
    for (const name of ["local index", "remote index", "engine cache"]) {
      expect(details).toContain(`variant ${name}\n`);
    }
    expect(details.match(/p99\.9/g)).toHaveLength(3);
    const all = renderTable(quickstartResult(), { ...PLAIN, details: true });
    expect(all).toMatchSnapshot();
  });

  test("keeps operations that have expectations, however many variants there are", () => {
    const { variants, ...result } = quantityVariantsResult(20);
    const [asked = "", other = ""] = variants[0]!.operations.map(({ operation }) => operation).slice(1);
    const expectations = [{ expression: `${asked}.p99 < 4ms`, measured: 1, held: true }];
    const table = renderTable(
      { ...result, variants: variants.map((each) => ({ ...each, expectations })) },
      PLAIN,
    );
    expect(table.split("\n").filter((line) => line.includes(` ${asked} `))).toHaveLength(20);
    expect(table).not.toContain(` ${other} `);
  });

  test("shows no latency for an operation that never completed", () => {
    expect(renderTable(idleResult(), PLAIN)).toMatch(/idle +append +0 \/s +– +– /);
  });

  test("names the variant in which something failed", () => {
    const result = namedVariantsResult();
    const table = renderTable(
      { ...result, held: false, variants: [...result.variants, failedResult().variants[0]!] },
      PLAIN,
    );
    expect(table).toContain("failed in base: append.p99 < 4ms");
    expect(table).toContain("A3 violated 3 times in base: a cut orders only");
    expect(table).toContain("warning in base: append never reached a steady state");
  });

  test.each([
    ["one variant", quickstartResult()],
    ["a failure", failedResult()],
    ["50 variants", quantityVariantsResult(50)],
    ["named variants", namedVariantsResult()],
  ])("fits 110 columns with %s", (_, result) => {
    const widths = renderTable(result, { colour: false, details: true })
      .split("\n")
      .map((line) => line.length);
    expect(Math.max(...widths)).toBeLessThanOrEqual(110);
  });

  test("has about 25 lines and starts with the summary", () => {
    for (const result of [quickstartResult(), failedResult(), quantityVariantsResult(12)]) {
      const lines = renderTable(result, PLAIN).trimEnd().split("\n");
      expect(lines.length).toBeLessThanOrEqual(26);
      expect(lines[4]).toMatch(/^[✔✘] /);
    }
  });

  test("never shortens different variants to the same name", () => {
    const [one, other] = ["cold", "warm"].map(
      (middle) => `a long name, ${middle} in its middle, and a long end of it`,
    );
    const { variants, ...result } = namedVariantsResult();
    const [first, second] = variants;
    const named = [
      { ...first!, variant: one! },
      { ...second!, variant: other! },
    ];
    const table = renderTable({ ...result, variants: named }, PLAIN);
    for (const word of ["cold", "warm"]) expect(table).toContain(word);
  });

  test("lists command-line overrides, but not a detected warm-up", () => {
    const source = { text: "", set: ["boki.globalCut=100us", "warmup=120ms"] };
    const changed = { ...quickstartResult(), source };
    expect(renderTable(changed, PLAIN)).toContain(
      "overrides: --set boki.globalCut=100us --set warmup=120ms\n",
    );
    expect(renderTable({ ...changed, settled: [] }, PLAIN)).toContain(
      "overrides: --set boki.globalCut=100us\n",
    );
    const html = renderHtml(changed);
    expect(html).toContain("<code>--set boki.globalCut=100us --set warmup=120ms</code>");
    expect(html).toContain("<code>boki.globalCut = 100us, warmup = 120ms</code>");
    expect(renderHtml(quickstartResult())).toContain("<code>as in the scenario</code>");
  });

  test("ends the summary with a note if nothing could fail", () => {
    const { variants, ...result } = quickstartResult();
    const easy = { ...result, invariantsChecked: false, variants: [{ ...variants[0]!, expectations: [] }] };
    const table = renderTable(easy, PLAIN);
    expect(table).toMatch(
      /• append had .*\n +The I\/O threads .*\n(.*\n)+ +No expectations defined\. Invariant checks are off/,
    );
    expect(renderTable({ ...easy, withoutInvariants: true }, PLAIN)).toContain(
      "The system has no invariants to check.",
    );
    expect(renderHtml(easy)).toContain("<strong>not tested</strong>");
    const idle = {
      ...variants[0]!,
      operations: variants[0]!.operations.map((each) => ({ ...each, count: 0 })),
    };
    const none = renderTable({ ...result, variants: [idle] }, PLAIN);
    expect(none).toContain("no request finished");
    const several = renderTable({ ...result, variants: [variants[0]!, { ...idle, variant: "idle" }] }, PLAIN);
    expect(several).toContain('No request finished in "idle"');
    expect(several).toMatch(/idle .* not tested/);
  });

  test("names the variants that did not serve all offered requests", () => {
    const { variants, ...result } = namedVariantsResult();
    const shortfall = { offeredPerSecond: 5_000, servedPerSecond: 3_000 };
    const [first, ...others] = variants;
    const bottleneck = "Only 3 k/s of the 5 k/s requests offered were served. Workers limit the load.";
    const short = { ...result, variants: [{ ...first!, shortfall, bottleneck }, ...others] };
    expect(renderTable(short, PLAIN)).toContain(`${first!.variant}: ${bottleneck}`);
  });

  test("writes escape sequences only if colour is enabled", () => {
    expect(renderTable(failedResult(), PLAIN)).not.toContain(ESCAPE);
    expect(renderTable(failedResult(), { ...PLAIN, colour: true })).toContain(ESCAPE);
  });
});

test("a sole request type is not listed in addition to the total", () => {
  const result = quickstartResult();
  const [only] = result.variants;
  const [operation] = only!.operations;
  const named = (names: readonly string[], counts: readonly number[]) => ({
    ...result,
    variants: [
      {
        ...only!,
        operations: names.map((name, i) => ({ ...operation!, operation: name, count: counts[i]! })),
      },
    ],
  });
  const options = { colour: false, details: false };
  expect(renderTable(named(["request", "request read"], [9, 9]), options)).not.toContain("request read");
  const two = renderTable(named(["request", "request read", "request write"], [9, 5, 4]), options);
  expect(two).toMatch(/request read.*request write/s);
});
