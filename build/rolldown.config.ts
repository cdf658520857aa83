/**
 * Builds what is installed: JavaScript with the libraries that it needs in it, and declarations of what can be imported.
 *
 * A checkout needs no build. npm asks for one (`prepare`) where it packs, and where it installs from a git URL.
 */

import type { RolldownOptions } from "rolldown";
import { codeHash } from "../experiments/run/code-version.ts";
import { declarations } from "./declarations.ts";
import { drawing } from "./drawing.ts";
import { notices } from "./notices.ts";
import { placed } from "./placed.ts";
import { stripper } from "./stripper.ts";

const options: RolldownOptions = {
  input: {
    index: "api/index.ts",
    kernel: "api/kernel.ts",
    histories: "api/histories.ts",
    system: "api/system.ts",
    functions: "api/functions.ts",
    cli: "cli/bokisim.ts",
  },
  platform: "node",
  external: [
    // Who writes property tests has it as well, and both have to mean the same arbitraries.
    "fast-check",
    // Threads of another priority, which piscina does without where it is not installed.
    "@napi-rs/nice",
    // For whoever works on several machines (docs/guides/distributed-runs.md).
    "bullmq",
    "ioredis",
  ],
  // The histogram library has an eval() in what writes its own format, which nobody calls.
  checks: { eval: false, bundlerTimings: false },
  transform: { target: "node20", define: { BUILT_OF: JSON.stringify(codeHash(process.cwd())) } },
  // Less of it is left out where it is CommonJS.
  resolve: { alias: { sucrase: "sucrase/dist/esm/index.js" } },
  output: {
    dir: "dist",
    cleanDir: true,
    entryFileNames: "[name].js",
    chunkFileNames: "[name].js",
    // Names and lines stay: a program that ends with an error shows the line that threw it, and where each call stands.
    minify: { compress: true, mangle: false, codegen: { removeWhitespace: false } },
  },
  plugins: [drawing(), placed(), stripper(), notices(), declarations()],
};

export default options;
