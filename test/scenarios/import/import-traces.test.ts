import { gzipSync } from "node:zlib";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { InputError } from "../../../scenarios/format/input-error.ts";
import { spansOfText } from "../../../scenarios/import/documents.ts";
import { call, importFiles, jaeger, LIBRARY, otlp, query, records, server, span, zipkin } from "./fixture.ts";

const library = records(LIBRARY);
const expected = await importFiles({ "a.json": otlp(library) });
const importTrees = (trees, encode = otlp, options = {}) =>
  importFiles({ "a.json": encode(records(trees)) }, options);
const root = (duration, children, rest = {}) => server("front", "Home", 0, duration, children, rest);
const withoutTransport = (steps) =>
  JSON.parse(JSON.stringify(steps), (_, value) =>
    Array.isArray(value) ? value.filter((step) => step?.sleep?.[1] !== "transport") : value,
  );
const homeSteps = async (trees, encode = otlp) =>
  withoutTransport((await importTrees(trees, encode)).app.functions.front.methods.Home.steps);
const skippedCount = ({ skippedTraces }) => skippedTraces.reduce((sum, { count }) => sum + count, 0);

test("infers stages, branches, loops, stores, self times and the mix", () => {
  const { functions, stores, mixes, requests } = expected.app;
  const transport = { sleep: ["828us", "transport"] };
  expect(functions.desk.methods).toEqual({
    GetSearch: {
      steps: [
        { cpu: "4ms" },
        {
          parallel: [
            [transport, { call: "index.Lookup" }],
            [transport, { call: "ratings.Score" }],
          ],
        },
      ],
    },
    PostBorrow: {
      steps: [{ cpu: "4ms" }, transport, { call: "ratings.Score" }, transport, { call: "loans.Lend" }],
    },
  });
  expect(functions.index.methods.Lookup.steps).toEqual([
    { cpu: { quantiles: { "0%": "4ms", "50%": "5ms", "100%": "6ms" } } },
    {
      branch: { share: "25%", steps: [{ store: { to: "mongodb-books", command: "find", latency: "8ms" } }] },
    },
  ]);
  expect(functions.loans.methods.Lend.steps).toEqual([
    { cpu: "2ms" },
    { sample: { rounds: { weighted: { 1: "50%", 2: "50%" } } } },
    {
      repeat: {
        times: "rounds",
        steps: [{ store: { to: "mysql-loans", command: "insert", latency: "4ms" } }],
      },
    },
  ]);
  expect(Object.keys(stores)).toEqual(["mongodb-books", "mysql-loans"]);
  expect(requests).toEqual({ search: { call: "desk.GetSearch" }, borrow: { call: "desk.PostBorrow" } });
  expect(mixes.recorded).toEqual({ search: "66.7%", borrow: "33.3%" });
});

describe("gives the same application for", () => {
  const base64 = (id) => id && Buffer.from(id, "hex").toString("base64");
  const text = JSON.stringify(otlp(library));
  const kindless = library.map((each) => ({ ...each, kind: undefined }));
  const variants = {
    Jaeger: { "a.json": jaeger(library) },
    "Jaeger without the wrapper": Object.fromEntries(
      jaeger(library).data.map((trace, i) => [`${i}.json`, trace]),
    ),
    "Zipkin with shared ids": { "a.json": zipkin(library) },
    "Zipkin's search results": {
      "a.json": [...Map.groupBy(zipkin(library), ({ traceId }) => traceId).values()],
    },
    "Zipkin with shared ids and no kinds": {
      "a.json": zipkin(library).map(({ kind, shared, ...rest }) => rest),
    },
    "Zipkin's partial records": {
      "a.json": zipkin(library).flatMap(({ timestamp, duration, tags, ...rest }) => [
        { ...rest, tags },
        { ...rest, timestamp, duration },
      ]),
    },
    "JSON Lines": { "a.jsonl": library.map((each) => JSON.stringify(otlp([each]))).join("\r\n") },
    "gzip with a byte-order mark": { "a.json.gz": gzipSync(`\ufeff${text}`) },
    "UTF-16": { "a.json": Buffer.from(`\ufeff${text}`, "utf16le") },
    "old and Tempo field names": {
      "a.json": text
        .replace("resourceSpans", "batches")
        .replaceAll("scopeSpans", "instrumentationLibrarySpans")
        .replaceAll('"kind":2', '"kind":"SPAN_KIND_SERVER"'),
    },
    "overlapping files with base64 and hexadecimal ids": {
      "a.json": otlp(
        library.slice(0, 20).map((each) => ({
          ...each,
          trace: base64(each.trace),
          id: base64(each.id),
          parent: base64(each.parent),
        })),
      ),
      "b.json": jaeger(library.slice(12)),
    },
    "spans without kinds": { "a.json": otlp(kindless) },
    "a skewed clock": {
      "a.json": otlp(
        library.map((each) => (each.service === "index" ? { ...each, micros: each.micros - 50_000 } : each)),
      ),
    },
    "roots behind an untraced proxy": {
      "a.json": otlp(library.map((each) => ({ ...each, parent: each.parent ?? "ff" }))),
    },
  };
  test.each(Object.entries(variants))("%s", async (_, files) => {
    expect((await importFiles(files)).app).toEqual(expected.app);
  });
});

