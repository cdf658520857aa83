/** Asks the compiler for the exports of each entry point, and for the unexported types that they mention. */

import { basename, join } from "node:path";
import { type ExportDeclaration, isExportSpecifier } from "typescript/ast";
import { API, type Checker, type Project, SymbolFlags, type Symbol as TypeSymbol } from "typescript/sync";
import { entryPointsOf } from "../../entry-points.ts";
import { ROOT } from "../markdown.ts";
import { type Description, describe, typeOf } from "./describe.ts";
import { type Context, resolveAlias } from "./type-text.ts";

export interface EntryPoint {
  /** The specifier, such as `bokisim/kernel`. */
  readonly module: string;
  readonly file: string;
  /** The file name of its page. */
  readonly page: string;
}

export interface Item extends Description {
  readonly entry: EntryPoint;
  readonly isExported: boolean;
  /** The documented types that its definitions mention. */
  readonly mentions: Item[];
}

export const ENTRY_POINTS: readonly EntryPoint[] = entryPointsOf(ROOT).map(({ specifier, source }) => ({
  module: specifier,
  file: source,
  page: `${basename(specifier)}.md`,
}));

/** How many steps from an export an unexported type may be. Further steps lead into the models' internals. */
const DEPTH_MAX = 2;

export const isDeprecated = ({ definitions }: Description): boolean =>
  definitions[0]!.comment.includes("@deprecated");

export function readApi(): Item[] {
  const api = new API({ cwd: ROOT });
  try {
    const config = join(ROOT, "build/tsconfig.json");
    return itemsOf(api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config)!);
  } finally {
    api.close();
  }
}

interface Found {
  readonly entry: EntryPoint;
  readonly name: string;
  readonly symbol: TypeSymbol;
  readonly isTypeOnly: boolean;
  /** 0 for an export. */
  readonly depth: number;
}

function itemsOf(project: Project): Item[] {
  const { checker } = project;
  const exported = ENTRY_POINTS.flatMap((entry) => exportsOf(project, entry));
  const found = [...exported];
  const described = new Map<Found, { readonly item: Item; readonly mentioned: Set<TypeSymbol> }>();
  const find = (symbol: TypeSymbol, entry: EntryPoint): Found | undefined => {
    const all = found.filter((each) => standsFor(checker, each.symbol, symbol));
    return all.find((each) => each.entry === entry) ?? all[0];
  };
  // The loop also visits the types that it appends.
  for (const each of found) {
    const { entry, name, symbol, isTypeOnly, depth } = each;
    const mentioned = new Set<TypeSymbol>();
    const context: Context = {
      checker,
      isExported: (type) => find(type, entry)?.depth === 0,
      mention: (type) => void mentioned.add(type),
    };
    const description: Description = isTypeOnly
      ? { name, kind: "type", definitions: [typeOf(context, name, symbol)] }
      : describe(context, name, symbol);
    described.set(each, {
      item: { ...description, entry, isExported: depth === 0, mentions: [] },
      mentioned,
    });
    if (depth === DEPTH_MAX || isDeprecated(description)) continue;
    for (const type of mentioned)
      if (!find(type, entry))
        found.push({ entry, name: type.name, symbol: type, isTypeOnly: true, depth: depth + 1 });
  }
  return [...described.values()].map(({ item, mentioned }) => {
    const targets = new Set([...mentioned].flatMap((type) => find(type, item.entry) ?? []));
    item.mentions.push(
      ...[...targets].map((each) => described.get(each)!.item).filter((each) => each !== item),
    );
    return item;
  });
}

function exportsOf({ program, checker }: Project, entry: EntryPoint): Found[] {
  const module = checker.getSymbolAtLocation(program.getSourceFile(join(ROOT, entry.file))!)!;
  return checker
    .getExportsOfModule(module)
    .toSorted((a, b) => a.name.localeCompare(b.name, "en"))
    .map((each) => {
      const node = each.declarations[0]!.resolve()!;
      const isTypeOnly =
        isExportSpecifier(node) && (node.isTypeOnly || (node.parent.parent as ExportDeclaration).isTypeOnly);
      return { entry, name: each.name, symbol: resolveAlias(checker, each), isTypeOnly, depth: 0 };
    });
}

/** An entry point may export an alias or a subclass under the name of the type that signatures mention. */
function standsFor(checker: Checker, documented: TypeSymbol, mentioned: TypeSymbol): boolean {
  if (documented.id === mentioned.id) return true;
  if (documented.name !== mentioned.name || !(documented.flags & SymbolFlags.Type)) return false;
  const type = checker.getDeclaredTypeOfSymbol(documented);
  const bases = documented.flags & SymbolFlags.Class ? (type.getBaseTypes() ?? []) : [];
  return [type, ...bases].some(({ id }) => id === checker.getDeclaredTypeOfSymbol(mentioned).id);
}
