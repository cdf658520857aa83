/** Tests `--load`: errors in a module, and what happens to results when a module changes. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { PROGRAM, SCENARIO } from "../models/system/program.ts";
import { bokisimIn } from "./launch.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-load-"));
afterAll(() => rmSync(directory, { recursive: true }));

const bokisim = bokisimIn(directory);

const write = (name: string, text: string): void => writeFileSync(join(directory, name), text);
const edited = (from: string, to: string): string => {
  expect(PROGRAM).toContain(from);
  return PROGRAM.replace(from, to);
};

write("my.yaml", SCENARIO);
write("my-log.ts", PROGRAM);
write("typo.js", "let a = 1;\nlet b = = 2;\n");

describe("an unusable module causes status 2 and a message that names it", () => {
  test.each<[what: string, file: string, text: string | undefined, description: string]>([
    ["does not exist", "./none.ts", undefined, "./none.ts: no such file\n"],
    [
      "is not a module",
      "my.yaml",
      undefined,
      "my.yaml is not a program; the file name must end in .ts, .mts, .js or .mjs\n",
    ],
    [
      "exports nothing",
      "./nothing.ts",
      "export const a = 1;\n",
      './nothing.ts has no default export; it needs "export default defineSystem({ ... })", or defineFunctions({ ... }) or defineDesign({ ... })\n',
    ],
    [
      "exports something else",
      "five.ts",
      "export default 5;\n",
      "five.ts: the default export is not a system; create one with defineSystem({ ... })\n",
    ],
    [
      "throws",
      "throws.ts",
      'const a: number = 1;\nthrow new Error("no luck");\nexport default "";\n',
      "throws.ts throws when it is loaded: no luck (throws.ts:2)\n",
    ],
    [
      "imports a missing module",
      "far.ts",
      'import "./my-log.js";\nexport default 1;\n',
      "far.ts cannot be loaded: Cannot find module 'my-log.js' imported from far.ts; imports must use the full file name, with .ts at its end\n",
    ],
    [
      "has a name that is taken",
      "taken.ts",
      edited('name: "register"', 'name: "boki"'),
      "taken.ts: the name boki belongs to a built-in system; choose another\n",
    ],
    [
      "has two systems with the same name",
      "both.ts",
      edited("export default register;", "export default [register, register];"),
      "both.ts defines the system register twice; rename one\n",
    ],
    [
      "has a function that does nothing",
      "idle.ts",
      "export default { functions: { pay: { description: 'Pays.' } } };\n",
      'idle.ts: the function "pay": run must be a generator method *run() with the code, but it is undefined\n',
    ],
    [
      "has a function whose argument is a string",
      "text.ts",
      "export default { functions: { pay: { description: 'Pays.', arguments: { who: 'me' }, *run() {} } } };\n",
      'text.ts: the function "pay": arguments.who must be a number, but it is "me"\n',
    ],
    [
      "has no table of functions",
      "null.ts",
      "export default { functions: null };\n",
      "null.ts: the argument of defineFunctions must be an object of functions by name, but it is null\n",
    ],
    [
      "has a syntax error in its types",
      "types.ts",
      "const a = 1;\nlet b: = 2;\nexport default a;\n",
      "types.ts:2:8  Unexpected token",
    ],
    [
      "imports a file with a syntax error",
      "outer.ts",
      'import "./typo.js";\nexport default 1;\n',
      "typo.js:2:9  Unexpected token '='\n  2 | let b = = 2;\n    |         ^\n",
    ],
  ])("%s", async (_, file, text, description) => {
    if (text !== undefined) write(file, text);
    const { status, out, err } = await bokisim("validate", "my.yaml", "--load", file);
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err.slice(0, description.length)).toBe(description);
  });

  test("has a mayCrash that returns a list", async () => {
    write(
      "listed.ts",
      edited("export default register;", 'export default { ...register, mayCrash: () => ["server"] };'),
    );
    const { status, err } = await bokisim(
      "fuzz",
      "--system",
      "register",
      "--load",
      "listed.ts",
      "--runs",
      "5",
    );
    expect({ status, err }).toEqual({ status: 2, err: expect.stringContaining("mayCrash() must return") });
  });

  test("reuses the name of another module's system", async () => {
    write("same.ts", PROGRAM);
    expect(await bokisim("validate", "my.yaml", "--load", "my-log.ts", "--load", "./same.ts")).toEqual({
      status: 2,
      out: "",
      err: "./same.ts: my-log.ts also defines the system register; rename one\n",
    });
  });

  test.each<[statement: string, description: RegExp]>([
    ["throw new Error('late')", /^bokisim: .*late\.ts:\d+ .*\nError: late\n/],
    ["throw 'late'", /^bokisim: late\.ts threw "late"/],
    ["process.exit()", /^bokisim: .*late\.ts:\d+ .*\nError: it calls process\.exit\(\)/],
  ])("does this during a run: %s", async (statement, description) => {
    write("late.ts", edited("receive(state, from, message, out) {", `receive() { ${statement};`));
    const { status, err } = await bokisim("run", "my.yaml", "--load", "late.ts", "--quiet");
    expect({ status, err }).toEqual({ status: 2, err: expect.stringMatching(description) });
  });

  test.each<[statement: string, description: RegExp]>([
    ["process.exit();", /^late\.ts throws when it is loaded: it calls process\.exit\(\).* \(late\.ts:1\)\n/],
    ["setTimeout(() => { throw new Error('later') });", /^bokisim: .*late\.ts:1 /],
    ["Promise.reject('later');", /^bokisim: late\.ts .*rejection: "later"\n$/],
    ["await new Promise(() => {});", /^late\.ts .*never settle/],
  ])("does this while loading: %s", async (statement, description) => {
    write("late.ts", `${statement} ${PROGRAM}`);
    const { status, err } = await bokisim("run", "my.yaml", "--load", "late.ts", "--quiet");
    expect({ status, err }).toEqual({ status: 2, err: expect.stringMatching(description) });
  });

  test.each<[value: string, description: RegExp]>([
    ["1n", /^bokisim: .*late\.ts:\d+ .*\nTypeError: .* BigInt/],
    ["endless", /^bokisim: late\.ts .*circular/],
  ])("has an input that a history cannot store: %s", async (value, description) => {
    const endless = "const endless: any = {};\nendless.self = endless;\n";
    write("late.ts", `${endless}${edited("input: ({ id }) => id", `input: () => ${value}`)}`);
    const run = ["run", "my.yaml", "--load", "late.ts", "--quiet", "--set", "check=true"];
    const { status, err } = await bokisim(...run, ...(value === "endless" ? ["--checked"] : []));
    expect({ status, err }).toEqual({ status: 2, err: expect.stringMatching(description) });
  });
});

test("a module's output is kept out of the JSON, and its open handles do not delay the exit", async () => {
  write(
    "chatty.ts",
    `console.log("I am here");\nsetInterval(() => {}, 1_000);\n${edited("receive(state, from, message, out) {", "receive(state, from, message, out) { console.log(message);")}`,
  );
  const { status, out, err } = await bokisim("run", "my.yaml", "--load", "chatty.ts", "--json", "--quiet");
  expect(status).toBe(0);
  expect(JSON.parse(out)).toHaveProperty("format", "bokisim-result-1");
  expect(err).toContain("I am here\n");
  expect(err).toMatch(/kind: ['"]write['"]/);
});

describe("results produced with a module", () => {
  test("need the module again", async () => {
    const load = ["--load", "my-log.ts"];
    expect(await bokisim("run", "my.yaml", ...load, "--quiet", "--out", "made")).toMatchObject({ status: 0 });
    const question = ["spacetime", "made", "--op", "read", "--quiet"];
    const { status, err } = await bokisim(...question);
    expect(status).toBe(2);
    expect(err).toContain('found "register", which is not a known system');
    expect(err).toContain("--load");
    expect(await bokisim(...question, ...load)).toMatchObject({ status: 0 });
  });

  test("are recognised as stale if the module has changed", async () => {
    const receive = "receive(state, from, message, out) {";
    const isDeaf = 'readFileSync(["is", "deaf"].join("-"), "utf8") === "yes"';
    write("is-deaf", "no");
    write(
      "later.ts",
      `import { readFileSync } from "node:fs";\n${edited(receive, `${receive} if (${isDeaf}) return;`)}`,
    );
    const load = ["--load", "later.ts", "--quiet"];
    await bokisim("run", "my.yaml", ...load, "--out", "before");
    const states = async () =>
      (await bokisim("replay", "before", "--at", "1ms", "--node", "server-1", ...load)).err;
    const warning = expect.stringMatching(/^A module used by before.* has changed/);
    expect(await states()).toBe("");
    write("is-deaf", "yes");
    expect(await states()).toEqual(warning);
    write("later.ts", edited("value: 0", "value: 1"));
    expect(await states()).toEqual(warning);
  });

  test("use one version of the module, even if it is edited during the command", async () => {
    const edit = 'setImmediate(() => appendFileSync("edited.ts", "// better"))';
    write("edited.ts", PROGRAM);
    write(
      "outer.mts",
      `import { appendFileSync } from "node:fs";\nimport { isMainThread } from "node:worker_threads";\nexport { default } from "./edited.ts";\nif (isMainThread) ${edit};\n`,
    );
    expect(await bokisim("run", "my.yaml", "--load", "outer.mts", "--quiet")).toMatchObject({
      status: 2,
      err: "Error in user code: outer.mts, or what it imports, has changed since it was loaded; run the command again\n",
    });
  });

  test("are recomputed by a sweep if a file that the module imports has changed", async () => {
    write("outer.mts", 'export { default } from "./inner.ts";\n');
    write("inner.ts", PROGRAM);
    const sweep = ["sweep", "my.yaml", "--over", "settings.servers=1,2", "--seeds", "1", "--out", "swept"];
    const made = async (): Promise<string[]> => {
      const { status, err } = await bokisim(...sweep, "--load", "outer.mts");
      expect(status, err).toBe(0);
      return err.match(/^\d of 2 runs/gm) ?? [];
    };
    expect(await made()).toHaveLength(2);
    expect(await made()).toHaveLength(0);
    write("inner.ts", edited("value: 0", "value: 1"));
    expect(await made()).toHaveLength(2);
  });
});
