/**
 * Builds the package: bundled JavaScript and type declarations. `npm pack` runs this; a clone needs no build.
 */

import type { RolldownOptions } from "rolldown";
import { codeHash } from "../experiments/runner/code-version.ts";
import { declarations } from "./declarations.ts";
import { drawing } from "./drawing.ts";
import { entryPointsOf } from "./entry-points.ts";
import { notices } from "./notices.ts";
import { placed } from "./placed.ts";
import { prebuiltScripts } from "./prebuilt-scripts.ts";
import { stripper } from "./stripper.ts";

const options: RolldownOptions = {
  input: {
    ...Object.fromEntries(entryPointsOf(".").map(({ name, source }) => [name, source])),
    cli: "cli/bokisim.ts",
  },
  platform: "node",
  external: [
    // A user's property tests must share one copy of fast-check with bokisim.
    "fast-check",
    // An optional dependency of piscina, for thread priorities.
    "@napi-rs/nice",
    // Optional peer dependencies (docs/guides/distributed-runs.md).
    "bullmq",
    "ioredis",
  ],
  // The histogram library uses eval() in its encoder, which bokisim never calls.
  checks: { eval: false, bundlerTimings: false },
  transform: { target: "node26", define: { BUILT_OF: JSON.stringify(codeHash(process.cwd())) } },
  // Tree shaking removes more from the ES module build.
  resolve: { alias: { sucrase: "sucrase/dist/esm/index.js" } },
  output: {
    dir: "dist",
    cleanDir: true,
    entryFileNames: "[name].js",
    chunkFileNames: "[name].js",
    // Names and line breaks are kept so that stack traces stay readable.
    minify: { compress: true, mangle: false, codegen: { removeWhitespace: false } },
  },
  plugins: [drawing(), prebuiltScripts(), placed(), stripper(), notices(), declarations()],
};

export default options;
