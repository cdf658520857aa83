import { describe, expect, test } from "vitest";
import { timeBins } from "../../../experiments/result/time-bins.ts";
import { Recorder } from "../../../sim/metrics/recorder.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";

const INTERVAL = 20 * MILLISECOND;

/** Records 6 s of Poisson arrivals. `outcomeAt` returns an operation's latency, or "failed". */
function recorded(perSecond, outcomeAt = (_nanos, _random) => MILLISECOND, boundariesNanos = []) {
  let state = 12_345;
  const random = () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
  const ends = [];
  for (let at = 0; at < 6 * SECOND; at += Math.ceil((-Math.log(random()) * SECOND) / perSecond)) {
    const outcome = outcomeAt(at, random);
    ends.push({ at, outcome, end: outcome === "failed" ? 5 * SECOND : at + outcome });
  }
  ends.sort((a, b) => a.end - b.end);
  const recorder = new Recorder({ history: false, seriesIntervalNanos: INTERVAL, warmupNanos: 0 });
  for (let until = INTERVAL, i = 0; until <= 6 * SECOND; until += INTERVAL) {
    for (; ends[i]?.end < until; i++) {
      const { at, end, outcome } = ends[i];
      recorder.complete(recorder.begin("get", 0, at, null), end, outcome === "failed" ? outcome : "ok", null);
    }
    recorder.closeInterval();
  }
  const [stats] = recorder.results();
  const grid = { fromNanos: 0, intervalNanos: INTERVAL, boundariesNanos };
  const { edgesNanos, operations } = timeBins([{ ...stats, operation: "get" }], grid);
  const bins = edgesNanos.slice(1).map((until, i) => ({
    from: edgesNanos[i],
    until,
    rate: operations[0].completedPerSecond[i],
    failed: operations[0].unsuccessfulPerSecond[i],
    percentiles: [operations[0].p50Nanos[i], operations[0].p99Nanos[i], operations[0].maxNanos[i]],
    latencies: () =>
      ends.filter(({ end }) => end >= edgesNanos[i] && end < until).map(({ outcome }) => outcome),
  }));
  return { bins, intervals: stats.completed };
}

describe("the bins of a time series", () => {
  test("keep a constant rate within 20%, where single intervals are off by more than 50%", () => {
    const { bins, intervals } = recorded(650);
    expect(Math.max(...intervals)).toBeGreaterThan(1.5 * 13);
    expect(bins).toHaveLength(15);
    for (const { rate } of bins) expect(Math.abs(rate / 650 - 1)).toBeLessThan(0.2);
  });

  test("are single intervals at a high rate", () => {
    expect(recorded(11_000).bins).toHaveLength(300);
  });

  test("still show a trend at a very low rate", () => {
    expect(recorded(3).bins.length).toBeGreaterThanOrEqual(12);
  });

  test("show a stall that is shorter than a bin, and whose backlog completes in the same bin", () => {
    const [from, until] = [2_100 * MILLISECOND, 2_240 * MILLISECOND];
    const { bins } = recorded(650, (at) =>
      at >= from - MILLISECOND && at < until ? until - at : MILLISECOND,
    );
    expect(bins.filter(({ rate }) => rate === 0)).toMatchObject([{ from, until }]);
  });

  test("begin and end with a fault, and count failures when they started", () => {
    const [from, until] = [1_100 * MILLISECOND, 3_100 * MILLISECOND];
    const outcomeAt = (at, random) => (at >= from && at < until && random() < 0.5 ? "failed" : MILLISECOND);
    const failing = recorded(650, outcomeAt, [from, until]).bins.filter(({ failed }) => failed > 0);
    expect([failing[0].from, failing.at(-1).until]).toEqual([from, until]);
    for (const { failed } of failing) expect(Math.abs(failed / 325 - 1)).toBeLessThan(0.3);
  });

  test.each([
    ["merged intervals", 650],
    ["intervals of more than 500 operations", 30_000],
  ])("have the exact percentiles of %s", (_, perSecond) => {
    const { bins } = recorded(perSecond, (_at, random) => Math.ceil(-Math.log(random()) * MILLISECOND));
    for (const { percentiles, ...bin } of bins.slice(0, 15)) {
      const latencies = bin.latencies().sort((a, b) => a - b);
      const ranks = [50, 99, 100].map((percent) => Math.ceil((percent * latencies.length) / 100));
      expect(percentiles).toEqual(ranks.map((rank) => latencies[rank - 1]));
    }
  });

  test("are empty if no operation ran", () => {
    const grid = { fromNanos: 0, intervalNanos: INTERVAL, boundariesNanos: [SECOND] };
    expect(timeBins([], grid)).toEqual({ edgesNanos: [0], operations: [] });
  });
});
