/** Finds where code declares a variable, assigns a field or returns a value. */

import {
  childOf,
  childrenOf,
  closest,
  contentsOf,
  isCall,
  isFunction,
  nameOf,
  type Syntax,
  textOf,
} from "./syntax.ts";

/** Returns the names that a statement, a parameter or a pattern declares. */
function namesOf(syntax: Syntax): Syntax[] {
  const { node } = syntax;
  if (node.type === "Identifier") return [syntax];
  if (node.type === "ObjectProperty") return namesOf(childOf(syntax, node.value));
  if (node.type === "AssignmentPattern") return namesOf(childOf(syntax, node.left));
  if (/^Import.*Specifier$/.test(node.type) && "local" in node) return [childOf(syntax, node.local)];
  // TypeScript's types and overloads have names too, but no values.
  if ("id" in node) return node.id && !/^TS(?!Enum)/.test(node.type) ? namesOf(childOf(syntax, node.id)) : [];
  const hasNames = /Pattern$|Declaration$|^(RestElement|TSParameterProperty)$/.test(node.type);
  return hasNames ? declaringChildrenOf(syntax).flatMap(namesOf) : [];
}

/** In `export default a` or `for (const a of b)`, the last name is a use and not a declaration. */
const declaringChildrenOf = (syntax: Syntax): Syntax[] =>
  childrenOf(syntax).filter(
    ({ node }) => node.type !== "Identifier" || !/^(Export|For)/.test(syntax.node.type),
  );

function namesIn(scope: Syntax): Syntax[] {
  const { node } = scope;
  if (isFunction(node)) return node.params.flatMap((each) => namesOf(childOf(scope, each)));
  const isScope = /^(Program|BlockStatement|CatchClause|For(Of|In)?Statement)$/.test(node.type);
  return isScope ? declaringChildrenOf(scope).flatMap(namesOf) : [];
}

/** Returns the identifier that declares a name in `scope` or in a scope around it. */
export function declarationOf(name: string, scope: Syntax | undefined): Syntax | undefined {
  return (
    scope && (namesIn(scope).find(({ node }) => nameOf(node) === name) ?? declarationOf(name, scope.parent))
  );
}

/** Returns the later mentions of a variable, without those of other variables with the same name. */
export function laterMentionsOf(variable: Syntax): Syntax[] {
  const name = nameOf(variable.node)!;
  const declaration = declarationOf(name, variable);
  const scope = declaration && closest(declaration, (each) => isFunction(each) || each.type === "Program");
  const isMention = (each: Syntax): boolean =>
    each.node.type === "Identifier" &&
    each.node.name === name &&
    each.node.start! > variable.node.start! &&
    declarationOf(name, each)?.node === declaration!.node;
  return scope === undefined ? [] : contentsOf(scope).filter(isMention);
}

/** Returns the expression that initialises a variable, unless that is a parameter or part of a pattern. */
export function initialValueOf(variable: Syntax): Syntax | undefined {
  const holder = declarationOf(nameOf(variable.node)!, variable)?.parent;
  return holder?.node.type === "VariableDeclarator" && holder.node.init
    ? childOf(holder, holder.node.init)
    : undefined;
}

/** Returns the expressions that some statements assign to one of `targets`, such as `this.policy`. */
export const assignedIn = (statements: readonly Syntax[], ...targets: string[]): Syntax[] =>
  statements.flatMap((each) =>
    each.node.type === "AssignmentExpression" && targets.includes(textOf(childOf(each, each.node.left)))
      ? childOf(each, each.node.right)
      : [],
  );

/** Returns the sources of each `Object.assign(this, ...)`. */
export const copiedToThisIn = (statements: readonly Syntax[]): Syntax[] =>
  statements.flatMap((each) =>
    isCall(each.node) && /^Object\.assign\(\s*this\s*,/.test(textOf(each))
      ? each.node.arguments.slice(1).map((source) => childOf(each, source))
      : [],
  );

/** Returns the nodes of a function or a module, without those of its inner functions. */
export const ownContentsOf = (syntax: Syntax): Syntax[] => contentsOf(syntax, ({ node }) => isFunction(node));

/** Returns the expressions that a function returns. */
export function resultsOf(code: Syntax): Syntax[] {
  const { node } = code;
  if (isFunction(node) && node.body.type !== "BlockStatement") return [childOf(code, node.body)];
  return ownContentsOf(code).flatMap((each) =>
    each.node.type === "ReturnStatement" && each.node.argument ? childOf(each, each.node.argument) : [],
  );
}
