/** Building blocks of a page: escaped text and cards. */

import { showable } from "../../scenarios/format/characters.ts";

const ESCAPES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};

/** Text as HTML, in elements and in quoted attributes. */
export const escaped = (text: string): string =>
  showable(text).replaceAll(/[&<>"']/g, (found) => ESCAPES[found]!);

/** A card with a heading; nothing when there is nothing in it. */
export const card = (title: string, content: string): string =>
  content === "" ? "" : `<div class="card"><h3>${escaped(title)}</h3>${content}</div>`;
