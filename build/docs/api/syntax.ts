/**
 * Prints types and doc comments from the syntax tree. The compiler's own printer would replace an alias such as
 * `Nanos` with `number`, and so lose the unit.
 */

import {
  isIdentifier,
  isPropertySignatureDeclaration,
  isQualifiedName,
  isTypeReferenceNode,
  type Node,
  SyntaxKind,
} from "typescript/ast";

/** The parts that declarations of various kinds have in common. */
export interface DeclarationNode extends Node {
  readonly name?: Node;
  readonly type?: Node;
  readonly modifiers?: readonly Node[];
  readonly typeParameters?: readonly Node[];
  readonly parameters?: readonly DeclarationNode[];
  readonly initializer?: Node;
  readonly questionToken?: Node;
  readonly dotDotDotToken?: Node;
}

/** Returns the doc comment of a declaration, with its tags, or an empty string. */
export function commentOf(node: Node): string {
  if (node.kind === SyntaxKind.ArrowFunction) return commentOf(node.parent);
  const owner = node.kind === SyntaxKind.VariableDeclaration ? node.parent.parent : node;
  const doc = owner.jsDoc?.at(-1);
  if (doc === undefined) return "";
  const text = node.getSourceFile().text.slice(doc.pos, doc.end);
  return text
    .slice(text.lastIndexOf("/**") + "/**".length, -"*/".length)
    .replaceAll(/^ *\* ?/gm, "")
    .trim();
}

export function isPublic(node: DeclarationNode): boolean {
  const isRestricted = node.modifiers?.some(
    ({ kind }) => kind === SyntaxKind.PrivateKeyword || kind === SyntaxKind.ProtectedKeyword,
  );
  const isNameable =
    node.name?.kind !== SyntaxKind.PrivateIdentifier && node.name?.kind !== SyntaxKind.ComputedPropertyName;
  return !isRestricted && isNameable && !commentOf(node).includes("@internal");
}

/** Returns a node and all that it contains, in source order. */
export function descendantsOf(node: Node): Node[] {
  const all = [node];
  node.forEachChild((child) => void all.push(...descendantsOf(child)));
  return all;
}

/** Returns the identifiers with which a node refers to named types. */
export function typeNamesIn(node: Node): Node[] {
  return descendantsOf(node)
    .filter(isTypeReferenceNode)
    .map(({ typeName }) => (isQualifiedName(typeName) ? typeName.right : typeName));
}

/**
 * Returns the source of a type, without the `readonly` of its fields and without the names of imported modules.
 * `nameOf` undoes the renaming of an import.
 */
export function sourceOf(node: Node, nameOf: (identifier: Node) => string): string {
  if (isTypeReferenceNode(node.parent) && isQualifiedName(node)) return nameOf(node.right);
  if (isTypeReferenceNode(node.parent) && isIdentifier(node)) return nameOf(node);
  const { text } = node.getSourceFile();
  let position = (isPropertySignatureDeclaration(node) ? node.name : node).getStart();
  let printed = "";
  node.forEachChild((child) => {
    if (child.end <= position) return;
    if (isPublic(child)) printed += text.slice(position, child.getStart()) + sourceOf(child, nameOf);
    // Only the member is hidden, not the brace before it.
    else printed += text.slice(position, child.pos);
    position = child.end;
  });
  return printed + text.slice(position, node.end);
}

/** Removes the comments and line breaks of a type, the separators at those breaks, and a plain `NoInfer`. */
export const oneLine = (source: string): string =>
  source
    .replaceAll(/\/\*[\s\S]*?\*\/|^\s*\/\/.*/gm, "")
    .replaceAll(/([(<[])\n\s*|,?\n\s*([)>\]])/g, "$1$2")
    .replaceAll(/\s+/g, " ")
    .replaceAll("; }", " }")
    .replaceAll(/NoInfer<(\w+)>/g, "$1")
    .replaceAll(/(^|[(<]|: )\| /g, "$1");

/** The `?` of an optional name already says that it may be undefined. A function's result stays as it is. */
export function withoutUndefined(type: string): string {
  const parenthesised = /^\(([(<].* => .*|[^()]*)\) \| undefined$/.exec(type)?.[1];
  return parenthesised ?? (type.includes("=>") ? type : type.replace(/ \| undefined$/, ""));
}
