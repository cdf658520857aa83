/** Renders table descriptions for a page. */

import { card, escaped } from "./html-text.ts";
import { type Cell, styled, type Table, type TableColumn, type Tone } from "./table-description.ts";

/** Longer names wrap, so that they do not push the numbers out of sight. */
const LINE_LENGTH_MAX = 48;

/** Renders a table as a card with its title. Returns an empty string for a table that is left out. */
export const tableCard = (table: Table): string => card(table.title, htmlTable(table));

/** Renders a table and its notes, without the title. The table scrolls sideways on a narrow screen. */
export function htmlTable({ columns, rows, notes = [], whenEmpty }: Table): string {
  if (rows.length === 0) return whenEmpty === undefined ? "" : note(whenEmpty);
  const heads = columns.map(
    ({ title, kind }) =>
      `<th scope="col"${kind === "number" ? ' class="number"' : ""}>${escaped(title)}</th>`,
  );
  const lines = rows.map((row) => `<tr>${row.map((cell, i) => cellHtml(cell, columns[i]!)).join("")}</tr>`);
  const table = `<table><thead><tr>${heads.join("")}</tr></thead><tbody>${lines.join("\n")}</tbody></table>`;
  return `<div class="scroll">${table}</div>${notes.map(note).join("")}`;
}

const note = (text: string): string => `<p class="quiet">${escaped(text)}</p>`;

const TONES: Readonly<Record<Tone, (html: string) => string>> = {
  good: (html) => `<span class="good">${html}</span>`,
  warning: (html) => `<strong>${html}</strong>`,
  bad: (html) => `<strong class="bad">${html}</strong>`,
  quiet: (html) => `<span class="quiet">${html}</span>`,
};

function cellHtml(cell: Cell, { kind }: TableColumn): string {
  const { text, interval, detail, tone, bar } = styled(cell);
  let html = kind === "code" ? `<code>${text.split("\n").map(escaped).join("<br>")}</code>` : escaped(text);
  if (tone !== undefined) html = TONES[tone](html);
  if (interval) html += ` <span class="interval">${escaped(interval)}</span>`;
  if (detail !== undefined) html += ` ${TONES.quiet(escaped(detail))}`;
  const classes: string[] = [];
  if (kind === "number") classes.push("number");
  else if (kind !== "text" || text.length > LINE_LENGTH_MAX) classes.push("wrap");
  if (bar !== undefined) classes.push("meter");
  const classText = classes.length === 0 ? "" : ` class="${classes.join(" ")}"`;
  const style = bar === undefined ? "" : ` style="--share:${Math.min(1, bar).toFixed(3)}"`;
  return `<td${classText}${style}>${html}</td>`;
}
