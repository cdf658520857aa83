import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import type { PageData } from "../../../play/page-data.ts";
import { PROGRAM, SCENARIO } from "../../models/system/program.ts";
import { folderWith } from "../../package/folder.ts";
import { bokisim } from "../launch.ts";

const SMALL = `
name: small
system: nightcore
application: mine/app.yaml
warmup: 10ms
duration: 200ms
replications: 1
workload: [{ name: users, arrival: { poisson: { rate: 200/s } } }]
`;
const APPLICATION = readFileSync("scenarios/apps/guestbook.yaml", "utf8");

/** Runs the command, which must succeed, and reads the page at the path that it prints. */
async function play(cwd: string, ...args: string[]) {
  const { status, out, err } = await bokisim(["play", ...args], { cwd });
  expect(status, err).toBe(0);
  const path = /\S+play\.html/.exec(out)![0];
  const html = readFileSync(join(cwd, path), "utf8");
  const data: PageData = JSON.parse(/id="data">(.*?)<\/script>/s.exec(html)![1]!);
  return { path, html, data, err, fields: parse(data.examples[0]!.text) };
}

test("without a file, it writes the tour as one small file that names no local folder", async () => {
  const cwd = folderWith({});
  const { html, data } = await play(cwd);
  expect(readdirSync(join(cwd, "out/play"))).toEqual(["play.html"]);
  expect(Buffer.byteLength(html)).toBeLessThan(4e6);
  expect(data.hasTour).toBe(true);
  expect(data.files["apps/guestbook.yaml"]).toBe(APPLICATION);
  expect(html.match(/<\/?script/gi)).toHaveLength(6);
  for (const folder of [cwd, resolve(".")]) expect(html.includes(folder), folder).toBe(false);
});

test("the page has the scenario, its application and its programs, without their absolute paths", async () => {
  const cwd = folderWith({ "small.yaml": SMALL, "mine/app.yaml": APPLICATION, "mine.mts": PROGRAM });
  const relative = await play(cwd, "small.yaml");
  expect(relative.path).toBe(join("out/small/play.html"));
  expect(relative.data.files["mine/app.yaml"]).toBe(APPLICATION);
  const application = `application=${join(cwd, "mine/app.yaml")}`;
  const { html, data, fields } = await play(
    cwd,
    join(cwd, "small.yaml"),
    "--set",
    application,
    "--load",
    join(cwd, "mine.mts"),
  );
  expect(data).toMatchObject({ hasTour: false, examples: [{ file: "small.yaml" }], programs: ["mine.mts"] });
  expect(data.files[fields.application]).toBe(APPLICATION);
  expect(html.includes(cwd)).toBe(false);
});

test("--set and --variant become part of the text", async () => {
  const variants = "variants:\n  - { name: one, set: { seed: 11 } }\n  - { name: two, set: { seed: 22 } }\n";
  const cwd = folderWith({ "small.yaml": SMALL + variants, "mine/app.yaml": APPLICATION });
  const first = await play(cwd, "small.yaml");
  expect(first.fields.seed).toBe(11);
  expect(first.err).toContain("--variant");
  const second = await play(cwd, "small.yaml", "--variant", "two", "--set", "duration=1s", "--out", "site");
  expect(second).toMatchObject({
    path: join("site/play.html"),
    err: "",
    fields: { seed: 22, duration: "1s" },
  });
  expect(second.fields.variants).toBeUndefined();
});

test("`warmup: auto` becomes the warm-up that `bokisim run` finds", async () => {
  const cwd = folderWith({ "small.yaml": SMALL.replace("10ms", "auto"), "mine/app.yaml": APPLICATION });
  const { fields } = await play(cwd, "small.yaml");
  const { out } = await bokisim(["run", "small.yaml", "--json", "--quiet"], { cwd });
  expect(JSON.parse(out).source.set).toEqual([`warmup=${fields.warmup}`]);
});

test.each([
  [["missing.yaml"], "no such file"],
  [["raft", "--set", "duration=soon"], "duration"],
  [["raft", "--variant", "other"], "--variant"],
  [["--load", "mine.mts"], "needs a scenario file"],
  [["--set", "seed=1"], "needs a scenario file"],
  [["mine.yaml", "--load", "reads.mts"], "node:fs"],
  [[resolve("test/compatibility/0.11.0/scenarios/calls.yaml")], "bokisim run"],
])("%j is invalid input, and writes nothing", async (args, reason) => {
  const cwd = folderWith({
    "mine.yaml": SCENARIO,
    "mine.mts": PROGRAM,
    "reads.mts": `import "node:fs";\n${PROGRAM}`,
  });
  const { status, err } = await bokisim(["play", ...args], { cwd });
  expect({ status, err }).toEqual({ status: 2, err: expect.stringContaining(reason) });
  expect(existsSync(join(cwd, "out"))).toBe(false);
});

test.each([
  ['{ columns: ["server"] }', "columns[0] must be a list of roles"],
  ["{ slider: [] }", '"sliders"'],
  ["{ picture: () => [] }", "picture({ replica }"],
  ['{ leaders: ["boss"] }', "addDynamicRole"],
  ['{ sliders: ["settings.server"] }', "settings.servers"],
  ['{ sliders: ["servers"] }', "settings.servers"],
])("the presentation %s is rejected with an explanation", async (presentation, explanation) => {
  const program = PROGRAM.replace("defineSystem({", `defineSystem({ presentation: ${presentation},`);
  const cwd = folderWith({ "mine.yaml": SCENARIO, "mine.mts": program });
  const { status, err } = await bokisim(["play", "mine.yaml", "--load", "mine.mts"], { cwd });
  expect({ status, err }).toEqual({ status: 2, err: expect.stringContaining(explanation) });
});

test("a JSON scenario is offered for download as YAML", async () => {
  const cwd = folderWith({ "small.json": JSON.stringify(parse(SMALL)), "mine/app.yaml": APPLICATION });
  expect((await play(cwd, "small.json")).data.examples[0].file).toBe("small.yaml");
});
