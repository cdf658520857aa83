import fs, {
  appendFileSync,
  createReadStream,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { keptWork } from "../../../../experiments/runner/kept.ts";
import type { Workers } from "../../../../experiments/runner/workers.ts";
import {
  changedOf,
  forgetOldReads,
  mayBeTaken,
  onDoubt,
  readsSoFar,
} from "../../../../scenarios/systems/defined/program-reads.ts";
import { watchReads } from "../../../../scenarios/systems/defined/program-watch.ts";
import { countReadsFrom } from "../../../../scenarios/systems/defined/questions.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-reads-"));
afterAll(() => rmSync(directory, { recursive: true }));
countReadsFrom(join(directory, "program.mts"));
watchReads();

test.each<[string, (path: string) => unknown]>([
  ["at once", (path) => readFileSync(pathToFileURL(path))],
  ["waited for", (path) => readFile(path)],
  ["piece by piece", (path) => createReadStream(path).toArray()],
])("a file that is read %s is known by what it said", async (how, read) => {
  const name = `${how}.csv`;
  writeFileSync(join(directory, name), "1");
  await read(join(directory, name));
  const reads = readsSoFar();
  expect(changedOf(reads)).toBe(undefined);
  writeFileSync(join(directory, name), "22");
  expect(changedOf(reads)).toBe(name);
  rmSync(join(directory, name));
  expect(changedOf(reads)).toBe(name);
  writeFileSync(join(directory, name), "1");
  expect(changedOf(reads)).toBe(undefined);
});

test("a directory that is listed has changed when it has another file", () => {
  mkdirSync(join(directory, "days"));
  readdirSync(join(directory, "days"));
  const reads = readsSoFar();
  writeFileSync(join(directory, "days/monday.csv"), "");
  expect(changedOf(reads)).toBe("days");
});

test("what a program works out and writes down counts as it is then, and what it only writes not at all", () => {
  const fit = join(directory, "fit.json");
  expect(() => readFileSync(fit)).toThrow("ENOENT");
  writeFileSync(fit, "7");
  appendFileSync(join(directory, "log.txt"), "worked out");
  const reads = readsSoFar();
  expect(reads).toHaveProperty(["fit.json"], expect.stringMatching(/./));
  expect(reads).not.toHaveProperty(["log.txt"]);
});

test("work that was kept is done again where a file says something else than programs had read for it", async () => {
  const rate = join(directory, "rate.txt");
  const own = { perform: async () => readFileSync(rate, "utf8") } as Workers;
  const done = async (says: string): Promise<string> => {
    writeFileSync(rate, says);
    // As a command that is killed before it has written its report.
    const { workers } = keptWork(
      () => join(directory, "finished-runs"),
      () => {},
      own,
    );
    return workers.perform({ name: "rate", module: pathToFileURL("rate.ts") }, 1);
  };
  expect([await done("low"), await done("high")]).toEqual(["low", "high"]);
});

let places = 0;

/** A directory with `a/x`, and `link` to it. Programs there have a `require` of their own. */
function newPlace() {
  const place = join(directory, `place-${++places}`);
  const at = (name: string): string => join(place, name);
  mkdirSync(at("a"), { recursive: true });
  writeFileSync(at("a/x"), "1");
  fs.symlinkSync("a/x", at("link"));
  const run = (code: string): unknown => {
    writeFileSync(at("program.cjs"), `const fs = require("node:fs"); module.exports = (at) => ${code};`);
    return createRequire(import.meta.url)(at("program.cjs"))(at);
  };
  return { at, run };
}

type At = (name: string) => string;
const CHANGES = {
  added: (at: At) => writeFileSync(at("a/y.json"), "1"),
  longer: (at: At) => writeFileSync(at("a/x"), "22"),
  touched: (at: At) => fs.utimesSync(at("a/x"), 1, 1),
  linked(at: At) {
    rmSync(at("link"));
    fs.symlinkSync("a", at("link"));
  },
  set: () => void vi.stubEnv(`COST_${places}`, "1"),
  moved: (at: At) => process.chdir(at("a")),
};

