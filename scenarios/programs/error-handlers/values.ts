/** Follows an expression through variables, fields, modules and parameters to the functions and constants that it can stand for. */

import type { Function as FunctionNode, Node } from "@babel/types";
import { assignedIn, copiedToThisIn, declarationOf, ownContentsOf, resultsOf } from "./declarations.ts";
import type { SourceFiles } from "./source-files.ts";
import {
  childOf,
  childrenOf,
  closest,
  contentsOf,
  isCall,
  isFunction,
  isMember,
  nameOf,
  nameOfFunction,
  type Syntax,
  textOf,
  usedBy,
  withoutTypes,
} from "./syntax.ts";

/** A value is `absent` if the source shows that it is missing, so that a default applies. */
type Value = Syntax | "absent" | "unknown";

/** Keeps a long chain of aliases from overflowing the stack. */
const DEPTH_MAX = 60;

const isClass = (node: Node): boolean => /^Class(Declaration|Expression)$/.test(node.type);
const isSyntax = (value: Value): value is Syntax => typeof value === "object";
const isConstructor = (node: Node): boolean => node.type === "ClassMethod" && node.kind === "constructor";
const keyOf = (node: Node): Node | undefined =>
  "key" in node ? node.key : node.type === "TSEnumMember" ? node.id : undefined;

const orElse = (values: readonly Value[], fallback: () => readonly Value[]): Value[] =>
  values.flatMap((each) => (each === "absent" ? fallback() : each));

/** Returns the elements that pass the first test that any passes, or else all elements. */
const preferring = (all: Syntax[], ...tests: ((each: Syntax) => boolean)[]): Syntax[] =>
  tests.map((test) => all.filter(test)).find(({ length }) => length > 0) ?? all;

export class Values {
  private readonly files: SourceFiles;
  private readonly frames: readonly Syntax[];
  private readonly known = new Map<Node, Map<string, readonly Value[]>>();
  private depth = 0;

  /** `frames` are the nodes of one stack trace. They decide between the callers of a function. */
  constructor(files: SourceFiles, frames: readonly Syntax[]) {
    this.files = files;
    this.frames = frames;
  }

  /** Returns the function, the class or the literal that an expression stands for, if the source shows exactly one. */
  of(syntax: Syntax): Syntax | undefined {
    const [first, ...others] = this.resolve(syntax).filter((each) => each !== "absent");
    return typeof first === "object" && others.every((each) => isSyntax(each) && each.node === first.node)
      ? first
      : undefined;
  }

  private resolve(syntax: Syntax): readonly Value[] {
    return this.once(syntax, "value", () =>
      this.compute(childOf(syntax.parent ?? syntax, withoutTypes(syntax.node))),
    );
  }

  /** Answers a question about a node only once. A cycle, such as a function that passes its parameter to itself, adds no value. */
  private once({ node }: Syntax, question: string, compute: () => readonly Value[]): readonly Value[] {
    const answers = this.known.getOrInsertComputed(node, () => new Map());
    if (answers.has(question)) return answers.get(question)!;
    if (this.depth === DEPTH_MAX) return ["unknown"];
    answers.set(question, []);
    this.depth++;
    const distinct = [
      ...new Map(compute().map((each) => [isSyntax(each) ? each.node : each, each])).values(),
    ];
    this.depth--;
    answers.set(question, distinct);
    return distinct;
  }

  private compute(syntax: Syntax): readonly Value[] {
    const { node } = syntax;
    const at = (child: Node): readonly Value[] => this.resolve(childOf(syntax, child));
    if (node.type === "Identifier")
      return node.name === "undefined" ? ["absent"] : this.declaredBy(declarationOf(node.name, syntax));
    if (node.type === "ThisExpression") return this.ownersOf(syntax);
    if (node.type === "LogicalExpression" && node.operator !== "&&")
      return orElse(at(node.left), () => at(node.right));
    if (isMember(node))
      return node.computed && node.property.type !== "StringLiteral"
        ? ["unknown"]
        : this.membersOf(at(node.object), nameOf(node.property)!);
    if (!isCall(node)) return [syntax];
    const [name, [argument]] = [nameOf(node.callee), node.arguments];
    if (name === "require") return this.exportsOf(this.moduleOf(syntax, argument));
    if (name === "freeze" && argument) return at(argument);
    if (name === "bind" && isMember(node.callee)) return at(node.callee.object);
    return at(node.callee).flatMap((callee) =>
      isSyntax(callee) && isFunction(callee.node)
        ? resultsOf(callee).flatMap((each) => this.resolve(each))
        : syntax,
    );
  }

