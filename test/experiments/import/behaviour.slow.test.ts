/** Generates traces from a known behaviour. A run of the imported application must show that behaviour. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { estimateArrivals } from "../../../scenarios/import/rate.ts";
import { call, otlp, query, records, server, span } from "../../scenarios/import/fixture.ts";
import { errorOf, importRecordings } from "./fixture.ts";
import { percentile, randomOf } from "./true-system.ts";

const check = (fields, body, numRuns = 4) =>
  fc.assert(
    fc.asyncProperty(fc.noBias(fc.record(fields)), fc.nat(), (form, seed) => body(form, randomOf(seed))),
    { seed: 58, numRuns, endOnFailure: true },
  );
const between = (min, max) => fc.integer({ min, max });
const times = (length, make) => Array.from({ length }, (_, i) => make(i));
const importTrees = (trees, stated) => importRecordings([otlp(records(trees))], stated);

test.each([true, false])("keeps the latency of calls that are slow together: %s", (together) =>
  check(
    { parts: between(3, 6), factor: between(4, 12), percent: between(15, 30) },
    async (form, random) => {
      const pace = () => (100 * random() < form.percent ? form.factor : 1);
      const trees = times(400, () => {
        const shared = pace();
        let at = 1;
        const calls = times(form.parts, (i) => {
          const time = (2 + i) * (0.8 + 0.4 * random()) * (together ? shared : pace());
          const part = i % 2 === 0 ? call(`part${i}`, "Get", at, time) : query(at, time);
          at += part.duration;
          return part;
        });
        return server("front", "Home", 0, at, calls);
      });
      const imported = await importTrees(trees);
      expect(imported.applicationText.includes("pace")).toBe(together);
      if (!together) return;
      const { request } = imported.run(1, 1_500);
      const truth = trees.map(({ duration }) => duration * 1e6);
      expect(errorOf(request.p50Nanos, percentile(truth, 0.5))).toBeLessThan(0.1);
      expect(errorOf(request.p99Nanos, percentile(truth, 0.99))).toBeLessThan(0.1);
    },
    3,
  ),
);

test("keeps a shared method's time for each request, through any number of shared callers", () =>
  check({ depth: between(0, 2), slow: between(8, 100) }, async ({ depth, slow }, random) => {
    const means = { a: 4, b: slow, c: 4 };
    const chain = (level, time) =>
      call(
        `shared${level}`,
        "Query",
        depth - level + 1,
        time + 2 * level,
        level > 0 ? [chain(level - 1, time)] : [],
      );
    const trees = times(120, (i) => {
      const inner = chain(depth, means["abc"[i % 3]] * (0.9 + 0.2 * random()));
      return server("front", "abc"[i % 3], 0, inner.duration + 2, [inner]);
    });
    const imported = await importTrees(trees);
    const operations = imported.run(1, 300);
    for (const [name, mean] of Object.entries(means))
      expect(errorOf(operations[`request ${name}`].p50Nanos, (mean + 2 * depth + 3) * 1e6)).toBeLessThan(0.1);
    expect(imported.applicationText).not.toContain("Query-3");
  }));

test.each(["front", "back"])("fails as often and as slowly as recorded, if %s fails", (origin) =>
  check(
    { every: between(5, 25) },
    async ({ every }) => {
      const trees = times(10 * every, (i) => {
        const failed = i % every === 0;
        const back = call("back", "Get", 1, failed ? 3_000 : 10);
        back.children[0].failed = failed && origin === "back";
        return server("front", "Home", 0, back.duration + 2, [back], { failed });
      });
      const imported = await importTrees([...trees, ...trees]);
      const { recorded, simulated } = imported.requests[0];
      for (const { p99Nanos } of [recorded, simulated]) expect(errorOf(p99Nanos, 3e9)).toBeLessThan(0.01);
      const { request } = imported.run(5, 3_000);
      expect(errorOf(request.failed / (request.failed + request.count), 1 / every)).toBeLessThan(0.25);
      expect(request.maxNanos).toBeLessThan(20e6);
      const retried = imported.run(5, 3_000, ["services.back.retry={ attempts: 3 }"]).request;
      expect(retried.failed < request.failed / 3).toBe(origin === "back");
    },
    2,
  ),
);

test.each(["nodejs", "cpp", "java"])(
  "serves the recorded rate of a %s service that mostly waits",
  (language) =>
    check(
      { perSecond: between(3, 600) },
      async ({ perSecond }, random) => {
        const trees = times(100, () => server("a", "Get", 0, 180 + 40 * random(), [], { language }));
        const { request } = (await importTrees(trees, { perSecond })).run(perSecond, 1_000);
        expect(errorOf(request.p50Nanos, 200e6)).toBeLessThan(0.1);
      },
      3,
    ),
);

test("waits only for the sends that end within the handler", async () => {
  const send = (start, duration) => span(undefined, "send", "producer", start, duration);
  const tree = server("a", "Post", 0, 4, [send(0, 3), ...times(10, (i) => send(3 + i / 20, 5))]);
  const { requests, applicationText } = await importTrees([tree]);
  expect(applicationText.match(/publish: .*/g)).toEqual([
    "publish: { to: send }",
    "publish: { to: send, wait: false }",
  ]);
  expect(errorOf(requests[0].simulated.p50Nanos, 4.2e6)).toBeLessThan(0.05);
});

test.each(["shop.prod.svc.cluster.local:8080/*", "shop:80/*", "ingress", "GET /*"])(
  "names spans called %s after their URL",
  async (name) => {
    const trees = ["cart/1", "cart/2", "search?q=a"].map((path) =>
      server("shop", name, 0, 5, [], { tags: { "http.url": `http://shop:8080/${path}` } }),
    );
    expect((await importTrees(trees)).requests.map(({ request }) => request)).toEqual(["cart_id", "search"]);
  },
);

test("finds the rate despite pauses and stragglers", () =>
  check(
    { perSecond: between(1, 2_000), pauses: between(0, 5), resolution: fc.constantFrom(1, 1e6) },
    async (form, random) => {
      let now = 3_600e9;
      const starts = times(1_000, (i) => {
        now +=
          (-1e9 * Math.log(random())) / form.perSecond +
          (i % 150 === 149 && i < 150 * form.pauses ? 600e9 : 0);
        return now - (now % form.resolution);
      });
      expect(
        errorOf(estimateArrivals([0, ...starts, now + 100e9], 1e6).perSecond, form.perSecond),
      ).toBeLessThan(0.12);
      expect(estimateArrivals(starts.fill(now), 1e6)).toBeUndefined();
    },
    50,
  ));
