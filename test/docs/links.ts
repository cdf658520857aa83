/** Finds broken relative links, images and #anchors in the Markdown pages below a folder. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { marked, type Token } from "marked";

const SKIPPED_FOLDERS = new Set(["node_modules", ".git", "out", "dist"]);
const EXTERNAL = /^([a-z][a-z\d+.-]*:|\/\/)/i;

interface Page {
  readonly links: readonly string[];
  readonly anchors: ReadonlySet<string>;
}

export function pagesIn(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = resolve(folder, entry.name);
    if (entry.isDirectory()) return SKIPPED_FOLDERS.has(entry.name) ? [] : pagesIn(path);
    return entry.name.endsWith(".md") ? [path] : [];
  });
}

/** Returns one line for each broken link, as `page: link`. A link that leaves `root` is broken. */
export function brokenLinks(root: string): string[] {
  const pages = new Map(pagesIn(root).map((file) => [file, parsePage(readFileSync(file, "utf8"))]));
  const resolves = (page: string, link: string): boolean => {
    const [path = "", anchor = ""] = link.split("#").map(decodeURIComponent);
    const target = path === "" ? page : resolve(dirname(page), path);
    if (relative(root, target).startsWith("..") || !existsSync(target)) return false;
    // A folder shows its README. Anchors of other files, such as #L10 in source code, are not checked.
    const anchors = (pages.get(target) ?? pages.get(join(target, "README.md")))?.anchors;
    return anchor === "" || anchors === undefined || anchors.has(anchor);
  };
  return [...pages].flatMap(([file, { links }]) =>
    links
      .filter((link) => !EXTERNAL.test(link) && !resolves(file, link))
      .map((link) => `${relative(root, file)}: ${link}`),
  );
}

function parsePage(markdown: string): Page {
  const links: string[] = [];
  const anchors = new Set<string>();
  marked.walkTokens(marked.lexer(markdown), (token) => {
    if (token.type === "link" || token.type === "image") links.push(token.href);
    if (token.type === "heading") {
      const slug = slugOf(plainText(token));
      let anchor = slug;
      for (let repeat = 1; anchors.has(anchor); repeat++) anchor = `${slug}-${repeat}`;
      anchors.add(anchor);
    }
    if (token.type === "html") {
      for (const [, name, value] of token.raw.matchAll(/\s(href|src|id|name)="([^"]*)"/g)) {
        if (name === "href" || name === "src") links.push(value!);
        else anchors.add(value!);
      }
    }
  });
  return { links, anchors };
}

function plainText(token: Token): string {
  if (token.type === "html") return "";
  return "tokens" in token && token.tokens !== undefined ? token.tokens.map(plainText).join("") : token.raw;
}

/** GitHub's rule: lower case, no punctuation except - and _, and a hyphen for each space. */
const slugOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{M}\p{N}_ -]/gu, "")
    .replaceAll(" ", "-");
