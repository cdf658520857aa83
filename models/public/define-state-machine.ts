/** The public `defineStateMachine` (docs/guides/state-machines.md). */

import * as replication from "../libraries/state-machines/system.ts";
import type * as standard from "../system/definition.ts";
import { descriptionsOf } from "../system/invariant-forms.ts";
import type * as settings from "../system/settings.ts";
import type { Bug, Incomplete, System } from "./define-system.ts";
import {
  described,
  type HasSays,
  type Members,
  readableSetting,
  withFormerNames,
  withSays,
  withStandardMembers,
  withStandardNames,
} from "./deprecated.ts";
import type { Range, Setting, SettingDetails, ValuesOf } from "./settings.ts";
import { conform } from "./shapes/shape.ts";
import { STATE_MACHINE } from "./shapes/state-machine.ts";
import { MUTATIONS } from "./shapes/system.ts";
import { standardMutations } from "./standardize.ts";
import type { StateMachine } from "./state-machine.ts";
import { mapValues, type Table } from "./table.ts";

type Replicated = ReturnType<typeof replication.defineStateMachine>;

type FormerSettings = Record<
  "patience" | "giveUp" | "copies" | "erwinCopies" | "appendsAtOnce" | "readsAtOnce",
  Setting<number>
>;

/** A state machine's settings under their standard and their deprecated names. */
type ReplicatedSettings = {
  readonly [Name in keyof Replicated["settings"]]: Replicated["settings"][Name] &
    Pick<SettingDetails<ValuesOf<Replicated["settings"]>[Name]>, "drawn"> &
    Range &
    HasSays;
} & FormerSettings;

/**
 * Returns a system that replicates a state machine on a shared log (docs/guides/state-machines.md). It can be
 * run, compared and fuzzed like any other system. `mutations` replaces the list of injectable server bugs.
 */
export function defineStateMachine<State extends object>(
  machine: StateMachine<State>,
  mutations?: Table<Bug>,
): System<ReplicatedSettings, ReturnType<Replicated["build"]>, Table<string> & Incomplete> {
  const owner = typeof machine?.name === "string" ? `the state machine "${machine.name}"` : "a state machine";
  const valid = conform(STATE_MACHINE, machine, { owner, path: "" });
  const bugs = conform(MUTATIONS, mutations, { owner, path: "mutations" });
  const system = replication.defineStateMachine(
    {
      ...valid,
      isUserDefined: true,
      commands: mapValues(valid.commands, described),
      queries: mapValues(valid.queries ?? {}, (query) => ({
        ...described(query),
        evaluate: (query.evaluate ?? query.answer)!,
      })),
      invariants: mapValues(valid.invariants ?? {}, (each, name) => ({
        description: `the state satisfies ${name}`,
        ...(typeof each === "function" ? { holds: each } : each),
      })),
    },
    bugs && standardMutations(bugs),
  );
  // A program may wrap this system and call its members with either set of names.
  const declared = mapValues<settings.Setting, settings.Setting>(system.settings, (setting) =>
    readableSetting({ ...setting }),
  );
  const invariants = descriptionsOf(system.invariants);
  const standardValues = (values: object): never => withStandardNames(values, declared) as never;
  return {
    ...(system as Omit<typeof system, "hasSettled">),
    settings: withFormerNames(declared, declared) as ReplicatedSettings,
    conflicts: (values) => system.conflicts!(standardValues(values)),
    startUpNanos: (values) => system.startUpNanos!(standardValues(values)),
    mayCrash: (values) => system.mayCrash!(standardValues(values)),
    build: (deployment) =>
      system.build({
        ...(deployment as standard.Deployment<unknown>),
        settings: standardValues(deployment.settings),
        // A program written for an earlier version may pass a deployment of its own making.
        addDynamicRole: deployment.addDynamicRole ?? (() => {}),
      }),
    invariants,
    promises: invariants,
    operations: mapValues(system.operations, ({ description, input, run }) =>
      withSays({
        description,
        ...(input && { input: (context: never) => input(withStandardMembers(context)) }),
        run: (client: Members) => run(withStandardMembers(client)),
      }),
    ),
    check: (run) => system.check!(withStandardMembers(run)),
  };
}
