/** The API reference: a start page, and one page for each entry point. */

import { posix } from "node:path";
import { anchorOf, code, type GeneratedFile, page, plain, read, table } from "../markdown.ts";
import type { Definition, Field } from "./describe.ts";
import { ENTRY_POINTS, type EntryPoint, type Item, isDeprecated, readApi } from "./exports.ts";
import { mainNamesOf, USES } from "./main-names.ts";

const FOLDER = "docs/reference/api";
const SOURCE = "the declarations and doc comments that api/ exports";

export const API_PAGES: readonly GeneratedFile[] = [
  { file: `${FOLDER}.md`, text: startPage },
  ...ENTRY_POINTS.map((entry) => ({ file: `${FOLDER}/${entry.page}`, text: () => entryPage(entry) })),
];

let items: readonly Item[] | undefined;

/** The compiler runs once for all pages, and only if one of them is needed. */
function itemsOf(module: string): Item[] {
  items ??= readApi();
  return items.filter(({ entry }) => entry.module === module);
}

function exportNamed(module: string, name: string): Item {
  const item = itemsOf(module).find((each) => each.isExported && each.name === name);
  if (item === undefined) throw new Error(`main-names.ts lists ${name}, which ${module} does not export.`);
  return item;
}

function startPage(): string {
  return page(
    "API",
    `build/docs/api/main-names.ts and ${SOURCE}`,
    `bokisim is an ES module with type declarations. Most programs need only the names below. The page of each
[entry point](#entry-points) has all of its exports, with their signatures and options.`,
    ...USES.flatMap(({ title, introduction, names }) => [
      `## ${title}`,
      table(
        ["name", "import from", "purpose"],
        names.map(([module, name, purpose]) => [linkTo(exportNamed(module, name)), code(module), purpose]),
      ),
      introduction,
    ]),
    "## Entry points",
    ...ENTRY_POINTS.flatMap((entry) => [
      `### [${entry.module}](api/${entry.page})`,
      prose(summaryOf(entry), posix.dirname(FOLDER)),
    ]),
    "## Notation",
    `- \`name?\` is optional. \`{ … }\` is an object whose fields are in the table that follows.
- The overload with the most options comes first.
- Tables include inherited fields. They omit \`readonly\`, which most fields have.
- A *supporting type* appears in a signature or a field, but cannot be imported, and its name may change. Types that are
  nested more deeply are only in the package's declarations.
- [Compatibility](compatibility.md) says what later versions keep, and how unknown options are treated.`,
  );
}

/** The comment at the top of an entry point's file, without the specifier with which it starts. */
function summaryOf({ file, module }: EntryPoint): string {
  const [header = ""] = read(file).split("*/");
  const text = header
    .replaceAll(/^\/\*\*|^ \* ?/gm, "")
    .replace(`${code(module)}:`, "")
    .trim();
  return text.charAt(0).toUpperCase() + text.slice(1);
}

function entryPage(entry: EntryPoint): string {
  const all = itemsOf(entry.module).toSorted((a, b) => a.name.localeCompare(b.name, "en"));
  const main = mainNamesOf(entry.module).map((name) => exportNamed(entry.module, name));
  const others = all.filter((each) => each.isExported && !isDeprecated(each) && !main.includes(each));
  const groups = Object.entries({
    "Most used": main,
    Functions: others.filter(({ kind }) => kind === "function"),
    Classes: others.filter(({ kind }) => kind === "class"),
    Constants: others.filter(({ kind }) => kind === "const"),
    Types: others.filter(({ kind }) => kind === "type"),
  }).filter(([, members]) => members.length > 0);
  const supporting = all.filter(({ isExported }) => !isExported);
  const deprecated = all.filter((each) => each.isExported && isDeprecated(each));
  const parts = [
    prose(summaryOf(entry)),
    "The [start page](../api.md) lists the other entry points, and explains the [notation](../api.md#notation).",
    groups.map(([title, members]) => `- **${title}:** ${linksTo(members, entry)}`).join("\n"),
    ...groups.flatMap(([title, members]) => [`## ${title}`, ...members.flatMap(sectionOf)]),
  ];
  if (supporting.length > 0)
    parts.push(
      "## Supporting types",
      "These types cannot be imported, and their names may change.",
      ...supporting.flatMap(sectionOf),
    );
  if (deprecated.length > 0)
    parts.push(
      "## Deprecated names",
      table(
        ["name", "replacement"],
        deprecated.map(({ name, definitions }) => [
          code(name),
          cell(definitions[0]!.comment.replace("@deprecated ", "")),
        ]),
      ),
    );
  return page(`API: ${entry.module}`, SOURCE, ...parts);
}

