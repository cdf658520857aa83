/** Lists the changes between two sets of type declarations that can stop a program from compiling. */

import { mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Node } from "typescript/ast";
import { API, type Project, SymbolFlags, type Symbol as TypeSymbol } from "typescript/sync";
import { type Declarations, writeDeclarations } from "../declarations.ts";
import { type Pair, problemsOf, TypeComparison } from "./type-comparison.ts";

const COMPILER_OPTIONS = {
  strict: true,
  target: "es2026",
  module: "nodenext",
  types: ["node"],
  noEmit: true,
};

/**
 * For each recorded set, returns one line for each breaking change, such as `Options.seed: removed`. A program may both read and
 * build values of any exported type, except that it only reads the types that `outputs` names. All sets share one compiler
 * process, which then has to describe the current types only once.
 */
export function breakingChanges(
  recorded: readonly Declarations[],
  current: Declarations,
  outputs: readonly string[] = [],
): string[][] {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "bokisim-declarations-")));
  const api = new API({ cwd: folder });
  try {
    const folderOf = (index: number): string => join(folder, "recorded", String(index));
    for (const [index, each] of recorded.entries()) writeDeclarations(each, folderOf(index));
    writeDeclarations(current, join(folder, "current"));
    symlinkSync(join(import.meta.dirname, "../../node_modules"), join(folder, "node_modules"), "junction");
    writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
    const config = join(folder, "tsconfig.json");
    const include = ["recorded", "current"];
    writeFileSync(config, JSON.stringify({ compilerOptions: COMPILER_OPTIONS, include }));
    const project = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config)!;
    const comparison = new TypeComparison(project.checker, outputs);
    return recorded.map(({ entries }, index) => {
      const pairs = Object.entries(entries).flatMap(([specifier, file]) => {
        const entry = current.entries[specifier];
        if (entry === undefined) return [problem(`${specifier}: removed`)];
        const now = exportsOf(project, join(folder, "current", entry));
        return [...exportsOf(project, join(folderOf(index), file))].flatMap(([name, before]) =>
          compareExport(project, comparison, { specifier, name, before, now: now.get(name) }),
        );
      });
      return problemsOf({ problems: [], parts: pairs }).sort();
    });
  } finally {
    api.close();
    rmSync(folder, { recursive: true });
  }
}

const problem = (message: string): Pair => ({ problems: [message], parts: [] });

function exportsOf({ program, checker }: Project, file: string): Map<string, TypeSymbol> {
  const module = checker.getSymbolAtLocation(program.getSourceFile(file)!)!;
  return new Map(
    checker
      .getExportsOfModule(module)
      .map((each) => [each.name, each.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(each) : each]),
  );
}

interface Export {
  readonly specifier: string;
  readonly name: string;
  readonly before: TypeSymbol;
  readonly now: TypeSymbol | undefined;
}

function compareExport(
  { checker }: Project,
  comparison: TypeComparison,
  { specifier, name, before, now }: Export,
): Pair[] {
  const isValue = (before.flags & SymbolFlags.Value) !== 0;
  const isType = (before.flags & SymbolFlags.Type) !== 0;
  if (!now || (isValue && !(now.flags & SymbolFlags.Value)) || (isType && !(now.flags & SymbolFlags.Type)))
    return [problem(`${name}: removed from ${specifier}`)];
  const pairs: Pair[] = [];
  if (isValue)
    pairs.push(
      comparison.compare(checker.getTypeOfSymbol(before)!, checker.getTypeOfSymbol(now)!, "read", name),
    );
  if (isType) {
    const [old, current] = [checker.getDeclaredTypeOfSymbol(before), checker.getDeclaredTypeOfSymbol(now)];
    pairs.push(
      comparison.compare(old, current, "read", name),
      comparison.compare(old, current, "build", name),
    );
    const [was, is] = [typeParametersOf(before), typeParametersOf(now)];
    if (is.required > was.required || is.all < was.all) pairs.push(problem(`${name}: other type parameters`));
  }
  return pairs;
}

function typeParametersOf(symbol: TypeSymbol): { readonly required: number; readonly all: number } {
  const all = symbol.declarations.flatMap((each) => {
    const node = each.resolve() as Node & { readonly typeParameters?: readonly { defaultType?: Node }[] };
    return [...(node.typeParameters ?? [])];
  });
  return { required: all.filter(({ defaultType }) => defaultType === undefined).length, all: all.length };
}
