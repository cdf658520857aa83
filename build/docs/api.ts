/** The page that lists the exports of the package's entry points. */

import { exportsOf } from "./exports.ts";
import { code, contents, type GeneratedFile, page, plain, read, table } from "./markdown.ts";

export const API_PAGE: GeneratedFile = { file: "docs/reference/api.md", text: apiPage };

function apiPage(): string {
  const manifest: { exports: Record<string, string> } = JSON.parse(read("package.json"));
  const entries = Object.entries(manifest.exports)
    .filter(([, file]) => file.endsWith(".ts"))
    .map(([path, file]) => ({ module: `bokisim${path.slice(1)}`, file }));
  return page(
    "API",
    "the entry points in api/ and the doc comments of their exports",
    `bokisim is an ES module with ${entries.length} entry points. This page lists their exports with the first paragraph of each
doc comment. The package includes type declarations, so an editor shows the signatures and the full comments.`,
    contents(entries.map(({ module }) => module)),
    ...entries.flatMap(({ module, file }) => [
      `## ${module}`,
      firstParagraph(/^\/\*\*([\s\S]*?)\*\//.exec(read(file))?.[1] ?? ""),
      table(
        ["export", "kind", "description"],
        exportsOf(file)
          .filter(({ comment }) => !comment.includes("@deprecated"))
          .sort((a, b) => a.name.localeCompare(b.name, "en"))
          .map(({ name, kind, comment }) => [code(name), kind, firstParagraph(comment)]),
      ),
    ]),
  );
}

function firstParagraph(comment: string): string {
  const [first = ""] = comment
    .replaceAll(/^ *\* ?/gm, "")
    .trim()
    .split("\n\n");
  return plain(first.replaceAll(/\s+/g, " "));
}
