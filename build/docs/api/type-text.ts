/** Prints a type as it is written or as the compiler infers it, and reports the named types in it. */

import { type Node, SyntaxKind } from "typescript/ast";
import {
  type Checker,
  NodeBuilderFlags,
  SymbolFlags,
  type Type,
  type Symbol as TypeSymbol,
} from "typescript/sync";
import { type DeclarationNode, descendantsOf, oneLine, sourceOf, typeNamesIn } from "./syntax.ts";

export interface Context {
  readonly checker: Checker;
  isExported(symbol: TypeSymbol): boolean;
  /** Receives each of bokisim's named types that the description shows. */
  mention(symbol: TypeSymbol): void;
}

export const resolveAlias = (checker: Checker, symbol: TypeSymbol): TypeSymbol =>
  symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;

/** Excludes the declarations of JavaScript, Node.js and dependencies. */
export const isOurs = ({ declarations }: TypeSymbol): boolean =>
  !declarations.some(({ path }) => path.endsWith(".d.ts"));

/** Returns the actual type if a type argument or an intersection makes it differ from the declared one. */
export function instantiated(context: Context, node: Node, actual: Type): string | undefined {
  const { checker } = context;
  const present = (type: Type): string => inferred(checker, checker.getNonNullableType(type)!);
  if (present(checker.getTypeAtLocation(node)!) === present(actual)) return undefined;
  const text = inferred(checker, actual);
  for (const each of typeNamesIn(node))
    if (text.split(/\W/).includes(each.getText())) mentioned(context, each);
  return text;
}

export function declaredType(context: Context, node: DeclarationNode): string {
  const { checker } = context;
  const isWritten = node.type && !descendantsOf(node.type).some(({ kind }) => kind === SyntaxKind.TypeQuery);
  return isWritten
    ? oneLine(written(context, node.type))
    : inferred(checker, checker.getTypeAtLocation(node)!);
}

export const written = (context: Context, node: Node): string =>
  sourceOf(node, (identifier) => mentioned(context, identifier));

export const symbolAt = (checker: Checker, identifier: Node): TypeSymbol =>
  resolveAlias(checker, checker.getSymbolAtLocation(identifier)!);

/** Reports the type that an identifier refers to, and returns its declared name. */
function mentioned(context: Context, identifier: Node): string {
  const symbol = symbolAt(context.checker, identifier);
  // `Whole["part"]` is no reason to document all of `Whole`.
  const isIndexed =
    identifier.parent.parent.kind === SyntaxKind.IndexedAccessType && !context.isExported(symbol);
  if (isOurs(symbol) && !isIndexed && !(symbol.flags & SymbolFlags.TypeParameter)) context.mention(symbol);
  return symbol.name;
}

export function inferred(
  checker: Checker,
  type: Type,
  flags: NodeBuilderFlags = NodeBuilderFlags.None,
): string {
  const text = checker.typeToString(
    type,
    undefined,
    flags | NodeBuilderFlags.NoTruncation | NodeBuilderFlags.UseAliasDefinedOutsideCurrentScope,
  );
  return oneLine(text)
    .replaceAll(/readonly (?=\w+\??:)/g, "")
    .replaceAll(/(\?: \w+) \| undefined/g, "$1");
}