  /** Returns the values that a declared name or a pattern gets. */
  private declaredBy(pattern: Syntax | undefined): readonly Value[] {
    const holder = pattern?.parent;
    if (holder === undefined) return ["unknown"];
    const { node } = holder;
    const loop = holder.parent?.parent;
    if (loop?.node.type === "ForOfStatement" && loop.node.left === holder.parent!.node)
      return this.resolve(childOf(loop, loop.node.right)).flatMap((list) =>
        isSyntax(list) && list.node.type === "ArrayExpression"
          ? childrenOf(list).flatMap((each) => this.resolve(each))
          : "unknown",
      );
    if (node.type === "VariableDeclarator")
      return node.init ? this.resolve(childOf(holder, node.init)) : ["unknown"];
    if ("id" in node && node.id === pattern!.node) return [holder];
    if (node.type === "ObjectProperty")
      return this.membersOf(this.declaredBy(holder.parent), nameOf(node.key)!);
    if (node.type === "AssignmentPattern")
      return orElse(this.declaredBy(holder), () => this.resolve(childOf(holder, node.right)));
    if (node.type === "TSParameterProperty") return this.declaredBy(holder);
    if (node.type === "RestElement" && isFunction(holder.parent!.node)) return this.declaredBy(holder);
    if (isFunction(node)) return this.argumentsOf(holder, (node.params as Node[]).indexOf(pattern!.node));
    return node.type.startsWith("Import") ? this.linkedBy(holder) : ["unknown"];
  }

  /** Returns the values that the callers of a function pass at one position. */
  private argumentsOf(callee: Syntax, index: number): readonly Value[] {
    const calls = isConstructor(callee.node)
      ? this.constructionsOf(callee.parent!.parent!)
      : this.usesOf(callee);
    if (calls.length === 0) return ["unknown"];
    // A test file often builds one object for each test, and only the running test contains a frame.
    const isInRunningFunction = (call: Syntax): boolean => this.isRunning(closest(call, isFunction));
    return preferring(calls, (call) => this.isRunning(call), isInRunningFunction).flatMap((call) => {
      const given = "arguments" in call.node ? call.node.arguments : [];
      if (given.slice(0, index + 1).some(({ type }) => type === "SpreadElement")) return "unknown";
      if ((callee.node as FunctionNode).params[index]?.type === "RestElement")
        return childOf(call, {
          type: "ArrayExpression",
          elements: given.slice(index),
          start: call.node.start,
          end: call.node.end,
        } as Node);
      return given[index] === undefined ? "absent" : this.resolve(childOf(call, given[index]));
    });
  }

  /** Returns the calls of a class's constructor. A subclass calls it with `super`, or inherits it. */
  private constructionsOf(type: Syntax): Syntax[] {
    return this.usesOf(type).flatMap((use) => {
      if (!isClass(use.node)) return use;
      const call = contentsOf(use).find((each) => usedBy(each)?.type === "Super");
      return call ?? this.once(use, "constructions", () => this.constructionsOf(use)).filter(isSyntax);
    });
  }

  /** Returns the nodes that call, construct or extend a function or a class. A call on the stack counts even if its callee is unknown. */
  private usesOf(used: Syntax): Syntax[] {
    const name = nameOfFunction(used);
    const roots = [used, ...this.frames].map(({ file }) => file.path);
    return (name === undefined ? [] : this.files.usesOf(name, roots)).filter((use) =>
      this.resolve(childOf(use, usedBy(use)!)).some((each) =>
        isSyntax(each) ? each.node === used.node : this.isRunning(use),
      ),
    );
  }

  private isRunning(syntax: Syntax | undefined): boolean {
    return this.frames.some((frame) => closest(frame, (node) => node === syntax?.node) !== undefined);
  }

  /** Returns the object or the classes that `this` can stand for. A subclass may override the method that a base class calls. */
  private ownersOf(syntax: Syntax): readonly Value[] {
    const owner = closest(syntax, (node) => isClass(node) || node.type === "ObjectMethod");
    if (owner === undefined || !isClass(owner.node)) return [owner?.parent ?? "unknown"];
    const instantiatedOf = (type: Syntax): Syntax[] => {
      const uses = this.usesOf(type);
      const subclasses = uses.filter(({ node }) => isClass(node));
      const isUsedItself = subclasses.length === 0 || subclasses.length < uses.length;
      const below = this.once(type, "subclasses", () => subclasses.flatMap(instantiatedOf)).filter(isSyntax);
      return isUsedItself ? [type, ...below] : below;
    };
    return preferring(instantiatedOf(owner), (type) => type.node !== owner.node && this.isRunning(type));
  }

  private membersOf(objects: readonly Value[], name: string): readonly Value[] {
    return objects.flatMap((each) =>
      isSyntax(each) ? this.once(each, `.${name}`, () => this.memberOf(each, name)) : each,
    );
  }

