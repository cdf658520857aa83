/** The public `defineStateMachine` and its types (docs/guides/state-machines.md). */

import type { Omittable } from "../../sim/omittable.ts";
import type * as machines from "../libraries/state-machines/state-machine.ts";
import * as replication from "../libraries/state-machines/system.ts";
import type * as standard from "../system/definition.ts";
import { descriptionsOf } from "../system/invariant-forms.ts";
import type * as settings from "../system/settings.ts";
import type { Bug, Incomplete, System } from "./define-system.ts";
import {
  described,
  type HasSays,
  type Members,
  type Redescribed,
  readableSetting,
  withFormerNames,
  withSays,
  withStandardMembers,
  withStandardNames,
} from "./deprecated.ts";
import type { Range, Setting, SettingDetails, ValuesOf } from "./settings.ts";
import { mapValues, type Table } from "./table.ts";

interface Answers<State> {
  /** @deprecated Use `evaluate`. */
  answer: machines.Query<State>["evaluate"];
}

interface Query<State>
  extends Redescribed<Omit<machines.Query<State>, "evaluate">>,
    Omittable<Answers<State>> {
  /** Returns the result of the query. It must not change the state. */
  evaluate?: machines.Query<State>["evaluate"];
}

/** The argument of `defineStateMachine`: a state, and the commands and queries on it. */
export interface StateMachine<State> extends Omit<machines.StateMachine<State>, "commands" | "queries"> {
  /** The operations that change the state, by the names that a workload's `mix` uses. */
  readonly commands: Table<Redescribed<machines.Command<State>>>;
  /** The read-only operations. A query `get` also defines `getStale`, which reads a replica's local state. */
  readonly queries?: Table<Query<State>>;
}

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
  const queries = mapValues(machine.queries, (query) => ({
    ...described(query),
    evaluate: (query.evaluate ?? query.answer)!,
  }));
  const system = replication.defineStateMachine(
    { ...machine, commands: mapValues(machine.commands, described), queries },
    mutations && mapValues(mutations, described),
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
