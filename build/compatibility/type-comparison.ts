/**
 * Compares a recorded type with its current version, member by member.
 *
 * The compiler's own assignability is not enough: it accepts a removed optional member and a narrowed
 * parameter of a method, rejects a union that has gained a member, and stops at the first difference.
 *
 * Limits: a type parameter, or a type that is computed from one, matches anything, and `readonly` on a member
 * is not compared. The stored programs in test/compatibility/ cover type inference.
 */

import {
  type Checker,
  ModifierFlags,
  type Signature,
  SignatureKind,
  SymbolFlags,
  type Type,
  TypeFlags,
  type TypeReference,
  type Symbol as TypeSymbol,
} from "typescript/sync";

/** A program reads a value that bokisim made, or builds a value and passes it to bokisim. */
type Use = "read" | "build";

/** The comparison of two types. Recursive types make these a cyclic graph. */
export interface Pair {
  readonly problems: string[];
  readonly parts: Pair[];
}

/** Returns the problems of a pair and of all its parts, without repeats. */
export function problemsOf(pair: Pair): string[] {
  const reached = new Set([pair]);
  // The loop also visits the pairs that it adds to the set.
  for (const { parts } of reached) for (const part of parts) reached.add(part);
  return [...new Set([...reached].flatMap(({ problems }) => problems))];
}

const MATCHES_ANYTHING = TypeFlags.Any | TypeFlags.InstantiableNonPrimitive | TypeFlags.Index;
const ABSENT = TypeFlags.Undefined | TypeFlags.Null | TypeFlags.Void;

export class TypeComparison {
  readonly #checker: Checker;
  readonly #outputs: readonly string[];
  readonly #pairs = new Map<string, Pair>();
  readonly #members = new Map<Type, Map<string, TypeSymbol>>();
  // Each question to the compiler is a round trip to another process, so its answers are cached.
  readonly #types = new Map<TypeSymbol, Type>();
  readonly #isAssignable = cached((source) =>
    cached((target) => this.#checker.isTypeAssignableTo(source, target)),
  );
  readonly #indexesOf = cached((type) => this.#checker.getIndexInfosOfType(type));
  readonly #signaturesOf = [SignatureKind.Call, SignatureKind.Construct].map((kind) =>
    cached((type) => this.#checker.getSignaturesOfType(type, kind)),
  );

  /** `outputs` names the types that programs only read. */
  constructor(checker: Checker, outputs: readonly string[]) {
    this.#checker = checker;
    this.#outputs = outputs;
  }

