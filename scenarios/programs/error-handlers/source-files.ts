/** Parses the user's source files, and finds the declaration of a name in a file or in the project's files that it imports. */

import { dirname, resolve } from "node:path";
import { unescape as unescapeUrl } from "node:querystring";
import { parse } from "@babel/parser";
import type {
  CallExpression,
  Function as FunctionNode,
  MemberExpression,
  Node,
  OptionalCallExpression,
  OptionalMemberExpression,
} from "@babel/types";
import type { Position } from "../../../models/system/user-code/source-line.ts";

/** Unlike an import, this keeps the reads away from a test's spy or mock. */
const { readFileSync } = process.getBuiltinModule("node:fs");

/** A node of a file's syntax tree. */
export interface Syntax<Kind extends Node = Node> {
  readonly node: Kind;
  readonly parent: Syntax | undefined;
  readonly file: { readonly path: string; readonly text: string };
}

/** Bounds the chains of imports, aliases and helpers, which can be cyclic. */
export const DEPTH_MAX = 8;

/** A larger file is a bundle, whose parsing would take seconds. */
const CHARACTERS_MAX = 500_000;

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

function parseFile(path: string): Syntax | undefined {
  try {
    const text = readFileSync(path, "utf8");
    if (text.length > CHARACTERS_MAX) return undefined;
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
    // The path may be a failed guess at an import, or name code from `eval`.
    return undefined;
  }
}

export class SourceFiles {
  private readonly programs = new Map<string, Syntax | undefined>();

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

  /** Returns the function, the class or the initial value that a name or a member stands for, as far as the source shows it. */
  valueOf(syntax: Syntax, depth = 0): Syntax | undefined {
    const node = withoutTypes(syntax.node);
    if (depth > DEPTH_MAX) return undefined;
    if (node.type === "Identifier") {
      const declared = this.initialValueOf(syntax, depth);
      return declared && this.valueOf(declared, depth + 1);
    }
    if (node.type === "ThisExpression") {
      let owner = syntax.parent;
      while (owner !== undefined && owner.node.type !== "ClassBody") owner = owner.parent;
      return owner;
    }
    if (!isMember(node)) return childOf(syntax, node);
    const object = this.valueOf(childOf(syntax, node.object), depth + 1);
    if (object === undefined) return undefined;
    const members = childrenOf(object);
    const owner = members.find((each) => /^(ClassBody|TSEnumBody)$/.test(each.node.type)) ?? object;
    const name = nameOf(node.property);
    const member = childrenOf(owner).find(({ node }) => nameOf(keyOf(node)) === name);
    if (member === undefined) {
      const exported = this.memberOf(owner, name!, depth + 1);
      return exported && this.valueOf(exported, depth + 1);
    }
    const { value = null, initializer = value } = member.node as { value?: Node; initializer?: Node };
    return initializer === null ? member : this.valueOf(childOf(member, initializer), depth + 1);
  }

  /** Returns the declaration of a variable's function or class, or the expression that initialises the variable. */
  initialValueOf(variable: Syntax, depth = 0): Syntax | undefined {
    const name = nameOf(variable.node)!;
    for (let scope = variable.parent; scope !== undefined; scope = scope.parent) {
      if (isFunction(scope.node) && scope.node.params.some((each) => nameOf(each) === name)) break;
      const declared = this.memberOf(scope, name, depth);
      if (declared !== undefined) return declared;
    }
    return undefined;
  }

  /** Finds the value that a block or a module declares, imports or exports under a name. */
  private memberOf(block: Syntax, name: string, depth: number): Syntax | undefined {
    if (depth > DEPTH_MAX || !/^(Program|BlockStatement)$/.test(block.node.type)) return undefined;
    for (const statement of childrenOf(block)) {
      const { node } = statement;
      const declared =
        "declaration" in node && node.declaration ? childOf(statement, node.declaration) : statement;
      if (node.type === "ExportDefaultDeclaration" && name === "default") return declared;
      for (const each of declared.node.type === "VariableDeclaration" ? childrenOf(declared) : [declared]) {
        if (!("id" in each.node) || nameOf(each.node.id) !== name) continue;
        if (each.node.type !== "VariableDeclarator") return each;
        return each.node.init ? childOf(each, each.node.init) : undefined;
      }
      const linked = this.linkedBy(statement, name, depth + 1);
      if (linked !== undefined) return linked;
    }
    return undefined;
  }

  /** Follows a name through a statement such as `import { a } from "./b"`, `export * from "./b"` or `export { a as b }`. */
  private linkedBy(statement: Syntax, name: string, depth: number): Syntax | undefined {
    const { node, file, parent } = statement;
    const specifier = childrenOf(statement).find((each) => givenName(each.node) === name)?.node;
    if (specifier === undefined && node.type !== "ExportAllDeclaration") return undefined;
    const original = specifier === undefined ? name : originalName(specifier);
    const source = "source" in node ? nameOf(node.source) : undefined;
    if (source === undefined) return original === name ? undefined : this.memberOf(parent!, original, depth);
    const module = pathsOf(source, file.path)
      .values()
      .map((each) => this.programAt(each))
      .find(Boolean);
    return (
      module && (specifier?.type.includes("Namespace") ? module : this.memberOf(module, original, depth))
    );
  }

  private programAt(path: string): Syntax | undefined {
    return this.programs.getOrInsertComputed(path, parseFile);
  }
}

const keyOf = (node: Node): Node | undefined =>
  "key" in node ? node.key : node.type === "TSEnumMember" ? node.id : undefined;

/** Returns the name that a specifier of an import or an export defines. */
const givenName = (node: Node): string | undefined =>
  nameOf("exported" in node ? node.exported : "local" in node ? node.local : undefined);

/** Returns the name under which the other module exports what a specifier imports or re-exports. */
function originalName(specifier: Node): string {
  if (specifier.type === "ImportSpecifier") return nameOf(specifier.imported)!;
  return specifier.type === "ExportSpecifier" ? nameOf(specifier.local)! : "default";
}

/** Returns the files that an import may name. The aliases `@/` and `~/` usually stand for a folder above the importing file. */
function pathsOf(specifier: string, importer: string): string[] {
  const bases = specifier.startsWith(".") ? [resolve(dirname(importer), specifier)] : [];
  if (/^[@~]\//.test(specifier))
    for (let folder = dirname(importer); folder !== dirname(folder); folder = dirname(folder))
      bases.push(resolve(folder, specifier.slice(2)), resolve(folder, "src", specifier.slice(2)));
  return bases.flatMap((base) => [
    ...["", ".ts", ".js", ".tsx", "/index.ts", "/index.js"].map((ending) => base + ending),
    base.replace(/js(x?)$/, "ts$1"),
  ]);
}
