/** Tests the installed package: its commands, entry points, manual and examples, on each supported Node. */

import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { EXAMPLE_PAGES } from "../../build/docs/tutorials/pages.ts";
import type { ScenarioResult } from "../../experiments/result/result.ts";
import { codeVersion } from "../../experiments/runner/code-version.ts";
import { runEveryCommand } from "../cli/every-command.ts";
import { expectUpToDate } from "../docs/followed.ts";
import { brokenLinks, pagesIn } from "../docs/links.ts";
import { programsOfPages } from "../docs/programs.ts";
import { PROGRAM, PROGRAM_IN_JAVASCRIPT, SCENARIO } from "../models/system/program.ts";
import { type Ended, type Installed, install, run, sizeOf } from "./installed.ts";
import { installWithYarn, YARN, type YarnProject } from "./yarn.ts";

const ROOT = new URL("../..", import.meta.url).pathname;
const tool = (name: string): string => join(ROOT, "node_modules", ".bin", name);

/** A folder with other versions of Node, as `.ci/run` makes it. */
const { BOKISIM_NODES } = process.env;
const nodeOf = (version: string): string => join(BOKISIM_NODES!, `node${version}/bin/node`);
if (BOKISIM_NODES === undefined) {
  console.log(
    "Tests on other versions of Node skipped: BOKISIM_NODES names no folder with them (see .ci/run).",
  );
}
if (YARN === undefined) console.log("Tests with Yarn skipped: BOKISIM_YARN names no Yarn 4 (see .ci/run).");

const OLDEST = "26.1";

/** The oldest supported Node and this one. Module hooks change often between releases. */
const OLD_AND_NEW: readonly (readonly [name: string, node: string])[] = [
  ...(BOKISIM_NODES === undefined ? [] : [[`Node ${OLDEST}`, nodeOf(OLDEST)] as const]),
  ["this Node", process.execPath],
];

let package_: Installed;
beforeAll(async () => {
  package_ = await install();
}, 300_000);
afterAll(() => package_?.remove());

/** The installed command, on this Node or another. */
const bokisim = (args: readonly string[], node: string = process.execPath): Promise<Ended> =>
  run(node, ["node_modules/bokisim/cli/launch.cjs", ...args], { cwd: package_.directory });

