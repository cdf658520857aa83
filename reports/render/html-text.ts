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
