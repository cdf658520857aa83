/** The installed package shares one copy of fast-check with its project, of version 4 or 5. */

import { cpSync, globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { programsOfPages } from "../docs/programs.ts";
import { type Installed, install, run } from "./installed.ts";

const ROOT = join(import.meta.dirname, "../..");
const LATEST = "5.0.1";
/** This example fails until the reader fixes its workflow. */
const BUGGY = "tested-workflow/property.test.mts";

let installed: Installed;
beforeAll(async () => {
  installed = await install();
}, 300_000);
afterAll(() => installed?.remove());

const versionsIn = (folder) =>
  globSync("**/fast-check/package.json", { cwd: folder }).map(
    (file) => JSON.parse(readFileSync(join(folder, file), "utf8")).version,
  );

const vitest = (cwd, ...files) =>
  run(process.execPath, [join(ROOT, "node_modules/vitest/vitest.mjs"), "run", "--root", ".", ...files], {
    cwd,
  });

test("a project that does not name fast-check gets version 4, which released programs need", async () => {
  const cwd = installed.directory;
  expect(versionsIn(cwd)).toEqual([manifest.dependencies["fast-check"]]);
  cpSync(join(ROOT, "test/compatibility/0.13.0/programs"), cwd, { recursive: true });
  expect(await run(process.execPath, ["properties.mts"], { cwd })).toMatchObject({ status: 0, err: "" });
});

describe("a project with fast-check 5", () => {
  let cwd: string;
  beforeAll(async () => {
    cwd = join(dirname(installed.tarball), "latest");
    mkdirSync(cwd);
    const packages = [installed.tarball, `fast-check@${LATEST}`];
    const added = await run("npm", ["install", "--prefer-offline", ...packages], { cwd });
    expect(added).toMatchObject({ status: 0, err: "" });
  });

  test("has only that copy", () => expect(versionsIn(cwd)).toEqual([LATEST]));

  test("compiles and runs the properties of the manual and the examples", async () => {
    for (const name of ["vitest", "@types"])
      symlinkSync(join(ROOT, "node_modules", name), join(cwd, "node_modules", name));
    for (const name of ["log-property", "tested-workflow"])
      cpSync(join(ROOT, "examples", name), join(cwd, name), { recursive: true });
    const ofManual = programsOfPages()
      .flatMap(({ programs }) => programs)
      .filter(({ text }) => text.includes('"fast-check"'));
    for (const { file, text } of ofManual) writeFileSync(join(cwd, file), text);
    const files = ["log-property/log.test.mts", BUGGY, ...ofManual.map(({ file }) => file)];
    const compilerOptions = {
      strict: true,
      noEmit: true,
      module: "nodenext",
      types: ["node"],
      allowImportingTsExtensions: true,
    };
    writeFileSync(join(cwd, "tsconfig.json"), JSON.stringify({ compilerOptions, files }));
    const checked = await run(join(ROOT, "node_modules/.bin/tsc"), ["-p", "."], { cwd });
    expect(checked, checked.out).toMatchObject({ status: 0 });
    const ended = await vitest(cwd, ...files.filter((file) => file !== BUGGY));
    expect(ended, ended.out + ended.err).toMatchObject({ status: 0 });
    expect((await vitest(cwd, BUGGY)).err).toContain("A re-execution of a workflow used a different value");
  });

  test("shrinks and reports a failure as version 4 does", async () => {
    const program = `import { cases, clusters, faultSchedules, Mutation, simulate, workloads } from "bokisim";
      import * as fc from "fast-check";
      const sampled = { seed: 1, numRuns: 5 };
      const [nodes] = await fc.sample(clusters(), sampled);
      console.log(JSON.stringify([nodes, await fc.sample(workloads(), sampled), await fc.sample(faultSchedules(nodes), sampled)]));
      const buggy = cases({ faults: { kinds: ["crash"] }, fixed: { mutation: Mutation.indexNeverRebuilt } });
      try {
        await fc.assert(fc.property(buggy, (each) => simulate(each).counts.L3 === undefined), { seed: 1 });
      } catch (error) {
        console.log(error.message);
      }`;
    const [four, five] = await Promise.all(
      [installed.directory, cwd].map((cwd) =>
        run(process.execPath, ["--input-type=module", "-e", program], { cwd }),
      ),
    );
    expect(five).toMatchObject({
      status: 0,
      err: "",
      out: expect.stringMatching(/out\/fuzz\/.*Shrunk [1-9]/s),
    });
    const reportOf = ({ out }) => out.slice(0, out.indexOf("Shrunk"));
    expect(reportOf(five)).toBe(reportOf(four));
  });
});