describe("the package in an empty folder", { timeout: 300_000 }, () => {
  test("installs without a warning, and is as small as the README says", () => {
    expect(package_.install).toMatchObject({ status: 0, err: "" });
    const [, megabytes] = /(\d+) MB/.exec(readFileSync("README.md", "utf8")) ?? [];
    expect(sizeOf(join(package_.directory, "node_modules")) / 1e6).toBeLessThan(Number(megabytes) + 0.5);
  });

  test("passes publint and attw", async () => {
    const { tarball } = package_;
    const manifest = await run(tool("publint"), [tarball, "--strict"]);
    expect(manifest, manifest.out).toMatchObject({ status: 0 });
    const types = await run(tool("attw"), [tarball, "--config-path", join(ROOT, ".attw.json")]);
    expect(types, types.out).toMatchObject({ status: 0 });
  });

  test("has the whole manual, without a broken link", () => {
    const root = join(package_.directory, "node_modules/bokisim");
    const pagesOf = (folder: string) => pagesIn(join(folder, "docs")).map((page) => relative(folder, page));
    expect(pagesOf(root)).toEqual(pagesOf(package_.clone));
    expect(brokenLinks(root)).toEqual([]);
  });

  test("was packed without writing to any file of the clone outside dist/", () => {
    expect(package_.written.filter((file) => !file.startsWith("dist/"))).toEqual([]);
    expect(package_.written).toContain("dist/index.js");
  });

  test("leaves a clone that imports its source, although dist/ exists", async () => {
    const script =
      'console.log((await import("bokisim")).simulate === (await import("./api/index.ts")).simulate)';
    const ended = await run(process.execPath, ["--input-type=module", "-e", script], { cwd: package_.clone });
    expect(ended).toMatchObject({ status: 0, out: "true\n" });
  });

  test.each(EXAMPLE_PAGES)("runs %s", (page) => {
    expectUpToDate(page, join(package_.directory, "node_modules/bokisim"));
  });

  test("has the JSON Schemas that its YAML files refer to", () => {
    const folder = join(package_.directory, "node_modules/bokisim/scenarios");
    const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) =>
      name.endsWith(".yaml"),
    );
    const schemas = files.flatMap((file) => {
      const [, schema] = /\$schema=(\S+)/.exec(readFileSync(join(folder, file), "utf8")) ?? [];
      return schema === undefined ? [] : [join(folder, dirname(file), schema)];
    });
    expect(new Set(schemas).size).toBe(2);
    expect(schemas.filter((schema) => !existsSync(schema))).toEqual([]);
  });

  test("lists the licence of each bundled library once", () => {
    const notices = join(package_.directory, "node_modules/bokisim/dist/THIRD-PARTY-LICENSES.txt");
    const lines = readFileSync(notices, "utf8").match(/^\S+ \d+\.\d+\.\d+, .*$/gm)!;
    expect(lines).toEqual([...new Set(lines)]);
    expect(lines.filter((line) => line.endsWith(", undefined"))).toEqual([]);
    const names = lines.map((line) => line.split(" ")[0]);
    expect(names).toEqual(
      expect.arrayContaining([
        "@codemirror/view",
        "@fontsource/inter",
        "@resvg/resvg-wasm",
        "immer",
        "preact",
        "seedrandom",
        "vega",
        "zod",
      ]),
    );
  });

  test("names the packages that distributed runs need", async () => {
    const { status, err } = await bokisim(["run", "quickstart", "--on", "redis://127.0.0.1:1"]);
    expect({ status, err }).toEqual({
      status: 2,
      err: expect.stringContaining("npm install bullmq ioredis"),
    });
  });

  test("runs every command", async () => {
    await runEveryCommand(bokisim, "node_modules/bokisim");
    for (const file of ["seen/report.html", "seen/explanation.html", "seen/operations.parquet"]) {
      expect(existsSync(join(package_.directory, file)), file).toBe(true);
    }
    // Results record the code hash, because two packages with one version number can differ.
    for (const file of ["seen/result.json", "out/sweep-quickstart/journal.jsonl"]) {
      expect(readFileSync(join(package_.directory, file), "utf8"), file).toContain(`"${codeVersion()}"`);
    }
  });
});

/** The log, the function runtime, and both in one. */
const SCENARIOS = ["quickstart", "nightcore-quickstart", "functions-on-log"];

const digestsOf = ({ out }: Ended): unknown =>
  (JSON.parse(out) as ScenarioResult).variants.map(({ variant, digests }) => ({ variant, digests }));

/** Caches the digests that the source code computes, by command line. */
const ofCheckout = new Map<string, Promise<unknown>>();
function digestsOfCheckout(command: readonly string[], cwd: string = package_.directory): Promise<unknown> {
  const key = command.join(" ");
  const known =
    ofCheckout.get(key) ??
    run(process.execPath, [join(ROOT, "cli/bokisim.ts"), ...command], { cwd }).then(digestsOf);
  ofCheckout.set(key, known);
  return known;
}

describe.skipIf(BOKISIM_NODES === undefined)("on Node", { timeout: 300_000 }, () => {
  test(`${OLDEST} a scenario has the digests that it has in a checkout`, async () => {
    const settings = ["duration=100ms", "warmup=20ms", "replications=1"].flatMap((each) => ["--set", each]);
    for (const scenario of SCENARIOS) {
      const command = ["run", scenario, ...settings, "--json", "--quiet"];
      const expected = await digestsOfCheckout(command);
      expect(digestsOf(await bokisim(command, nodeOf(OLDEST)))).toEqual(expected);
    }
  });

  test("24 the command prints the required version", async () => {
    const { status, out, err } = await bokisim(["list"], nodeOf("24"));
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toMatch(/^bokisim needs Node 26 or newer, and this is Node 24\.[\d.]+\n$/);
  });
});

