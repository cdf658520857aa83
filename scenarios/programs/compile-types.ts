/**
 * Compiles the TypeScript files that Node cannot run itself (modules.ts). Line numbers are preserved. This module is
 * loaded on first use, because few programs need it.
 */

import { transform } from "sucrase";

/** Throws a `SyntaxError` whose stack starts with the position, in Node's format. */
export function compileTypes(text: string, url: string): string {
  try {
    // Match Node's type stripping: keep imports that are not marked `type`, and leave newer syntax alone.
    return transform(text, { transforms: ["typescript"], disableESTransforms: true, keepUnusedImports: true })
      .code;
  } catch (cause) {
    const { loc, message } = cause as Error & { loc?: { readonly line: number; readonly column: number } };
    if (loc === undefined) throw cause;
    const error = new SyntaxError(message.replace(/ \(\d+:\d+\)$/, ""));
    const source = text.split("\n")[loc.line - 1] ?? "";
    error.stack = `${url}:${loc.line}\n${source}\n${" ".repeat(loc.column - 1)}^\n\n${error.stack}`;
    throw error;
  }
}
