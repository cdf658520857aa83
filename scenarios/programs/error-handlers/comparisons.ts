/** Lists the texts and classes with which a handler compares its error, including those in its helpers and constants. */

import type { Node, SwitchCase, SwitchStatement } from "@babel/types";
import { isReport } from "./branches.ts";
import { initialValueOf } from "./declarations.ts";
import { isCatcher, mentions, parametersOf } from "./handlers.ts";
import {
  childOf,
  childrenOf,
  contentsOf,
  isCall,
  isFunction,
  isMember,
  nameOf,
  type Syntax,
  textOf,
  withoutTypes,
} from "./syntax.ts";
import type { Values } from "./values.ts";

export interface Comparison {
  /** A string, a class's name, or a regular expression with its slashes and flags. */
  readonly word: string;
  readonly kind: "equality" | "part" | "pattern" | "class";
  /** The fields that are compared, such as `code` or `cause.code`. The list is empty if the source does not show them. */
  readonly fields: readonly string[];
  readonly at: Syntax;
}

type Constant = Pick<Comparison, "word"> & { readonly isPattern?: true };

/** Bounds the nesting of collections, which can be cyclic. */
const DEPTH_MAX = 8;

/** The constants of gRPC and Connect for a lost connection. Without its enum, such a name could mean anything. */
export const RPC_STATUS: RegExp = /\b(Code\.(Unavailable|DeadlineExceeded)|[sS]tatus\.UNAVAILABLE)$/;

const FIELD = /(cause\b[^.|]*\.)?\b(code|errno|name|type|message)\b/g;

/** Returns a handler's nodes and those of the functions that it uses. An async function counts only if it gets the error. */
export function codeOf(handler: Syntax, values: Values): Syntax[] {
  const roots = new Map([[handler.node, handler]]);
  const found: Syntax[] = [];
  // The iterator of a Map also visits the entries that the loop adds.
  for (const root of roots.values())
    for (const syntax of contentsOf(root, (each) => isCatcher(each) || isReport(each))) {
      found.push(syntax);
      const outer = syntax.parent?.node;
      const isUsed =
        outer && ((isCall(outer) && outer.callee === syntax.node) || outer.type === "ObjectProperty");
      const value = isUsed ? values.of(syntax) : undefined;
      if (value === undefined || value.node === syntax.node) continue;
      if (!isFunction(value.node)) continue;
      const getsError = isCall(outer) && mentions(syntax.parent!, parametersOf(root));
      if (!value.node.async || getsError) roots.set(value.node, value);
    }
  return found;
}

/** Returns the strings and patterns of a literal, a collection or a name for one. */
function constantsOf(given: Syntax, values: Values, depth = 0): Constant[] {
  const syntax = values.of(given);
  if (depth > DEPTH_MAX) return [];
  if (syntax === undefined && RPC_STATUS.test(textOf(given))) return [{ word: textOf(given) }];
  // A library's constant, such as `AxiosError.ECONNABORTED`, and a numeric one, such as `DEADLINE_EXCEEDED`, count by their names.
  if (syntax === undefined || syntax.node.type === "NumericLiteral")
    return /^[A-Z_]+$/.test(nameOf(given.node) ?? "") ? [{ word: nameOf(given.node)! }] : [];
  const { node } = syntax;
  if (node.type === "StringLiteral") return [{ word: node.value }];
  if (node.type === "TemplateLiteral" && node.expressions.length === 0)
    return [{ word: node.quasis[0]!.value.raw }];
  if (node.type === "RegExpLiteral") return [{ word: textOf(syntax), isPattern: true }];
  if (node.type === "ObjectExpression")
    return node.properties.flatMap((each) => ("key" in each ? { word: nameOf(each.key) ?? "" } : []));
  const isCollection = /^(ArrayExpression|SpreadElement|NewExpression)$/.test(node.type);
  return isCollection ? childrenOf(syntax).flatMap((each) => constantsOf(each, values, depth + 1)) : [];
}

/** Does the work of `fieldsOf` for a variable from a pattern, as in `const { code } = error.cause`. */
function destructuredFieldOf(variable: Syntax): string[] | undefined {
  let scope = variable;
  while (scope.parent !== undefined && !isFunction(scope.node)) scope = scope.parent;
  const property = contentsOf(scope).find(
    ({ node, parent }) =>
      node.type === "ObjectProperty" &&
      parent!.node.type === "ObjectPattern" &&
      nameOf(node.value) === nameOf(variable.node),
  );
  if (property?.node.type !== "ObjectProperty") return [];
  const key = nameOf(property.node.key) ?? "";
  // A helper such as p-retry passes the whole error as `{ error }`.
  if (/^(error|reason|cause)$/.test(key)) return [];
  if (key.match(FIELD) === null) return undefined;
  const holder = property.parent!.parent!;
  const isOfCause =
    holder.node.type === "VariableDeclarator"
      ? /=.*\bcause\b/s.test(textOf(holder))
      : holder.node.type === "ObjectProperty" && nameOf(holder.node.key) === "cause";
  return [`${isOfCause ? "cause." : ""}${key}`];
}