  /** `place` says where the type is used. Messages show it if the type has no name of its own. */
  compare(old: Type, now: Type, use: Use, place: string): Pair {
    const name = nameOf(old);
    const isShared = name !== undefined || isObject(old);
    const key = `${old.id} ${now.id} ${use} ${isShared ? "" : place}`;
    const known = this.#pairs.get(key);
    if (known !== undefined) return known;
    const pair: Pair = { problems: [], parts: [] };
    this.#pairs.set(key, pair);
    if (isProse(old) && isProse(now)) return pair;
    if (old === now || (old.flags | now.flags) & MATCHES_ANYTHING) return pair;
    if (use === "build" && (this.#outputs.includes(name ?? "") || isClass(old))) return pair;
    if (old.isUnionType() || now.isUnionType()) this.#compareUnions(pair, old, now, use, name ?? place);
    else if (!isObject(old) || !isObject(now)) this.#compareWhole(pair, old, now, use, place);
    else if (isOfLibrary(old) || isOfLibrary(now)) this.#compareArguments(pair, old, now, use, place);
    else this.#compareObjects(pair, old, now, use, name ?? place);
    return pair;
  }

  #compareWhole(pair: Pair, old: Type, now: Type, use: Use, place: string): void {
    const [source, target] = use === "read" ? [now, old] : [old, now];
    if (!this.#isAssignable(source)(target))
      pair.problems.push(`${place}: was ${this.#text(old)}, is ${this.#text(now)}`);
  }

  /** Each alternative that the value can have needs a counterpart. */
  #compareUnions(pair: Pair, old: Type, now: Type, use: Use, place: string): void {
    const [sources, targets] = (use === "read" ? [now, old] : [old, now]).map(alternativesOf) as [
      Type[],
      Type[],
    ];
    for (const source of sources) {
      const candidates = targets
        .filter((target) => this.#mayCorrespond(source, target))
        .map((target) =>
          use === "read"
            ? this.compare(target, source, use, place)
            : this.compare(source, target, use, place),
        );
      if (candidates.length > 0) pair.parts.push(closest(candidates));
      else if (use === "build") pair.problems.push(`${place}: no longer accepts ${this.#text(source)}`);
      else if (!this.#isNewKind(source, targets))
        pair.problems.push(`${place}: may now be ${this.#text(source)}`);
    }
    // A comparison with a literal that no longer occurs is a compile error.
    if (use === "read") {
      for (const target of targets.filter(isLiteral))
        if (!sources.some((source) => this.#mayCorrespond(target, source)))
          pair.problems.push(`${place}: is never ${this.#text(target)}`);
    }
  }

  /** An enumeration or a tagged union may grow. */
  #isNewKind(added: Type, recorded: readonly Type[]): boolean {
    const isLike = isLiteral(added) ? isLiteral : isObject(added) ? isObject : () => false;
    return recorded.filter(isLike).length > 1;
  }

  #mayCorrespond(source: Type, target: Type): boolean {
    if ((source.flags | target.flags) & MATCHES_ANYTHING) return !(source.flags & ABSENT);
    if (source.isStringLiteralType() && target.isStringLiteralType() && source.value !== target.value)
      return false;
    if (!isObject(source) || !isObject(target)) return this.#isAssignable(source)(target);
    if (isOfLibrary(source) || isOfLibrary(target)) return isOfLibrary(source) === isOfLibrary(target);
    // Objects correspond unless a tag, such as `kind`, tells them apart, or they have no member in common.
    const [own, others] = [source, target].map((each) => [...this.#membersOf(each).keys()]) as [
      string[],
      string[],
    ];
    if (own.length > 0 && others.length > 0 && !own.some((name) => others.includes(name))) return false;
    return [...this.#membersOf(source)].every(([name, member]) => {
      const other = this.#membersOf(target).get(name);
      if (other === undefined) return true;
      const [a, b] = [member, other].map((each) => alternativesOf(this.#typeOf(each))) as [Type[], Type[]];
      return (
        ![...a, ...b].every(isLiteral) || a.some((one) => b.some((two) => this.#mayCorrespond(one, two)))
      );
    });
  }

  /** Arrays, promises and other types of libraries are the same in both versions, except for their arguments. */
  #compareArguments(pair: Pair, old: Type, now: Type, use: Use, place: string): void {
    const [source, target] = (use === "read" ? [now, old] : [old, now]).map(genericOf) as [string, string];
    if (!old.isTypeReference() || !now.isTypeReference() || ![source, `Readonly${source}`].includes(target)) {
      this.#compareWhole(pair, old, now, use, place);
      return;
    }
    const current = this.#checker.getTypeArguments(now);
    for (const [index, argument] of this.#checker.getTypeArguments(old).entries()) {
      if (current[index] !== undefined)
        pair.parts.push(this.compare(argument, current[index], use, `${place}[]`));
    }
  }

  #compareObjects(pair: Pair, old: Type, now: Type, use: Use, place: string): void {
    const [before, after] = [this.#membersOf(old), this.#membersOf(now)];
    const [index] = this.#indexesOf(now);
    for (const [name, member] of before) {
      const counterpart = after.get(name);
      const type = counterpart === undefined ? index?.valueType : this.#typeOf(counterpart);
      if (type === undefined) pair.problems.push(`${place}.${name}: removed`);
      else pair.parts.push(this.compare(this.#typeOf(member), type, use, `${place}.${name}`));
    }
    if (use === "build") {
      for (const [name, member] of after) {
        if (isRequired(member) && !isRequired(before.get(name)))
          pair.problems.push(`${place}.${name}: now required`);
      }
    }
    for (const { valueType } of this.#indexesOf(old)) {
      if (index !== undefined) pair.parts.push(this.compare(valueType, index.valueType, use, `${place}[]`));
      // A record whose keys are a type parameter has neither members nor an index signature.
      else if (after.size > 0) pair.problems.push(`${place}[]: removed`);
    }
    for (const signaturesOf of this.#signaturesOf) {
      const overloads = signaturesOf(now);
      for (const signature of signaturesOf(old)) {
        if (overloads.length === 0) pair.problems.push(`${place}: not callable`);
        else
          pair.parts.push(closest(overloads.map((each) => this.#compareCalls(signature, each, use, place))));
      }
    }
  }

  /** A program builds the arguments of a function that it reads, and reads those of one that it builds. */
  #compareCalls(old: Signature, now: Signature, use: Use, place: string): Pair {
    const checker = this.#checker;
    const returned = [old, now].map((each) => checker.getReturnTypeOfSignature(each)!) as [Type, Type];
    const isIgnored = returned[use === "read" ? 0 : 1].flags & TypeFlags.Void;
    const pair: Pair = {
      problems: [],
      parts: isIgnored ? [] : [this.compare(...returned, use, `${place}()`)],
    };
    const [before, after] = [old.getParameters(), now.getParameters()];
    for (const [index, { name }] of before.entries()) {
      if (index >= after.length && !now.hasRestParameter) pair.problems.push(`${place}(${name}): removed`);
      else {
        const types = [old, now].map((each) => checker.getParameterType(each, index)!) as [Type, Type];
        pair.parts.push(this.compare(...types, use === "read" ? "build" : "read", `${place}(${name})`));
      }
    }
    if (use === "read") {
      for (const added of after.slice(before.length, now.hasRestParameter ? -1 : undefined)) {
        if (!checker.isTypeAssignableTo(checker.getUndefinedType(), this.#typeOf(added)))
          pair.problems.push(`${place}(${added.name}): now required`);
      }
    }
    return pair;
  }

  /** Returns the public members by name. Members with symbols as keys are markers for the compiler. */
  #membersOf(type: Type): Map<string, TypeSymbol> {
    let members = this.#members.get(type);
    if (members === undefined) {
      const all = this.#checker.getPropertiesOfType(type);
      const visible = all.filter(
        (each) => !/^(__@|__#|#)/.test(each.name) && !(isClass(type) && isHidden(each)),
      );
      members = new Map(visible.map((each) => [each.name, each]));
      this.#members.set(type, members);
      const types = visible.length === 0 ? [] : this.#checker.getTypeOfSymbol(visible);
      for (const [index, member] of visible.entries()) this.#types.set(member, types[index]!);
    }
    return members;
  }

  #typeOf(symbol: TypeSymbol): Type {
    return this.#types.get(symbol) ?? this.#checker.getTypeOfSymbol(symbol)!;
  }

  #text(type: Type): string {
    return this.#checker.typeToString(type);
  }
}

function cached<Answer>(ask: (type: Type) => Answer): (type: Type) => Answer {
  const answers = new WeakMap<Type, Answer>();
  return (type) => {
    if (!answers.has(type)) answers.set(type, ask(type));
    return answers.get(type)!;
  };
}

const partsOf = cached((type): readonly Type[] =>
  type.isUnionType() || type.isIntersectionType() ? type.getTypes() : [],
);

/** Returns the pair with the fewest problems, counting first those that are not in its parts. */
function closest(pairs: readonly Pair[]): Pair {
  if (pairs.length === 1) return pairs[0]!;
  const ranked = pairs.map((pair) => ({ pair, own: pair.problems.length, all: problemsOf(pair).length }));
  return ranked.sort((a, b) => Math.sign(a.all) - Math.sign(b.all) || a.own - b.own || a.all - b.all)[0]!
    .pair;
}

/** Leaves out the marker of `Omittable` (sim/omittable.ts), which no value has. */
function alternativesOf(type: Type): Type[] {
  const isMarker = (each: Type): boolean =>
    each.isIntersectionType() && partsOf(each).some(({ flags }) => flags & TypeFlags.Void);
  return type.isUnionType() ? partsOf(type).filter((each) => !isMarker(each)) : [type];
}

/** Returns the name of an alias, interface or class of bokisim. */
function nameOf(type: Type): string | undefined {
  const symbol = type.getAliasSymbol() ?? type.getSymbol();
  const isNamed =
    symbol && symbol.flags & (SymbolFlags.TypeAlias | SymbolFlags.Interface | SymbolFlags.Class);
  return isNamed && !isInLibrary(symbol) ? symbol.name : undefined;
}

/** Returns a name such as `Promise` or `ReadonlyArray`. A tuple counts as an array. */
function genericOf(type: Type): string {
  const target = type.isTypeReference() ? (type as TypeReference).getTarget() : type;
  return target.isTupleTypeTarget()
    ? target.readonly
      ? "ReadonlyArray"
      : "Array"
    : (type.getSymbol()?.name ?? "");
}

function isOfLibrary(type: Type): boolean {
  if (type.isTypeReference() && type.getTarget().isTupleTypeTarget()) return true;
  const symbol = type.getSymbol();
  return (
    !!symbol && (symbol.flags & (SymbolFlags.Interface | SymbolFlags.Class)) !== 0 && isInLibrary(symbol)
  );
}

const isInLibrary = ({ declarations }: TypeSymbol): boolean =>
  declarations.some(({ path }) => path.includes("/node_modules/"));

const isObject = (type: Type): boolean =>
  type.isObjectType() ||
  (type.isIntersectionType() &&
    partsOf(type).some(isObject) &&
    !partsOf(type).some(({ flags }) => flags & TypeFlags.Primitive));

const isLiteral = ({ flags }: Type): boolean =>
  (flags & (TypeFlags.StringLiteral | TypeFlags.NumberLiteral)) !== 0;

/** The wording of a constant description is not guaranteed. */
const isProse = (type: Type): boolean => type.isStringLiteralType() && type.value.split(" ").length > 3;

/** A program gets the instances of a class from its constructor, and does not build them. */
const isClass = (type: Type): boolean => ((type.getSymbol()?.flags ?? 0) & SymbolFlags.Class) !== 0;

const isRequired = (member: TypeSymbol | undefined): boolean =>
  member !== undefined && !(member.flags & SymbolFlags.Optional);

function isHidden({ declarations: [declaration] }: TypeSymbol): boolean {
  const { modifierFlags = 0 } = (declaration?.resolve() ?? {}) as { readonly modifierFlags?: number };
  return (modifierFlags & ModifierFlags.Private) !== 0;
}
