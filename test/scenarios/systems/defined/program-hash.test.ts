import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, test, vi } from "vitest";
import { hashOf } from "../../../../scenarios/systems/defined/program-hash.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-program-"));
afterAll(() => rmSync(directory, { recursive: true }));

function write(name: string, text: string): string {
  const file = join(directory, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  return file;
}

describe("a program is another one where there has changed", () => {
  const changed = (program: string, change: () => void): boolean => {
    const file = write("program.mts", program);
    const before = hashOf([file], "all");
    expect(hashOf([file], "all")).toBe(before);
    change();
    return hashOf([file], "all") !== before;
  };

  test.each([
    ["a file beside it", 'new URL("fares.json", import.meta.url)', "fares.json"],
    ["a file in a folder, after an apostrophe", `// Don't ask.\nopen("data/trips.csv")`, "data/trips.csv"],
    ["a file in a template", `open(\`\${import.meta.dirname}/winds.json\`)`, "winds.json"],
    ["a file behind its folder", 'open(import.meta.dirname + "/data/waves.csv")', "data/waves.csv"],
    ["what it imports", 'import "./lib/fares.mts"', "lib/fares.mts"],
    ["an installed package", 'import "@ferry/fares/adults"', "node_modules/@ferry/fares/package.json"],
  ])("%s", (_, program, name) => {
    write(name, '"1"');
    expect(changed(program, () => write(name, '"2"'))).toBe(true);
  });

  test.each([
    [
      "appends",
      'if (!existsSync("./trips.csv")) begin();\nfs.appendFileSync(\n"./trips.csv",\nline);',
      "trips.csv",
    ],
    ["has another module write", 'import { keep } from "./keep.mts";\nkeep("./trips.csv");', "trips.csv"],
    ["has a library keep a log", 'logger({ destination: "./trips.log" });', "trips.log"],
  ])("but not a file that it names where it %s", (_, program, name) => {
    write("keep.mts", "export const keep = (file) => writeFileSync(file, all);");
    write(name, "1");
    expect(changed(program, () => write(name, "2"))).toBe(false);
    expect(changed(`${program}\nimport "./lib/fares.mts";`, () => write("lib/fares.mts", program))).toBe(
      true,
    );
  });

  test("but not a file whose name is one of its data, in JSON or in a large table of code", () => {
    const names = JSON.stringify(["trips.csv", ...Array.from({ length: 10_000 }, (_, i) => `trip ${i}`)]);
    write("trips.csv", "1");
    write("trace.json", '["trips.csv"]');
    expect(changed('open("trace.json")', () => write("trips.csv", "2"))).toBe(false);
    const table = `import "./lib/fares.mts";\nexport default ${names};`;
    expect(changed(table, () => write("trips.csv", "3"))).toBe(false);
    expect(changed(table, () => write("lib/fares.mts", "4"))).toBe(true);
  });

  test.each([
    ["what CommonJS asks for without its ending", "lib/wind.cjs", 'require("./tide");', "lib/tide.js"],
    ["a folder of modules", "lib/wind.cjs", 'require("./tides");', "lib/tides/index.js"],
  ])("%s", (_, asking, text, name) => {
    write(asking, text);
    write(name, "1");
    expect(changed('import "./lib/wind.cjs"', () => write(name, "2"))).toBe(true);
  });

  test.each([
    ["without a word of where its code is", {}, "rates", "index.js"],
    ["that names its code without the ending", { main: "lib/rate" }, "rates", "lib/rate.js"],
    ["of which a file is asked for", {}, "rates/of/adults", "of/adults.js"],
    ["with patterns", { exports: { "./*": { import: "./src/*.mjs" } } }, "rates/adults", "src/adults.mjs"],
  ])("the code of a linked package %s", (_, manifest, name, file) => {
    rmSync(join(directory, "packages/rates"), { recursive: true, force: true });
    write("packages/rates/package.json", JSON.stringify(manifest));
    write(`packages/rates/${file}`, "1");
    mkdirSync(join(directory, "node_modules"), { recursive: true });
    rmSync(join(directory, "node_modules/rates"), { force: true });
    symlinkSync(join(directory, "packages/rates"), join(directory, "node_modules/rates"));
    expect(changed(`import "${name}"`, () => write(`packages/rates/${file}`, "2"))).toBe(true);
  });

  test("what stands for a name in the package around it", () => {
    write("package.json", '{ "imports": { "#wind/*": "./winds/*.ts", "#same": "#same" } }');
    write("winds/north.ts", "1");
    const program = 'import "#wind/north"; import "#same";';
    expect(changed(program, () => write("winds/north.ts", "2"))).toBe(true);
  });

  test("what it imports from where it is, if it was given by a link", () => {
    write("harbour/program.mts", 'import "./quay.mts"');
    write("harbour/quay.mts", "1");
    const link = join(directory, "link.mts");
    symlinkSync(join(directory, "harbour/program.mts"), link);
    const before = hashOf([link], "code");
    write("harbour/quay.mts", "2");
    expect(hashOf([link], "code")).not.toBe(before);
  });

  test("data that is no text, which may be longer than one can be", () => {
    const trips = write("trips.bin", "");
    writeFileSync(trips, Buffer.of(0xfe));
    expect(changed('open("./trips.bin")', () => writeFileSync(trips, Buffer.of(0xff)))).toBe(true);
  });

  test("the code of a package that is worked on elsewhere", () => {
    write("packages/tides/package.json", '{ "exports": { ".": "./high.ts" } }');
    write("packages/tides/high.ts", "export const high = 1;");
    mkdirSync(join(directory, "node_modules"), { recursive: true });
    symlinkSync(join(directory, "packages/tides"), join(directory, "node_modules/tides"));
    expect(changed('import "tides"', () => write("packages/tides/high.ts", "export const high = 2;"))).toBe(
      true,
    );
  });

  test.each([
    "const { FERRY_FARE = 3 } = process.env;",
    'import { env } from "node:process";\nconst fare = env.FERRY_FARE;',
  ])("a variable of the environment that it asks for, and no other: %s", (program) => {
    expect(changed(program, () => vi.stubEnv("FERRY_FARE", "4"))).toBe(true);
    expect(changed(program, () => vi.stubEnv("FERRY_NAME", "Sule Skerry"))).toBe(false);
    vi.unstubAllEnvs();
  });

  test("a variable of the environment of which it knows how the name begins", () => {
    const program = 'const fareOf = (who) => process.env["FARE_" + who];';
    expect(changed(program, () => vi.stubEnv("FARE_CHILD", "2"))).toBe(true);
    vi.unstubAllEnvs();
  });
});