describe("a custom system", { timeout: 300_000 }, () => {
  const own = (): string => join(package_.directory, "own");
  const write = (name: string, text: string): void => writeFileSync(join(own(), name), text);
  beforeAll(() => {
    mkdirSync(own());
    write("my.yaml", SCENARIO);
    write("my-log.ts", PROGRAM);
    write("my-log.js", PROGRAM_IN_JAVASCRIPT);
    write("my-log.mjs", PROGRAM_IN_JAVASCRIPT);
    write("enum.ts", `${PROGRAM}\nenum Kind { first }\nif (Kind[0] !== "first") throw new Error();\n`);
    write(
      "two.mts",
      'import type { System } from "bokisim/system";\nexport { default } from "./my-log.ts";\n',
    );
    write(
      "program.mjs",
      `import { loadSystems, simulate } from "bokisim";
      // Start threads before the system is loaded, so that they must load it later.
      await simulate("quickstart", { set: ["duration=10ms", "warmup=1ms", "replications=1"] });
      await loadSystems([new URL("my-log.ts", import.meta.url)]);
      console.log(JSON.stringify(await simulate("my.yaml")));`,
    );
  });

  const nodes: [name: string, command: string[]][] = [
    ...OLD_AND_NEW.map(([name, node]): [string, string[]] => [name, [node]]),
    ["a Node that strips no types", [process.execPath, "--no-strip-types"]],
  ];
  const runOn = ([node, ...flags]: readonly string[], args: readonly string[]): Promise<Ended> =>
    run(node!, [...flags, ...args], { cwd: own() });
  const launcher = "../node_modules/bokisim/cli/launch.cjs";

  test.each(nodes)("runs on %s, from TypeScript or JavaScript", async (_, node) => {
    const command = ["run", "my.yaml", "--json", "--quiet", "--load"];
    const expected = await digestsOfCheckout([...command, "my-log.ts"], own());
    const files = ["./my-log.ts", "my-log.js", "my-log.mjs", "two.mts", "enum.ts"];
    // The manifests that npm install and npm init create.
    for (const [manifest, programs] of [
      ["{}", files],
      ['{ "type": "commonjs" }', files.slice(0, 2)],
    ] as const) {
      write("package.json", manifest);
      for (const file of programs) {
        const ended = await runOn(node, [launcher, ...command, file]);
        expect(ended, `${file}\n${ended.err}`).toMatchObject({ status: 0, err: "" });
        expect(digestsOf(ended)).toEqual(expected);
      }
    }
    expect(digestsOf(await runOn(node, ["program.mjs"]))).toEqual(expected);
  });

  test.each(nodes)("has its syntax errors located on %s", async (_, node) => {
    write("typo.ts", "const a: number = 1;\nlet b: = 2;\nexport default a;\n");
    const { status, err } = await runOn(node, [launcher, "validate", "my.yaml", "--load", "typo.ts"]);
    expect(status).toBe(2);
    expect(err).toMatch(/^typo\.ts:2:8 {2}Unexpected token.*\n {2}2 \| let b: = 2;\n/);
  });
});

/** A script that runs as CommonJS or as an ES module. It prints the digest of a run on a thread. */
const SIMULATES = `import("bokisim")
  .then(({ simulate }) => simulate("quickstart", { set: ["duration=10ms", "warmup=1ms", "replications=1"] }))
  .then(({ variants }) => console.log("digest", variants[0].digests[0]))`;
const DIGEST = /^digest [0-9a-f]{16}$/m;

