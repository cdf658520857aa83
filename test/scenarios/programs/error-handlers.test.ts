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

const TEST = '(e) => e.code === "EPIPE"';
const OTHER = '(e) => e.code === "ECONNRESET"';

test.each([
  ['const { isLost } = require("./errors");', `module.exports = { isLost: ${TEST} };`],
  ['const isLost = require("./errors").test;', `const test = ${OTHER};\nexports.test = ${TEST};`],
  ['const isLost = require("./errors");', `module.exports = ${TEST};`],
  ['import isLost from "./errors.js";', `module.exports = ${TEST};`],
  ['import errors from "./errors.js";\nconst { isLost } = errors;', `module.exports.isLost = ${TEST};`],
  ['import { isLost } from "./errors.js";', 'module.exports = { ...require("./more") };'],
])("%j finds the export of %j", (top, module) => {
  const more = `exports.isLost = ${TEST};`;
  expect(
    wordsIn({ "pay.js": `${top}\n${catching("isLost(e)")}`, "errors.js": module, "more.js": more }),
  ).toEqual(["EPIPE"]);
});

const CLIENT = `export class Client {
  constructor(private readonly api: Api, private readonly policy: Policy = { check: ${OTHER} }) {}
  async pay() { try { await send(); } catch (e) { if (this.policy.check(e)) {} } }
}`;

test.each([
  [`new Client(api, { check: ${TEST} });`, ["EPIPE"]],
  ["new Client(api, undefined);", ["ECONNRESET"]],
  [
    `const check = ${TEST};\nnew Client(a, { check });\nnew Client(b, { check: check.bind(null) });`,
    ["EPIPE"],
  ],
  [`new Client(a, { check: ${TEST} });\nnew Client(b);`, []],
  ["new Client(...parts);", []],
  ["container.register(Client);", []],
  [`function other(Client) { new Client(a); }\nnew Client(b, { check: ${TEST} });`, ["EPIPE"]],
])("after %j, a constructor's parameter compares %j", (uses, words) => {
  expect(wordsIn({ "pay.ts": `${CLIENT}\n${uses}` })).toEqual(words);
});

test.each([
  ['match(e).with({ code: "EPIPE" }, retry)', ["EPIPE"]],
  ['match(e).with({ code: P.union("EPIPE", "ESOCKET"), status: "x" }, retry)', ["EPIPE", "ESOCKET"]],
])("the pattern %s compares %j", (condition, words) => {
  expect(wordsIn({ "pay.ts": catching(condition) })).toEqual(words);
});

test("the literal error of a unit test is no constant of the helper", () => {
  const text = `const isLost = ${TEST};\nisLost({ code: "ECONNRESET" });\nsend().catch(isLost);`;
  expect(wordsIn({ "pay.ts": text })).toEqual(["EPIPE"]);
});

test("cyclic classes and calls end", () => {
  const text = `class A extends B { m() { return this.n(); } }\nclass B extends A { constructor(n) { this.n = n; } }
    const f = (g) => f(g)(g);\n${catching("new A().m(e) || new B().x(e) || f(f)(e)")}`;
  expect(wordsIn({ "pay.ts": text })).toEqual([]);
});

test("a builder that copies its own options in many methods is resolved", () => {
  const methods = ["a", "b", "c", "d"].map(
    (name) => `${name}() { return new Builder({ ...this.props, ${name}: 1 }); }`,
  );
  const text = `class Builder { constructor(props) { this.props = props; } ${methods.join("\n")}
    async pay() { try { await send(); } catch (e) { if (this.props.isLost(e)) {} } } }
    new Builder({ isLost: ${TEST} });`;
  expect(wordsIn({ "pay.ts": text })).toEqual(["EPIPE"]);
});

test("a rest parameter is a list of constants", () => {
  const top =
    'const anyOf = (_, ...codes) => (e) => codes.includes(e.code);\nconst isLost = anyOf("name", "EPIPE", "ESOCKET");';
  expect(wordsIn({ "pay.ts": `${top}\n${catching("isLost(e)")}` })).toEqual(["EPIPE", "ESOCKET"]);
});

test("a field gives no comparison if the project calls a method that replaces it", () => {
  const text = `class Client { codes = ["EPIPE"]; use(codes) { this.codes = codes; }
    async pay() { try { await send(); } catch (e) { if (this.codes.includes(e.code)) {} } } }`;
  expect(wordsIn({ "pay.ts": text })).toEqual(["EPIPE"]);
  expect(wordsIn({ "pay.ts": `${text}\nnew Client().use(["ETIMEDOUT"]);` })).toEqual([]);
});
