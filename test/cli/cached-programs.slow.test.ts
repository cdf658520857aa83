/** `--load --cache` after edits of a program's modules. The oracle is the same command without the cache. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { builtCommand, builtPackage } from "../package/built.ts";
import { LINKS, write, writeChain } from "../scenarios/programs/module-chain.ts";
import { launch } from "./launch.ts";

const root = mkdtempSync(join(tmpdir(), "bokisim-cached-"));
afterAll(() => rmSync(root, { recursive: true }));

const { BOKISIM_NODES } = process.env;
/** The oldest supported Node and this one. Module hooks change often between releases. */
const NODES = [
  ...(BOKISIM_NODES === undefined ? [] : [["Node 26.1", join(BOKISIM_NODES, "node26.1/bin/node")]]),
  ["this Node", process.execPath],
];

const APPLICATION = `name: fares
functions: { api: { language: go, methods: { Fare: { steps: [{ run: fare }] } } } }
requests: { fare: { call: api.Fare } }`;
const SCENARIO = `name: fares
system: nightcore
application: app.yaml
duration: 100ms
workload: [{ name: riders, arrival: { constantRate: { rate: 50/s } } }]`;
const programOf = (imports, nanos) => `import { defineFunctions } from "bokisim/functions";
${imports}
export default defineFunctions({ fare: async ({ cpu }) => cpu(${nanos}) });`;

const EAGER = programOf('import { value } from "./first.mjs";', "value");
const LAZY = programOf(
  'import { createRequire } from "node:module";\nconst load = createRequire(import.meta.url);',
  'load("./late.cjs")',
);

function project(node, program) {
  const cwd = mkdtempSync(join(root, "project-"));
  write(join(cwd, "app.yaml"), APPLICATION);
  write(join(cwd, "fares.yaml"), SCENARIO);
  write(join(cwd, "fares.mjs"), program);
  const start = (...more) =>
    launch(node, [builtCommand(), "run", "fares.yaml", "--load", "fares.mjs", ...more], { cwd });
  async function run(cache) {
    const { status, out, err } = await start("--json", cache);
    expect(status, err).toBe(0);
    return { digests: JSON.parse(out).variants[0].digests, err };
  }
  return { cwd, start, run };
}

describe.each(NODES)("on %s", (_, node) => {
  test("a run is reused until a module at the end of every kind of import changes", async () => {
    const { cwd, run } = project(node, EAGER);
    const { setValue } = writeChain(cwd, LINKS, "commonJs");
    setValue(1e6);
    const before = await run("--cache");
    expect((await run("--cache")).err).toContain("Reused 1 of 1");
    setValue(3e6);
    const { digests } = await run("--cache");
    expect(digests).toEqual((await run("--no-cache")).digests);
    expect(digests).not.toEqual(before.digests);
  });

  test("--watch --cache notices an edit of a module that a run loaded first", async () => {
    const { cwd, start } = project(node, LAZY);
    write(join(cwd, "late.cjs"), "module.exports = 1e6;");
    const { child } = start("--watch", "--cache");
    onTestFinished(() => void child.kill("SIGKILL"));
    let printed = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (printed += text));
    const until = (pattern) => expect.poll(() => printed, { timeout: 100_000 }).toMatch(pattern);
    await until(/not cached, because late\.cjs.*Waiting/s);
    write(join(cwd, "late.cjs"), "module.exports = 3e6;");
    await until(/late\.cjs changed.*Waiting/s);
    expect(printed).not.toContain("Reused");
  });
});

test("a script that has imported a module itself gets no stale run", async () => {
  const { cwd } = project(process.execPath, EAGER);
  const { setValue } = writeChain(cwd, ["importOnly"], "module");
  const script = `import "./first.mjs";
    import { loadSystems, simulate } from ${JSON.stringify(join(builtPackage(), "dist/index.js"))};
    await loadSystems(["fares.mjs"]);
    console.log((await simulate("fares.yaml", { cache: "out" })).variants[0].digests[0]);`;
  write(join(cwd, "script.mjs"), script);
  const digestWith = async (nanos) => {
    setValue(nanos);
    const { status, out, err } = await launch(process.execPath, ["script.mjs"], { cwd });
    expect(status, err).toBe(0);
    return out;
  };
  expect(await digestWith(1e6)).not.toBe(await digestWith(3e6));
});