describe.each(OLD_AND_NEW)("threads on %s", { timeout: 300_000 }, (_, node) => {
  /** Runs a shell command, in which $0 is Node and $1 is the script. */
  const shell = (line: string, script: string = SIMULATES): Promise<Ended> =>
    run("sh", ["-c", line, node, script], { cwd: package_.directory });

  test.each([
    '"$0" --input-type=module -e "$1"',
    '"$0" --input-type commonjs -p "$1"',
    'echo "$1" | "$0" --input-type=module',
    // A thread rejects process-wide flags if it gets them explicitly.
    '"$0" --input-type=module --max-old-space-size=900 --title=study -e "$1"',
    'NODE_OPTIONS="--input-type=module --title=study" "$0" -e "$1"',
  ])("start under %s", async (line) => {
    expect(await shell(line)).toEqual({ status: 0, out: expect.stringMatching(DIGEST), err: "" });
  });

  test("keep the flags that preload modules", async () => {
    const write = (name: string, text: string): void => writeFileSync(join(package_.directory, name), text);
    write("imported.mjs", "globalThis.imported = true;");
    write("required.cjs", "globalThis.required = true;");
    write("preloaded.mjs", `if (!imported || !required) throw new Error();\n${PROGRAM_IN_JAVASCRIPT}`);
    write("preloaded.yaml", SCENARIO);
    const script = `import { loadSystems, simulate } from "bokisim";
      await loadSystems(["preloaded.mjs"]);
      console.log("digest", (await simulate("preloaded.yaml")).variants[0].digests[0]);`;
    const ended = await shell(
      '"$0" --input-type=module --import ./imported.mjs -r ./required.cjs -e "$1"',
      script,
    );
    expect(ended).toEqual({ status: 0, out: expect.stringMatching(DIGEST), err: "" });
  });
});