describe("steps", () => {
  test("keep calls that occur together in one branch, and alternatives in `otherwise`", async () => {
    const both = root(20, [call("a", "A", 1, 2), call("b", "B", 5, 2)]);
    expect((await homeSteps([both, both, both, root(20, [call("c", "C", 1, 2)])]))[1]).toEqual({
      branch: { share: "75%", steps: [{ call: "a.A" }, { call: "b.B" }], otherwise: [{ call: "c.C" }] },
    });
  });

  test("repeat a body of several calls", async () => {
    const rounds = [0, 10, 20].flatMap((at) => [call("a", "A", at, 2), call("b", "B", at + 5, 2)]);
    expect((await homeSteps([root(40, rounds)]))[1]).toEqual({
      repeat: { times: 3, steps: [{ call: "a.A" }, { call: "b.B" }] },
    });
  });

  test("keep a sequence and a late start within a parallel stage", async () => {
    const calls = [
      call("a", "A", 0, 19),
      call("b", "B", 0, 4),
      call("c", "C", 5, 14),
      call("d", "D", 10, 19),
    ];
    expect(await homeSteps([root(32, calls)])).toEqual([
      { cpu: "2ms" },
      {
        parallel: [
          [{ call: "a.A" }],
          [{ call: "b.B" }, { call: "c.C" }],
          [{ sleep: "10ms" }, { call: "d.D" }],
        ],
      },
    ]);
  });

  test("fold internal spans, and wait for untraced services", async () => {
    const inner = span(undefined, "render", "internal", 1, 8, [span(undefined, "GET", "client", 2, 6)]);
    expect(await homeSteps([root(10, [inner])])).toEqual([{ cpu: "4ms" }, { sleep: "6ms" }]);
  });

  test("treat a small overrun as synchronous, and follows-from spans and long overruns as asynchronous", async () => {
    const late = span(undefined, "A", "client", 1, 4, [server("a", "A", 1.5, 4.5)]);
    const follower = server("b", "B", 6, 1, [], { follows: true });
    expect((await homeSteps([root(10, [late, follower, call("c", "C", 9, 50)])], jaeger)).slice(1)).toEqual([
      { call: "a.A" },
      { callAsync: "b.B" },
      { callAsync: "c.C" },
    ]);
  });

  test("publish to a consumer that is a child or has a link", async () => {
    const tags = { "messaging.destination.name": "mail" };
    const producer = (children) => span(undefined, "send", "producer", 1, 0.1, children, { tags, id: "77" });
    const consumer = (rest) => span("mailer", "Deliver", "consumer", 30, 5, [], rest);
    const linked = [root(5, [producer([])]), consumer({ links: [{ traceId: "1", spanId: "77" }] })];
    for (const trees of [[root(5, [producer([consumer({})])])], linked]) {
      const { app } = await importTrees(trees);
      expect(app.functions.front.methods.Home.steps[1]).toEqual({ publish: { to: "mail" } });
      expect(app.queues.mail.consumer.steps).toEqual([{ call: "mailer.Deliver" }]);
      expect(Object.keys(app.requests)).toEqual(["Home"]);
    }
  });

  test("use a lognormal where it fits", async () => {
    // The logistic function approximates the normal distribution.
    const times = Array.from({ length: 300 }, (_, i) => 10 * ((i + 0.5) / (299.5 - i)) ** 0.1);
    const [{ cpu }] = await homeSteps(times.map((time) => root(time, [])));
    expect(cpu).toEqual({ lognormal: { p50: "10ms", p99: "15.6ms" } });
  });

  test("are `sleep` on request, and for overlapping calls of a single-threaded function", async () => {
    const { app } = await importTrees([root(5, [])], otlp, { selfTime: "sleep" });
    expect(app.functions.front.methods.Home.steps).toEqual([{ sleep: "5ms" }]);
    const languages = { front: "cpp", a: "python" };
    const all = records([root(9, [call("a", "A", 1, 5), call("a", "A", 1, 5)])]);
    const { functions } = (
      await importFiles({
        "a.json": otlp(all.map((each) => ({ ...each, language: languages[each.service] }))),
      })
    ).app;
    expect(functions.a).toEqual({ language: "python", methods: { A: { steps: [{ sleep: "5ms" }] } } });
    expect(functions.front.language).toBe("go");
  });
});

