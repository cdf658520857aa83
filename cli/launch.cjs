#!/usr/bin/env node
"use strict";
/**
 * The `bokisim` command. It uses only old syntax, so that an unsupported Node can print the required version.
 */

var problem = require("./check-install.cjs").versionProblem();

if (problem === undefined) {
  require("./start.cjs");
} else {
  console.error(problem);
  process.exitCode = 2;
}
