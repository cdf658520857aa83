// @ts-check
/**
 * Builds dist/ before npm packs. This file is JavaScript, so that an unsupported Node can finish `npm ci`.
 *
 * For a git URL, npm packs in a temporary clone and runs no `prepack`. A `prepare` script would run there,
 * but npm warns everyone who installs a package that has one, so `postprepare` does the work.
 */

import { execFileSync } from "node:child_process";

// `postprepare` also follows `npm ci` in a clone. npm sets this variable only for a git dependency.
const isGitDependency = process.env._PACOTE_NO_PREPARE_ !== undefined;

if (process.env.npm_lifecycle_event === "prepack" || isGitDependency) {
  execFileSync(process.execPath, ["node_modules/rolldown/bin/cli.mjs", "-c", "build/rolldown.config.ts"], {
    // Standard output is reserved for `npm pack --json`.
    stdio: ["ignore", "ignore", "inherit"],
  });
}
