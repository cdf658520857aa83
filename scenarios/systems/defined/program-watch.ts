/**
 * All ways in which a program learns something that is not in its scenario. Files, modules and the environment can be asked again, so their answers are noted
 * (program-reads.ts). Of the others it is noted that they were used: such a run stands for no other.
 */

import childProcess from "node:child_process";
import dgram from "node:dgram";
import dns from "node:dns";
import nodeModule from "node:module";
import net from "node:net";
import { fileURLToPath, pathToFileURL } from "node:url";
import workerThreads from "node:worker_threads";
import { isOfUser, placesOf, soughtModules } from "./modules.ts";
import { beforeReadsAreTold, note, noteFile } from "./program-reads.ts";
import { quietly, watchCalls } from "./watch-calls.ts";
import { watchFiles } from "./watch-files.ts";
import { watchProcess } from "./watch-process.ts";

let isWatched = false;

/** From now on this thread notes what is read. Not for processes of others, who may read what they want. */
export function watchReads(): void {
  if (isWatched) return;
  isWatched = true;
  watchFiles();
  watchProcess();
  watchModules();
  watchUnknown();
  // For those who have imported them by their names.
  nodeModule.syncBuiltinESMExports();
}

/** Node reads a module as any other file, but looks for it in ways of its own. */
function watchModules(): void {
  beforeReadsAreTold(() => {
    for (const url of soughtModules()) {
      if (url.startsWith("file:")) quietly(() => noteFile("content", fileURLToPath(url)));
      else noteBuiltIn(url);
    }
  });
  watchCalls(nodeModule, ["_resolveFilename"], (name, parent) => {
    const from = pathToFileURL(parent.filename).href;
    if (!isOfUser(from) || nodeModule.isBuiltin(name)) return;
    for (const url of placesOf(name, from)) noteFile("presence", fileURLToPath(url));
  });
  watchCalls(nodeModule, ["_load"], noteBuiltIn);
  watchCalls(process, ["getBuiltinModule"], noteBuiltIn);
}

/** These read files past `node:fs`, and loading them to watch them would have Node print a warning. */
function noteBuiltIn(name: string): void {
  if (/^(node:sqlite|(node:)?wasi)$/.test(name)) note("unknown", `uses ${name}`);
}

/** What the pool of bokisim's threads loads where it is installed. */
const OWN_ADDON = /[\\/]@napi-rs[\\/]nice/;

function watchUnknown(): void {
  const starts = () => note("unknown", "starts other programs");
  watchCalls(childProcess.ChildProcess.prototype, ["spawn"], starts);
  watchCalls(childProcess, ["spawnSync", "execSync", "execFileSync"], starts);
  watchCalls(workerThreads, ["Worker"], () => note("unknown", "starts threads"));
  watchCalls(process, ["dlopen"], (_, file) => {
    if (!OWN_ADDON.test(file)) note("unknown", "loads a compiled add-on");
  });
  const connects = () => note("unknown", "uses the network");
  // HTTP, TLS and `fetch` come to this.
  watchCalls(net.Socket.prototype, ["connect"], connects);
  watchCalls(net.Server.prototype, ["listen"], connects);
  watchCalls(dgram.Socket.prototype, ["bind"], connects);
  for (const place of [dns, dns.promises, dns.Resolver.prototype, dns.promises.Resolver.prototype]) {
    const names = Object.getOwnPropertyNames(place).filter((name) => /^(lookup|resolve|reverse)/.test(name));
    watchCalls(place, names, connects);
  }
}
