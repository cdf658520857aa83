/** Formats a value as readable YAML with a header comment. */

import { Document, isMap, isSeq, visit } from "yaml";

const LINE_WIDTH = 120;

/** `heading` has the paragraphs of the header comment. @internal */
export function yamlText(value: unknown, heading: readonly string[]): string {
  const document = new Document(value, { aliasDuplicateObjects: false });
  // Use flow style for collections that are at most two levels deep.
  visit(document, {
    Collection(_, node) {
      if ((isSeq(node) || isMap(node)) && depthOf(node.toJSON()) <= 2) node.flow = true;
    },
  });
  return `${yamlComment(heading)}\n\n${document.toString({ lineWidth: LINE_WIDTH, flowCollectionPadding: true })}`;
}

/** Formats paragraphs as a word-wrapped comment. @internal */
export const yamlComment = (paragraphs: readonly string[]): string =>
  paragraphs
    .flatMap((paragraph) => wrapped(paragraph))
    .map((line) => `# ${line}`.trimEnd())
    .join("\n");

function depthOf(value: unknown): number {
  if (typeof value !== "object" || value === null) return 0;
  const entries = Object.values(value);
  return entries.length === 0 ? 1 : 1 + Math.max(...entries.map(depthOf));
}

/** Word-wraps a paragraph. */
function wrapped(text: string): string[] {
  const lines: string[] = [];
  let line = "";
  for (const word of text.split(" ")) {
    if (line !== "" && line.length + 1 + word.length > LINE_WIDTH - 2) {
      lines.push(line);
      line = word;
    } else {
      line = line === "" ? word : `${line} ${word}`;
    }
  }
  return [...lines, line];
}
