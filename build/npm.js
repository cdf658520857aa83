// @ts-check
/**
 * What npm asks for when it packs. JavaScript, because it also runs where the Node beside the checkout was not installed.
 *
 * A checkout resolves `bokisim` to its TypeScript, so its manifest is not that of the package: while npm packs, the latter stands in its place.
 * A package from a git URL is packed in a clone that npm throws away. Its own `prepare` would do, but npm warns whoever installs a package that has one.
 */

import { execFileSync, spawn } from "node:child_process";
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const MANIFEST = "package.json";
const KEPT = "node_modules/.bokisim-package.json";
const GUARD = "guard";
const LOOK_MILLIS = 100;
/** Nobody packs for longer, and the number of a process may go to another. */
const PATIENCE_MILLIS = 600_000;

switch (process.env.npm_lifecycle_event) {
  case "postprepare":
    // After every install; only one that prepares a clone for packing has this variable.
    if (process.env._PACOTE_NO_PREPARE_ !== undefined) pack();
    break;
  case "prepack":
    pack();
    break;
  case GUARD:
    await restoreAfter(Number(process.argv[2]));
    break;
  case "postpack":
    replaceManifest(readFileSync(KEPT, "utf8"));
    break;
}

function pack() {
  execFileSync(process.execPath, ["node_modules/rolldown/bin/cli.mjs", "-c", "build/rolldown.config.ts"], {
    // Standard output is for what `npm pack --json` prints.
    stdio: ["ignore", "ignore", "inherit"],
  });
  const text = readFileSync(MANIFEST, "utf8");
  writeFileSync(KEPT, text);
  guard();
  const { private: _, scripts, devDependencies, allowScripts, exports, ...rest } = JSON.parse(text);
  const built = Object.entries(exports).map(([name, file]) => [name, builtEntry(file)]);
  replaceManifest(`${JSON.stringify({ ...rest, exports: Object.fromEntries(built) }, undefined, 2)}\n`);
}

/** @param {string} file */
function builtEntry(file) {
  const [, name] = /^\.\/api\/(.+)\.ts$/.exec(file) ?? [];
  return name === undefined ? file : { types: `./dist/types/api/${name}.d.ts`, default: `./dist/${name}.js` };
}

/**
 * Whole or not at all, whoever reads it meanwhile.
 * @param {string} text
 */
function replaceManifest(text) {
  writeFileSync(`${MANIFEST}.new`, text);
  renameSync(`${MANIFEST}.new`, MANIFEST);
}

/** npm does not ask for `postpack` where it was interrupted, or could not write: somebody has to be there who sees it end. */
function guard() {
  const env = { ...process.env, npm_lifecycle_event: GUARD };
  // npm's number, which the shell has put behind the command; the shell of Windows has none.
  const [, file = "", npm = ""] = process.argv;
  if (/^\d+$/.test(npm))
    spawn(process.execPath, [file, npm], { env, detached: true, stdio: "ignore" }).unref();
}

/** @param {number} npm */
async function restoreAfter(npm) {
  const text = readFileSync(KEPT, "utf8");
  for (let waited = 0; isThere(npm) && waited < PATIENCE_MILLIS; waited += LOOK_MILLIS)
    await sleep(LOOK_MILLIS);
  // That of the package has none.
  if (JSON.parse(readFileSync(MANIFEST, "utf8")).scripts === undefined) replaceManifest(text);
}

/** @param {number} id */
function isThere(id) {
  try {
    return process.kill(id, 0);
  } catch {
    return false;
  }
}
