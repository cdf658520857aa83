/** Describes one declared name: its signatures, its fields and the types that those mention. */

import {
  isArrayTypeNode,
  isIdentifier,
  isParenthesizedTypeNode,
  isTypeLiteralNode,
  isTypeOperatorNode,
  isTypeQueryNode,
  isTypeReferenceNode,
  isUnionTypeNode,
  type Node,
  SyntaxKind,
} from "typescript/ast";
import {
  type Checker,
  NodeBuilderFlags,
  type Signature,
  SignatureKind,
  SymbolFlags,
  type Type,
  type Symbol as TypeSymbol,
} from "typescript/sync";
import {
  commentOf,
  type DeclarationNode,
  descendantsOf,
  isPublic,
  oneLine,
  typeNamesIn,
  withoutUndefined,
} from "./syntax.ts";
import {
  type Context,
  declaredType,
  inferred,
  instantiated,
  isOurs,
  symbolAt,
  written,
} from "./type-text.ts";

export interface Field {
  /** A nested field has a path, such as `faults.injected`. */
  readonly name: string;
  readonly isOptional: boolean;
  readonly type: string;
  readonly comment: string;
}

/** One overload of a function with its options, or the definition of a type, class or constant with its fields. */
export interface Definition {
  readonly code: string;
  readonly comment: string;
  readonly fields: readonly Field[];
}

export interface Description {
  readonly name: string;
  readonly kind: "function" | "class" | "const" | "type";
  readonly definitions: readonly Definition[];
}

const LINE_WIDTH = 100;
/** Stands for an object type whose fields follow in a table. */
const LISTED = "{ … }";

const nodesOf = (symbol: TypeSymbol): DeclarationNode[] => symbol.declarations.map((each) => each.resolve()!);

export function describe(context: Context, name: string, symbol: TypeSymbol): Description {
  if (symbol.flags & SymbolFlags.Class)
    return { name, kind: "class", definitions: [classOf(context, name, symbol)] };
  if (!(symbol.flags & SymbolFlags.Value))
    return { name, kind: "type", definitions: [typeOf(context, name, symbol)] };
  const { checker } = context;
  const node = symbol.valueDeclaration!.resolve()!;
  const type = checker.getTypeOfSymbol(symbol)!;
  const signatures = checker.getSignaturesOfType(type, SignatureKind.Call);
  if (signatures.length === 0)
    return { name, kind: "const", definitions: [constantOf(context, name, node, type)] };
  const definitions = signatures.map((each) => overloadOf(context, name, each));
  // The comment of a wrapper or a deprecated alias takes precedence over that of the function behind it.
  definitions[0] = { ...definitions[0]!, comment: commentOf(node) || definitions[0]!.comment };
  return { name, kind: "function", definitions };
}

function overloadOf(context: Context, name: string, signature: Signature): Definition {
  const { checker } = context;
  const node: DeclarationNode = signature.declaration!.resolve()!;
  const fields: Field[] = [];
  const parameters = node.parameters!.map((parameter, index) => {
    const type = checker.getTypeOfSymbol(signature.getParameters()[index]!)!;
    const present = checker.getNonNullableType(type)!;
    // The definition that `defineSystem` takes is its options in all but name.
    const isOptions = name.startsWith("define") || parameterName(parameter) === "options";
    if (!isOptions || !isRecord(checker, present) || isSelfExplanatory(parameter.type))
      return parameterOf(context, parameter, instantiated(context, parameter, type));
    fields.push(...fieldsOf(context, present));
    // A type such as `CommandOptions<RunOptions> & CacheChoice` means nothing to a reader who cannot import it.
    const isImportable =
      parameter.type &&
      isTypeReferenceNode(parameter.type) &&
      context.isExported(symbolAt(checker, typeNamesIn(parameter.type)[0]!));
    return parameterOf(context, parameter, isImportable ? undefined : LISTED);
  });
  const start = `function ${name}${typeParametersOf(context, node)}`;
  const result = resultOf(context, signature);
  const line = `${start}(${parameters.join(", ")}): ${result}`;
  const code = line.length <= LINE_WIDTH ? line : `${start}(${onLines(parameters)}): ${result}`;
  return { code, comment: commentOf(node), fields };
}

const onLines = (list: readonly string[]): string => `\n${list.map((each) => `  ${each},\n`).join("")}`;

/** A table would add nothing to an object type that is written out and has no comments. */
const isSelfExplanatory = (node: Node | undefined): boolean =>
  node !== undefined && isTypeLiteralNode(node) && node.members.every((each) => commentOf(each) === "");

/** A destructured parameter has no name, so it is named after its type. */
function parameterName({ name, type }: DeclarationNode): string {
  if (isIdentifier(name!)) return name.text;
  if (type === undefined || !isTypeReferenceNode(type)) return "options";
  return type.typeName
    .getText()
    .split(/(?=[A-Z])/)
    .at(-1)!
    .toLowerCase();
}

