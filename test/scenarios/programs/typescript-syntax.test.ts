import { stripTypeScriptTypes } from "node:module";
import fc from "fast-check";
import { expect, test } from "vitest";
import { compileTypes } from "../../../scenarios/programs/compile-types.ts";
import { needsCompiler } from "../../../scenarios/programs/typescript-syntax.ts";

const gap = fc.constantFrom("", " ", "\n  ", "\r\n\t", " /** The size. */ ", " // size\n  ");
const name = fc.constantFrom("size", "$a", "_b2", "größe");
const type = fc.constantFrom(
  "number",
  "readonly number[]",
  "Map<string, readonly Item[]>",
  "A.B | null",
  "{ a: number }",
  "[string, 1]",
  '"on" | "off"',
  "(() => void)",
  "any",
);
const modifiers = fc.constantFrom("", "private ", "readonly ", "public readonly ", "protected ");

const statement = fc.oneof(
  fc
    .tuple(fc.constantFrom("", "const ", "export "), name, fc.constantFrom("", " ", "\n"))
    .map(([before, name, space]) => `${before}enum ${name}${space}{ a, b = 3 }`),
  fc
    .tuple(fc.constantFrom("", "first: number,"), gap, modifiers, name, type, fc.nat(3))
    .map(([first, gap, modifiers, name, type, form]) => {
      const rest = [`: ${type}`, `?: ${type}`, " = 1", ""][form];
      return `class A { readonly x: ${type}; constructor(${first}${gap}${modifiers}${name}${rest}) {} }`;
    }),
  fc
    .tuple(
      fc.constantFrom(
        "const a = #;",
        "const a = 1 + #;",
        "const a = b && #;",
        "f({ a: # }, [...#]);",
        "f(a < #, a > #);",
        "f(!#);",
        "async function g() { await #; }",
        "for (const a of #) f(a);",
        `f(\`\${#}\`);`,
        "f();\n(#).a = 1;",
        "f(1, #);",
        "const f = () => #;",
        "function f() { return #; }",
      ),
      type,
    )
    .chain(([place, type]) =>
      fc
        .constantFrom(
          `<${type}>value`,
          `<${type}>[]`,
          `<${type}>(a ? b : c)`,
          `<${type}>"text"`,
          `<${type}><unknown>g<T>()`,
          "a < b",
          "a << 2",
          "i++ < n",
          "a! < b",
          "a <= b",
          `value as ${type}`,
          "(<T>(x: T) => x)",
          "(<T,>() => 1)",
          `g<${type}>(1)`,
        )
        .map((expression) => place.replaceAll("#", expression)),
    ),
  type.map((type) => `interface I { a: 1, readonly b: ${type} }`),
);

function isRejectedByNode(text) {
  try {
    stripTypeScriptTypes(text);
    return false;
  } catch (error) {
    if (error.code !== "ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX") throw error;
    return true;
  }
}

test("a statement is compiled exactly if Node rejects it, and keeps its lines", () => {
  fc.assert(
    fc.property(statement, (text) => {
      expect(needsCompiler(text)).toBe(isRejectedByNode(text));
      const code = compileTypes(text, "file:///a.ts");
      expect(isRejectedByNode(code)).toBe(false);
      expect(code.split("\n")).toHaveLength(text.split("\n").length);
    }),
    { numRuns: 3000 },
  );
});
