import { describe, expect, test } from "vitest";
import {
  ComparisonError,
  type ComparisonOptions,
  type ComparisonResult,
  compareScenarios,
} from "../../../experiments/compare/comparison.ts";
import { renderComparison, verdicts } from "../../../reports/documents/studies/comparison.ts";

const scenario = (name: string, more = "") => ({
  file: `${name}.yaml`,
  text: `
name: ${name}
duration: 150ms
warmup: 20ms
cluster: { engines: 3, workersPerEngine: 8 }
workload:
  - name: callers
    arrival: { poisson: { rate: 3k/s } }
${more}`,
});
const VARIANTS = `
variants:
  - { name: slow cuts, set: { boki.localCut: 800us, boki.globalCut: 800us } }
  - { name: fast cuts, set: { boki.localCut: 200us, boki.globalCut: 200us } }
  - { name: slow cuts again, set: { boki.localCut: 800us, boki.globalCut: 800us } }`;
const OPTIONS: ComparisonOptions = {
  metric: "append.p50",
  precision: 0.4,
  replicationsMin: 3,
  replicationsMax: 6,
  jobs: 2,
  set: [],
};

const compare = (texts: Parameters<typeof compareScenarios>[0], options: Partial<ComparisonOptions> = {}) =>
  compareScenarios(texts, "0", { ...OPTIONS, ...options });

describe("a comparison", () => {
  test("reports the fraction of failed calls, which have no latency", async () => {
    const lossy = `
boki: { operationTimeout: 10ms }
variants:
  - { name: whole, set: { faults: [] } }
  - { name: paused, set: { faults: [{ at: 80ms, for: 30ms, pause: engine-1 }] } }`;
    const result = await compare([scenario("lossy", lossy)], { metric: "call callers.p50" });
    const [whole, paused] = result.variants;
    expect(whole).not.toHaveProperty("unsuccessfulShare");
    expect(paused!.unsuccessfulShare).toBeGreaterThan(0.005);
    expect(paused!.unsuccessfulShare).toBeLessThan(0.25);
    expect(verdicts(result).at(-1)).toMatch(/did not succeed: [\d.]+% with "paused"\.$/);
  });

  test("pairs replications: identical variants differ by exactly zero, and others get an interval", async () => {
    const result = await compare([scenario("cuts", VARIANTS)]);
    expect(result.seeds).toEqual([1, 2, 3]);
    expect(result.precise).toBe(true);
    const [slow, fast, again] = result.variants;
    expect(slow!.compared[0]!.difference).toBe(null);
    const { mean, low, high } = fast!.compared[0]!.difference!;
    expect(high).toBeLessThan(0);
    expect(low).toBeLessThan(mean);
    expect(mean).toBeLessThan(-0.2);
    // The same settings and seeds give the same runs.
    expect(again!.digests).toEqual(slow!.digests);
    expect(again!.compared[0]!.difference).toEqual({ mean: 0, low: 0, high: 0 });
    // Arrivals do not depend on the cuts, so throughput differs only by the calls in flight at the end.
    const calls = fast!.compared.find(
      ({ operation, metric }) => operation === "call callers" && metric === "throughput",
    )!;
    expect(Math.abs(calls.difference!.mean)).toBeLessThan(0.02);

    const [less, same] = verdicts(result);
    expect(less).toMatch(
      /^Append p50 is \d+% lower with "fast cuts" than with "slow cuts" \(95% CI \d+% to \d+%\)\.$/,
    );
    expect(same).toMatch(
      /^No significant difference in append p50 between "slow cuts again" and "slow cuts" \(3 replications;/,
    );
    expect(renderComparison(result, false)).toMatch(/fast cuts +append p50 +.* −\d+% +−\d+% to −\d+%/);
    expect(await compare([scenario("cuts", VARIANTS)], { jobs: 1 })).toEqual(result);
  });

  test("adds replications until the intervals are narrow or the maximum is reached", async () => {
    const result = await compare([scenario("cuts", VARIANTS)], { precision: 0.0001, metric: "append.p99" });
    expect(result.seeds).toEqual([1, 2, 3, 4, 5, 6]);
    expect(result.precise).toBe(false);
    expect(renderComparison(result, false)).toMatch(
      /Stopped\s+at\s+6\s+replications;\s+.*still\s+wider\s+than\s+±0\.01%/s,
    );
  });

  test("uses the replications that all variants have finished if it is interrupted", async () => {
    const controller = new AbortController();
    const onRun = ({ runsDone }: { readonly runsDone: number }): void => {
      if (runsDone === 7) controller.abort();
    };
    const options = { jobs: 1, signal: controller.signal, onRun, precision: 0.0001 };
    const result = await compare([scenario("cuts", VARIANTS)], options);
    expect(result).toMatchObject({ stopped: true, precise: false, seeds: [1, 2] });
    expect(result.variants.map(({ digests }) => digests.length)).toEqual([2, 2, 2]);
    expect(renderComparison(result, false)).toMatch(/Stopped\s+early\s+after\s+2\s+replications/);
    const atOnce = compare([scenario("cuts", VARIANTS)], { signal: AbortSignal.abort() });
    await expect(atOnce).rejects.toThrow(/abort/);
  });

  test("of several files names the variants after their scenarios", async () => {
    const files = [scenario("one"), scenario("other")];
    const result = await compare(files, { metric: undefined });
    expect(result.variants.map(({ variant }) => variant)).toEqual(["one", "other"]);
    expect(result.metric).toEqual({ operation: "call callers", metric: "p99" });
    expect(result.variants[1]!.compared[0]!.difference!.mean).toBe(0);
  });
});

describe("an invalid comparison", () => {
  const problem = async (asked: Promise<ComparisonResult>): Promise<string> =>
    asked.then(
      () => "",
      (error: Error) => {
        expect(error).toBeInstanceOf(ComparisonError);
        return error.message;
      },
    );

  test("is rejected before anything runs", async () => {
    expect(await problem(compare([scenario("alone")]))).toMatch(
      /^alone\.yaml has no variants: name another file/,
    );
    expect(await problem(compare([scenario("a", VARIANTS), scenario("b")]))).toMatch(/^a\.yaml has variants/);
    const metric = (text: string) => problem(compare([scenario("a"), scenario("b")], { metric: text }));
    expect(await metric("p99")).toMatch(/^--metric "p99": .*append\.p99/);
    expect(await metric("append.p98")).toMatch(/there is no metric "p98"/);
  });

  test("gets a suggestion for a misspelled operation", async () => {
    expect(await problem(compare([scenario("a"), scenario("b")], { metric: "apend.p99" }))).toMatch(
      /there is no operation "apend"; did you mean "append"\?/,
    );
  });
});
