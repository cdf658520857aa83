/** Decides what to explore. The user's options override the system's defaults, which override the general ones. */

import { allSystems } from "../../models/registry.ts";
import { bugNamed } from "../../models/system/bugs.ts";
import { roleChecker } from "../../models/system/defined/fuzz-declaration.ts";
import { rolesOf } from "../../models/system/defined/invariant-errors.ts";
import type { AnyDefinition } from "../../models/system/definition.ts";
import {
  type Designed,
  designMember,
  designOf,
  designProblem,
  exploredPart,
} from "../../models/system/design/designs.ts";
import { decisionsIn } from "../../models/system/design/guard.ts";
import type { Subject, Workload } from "../../models/system/explore/declaration.ts";
import { defaultsOf } from "../../models/system/settings.ts";
import type { System } from "../../models/system/system.ts";
import { suggestion } from "../../models/system/user-code/suggestion.ts";
import type { Bounds } from "../../sim/explore/model.ts";
import {
  type Choices,
  checkChoices,
  checkNames,
  ExploreOptionError,
  type Spelling,
  settingsIn,
} from "./choices.ts";
import { checkDeclaration } from "./declaration.ts";

export interface ExploreRequest extends Choices, Designed {
  /** A name or a number. */
  readonly mutation?: string | undefined;
  readonly crashRoles?: readonly string[] | undefined;
  readonly symmetry?: boolean | undefined;
  readonly partialOrder?: boolean | undefined;
}

export interface ExplorePlan {
  readonly system: System;
  readonly definition: AnyDefinition;
  readonly subject: Subject;
  readonly bounds: Bounds;
  readonly symmetry: boolean;
  readonly partialOrder: boolean;
}

export const explorableNames = (): string[] =>
  allSystems().flatMap(({ name, explored }) => (explored === undefined ? [] : [name]));

/** Returns the definition that is explored for a system. Throws if the system has none. */
export function exploredOf({ name, explored }: System): AnyDefinition {
  if (explored !== undefined) return explored;
  throw new ExploreOptionError(
    `${name} cannot be explored, because it has no model that is small enough. These systems can be explored: ${explorableNames().join(", ")}.`,
  );
}

/** Throws `ExploreOptionError` if the request or the system's hints are invalid. */
export function planExploration(system: System, request: ExploreRequest, spell: Spelling): ExplorePlan {
  const definition = exploredOf(system);
  checkDeclaration(definition);
  checkChoices(definition, request, spell);
  if (request.mix !== undefined && request.script !== undefined)
    throw new ExploreOptionError(`${spell("script")} replaces ${spell("mix")}. Give only one of them.`);
  if (request.clients && Object.keys(definition.operations).length === 0)
    throw new ExploreOptionError(
      `${spell("clients")}: the explored part of ${system.name} has no client operations. Its settings determine its work.`,
    );
  const unusable = designProblem(request, exploredPart(system));
  if (unusable !== undefined) throw new ExploreOptionError(`${spell("design")}: ${unusable}`);
  const defaults: Choices = definition.explore?.defaults ?? {};

  const ofDesign = decisionsIn(designOf(request)).flatMap((each) =>
    Object.entries(system.exploredDecisions?.[each] ?? {}),
  );
  const settings = {
    ...defaultsOf(definition.settings),
    ...settingsIn(definition, defaults),
    ...Object.fromEntries(ofDesign),
    ...settingsIn(definition, request),
  };
  const [conflict] = definition.conflicts?.(settings) ?? [];
  if (conflict !== undefined) throw new ExploreOptionError(`settings.${conflict.field}: ${conflict.message}`);

  return {
    system,
    definition,
    subject: {
      settings,
      mutation: mutationOf(system, request.mutation, spell),
      ...designMember(request),
      workload: workloadOf(definition, request, defaults),
      ...(request.crashRoles !== undefined && { crashRoles: request.crashRoles }),
    },
    bounds: {
      crashes: crashesOf(definition, settings, request, spell),
      losses: request.losses ?? defaults.losses ?? 0,
      duplicates: request.duplicates ?? defaults.duplicates ?? 0,
      resets: request.resets ?? defaults.resets ?? 0,
      lateMessages: request.lateMessages ?? defaults.lateMessages ?? 0,
      timeouts: request.timeouts ?? defaults.timeouts ?? 1,
      depth: request.depth ?? defaults.depth ?? Number.POSITIVE_INFINITY,
      choices: request.choices ?? defaults.choices ?? 16,
    },
    symmetry: request.symmetry ?? true,
    partialOrder: request.partialOrder ?? true,
  };
}

function workloadOf(definition: AnyDefinition, request: Choices, defaults: Choices): Workload {
  const script = request.script ?? (request.mix === undefined ? defaults.script : undefined);
  return {
    clients: request.clients ?? defaults.clients ?? 2,
    // A script runs to its end unless the number of operations was chosen for it.
    operations: request.operations ?? request.script?.length ?? defaults.operations ?? script?.length ?? 1,
    mix: [...new Set(request.mix ?? defaults.mix ?? Object.keys(definition.operations))],
    ...(script !== undefined && { script }),
  };
}

function mutationOf(system: System, text: string | undefined, spell: Spelling): string | undefined {
  if (text === undefined) return undefined;
  const available = Object.keys(exploredOf(system).mutations ?? {});
  // Numbers are those of the whole system, so that they mean the same as for `fuzz`.
  const name = available.includes(text) ? text : bugNamed(text, system.mutations);
  if (name === "none") return undefined;
  if (name !== undefined && available.includes(name)) return name;
  const problem =
    name === undefined
      ? `${system.name} has no such mutation${suggestion(text, available, "mutations")}`
      : `${name} is outside the part of ${system.name} that is explored; mutations inside it: ${available.join(", ") || "none"}`;
  throw new ExploreOptionError(`${spell("mutation")} ${text}: ${problem}`);
}

function crashesOf(
  definition: AnyDefinition,
  settings: Subject["settings"],
  { crashes, crashRoles }: ExploreRequest,
  spell: Spelling,
): number {
  const byDefault = definition.explore?.defaults?.crashes ?? 0;
  if (crashRoles !== undefined) {
    if (Array.isArray(crashRoles) && crashRoles.includes("client"))
      throw new ExploreOptionError(`${spell("crashRoles")}: clients do not crash in an exploration`);
    const roles = rolesOf(definition, Array.isArray(crashRoles) ? crashRoles : []);
    checkNames(spell("crashRoles"), crashRoles, "role", roles ?? crashRoles);
    return crashes ?? Math.max(byDefault, 1);
  }
  const tolerated = Object.entries(definition.mayCrash?.(settings) ?? {});
  if (tolerated.some(([role, count]) => role !== "client" && count > 0)) {
    // A misspelt role would never crash. The roles in `faults` do not matter here.
    if (definition.isUserDefined === true && (crashes ?? byDefault) > 0)
      roleChecker({ ...definition, faults: {} })(settings);
    return crashes ?? byDefault;
  }
  if (!crashes) return 0;
  const reason =
    definition.mayCrash === undefined
      ? "does not declare mayCrash"
      : "tolerates no crash of a server with these settings";
  throw new ExploreOptionError(
    `${spell("crashes")} ${crashes}: ${definition.name} ${reason}, so no process would crash. Name the roles to crash with ${spell("crashRoles")} (roles: ${rolesOf(definition, [])?.join(", ")}).`,
  );
}
