/**
 * The designs that this thread has loaded. Scenarios, cases and the roles' configurations only name their design, so
 * that they stay plain data.
 */

import { suggestion } from "../user-code/suggestion.ts";
import type { DecisionName, Decisions, Design } from "./decisions.ts";
import { decisionsIn } from "./guard.ts";

export interface Designed {
  /** The name of a loaded design. Default: the built-in rules. */
  readonly design?: string | undefined;
}

export interface LoadedDesign extends Design {
  readonly programHash?: (() => string | undefined) | undefined;
}

/** The name that selects the built-in rules. */
export const NO_DESIGN = "none";

const designs = new Map<string, LoadedDesign>();
const UNCHANGED: LoadedDesign = { name: NO_DESIGN };

export const useDesign = (design: LoadedDesign): void => void designs.set(design.name, design);

export const forgetDesigns = (): void => designs.clear();

export function designOf({ design }: Designed): LoadedDesign {
  const found = design === undefined || design === NO_DESIGN ? UNCHANGED : designs.get(design);
  if (found === undefined) throw new Error(`the design ${design} is not loaded on this thread`);
  return found;
}

/** Returns the hash of the user's program that a case depends on, if there is one. */
export const programHashOf = (
  system: Pick<LoadedDesign, "programHash">,
  subject: Designed,
): string | undefined => (designOf(subject).programHash ?? system.programHash)?.();

/** Returns a member to spread. Without a design there is none, so that states and files do not change. */
export const designMember = ({ design }: Designed): { readonly design?: string } =>
  design === undefined || design === NO_DESIGN ? {} : { design };

let deploying: Designed = {};

/** Builds a deployment whose roles and checkers take their design from `deployedDesign`. */
export function withDesign<Built>(subject: Designed, build: () => Built): Built {
  const before = deploying;
  deploying = designMember(subject);
  try {
    return build();
  } finally {
    deploying = before;
  }
}

export const deployedDesign = (): Designed => deploying;

/** A system, or the part of it that is explored. */
export interface DesignTarget {
  readonly name: string;
  readonly decisions?: readonly DecisionName[] | undefined;
  readonly invariants?: object | undefined;
}

interface Explorable {
  readonly name: string;
  readonly exploredDecisions?: object;
  readonly explored?: Pick<DesignTarget, "invariants"> | undefined;
}

export const exploredPart = ({ name, exploredDecisions, explored }: Explorable): DesignTarget => ({
  name: `the explored model of ${name}`,
  decisions: exploredDecisions && (Object.keys(exploredDecisions) as DecisionName[]),
  invariants: explored?.invariants,
});

export const unusedDecisions = (design: Decisions, { decisions = [] }: DesignTarget): DecisionName[] =>
  decisionsIn(design).filter((each) => !decisions.includes(each));

/** Says why a design cannot be used, or returns undefined if it can. */
export function designProblem(
  { design: name = NO_DESIGN }: Designed,
  target: DesignTarget,
): string | undefined {
  if (name === NO_DESIGN) return undefined;
  if (target.decisions === undefined) return `${target.name} has no decisions that a design can replace`;
  const design = designs.get(name);
  if (design === undefined) {
    const near = designs.size === 0 ? "" : suggestion(name, [...designs.keys()], "the loaded ones are");
    return `no design "${name}" is loaded (pass its module with --load)${near}`;
  }
  const unused = unusedDecisions(design, target);
  if (unused.length === 0 || unused.length < decisionsIn(design).length) return undefined;
  return `the design "${name}" replaces ${unused.join(", ")}, but ${target.name} has only these decisions: ${target.decisions.join(", ")}`;
}
