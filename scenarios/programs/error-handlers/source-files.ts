/** Reads and parses the user's source files, and follows their imports within the project. */

import { dirname, resolve } from "node:path";
import { unescape as unescapeUrl } from "node:querystring";
import { parse } from "@babel/parser";
import type { Position } from "../../../models/system/user-code/source-line.ts";
import { childrenOf, contentsOf, nameOf, type Syntax, usedBy } from "./syntax.ts";

/** Unlike an import, this keeps the reads away from a test's spy or mock. */
const { readFileSync } = process.getBuiltinModule("node:fs");

/** A larger file is a bundle, whose parsing would take seconds. */
const CHARACTERS_MAX = 500_000;

/** The search for a function's callers reads at most this many files. */
const FILES_MAX = 300;

/** Finds imports without parsing, which would take far longer. A false match only adds a file to the search. */
const SPECIFIER = /(?<=\b(?:from|import|require)\s*\(?\s*["'])[.@~][^"'\n]*/g;

function readText(path: string): string | undefined {
  try {
    const text = readFileSync(path, "utf8");
    return text.length > CHARACTERS_MAX ? undefined : text;
  } catch {
    // The path may be a failed guess at an import, or name code from `eval`.
    return undefined;
  }
}

function parseFile(path: string, text: string): Syntax | undefined {
  try {
    const { program } = parse(text, {
      sourceType: "unambiguous",
      errorRecovery: true,
      attachComment: false,
      // A `.ts` file has no JSX, whose syntax conflicts with the type assertion `<Type>value`.
      plugins: /\.[cm]?ts$/.test(path)
        ? ["typescript", "decorators-legacy"]
        : ["typescript", "decorators-legacy", "jsx"],
    });
    return { node: program, parent: undefined, file: { path, text } };
  } catch {
    // The file may need a compiler's own syntax.
    return undefined;
  }
}

/** Groups a file's calls, `new` expressions and subclasses by the name of what they call or extend. */
const usesIn = (program: Syntax): ReadonlyMap<string | undefined, Syntax[]> =>
  Map.groupBy(contentsOf(program).filter(usedBy), (each) => nameOf(usedBy(each)));

export class SourceFiles {
  private readonly texts = new Map<string, string | undefined>();
  private readonly programs = new Map<string, Syntax | undefined>();
  private readonly imports = new Map<string, readonly string[]>();
  private readonly uses = new Map<Syntax, ReturnType<typeof usesIn>>();

  /** Returns the innermost node at a position of a stack trace, whose lines and columns start at 1. */
  nodeAt({ file, line, column, isUrl }: Position): Syntax | undefined {
    const isAfter = (other: { line: number; column: number }): boolean =>
      line > other.line || (line === other.line && column > other.column);
    const innermost = (syntax: Syntax): Syntax => {
      const child = childrenOf(syntax).find(({ node: { loc } }) => isAfter(loc!.start) && !isAfter(loc!.end));
      return child === undefined ? syntax : innermost(child);
    };
    const program = this.programAt(isUrl ? unescapeUrl(file).replace(/^\/(?=[A-Z]:)/i, "") : file);
    return program && innermost(program);
  }

  /** Returns the module that a file imports with a specifier such as `./errors`. */
  moduleOf(specifier: string, importer: string): Syntax | undefined {
    const path = this.pathOf(specifier, importer);
    return path === undefined ? undefined : this.programAt(path);
  }

  /** Returns the nodes that call, construct or extend a name, in the files `roots` and in all that they import. */
  usesOf(name: string, roots: readonly string[]): Syntax[] {
    const paths = new Set(roots);
    // The iterator of a Set also visits the elements that the loop adds.
    for (const path of paths)
      if (paths.size < FILES_MAX) for (const each of this.importsOf(path)) paths.add(each);
    return [...paths].flatMap((path) => {
      const program = this.textAt(path)?.includes(name) ? this.programAt(path) : undefined;
      return (program && this.uses.getOrInsertComputed(program, usesIn).get(name)) ?? [];
    });
  }

  private importsOf(path: string): readonly string[] {
    return this.imports.getOrInsertComputed(path, () =>
      (this.textAt(path)?.match(SPECIFIER) ?? []).flatMap((each) => this.pathOf(each, path) ?? []),
    );
  }

  private pathOf(specifier: string, importer: string): string | undefined {
    return pathsOf(specifier, importer).find((each) => this.textAt(each) !== undefined);
  }

  private textAt(path: string): string | undefined {
    return this.texts.getOrInsertComputed(path, readText);
  }

  private programAt(path: string): Syntax | undefined {
    const text = this.textAt(path);
    return text === undefined
      ? undefined
      : this.programs.getOrInsertComputed(path, () => parseFile(path, text));
  }
}

/** Returns the files that an import may name. The aliases `@/` and `~/` usually stand for a folder above the importing file. */
function pathsOf(specifier: string, importer: string): string[] {
  const bases = specifier.startsWith(".") ? [resolve(dirname(importer), specifier)] : [];
  if (/^[@~]\//.test(specifier))
    for (let folder = dirname(importer); folder !== dirname(folder); folder = dirname(folder))
      bases.push(resolve(folder, specifier.slice(2)), resolve(folder, "src", specifier.slice(2)));
  return bases.flatMap((base) => [
    ...["", ".ts", ".js", ".tsx", ".cjs", "/index.ts", "/index.js"].map((ending) => base + ending),
    base.replace(/js(x?)$/, "ts$1"),
  ]);
}
