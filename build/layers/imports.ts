/** Finds the imports of a source file. */

import { type ESTree, parseSync, Visitor } from "rolldown/utils";

interface Import {
  readonly specifier: string;
  readonly line: number;
}

/**
 * Returns static, type and dynamic imports, re-exports and calls of `require`. Omits computed specifiers.
 * Syntax errors are left to Biome, which runs first.
 */
export function importsOf(file: string, text: string): Import[] {
  const imports: Import[] = [];
  const add = (node: ESTree.Node | null | undefined): void => {
    if (!node) return;
    const specifier = constantOf(node);
    if (typeof specifier === "string")
      imports.push({ specifier, line: text.slice(0, node.start).split("\n").length });
  };
  new Visitor({
    ImportDeclaration: ({ source }) => add(source),
    ExportNamedDeclaration: ({ source }) => add(source),
    ExportAllDeclaration: ({ source }) => add(source),
    ImportExpression: ({ source }) => add(source),
    TSImportType: ({ source }) => add(source),
    TSExternalModuleReference: ({ expression }) => add(expression),
    CallExpression({ callee, arguments: [first] }) {
      if (callee.type === "Identifier" && callee.name === "require") add(first);
    },
  }).visit(parseSync(file, text).program);
  return imports;
}

function constantOf(node: ESTree.Node): unknown {
  if (node.type === "TemplateLiteral" && node.expressions.length === 0) return node.quasis[0]?.value.cooked;
  return node.type === "Literal" ? node.value : undefined;
}
