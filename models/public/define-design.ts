/** `defineDesign`, and the validation of a design when its program is loaded. */

import { D1_PARTS, INVARIANTS } from "../boki/invariants/violations.ts";
import { RUNTIME_INVARIANTS } from "../nightcore/invariants/violations.ts";
import type { Design } from "../system/design/decisions.ts";
import { NO_DESIGN } from "../system/design/designs.ts";
import { DECISION_NAMES, decisionsIn, guardedDecisions } from "../system/design/guard.ts";
import { classWithoutNew, isClass, isInstance } from "../system/user-code/members.ts";
import { warnOfMisspeltFields } from "../system/user-code/option-names.ts";
import { captureSite, type Site } from "../system/user-code/source-line.ts";
import { suggestion } from "../system/user-code/suggestion.ts";

/** Marks a design, also if the program imports another copy of bokisim. */
const SITE: unique symbol = Symbol.for("bokisim.design");
/** Holds the argument of `defineDesign`, if that was a class or an instance. */
const ORIGINAL: unique symbol = Symbol.for("bokisim.design.original");

const FIELDS: readonly string[] = ["name", "waives", ...DECISION_NAMES];

/**
 * Declares a change to Boki or Nightcore (docs/guides/designs.md). Load its module with `--load`, and select it with
 * `design:` in a scenario or a variant.
 */
export function defineDesign(design: Design): Design {
  const hasClass = isClass(design) || isInstance(Object(design));
  const members = hasClass ? { ...membersOf(design), [ORIGINAL]: design } : design;
  return Object.assign({ ...members } as Design, { [SITE]: captureSite() });
}

/** Copies by name, because a spread drops methods and getters. The other members are data and helpers. */
function membersOf(instance: Design): Partial<Design> {
  return Object.fromEntries(
    FIELDS.flatMap((field) => {
      const value: unknown = Reflect.get(instance, field);
      return value === undefined ? [] : [[field, typeof value === "function" ? value.bind(instance) : value]];
    }),
  );
}

/** @internal */
export const isDesign = (value: unknown): value is Design =>
  typeof value === "object" && value !== null && SITE in value;

/** Returns the design with guarded decisions. Throws `TypeError` if it is invalid. @internal */
export function standardDesign(design: Design, isQuiet = false): Design {
  const { name, waives = [] } = design;
  const original: object | undefined = Reflect.get(design, ORIGINAL);
  if (isClass(original) && needsInstance(original, design))
    throw new TypeError(`the argument of defineDesign is ${classWithoutNew(original)}`);
  if (typeof name !== "string" || !/^[a-z][a-z\d-]*$/.test(name) || name === NO_DESIGN)
    throw new TypeError(
      `a design's name must start with a letter, have only lower-case letters, digits and hyphens, and not be "none"; found ${JSON.stringify(name)}`,
    );
  const problem = problemIn(design);
  if (problem !== undefined) throw new TypeError(`the design "${name}" ${problem}`);
  if (!isQuiet) warnOfMisspeltFields(`the design "${name}"`, original, FIELDS);
  return { name, waives, ...guardedDecisions(design, Reflect.get(design, SITE) as Site) };
}

/** A class whose decisions or waivers are static is a design itself. */
const needsInstance = ({ prototype }: { readonly prototype: object }, statics: Design): boolean =>
  DECISION_NAMES.some((name) => name in prototype && statics[name] === undefined) ||
  (decisionsIn(statics).length === 0 && statics.waives === undefined);

function problemIn(design: Design): string | undefined {
  const unknown = Object.keys(design).find((field) => !FIELDS.includes(field));
  if (unknown !== undefined)
    return `has the unknown field "${unknown}"${suggestion(unknown, FIELDS, "the fields are")}`;
  const constant = decisionsIn(design).find((each) => typeof design[each] !== "function");
  if (constant !== undefined) return `needs a function as its ${constant}, such as "${constant}: () => 0"`;
  const { waives = [] } = design;
  if (!Array.isArray(waives)) return 'needs a list as its waives, such as ["A3"]';
  const ofLog = Object.keys(INVARIANTS).flatMap((each) => [each, `log ${each}`]);
  const known = [...ofLog, ...Object.values(D1_PARTS), ...Object.keys(RUNTIME_INVARIANTS)];
  const wrong = waives.findIndex((each) => !known.includes(each));
  if (wrong < 0) return undefined;
  return `waives "${waives[wrong]}", which is not an invariant of Boki or Nightcore; see docs/reference/invariants.md`;
}