describe.skipIf(YARN === undefined)("under Yarn's Plug'n'Play", { timeout: 300_000 }, () => {
  let project: YarnProject;
  const command = (args: readonly string[], node?: string): Promise<Ended> =>
    project.yarn(["bokisim", ...args], node);
  const resultOf = (name: string) =>
    JSON.parse(readFileSync(join(project.directory, "out", name, "result.json"), "utf8"));
  const RUN = ["run", "my.yaml", "--load"];

  beforeAll(async () => {
    project = await installWithYarn(package_);
    project.write("my.yaml", SCENARIO);
    project.write("my-log.ts", PROGRAM);
    project.write("my-log.js", PROGRAM_IN_JAVASCRIPT);
    project.write("my-log.mjs", PROGRAM_IN_JAVASCRIPT);
  });

  test("every command runs", async () => {
    expect(existsSync(join(project.directory, "node_modules"))).toBe(false);
    await runEveryCommand(command, package_.clone);
  });

  test("a run is written completely, and then reused", async () => {
    expect(await command(["run", "paxos"])).toMatchObject({
      status: 0,
      err: expect.not.stringContaining("Reused"),
    });
    const { err, out } = await command(["run", "paxos", "--json"]);
    expect(err).toContain("Reused 1 of 1");
    expect(resultOf("paxos")).toEqual(JSON.parse(out));
  });

  test("a history can go to a pipe", async () => {
    await run("mkfifo", ["pipe"], { cwd: project.directory });
    const reading = run("cat", ["pipe"], { cwd: project.directory, timeout: 100_000 });
    const short = ["duration=10ms", "warmup=1ms", "replications=1", "expect=[]"].flatMap((each) => [
      "--set",
      each,
    ]);
    const { status, err } = await command(["run", "quickstart", ...short, "--history", "pipe"]);
    expect(status, err).toBe(0);
    expect((await reading).out).toMatch(/^(\{"process":.*\}\n)+$/);
  });

  test.each(OLD_AND_NEW)("programs load on %s", async (_, node) => {
    const args = ["run", "my.yaml", "--json", "--quiet", "--no-cache", "--load"];
    const expected = await digestsOfCheckout([...args, "my-log.mjs"], project.directory);
    project.write("enum.ts", `${PROGRAM}\nenum Kind { first }\n`);
    for (const file of ["my-log.ts", "my-log.js", "enum.ts"]) {
      const ended = await command([...args, file], node);
      expect(ended, `${file}\n${ended.err}`).toMatchObject({ status: 0, err: "" });
      expect(digestsOf(ended)).toEqual(expected);
    }
  });

  test.each(["./absent.mjs", "absent"])("the missing import %s is named", async (specifier) => {
    project.write("broken.mjs", `import "${specifier}";`);
    expect(await command([...RUN, "broken.mjs"])).toMatchObject({
      status: 2,
      err: expect.stringMatching(/^broken\.mjs cannot be loaded: .*absent/s),
    });
  });

  test("the hash of a program covers the versions of its dependencies", async () => {
    project.write("rated.mjs", `import "rates";\n${PROGRAM_IN_JAVASCRIPT}`);
    const hashWith = async (version: string): Promise<unknown> => {
      project.write(`rates-${version}/package.json`, JSON.stringify({ name: "rates", version }));
      project.write(`rates-${version}/index.js`, "");
      expect(await project.yarn(["add", `rates@file:rates-${version}`])).toMatchObject({ status: 0 });
      expect(await command([...RUN, "rated.mjs"])).toMatchObject({ status: 0 });
      return resultOf("mine").source.programs;
    };
    expect(await hashWith("1.0.0")).not.toBe(await hashWith("2.0.0"));
  });

  test.each(OLD_AND_NEW)(
    "the hash of a program covers the modules that it has loaded on %s",
    async (_, node) => {
      project.write("tariffs/package.json", '{ "name": "tariffs", "exports": { "import": "./index.mjs" } }');
      project.write("tariffs/index.mjs", 'import "./common.cjs";');
      project.write("tariffs/common.cjs", 'require(__dirname + "/tariff.json");');
      project.write("charged.mjs", `import "tariffs";\n${PROGRAM_IN_JAVASCRIPT}`);
      expect(await project.yarn(["add", "tariffs@portal:tariffs"])).toMatchObject({ status: 0 });
      const hashWith = async (tariff: string): Promise<unknown> => {
        project.write("tariffs/tariff.json", tariff);
        expect(await command([...RUN, "charged.mjs"], node)).toMatchObject({ status: 0 });
        return resultOf("mine").source.programs;
      };
      expect(await hashWith("1")).not.toBe(await hashWith("2"));
    },
  );

  test("run --watch runs again after an edit", async () => {
    project.write("watched.yaml", SCENARIO);
    const child = project.start(["bokisim", "run", "watched.yaml", "--load", "my-log.ts", "--watch"]);
    onTestFinished(() => void process.kill(-child.pid!, "SIGKILL"));
    let printed = "";
    for (const stream of [child.stdout!, child.stderr!]) stream.on("data", (text) => (printed += text));
    const until = (pattern: RegExp) => expect.poll(() => printed, { timeout: 60_000 }).toMatch(pattern);
    await until(/out\/mine\/report\.html.*Waiting/s);
    project.write("watched.yaml", SCENARIO.replace("name: mine", "name: edited"));
    await until(/out\/edited\/report\.html/);
  });

  test("a script can use the library", async () => {
    const ended = await project.yarn(["node", "--input-type=module", "-e", SIMULATES]);
    expect(ended).toEqual({ status: 0, out: expect.stringMatching(DIGEST), err: "" });
  });
});

/** A program that exercises the types of `loadSystems`. */
const LOADS = `import { loadSystems, ProgramError, simulate } from "bokisim";
import system from "./my-log.ts";
const servers: number | undefined = system.settings.servers.least;
await loadSystems([new URL("my-log.ts", import.meta.url), "other.ts"]).catch((error: ProgramError) => error.message);
// @ts-expect-error: files, not systems.
await loadSystems([system]);
export default [servers, await simulate("my.yaml")];
`;