describe("names", () => {
  test("lose their ids", async () => {
    const names = [
      "GET /users/17?x=1",
      "GET /users/0b4dde3b9971648a",
      "GET /users/123e4567-e89b-12d3-a456-426614174000",
    ];
    const routed = server("front", "GET /users/ann", 0, 5, [], { tags: { "http.route": "/users/{id}" } });
    const { app } = await importTrees([...names.map((name) => server("front", name, 0, 5)), routed]);
    expect(app.requests).toEqual({ users_id: { call: "front.GetUsersId" } });
  });

  test("stay distinct and valid", async () => {
    const names = ["a.b", "a/b", "null", "constructor", "__proto__", "7", "注文", "x\n# y: [z"];
    const { app } = await importTrees(
      names.map((name) =>
        server(name, name, 0, 5, [query(1, 1, { "db.system": name, "db.operation": name })]),
      ),
    );
    for (const part of [app.functions, app.requests]) expect(Object.keys(part)).toHaveLength(names.length);
  });
});

test("reads X-Ray's segments, with their calls to tables and to other services", async () => {
  const timed = (id, from, to, rest) => ({
    id,
    start_time: 1.8e9 + from / 1e3,
    end_time: 1.8e9 + to / 1e3,
    ...rest,
  });
  const table = timed("b1", 2, 6, {
    name: "DynamoDB",
    namespace: "aws",
    aws: { operation: "GetItem", table_name: "carts" },
  });
  const http = { request: { method: "GET", url: "https://shop.example/cart/17?x=1" } };
  const segments = [
    timed("a1", 0, 20, {
      name: "shop",
      http,
      subsegments: [table, timed("b2", 8, 18, { name: "Lambda", namespace: "aws" })],
    }),
    timed("c1", 2, 6, { name: "DynamoDB", parent_id: "b1", inferred: true }),
    timed("d1", 8, 18, { name: "prices", parent_id: "b2", origin: "AWS::Lambda" }),
    timed("d2", 9, 17, { name: "prices", parent_id: "d1", origin: "AWS::Lambda::Function" }),
  ];
  const Segments = segments.map((each) => ({
    Document: JSON.stringify({ ...each, trace_id: "1-6b49d200-ab" }),
  }));
  const { functions } = (await importFiles({ "a.json": { Traces: [{ Segments }] } })).app;
  expect(Object.keys(functions)).toEqual(["shop", "prices"]);
  expect(functions.shop.methods.GetCartId.steps).toEqual([
    { cpu: "6ms" },
    { store: { to: "dynamodb-carts", command: "getitem", latency: "4ms" } },
    { call: "prices.Prices" },
  ]);
});

test("keeps services of different namespaces apart", async () => {
  const api = (namespace) => server("api", "Get", 0, 5, [], { tags: { "service.namespace": namespace } });
  expect(Object.keys((await importTrees([api("a"), api("b")])).app.functions)).toEqual(["a-api", "b-api"]);
  expect(Object.keys((await importTrees([api("a"), api("a")])).app.functions)).toEqual(["api"]);
});