function parameterOf(
  context: Context,
  node: DeclarationNode,
  type: string = declaredType(context, node),
): string {
  // A rest parameter whose type is a labelled tuple stands for the parameters in that tuple.
  if (node.dotDotDotToken && /^\[\w+\??: /.test(type)) return type.slice(1, -1);
  const name = `${node.dotDotDotToken ? "..." : ""}${parameterName(node)}`;
  if (isLiteral(node.initializer)) return `${name}: ${type} = ${node.initializer.getText()}`;
  return node.questionToken || node.initializer ? `${name}?: ${withoutUndefined(type)}` : `${name}: ${type}`;
}

const LITERALS = [
  SyntaxKind.NumericLiteral,
  SyntaxKind.StringLiteral,
  SyntaxKind.TrueKeyword,
  SyntaxKind.FalseKeyword,
];
const isLiteral = (node: Node | undefined): node is Node =>
  node !== undefined && LITERALS.includes(node.kind);

function resultOf(context: Context, signature: Signature): string {
  const { type }: DeclarationNode = signature.declaration!.resolve()!;
  const result = context.checker.getReturnTypeOfSignature(signature)!;
  if (type === undefined) return inferred(context.checker, result);
  return instantiated(context, type, result) ?? oneLine(written(context, type));
}

function typeParametersOf(context: Context, { typeParameters }: DeclarationNode): string {
  if (typeParameters === undefined) return "";
  const list = [...typeParameters].map((each) => oneLine(written(context, each)));
  return `<${list.join(", ").length > LINE_WIDTH ? onLines(list) : list.join(", ")}>`;
}

function classOf(context: Context, name: string, symbol: TypeSymbol): Definition {
  const { checker } = context;
  const type = checker.getDeclaredTypeOfSymbol(symbol);
  const [node] = nodesOf(symbol);
  const base = type.getBaseTypes()?.[0]?.getSymbol();
  const heritage = base && base.name !== name ? ` extends ${base.name}` : "";
  const constructors = checker
    .getSignaturesOfType(checker.getTypeOfSymbol(symbol)!, SignatureKind.Construct)
    .flatMap(({ declaration }): DeclarationNode[] =>
      declaration?.kind === SyntaxKind.Constructor ? [declaration.resolve()!] : [],
    )
    .filter(isPublic)
    .map(
      ({ parameters }) =>
        `\nnew ${name}(${parameters!.map((each) => parameterOf(context, each)).join(", ")})`,
    );
  return {
    code: `class ${name}${typeParametersOf(context, node!)}${heritage}${constructors.join("")}`,
    comment: commentOf(node!),
    // The `name` of an error repeats that of its class.
    fields: fieldsOf(context, type).filter((each) => each.type !== `"${name}"`),
  };
}

/** Describes a name as a type, even if it is a class, whose constructor a program may be unable to import. */
export function typeOf(context: Context, name: string, symbol: TypeSymbol): Definition {
  const { checker } = context;
  const node = nodesOf(symbol).find(({ kind }) => kind !== SyntaxKind.VariableDeclaration)!;
  const type = checker.getDeclaredTypeOfSymbol(symbol);
  const head = `type ${name}${typeParametersOf(context, node)} =`;
  const comment = commentOf(node);
  if (node.type === undefined || isRecord(checker, type))
    return { code: node.typeParameters ? `${head} ${LISTED}` : "", comment, fields: fieldsOf(context, type) };
  const body =
    isDerived(node.type) && !node.typeParameters
      ? inferred(checker, type, NodeBuilderFlags.InTypeAlias)
      : // A brand has no public member.
        written(context, node.type).replace(" & { }", "");
  const isLongList =
    head.length + body.length > LINE_WIDTH &&
    type.isUnionType() &&
    type.getTypes().every((each) => each.isLiteralType()) &&
    !body.includes("\n");
  const lines = isLongList ? `| ${body.replaceAll(" | ", "\n  | ")}` : body;
  return { code: `${head}${lines.startsWith("|") ? "\n  " : " "}${lines}`, comment, fields: [] };
}

/** Whether a type is computed from something that the reader may not see, as in `keyof typeof TABLE`. */
const isDerived = (node: Node): boolean =>
  descendantsOf(node).some(
    ({ kind }) => kind === SyntaxKind.TypeQuery || kind === SyntaxKind.IndexedAccessType,
  );

function constantOf(context: Context, name: string, node: DeclarationNode, type: Type): Definition {
  const { checker } = context;
  const comment = commentOf(node);
  const text = declaredType(context, node);
  if (text.length <= LINE_WIDTH || !isRecord(checker, type))
    return {
      code: `const ${name}: ${text}${node.type && isLiteral(node.initializer) ? ` = ${node.initializer.getText()}` : ""}`,
      comment,
      fields: [],
    };
  const keys = checker.getPropertiesOfType(type).map((each) => `\`${each.name}\``);
  return { code: `const ${name}: ${LISTED}`, comment: `${comment}\n\nKeys: ${keys.join(", ")}.`, fields: [] };
}

/** Whether a list of fields describes a type completely. */
function isRecord(checker: Checker, type: Type): boolean {
  const parts = type.isIntersectionType() ? type.getTypes() : [type];
  const properties = checker.getPropertiesOfType(type);
  return (
    parts.every((each) => each.isObjectType()) &&
    properties.length > 0 &&
    properties.every(isOurs) &&
    checker.getSignaturesOfType(type, SignatureKind.Call).length === 0
  );
}

/** Lists own and inherited fields, the required ones first. */
function fieldsOf(context: Context, type: Type): Field[] {
  const { checker } = context;
  const named = checker
    .getPropertiesOfType(type)
    .filter((each) => isOurs(each) && nodesOf(each).every(isPublic))
    .toSorted((a, b) => (a.flags & SymbolFlags.Optional) - (b.flags & SymbolFlags.Optional))
    .flatMap((each) => rowsOf(context, type, each));
  const indexed = checker.getIndexInfosOfType(type).map(({ keyType, valueType }) => ({
    name: `[key: ${inferred(checker, keyType)}]`,
    isOptional: false,
    type: inferred(checker, valueType),
    comment: "",
  }));
  return [...named, ...indexed];
}

/** Returns a row for a field, and one for each of its further overloads or nested fields. */
function rowsOf(context: Context, owner: Type, property: TypeSymbol): Field[] {
  const { checker } = context;
  const { name } = property;
  const isOptional = (property.flags & SymbolFlags.Optional) !== 0;
  const comment = inheritedComment(checker, owner, name);
  if (comment.includes("@internal")) return [];
  const row = (type: string): Field => ({
    name,
    isOptional,
    comment,
    type: isOptional ? withoutUndefined(type) : type,
  });
  const type = checker.getTypeOfSymbol(property)!;
  const present = checker.getNonNullableType(type)!;
  const [node] = nodesOf(property);
  if (node === undefined) return [row(inferred(checker, type))];

  const actual = instantiated(context, node, type);
  if (actual !== undefined) return [row(actual)];
  if (node.kind === SyntaxKind.MethodSignature || node.kind === SyntaxKind.MethodDeclaration)
    return checker.getSignaturesOfType(present, SignatureKind.Call).map((signature) => {
      const method: DeclarationNode = signature.declaration!.resolve()!;
      const parameters = method.parameters!.map((each) => parameterOf(context, each)).join(", ");
      const type = `${typeParametersOf(context, method)}(${parameters}) => ${resultOf(context, signature)}`;
      return { name, isOptional, type, comment: commentOf(method) || comment };
    });
  const nested = node.type && objectIn(node.type);
  if (nested === undefined || isSelfExplanatory(nested)) return [row(declaredType(context, node))];
  const path = checker.isArrayLikeType(present) ? `${name}[]` : name;
  return [
    row(oneLine(written(context, node.type!).replace(written(context, nested), LISTED))),
    ...fieldsOf(context, checker.getTypeAtLocation(nested)!).map((each) => ({
      ...each,
      name: `${path}.${each.name}`,
    })),
  ];
}

/** Finds the object type in `{ … }`, `readonly { … }[]` or `{ … } | undefined`. */
function objectIn(node: Node): Node | undefined {
  if (isTypeLiteralNode(node)) return node;
  if (isArrayTypeNode(node)) return objectIn(node.elementType);
  if (isTypeOperatorNode(node) || isParenthesizedTypeNode(node)) return objectIn(node.type);
  const found = isUnionTypeNode(node) ? node.types.map(objectIn).filter((each) => each !== undefined) : [];
  return found.length === 1 ? found[0] : undefined;
}

/** A member that overrides another has the comment of the overridden one, unless it has its own. */
function inheritedComment(checker: Checker, owner: Type, name: string): string {
  const property = checker.getPropertyOfType(owner, name);
  if (property === undefined || !isOurs(property)) return "";
  return (
    nodesOf(property)
      .map((each) => commentOf(each) || queriedComment(checker, each))
      .find(Boolean) ??
    owner
      .getBaseTypes()
      ?.map((base) => inheritedComment(checker, base, name))
      .find(Boolean) ??
    ""
  );
}

/** Returns the comment of `push` for a member of the type `typeof push`. */
const queriedComment = (checker: Checker, { type }: DeclarationNode): string =>
  type && isTypeQueryNode(type) ? commentOf(nodesOf(symbolAt(checker, type.exprName))[0]!) : "";
