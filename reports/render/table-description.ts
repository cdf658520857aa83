/**
 * The description of a table: its title, columns, rows and notes. Each table in a report is described once,
 * in reports/documents/. text-table.ts renders a description for the terminal, and html-table.ts for a page.
 */

import { type ShownEstimate, TOO_FEW, TOO_FEW_NOTE } from "./format.ts";

/** The meaning of a highlight. Each renderer chooses its own colours. */
export type Tone = "good" | "warning" | "bad" | "quiet";

export interface StyledCell {
  readonly text: string;
  /** The confidence interval of an estimate, as `ShownEstimate` has it. */
  readonly interval?: string | null;
  /** Secondary text that follows `text`. */
  readonly detail?: string;
  readonly tone?: Tone | undefined;
  /** The length of a bar behind the cell, from 0 to 1. Only pages draw it. */
  readonly bar?: number;
}

export type Cell = string | StyledCell;

/** How a column saves space in the terminal. A page wraps or scrolls instead. */
export interface TerminalLayout {
  /** Shortens longer text to this length, by removing its middle. */
  readonly shortenTo?: number;
  /** Wraps longer text at this length. Use it where two names must never look alike. */
  readonly wrapAt?: number;
  /** Where a confidence interval goes. By default it follows its value on the same line. */
  readonly interval?: "below" | "omitted";
}

export interface TableColumn extends TerminalLayout {
  readonly title: string;
  /** Numbers are right-aligned. On a page, prose wraps and code has a fixed-width font. */
  readonly kind: "text" | "number" | "prose" | "code";
}

export interface Table {
  /** The heading on a page. The terminal shows only the column titles. */
  readonly title: string;
  readonly columns: readonly TableColumn[];
  readonly rows: readonly (readonly Cell[])[];
  /** Sentences below the table. */
  readonly notes?: readonly string[];
  /** Shown instead of a table without rows. Without it, such a table is left out. */
  readonly whenEmpty?: string;
}

/** A column together with the function that computes its cell for one item. */
export interface ColumnOf<Item> extends TableColumn {
  readonly cell: (item: Item) => Cell;
  /** Leaves a cell blank if its text repeats the text above it. */
  readonly groups?: boolean;
}

const columnOfKind =
  (kind: TableColumn["kind"]) =>
  <Item>(
    title: string,
    cell: (item: Item) => Cell,
    options: TerminalLayout & { readonly groups?: boolean } = {},
  ): ColumnOf<Item> => ({ ...options, title, kind, cell });

export const textColumn = columnOfKind("text");
export const numberColumn = columnOfKind("number");
export const proseColumn = columnOfKind("prose");
export const codeColumn = columnOfKind("code");

/** Describes a table with one row per item. Write an optional column as `condition && column`. */
export function tableOf<Item>(
  title: string,
  items: readonly Item[],
  columns: readonly (ColumnOf<NoInfer<Item>> | false)[],
  rest: Pick<Table, "notes" | "whenEmpty"> = {},
): Table {
  const shown = columns.filter((column) => column !== false);
  const cells = items.map((item) => shown.map(({ cell }) => cell(item)));
  const repeats = (row: number, column: number): boolean =>
    row > 0 && styled(cells[row]![column]!).text === styled(cells[row - 1]![column]!).text;
  const rows = cells.map((row, r) => row.map((cell, c) => (shown[c]!.groups && repeats(r, c) ? "" : cell)));
  const lacksSamples = cells.some((row) =>
    row.some((cell) => typeof cell !== "string" && cell.text === TOO_FEW),
  );
  const notes = lacksSamples ? { notes: [...(rest.notes ?? []), TOO_FEW_NOTE] } : {};
  return { ...rest, ...notes, title, columns: shown, rows };
}

export const styled = (cell: Cell): StyledCell => (typeof cell === "string" ? { text: cell } : cell);

export const estimateCell = ({ mean, interval }: ShownEstimate): StyledCell => ({ text: mean, interval });

/** Keeps the first `count` rows. A note counts the other rows and says `where` to find them. */
export function firstRows(table: Table, count: number, where?: string): Table {
  const omitted = table.rows.length - count;
  if (omitted <= 0) return table;
  const note = `and ${omitted} more${where === undefined ? "" : `, in ${where}`}`;
  return { ...table, rows: table.rows.slice(0, count), notes: [note, ...(table.notes ?? [])] };
}
