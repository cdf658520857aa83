/** The bugs that a case can inject: those of Nightcore, of the sessions between the two systems, and of the libraries. */

import type { WorkflowSettings } from "../../functions/workflow-settings.ts";
import type { ObjectsMutation, ObjectsOptions } from "../../libraries/objects/replay.ts";
import { OBJECT_MUTATIONS } from "../../libraries/objects/system.ts";
import { QUEUE_MUTATIONS } from "../../libraries/queue/checks.ts";
import { beldi, bokiFlow, settingsWith } from "../../libraries/workflows/system.ts";
import { BUGS } from "../../nightcore/protocol/mutations.ts";
import type { Bug, NumberedBug } from "../../system/bugs.ts";
import { SESSION_BUGS } from "../mutations.ts";
import { type Library, ofLibrary } from "./library-invariants.ts";

type Bugs = Readonly<Record<string, Bug>>;

const BOKIFLOW = bokiFlow.mutations as Bugs;
/** Without those that the two workflow libraries share. */
const BELDI: Bugs = Object.fromEntries(
  Object.entries(beldi.mutations as Bugs).filter(([name]) => !Object.hasOwn(BOKIFLOW, name)),
);

/** Numbers a library's bugs from `first`, in the order of its own table. */
const numbered = (library: Library, bugs: Bugs, first: number): Record<string, NumberedBug> =>
  Object.fromEntries(
    Object.entries(bugs).map(([name, { description, breaks }], i) => [
      name,
      {
        number: first + i,
        description,
        breaks: breaks.map((each) =>
          each === "exception" || each === "stuck" ? each : ofLibrary(library, each),
        ),
      },
    ]),
  );

const ENGINE_BUGS: Readonly<Record<string, NumberedBug>> = { ...BUGS, ...SESSION_BUGS };

export const COMBINED_MUTATIONS: Readonly<Record<string, NumberedBug>> = {
  ...ENGINE_BUGS,
  ...numbered("workflow", BOKIFLOW, 201),
  ...numbered("workflow", BELDI, 301),
  ...numbered("objects", OBJECT_MUTATIONS, 401),
  ...numbered("queue", QUEUE_MUTATIONS, 501),
};

/** A case's mutation, in the form in which each part of the system takes it. */
export interface InjectedBug {
  /** The number of a bug of the runtime or of the sessions, or 0. */
  readonly engine: number;
  readonly workflows: Partial<WorkflowSettings>;
  readonly objects: ObjectsOptions;
  readonly queue: keyof typeof QUEUE_MUTATIONS | undefined;
}

export function injectedBug(mutation: string, library: WorkflowSettings["library"]): InjectedBug {
  const within = <Name extends string>(bugs: Readonly<Record<Name, unknown>>): Name | undefined =>
    Object.hasOwn(bugs, mutation) ? (mutation as Name) : undefined;
  const ofObjects = within(OBJECT_MUTATIONS);
  return {
    engine: ENGINE_BUGS[mutation]?.number ?? 0,
    workflows: settingsWith(library, within(BOKIFLOW) ?? within(BELDI)),
    objects: ofObjects === undefined ? {} : { mutation: ofObjects as ObjectsMutation },
    queue: within(QUEUE_MUTATIONS),
  };
}
