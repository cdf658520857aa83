/**
 * How Node loads programs of users, which lie anywhere: TypeScript and JavaScript, as ES modules whatever the package.json near them says, with the
 * bokisim that runs them. Every thread that loads programs asks for this first.
 */

import { readFileSync } from "node:fs";
import nodeModule, { type LoadHookContext, type ResolveHookContext } from "node:module";
import { basename, extname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { MessageChannel, type MessagePort, receiveMessageOnPort } from "node:worker_threads";

const BOKISIM = /^bokisim(\/|$)/;
/** What CommonJS cannot have, at the beginning of a line. */
const MODULE_SYNTAX = /^(import|export)\b\s*["'{*\w]/m;

let isReady = false;

export function prepareModules(): void {
  if (isReady) return;
  isReady = true;
  // Not by name: Node 20 has no such hooks, and an import of what is not there fails.
  if (process.features.typescript && nodeModule.registerHooks !== undefined) {
    nodeModule.registerHooks({
      resolve(specifier, context, next) {
        if (nodeModule.isBuiltin(specifier)) sought.add(specifier);
        try {
          const found = next(specifier, importerOf(specifier, context));
          for (const url of linksTo(found.url, specifier, context.parentURL)) sought.add(url);
          return found;
        } catch (error) {
          for (const url of placesOf(specifier, context.parentURL)) sought.add(url);
          throw error;
        }
      },
      load: (url, context, next) => next(url, withFormat(url, context)),
    });
  } else {
    const { port1, port2 } = new MessageChannel();
    elsewhere = port1;
    nodeModule.register(new URL("./typescript-hooks.ts", import.meta.url), {
      data: port2,
      transferList: [port2],
    });
  }
}

/** Where hooks have a thread of their own, and tell of what they load there. */
let elsewhere: MessagePort | undefined;

const sought = new Set<string>();

/** Addresses of the modules that were loaded or looked for since this was last asked for, as far as this thread has not read them itself. */
export function* soughtModules(): Generator<string> {
  yield* sought;
  sought.clear();
  if (elsewhere === undefined) return;
  for (let next = receiveMessageOnPort(elsewhere); next; next = receiveMessageOnPort(elsewhere))
    yield next.message as string;
}

/** Where a module would be found, with what `require` adds to names: a program may do without one that is not there. */
export function placesOf(specifier: string, parentURL = ""): readonly string[] {
  if (!isOfUser(parentURL) || BOKISIM.test(specifier)) return [];
  if (PATH.test(specifier)) return ENDINGS.map((ending) => new URL(specifier + ending, parentURL).href);
  const directories = nodeModule.createRequire(parentURL).resolve.paths(specifier) ?? [];
  return directories
    .filter((each) => basename(each) === "node_modules")
    .map((each) => pathToFileURL(join(each, specifier)).href);
}

/** The name by which a module was asked for, if links lead from there to `url`: Node loads it from where it really is, and links may lead elsewhere later. */
export function linksTo(url: string, specifier: string, parentURL = ""): readonly string[] {
  if (!isOfUser(parentURL) || !PATH.test(specifier)) return [];
  const asked = new URL(specifier, parentURL).href;
  return asked !== url && extname(asked) !== "" ? [asked] : [];
}

const PATH = /^(\.{0,2}\/|file:)/;
const ENDINGS = ["", ".js", ".json", ".node", "/package.json", "/index.js", "/index.json"];

/** Who runs an installed command has no bokisim beside the program, or another one. */
export function importerOf<Context extends ResolveHookContext>(specifier: string, context: Context): Context {
  return BOKISIM.test(specifier) && isOfUser(context.parentURL)
    ? { ...context, parentURL: import.meta.url }
    : context;
}

/** `npm init` writes that all files are CommonJS, and npm install writes nothing of it. What is written as an ES module is meant as one. */
export function withFormat(url: string, context: LoadHookContext): LoadHookContext {
  if (!isOfUser(url) || context.format?.startsWith("module")) return context;
  if (isTypeScript(url)) return { ...context, format: "module-typescript" };
  const isModule = url.endsWith(".js") && MODULE_SYNTAX.test(readFileSync(fileURLToPath(url), "utf8"));
  return isModule ? { ...context, format: "module" } : context;
}

export const isTypeScript = (url: string): boolean => isOfUser(url) && /\.m?ts$/.test(url);

export const isOfUser = (url = ""): boolean => url.startsWith("file:") && !url.includes("/node_modules/");
