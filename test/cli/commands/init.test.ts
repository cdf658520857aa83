import {
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import fc from "fast-check";
import { expect, test } from "vitest";
import { EXAMPLES } from "../../../cli/commands/init/examples.ts";
import { catalogue } from "../../../scenarios/format/catalogue.ts";
import { folderWith } from "../../package/folder.ts";
import { command } from "../command.ts";
import { bokisim } from "../launch.ts";

function contentsOf(folder) {
  return Object.fromEntries(
    readdirSync(folder, { recursive: true }).map((name) => {
      const path = join(folder, name);
      if (lstatSync(path).isSymbolicLink()) return [name, { link: readlinkSync(path) }];
      return [name, lstatSync(path).isFile() ? readFileSync(path, "utf8") : {}];
    }),
  );
}

test("every folder of examples/ is offered, and none hides a scenario", async () => {
  const names = readdirSync("examples").filter((name) => name !== "README.md");
  const { out } = await command(folderWith({}), ["init"]);
  expect([...out.matchAll(/bokisim init (\S+)/g)].map(([, name]) => name).sort()).toEqual(names);
  expect(catalogue().filter(({ name }) => names.includes(name))).toEqual([]);
});

test("all examples fit in one project, and each prints the first command of its README", async () => {
  const folder = folderWith({ "README.md": "mine", "package.json": "{}" });
  for (const { name } of EXAMPLES) {
    const { status, out } = await command(folder, ["init", name]);
    const readme = readFileSync(`examples/${name}/README.md`, "utf8");
    const [, exit, next] = /<!-- run(.*) -->\n```sh\nnpx bokisim init .*\n([^#\n]*)/.exec(readme);
    expect(status).toBe(0);
    expect(out.trim().split("\n").at(-1).trim()).toBe(next.trim());
    expect(out.includes("deliberate bug")).toBe(exit !== "");
  }
});

test("a scenario comes with the applications of all variants, and with working schema paths", async () => {
  const folder = folderWith({});
  await command(folder, ["init", "published-retwis"]);
  for (const [file, kind] of [
    ["published-retwis.yaml", "scenario"],
    ["apps/retwis.yaml", "application"],
    ["apps/retwis-mongodb.yaml", "application"],
  ]) {
    const [first, ...rest] = readFileSync(join(folder, file), "utf8").split("\n");
    const original = readFileSync(join("scenarios", file), "utf8").replace("../data/talks/", "data/talks/");
    expect(rest).toEqual(original.split("\n").slice(1));
    expect(resolve(folder, dirname(file), first.split("=")[1])).toBe(
      resolve(`scenarios/${kind}.schema.json`),
    );
  }
  expect(await command(folder, ["validate", "published-retwis.yaml"])).toMatchObject({ status: 0 });
});

const PLACE = {
  nothing: () => {},
  identical: (path, text) => writeFileSync(path, text),
  edited: (path, text) => writeFileSync(path, `${text}# mine\n`),
  empty: (path) => writeFileSync(path, ""),
  directory: (path) => mkdirSync(path),
  danglingLink: (path) => symlinkSync("absent", path),
};

test("init either completes the copy or changes nothing, whatever the folder holds", async () => {
  const harmless = ["nothing", "identical"];
  const names = fc.constantFrom("noop", "functions-on-log", "paxos", ...EXAMPLES.map(({ name }) => name));
  const kind = fc.oneof(fc.constantFrom(...harmless), fc.constantFrom(...Object.keys(PLACE)));
  await fc.assert(
    fc.asyncProperty(names, fc.array(kind, { minLength: 8, maxLength: 8 }), async (name, kinds) => {
      const [empty, folder] = [folderWith({}), folderWith({})];
      await command(empty, ["init", name]);
      const complete = contentsOf(empty);
      const files = Object.keys(complete).filter((file) => typeof complete[file] === "string");
      files.forEach((file, index) => {
        mkdirSync(dirname(join(folder, file)), { recursive: true });
        PLACE[kinds[index]](join(folder, file), complete[file]);
      });
      const before = contentsOf(folder);
      const conflicts = files.filter((_, index) => !harmless.includes(kinds[index]));

      const { status, err } = await command(folder, ["init", name]);
      expect([status, contentsOf(folder)]).toEqual(conflicts.length === 0 ? [0, complete] : [2, before]);
      expect(files.filter((file) => err.includes(` ${file} `))).toEqual(conflicts);
    }),
    { numRuns: 60 },
  );
});

test("a file named apps stops the copy before the scenario is written", async () => {
  const folder = folderWith({ apps: "mine" });
  expect(await command(folder, ["init", "noop"])).toMatchObject({
    status: 2,
    err: expect.stringContaining("apps"),
  });
  expect(contentsOf(folder)).toEqual({ apps: "mine" });
});

test.each([
  ["protocl", 'did you mean "protocol"'],
  ["primary_crash", 'did you mean "primary-crash"'],
  ["../docs", "No example or built-in scenario"],
])("the unknown name %s is rejected", async (name, message) => {
  const folder = folderWith({});
  expect(await command(folder, ["init", name])).toEqual({
    status: 2,
    out: "",
    err: expect.stringContaining(message),
  });
  expect(contentsOf(folder)).toEqual({});
});

test.each([
  ["tested-workflow", [], "vitest fast-check"],
  ["tested-workflow", ["fast-check"], "vitest"],
  ["protocol", ["vitest"], undefined],
  ["figure", [], undefined],
])("%s in a project with %j asks to install %s", async (name, installed, missing) => {
  const folder = folderWith(
    Object.fromEntries(installed.map((each) => [`node_modules/${each}/package.json`, "{}"])),
  );
  const { out } = await command(folder, ["init", name]);
  expect(/npm install --save-dev (.*)/.exec(out)?.[1]).toBe(missing);
});

test("a package on NODE_PATH does not count as installed, but one in a parent folder does", async () => {
  const root = folderWith({
    "node_modules/.pnpm/node_modules/fast-check/package.json": "{}",
    "node_modules/vitest/package.json": "{}",
    "tests/.keep": "",
  });
  const env = { NODE_PATH: join(root, "node_modules/.pnpm/node_modules") };
  const { out } = await bokisim(["init", "tested-workflow"], { cwd: join(root, "tests"), env });
  expect(out).toContain("--save-dev fast-check\n");
});