/** Includes the kind, because `states` and `States` would otherwise have one anchor. Namesakes are numbered. */
function headingOf(item: Item): string {
  const { entry, kind, name } = item;
  const index = itemsOf(entry.module)
    .filter((each) => each.kind === kind && each.name === name)
    .indexOf(item);
  return `${kind} ${code(name)}${index > 0 ? ` (${index + 1})` : ""}`;
}

/** Links from an entry point's page, or else from the start page. */
function linkTo(item: Item, from?: EntryPoint): string {
  const path = from === item.entry ? "" : `${from ? "" : "api/"}${item.entry.page}`;
  return `[${code(item.name)}](${path}#${anchorOf(headingOf(item))})`;
}

const linksTo = (targets: readonly Item[], from: EntryPoint): string =>
  targets.map((each) => linkTo(each, from)).join(", ");

function sectionOf(item: Item): string[] {
  const { kind, definitions, mentions, entry } = item;
  // The compiler needs the narrow overloads first. A reader needs the general one, which has the most options.
  const general = definitions.reduce((a, b) => (b.fields.length > a.fields.length ? b : a));
  const ordered = [general, ...definitions.filter((each) => each !== general)];
  const partsOf = ({ code, comment, fields }: Definition, index: number): string[] => [
    definitions.length > 1 ? `#### Overload ${index + 1}` : "",
    paragraphsOf(comment),
    code && fenced(code),
    fieldTable(kind === "function" ? "option" : "member", fields),
  ];
  return [
    `### ${headingOf(item)}`,
    ...ordered.flatMap(partsOf),
    mentions.length > 0 ? `Types: ${linksTo(mentions, entry)}.` : "",
  ].filter(Boolean);
}

function fieldTable(head: string, fields: readonly Field[]): string {
  if (fields.length === 0) return "";
  const rank = ({ comment }: Field): number => Number(comment.includes("@deprecated"));
  const rows = fields
    .toSorted((a, b) => rank(a) - rank(b))
    .map(({ name, isOptional, type, comment }) => [
      code(isOptional ? `${name}?` : name),
      // A template literal type contains backticks.
      type.includes("`") ? `\`\` ${type} \`\`` : code(type),
      cell(comment),
    ]);
  const columns = fields.some(({ comment }) => comment !== "") ? 3 : 2;
  return table(
    [head, "type", "description"].slice(0, columns),
    rows.map((row) => row.slice(0, columns)),
  );
}

const fenced = (source: string): string => `\`\`\`ts\n${source}\n\`\`\``;

/** An indented paragraph of a doc comment is an example. */
const paragraphsOf = (comment: string): string =>
  comment
    .split("\n\n")
    .map((each) => (each.startsWith("    ") ? fenced(each.replaceAll(/^ {4}/gm, "")) : prose(each)))
    .join("\n\n");

const cell = (comment: string): string => prose(comment).replaceAll(/\s+/g, " ");

/** Turns a doc comment into Markdown for a page in `folder`. A path into the manual becomes a link. */
function prose(comment: string, folder: string = FOLDER): string {
  return plain(comment)
    .replace("@deprecated", "**Deprecated.**")
    .replaceAll(
      /(docs\/[\w/-]+\.md)(?:(#[\w-]+)|,\s+"([^"]+)")?/g,
      (_, file: string, anchor = "", section?: string) => {
        const title = section?.replaceAll(/\s+/g, " ");
        return `[${title ?? posix.relative("docs", file)}](${posix.relative(folder, file)}${title ? `#${anchorOf(title)}` : anchor})`;
      },
    );
}
