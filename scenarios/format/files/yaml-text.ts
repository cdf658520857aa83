/** YAML that people read and edit: small things on one line each, and prose above. */

import { Document, isMap, isSeq, visit } from "yaml";

const LINE_WIDTH = 120;

/** `heading`: lines of prose for its top. @internal */
export function yamlText(value: unknown, heading: readonly string[]): string {
  const document = new Document(value, { aliasDuplicateObjects: false });
  // What has no list or mapping with several entries below it stands on one line.
  visit(document, {
    Collection(_, node) {
      if ((isSeq(node) || isMap(node)) && depthOf(node.toJSON()) <= 2) node.flow = true;
    },
  });
  const prose = heading.flatMap((line) => wrapped(line)).map((line) => `# ${line}`.trimEnd());
  return `${prose.join("\n")}\n\n${document.toString({ lineWidth: LINE_WIDTH, flowCollectionPadding: true })}`;
}

function depthOf(value: unknown): number {
  if (typeof value !== "object" || value === null) return 0;
  const entries = Object.values(value);
  return entries.length === 0 ? 1 : 1 + Math.max(...entries.map(depthOf));
}

/** Lines of at most the width, broken at spaces. */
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
