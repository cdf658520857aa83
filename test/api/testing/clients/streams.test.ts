/** A function or a fake can read a stream that the other fills later, on another event loop. */

import { createInterface } from "node:readline";
import { PassThrough, Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";

afterEach(() => void vi.restoreAllMocks());

/** Writes each line after its delay. */
async function feed(lines, write, end) {
  for (const { line, ms } of lines) {
    await new Promise((resolve) => setTimeout(resolve, ms));
    write(Buffer.from(line));
  }
  end();
}

function nodeStream(lines) {
  const stream = new PassThrough();
  void feed(
    lines,
    (chunk) => stream.write(chunk),
    () => stream.end(),
  );
  return stream;
}

const webStream = (lines) =>
  new ReadableStream({
    start: (sink) =>
      void feed(
        lines,
        (chunk) => sink.enqueue(chunk),
        () => sink.close(),
      ),
  });

const joined = (chunks) => Buffer.concat(chunks).toString();

async function iterated(stream) {
  const chunks = [];
  for await (const chunk of stream) chunks.push(chunk);
  return chunks;
}

const WAYS = {
  iteration: [nodeStream, async (stream) => joined(await iterated(stream))],
  consumer: [nodeStream, text],
  listeners: [
    nodeStream,
    (stream, chunks = []) =>
      new Promise((resolve) =>
        stream.on("data", (chunk) => chunks.push(chunk)).on("end", () => resolve(joined(chunks))),
      ),
  ],
  pipeline: [
    nodeStream,
    (stream, chunks = []) =>
      pipeline(stream, new Writable({ write: (chunk, _, done) => done(void chunks.push(chunk)) })).then(() =>
        joined(chunks),
      ),
  ],
  readline: [
    nodeStream,
    async (input) => (await iterated(createInterface({ input }))).map((line) => `${line}\n`).join(""),
  ],
  "web stream": [webStream, async (stream) => joined(await iterated(stream))],
  "web reader": [
    webStream,
    async (stream, chunks = []) => {
      const reader = stream.getReader();
      for (let next = await reader.read(); !next.done; next = await reader.read()) chunks.push(next.value);
      return joined(chunks);
    },
  ],
  response: [(lines) => new Response(webStream(lines)), (response) => response.text()],
};

const timedLines = fc.array(
  fc.record({ line: fc.nat().map((n) => `${n}\n`), ms: fc.integer({ min: 5, max: 200 }) }),
  { minLength: 1, maxLength: 3 },
);

test.each(Object.keys(WAYS))(
  "a function reads the whole stream, and then gets faults: %s",
  { timeout: 0 },
  (way) =>
    fc.assert(
      fc.asyncProperty(timedLines, async (lines) => {
        vi.spyOn(console, "warn").mockImplementation(() => {});
        const [create, read] = WAYS[way];
        const files = external("files", () => ({
          saved: [],
          open: async () => ({ body: create(lines) }),
          async save(content) {
            this.saved.push(content);
          },
        }));
        async function f() {
          const content = await read((await files.open()).body);
          await files.save(content).catch(() => files.save(content));
        }
        await runOnce({ f }, (cluster) => cluster.call("f"));
        expect([...files.saved]).toEqual([lines.map(({ line }) => line).join("")]);
        async function body(cluster) {
          await cluster.call("f").catch(() => {});
          expect(files.saved.length, "copies").toBeLessThan(2);
        }
        await expect(checkEveryFault({ f }, body, { faults: ["timeout"], runs: 40 })).rejects.toThrow(
          /copies: expected 2/,
        );
      }),
      { numRuns: 3 },
    ),
);

test("a fake reads a stream that the function fills later, and fills one that the function reads", () =>
  fc.assert(
    fc.asyncProperty(timedLines, async (lines) => {
      const files = external("files", () => ({
        async upload({ body }) {
          this.content = await text(body);
        },
        download: (target) => pipeline(nodeStream(lines), target),
      }));
      async function f(ctx) {
        await files.upload({ body: nodeStream(lines) });
        const target = new PassThrough();
        await files.download(target);
        const content = await text(target);
        await ctx.sleep("1ms");
        return content;
      }
      const whole = lines.map(({ line }) => line).join("");
      expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toBe(whole);
      expect(files.content).toBe(whole);
    }),
    { numRuns: 5 },
  ));

test("a response that is complete stays as it is when a function is stuck for another reason", async () => {
  const api = external("api", () => ({ fetch: async () => new Response("ok") }));
  async function f() {
    await (await api.fetch()).text();
    await new Promise(() => {});
  }
  const { message } = await runOnce({ f }, (cluster) => cluster.call("f")).catch((error) => error);
  expect(message).toMatch(/api\.fetch\(\)/);
  expect(message).not.toMatch(/\.text\(/);
});

/** The ways in which SDKs stop reading a response. */
const ENDINGS = {
  async "cancel, release and wait"(reader) {
    const cancelled = reader.cancel("enough");
    reader.releaseLock();
    await cancelled;
  },
  async "cancel, wait and release"(reader) {
    await reader.cancel("enough");
    reader.releaseLock();
  },
  async "watch, cancel and release"(reader) {
    const closed = reader.closed.catch(() => {});
    await Promise.all([reader.cancel("enough"), reader.releaseLock(), closed]);
  },
  async "cancel without waiting, and release"(reader) {
    reader.cancel("enough").catch(() => {});
    reader.releaseLock();
  },
  async "release during a read"(reader) {
    await Promise.allSettled([reader.read(), reader.releaseLock()]);
  },
  release: async (reader) => reader.releaseLock(),
};

const createFeed = () => ({
  reasons: [],
  async open() {
    return new ReadableStream({
      pull: (sink) => new Promise((resolve) => setTimeout(resolve, 5)).then(() => sink.enqueue("line")),
      cancel: (reason) => void this.reasons.push(reason),
    });
  },
});

test.each(Object.keys(ENDINGS))(
  "a reader ends as it does in Node.js, without a warning: %s",
  async (ending) => {
    vi.spyOn(console, "warn").mockImplementation(() => {});
    async function read(service) {
      const stream = await service.open();
      const reader = stream.getReader();
      for (let i = 0; i < 3; i++) await reader.read();
      await ENDINGS[ending](reader);
      return stream.locked;
    }
    const [real, fake] = [createFeed(), external("feed", createFeed)];
    const expected = [await read(real), real.reasons];
    async function body(cluster) {
      const isLocked = await cluster.withoutFaults(() => cluster.call("f"));
      expect([isLocked, [...fake.reasons]]).toEqual(expected);
      await cluster.call("f").catch(() => {});
      await cluster.settle();
    }
    await checkEveryFault({ f: () => read(fake) }, body, { faults: ["timeout", "crash", "stall"], runs: 60 });
    expect(console.warn.mock.calls).toEqual([]);
  },
);

test("a timer that a stream sets while it is cancelled outlives the function", async () => {
  const feed = external("feed", () => ({
    reasons: [],
    async open() {
      return new ReadableStream({
        start: (sink) => void setTimeout(() => sink.enqueue("line"), 5),
        cancel: async (reason) => void setTimeout(() => this.reasons.push(reason), await 500),
      });
    },
  }));
  async function f() {
    const reader = (await feed.open()).getReader();
    await reader.read();
    await ENDINGS["cancel, release and wait"](reader);
  }
  await runOnce({ f }, (cluster) => cluster.call("f").then(() => cluster.sleep("1s")));
  expect([...feed.reasons]).toEqual(["enough"]);
});

test("a fake's own method with the name cancel still needs an await", async () => {
  const orders = external("orders", () => ({ async cancel() {} }));
  const f = async () => void orders.cancel();
  await expect(runOnce({ f }, (cluster) => cluster.call("f"))).rejects.toThrow("never awaits orders.cancel");
});
