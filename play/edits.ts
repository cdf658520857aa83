/** Edits the text of a scenario. Comments and the layout of other fields are kept. */

import { type Document, isMap, isSeq, parseDocument } from "yaml";
import { formatQuantity, TIME } from "../scenarios/format/quantity.ts";
import type { Nanos } from "../sim/units.ts";

type Path = readonly (string | number)[];

export const timeText = (nanos: Nanos): string => formatQuantity(TIME, nanos);

function edited(text: string, edit: (document: Document) => void): string {
  const document: Document = parseDocument(text);
  // An edit through an alias would change every use of its anchor, so expand the aliases first.
  if (hasAliases(document))
    document.contents = document.createNode(document.toJS(), { aliasDuplicateObjects: false });
  edit(document);
  return document.toString({ lineWidth: 0 });
}

function hasAliases(document: Document): boolean {
  try {
    document.toJS({ maxAliasCount: 0 });
    return false;
  } catch {
    return true;
  }
}

/** Sets fields, and creates the sections that lead to them. An undefined value removes its field. */
export function withFields(text: string, fields: readonly (readonly [Path, unknown])[]): string {
  return edited(text, (document) => {
    for (const [path, value] of fields) {
      if (value === undefined) {
        if (document.hasIn(path)) document.deleteIn(path);
        continue;
      }
      // A section without content, such as `boki:`, is a null scalar and cannot take a field.
      const parent = document.getIn(path.slice(0, -1), true);
      if (parent !== undefined && !isMap(parent) && !isSeq(parent)) document.deleteIn(path.slice(0, -1));
      document.setIn(path, typeof value === "object" ? document.createNode(value) : value);
    }
  });
}

/** Appends one line to `faults`. `fault` is an entry without its time, such as `{ crash: "node-1" }`. */
export function withFault(text: string, atNanos: Nanos, fault: object): string {
  return edited(text, (document) => {
    if (!isSeq(document.get("faults", true))) document.set("faults", document.createNode([]));
    document.addIn(["faults"], document.createNode({ at: timeText(atNanos), ...fault }, { flow: true }));
  });
}

export function withoutFault(text: string, entry: number): string {
  return edited(text, (document) => {
    const faults = document.get("faults", true);
    if (!isSeq(faults)) return;
    faults.delete(entry);
    if (faults.items.length === 0) document.delete("faults");
  });
}
