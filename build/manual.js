// @ts-check
/**
 * Adapts the manual to the package, which contains no source files. A link to a file outside the package
 * becomes plain text with the file's path. Charts lose their embedded font, which is most of their size.
 */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";

/** npm packs these regardless of the manifest's `files`. */
const ALWAYS_PACKED = ["README.md", "LICENSE", "package.json"];
const INLINE_LINK = /(?<!!)\[((?:[^[\]]|\[[^[\]]*\])*)\]\(([^)#\s]+)(?:#[^)\s]*)?\)/g;
const EMBEDDED_FONT = /@font-face\{[^}]*\}/g;

/**
 * Returns the new text of each file that the package needs in another form, by its path from `root`.
 * @param {string} root
 * @param {readonly string[]} files The manifest's `files`: paths, in which `*` matches within one segment.
 * @returns {Record<string, string>}
 */
export function packagedManual(root, files) {
  const patterns = [...ALWAYS_PACKED, ...files].map(
    (entry) => new RegExp(`^${entry.replaceAll(".", "\\.").replaceAll("*", "[^/]*")}(/|$)`),
  );
  /** @param {string} path */
  const isLeftOut = (path) => existsSync(join(root, path)) && !patterns.some((pattern) => pattern.test(path));
  const docs = readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" });
  /** @type {Record<string, string>} */
  const changed = {};
  for (const file of ["README.md", ...docs.map((name) => `docs/${name.replaceAll("\\", "/")}`)]) {
    if (!/\.(md|svg)$/.test(file)) continue;
    const text = readFileSync(join(root, file), "utf8");
    const packaged = file.endsWith(".md")
      ? unlink(file, text, isLeftOut)
      : text.replaceAll(EMBEDDED_FONT, "");
    if (packaged !== text) changed[file] = packaged;
  }
  return changed;
}

/**
 * @param {string} page
 * @param {string} text
 * @param {(path: string) => boolean} isLeftOut
 */
function unlink(page, text, isLeftOut) {
  return text.replaceAll(INLINE_LINK, (link, label, target) => {
    const path = posix.join(posix.dirname(page), target).replace(/\/$/, "");
    if (!isLeftOut(path)) return link;
    return label.includes(path) ? label : `${label} (\`${path}\` in the repository)`;
  });
}
