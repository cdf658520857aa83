/** Interprets what a user's program exports: a system, a design or function code. This also runs in the play page. */

import { useFunctions } from "../../models/applications/program-registry.ts";
import { isDesign, standardDesign } from "../../models/public/define-design.ts";
import type { System } from "../../models/public/define-system.ts";
import { standardFunctions, standardSystem } from "../../models/public/standardize.ts";
import { useSystem } from "../../models/registry.ts";
import { warnOfUnknownBreaks } from "../../models/system/defined/invariant-errors.ts";
import { useDesign } from "../../models/system/design/designs.ts";
import { classWithoutNew, isClass } from "../../models/system/user-code/members.ts";
import type { Definition } from "../programs/programs.ts";

export interface DefinitionOptions {
  /** Whether registering a system prints warnings about it. */
  readonly warns: boolean;
  /** Returns the hash of the program that has a definition, given one of its `names`. */
  readonly programHash?: (name: string) => string | undefined;
}

export function definitionOf(exported: unknown, { warns, programHash }: DefinitionOptions): Definition {
  if (isDesign(exported)) {
    const name = `design ${exported.name}`;
    return {
      names: [name],
      register: () =>
        useDesign({ ...standardDesign(exported, !warns), programHash: () => programHash?.(name) }),
    };
  }
  if (typeof exported === "object" && exported !== null && "functions" in exported) {
    const functions = exported.functions as Parameters<typeof useFunctions>[0];
    return {
      names: Object.keys(functions ?? {}).map((name) => `program ${name}`),
      register: () => useFunctions(standardFunctions(functions, !warns)),
    };
  }
  const system = exported as System;
  return {
    names: [`system ${system?.name}`],
    register() {
      if (isClass(exported)) throw new TypeError(`the default export is ${classWithoutNew(exported)}`);
      if (typeof system !== "object" || system === null)
        throw new TypeError("the default export is not a system; create one with defineSystem({ ... })");
      const definition = standardSystem(system, !warns);
      useSystem(definition, () => programHash?.(`system ${system.name}`));
      if (warns) warnOfUnknownBreaks(definition);
    },
  };
}
