/** Hints for a file that was written without the manual: the field that was meant, and the form of a value. */

import { nearest } from "../../../models/system/user-code/suggestion.ts";
import { type FieldFinding, overlap, type Path } from "../findings.ts";
import { suggestion } from "../problems.ts";
import type { FieldSchema, Format } from "./json-schema.ts";
import { meaningsOf } from "./synonyms.ts";

const FAULT_FORM = "{ at: 1s, for: 2s, crash: NAME }";
/** Other tools name the kind of a fault or of an arrival process in a field like these. */
const KIND_FIELDS = ["type", "kind", "action", "fault", "mode", "pattern", "distribution"];
const TARGET_FIELDS = ["target", "targets", "node", "nodes", "process", "of"];
const LEVELS_BELOW = 3;

interface FieldHint extends Pick<FieldFinding, "meant"> {
  /** The end of the error message. */
  readonly hint: string;
}

/** Explains the unknown field at `path`, which has the value `found`. */
export function unknownFieldHint(format: Format, path: Path, found: unknown): FieldHint {
  const [parent, name] = [path.slice(0, -1), String(path.at(-1))];
  const known = format.fieldNamesAt(parent);
  if (known.includes("crash") && known.includes("at")) {
    if (name === "restart") {
      // Both `restart: engine-1` and `restart: 2s` are natural guesses.
      const meant = /^\d/.test(String(found)) ? "for" : "crash";
      const hint = `; a crashed process restarts when its fault ends, as in ${FAULT_FORM}; did you mean "${meant}"?`;
      return { hint, meant };
    }
    if (TARGET_FIELDS.includes(name))
      return { hint: `; the target follows the kind of fault, as in ${FAULT_FORM}` };
  }
  const [kind] = KIND_FIELDS.includes(name) && typeof found === "string" ? meaningsOf(found, known) : [];
  if (kind !== undefined)
    return { hint: `; the kind is the name of a field, as in ${fieldExample(format, parent, kind)}` };
  const meant = meaningsOf(name, known)[0] ?? nearest(name, known);
  if (meant !== undefined) return { hint: `; did you mean "${meant}"?`, meant };
  return { hint: elsewhere(format, parent, name) || suggestion(name, known) };
}

/** A faster `unknownFieldHint`, which looks only for a typo. */
export function typoHint(format: Format, path: Path): FieldHint {
  const [name, known] = [String(path.at(-1)), format.fieldNamesAt(path.slice(0, -1))];
  return { hint: suggestion(name, known), meant: nearest(name, known) };
}

/** Looks for a misplaced field: inside the mapping, then around it, then in the file's other sections. */
function elsewhere(format: Format, parent: Path, name: string): string {
  const levels: Path[][] = [mappingsIn(format, parent)];
  while (levels.length < LEVELS_BELOW)
    levels.push(levels.at(-1)!.flatMap((each) => mappingsIn(format, each)));
  const around = parent.map((_, length) => [parent.slice(0, length)]).reverse();
  // The field of a list's entry describes that entry, so it does not belong in another section.
  const outside = parent.some((step) => typeof step === "number")
    ? around.slice(0, -1)
    : [...around, mappingsIn(format, []).filter(({ length }) => length === 1)];
  for (const path of [...levels, ...outside].flat()) {
    const [field] = meaningsOf(name, format.fieldNamesAt(path));
    if (field === undefined) continue;
    const isInside = path.length > parent.length && overlap(path, parent);
    const place =
      path.length === 0 ? "at the top level" : `in ${written(path.slice(isInside ? parent.length : 0))}`;
    return `; did you mean "${field}" ${place}?`;
  }
  return "";
}

/** A guessed name rarely means a calibration constant, or the parameter of a fault that the user did not write. */
const UNLIKELY_SECTIONS = ["costs", "faults", "operationFaults", "reconfigure", "sweep", "variants", "file"];

/** Returns the paths of the fields that are mappings, or of their first entries if they are lists of mappings. */
const mappingsIn = (format: Format, path: Path): Path[] =>
  [...new Set(format.fieldNamesAt(path))]
    .filter((name) => !UNLIKELY_SECTIONS.includes(name))
    // Several sections have a `timeout` or a `retry`, and those of a workload are the most common.
    .sort((a, b) => Number(b === "workload") - Number(a === "workload"))
    .flatMap((name) =>
      [
        [...path, name],
        [...path, name, 0],
      ]
        .filter((each) => format.fieldNamesAt(each).length > 0)
        .slice(0, 1),
    );

const written = (path: Path): string =>
  typeof path.at(-1) === "number" ? `an entry of ${path.slice(0, -1).join(".")}` : path.join(".");

/**
 * Returns the mapping that was probably meant by the single value `found`, such as `{ rate: 200/s }` for `200/s`.
 * Returns undefined if the mapping has no required field, and the value names none of its fields.
 */
export function expectedForm(format: Format, path: Path, found?: unknown): string | undefined {
  const mapping = format.schemasAt(path).find(({ properties }) => properties !== undefined);
  if (mapping === undefined) return undefined;
  const known = format.fieldNamesAt(path);
  const { required = [], minProperties = 0 } = mapping;
  const takes = (at: Path): boolean => format.schemasAt(at).some((schema) => accepts(schema, found));
  if (required.length > 0) {
    const given = required.find((name) => takes([...path, name]));
    const fields = required.map((name) =>
      name === given ? `${name}: ${found}` : fieldExample(format, path, name),
    );
    return `{ ${fields.join(", ")} }`;
  }
  const [named] = typeof found === "string" ? meaningsOf(found, known) : [];
  if (named !== undefined) return `{ ${fieldExample(format, path, named)} }`;
  if (minProperties === 0) return undefined;
  const chosen =
    known.find((name) =>
      format
        .schemasAt([...path, name])
        .some((each) => each.required?.some((field) => takes([...path, name, field]))),
    ) ?? known[0]!;
  return `{ ${fieldExample(format, path, chosen, found)} }`;
}

function fieldExample(format: Format, parent: Path, name: string, found?: unknown): string {
  const path = [...parent, name];
  const [example] = format.schemasAt(path).flatMap((each) => each.example ?? each.enum ?? []);
  return `${name}: ${example ?? expectedForm(format, path, found) ?? "..."}`;
}

function accepts(
  { type, pattern, minimum = -Infinity, maximum = Infinity }: FieldSchema,
  value: unknown,
): boolean {
  if (typeof value === "string") return pattern !== undefined && new RegExp(pattern).test(value);
  const isNumeric = [type]
    .flat()
    .some((each) => each === "number" || (each === "integer" && Number.isInteger(value)));
  return typeof value === "number" && isNumeric && minimum <= value && value <= maximum;
}
