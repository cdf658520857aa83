/** Walks and classifies the nodes of a syntax tree. */

import type {
  CallExpression,
  Function as FunctionNode,
  MemberExpression,
  Node,
  OptionalCallExpression,
  OptionalMemberExpression,
} from "@babel/types";

/** A node of a file's syntax tree. */
export interface Syntax<Kind extends Node = Node> {
  readonly node: Kind;
  readonly parent: Syntax | undefined;
  readonly file: { readonly path: string; readonly text: string };
}

export const childOf = <Kind extends Node>(parent: Syntax, node: Kind): Syntax<Kind> => ({
  node,
  parent,
  file: parent.file,
});

export const childrenOf = (parent: Syntax): Syntax[] =>
  Object.values(parent.node)
    .flat()
    .flatMap((each) => (typeof each?.type === "string" ? childOf(parent, each as Node) : []));

/** Returns a node and all that it contains, except for the nodes that `isSkipped` accepts and their contents. */
export const contentsOf = (syntax: Syntax, isSkipped?: (syntax: Syntax) => boolean): Syntax[] => [
  syntax,
  ...childrenOf(syntax).flatMap((each) => (isSkipped?.(each) ? [] : contentsOf(each, isSkipped))),
];

export const textOf = ({ node, file }: Syntax): string => file.text.slice(node.start!, node.end!);

export const isCall = (node: Node | undefined): node is CallExpression | OptionalCallExpression =>
  node?.type === "CallExpression" || node?.type === "OptionalCallExpression";

export const isMember = (node: Node | undefined): node is MemberExpression | OptionalMemberExpression =>
  node?.type === "MemberExpression" || node?.type === "OptionalMemberExpression";

export const isFunction = (node: Node): node is FunctionNode => "params" in node && "body" in node;

/** Removes TypeScript's assertions, as in `(error as Error)!`. */
export const withoutTypes = (node: Node): Node =>
  node.type.startsWith("TS") && "expression" in node ? withoutTypes(node.expression as Node) : node;

/** Returns the last name of a variable, a key or a member, such as `code` for `error.code`. */
export function nameOf(given: Node | null | undefined): string | undefined {
  const node = given && withoutTypes(given);
  if (node?.type === "Identifier") return node.name;
  if (node?.type === "StringLiteral") return node.value;
  if (node?.type === "PrivateName") return `#${node.id.name}`;
  return node && isMember(node) ? nameOf(node.property) : undefined;
}

/** Returns the name of a function, of a method, or of the variable or field that holds a function. */
export function nameOfFunction({ node, parent }: Syntax): string | undefined {
  const [own, holder] = [node, parent?.node] as ({ id?: Node; key?: Node; left?: Node } | undefined)[];
  return nameOf(own?.id ?? own?.key ?? holder?.id ?? holder?.key ?? holder?.left);
}

/** Returns the innermost node around `syntax` that passes a test. */
export function closest({ parent }: Syntax, test: (node: Node) => boolean): Syntax | undefined {
  return parent === undefined || test(parent.node) ? parent : closest(parent, test);
}

/** Returns the callee of a call or a `new` expression, or the base of a class. */
export const usedBy = ({ node }: Syntax): Node | undefined =>
  "callee" in node ? node.callee : ("superClass" in node && node.superClass) || undefined;

export const hasOperator = (node: Node, pattern: RegExp): boolean =>
  "operator" in node && pattern.test(node.operator);
