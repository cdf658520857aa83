/** Reads of a response's body. The oracle is the same code outside any simulation, with a stream that fails after each number of chunks. */

import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const call = (cluster) => cluster.call("f");
const tolerant = (cluster) => call(cluster).catch(() => cluster.settle());
const warnings = () => console.warn.mock.calls.flat();

async function* chunksOf(words, failsAt) {
  for (const [i, word] of [...words, undefined].entries()) {
    await new Promise((resolve) => setTimeout(resolve, 1));
    if (i === failsAt) throw new Error("terminated");
    if (word !== undefined) yield Buffer.from(word);
  }
}

const RESULTS = {
  response: (chunks) => new Response(ReadableStream.from(chunks), { status: 201, headers: { id: "7" } }),
  field: (chunks) => ({ status: 201, body: ReadableStream.from(chunks) }),
  mock: (chunks) => ({ status: 201, body: ReadableStream.from(chunks), async json() {} }),
  node: (chunks) => ({ status: 201, body: Readable.from(chunks) }),
};

const web = (body) => (body instanceof Readable ? Readable.toWeb(body) : body);

/** Each adds what it has read to `seen`. */
const READERS = {
  async loop({ body }, seen) {
    for await (const chunk of body) seen.push(String(chunk));
  },
  async reader({ body }, seen) {
    const reader = web(body).getReader();
    for (let step = await reader.read(); !step.done; step = await reader.read())
      seen.push(String(step.value));
  },
  async pipe({ body }, seen) {
    for await (const chunk of web(body).pipeThrough(new TextDecoderStream())) seen.push(chunk);
  },
  whole: async (result, seen) => seen.push(await (result.text?.() ?? text(result.body))),
  clone: async (result, seen) => seen.push(await (result.clone?.().text() ?? text(result.body))),
  async first({ body }, seen) {
    for await (const chunk of body) return seen.push(String(chunk));
  },
  ignore: async () => {},
};

const functionFor = (get, read, outcomes) => async () => {
  const [result, seen] = [await get(), []];
  const ending = await read(result, seen).then(
    () => "complete",
    () => "broken",
  );
  outcomes.add(`${result.status} ${result.headers?.get("id")} ${ending} ${seen.join("")}`);
};

test("with streamsBodies, timeouts cause the outcomes of a stream that fails after any number of chunks", () =>
  fc.assert(
    fc.asyncProperty(
      fc.array(fc.constantFrom("a", "bc", "é"), { maxLength: 4 }),
      fc.constantFrom(...Object.keys(RESULTS)),
      fc.constantFrom(...Object.keys(READERS)),
      async (words, kind, reader) => {
        const [expected, found] = [new Set(), new Set()];
        const resultFor = async (failsAt) => RESULTS[kind](chunksOf(words, failsAt));
        for (let failsAt = 0; failsAt <= words.length + 1; failsAt++)
          await functionFor(() => resultFor(failsAt), READERS[reader], expected)();
        const get = external("get", () => async () => resultFor(), { streamsBodies: true });
        console.warn.mockClear();
        const f = functionFor(get, READERS[reader], found);
        await checkEveryFault({ f }, tolerant, { faults: ["timeout"], strict: true });
        expect(found).toEqual(expected);
        expect(warnings()).toEqual([]);
      },
    ),
    { seed: 1, numRuns: Number(process.env.BODY_RUNS ?? 40) },
  ));

test.each(Object.keys(RESULTS))("correct code passes every fault with a %s", async (kind) => {
  const get = external("get", () => async () => RESULTS[kind](chunksOf(["a", "b"])), { streamsBodies: true });
  async function f() {
    const seen = [];
    await READERS.pipe(await get(), seen);
    return seen.join("");
  }
  async function body(cluster) {
    const reply = await call(cluster).catch(() => "ab");
    await cluster.settle();
    expect(reply).toBe("ab");
  }
  await checkEveryFault({ f }, body, { faults: "all", strict: true });
  expect(warnings()).toEqual([]);
});

test("a failure names the read and the user's line, and its replay repeats it", async () => {
  const get = external("get", () => async () => RESULTS.response(chunksOf(["a", "b"])), {
    streamsBodies: true,
  });
  async function f() {
    const seen = [];
    await READERS.loop(await get(), seen).catch(() => {});
    return seen.join("");
  }
  const body = async (cluster) => expect(await call(cluster).catch(() => "ab")).toBe("ab");
  const { message } = await failureOf(checkEveryFault({ f }, body, { faults: ["timeout"] }));
  expect(message).toMatch(/timeout of get\(\)\.body\.read\(\).* \(streamed-bodies\.slow\.test\.ts:\d+\)/);
  const replay = /replay: "(.*)"/.exec(message)[1];
  expect((await failureOf(checkEveryFault({ f }, body, { replay }))).message).toContain("body.read");
});

test("a read obeys the request's signal, and gets the error of onTimeout", async () => {
  const options = {
    streamsBodies: true,
    obeysSignals: true,
    onTimeout: () => Promise.reject(new Error("terminated")),
  };
  const get = external("get", () => async () => RESULTS.response(chunksOf(["a", "b"])), options);
  const errors = new Set();
  async function f() {
    const response = await get({ signal: AbortSignal.timeout(500) });
    await response.text().catch(({ name, message }) => errors.add(name === "Error" ? message : name));
  }
  await checkEveryFault({ f }, tolerant, { faults: ["timeout", "stall"], stall: "1s" });
  expect(errors).toEqual(new Set(["terminated", "TimeoutError"]));
});

