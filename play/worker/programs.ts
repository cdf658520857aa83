/** Evaluates the user's programs, which precede the bundle in the worker's source text (../programs.ts). */

import * as functions from "../../api/functions.ts";
import * as histories from "../../api/histories.ts";
import * as kernel from "../../api/kernel.ts";
import * as system from "../../api/system.ts";
import { definitionOf } from "../../scenarios/systems/program-definitions.ts";
import { type EmbeddedPrograms, type Library, PROGRAMS_VARIABLE } from "../embedded-programs.ts";

const LIBRARY_EXPORTS: Readonly<Record<Library, object>> = {
  "bokisim/system": system,
  "bokisim/functions": functions,
  "bokisim/kernel": kernel,
  "bokisim/histories": histories,
};

/** Registers the systems and function code that the programs export. The command has validated them. */
export function loadPrograms(): void {
  const programs = (globalThis as { [PROGRAMS_VARIABLE]?: EmbeddedPrograms })[PROGRAMS_VARIABLE];
  if (programs === undefined) return;
  const { modules, programCount } = programs;
  const evaluated = new Map<number, object>();

  function exportsOf(target: Library | number): { readonly default?: unknown } {
    if (typeof target === "string") return LIBRARY_EXPORTS[target];
    if (!evaluated.has(target)) {
      const { imports, evaluate } = modules[target]!;
      const exports = {};
      // Stored first, because modules may import each other.
      evaluated.set(target, exports);
      evaluate(exports, (specifier) => {
        if (!Object.hasOwn(imports, specifier)) throw new Error(`the page does not contain "${specifier}"`);
        return exportsOf(imports[specifier]!);
      });
    }
    return evaluated.get(target)!;
  }

  for (let program = 0; program < programCount; program++) {
    for (const exported of [exportsOf(program).default].flat())
      definitionOf(exported, { warns: false }).register();
  }
}
