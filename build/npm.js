// @ts-check
/**
 * npm's lifecycle scripts for packing. This file is JavaScript, because it may run on the system's Node 20.
 *
 * The package needs another manifest than a clone, which resolves `bokisim` to TypeScript source, and another
 * form of the manual (manual.js) and of the schemas. Those files are replaced while npm packs, then restored.
 *
 * For a git URL, npm packs in a temporary clone and runs no `prepack`. A `prepare` script would run there,
 * but npm warns everyone who installs a package that has one, so `postprepare` does the work.
 */

import { execFileSync, spawn } from "node:child_process";
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { packagedManual } from "./manual.js";

const MANIFEST = "package.json";
/** The original text of each replaced file, by its path. */
const BACKUP = "node_modules/.bokisim-originals.json";
const GUARD = "guard";
const POLL_MILLIS = 100;
/** The guard stops waiting after this time, in case another process has reused npm's process ID. */
const GUARD_TIMEOUT_MILLIS = 600_000;

switch (process.env.npm_lifecycle_event) {
  case "postprepare":
    // This runs after every install. npm sets the variable only when it prepares a git dependency.
    if (process.env._PACOTE_NO_PREPARE_ !== undefined) pack();
    break;
  case "prepack":
    pack();
    break;
  case GUARD:
    await restoreAfter(Number(process.argv[2]));
    break;
  case "postpack":
    restore(readBackup());
    break;
}

function pack() {
  execFileSync(process.execPath, ["node_modules/rolldown/bin/cli.mjs", "-c", "build/rolldown.config.ts"], {
    // Standard output is reserved for `npm pack --json`.
    stdio: ["ignore", "ignore", "inherit"],
  });
  // The bundler has resolved `imports`.
  const { private: _, scripts, devDependencies, allowScripts, imports, exports, ...rest } = readManifest();
  const built = Object.entries(exports).map(([name, file]) => [name, builtEntry(file)]);
  const manifest = `${JSON.stringify({ ...rest, exports: Object.fromEntries(built) }, undefined, 2)}\n`;
  // The manifest is replaced first and restored last, so it shows whether any file needs restoring.
  const replacements = Object.entries({
    [MANIFEST]: manifest,
    ...packagedManual(".", rest.files),
    ...minifiedSchemas(),
  });
  const originals = replacements.map(([file]) => [file, readFileSync(file, "utf8")]);
  writeFileSync(BACKUP, JSON.stringify(Object.fromEntries(originals)));
  startGuard();
  for (const [file, text] of replacements) replaceAtomically(file, text);
}

/** Only editors read these files, and most of their size is indentation. */
function minifiedSchemas() {
  const files = ["scenarios/scenario.schema.json", "scenarios/application.schema.json"];
  return Object.fromEntries(
    files.map((file) => [file, JSON.stringify(JSON.parse(readFileSync(file, "utf8")))]),
  );
}

function readManifest() {
  return JSON.parse(readFileSync(MANIFEST, "utf8"));
}

/** @returns {Record<string, string>} */
function readBackup() {
  return JSON.parse(readFileSync(BACKUP, "utf8"));
}

/** @param {string} file */
function builtEntry(file) {
  const [, name] = /^\.\/api\/(.+)\.ts$/.exec(file) ?? [];
  return name === undefined ? file : { types: `./dist/types/api/${name}.d.ts`, default: `./dist/${name}.js` };
}

/** @param {Record<string, string>} originals */
function restore(originals) {
  for (const [file, text] of Object.entries(originals).reverse()) replaceAtomically(file, text);
}

/**
 * @param {string} file
 * @param {string} text
 */
function replaceAtomically(file, text) {
  writeFileSync(`${file}.new`, text);
  renameSync(`${file}.new`, file);
}

/**
 * npm skips `postpack` if it is interrupted or fails, so a detached process restores the files in that case.
 */
function startGuard() {
  const env = { ...process.env, npm_lifecycle_event: GUARD };
  // The shell expands $PPID to npm's process ID. The Windows shell does not, so Windows has no guard.
  const [, file = "", npm = ""] = process.argv;
  if (/^\d+$/.test(npm))
    spawn(process.execPath, [file, npm], { env, detached: true, stdio: "ignore" }).unref();
}

/** @param {number} npm */
async function restoreAfter(npm) {
  const originals = readBackup();
  for (let waited = 0; isRunning(npm) && waited < GUARD_TIMEOUT_MILLIS; waited += POLL_MILLIS)
    await sleep(POLL_MILLIS);
  // Only the package's manifest has no scripts.
  if (readManifest().scripts === undefined) restore(originals);
}

/** @param {number} id */
function isRunning(id) {
  try {
    return process.kill(id, 0);
  } catch {
    return false;
  }
}
