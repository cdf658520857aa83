/** bokisim overwrites and deletes only the files that it wrote. */

import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { extname, join } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { caseFileWriter } from "../../../cli/commands/fuzz/case-files.ts";
import { report } from "../../../reports/documents/report.ts";
import { isUsersFile } from "../../../scenarios/format/files/own-files.ts";
import { EXPLANATION } from "../../reports/explanation-fixture.ts";
import { quickstartResult } from "../../reports/fixture.ts";
import { command } from "../command.ts";
import { outputsIn, scratchProject, stateOf, treeOf, USES, type Use } from "./project.ts";

const { root, paper, use, clear, put } = scratchProject();

/** The files that each use writes into an empty directory. `restore` puts them into `paper`. */
const written = new Map<Use, string[]>();
const restore = (each: Use): void => cpSync(join(root, "written", each), paper, { recursive: true });

beforeAll(async () => {
  for (const each of USES) {
    clear();
    const { status, err } = await use(each);
    expect(status, `${each}: ${err}`).toBeOneOf([0, 1]);
    written.set(each, outputsIn(paper));
    cpSync(paper, join(root, "written", each), { recursive: true });
  }
}, 600_000);

const CONTENTS = [
  "",
  "no line break, made with bokisim",
  '{ "tool": "bokisim", "format": "bokisim-result-1" }\n',
  '{"resourceSpans":[{"resource":{"attributes":[{"key":"service.name","value":"bokisim"}]}}]}\n',
  '<!doctype html>\n<html lang="en"><title>Notes · bokisim</title></html>\n',
  '<svg xmlns="http://www.w3.org/2000/svg" class="marks" width="720"><text>bokisim</text></svg>',
  "scenario,variant,operation,count\r\nbokisim,a,append,3\r\n",
  Buffer.from("89504e470d0a1a0a00ff536f66747761726500626f6b6973696d", "hex"),
];

const makeOld = (path: string): void => utimesSync(path, new Date(0), new Date(0));

// A search names its files after what it finds, and chooses another name if one is taken.
test.each(USES.filter((each) => each !== "explore"))(
  "%s reports each file that is in its way, before it simulates or changes anything",
  async (each) => {
    expect(written.get(each)).not.toEqual([]);
    clear();
    restore(each);
    for (const name of written.get(each)!) expect(await isUsersFile(join(paper, name)), name).toBe(false);
    for (const [i, name] of written.get(each)!.entries()) {
      const ours = readFileSync(join(paper, name));
      put(name, CONTENTS[1 + (i % (CONTENTS.length - 1))]!);
      const before = treeOf(paper);
      // Every command prints its result before it writes files.
      expect(await use(each)).toEqual({ status: 2, out: "", err: expect.stringContaining(`paper/${name}:`) });
      expect(treeOf(paper)).toEqual(before);
      put(name, ours);
    }
  },
);

test.each(["found.debugger.html", "found.html", "found.svg"])(
  "a case gets another name if %s is taken",
  async (name) => {
    clear();
    put(name, "mine");
    expect(await caseFileWriter(paper).write("found", "case")).toBe(join(paper, "found-2.yaml"));
  },
);

test("replay does not overwrite the user's page for a case", async () => {
  clear();
  put("case.debugger.html", "mine");
  const ended = await command(root, ["replay", "case.yaml", "--out", "paper"]);
  expect(ended).toEqual({ status: 2, out: "", err: expect.stringContaining("case.debugger.html") });
});