/** Returns the error's fields that an expression reads, or undefined if it reads another field, such as an order's `status`. */
function fieldsOf(subject: Syntax): string[] | undefined {
  const value = withoutTypes(subject.node).type === "Identifier" ? initialValueOf(subject) : subject;
  if (value === undefined) return destructuredFieldOf(subject);
  const fields = [...textOf(value).matchAll(FIELD)].map(([, cause, name]) =>
    cause ? `cause.${name}` : name!,
  );
  return fields.length === 0 && isMember(withoutTypes(value.node)) ? undefined : fields;
}

/** Whether a case has code of its own, and does not only fall through to the `default` of its switch. */
const isDistinct = (node: SwitchCase, { cases }: SwitchStatement): boolean =>
  Boolean(cases.slice(cases.indexOf(node)).find((each) => !each.test || each.consequent.length > 0)?.test);

type Operands = readonly [subject: Node | undefined, constant: Node, kind: "equality" | "part"];

/** Returns the comparisons of an object pattern, whose fields are constants or unions of them. */
const patternsOf = (pattern: Node): Operands[] =>
  (pattern.type === "ObjectExpression" ? pattern.properties : []).flatMap((each) =>
    each.type === "ObjectProperty" && readsField(each.key)
      ? (isCall(each.value) ? each.value.arguments : [each.value]).map(
          (value): Operands => [
            each.key,
            value,
            isCall(each.value) && nameOf(each.value.callee) !== "union" ? "part" : "equality",
          ],
        )
      : [],
  );

/** Returns the pairs of a subject and a constant that a node may compare. Either operand can be the constant. */
function operandsOf({ node, parent }: Syntax): Operands[] {
  if (node.type === "BinaryExpression" && /^([=!]==?|in)$/.test(node.operator))
    return [
      [node.left, node.right, "equality"],
      [node.right, node.left, "equality"],
    ];
  if (node.type === "SwitchCase" && parent?.node.type === "SwitchStatement")
    return isDistinct(node, parent.node) ? [[parent.node.discriminant, node.test!, "equality"]] : [];
  if (isMember(node) && node.computed) return [[node.property, node.object, "equality"]];
  if (node.type === "ObjectProperty" && /retr[yi]/i.test(nameOf(node.key) ?? ""))
    return [[undefined, node.value, "equality"]];
  // ts-pattern compares the error with an object, as in `with({ code: "EPIPE" }, ...)`.
  if (isCall(node) && /^(with|isMatching)$/.test(nameOf(node.callee) ?? ""))
    return node.arguments.flatMap(patternsOf);
  // A predicate such as `hasCode(error, "EPIPE")` compares its first argument with the others.
  if (isCall(node) && /^(is|has|matches)[A-Z]/.test(nameOf(node.callee) ?? "") && node.arguments.length > 1)
    return node.arguments.slice(1).map((each) => [node.arguments[0], each, "part"]);
  if (!(isCall(node) && isMember(node.callee)) || node.arguments[0] === undefined) return [];
  const [method, object, argument] = [nameOf(node.callee) ?? "", node.callee.object, node.arguments[0]];
  if (method === "some") return [[undefined, object, "part"]];
  if (!/^(includes|has|indexOf|test|match|startsWith|endsWith|hasErrorLabel)$/.test(method)) return [];
  return [
    [object, argument, "part"],
    [argument, object, "equality"],
  ];
}

const readsField = (node: Node): boolean =>
  /^(code|errno|name|type|message)$/.test(nameOf(node) ?? "") && withoutTypes(node).type !== "StringLiteral";

export const comparisonsIn = (code: readonly Syntax[], values: Values): Comparison[] =>
  code.flatMap((at): Comparison[] => {
    const { node } = at;
    if (node.type === "BinaryExpression" && node.operator === "instanceof")
      return [{ word: nameOf(node.right) ?? "", kind: "class", fields: [], at }];
    return operandsOf(at).flatMap(([subject, constant, kind]) => {
      const fields = subject === undefined ? [] : fieldsOf(childOf(at, subject));
      // A unit test may call a helper with a literal error, whose field then looks like the constant.
      if (fields === undefined || (subject && fields.length === 0 && readsField(constant))) return [];
      return constantsOf(childOf(at, constant), values).map(({ word, isPattern }) => ({
        word,
        kind: isPattern ? "pattern" : kind,
        fields,
        at,
      }));
    });
  });
