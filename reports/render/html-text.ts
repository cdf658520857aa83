/** Building blocks of a page: escaped text and cards. */

import { showable } from "../../scenarios/format/characters.ts";

const ESCAPES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};

/** Escapes text for HTML elements and quoted attributes. */
export const escaped = (text: string): string =>
  showable(text).replaceAll(/[&<>"']/g, (found) => ESCAPES[found]!);

/** Returns a card with a heading, or an empty string if there is no content. */
export const card = (title: string, content: string): string =>
  content === "" ? "" : `<div class="card"><h3>${escaped(title)}</h3>${content}</div>`;

/** Returns a paragraph for each sentence. Text in backticks becomes code. */
export const paragraphs = (sentences: readonly string[]): string =>
  sentences.map((each) => `<p>${escaped(each).replaceAll(/`([^`]+)`/g, "<code>$1</code>")}</p>`).join("\n");

/** Returns the conclusion of an experiment that neither passes nor fails, or an empty string if it has none. */
export const conclusion = (sentences: readonly string[]): string =>
  sentences.length === 0 ? "" : `<div class="card">${paragraphs(sentences)}</div>`;

/** Returns a collapsed section, or an empty string if all of its parts are empty. */
export const folded = (title: string, parts: readonly string[]): string =>
  parts.every((each) => each === "")
    ? ""
    : `<details class="more"><summary>${escaped(title)}</summary>\n${parts.join("\n")}</details>`;
