// @ts-check
/** Finds the imports of a source file. */

import { parseSync, Visitor } from "rolldown/utils";

/** @import { ESTree } from "rolldown/utils" */
/** @typedef {{ readonly specifier: string, readonly line: number }} Import */

/**
 * Returns static, type and dynamic imports, re-exports and calls of `require`. Omits computed specifiers.
 * Syntax errors are left to Biome, which runs first.
 * @param {string} file
 * @param {string} text
 * @returns {Import[]}
 */
export function importsOf(file, text) {
  /** @type {Import[]} */
  const imports = [];
  /** @type {(node: ESTree.Node | null | undefined) => void} */
  const add = (node) => {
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

/** @type {(node: ESTree.Node) => unknown} */
function constantOf(node) {
  if (node.type === "TemplateLiteral" && node.expressions.length === 0) return node.quasis[0]?.value.cooked;
  return node.type === "Literal" ? node.value : undefined;
}
