import { readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import { build } from "rolldown";
import { beforeAll, describe, expect, it } from "vitest";
import { loadAny } from "../../scenarios/systems/load.ts";

const ROOT = join(import.meta.dirname, "../..");
const PORTABLE = [
  "scenarios/systems/syntax.ts",
  "experiments/replication/replication.ts",
  "scenarios/tracing/record-steps.ts",
  "api/system.ts",
  "api/functions.ts",
  "api/kernel.ts",
  "api/histories.ts",
];
const ENTRY = `
export { loadAny } from "${ROOT}/scenarios/systems/load.ts";
export { useFiles } from "${ROOT}/play/worker/files.ts";
${PORTABLE.map((file, i) => `export * as module${i} from "${ROOT}/${file}";`).join("\n")}
`.replaceAll("\\", "/");

const scenarioWith = (arrival: string): string => `
name: small
system: nightcore
application: apps/guestbook.yaml
duration: 1s
workload: [{ name: users, arrival: ${arrival} }]
`;

function noteIfOfNode(found: string[], id: string, importer: string | undefined): void {
  if (isBuiltin(id) && !importer?.includes("node_modules")) found.push(`${importer}: ${id}`);
}

const nodeImports: string[] = [];
let page: { loadAny: typeof loadAny; useFiles: (files: Record<string, string>) => void };

beforeAll(async () => {
  const { output } = await build({
    input: "entry",
    platform: "browser",
    write: false,
    logLevel: "silent",
    output: { format: "iife", name: "page" },
    plugins: [
      {
        name: "entry",
        resolveId(id, importer) {
          noteIfOfNode(nodeImports, id, importer);
          return id === "entry" ? id : undefined;
        },
        load: (id) => (id === "entry" ? ENTRY : undefined),
      },
    ],
  });
  if (nodeImports.length > 0) return;
  // Like a worker, a new context has neither `process` nor `Buffer`. The page also forbids eval.
  const copy = "globalThis.structuredClone = (value) => JSON.parse(JSON.stringify(value));";
  const globals = { TextEncoder, TextDecoder, atob, importScripts() {} };
  const options = { contextCodeGeneration: { strings: false } };
  page = runInNewContext(`${copy}${output[0].code};page`, globals, options);
});

describe("the loader and the simulator in a browser", () => {
  it("import no module of Node", () => {
    expect(nodeImports).toEqual([]);
  });

  it("import no module of Node through the page's worker", async () => {
    const found: string[] = [];
    const input = join(ROOT, "play/worker/main.ts");
    const plugins = [{ name: "node", resolveId: (id, importer) => void noteIfOfNode(found, id, importer) }];
    await build({ input, platform: "browser", write: false, logLevel: "silent", plugins });
    expect(found).toEqual([]);
  });

  it("read an application from memory", () => {
    const name = "apps/guestbook.yaml";
    const text = scenarioWith("{ poisson: { rate: 10/s } }");
    expect(() => page.loadAny(text, "app.yaml")).toThrow(/no such file/);
    page.useFiles({ [name]: readFileSync(join(ROOT, "scenarios", name), "utf8") });
    const fromDisk = loadAny(text, join(ROOT, "scenarios/app.yaml"));
    expect(page.loadAny(text, "app.yaml").source).toEqual(fromDisk.source);
  });

  it("point to `bokisim run` for a recording", () => {
    const text = scenarioWith("{ file: calls.csv }");
    expect(() => page.loadAny(text, "replay.yaml")).toThrow(/bokisim run/);
  });
});