test("the second history file is not named by the user, and so is not overwritten", async () => {
  clear();
  put("h.calls.jsonl", '{"calls":"mine"}\n');
  const functions = "{ F: { language: go, methods: { Do: { steps: [{ cpu: 10us }] } } } }";
  put("app.yaml", `name: app\nfunctions: ${functions}\nrequests: { do: { call: F.Do } }`);
  const workload = "[{ name: all, arrival: { poisson: { rate: 1k/s } } }]";
  put(
    "s.yaml",
    `name: s\nsystem: nightcore-boki\napplication: app.yaml\nwarmup: 5ms\nduration: 10ms\nworkload: ${workload}`,
  );
  const run = () => command(paper, ["run", "s.yaml", "--json", "--quiet", "--history", "h.jsonl"]);
  expect(await run()).toEqual({ status: 2, out: "", err: expect.stringContaining("h.calls.jsonl") });
  const calls = join(paper, "h.calls.jsonl");
  rmSync(calls);
  expect(await run()).toMatchObject({ status: 0 });
  expect(readFileSync(calls, "utf8")).toContain('"do"');
  expect(await isUsersFile(calls)).toBe(false);
});

test.each(USES)("%s replaces empty files, such as the one that tee creates", async (each) => {
  clear();
  const names = written.get(each)!.filter((name) => /\.json$/.test(name));
  for (const name of names) put(name, "");
  const { status, err } = await use(each);
  expect([0, 1], err).toContain(status);
  for (const name of names) expect(readFileSync(join(paper, name), "utf8"), name).not.toBe("");
});

test("no sequence of commands and edits changes a file of the user, or rejects one of bokisim", async () => {
  const others = [
    "trace.otlp.html",
    "space-time.png",
    "charts/latency.png",
    "charts/compare-cdf-append-old.svg",
    ".bokisim-2024",
    ".bokisim-notes.part",
    "charts/.bokisim-style",
    ".bokisim-cache/.gitignore",
    ".bokisim-cache/.bokisim-notes.part",
  ];
  const kinds = ["create", "replace", "edit", "copy", "link", "directory", "delete"] as const;
  const edit = fc.record({
    kind: fc.constantFrom(...kinds),
    index: fc.nat(),
    content: fc.constantFrom(...CONTENTS),
  });
  // The commands that delete files come up more often.
  const anyUse = fc.constantFrom<Use>(...USES, ...Array<Use>(6).fill("run"), "pictures");
  const step = fc.record({
    edits: fc.array(edit, { minLength: 10, maxLength: 25, size: "max" }),
    next: anyUse,
  });
  const outcomes = new Set<number | null>();
  const property = fc.asyncProperty(
    fc.shuffledSubarray(USES, { minLength: 8 }),
    fc.array(step, { minLength: 2, maxLength: 2 }),
    async (earlier, steps) => {
      clear();
      earlier.forEach(restore);
      /** The oracle: what the user has put under each name. */
      const mine = new Map<string, string>();
      const apply = ({ kind, index, content }: (typeof steps)[number]["edits"][number]): void => {
        const pick = (names: readonly string[]): string | undefined => names[index % names.length];
        const ours = outputsIn(paper).filter((name) => !mine.has(name));
        const candidates = {
          create: others,
          edit: ours.filter((name) => /\.(html|svg)$/.test(name)),
          copy: ours.filter((name) => name.startsWith("charts/")),
        };
        let name = pick(candidates[kind as keyof typeof candidates] ?? ours);
        if (name === undefined) return;
        const path = join(paper, name);
        if (kind === "copy") {
          name = name.replace(/\.\w+$/, `-old${extname(name)}`);
          put(name, readFileSync(path));
        } else if (kind === "edit")
          put(name, readFileSync(path, "utf8").replace("</style>", "</style><!-- draft -->"));
        else if (kind === "create" || kind === "replace") {
          makeOld(put(name, content));
          // An empty file has nothing to lose, so an output may replace it.
          if (content === "" && !name.includes(".bokisim")) return void mine.delete(name);
        } else {
          rmSync(path);
          if (kind === "delete") return;
          if (kind === "directory") {
            // A search finds such a directory only when it saves a case.
            if (written.get("explore")!.includes(name)) return;
            mkdirSync(path);
          } else {
            writeFileSync(join(root, "linked"), "mine");
            symlinkSync(join(root, "linked"), path);
          }
        }
        mine.set(name, stateOf(join(paper, name)));
      };
      for (const { edits, next } of steps) {
        edits.forEach(apply);
        for (;;) {
          const before = treeOf(paper);
          const { status, out, err } = await use(next);
          outcomes.add(status);
          expect(new Map([...mine.keys()].map((name) => [name, stateOf(join(paper, name))]))).toEqual(mine);
          if (status === 0 || status === 1) break;
          expect({ status, out, tree: treeOf(paper) }, err).toEqual({ status: 2, out: "", tree: before });
          const blamed = [...err.matchAll(/paper\/([\w./-]+)/g)].map(([, name]) => name!);
          expect(blamed, err).not.toEqual([]);
          // The user follows the advice.
          for (const name of blamed) {
            expect(mine.delete(name), err).toBe(true);
            rmSync(join(paper, name), { recursive: true });
          }
        }
      }
    },
  );
  await fc.assert(property, { numRuns: 4, endOnFailure: true });
  expect([...outcomes]).toEqual(expect.arrayContaining([0, 2]));
}, 600_000);

