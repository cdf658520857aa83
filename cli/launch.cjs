#!/usr/bin/env node
"use strict";
/**
 * The `bokisim` command. It uses only old syntax, so that an unsupported Node can print the required version.
 */

var NODE_NEEDED = 20;
var found = process.versions.node;

if (Number(found.split(".")[0]) >= NODE_NEEDED) {
  require("./start.cjs");
} else {
  console.error(["bokisim needs Node", NODE_NEEDED, "or newer, and this is Node", found].join(" "));
  process.exitCode = 2;
}
