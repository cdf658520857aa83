"use strict";
/**
 * Explains why bokisim cannot start. npm scripts start with this file, instead of having a `pre` script, because npm
 * skips those if `ignore-scripts` is set. It uses only old syntax, so that an unsupported Node can print the message.
 */

var NODE_NEEDED = 26;

/** @returns {string | undefined} */
function versionProblem() {
  var found = process.versions.node;
  if (Number(found.split(".")[0]) >= NODE_NEEDED) return undefined;
  return ["bokisim needs Node", NODE_NEEDED, "or newer, and this is Node", found].join(" ");
}

/** @returns {string | undefined} */
function cloneProblem() {
  var modules = require("node:path").join(__dirname, "..", "node_modules");
  if (!require("node:fs").existsSync(modules))
    return "This clone of bokisim has no dependencies yet. Run `npm ci` in it.";
  if (process.features.typescript) return undefined;
  return "This Node cannot run the TypeScript source of bokisim. Remove --no-strip-types from NODE_OPTIONS, or use a build of Node that strips types.";
}

exports.versionProblem = versionProblem;
exports.cloneProblem = cloneProblem;

var problem = require.main === module ? versionProblem() || cloneProblem() : undefined;
if (problem !== undefined) {
  console.error(problem);
  process.exitCode = 2;
}
