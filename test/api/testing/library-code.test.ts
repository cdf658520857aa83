/** Loggers, middleware and runtimes that run inside a function. */

import { execFileSync } from "node:child_process";
import fs, { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterAll, afterEach, beforeEach, expect, test, vi } from "vitest";
import { failureOf } from "./failures.ts";

const root = mkdtempSync(join(tmpdir(), "bokisim-library-"));
afterAll(() => rmSync(root, { recursive: true }));
beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const RACE = `async (work, millis) => {
  let timer;
  const deadline = new Promise((resolve) => (timer = setTimeout(resolve, millis)));
  return Promise.race([work(), deadline]).finally(() => clearTimeout(timer));
}`;
const [ownRace, libraryRace] = ["src", "node_modules"].map((folder) => {
  const file = join(root, folder, "race.cjs");
  mkdirSync(join(root, folder));
  writeFileSync(file, `module.exports = ${RACE};`);
  return createRequire(file)(file);
});

const mail = external("mail", () => ({
  sent: 0,
  async send(millis = 0) {
    await new Promise((resolve) => setTimeout(resolve, millis));
    this.sent++;
  },
}));
const call = (cluster) => cluster.call("f");
const notify = async () => await mail.send(50);

const STEPS = {
  library: () => libraryRace(notify, 1000),
  own: () => ownRace(notify, 1000),
  expired: () => libraryRace(() => mail.send(5000), 10),
  plain: notify,
};

test("a library's race turns a forgotten await into a warning, and only a deliberate one hides it", () =>
  fc.assert(
    fc.asyncProperty(
      fc.array(fc.constantFrom(...Object.keys(STEPS)), { maxLength: 3 }),
      fc.record({ forgets: fc.boolean(), isWrapped: fc.boolean(), allowsBackgroundWork: fc.boolean() }),
      async (steps, { forgets, isWrapped, allowsBackgroundWork }) => {
        async function handler() {
          await mail.send();
          for (const step of steps) await STEPS[step]();
          if (forgets) void notify();
        }
        const f = isWrapped ? () => libraryRace(handler, 20_000) : handler;
        console.warn.mockClear();
        const verdict = await runOnce({ f }, call, { strict: true, allowsBackgroundWork }).then(
          () => console.warn.mock.calls.map(([text]) => text.split("(")[0]),
          () => "fails",
        );
        const isDeliberate = allowsBackgroundWork || steps.includes("own") || steps.includes("expired");
        const hasRace = isWrapped || steps.includes("library");
        const report = hasRace ? ["f returned without awaiting mail.send"] : "fails";
        expect(verdict).toEqual(forgets && !isDeliberate ? report : []);
      },
    ),
    { seed: 1, numRuns: 80 },
  ));

test("the loser of a library's race causes no warning", async () => {
  const file = join(root, "node_modules", "first.cjs");
  writeFileSync(file, "module.exports = (parts) => Promise.race(parts);");
  const first = createRequire(file)(file);
  const rivals = [() => [mail.send(20), mail.send().then(notify)], () => [notify(), "aborted"]];
  for (const start of rivals) await runOnce({ f: async () => await first(start()) }, call);
  expect(console.warn).not.toHaveBeenCalled();
});

test("a bug inside the error with which Effect rejects causes a warning", async () => {
  async function warningsOf(defect) {
    const cause = { [Symbol.for("effect/Runtime/FiberFailure/Cause")]: { defect } };
    const f = () => Promise.reject(Object.assign(new Error("wrapped"), cause));
    await runOnce({ f }, (cluster) => call(cluster).catch(() => {}));
    return console.warn.mock.calls.flat();
  }
  expect(await warningsOf(new Error("declined"))).toEqual([]);
  expect(await warningsOf(new TypeError("no status"))).toEqual([
    expect.stringContaining("TypeError: no status"),
  ]);
});

test("asynchronous writes to the standard output arrive, even if they fill a pipe", {
  timeout: 60_000,
}, () => {
  const script = `
    import fs, { write } from "node:fs";
    import { runOnce } from ${JSON.stringify(new URL("../../../api/testing.ts", import.meta.url))};
    // Node.js makes a pipe non-blocking when a program first uses this stream.
    process.stdout._handle.setBlocking(false);
    const send = (...given) => new Promise((resolve, reject) => fs.write(1, ...given, (error, count) => error ? reject(error) : resolve(count)));
    async function f() {
      const bytes = Buffer.alloc(3_000_000, "a");
      for (let sent = 0; sent < bytes.length; ) sent += await send(bytes, sent);
      await send("é", "utf8");
      await new Promise((resolve) => write(1, "!", resolve));
    }
    await runOnce({ f }, (cluster) => cluster.call("f"));`;
  const options = { input: script, encoding: "utf8", timeout: 50_000, maxBuffer: 4_000_000 };
  expect(
    execFileSync(process.execPath, ["--input-type=module"], options) === `${"a".repeat(3_000_000)}é!`,
  ).toBe(true);
});

test("a write of an invalid value throws, as it does in Node.js", async () => {
  const f = async () => void expect(() => fs.write(1, 5, () => {})).toThrow(TypeError);
  await runOnce({ f }, call);
});

test("an asynchronous write to a file is still real I/O", async () => {
  const file = fs.openSync(join(root, "log"), "w");
  const { promise: written, resolve } = Promise.withResolvers();
  await expect(runOnce({ f: async () => fs.write(file, "a", resolve) }, call)).rejects.toThrow("real I/O");
  await written;
  fs.closeSync(file);
});

test("a trace shows an argument with only methods as an object", async () => {
  const stack = { add() {} };
  const queue = external("queue", () => ({ send: async () => stack }));
  const f = async () => void (await queue.send(stack, { stack }));
  const { message } = await failureOf(
    runOnce({ f }, (cluster) => call(cluster).then(() => expect.unreachable())),
  );
  expect(message).toContain("queue.send({ ... }, { stack: { ... } }) -> ok");
});

test.each([
  ["reports", "use the operations of bokisim"],
  ["@sentry/node", "omit Sentry.init"],
  ["@mswjs/interceptors", "getResponse"],
  ["sonic-boom", "sync: true"],
])(
  "real I/O of a stream in the package %s has that name, a remedy and the user's line",
  async (name, remedy) => {
    const file = join(root, "node_modules", name, "index.cjs");
    mkdirSync(join(file, ".."), { recursive: true });
    writeFileSync(
      file,
      'const fs = require("node:fs"); module.exports = () => void fs.createReadStream(__filename);',
    );
    const read = createRequire(file)(file);
    const { message } = await failureOf(runOnce({ f: async () => read() }, call));
    expect(message.split("\n")[0]).toMatch(
      new RegExp(`in the package ${name}, .*${remedy}.*\\(library-code\\.test\\.ts:\\d+\\)$`),
    );
  },
);

test("a function can return the result of expect", async () => {
  vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const f = async () => expect(await mail.send()).toBeUndefined();
  expect(await runOnce({ f }, (cluster) => call(cluster).then(() => mail.sent))).toBe(1);
});