test("gives an untimed server half the times of its client", async () => {
  const spans = zipkin(records([root(9, [call("a", "A", 1, 5)])]));
  const untimed = spans.map((each) =>
    each.shared ? { ...each, timestamp: undefined, duration: undefined } : each,
  );
  expect((await importFiles({ "a.json": untimed })).app.functions.a.methods.A.steps).toEqual([
    { cpu: "5.83ms" },
  ]);
});

test("unrolls recursion, also if the cycle spans several traces", async () => {
  const chain = (first, second) => server(first, "Get", 0, 9, [call(second, "Get", 1, 5)]);
  const { app } = await importTrees([chain("a", "b"), chain("b", "a")]);
  expect(Object.keys(app.functions.a.methods)).toEqual(["Get", "Get-2"]);
});

test("assigns children to spans with a repeated id by time", async () => {
  const calls = [call("a", "A", 1, 2), call("b", "B", 6, 2)].map((each) => ({ ...each, id: "77" }));
  expect(await homeSteps([root(10, calls)])).toEqual([{ cpu: "4ms" }, { call: "a.A" }, { call: "b.B" }]);
});

test("skips and counts broken traces and other files", async () => {
  const broken = [
    root(5, [{ ...query(1, 1), parent: "ff" }]),
    root(5, [{ ...query(1, 1), id: "77" }], { parent: "77" }),
    root(5, [query(1, -1)]),
    server("index", "Lookup", 0, 5, [], { parent: "ff" }),
  ];
  const imported = await importFiles({
    "a.json": otlp(records([...LIBRARY, ...broken])),
    "package.json": { name: "other" },
    "cut.json": '{"data": [',
    "cut.json.gz": gzipSync("{}").subarray(0, 12),
  });
  expect(imported.app).toEqual(expected.app);
  expect(skippedCount(imported)).toBe(broken.length);
  expect(imported.skippedTraces).toHaveLength(3);
  expect(imported.skippedFiles).toHaveLength(3);
  await expect(importTrees(broken.slice(1, 2))).rejects.toThrow(InputError);
});

test("writes a valid application for arbitrary spans", async () => {
  const name = fc.oneof(fc.constantFrom("a", "b", "c"), fc.string({ unit: "binary", maxLength: 4 }));
  const record = fc.record({
    trace: fc.constantFrom("1", "2", "3"),
    back: fc.integer({ min: 0, max: 3 }),
    service: name,
    name,
    language: fc.constantFrom("", "cpp", "java", "nodejs", "toString"),
    kind: fc.constantFrom(undefined, "internal", "server", "client", "producer", "consumer"),
    failed: fc.boolean(),
    micros: fc.integer({ min: 1, max: 5_000 }),
    durationMicros: fc.integer({ min: 0, max: 9_000 }),
    tags: fc.oneof({ weight: 4, arbitrary: fc.constant({}) }, fc.record({ "db.system": name })),
  });
  const property = fc.asyncProperty(
    fc.array(record, { minLength: 1, maxLength: 40, size: "max" }),
    async (all) => {
      const linked = [...Map.groupBy(all, ({ trace }) => trace).values()].flatMap((own) =>
        own.map((each, i) => ({ ...each, id: `${i + 1}`, parent: `${Math.max(0, i - each.back)}` })),
      );
      expect((await importFiles({ "a.json": otlp(linked) })).application.traces).toBeGreaterThan(0);
    },
  );
  await fc.assert(property, { numRuns: 20 });
});

test("reports an X-Ray segment that is not valid JSON", () => {
  const segment = {
    trace_id: "1-5f84c7a1-0123456789abcdef01234567",
    name: "front",
    start_time: 1,
    end_time: 2,
  };
  const Segments = [JSON.stringify({ ...segment, id: "53995c3f42cd8ad8" }), '{"id":'].map((Document) => ({
    Document,
  }));
  const { problem, spans } = spansOfText(JSON.stringify({ Traces: [{ Segments }] }), {
    requireText() {},
    addSpans() {},
  });
  expect([spans.length, problem]).toEqual([1, expect.stringContaining("in 1 X-Ray segment")]);
});