test("an abort between two reads ends the stream", async () => {
  const options = { streamsBodies: true, obeysSignals: true };
  const get = external("get", () => async () => RESULTS.response(chunksOf(["a", "b"])), options);
  async function f() {
    const controller = new AbortController();
    const reader = (await get({ signal: controller.signal })).body.getReader();
    await reader.read();
    controller.abort();
    return reader.read().catch(({ name }) => name);
  }
  expect(await runOnce({ f }, call)).toBe("AbortError");
});

test("a response and a stream keep the fields that the fake has added", async () => {
  const get = external(
    "get",
    () => async () => [
      Object.defineProperty(new Response("a"), "url", { value: "/a" }),
      Object.assign(Readable.from([{ row: 1 }]), { statusCode: 200 }),
    ],
    { streamsBodies: true },
  );
  async function f() {
    const [response, stream] = await get();
    return [response.url, stream.statusCode, await stream.toArray()];
  }
  expect(await runOnce({ f }, call)).toEqual(["/a", 200, [{ row: 1 }]]);
});

test("a whole body can be read into the function's buffer", async () => {
  const get = external("get", () => async () => new Response("abc"), { streamsBodies: true });
  async function f() {
    const [reader, parts] = [(await get()).body.getReader({ mode: "byob" }), []];
    const read = () => reader.read(new Uint8Array(2));
    for (let step = await read(); !step.done; step = await read())
      parts.push(String(Buffer.from(step.value)));
    return parts;
  }
  expect(await runOnce({ f }, call)).toEqual(["ab", "c"]);
});

test("a response with further methods keeps them, and causes a warning", async () => {
  class Reply extends Response {
    async words() {
      return (await this.text()).split(" ");
    }
  }
  const get = external("get", () => async () => new Reply(ReadableStream.from([Buffer.from("a b")])), {
    streamsBodies: true,
    addsRemoteMethods: false,
  });
  const f = async () => expect(await (await get()).words()).toEqual(["a", "b"]);
  await checkEveryFault({ f: async () => void (await f()) }, tolerant, { faults: ["timeout"] });
  expect(warnings()).toEqual(["Reading the body of get() gets no faults, because it is a stream."]);
});

const json = async () => 1;
const unusable = {
  get() {
    throw new Error("bokisim must not read the body of a mock");
  },
};

test.each([
  ["the real prototype", () => Object.create(Response.prototype, { json: { value: json } })],
  [
    "a stream, but no headers",
    () => ({ [Symbol.toStringTag]: "Response", body: new ReadableStream(), json }),
  ],
  [
    "a getter that throws",
    () => Object.defineProperty({ [Symbol.toStringTag]: "Response", json }, "body", unusable),
  ],
  ["a real response and such a getter", () => Object.defineProperty(Response.json(1), "body", unusable)],
])("a mock of a response with %s works", async (_, create) => {
  const get = external("get", () => async () => create());
  expect(await runOnce({ f: async () => (await get()).json() }, call)).toBe(1);
});

test("a response in a handle gets faults, and a mock can still read its own body", async () => {
  const create = async () => ({
    raw: RESULTS.response(chunksOf(["a"])),
    body: ReadableStream.from(chunksOf(["b"])),
    async text() {
      return text(this.body);
    },
  });
  const get = external("get", () => create, { streamsBodies: true });
  const outcomes = new Set();
  async function f() {
    const result = await get();
    const { body } = result;
    const own = result.body === body && (await result.text());
    outcomes.add(own + (await result.raw.text().catch(() => "!")));
  }
  await checkEveryFault({ f }, tolerant, { faults: ["timeout"], strict: true });
  expect(outcomes).toEqual(new Set(["ba", "b!"]));
  expect(warnings()).toEqual([]);
});

test("the option causes a warning for a response to which it cannot apply", async () => {
  class Other {
    [Symbol.toStringTag] = "Response";
    status = 200;
  }
  const get = external("get", () => async () => new Other(), { streamsBodies: true });
  await checkEveryFault({ f: async () => (await get()).status }, tolerant, {
    faults: ["timeout"],
    strict: true,
  });
  expect(warnings()).toEqual([expect.stringContaining("needs a Response of Node.js or undici")]);
});

test("a stream keeps its encoding", async () => {
  const create = async () => Readable.from([Buffer.from("é")], { objectMode: false }).setEncoding("utf8");
  const get = external("get", () => create, { streamsBodies: true });
  expect(await runOnce({ f: async () => (await get()).toArray() }, call)).toEqual(["é"]);
});

const streamed = () => new Response(ReadableStream.from([Buffer.from("a")]));
const events = () => new Response("data: a\n\n", { headers: { "content-type": "text/event-stream" } });
const plain = () => ({ body: Readable.from(["a"]) });

test.each([
  ["a streamed response", 1, streamed, "whole"],
  ["server-sent events", 1, events, "loop"],
  ["a stream of Node.js", 1, plain, "loop"],
  ["a response that is not read", 0, streamed, "ignore"],
  [
    "streamed JSON",
    0,
    () => new Response(streamed().body, { headers: { "content-type": "application/json" } }),
    "whole",
  ],
  ["a whole response", 0, () => Response.json({}), "loop"],
  ["a streamed response with the option false", 0, streamed, "whole", false],
  ["a stream of Node.js with the option false", 0, plain, "loop", false],
])("%s causes %i warnings", async (_, count, create, reader, streamsBodies) => {
  const get = external("get", () => async () => create(), { streamsBodies });
  const f = async () => READERS[reader](await get(), []);
  await checkEveryFault({ f }, tolerant, { faults: ["timeout"], strict: true });
  expect(warnings()).toEqual(Array(count).fill(expect.stringContaining("{ streamsBodies: true }")));
});
