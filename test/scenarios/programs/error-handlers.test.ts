/** Finding a call's error handlers in source that only a bundler or a test runner can load. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { codeOf, comparisonsIn } from "../../../scenarios/programs/error-handlers/comparisons.ts";
import { handlersOf } from "../../../scenarios/programs/error-handlers/handlers.ts";
import { SourceFiles } from "../../../scenarios/programs/error-handlers/source-files.ts";

const root = mkdtempSync(join(tmpdir(), "bokisim-handlers-"));
afterAll(() => rmSync(root, { recursive: true }));

/** Returns the words that the handlers of `send()` in the first file compare. */
function wordsIn(texts) {
  const folder = mkdtempSync(join(root, "case"));
  for (const [name, text] of Object.entries(texts)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const [name, text] = Object.entries(texts)[0];
  const before = text.slice(0, text.indexOf("send()")).split("\n");
  const site = {
    stack: `Error\n    at pay (${join(folder, name)}:${before.length}:${before.at(-1).length + 1})`,
  };
  return handlersOf(site, new SourceFiles())
    .flatMap(({ code, values }) => comparisonsIn(codeOf(code, values), values))
    .map(({ word }) => word);
}

const catching = (condition) =>
  `async function pay() { try { await send(); } catch (e) { if (${condition}) {} } }`;
const HELPER = 'export const isLost = (e: any) => e.code === "EPIPE";';

test.each([
  ["./errors", "src/pay/errors.ts"],
  ["./errors.js", "src/pay/errors.ts"],
  ["../errors", "src/errors/index.ts"],
  ["@/lib/errors", "src/lib/errors.ts"],
  ["~/errors", "errors.ts"],
])("the import of %s leads to %s", (specifier, file) => {
  const main = `import { isLost } from "${specifier}";\n${catching("isLost(e)")}`;
  expect(wordsIn({ "src/pay/pay.ts": main, [file]: HELPER })).toEqual(["EPIPE"]);
});

test.each([
  ["pay.ts", `enum Codes { Lost = "EPIPE" }\r\n${catching("(<any>e).code === Codes.Lost")}`],
  ["pay.ts", `const Status = { EPIPE: 4 };\n${catching("e.code === Status.EPIPE")}`],
  ["pay.ts", catching('hasCode(e, "EPIPE")')],
  ["pay.ts", 'const pay = () => retry(() => send(), { retryOn: ["EPIPE"] });'],
  ["pay.ts", 'async function pay() { const [e] = await to(send()); return e?.code === "EPIPE"; }'],
  ["pay.ts", 'const policy = retry(handleWhen((e) => e.code === "EPIPE"));\npolicy.execute(() => send());'],
  ["pay.tsx", `const page = <b>é</b>;\n${catching('e.code === "EPIPE"')}`],
  ["pay.cjs", `\uFEFF"use strict";\nreturn;\n${catching('e.code === "EPIPE"')}`],
  [
    "pay.ts",
    `@Injectable() export class Payments {
      constructor(@Inject() private readonly api: Api) {}
      async pay() { await this.api.send().catch((e) => this.#isLost(e)); }
      #isLost({ code }) { return code === "EPIPE"; }
    }`,
  ],
])("the syntax of %s is understood: %j", (name, text) => {
  expect(wordsIn({ [name]: text })).toEqual(["EPIPE"]);
});

test.each([
  ["a syntax error", { "pay.ts": `${catching('e.code === "EPIPE"')} }` }],
  ["a missing module", { "pay.ts": `import { isLost } from "./none";\n${catching("isLost(e)")}` }],
  [
    "cyclic names",
    { "pay.ts": `const a = b, b = [a], f = () => f(a);\n${catching("a.includes(e.code) || f()")}` },
  ],
  [
    "cyclic modules",
    { "pay.ts": `import { isLost } from "./a";\n${catching("isLost(e)")}`, "a.ts": 'export * from "./a";' },
  ],
  [
    "another call's handler",
    { "pay.ts": `async function undo(e) { return e.code === "EPIPE"; }\n${catching("await undo(order)")}` },
  ],
  [
    "a settled promise",
    { "pay.ts": catching('e.code === "EPIPE"').replace("send()", "Promise.allSettled([send()])") },
  ],
  [
    "a test's own handler",
    { "pay.ts": 'check({ pay: workflow(() => send()) }).catch((e) => e.code === "EPIPE");' },
  ],
])("%s gives no comparison", (_, texts) => {
  expect(wordsIn(texts)).toEqual([]);
});