test("a run removes only bokisim's part of another run's explanation, and no dot file", async () => {
  clear();
  restore("explain");
  restore("spacetime");
  const names = [
    "explanation.html",
    "space-time.json",
    "trace.perfetto.json",
    ".bokisim-version",
    ".bokisim-7",
  ];
  for (const name of names) makeOld(put(name, "bokisim"));
  expect(await use("run", "--seed", "9")).toMatchObject({ status: 0 });
  for (const name of names) expect(readFileSync(join(paper, name), "utf8")).toBe("bokisim");
  expect(outputsIn(paper).filter((name) => name.startsWith("explanation"))).toEqual(["explanation.html"]);
});

test("a file that the user names is overwritten, and then belongs to the user", async () => {
  clear();
  const [figure, history] = [put("charts/latency.png", "mine"), put("seen.jsonl", "mine")];
  expect(await command(root, ["plot", "saved.json", "--out", figure])).toMatchObject({ status: 0 });
  const plotted = readFileSync(figure);
  expect(plotted.toString()).toContain("PNG");
  expect(await use("run", "--history", history)).toMatchObject({ status: 0 });
  expect(readFileSync(history, "utf8")).toContain("append");
  expect(readFileSync(figure)).toEqual(plotted);
});

describe("report", () => {
  test.each([
    ["operations.csv", quickstartResult()],
    ["charts/latency-cdf.svg", quickstartResult()],
    ["explanation.svg", EXPLANATION],
  ])("changes nothing if %s is in the way", async (name, result) => {
    clear();
    restore("spacetime");
    put(name, "mine");
    const before = treeOf(paper);
    await expect(report(result, paper)).rejects.toThrow(name);
    expect(treeOf(paper)).toEqual(before);
  });

  test("recognises a result whose fields a program has reordered", async () => {
    clear();
    const { format, ...rest } = EXPLANATION;
    await report({ ...rest, format }, paper);
    expect(await isUsersFile(join(paper, "explanation.json"))).toBe(false);
  });
});

describe("the output of earlier releases", () => {
  // Each release wrote these files. Embedded fonts and the middle of most long files were then cut out.
  const samples: Record<string, Record<string, string>> = JSON.parse(
    brotliDecompressSync(readFileSync(new URL("earlier-releases.json.br", import.meta.url))).toString(),
  );
  const unpack = (version: string): string[] => {
    clear();
    return Object.entries(samples[version]!).map(([name, text]) => put(name, Buffer.from(text, "latin1")));
  };

  test.each(Object.keys(samples))("is recognised for %s", async (version) => {
    for (const path of unpack(version)) expect(await isUsersFile(path), path).toBe(false);
  });

  test("is replaced, but a copy of a chart that does not state its name is kept", async () => {
    unpack("0.1.0");
    const copy = put("charts/first.svg", readFileSync(join(paper, "charts/latency.svg")));
    expect(await use("run")).toMatchObject({ status: 0, err: "" });
    const stale = ["charts/latency.png", "explanation.json", "explanation.svg", "trace.perfetto.json"];
    expect([copy, ...stale.map((name) => join(paper, name))].filter(existsSync)).toEqual([copy]);
  });
});