describe("the programs of the guides", { timeout: 300_000 }, () => {
  const pages = programsOfPages();
  const folderOf = (page: string): string => join(package_.directory, page.replace(/\W/g, "-"));

  beforeAll(() => {
    // The development dependencies of a user's project.
    for (const name of ["vitest", "typescript", "@types/node", "async-mutex"]) {
      const link = join(package_.directory, "node_modules", name);
      mkdirSync(dirname(link), { recursive: true });
      symlinkSync(join(ROOT, "node_modules", name), link);
    }
    writeFileSync(join(package_.directory, "package.json"), '{ "type": "module" }');
    for (const { page, programs } of pages) {
      mkdirSync(folderOf(page));
      for (const { file, text } of programs) writeFileSync(join(folderOf(page), file), text);
    }
  });

  test("type-check, including the declarations of the package", async () => {
    const compilerOptions = {
      strict: true,
      noUncheckedIndexedAccess: true,
      skipLibCheck: false,
      noEmit: true,
      types: ["node"],
      allowImportingTsExtensions: true,
      target: "es2022",
      module: "nodenext",
      moduleResolution: "nodenext",
    };
    writeFileSync(join(package_.directory, "my-log.ts"), PROGRAM);
    writeFileSync(join(package_.directory, "load.ts"), LOADS);
    cpSync(join(ROOT, "test/package/typed-test.mts"), join(package_.directory, "typed-test.mts"));
    const ofPages = pages.flatMap(({ page, programs }) =>
      programs.map(({ file }) => join(folderOf(page), file)),
    );
    // The programs written for earlier releases must still compile.
    const ofRelease = ["0.8.0", "0.11.0"].flatMap((version) => {
      const released = join(package_.directory, version);
      cpSync(join(ROOT, "test/compatibility", version, "programs"), released, { recursive: true });
      return readdirSync(released).map((name) => join(released, name));
    });
    cpSync(join(ROOT, "examples"), join(package_.directory, "examples"), { recursive: true });
    const files = [
      ...globSync("examples/*/*.mts"),
      ...ofPages,
      ...ofRelease,
      "my-log.ts",
      "load.ts",
      "typed-test.mts",
    ];
    expect(ofPages.length).toBeGreaterThanOrEqual(pages.length);
    writeFileSync(join(package_.directory, "tsconfig.json"), JSON.stringify({ compilerOptions, files }));
    const checked = await run(tool("tsc"), ["-p", "."], { cwd: package_.directory });
    expect(checked, checked.out).toMatchObject({ status: 0 });
  });

  // Async functions depend on internals of Node, and users' tests run on Vite's module runner, unlike ours.
  test.each(OLD_AND_NEW)("bokisim/testing passes its tests on %s", async (name, node) => {
    const folder = folderOf(`testing on ${name}`);
    for (const name of ["failures.ts", "isolation.test.ts", "mistakes.test.ts", "semantics.test.ts"])
      cpSync(join(ROOT, "test/api/testing", name), join(folder, name));
    const args = [
      join(ROOT, "node_modules/vitest/vitest.mjs"),
      "run",
      "--root",
      ".",
      "--testTimeout",
      "120000",
    ];
    const ended = await run(node, args, {
      cwd: folder,
    });
    expect(ended, ended.out + ended.err).toMatchObject({
      status: 0,
      out: expect.stringContaining("3 passed"),
    });
  });

  test.each(pages.map(({ page }) => page))("run: %s", async (page) => {
    const { programs } = pages.find((each) => each.page === page)!;
    expect(programs).not.toEqual([]);
    for (const { file, prints } of programs) {
      const [program, args] = file.endsWith(".test.mts")
        ? [tool("vitest"), ["run", file, "--root", ".", "--testTimeout", "120000"]]
        : [process.execPath, [file]];
      const ended = await run(program!, args as string[], { cwd: folderOf(page) });
      expect(ended, `${file}\n${ended.out}${ended.err}`).toMatchObject({ status: 0 });
      if (prints !== undefined) expect(ended.out).toBe(prints);
    }
  });
});