  private memberOf(object: Syntax, name: string): readonly Value[] {
    const { node } = object;
    if (node.type === "Program") return this.exportOf(object, name);
    if (node.type === "NewExpression")
      return this.membersOf(this.resolve(childOf(object, node.callee)), name);
    if (node.type === "ObjectExpression") return this.lastOf(childrenOf(object), name);
    const body = childrenOf(object).find((each) => /^(ClassBody|TSEnumBody)$/.test(each.node.type));
    if (body === undefined) return ["unknown"];
    // A class stands for its instances too, so that `this.constructor.codes` finds a static field.
    if (name === "constructor") return [object];
    // If the project calls a method that replaces the field, the field can have either value.
    const methods = childrenOf(body).filter(
      (each) =>
        !isConstructor(each.node) && textOf(each).includes(`this.${name} =`) && this.usesOf(each).length > 0,
    );
    const later = assignedIn(
      methods.flatMap((each) => contentsOf(each)),
      `this.${name}`,
    );
    const first = this.firstValueOf(object, body, name);
    const isUnset = (each: Value): boolean =>
      isSyntax(each) && /^(NullLiteral|Class(Private)?Property)$/.test(each.node.type);
    return later.length === 0
      ? first
      : [...first.filter((each) => !isUnset(each)), ...later.flatMap((each) => this.resolve(each))];
  }

  /** Returns the value that a member has when the constructor of its class has ended. */
  private firstValueOf(object: Syntax, body: Syntax, name: string): readonly Value[] {
    const initialiser = childrenOf(body).find((each) => isConstructor(each.node));
    const contents = initialiser ? ownContentsOf(initialiser) : [];
    const assigned = assignedIn(contents, `this.${name}`);
    if (assigned.length > 0) return assigned.flatMap((each) => this.resolve(each));
    const parameter = initialiser && declarationOf(name, initialiser);
    if (parameter && closest(parameter, ({ type }) => type === "TSParameterProperty"))
      return this.declaredBy(parameter);
    const base = usedBy(object);
    const copied = this.membersOf(
      copiedToThisIn(contents).flatMap((each) => this.resolve(each)),
      name,
    ).filter(isSyntax);
    if (copied.length > 0) return copied;
    return orElse(this.lastOf(childrenOf(body), name), () =>
      base ? this.membersOf(this.resolve(childOf(object, base)), name) : ["unknown"],
    );
  }

  /** Returns the value of the last member with a name, because it overrides the earlier ones. */
  private lastOf(members: readonly Syntax[], name: string): readonly Value[] {
    const index = members.findLastIndex(
      ({ node }) => node.type === "SpreadElement" || nameOf(keyOf(node)) === name,
    );
    const member = members[index];
    if (member === undefined) return ["absent"];
    const {
      value,
      initializer = value,
      argument,
    } = member.node as Partial<Record<"value" | "initializer" | "argument", Node>>;
    if (argument !== undefined)
      return orElse(this.membersOf(this.resolve(childOf(member, argument)), name), () =>
        this.lastOf(members.slice(0, index), name),
      );
    if ("kind" in member.node && member.node.kind === "get")
      return resultsOf(member).flatMap((each) => this.resolve(each));
    return initializer ? this.resolve(childOf(member, initializer)) : [member];
  }

  private moduleOf({ file }: Syntax, specifier: Node | null | undefined): Value {
    return (
      (specifier?.type === "StringLiteral" && this.files.moduleOf(specifier.value, file.path)) || "unknown"
    );
  }

  /** Returns what `require` gives for a module. */
  private exportsOf(module: Value): readonly Value[] {
    const replaced = isSyntax(module)
      ? assignedIn(ownContentsOf(module), "module.exports").at(-1)
      : undefined;
    return replaced === undefined ? [module] : this.resolve(replaced);
  }

  /** Follows a specifier such as that of `import { a } from "./b"` or `export { a as b }`. */
  private linkedBy(specifier: Syntax): readonly Value[] {
    const { node, parent } = specifier;
    const { source } = parent!.node as { source?: Node };
    if (!source && node.type === "ExportSpecifier") return this.resolve(childOf(specifier, node.local));
    const module = this.moduleOf(specifier, source);
    if (node.type.includes("Namespace")) return [module];
    const original =
      "imported" in node ? node.imported : node.type === "ExportSpecifier" ? node.local : undefined;
    return this.membersOf([module], nameOf(original) ?? "default");
  }

  private exportOf(module: Syntax, name: string): readonly Value[] {
    const statements = childrenOf(module);
    for (const statement of statements) {
      const { node } = statement;
      if (node.type === "ExportDefaultDeclaration" && name === "default")
        return this.resolve(childOf(statement, node.declaration));
      const specifier = childrenOf(statement).find(
        (each) => "exported" in each.node && nameOf(each.node.exported) === name,
      );
      if (specifier !== undefined) return this.linkedBy(specifier);
    }
    const declared = declarationOf(name, module);
    if (declared && closest(declared, ({ type }) => type.startsWith("Export")))
      return this.declaredBy(declared);
    const assigned = assignedIn(ownContentsOf(module), `exports.${name}`, `module.exports.${name}`).at(-1);
    if (assigned !== undefined) return this.resolve(assigned);
    if (name === "default") return this.exportsOf(module);
    const others = statements.flatMap(({ node }) =>
      node.type === "ExportAllDeclaration" ? this.moduleOf(module, node.source) : [],
    );
    const whole = this.exportsOf(module).filter((each) => each !== module);
    const found = this.membersOf([...whole, ...others], name).filter(isSyntax);
    return found.length > 0 ? found : ["unknown"];
  }
}
