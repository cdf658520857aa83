"use strict";
/** Starts the command: a clone runs its TypeScript source, and an installed package runs the build. */

const { existsSync } = require("node:fs");
const { join, sep } = require("node:path");
const { pathToFileURL } = require("node:url");

const source = join(__dirname, "bokisim.ts");
const built = join(__dirname, "..", "dist", "cli.js");
// Node does not strip types from files below node_modules.
const isClone = existsSync(source) && !__dirname.split(sep).includes("node_modules");
const canRunSource =
  isClone && process.features.typescript && existsSync(join(__dirname, "..", "node_modules"));

const INSTALL_ADVICE = `To use bokisim in another project, build a package in a clone and install that file:

  npm ci && npm pack                      # in the clone
  npm install ../bokisim/bokisim-*.tgz    # in your project; yarn add and pnpm add also accept the file`;

if (canRunSource || existsSync(built)) {
  import(pathToFileURL(canRunSource ? source : built).href).catch((error) => {
    // Node would exit with status 1, which means that an expectation failed.
    console.error("bokisim cannot start:", error);
    process.exitCode = 70;
  });
} else {
  const problem = isClone
    ? require("./check-install.cjs").cloneProblem()
    : "This copy of bokisim was installed without being built, for example from a folder or by yarn from git.";
  console.error(`${problem}\n${INSTALL_ADVICE}`);
  process.exitCode = 2;
}
