/** TypeScript on a Node that cannot read it, as 20 and the first of 22: types become blanks, and lines stay where they were. */

import { readFile } from "node:fs/promises";
import { isBuiltin, type LoadHook, type ResolveHook } from "node:module";
import { fileURLToPath } from "node:url";
import type { MessagePort } from "node:worker_threads";
import { importerOf, isTypeScript, linksTo, placesOf, withFormat } from "./modules.ts";

let loaded: MessagePort;
export const initialize = (port: MessagePort): void => {
  loaded = port;
};

export const resolve: ResolveHook = async (specifier, context, next) => {
  if (isBuiltin(specifier)) loaded.postMessage(specifier);
  try {
    const found = await next(specifier, importerOf(specifier, context));
    for (const url of linksTo(found.url, specifier, context.parentURL)) loaded.postMessage(url);
    return found;
  } catch (error) {
    for (const url of placesOf(specifier, context.parentURL)) loaded.postMessage(url);
    throw error;
  }
};

export const load: LoadHook = async (url, context, next) => {
  if (url.startsWith("file:")) loaded.postMessage(url);
  if (!isTypeScript(url)) return next(url, withFormat(url, context));
  const text = await readFile(fileURLToPath(url), "utf8");
  return { format: "module", source: await withoutTypes(text, url), shortCircuit: true };
};

async function withoutTypes(text: string, url: string): Promise<string> {
  // Programs in JavaScript do without.
  const { transform } = await import("sucrase");
  try {
    // As Node does it: imports stay unless they say `type`, and nothing is made of newer syntax.
    return transform(text, {
      transforms: ["typescript"],
      disableESTransforms: true,
      keepUnusedImports: true,
    }).code;
  } catch (error) {
    const { loc, message } = error as Error & { loc?: { readonly line: number; readonly column: number } };
    if (loc === undefined) throw error;
    throw syntaxError(message.replace(/ \(\d+:\d+\)$/, ""), { text, url, ...loc });
  }
}

interface Place {
  readonly text: string;
  readonly url: string;
  /** From 1. */
  readonly line: number;
  readonly column: number;
}

/** Says where, in the way in which Node does. */
function syntaxError(message: string, { text, url, line, column }: Place): SyntaxError {
  const error = new SyntaxError(
    `${message}; if this is right in TypeScript, Node 22.18 or newer can read it, and this is ${process.version}`,
  );
  const source = text.split("\n")[line - 1] ?? "";
  error.stack = `${url}:${line}\n${source}\n${" ".repeat(column - 1)}^\n\n${error.stack}`;
  return error;
}
