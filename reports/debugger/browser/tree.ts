/** A collapsible tree of plain data. Only expanded nodes are rendered, a page of children at a time. */

import { type ComponentChildren, h } from "preact";
import { useState } from "preact/hooks";
import { showable } from "../../../scenarios/format/characters.ts";
import type { Patch, Plain } from "../../../scenarios/tracing/plain-state.ts";
import { preview } from "./describe.ts";

const PAGE_SIZE = 30;
/** A node expands by itself if it contains a change and has at most this many changed siblings. */
const AUTO_EXPANDED_MAX = 5;

interface TreeProps {
  readonly value: Plain;
  /** The changes to highlight, with paths relative to `value`. */
  readonly patches?: readonly Patch[];
}

/** Renders the children of a container, or else the value itself. */
export function Tree({ value, patches = [] }: TreeProps): ComponentChildren {
  const [limit, setLimit] = useState(PAGE_SIZE);
  if (typeof value !== "object" || value === null) return h("div", { class: "tree" }, leafText(value));
  const changes = new Map<string, Patch[]>();
  for (const patch of patches) {
    if (patch.path.length === 0) continue;
    const key = String(patch.path[0]);
    if (!changes.has(key)) changes.set(key, []);
    changes.get(key)!.push({ ...patch, path: patch.path.slice(1) });
  }
  const entries: [string, Plain | undefined][] = Object.entries(value);
  for (const key of changes.keys()) if (!Object.hasOwn(value, key)) entries.push([key, undefined]);
  // Changed children are shown even if they lie beyond the current page.
  const shown = entries.filter(([key], at) => at < limit || changes.has(key)).slice(0, 2 * limit);
  const expands = changes.size <= AUTO_EXPANDED_MAX;
  return h(
    "div",
    { class: "tree" },
    shown.map(([key, each]) =>
      h(Entry, { key, name: key, value: each, patches: changes.get(key) ?? [], expands }),
    ),
    shown.length < entries.length &&
      h(
        "button",
        { class: "link", onClick: () => setLimit(limit * 4) },
        `${entries.length - shown.length} more`,
      ),
  );
}

interface EntryProps {
  readonly name: string;
  /** Undefined if the last change removed the entry. */
  readonly value: Plain | undefined;
  readonly patches: readonly Patch[];
  readonly expands: boolean;
}

function Entry({ name, value, patches, expands }: EntryProps): ComponentChildren {
  const [choice, setChoice] = useState<boolean | undefined>(undefined);
  const own = patches.find(({ path }) => path.length === 0);
  const key = h("span", { class: "key" }, `${showable(name)}: `);
  if (value === undefined) {
    return h("div", { class: "leaf changed" }, h("del", null, key, preview(own?.was ?? null)), " removed");
  }
  const was = own?.was !== undefined && h("span", { class: "was" }, ` was ${preview(own.was)}`);
  if (typeof value !== "object" || value === null || Object.keys(value).length === 0) {
    return h("div", { class: own ? "leaf changed" : "leaf" }, key, leafText(value), was);
  }
  const isOpen = choice ?? (expands && patches.length > 0);
  const isMarked = own !== undefined || (!isOpen && patches.length > 0);
  return h(
    "div",
    { class: isMarked ? "changed" : "" },
    h(
      "button",
      { class: "branch", "aria-expanded": isOpen, onClick: () => setChoice(!isOpen) },
      key,
      !isOpen && preview(value),
      was,
    ),
    isOpen && h(Tree, { value, patches }),
  );
}

const leafText = (value: Plain): string => preview(value, Infinity);