test.each<[string, keyof typeof CHANGES]>([
  ['fs.existsSync(at("a/y.json"))', "added"],
  ['require("node:util").promisify(fs.exists)(at("a/y.json"))', "added"],
  ['fs.promises.access(at("a/y.json")).catch(() => {})', "added"],
  ['fs.statSync(at("a/x")).size', "longer"],
  ['fs.statSync(at("a/x")).mtime', "touched"],
  ['fs.lstatSync(at("a/x"), { bigint: true }).mtimeNs', "touched"],
  ['new Promise((done) => fs.stat(at("a/x"), (_, found) => done(found.mtimeMs)))', "touched"],
  [
    'fs.promises.open(at("a/x")).then(async (file) => [(await file.stat()).mtime, await file.close()])',
    "touched",
  ],
  ['fs.readdirSync(at("."), { recursive: true })', "added"],
  ['fs.promises.opendir(at("a")).then((opened) => opened.close())', "added"],
  ['fs.globSync("**/*.json", { cwd: at(".") })', "added"],
  ['fs.promises.glob(at("a/*.json")).next()', "added"],
  ['fs.readlinkSync(at("link"))', "linked"],
  ['fs.realpathSync.native(at("link"))', "linked"],
  ['fs.openAsBlob(at("a/x"))', "longer"],
  ['fs.closeSync(fs.openSync(at("a/x"), "a+"))', "longer"],
  ['fs.cpSync(at("a"), at("b"), { recursive: true })', "longer"],
  ['{ try { require("./a/" + "y"); } catch {} }', "added"],
  ['process.env[at("").replace(/.*-/, "COST_")]', "set"],
  ["Object.keys(process.env)", "set"],
  ['fs.existsSync("x")', "moved"],
  ['require("node:path").resolve("x")', "moved"],
])("a run that asked %s is not taken once something is %s", async (code, change) => {
  const { at, run } = newPlace();
  const before = process.cwd();
  onTestFinished(() => process.chdir(before));
  forgetOldReads();
  await run(code);
  const reads = readsSoFar();
  expect(changedOf(reads)).toBe(undefined);
  CHANGES[change](at);
  expect(mayBeTaken(reads)).toBe(false);
});

test("what a program has not looked at costs no runs", () => {
  const { at, run } = newPlace();
  forgetOldReads();
  run('[fs.statSync(at("a/x")).isFile(), fs.existsSync(at("b")) || fs.mkdirSync(at("b"))]');
  const reads = readsSoFar();
  for (const change of ["touched", "added", "set"] as const) CHANGES[change](at);
  expect(changedOf(reads)).toBe(undefined);
});

test.each([
  ['require("node:child_process").execSync("exit")', "starts other programs"],
  ['require("node:util").promisify(require("node:child_process").exec)("exit")', "starts other programs"],
  ['process.getBuiltinModule("node:sqlite")', "uses node:sqlite"],
  ['{ try { process.dlopen({}, at("a/x")); } catch {} }', "loads a compiled add-on"],
  ['new Promise((done) => require("node:net").connect(at("nobody")).on("error", done))', "uses the network"],
])("a run that did %s is never taken, and people are told why once", async (code, reason) => {
  forgetOldReads();
  await newPlace().run(code);
  const told: string[] = [];
  onDoubt((news) => told.push(news));
  expect([mayBeTaken(readsSoFar()), mayBeTaken(readsSoFar())]).toEqual([false, false]);
  expect(told).toEqual([expect.stringContaining(reason)]);
});

test.each(["a\0b", "/matches:[", "/of a later version:x", "/later:x"])(
  "%j in a journal is a file that has changed",
  (question) => {
    expect(mayBeTaken({ [question]: "0123456789abcdef" })).toBe(false);
  },
);
